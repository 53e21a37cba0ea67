// What happens beside the backup. States change by the shipped functions. A round has its promises in one step, and
// each acceptance in a step of its own. A ring comes to all replicas at once. Finer orders of these are the subject of
// `packages/quorum/explore`.
import type { LinearizableState } from "@coterie/quorum";
import { applyChange, applyStep, type KeyStep } from "@coterie/quorum/internal";
import { LINEARIZABLE_RULES } from "@coterie/shard-engine";
import { contentOf, placeOf } from "../transactions/store.ts";
import {
  areMajorities,
  counterOf,
  highestOf,
  KEYS,
  type Key,
  type Proposal,
  type Replica,
  readQuorumsOf,
  type Setting,
  type Step,
  type World,
  type Writer,
  withReplica,
  withRow,
  writeGroupsOf,
} from "./world.ts";

const ID = "1".repeat(32);
const ASKED = { operationId: ID, retry: false, sinceEpoch: 1, ifVersion: undefined };

export function* clusterSteps(world: World, setting: Setting): Iterable<Step> {
  yield* writerSteps(world, setting);
  for (const key of KEYS) {
    const proposal = world.proposed[key]!;
    if (LINEARIZABLE_RULES.epochOf(proposal.ballot) < world.ring.epoch) continue;
    for (const replica of acceptorsOf(world)) {
      if (counterOf(replica.rows[key]) < counterOf(proposal))
        yield [`${replica.id} accepts ${key}`, accept(world, replica, key, proposal)];
    }
  }
  if (setting.event !== undefined) yield* EVENTS[setting.event](world);
}

export function acceptorsOf({ ring, replicas }: World): Replica[] {
  const primaries = writeGroupsOf(ring).flat();
  return replicas.filter(({ id }) => primaries.includes(id));
}

/** The counter of a new round's ballot. */
export function nextCounter({ proposed, ring }: World, key: Key): number {
  return Math.max(counterOf(proposed[key]), LINEARIZABLE_RULES.firstCounter(ring.epoch)) + 1;
}

export function accept(before: World, replica: Replica, key: Key, proposal: Proposal): World {
  const world = withReplica(before, withRow(replica, key, proposal));
  const alike = world.replicas.filter(({ rows }) => counterOf(rows[key]) === counterOf(proposal));
  if (!areMajorities(world.ring, alike)) return world;
  const { round } = world.writer;
  const isWriters = round?.key === key && round.ballot.counter === counterOf(proposal);
  return {
    ...world,
    writer: isWriters ? round.afterwards : world.writer,
    isChosen: world.isChosen || proposal.state.changes.length > 0,
  };
}

/** The writer begins its next round, or one that can no longer be chosen again. */
function* writerSteps(world: World, setting: Setting): Iterable<Step> {
  const { writer, proposed, ring } = world;
  const { round, next } = writer;
  const isOpen =
    round !== undefined &&
    round.ballot.counter === counterOf(proposed[round.key]) &&
    LINEARIZABLE_RULES.epochOf(round.ballot) === ring.epoch;
  const steps = isOpen || next === "done" ? [] : [next];
  if (next === "commit" && setting.rival) steps.push("close");
  for (const step of steps) {
    const key = step === "intend" || step === "finish" || step === "release" ? "b" : "a";
    const ballot = { counter: nextCounter(world, key), proposer: "" };
    for (const quorum of readQuorumsOf(world)) {
      const before = highestOf(
        quorum.map(({ rows }) => rows),
        key,
      )?.state;
      const now = { ...writer, next: step, epoch: writer.epoch || ring.epoch, round: undefined };
      const { state = before, afterwards } = effectOf(now, before, ballot.counter, setting);
      if (state === undefined) continue;
      const after = {
        ...world,
        proposed: { ...proposed, [key]: { ballot, state } },
        writer: { ...now, round: { key, ballot, afterwards } },
      } satisfies World;
      yield [`${step} ${key} is proposed, with promises of ${quorum.map(({ id }) => id)}`, after];
    }
  }
}

function effectOf(
  writer: Writer,
  before: LinearizableState | undefined,
  counter: number,
  { writes }: Setting,
): { readonly state?: LinearizableState | undefined; readonly afterwards: Writer } {
  const { next, epoch, version } = writer;
  const writeOf = (key: Key) => ({
    content: writes === `delete ${key}` ? undefined : contentOf("1"),
    fence: undefined,
  });
  if (next === "put" || next === "done") {
    const effect = applyChange(before, { ...ASKED, ...writeOf("a") }, counter);
    return {
      state: "state" in effect ? effect.state : before,
      afterwards: { ...writer, next: "done" },
    };
  }
  const attempt = {
    id: ID,
    firstRow: placeOf("a").rowKey,
    ticket: { epoch, atUs: 1 },
    begunAtMs: 0,
  };
  const intent = { attempt, write: writeOf(next === "intend" ? "b" : "a") };
  const fields = {
    ...ASKED,
    id: ID,
    intent,
    version,
    others: [placeOf("b").rowKey],
    isRepeat: false,
  };
  const { state, ...result } = applyStep(before, { type: next, ...fields } as KeyStep, counter);
  const decided = result.type === "committed" ? "finish" : "release";
  const following = {
    intend: "commit",
    commit: decided,
    close: decided,
    finish: "forget",
  } as const;
  const afterwards: Writer = {
    next: next === "release" || next === "forget" ? "done" : following[next],
    epoch,
    version: "version" in result ? result.version : version,
  };
  return { state, afterwards };
}

const EVENTS: Readonly<Record<NonNullable<Setting["event"]>, (world: World) => Iterable<Step>>> = {
  *"ring change"(world) {
    const { phase } = world.ring;
    if (phase === "before") yield ["n4 is joining", inNewEpoch(world, "joining")];
    if (phase === "switched") yield ["n3 has left", inNewEpoch(world, "after")];
    if (phase !== "joining") return;
    for (const [event, after] of copies(world, world.replicas[3]!))
      yield [`${event}, and the ring switches`, inNewEpoch(after, "switched")];
  },

  *"lost disk"(world) {
    for (const replica of world.replicas) {
      const { id, snapshot, isRecovering } = replica;
      if (isRecovering) yield* copies(world, replica);
      // A member that restarts ends the cut, which is a step of the backup.
      if (world.hasEventBegun || snapshot !== undefined) continue;
      const lost = withReplica(world, { id, rows: {}, named: "", isRecovering: true });
      yield [`${id} loses its disk`, inNewEpoch(lost)];
    }
  },

  *drop(world) {
    for (const key of KEYS) {
      const last = world.proposed[key]!;
      const { content, intent, commits } = last.state;
      if (content || intent || commits) continue;
      const holders = world.replicas.filter(({ rows }) => counterOf(rows[key]) === counterOf(last));
      if (!world.hasEventBegun && holders.length === world.replicas.length)
        yield [`all agree to drop ${key}`, inNewEpoch(world)];
      if (!world.hasEventBegun || LINEARIZABLE_RULES.epochOf(last.ballot) === world.ring.epoch)
        continue;
      for (const replica of holders)
        yield [`${replica.id} drops ${key}`, withReplica(world, withRow(replica, key, undefined))];
    }
  },
};

function inNewEpoch(world: World, phase = world.ring.phase): World {
  return { ...world, hasEventBegun: true, ring: { epoch: world.ring.epoch + 1, phase } };
}

/** A replica takes what is newer at two others, and is whole then. */
function* copies(world: World, replica: Replica): Iterable<Step> {
  for (const sources of readQuorumsOf(world)) {
    let after: Replica = { ...replica, isRecovering: false };
    for (const key of KEYS) {
      const newest = highestOf(
        sources.map(({ rows }) => rows),
        key,
      );
      if (counterOf(newest) > counterOf(after.rows[key])) after = withRow(after, key, newest);
    }
    yield [`${replica.id} copies ${sources.map(({ id }) => id)}`, withReplica(world, after)];
  }
}
