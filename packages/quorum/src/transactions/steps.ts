// What each step of a transaction does to the state of one key. Every step is one change of a linearizable register,
// and may arrive late or twice. `Transactions` says in which order they are taken.
//
// | rule | says | without it |
// |---|---|---|
// | lock, then check | Checked keys are read when all written keys have intents, the first one too | write skew |
// | no passing | Nothing passes an intent: no write, other intent, commit or expiry | a later write is overwritten |
// | readers wait | While the first key has its intent, readers wait for the decision | a stale read |
// | close first | Only its leader removes an intent before the first key has closed the attempt | half of it commits |
// | commit once | A commit closes its own attempt | a late copy commits again |
// | keep the marks | Later changes of the first key keep its list and its closed ticket | a commit is rolled back |
// | forget last | A commit leaves the list only when all its intents are gone | the same |
// | only upwards | An intent takes effect only with a version above the key's | a late intent undoes a later write |
// | one epoch | In a later epoch, an attempt neither commits nor counts as open | a dropped key forgets its fate |
// | read again | A reader who finds an attempt closed reads the key again | it returns a value that was replaced |
// | refuse once | A refusal whose reason may pass is noted in the first key | an earlier call commits after it |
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
  withNextVersion,
  withoutRefusals,
  withVoid,
} from "../linearizable/linearizable-state.ts";
import {
  type Attempt,
  compareTickets,
  type NotedRefusal,
  type Ticket,
} from "../linearizable/transaction-marks.ts";

/** The condition of one key, and what a client's retry needs. */
type Asked = Omit<LinearizableChange, "sinceVersion" | "fence" | "content">;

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
  /** Replaces the intent of this attempt by its value, which gets the version of the commit. */
  | { readonly type: "finish"; readonly id: string; readonly version: number }
  /** Removes the intent of this attempt, and leaves the value as it is. */
  | { readonly type: "release"; readonly id: string }
  /** Takes a commit from the list of the first key. */
  | { readonly type: "forget"; readonly id: string }
  /** Writes the state again as it is, also that of an absent key. So the journals name the key once more. */
  | { readonly type: "renew" }
  | RecallStep;

/** Asks the first key whether an earlier call of the operation has committed. If not, `refusal` keeps it so. */
interface RecallStep extends Asked {
  readonly type: "recall";
  readonly refusal?: Reason | undefined;
}

export type Reason = Omit<NotedRefusal, "operationId">;

export type StepResult =
  /** The key has the intent. `version` is the lowest one that the commit may have. `bytes` is the size of its value. */
  | { readonly type: "intended"; readonly version: number; readonly bytes: number }
  | Committed
  | { readonly type: "done"; readonly bytes: number }
  /** The operation has committed before, and this attempt has nothing to write. */
  | { readonly type: "repeated"; readonly version: number }
  /** No call of the operation has committed, and none ever will. */
  | { readonly type: "refused"; readonly refusal: Reason }
  /** The attempt can never commit. One with a higher ticket can. */
  | { readonly type: "closed"; readonly ticket: Ticket }
  /** The key has changed too often to tell whether the operation has committed. `didNothing`: this attempt has not. */
  | { readonly type: "unknown"; readonly didNothing?: boolean | undefined }
  /** The old and the new value do not fit into one state. */
  | { readonly type: "tooLarge" }
  | Obstacle;

/** `state` is there if the step changes it. */
export type StepEffect = StepResult & { readonly state?: LinearizableState };

interface Committed {
  readonly type: "committed";
  readonly version: number;
}

/** `closed`: the attempt never commits, or it has committed and none of its intents is needed any more. */
export type Decision = Committed | { readonly type: "closed" };

/** `isChecking`: the first key has the attempt's intent, so its leader may have read the checked keys already. */
export type Fate = Decision | { readonly type: "open"; readonly isChecking: boolean };

/** A state travels in one message. So its two values, and the keys in its list, have limits. */
export const VALUES_BYTES_MAX = 6 << 20;
const LISTED_BYTES_MAX = 256 << 10;
const REFUSALS_MAX = 64;

/** What has become of an attempt, by the state of its first key. */
export function fateOf(
  first: Pick<LinearizableState, "commits" | "closed" | "intent"> | undefined,
  { id, ticket }: Attempt,
): Fate {
  const listed = first?.commits?.find((commit) => commit.id === id);
  if (listed !== undefined) return { type: "committed", version: listed.version };
  const isClosed = first?.closed !== undefined && compareTickets(ticket, first.closed) <= 0;
  if (isClosed) return { type: "closed" };
  return { type: "open", isChecking: first?.intent?.attempt.id === id };
}

/** The state after its intent has taken effect. `version` is that of the commit. */
export function finished(
  { intent, ...state }: LinearizableState,
  version: number,
): LinearizableState {
  if (intent?.write === undefined || version <= state.version) return state;
  const { content, fence = 0 } = intent.write;
  return { ...withoutRefusals(state), content, version, fence: Math.max(fence, state.fence) };
}

/** Applies a step to the last chosen state, as `applyChange` does for a write. */
export function applyStep(
  state: LinearizableState | undefined,
  step: KeyStep,
  counter: number,
  { basedOn, droppedBefore = 0 }: Circumstances = {},
): StepEffect {
  const before = state ?? emptyState(counter, droppedBefore);
  const done = { type: "done", bytes: bytesOf(before) } as const;
  switch (step.type) {
    case "intend":
      return intend(before, step, counter);
    case "commit":
      return commit(
        withoutIntentOf(before, step.intent.attempt),
        step,
        counter,
        step.isRepeat || basedOn !== undefined,
      );
    case "close": {
      const fate = fateOf(before, step.intent.attempt);
      if (fate.type === "committed") return fate;
      const after = withClosed(before, step.intent.attempt);
      return { type: "closed", ticket: after.closed, state: after };
    }
    case "finish":
      if (before.intent?.attempt.id !== step.id) return done;
      return { state: finished(before, step.version), ...done };
    case "release":
      if (before.intent?.attempt.id !== step.id) return done;
      return { state: withoutIntentOf(before, step), ...done };
    case "forget": {
      const { commits, ...rest } = before;
      if (commits === undefined) return done;
      const others = commits.filter(({ id }) => id !== step.id);
      return { state: others.length === 0 ? rest : { ...rest, commits: others }, ...done };
    }
    case "renew":
      return { state: before, ...done };
    case "recall": {
      const version = versionMadeBy(before, step.operationId);
      if (version !== undefined) return { type: "repeated", version };
      if (mayBeRepeated(before, step, undefined))
        return { type: "unknown", state: withoutOtherCalls(before, step) };
      return step.refusal === undefined ? done : refuse(before, step, step.refusal, counter);
    }
  }
}

/**
 * All calls of the operation ask for the same exact version of the first key. So the key notes the refusal for as long
 * as it has that version. If its list is full, it takes a new version instead, which ends all those operations.
 */
function refuse(
  before: LinearizableState,
  { operationId, ifVersion }: Asked,
  refusal: Reason,
  counter: number,
): StepEffect {
  const { intent, ...unheld } = before;
  const { refusals = [] } = before;
  const { place, version } = refusal;
  const refused = { type: "refused", refusal } as const;
  const isOver = obstacleTo(unheld, { ifVersion }, undefined) !== undefined;
  if (isOver || refusalOf(before, operationId) !== undefined) return refused;
  if (refusals.length < REFUSALS_MAX) {
    const noted = [...refusals, { operationId, place, version }];
    return { state: { ...before, refusals: noted }, ...refused };
  }
  if (intent !== undefined) return { type: "blocked", blockedBy: intent.attempt };
  return { state: withNextVersion(before, counter), ...refused };
}

function refusalOf({ refusals }: LinearizableState, id: string): Reason | undefined {
  return refusals?.find(({ operationId }) => operationId === id);
}

function intend(
  before: LinearizableState,
  step: Extract<KeyStep, { type: "intend" }>,
  counter: number,
): StepEffect {
  const { intent } = step;
  const intended = {
    type: "intended",
    version: nextVersion(before, counter),
    bytes: bytesOf(before),
  } as const;
  if (before.intent?.attempt.id === intent.attempt.id) return intended;
  const obstacle = obstacleTo(before, step, intent.write?.fence);
  if (obstacle !== undefined) return obstacle;
  const bytes = bytesOf(before) + bytesOf(intent.write);
  return bytes > VALUES_BYTES_MAX
    ? { type: "tooLarge" }
    : { state: Object.assign({}, withVoid(before, step.voidBelow), { intent }), ...intended };
}

/**
 * Decides an attempt, by the first of these cases that applies. Unless the result is `blocked`, no copy of the step can
 * commit afterwards.
 */
function commit(
  before: LinearizableState,
  step: CommitStep,
  counter: number,
  isRepeat: boolean,
): StepEffect {
  const { operationId, ifVersion, voidBelow } = step;
  const { attempt, write } = step.intent;
  const fate = fateOf(before, attempt);
  const closed = withClosed(before, attempt);
  const epoch = epochOf(counter);
  const isOver = fate.type === "closed" || epoch > attempt.ticket.epoch;

  // A copy of this step has committed.
  if (fate.type === "committed") return fate;

  // An earlier call of the operation has committed, or a copy whose commit is no longer listed.
  const earlier = versionMadeBy(before, operationId);
  if (earlier !== undefined) return { type: "repeated", version: earlier, state: closed };

  // One of them may have committed, and the key has forgotten it.
  const lowest = Math.max(step.version, (ifVersion ?? 0) + 1);
  const mayBeForgotten = isRepeat && isOver && before.knownAbove >= lowest;
  if (mayBeForgotten || mayBeRepeated(before, step, undefined))
    return { type: "unknown", didNothing: !isRepeat, state: withoutOtherCalls(closed, step) };

  // Another call of the operation was refused.
  const refusal = refusalOf(before, operationId);
  if (refusal !== undefined) return { type: "refused", refusal };

  // Another transaction holds the key.
  const obstacle = obstacleTo(before, step, write?.fence);
  if (obstacle?.type === "blocked" && !isOver) return obstacle;

  // The condition fails. To close a ticket also closes lower ones, so that is done only if a copy is on its way.
  if (obstacle !== undefined && obstacle.type !== "blocked")
    return isRepeat ? { ...obstacle, state: closed } : obstacle;

  // The attempt is too late, or the list has no room. Another attempt may succeed.
  if (isOver || isListFull(before)) {
    const ticket = { ...closed.closed, epoch: Math.max(epoch, closed.closed.epoch) };
    return { type: "closed", ticket, state: closed };
  }

  // It commits.
  const version = Math.max(nextVersion(before, counter), step.version);
  const state = withChange(closed, { operationId, voidBelow, ...write! }, version);
  return { type: "committed", version, state: withListed(state, step, version) };
}

/** A call that names a version can no longer find it in a key that has forgotten it. Other calls are made void. */
function withoutOtherCalls(state: LinearizableState, asked: Asked): LinearizableState {
  const { ifVersion, knownVersion } = asked;
  return ifVersion || knownVersion === undefined ? state : withVoid(state, knownVersion + 1);
}

/** The size of a value. */
export function bytesOf(holder: Pick<LinearizableState, "content"> | undefined): number {
  return holder?.content?.value.length ?? 0;
}

function isListFull({ commits = [] }: LinearizableState): boolean {
  const rows = commits.flatMap(({ rows }) => rows);
  return rows.reduce((sum, rowKey) => sum + rowKey.length, 0) > LISTED_BYTES_MAX;
}

/** Lists the commit, if other keys will ask for it. */
function withListed(
  state: LinearizableState,
  { intent: { attempt }, operationId, others }: CommitStep,
  version: number,
): LinearizableState {
  if (others.length === 0) return state;
  const listed = { id: attempt.id, operationId, version, atUs: attempt.ticket.atUs, rows: others };
  return Object.assign({}, state, { commits: [...(state.commits ?? []), listed] });
}

function withoutIntentOf(state: LinearizableState, { id }: Pick<Attempt, "id">): LinearizableState {
  if (state.intent?.attempt.id !== id) return state;
  const { intent: _, ...rest } = state;
  return rest;
}

function withClosed(
  state: LinearizableState,
  { ticket }: Attempt,
): LinearizableState & { readonly closed: Ticket } {
  const { closed = ticket } = state;
  return Object.assign({}, state, { closed: compareTickets(ticket, closed) > 0 ? ticket : closed });
}
