// What each step of a transaction does to the state of one key. Every step is one change of a linearizable register,
// and may arrive late or twice. `Transactions` says in which order they are taken.
//
// | rule | | without it |
// |--:|---|---|
// | 1 | Every key but the first gets an intent, also one that is only checked | write skew |
// | 2 | Nothing passes an intent: no write, no other intent, no commit and no expiry | a later write is overwritten |
// | 3 | Only its leader removes the intents of an attempt before the first key has closed it | half of it commits |
// | 4 | A commit closes its own attempt | a late copy commits again |
// | 5 | Later changes of the first key keep its list and its closed ticket | a commit is rolled back |
// | 6 | A commit leaves the list only when all its intents are gone | the same |
// | 7 | An intent takes effect only if the commit's version is above the key's | a late intent undoes a later write |
// | 8 | In a later epoch than its own, an attempt neither commits nor counts as open | a dropped key forgets its fate |
// | 9 | A reader who finds an attempt closed reads the key again | it returns a value that was replaced |
import type { RowKey } from "@coterie/core";
import {
  type Circumstances,
  emptyState,
  epochOf,
  type Intent,
  type LinearizableChange,
  type LinearizableState,
  mayBeRepeated,
  nextVersion,
  type Obstacle,
  obstacleTo,
  versionMadeBy,
  withChange,
} from "../linearizable/linearizable-state.ts";
import { type Attempt, compareTickets, type Ticket } from "../linearizable/transaction-marks.ts";

/** The condition of one key, and what a client's retry needs. */
type Asked = Pick<LinearizableChange, "operationId" | "retry" | "sinceEpoch" | "ifVersion">;

/** Writes the first key, and so decides. */
export interface CommitStep extends Asked {
  readonly type: "commit";
  readonly intent: Intent;
  /** The other written keys. */
  readonly others: readonly RowKey[];
  /** The highest version that the intents have answered with. The commit gets at least this one. */
  readonly version: number;
  /** Another copy of this step got no answer. Whoever sends the step sets this. */
  isRepeat: boolean;
}

export type KeyStep =
  /** Stores the intent, if the key's condition holds. */
  | ({ readonly type: "intend"; readonly intent: Intent } & Omit<Asked, "operationId" | "retry">)
  | CommitStep
  /** Makes the first key close an attempt, unless it has committed. */
  | { readonly type: "close"; readonly intent: Intent }
  /** Replaces the intent of this attempt by its value. With version 0, it only removes the intent. */
  | { readonly type: "finish"; readonly id: string; readonly version: number }
  /** Takes a commit from the list of the first key. */
  | { readonly type: "forget"; readonly id: string }
  /** Asks the first key whether an earlier call of the operation has committed. */
  | ({ readonly type: "recall" } & Asked);

export type StepResult =
  /** `version` is that of the commit. For an intent, it is the lowest one that the commit may have. */
  | { readonly type: "done"; readonly version: number }
  /** The operation has committed before, and this attempt has nothing to write. */
  | { readonly type: "repeated"; readonly version: number }
  /** The attempt can never commit. One with a higher ticket can. */
  | { readonly type: "closed"; readonly ticket: Ticket }
  /** The key has changed too often to tell whether the operation has committed. */
  | { readonly type: "unknown" }
  /** The old and the new value do not fit into one state. */
  | { readonly type: "tooLarge" }
  | Obstacle;

/** `state` is there if the step changes it. */
export type StepEffect = StepResult & { readonly state?: LinearizableState };

export type Fate =
  | { readonly type: "committed"; readonly version: number }
  | { readonly type: "open" }
  /** It never commits, or it has committed and none of its intents is needed any more. */
  | { readonly type: "closed" };

/** A state travels in one message. So its two values, and the keys in its list, have limits. */
export const VALUES_BYTES_MAX = 6 << 20;
const LISTED_BYTES_MAX = 256 << 10;

const DONE: StepEffect = { type: "done", version: 0 };

/** What has become of an attempt, by the state of its first key. */
export function fateOf(first: LinearizableState | undefined, { id, ticket }: Attempt): Fate {
  const listed = first?.commits?.find((commit) => commit.id === id);
  if (listed !== undefined) return { type: "committed", version: listed.version };
  const isClosed = first?.closed !== undefined && compareTickets(ticket, first.closed) <= 0;
  return { type: isClosed ? "closed" : "open" };
}

/** The state without its intent. `version` is that of the commit, or 0 if there is none. */
export function finished(
  { intent, ...state }: LinearizableState,
  version: number,
): LinearizableState {
  if (intent?.write === undefined || version <= state.version) return state;
  const { content, fence = 0 } = intent.write;
  return { ...state, content, version, fence: Math.max(fence, state.fence) };
}

/** Applies a step to the last chosen state, as `applyChange` does for a write. */
export function applyStep(
  state: LinearizableState | undefined,
  step: KeyStep,
  counter: number,
  { basedOn, droppedBefore = 0 }: Circumstances = {},
): StepEffect {
  const before = state ?? emptyState(counter, droppedBefore);
  switch (step.type) {
    case "intend":
      return intend(before, step.intent, step.ifVersion, counter);
    case "commit":
      return commit(before, step, counter, step.isRepeat || basedOn !== undefined);
    case "close": {
      const fate = fateOf(before, step.intent.attempt);
      if (fate.type === "committed") return { type: "done", version: fate.version };
      const after = withClosed(before, step.intent.attempt);
      return { type: "closed", ticket: after.closed, state: after };
    }
    case "finish":
      if (before.intent?.attempt.id !== step.id) return DONE;
      return { ...DONE, state: finished(before, step.version) };
    case "forget": {
      const { commits, ...rest } = before;
      if (commits === undefined) return DONE;
      const others = commits.filter(({ id }) => id !== step.id);
      return { ...DONE, state: others.length === 0 ? rest : { ...rest, commits: others } };
    }
    case "recall": {
      const version = versionMadeBy(before, step.operationId);
      if (version !== undefined) return { type: "repeated", version };
      return mayBeRepeated(before, step, undefined) ? { type: "unknown" } : DONE;
    }
  }
}

function intend(
  before: LinearizableState,
  intent: Intent,
  ifVersion: number | undefined,
  counter: number,
): StepEffect {
  const done = { type: "done", version: nextVersion(before, counter) } as const;
  if (before.intent?.attempt.id === intent.attempt.id) return done;
  const obstacle = obstacleTo(before, ifVersion, intent.write?.fence);
  if (obstacle !== undefined) return obstacle;
  const bytes = (before.content?.value.length ?? 0) + (intent.write?.content?.value.length ?? 0);
  return bytes > VALUES_BYTES_MAX
    ? { type: "tooLarge" }
    : { ...done, state: { ...before, intent } };
}

/** Unless the result is `blocked`, no copy of the step can commit afterwards. */
function commit(
  before: LinearizableState,
  step: CommitStep,
  counter: number,
  isRepeat: boolean,
): StepEffect {
  const { operationId, ifVersion, others } = step;
  const { attempt, write } = step.intent;
  const fate = fateOf(before, attempt);
  if (fate.type === "committed") return { type: "done", version: fate.version };
  const closed = withClosed(before, attempt);
  const earlier = versionMadeBy(before, operationId);
  if (earlier !== undefined) return { type: "repeated", version: earlier, state: closed };
  const epoch = epochOf(counter);
  const isOver = fate.type === "closed" || epoch > attempt.ticket.epoch;
  const lowest = Math.max(step.version, (ifVersion ?? 0) + 1);
  const mayBeForgotten = isRepeat && isOver && before.knownAbove >= lowest;
  if (mayBeForgotten || mayBeRepeated(before, step, undefined))
    return { type: "unknown", state: closed };
  const obstacle = obstacleTo(before, ifVersion, write?.fence);
  if (obstacle?.type === "blocked" && !isOver) return obstacle;
  // To close a ticket also closes lower ones, which may still succeed. So it is done only if a copy is on its way.
  if (obstacle !== undefined && obstacle.type !== "blocked")
    return isRepeat ? { ...obstacle, state: closed } : obstacle;
  const { commits = [] } = before;
  const listedBytes = commits.flatMap(({ rows }) => rows).reduce((sum, row) => sum + row.length, 0);
  if (isOver || listedBytes > LISTED_BYTES_MAX) {
    const ticket = { ...closed.closed, epoch: Math.max(epoch, closed.closed.epoch) };
    return { type: "closed", ticket, state: closed };
  }
  const version = Math.max(nextVersion(before, counter), step.version);
  const state = withChange(closed, { operationId, ...write! }, version);
  if (others.length === 0) return { type: "done", version, state };
  const listed = { id: attempt.id, operationId, version, atUs: attempt.ticket.atUs, rows: others };
  return { type: "done", version, state: { ...state, commits: [...commits, listed] } };
}

function withClosed(
  state: LinearizableState,
  { ticket }: Attempt,
): LinearizableState & { readonly closed: Ticket } {
  const { closed = ticket } = state;
  return { ...state, closed: compareTickets(ticket, closed) > 0 ? ticket : closed };
}
