// The recoveries of docs/add-and-remove-nodes.md, step by step. A test states the loss, or a seed draws one.
import { create } from "@bufbuild/protobuf";
import { below, encodeUtf8, type NodeId, pick, SeededRandom, shuffle } from "@coterie/core";
import { encodeRowKey, partitionOfRow } from "@coterie/shard-engine";
import { AmendRingChangeRequest_Order as Order, RepairRequestSchema } from "@coterie/wire";
import { expect } from "vitest";
import { Scenario } from "../../../src/scenario/scenario.ts";
import { operatorAt, until } from "../ring-changes/ring-operator.ts";

const CARTS = Array.from({ length: 8 }, (_, i) => `cart ${i}`);
const SCORES = Array.from({ length: 4 }, (_, i) => `score ${i}`);

/** A cluster with a value in each key. Its nodes are called n1, n2 and so on. */
interface Cluster {
  readonly owners: number;
  readonly hasLinearizableKeys?: boolean;
  /** Decides the delays of messages. Default 1. */
  readonly seed?: number;
}

/** Half of the owners or more are lost. */
interface MajorityLoss extends Cluster {
  readonly lost: readonly NodeId[];
  /** The survivor to which the operator talks. */
  readonly at: NodeId;
  /** A change of that survivor's weight has run for this time when the owners are lost. */
  readonly changeRunsMs?: number | undefined;
  readonly restartsSurvivors?: boolean;
  /** The lost owners return under their ids, with empty disks. Otherwise new nodes replace them. */
  readonly keepsIds?: boolean;
  /** The time from the start of the empty nodes to `ring force`. Default 5,000. */
  readonly forceAfterMs?: number;
}

/** Nodes join, and one disk is lost meanwhile: that of an old owner or of a new one. */
interface DiskLoss extends Cluster {
  readonly joiners: number;
  readonly lost: NodeId;
  /** The join has run for this time when the disk is lost. */
  readonly changeRunsMs: number;
  readonly downMs: number;
}

/** What the loss has hit, so that a test can check that its situation has come about. */
interface Damage {
  readonly phase: string;
  /** The number of keys that no survivor could hand on. */
  readonly lostKeys: number;
}

export function drawMajorityLoss(seed: number): MajorityLoss {
  const random = new SeededRandom(seed);
  const owners = ids(1, 3 + below(random, 3));
  const lost = shuffle(random, [...owners]).slice(
    0,
    Math.min(owners.length - 1, Math.ceil(owners.length / 2) + below(random, 2)),
  );
  const left = owners.filter((id) => !lost.includes(id));
  return {
    seed,
    owners: owners.length,
    hasLinearizableKeys: seed % 2 === 0,
    lost,
    keepsIds: below(random, 4) === 0,
    at: pick(random, left),
    changeRunsMs: below(random, 3) === 0 ? below(random, 1_500) : undefined,
    restartsSurvivors: below(random, 2) === 0,
    forceAfterMs: 1_000 + below(random, 8_000),
  };
}

export function drawDiskLoss(seed: number): DiskLoss {
  const random = new SeededRandom(seed);
  const owners = 3 + below(random, 2);
  const joiners = 1 + below(random, 3);
  return {
    seed,
    owners,
    hasLinearizableKeys: seed % 2 === 0,
    joiners,
    lost: pick(random, ids(1, owners + joiners)),
    changeRunsMs: below(random, 1_500),
    downMs: 20 * 2 ** below(random, 9),
  };
}

/** The operator follows "Without a majority", with no pause after `ring force`. Fails unless the cluster recovers. */
export async function loseMajority(loss: MajorityLoss): Promise<Damage> {
  const { owners, lost, at, changeRunsMs, keepsIds, forceAfterMs = 5_000 } = loss;
  const left = ids(1, owners).filter((id) => !lost.includes(id));
  const spares = keepsIds ? [] : ids(owners + 1, lost.length);
  const { scenario, keys } = await filledCluster(loss, spares);
  if (changeRunsMs !== undefined) {
    await scenario.changeRing(at, { kind: "weight", node: at, weight: 2 }, false);
    await scenario.run(changeRunsMs);
  }
  const { phase } = scenario.cluster.ring.record;
  const kept = keys.filter((key) => survives(scenario, key, left));
  scenario.crash(...lost);
  if (loss.restartsSurvivors) {
    scenario.crash(...left);
    await scenario.start(...left);
  }
  await untilGone(scenario, at, lost);

  await startEmpty(scenario, keepsIds ? lost : spares, at);
  await scenario.run(forceAfterMs);
  const operator = operatorAt(scenario, at);
  expect(await operator.force(...(keepsIds ? [] : lost))).toHaveProperty("state");
  if (keepsIds) {
    const { repairs } = scenario.machine(at).storageNode!.operators;
    await scenario.world.until(
      repairs.begin(create(RepairRequestSchema, { acceptLoss: true })),
      60_000,
    );
  } else {
    if ((await operator.status()).phase === "joining") await operator.amend(Order.ABORT);
    const { id } = await until(
      scenario,
      operator,
      ({ id, aborting, blockers }) =>
        id === "" ||
        (!aborting &&
          blockers.some(
            ({ node, reason }) => lost.includes(node) && reason.includes("is to take over"),
          )),
    );
    if (id !== "") await operator.amend(Order.ABORT);
    await until(scenario, operator, ({ id }) => id === "");
    const pairs = lost.map((old, i) => ({ old, by: spares[i]! }));
    const change = { case: "replaceAll" as const, value: { pairs } };
    expect(await operator.begin({ change, acceptLoss: true })).toMatchObject({ state: {} });
  }
  await expectRecovered(scenario, at, keys, kept);
  return { phase, lostKeys: keys.length - kept.length };
}

/** Fails unless the join ends with all keys, although no operator acts. */
export async function loseDiskDuringJoin(loss: DiskLoss): Promise<Pick<Damage, "phase">> {
  const { owners, lost } = loss;
  const joiners = ids(owners + 1, loss.joiners);
  const { scenario, keys } = await filledCluster(loss, joiners);
  const at = ids(1, owners).find((id) => id !== lost)!;
  await startEmpty(scenario, joiners, at);
  await scenario.run(1_000);
  const change = { case: "join" as const, value: { nodes: joiners } };
  expect(await operatorAt(scenario, at).begin({ change })).toMatchObject({ state: {} });
  await scenario.run(loss.changeRunsMs);
  const { phase } = scenario.cluster.ring.record;
  scenario.crash(lost);
  await scenario.run(loss.downMs);
  await startEmpty(scenario, [lost], at);
  await expectRecovered(scenario, at, keys, keys);
  return { phase };
}

function ids(first: number, count: number): NodeId[] {
  return Array.from({ length: count }, (_, i) => `n${first + i}`);
}

/** Any node that has a row hands it to its owners. A linearizable key is copied only from its primaries. */
function survives(scenario: Scenario, key: string, left: readonly NodeId[]): boolean {
  if (CARTS.includes(key))
    return left.some((id) => scenario.stored(id).some((row) => row.key === key));
  const { ring } = scenario.cluster;
  const partition = partitionOfRow(
    encodeRowKey("linearizable", encodeUtf8(key)),
    ring.record.partitions,
  );
  return ring.writeGroups(partition, 3).every((group) => group.some((id) => left.includes(id)));
}

/** Every primary has each of its keys. */
async function filledCluster(
  { owners, hasLinearizableKeys, seed = 1 }: Cluster,
  absent: readonly NodeId[],
): Promise<{ scenario: Scenario; keys: string[] }> {
  const scores = hasLinearizableKeys ? SCORES : [];
  const otherKeys = new Map(scores.map((key) => [key, "linearizable" as const]));
  const nodes = owners + absent.length;
  const scenario = await Scenario.begin({ seed, nodes, owners, absent, otherKeys });
  const keys = [...CARTS, ...scores];
  for (const key of keys) await scenario.client("ann", key).via("n1").put(key, "milk");
  await scenario.run(500);
  return { scenario, keys };
}

/** Waits until `coterie members` shows none of them as alive or suspect. */
async function untilGone(scenario: Scenario, at: NodeId, lost: readonly NodeId[]): Promise<void> {
  const { operators } = scenario.machine(at).storageNode!;
  for (let looks = 0; looks < 24; looks++) {
    await scenario.run(5_000);
    const status = await scenario.world.until(operators.status(), 60_000);
    if (!("nodes" in status)) continue;
    if (!status.nodes.some(({ id, state }) => lost.includes(id) && /alive|suspect/.test(state)))
      return;
  }
  throw new Error(`${at} does not notice that ${lost.join(", ")} are gone`);
}

async function startEmpty(
  scenario: Scenario,
  nodes: readonly NodeId[],
  member: NodeId,
): Promise<void> {
  for (const id of nodes) {
    scenario.machine(id).wipe();
    scenario.machine(id).beginWith({ type: "join", seeds: [scenario.machine(member).address] });
  }
  await scenario.start(...nodes);
}

/** Within a minute nothing waits. Then the `kept` keys have their values, all keys take writes, and so do fallbacks. */
async function expectRecovered(
  scenario: Scenario,
  at: NodeId,
  keys: readonly string[],
  kept: readonly string[],
): Promise<void> {
  for (let seconds = 0; seconds < 60 && (await waits(scenario, at)).length > 0; seconds += 2) {
    await scenario.run(2_000);
  }
  expect(await waits(scenario, at)).toEqual([]);
  for (const key of keys) {
    const client = scenario.client("ben", key).via(at);
    const read = await client.get(key, CARTS.includes(key) ? { strict: true } : {});
    expect(read, key).toMatchObject({
      outcome: "ok",
      ...(kept.includes(key) && { values: ["milk"] }),
    });
    expect(await client.put(key, "tea"), key).toMatchObject({ outcome: "ok" });
  }
  if (scenario.cluster.ring.record.owners.length > 3) {
    const [first, second] = scenario.nodesOf("basket");
    await scenario.run(1_000);
    scenario.crash(second!);
    const write = await scenario.via(first!).put("basket", "tea", { w: 3, strict: false });
    expect(write).toMatchObject({ outcome: "ok" });
  }
  scenario.close();
}

/** What `coterie ring status` and `coterie status` show as unfinished. */
async function waits(scenario: Scenario, at: NodeId): Promise<string[]> {
  const { phase, blockers } = await operatorAt(scenario, at).status();
  const status = await scenario.world.until(
    scenario.machine(at).storageNode!.operators.status(),
    60_000,
  );
  if (!("nodes" in status)) return [status.message];
  return [
    ...(phase === "stable" ? [] : [phase]),
    ...blockers.map(({ node, reason }) => `${node}: ${reason}`),
    ...status.nodes
      .filter(
        ({ owner, uptimeMs, recoveringPartitions }) =>
          recoveringPartitions > 0 || (owner && uptimeMs === 0),
      )
      .map(({ id, recoveryWaitsFor }) => `${id} recovers: ${recoveryWaitsFor}`),
  ];
}
