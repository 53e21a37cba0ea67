// What the backup does. The shipped functions decide which state a key has in a cut, and settle it.
import { applyStep, cutVerdict, decidingRowOf, settled } from "@coterie/quorum/internal";
import { valueIn } from "../transactions/store.ts";
import { accept, acceptorsOf, nextCounter } from "./cluster-steps.ts";
import {
  areMajorities,
  type Backup,
  counterOf,
  highestOf,
  KEYS,
  type Key,
  type OpenCut,
  type Replica,
  readGroupOf,
  readQuorumsOf,
  type Setting,
  type Snapshot,
  type Step,
  united,
  type World,
  withReplica,
  writeGroupsOf,
} from "./world.ts";

export function* backupSteps(world: World, setting: Setting): Iterable<Step> {
  const { values, cuts, cut } = world.backup;
  if (values === undefined) yield ["the journals begin", withJournals(world)];
  else if (KEYS.some((key) => values[key] === undefined)) yield* baseSteps(world, setting);
  else if (cut?.isReleased) yield* readSteps(world, cut, setting);
  else if (cut !== undefined) yield* holdSteps(world, cut, setting);
  else if (cuts < setting.cuts) {
    // A leader can have an old ring, with which replicas refuse it.
    const first = { epoch: 1, phase: "before" } as const;
    for (const ring of setting.without === "one ring" ? [world.ring, first] : [world.ring]) {
      const begun = { ring, isReleased: false, mustHave: world.isChosen };
      yield* holdSteps(withBackup(world, { cuts: cuts + 1, cut: begun }), begun, setting);
    }
  }
  if (cut !== undefined && cuts < setting.cuts) yield ["the cut ends", withoutCut(world)];
}

/** A cut does not outlive its ring. */
export function withoutLostCut(world: World, { without }: Setting): World {
  const { epoch = world.ring.epoch } = world.backup.cut?.ring ?? {};
  return epoch === world.ring.epoch || without === "one ring" ? world : withoutCut(world);
}

/** Whether the backup would give out a mark. */
export function isWhole({ backup, replicas }: World): boolean {
  return backup.cut?.isReleased === true && replicas.every(({ snapshot }) => !snapshot?.named);
}

function withJournals(world: World): World {
  const replicas = world.replicas.map((each) => ({ ...each, named: "" }));
  return withBackup({ ...world, replicas }, { values: {}, firstEpoch: world.ring.epoch });
}

/**
 * The base asks all primaries, or else two in a later epoch than that of its cursor. A state on which they agree is
 * saved as it is. Another key is renewed, and read as by a client.
 */
function* baseSteps(world: World, { without }: Setting): Iterable<Step> {
  const { ring, replicas, backup } = world;
  const isLater = ring.epoch > backup.firstEpoch!;
  const primaries = replicas.filter(({ id }) => readGroupOf(ring).includes(id));
  const mayAskAll =
    writeGroupsOf(ring).length === 1 && !primaries.some((each) => each.isRecovering);
  const choices =
    isLater || without === "old proposals" ? readQuorumsOf(world) : mayAskAll ? [primaries] : [];
  if (!isLater)
    yield ["the base asks for an epoch", { ...world, ring: { ...ring, epoch: ring.epoch + 1 } }];
  for (const key of KEYS.filter((each) => backup.values![each] === undefined)) {
    for (const asked of choices) {
      const [first, ...others] = asked.map(({ rows }) => rows[key]);
      const event = `the base reads ${key} from ${asked.map(({ id }) => id)}`;
      if (others.every((each) => counterOf(each) === counterOf(first)) && !first?.state.intent) {
        yield [event, withValue(world, key, valueIn(first?.state))];
        continue;
      }
      for (const read of renewals(world, key)) {
        const { state } = read.proposed[key]!;
        const asksFirst = decidingRowOf(state) !== undefined && without !== "renew first keys";
        for (const after of asksFirst ? renewals(read, "a") : [read]) {
          const decided = asksFirst ? settled(state, after.proposed.a!.state) : state;
          yield [event, withValue(after, key, valueIn(decided))];
        }
      }
    }
  }
}

/**
 * A replica that holds does nothing until its release, so all that count take their snapshots in that one step. Those
 * whose lease ends before take theirs at any earlier moment.
 */
function* holdSteps(world: World, cut: OpenCut, { without, leasesEnd }: Setting): Iterable<Step> {
  const free = world.replicas.filter(({ snapshot }) => snapshot === undefined);
  const late = world.replicas.filter(({ snapshot }) => snapshot !== undefined);
  // If no journal names a key, nobody has to hold.
  const doLateCount = (replicas: readonly Replica[]): boolean =>
    without === "stand still" || replicas.every(({ snapshot }) => !snapshot?.named);
  for (const replica of leasesEnd ? free : []) {
    const after = withReplica(world, withSnapshot(replica, false));
    if (late.length === 0 || doLateCount(after.replicas))
      yield [`${replica.id} takes a snapshot, and its lease ends`, after];
  }
  for (let choice = 0; choice < 1 << free.length; choice++) {
    const held = free.filter((_, at) => choice & (1 << at));
    const taken = world.replicas.map((each) =>
      held.includes(each) ? withSnapshot(each, true) : each,
    );
    const replicas = taken.map((each) =>
      each.snapshot && doLateCount(taken)
        ? { ...each, snapshot: { ...each.snapshot, wasHeld: true } }
        : each,
    );
    const counting = replicas.filter(({ snapshot }) => snapshot && counts(snapshot, without));
    if (without === "majorities" ? counting.length === 0 : !areMajorities(cut.ring, counting))
      continue;
    const after = withBackup({ ...world, replicas }, { cut: { ...cut, isReleased: true } });
    yield [`[${held.map(({ id }) => id)}] stand still, take snapshots, and are released`, after];
  }
}

function withSnapshot(replica: Replica, wasHeld: boolean): Replica {
  const { rows, named, isRecovering = false } = replica;
  return { ...replica, named: "", snapshot: { rows, named, isRecovering, wasHeld } };
}

function* readSteps(world: World, cut: OpenCut, { without, cuts }: Setting): Iterable<Step> {
  const groups = writeGroupsOf(cut.ring);
  const members = world.replicas.filter(
    ({ id, snapshot }) => snapshot && groups.flat().includes(id),
  );
  const rowsOf = (each: Replica) => (without === "snapshot" ? each : each.snapshot!).rows;
  const find = (key: Key) => {
    const votes = members.map((each) => ({
      node: each.id,
      ballot: rowsOf(each)[key]?.ballot,
      counts: counts(each.snapshot!, without),
    }));
    const { holders, isDecided } = cutVerdict(groups, 3, votes);
    const [lowest] = votes
      .filter((each) => each.counts)
      .sort((a, b) => (a.ballot?.counter ?? 0) - (b.ballot?.counter ?? 0));
    const holder = without === "highest ballot" ? lowest!.node : holders[0];
    return { state: rowsOf(members.find(({ id }) => id === holder)!)[key]?.state, isDecided };
  };
  for (const key of KEYS) {
    if (!world.replicas.some(({ snapshot }) => snapshot?.named.includes(key))) continue;
    const { state, isDecided } = find(key);
    const hasIntent = decidingRowOf(state) !== undefined;
    const value = valueIn(
      hasIntent && without !== "settle" ? settled(state, find("a").state) : state,
    );
    const replicas = world.replicas.map(({ snapshot, ...rest }) => ({
      ...rest,
      snapshot: snapshot && { ...snapshot, named: snapshot.named.replace(key, "") },
    }));
    const read = withValue({ ...world, replicas }, key, value);
    const mustRenew =
      (!isDecided && without !== "renew the undecided") ||
      (hasIntent && without !== "renew intents");
    for (const after of mustRenew && world.backup.cuts < cuts ? renewals(read, key) : [read])
      yield [`the cut has ${value} for ${key}${mustRenew ? ", which is renewed" : ""}`, after];
  }
}

function counts({ wasHeld, isRecovering }: Snapshot, without: Setting["without"]): boolean {
  return wasHeld && (!isRecovering || without === "nobody who recovers");
}

/** The key is written again. Those who promise accept at once, and as many others as the round needs. */
function* renewals(world: World, key: Key): Iterable<World> {
  const ballot = { counter: nextCounter(world, key), proposer: "" };
  for (const quorum of readQuorumsOf(world)) {
    const before = highestOf(
      quorum.map(({ rows }) => rows),
      key,
    )?.state;
    const proposal = { ballot, state: applyStep(before, { type: "renew" }, ballot.counter).state! };
    const acceptors = [...quorum];
    for (const other of acceptorsOf(world))
      if (!acceptors.includes(other) && !areMajorities(world.ring, acceptors))
        acceptors.push(other);
    let after: World = { ...world, proposed: { ...world.proposed, [key]: proposal } };
    for (const replica of acceptors) after = accept(after, replica, key, proposal);
    yield after;
  }
}

function withoutCut(world: World): World {
  const replicas = world.replicas.map(({ snapshot, ...rest }) => ({
    ...rest,
    named: united(rest.named, snapshot?.named ?? ""),
  }));
  return withBackup({ ...world, replicas }, { cut: undefined });
}

function withValue(world: World, key: Key, value: string): World {
  return withBackup(world, { values: { ...world.backup.values, [key]: value } });
}

function withBackup(world: World, changes: Partial<Backup>): World {
  return { ...world, backup: { ...world.backup, ...changes } };
}
