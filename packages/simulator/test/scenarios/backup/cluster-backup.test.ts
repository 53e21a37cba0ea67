import { create } from "@bufbuild/protobuf";
import { decodeUtf8, encodeUtf8, type NodeId, xxh64 } from "@coterie/core";
import { isFailure } from "@coterie/node";
import { encodeRowKey, partitionOfRow } from "@coterie/shard-engine";
import { decodeVersions, EMPTY_VERSIONS, encodeVersions } from "@coterie/versions";
import {
  AlterBucketRequestSchema,
  type BackupRow,
  BackupRowSchema,
  DropBucketRequestSchema,
  GetRequestSchema,
  PutRequestSchema,
  ReadClusterBackupRequestSchema,
  RestoreRowsRequestSchema,
} from "@coterie/wire";
import { expect, it } from "vitest";
import { createBucket } from "../../../src/clients/create-bucket.ts";
import { QUORUMS } from "../../../src/clients/harness.ts";
import { Scenario } from "../../../src/scenario/scenario.ts";
import { type Backup, backUp } from "./back-up.ts";

const NOTHING: Uint8Array = new Uint8Array();
const HOUR_MS = 3_600_000;

function partitionOf(key: string): number {
  return partitionOfRow(encodeRowKey("story", encodeUtf8(key)), 16);
}

async function restore(scenario: Scenario, through: NodeId, rows: readonly BackupRow[]) {
  const { clusterBackup } = scenario.machine(through).storageNode!.operators;
  const request = create(RestoreRowsRequestSchema, { rows: [...rows] });
  return scenario.world.until(clusterBackup.restore(request, 10_000), 60_000);
}

/** Puts a value into "cart" with W=1, based on the context of an earlier read if there is one. */
async function put(
  scenario: Scenario,
  through: NodeId,
  value: string,
  context = NOTHING,
  expiresAtMs = 0,
) {
  const { clients } = scenario.machine(through).storageNode!;
  const request = { bucket: "story", key: encodeUtf8("cart"), value: encodeUtf8(value) };
  const written = clients.serve(
    "put",
    create(PutRequestSchema, { ...request, context, expiresAtMs, w: 1 }),
  );
  return scenario.world.until(written, 10_000);
}

async function get(scenario: Scenario, through: NodeId) {
  const { clients } = scenario.machine(through).storageNode!;
  const request = create(GetRequestSchema, { bucket: "story", key: encodeUtf8("cart") });
  const answer = await scenario.world.until(clients.serve("get", request), 10_000);
  if (answer.$typeName === "coterie.v1.Error") throw new Error(answer.message);
  return { context: answer.context, values: answer.siblings.map(({ value }) => decodeUtf8(value)) };
}

function valuesOf(rows: readonly BackupRow[]): string[] {
  return rows.flatMap(({ versions }) =>
    decodeVersions(versions).siblings.map(({ value }) => decodeUtf8(value)),
  );
}

const RESTORED = { $typeName: "coterie.v1.RestoreRowsResponse" };

/** Five owners, and a sixth node that owns nothing and reaches both sides when the primaries of "cart" are cut off. */
async function withOutsider(seed: number) {
  const scenario = await Scenario.begin({ seed, nodes: 6, owners: 5 });
  const nodes = scenario.nodesOf("cart");
  const primaries = nodes.slice(0, 3);
  const fallbacks = nodes.slice(3).filter((id) => id !== "n6");
  return { scenario, primaries, fallbacks, outsider: "n6" };
}

it("a backup includes rows that only hints or one replica have, each once, and can be restored into another cluster", async () => {
  const { scenario, primaries, fallbacks, outsider } = await withOutsider(31);
  await scenario.via(outsider).put("everywhere", "bread", { w: 3 });
  scenario.splitNetwork(primaries, fallbacks);
  await scenario.run(5_000);
  const hinted = await scenario.client("bob").via(fallbacks[0]!).put("cart", "milk");
  expect(hinted).toMatchObject({ outcome: "ok", primaries: 0 });
  const [a, b, c] = primaries;
  scenario.splitNetwork([a!], [b!, c!]);
  const alone = await scenario.via(a!).put("cart", "eggs", { w: 1 });
  expect(alone).toMatchObject({ outcome: "ok", acknowledged: [a] });
  const { rows, gaps, incomplete } = await backUp(scenario, outsider);
  expect({ gaps, incomplete }).toEqual({ gaps: {}, incomplete: [] });
  expect(rows).toHaveLength(2);

  const other = await Scenario.begin({ seed: 32, nodes: 3 });
  const [first] = other.nodesOf("cart");
  expect(await restore(other, first!, rows)).toMatchObject(RESTORED);
  const read = await other.via(first!).get("cart", { strict: true });
  expect(read.values).toHaveLength(2);
  // The same rows again change nothing.
  expect(await restore(other, first!, rows)).toMatchObject(RESTORED);
  expect((await other.via(first!).get("cart", { strict: true })).values).toEqual(read.values);
});

it("no write is missed while its hint is on its way to the primaries", async () => {
  const { scenario, primaries, fallbacks, outsider } = await withOutsider(33);
  for (let waitMs = 0; waitMs < 60; waitMs += 2) {
    scenario.splitNetwork(primaries, fallbacks);
    await scenario.run(5_000);
    const told = await put(scenario, fallbacks[0]!, `${waitMs}`);
    expect(told).toMatchObject({ receipt: { primaries: 0 } });
    scenario.heal();
    await scenario.run(waitMs);
    const first = partitionOf("cart");
    const { rows } = await backUp(scenario, outsider, { first, end: first + 1 });
    expect(valuesOf(rows), `after ${waitMs} ms`).toContain(`${waitMs}`);
  }
});

it("a node that is down hides nothing that two have acknowledged; with two down, the backup says what may be missing", async () => {
  const scenario = await Scenario.begin({ seed: 34 });
  const [a, b, c] = scenario.nodesOf("cart");
  await scenario.via(a!).put("cart", "milk");
  scenario.crash(a!);
  const one = await backUp(scenario, b!);
  expect(one).toMatchObject({ gaps: { [a!]: "it does not answer" }, incomplete: [] });
  expect(one.rows).toHaveLength(1);
  scenario.crash(c!);
  expect(await backUp(scenario, b!)).toMatchObject({ incomplete: [...Array(16).keys()] });
});

it("every backup during a ring change has every key, also those that only hints of a leaving node hold", async () => {
  const scenario = await Scenario.begin({ seed: 42, nodes: 6, owners: 5 });
  const [a, b, c, leaving] = scenario.nodesOf("cart").filter((id) => id !== "n6");
  const keys = Array.from({ length: 20 }, (_, at) => `key${at}`);
  for (const key of keys) await scenario.via(a!).put(key, "milk");
  scenario.splitNetwork([a!, b!, c!], [leaving!]);
  await scenario.run(5_000);
  expect(await put(scenario, leaving!, "eggs")).toMatchObject({ receipt: { primaries: 0 } });
  const joined = { id: "n6", weight: 1, zone: "" };
  const changes = [
    { kind: "leave", nodes: [leaving!] },
    { kind: "join", nodes: [joined] },
  ] as const;
  for (const change of changes) {
    expect(await scenario.changeRing("n6", change)).toBe("done");
    do {
      await scenario.run(100);
      const { rows, gaps } = await backUp(scenario, "n6");
      expect(gaps).toEqual({});
      expect(rows).toHaveLength(1 + keys.length);
      scenario.heal();
    } while (scenario.cluster.ring.record.phase !== "stable");
  }
});

it("a write after a restore replaces versions that its client read before the backup, and no others", async () => {
  const scenario = await Scenario.begin({ seed: 35 });
  const [a] = scenario.nodesOf("cart");
  await put(scenario, a!, "milk");
  const { context } = await get(scenario, a!);
  await put(scenario, a!, "eggs");
  const { rows } = await backUp(scenario, a!);
  const other = await Scenario.begin({ seed: 36, nodes: 3 });
  const [first, second] = other.nodesOf("cart");
  await restore(other, first!, rows);
  await put(other, second!, "bread", context);
  expect((await get(other, first!)).values.sort()).toEqual(["bread", "eggs"]);
});

it("a node whose clock is a day ahead leaves out no values; those that are expired when they are restored stay unseen, and are removed", async () => {
  const scenario = await Scenario.begin({ seed: 43, nodes: 3 });
  const [a, ahead] = scenario.nodesOf("cart");
  const expiresAtMs = scenario.machine(a!).clock.nowMs() + HOUR_MS;
  await put(scenario, a!, "milk", NOTHING, expiresAtMs);
  scenario.machine(ahead!).clock.offsetMs += 24 * HOUR_MS;
  const { rows } = await backUp(scenario, ahead!);
  expect(valuesOf(rows)).toEqual(["milk"]);

  const collection = { graceMs: 0, intervalMs: 30_000 };
  const other = await Scenario.begin({ seed: 44, nodes: 3, collection });
  const [first] = other.nodesOf("cart");
  await restore(other, first!, rows);
  expect((await get(other, first!)).values).toEqual(["milk"]);
  for (const { clock } of other.cluster.nodes) clock.offsetMs += 2 * HOUR_MS;
  // Until the nodes have heard one another, each doubts its own clock.
  await other.run(20_000);
  await restore(other, first!, rows);
  expect((await get(other, first!)).values).toEqual([]);
  expect(other.stored(first!)).toHaveLength(1);
  await other.run(2 * collection.intervalMs);
  for (const { id } of other.cluster.nodes) expect(other.stored(id), id).toEqual([]);
});

it("in a bucket where the last write wins, the backup has the last one, and later writes win over it", async () => {
  const scenario = await Scenario.begin({ seed: 38, bucket: { mode: "lww" } });
  const [a, b] = scenario.nodesOf("cart");
  await put(scenario, a!, "milk");
  await put(scenario, b!, "eggs");
  const { rows } = await backUp(scenario, a!);
  expect(valuesOf(rows)).toEqual(["eggs"]);
  const other = await Scenario.begin({ seed: 39, nodes: 3, bucket: { mode: "lww" } });
  const [first] = other.nodesOf("cart");
  await restore(other, first!, rows);
  await put(other, first!, "bread");
  expect((await get(other, first!)).values).toEqual(["bread"]);
});

it("a key with more concurrent values than one message holds is saved and restored in parts", async () => {
  const scenario = await Scenario.begin({ seed: 40 });
  const [a] = scenario.nodesOf("cart");
  // Nine values of 1 MiB, as many writers can leave them on both sides of a network partition.
  const rowKey = encodeRowKey("story", encodeUtf8("cart"));
  const sets = Array.from({ length: 9 }, (_, at) => {
    const dot = { actor: `${at}`.padStart(16, "0"), counter: 1 };
    const version = {
      dot,
      timestamp: { wallMs: 1, logical: 0 },
      operationId: `${at}`.padStart(32, "0"),
      tombstone: false,
      encoding: "bytes" as const,
      expiresAtMs: undefined,
      value: new Uint8Array(1 << 20).fill(at),
    };
    return encodeVersions({ context: EMPTY_VERSIONS.context.add(dot), siblings: [version] });
  });
  for (const versions of sets)
    await restore(scenario, a!, [create(BackupRowSchema, { row: rowKey, versions })]);
  const { rows } = await backUp(scenario, a!);
  expect(rows.length).toBeGreaterThan(2);
  const other = await Scenario.begin({ seed: 41, nodes: 3 });
  const [first] = other.nodesOf("cart");
  for (const part of rows) await restore(other, first!, [part]);
  const restored = await backUp(other, first!);
  expect(restored.rows.map(({ versions }) => xxh64(versions))).toEqual(
    rows.map(({ versions }) => xxh64(versions)),
  );
  const values = restored.rows.flatMap(({ versions }) => decodeVersions(versions).siblings);
  expect(values.map(({ value }) => value[0])).toEqual([...sets.keys()]);
});

it("partitions without data cost a backup no calls of their own", async () => {
  let calls = 0;
  const scenario = await Scenario.begin({
    nodes: 3,
    partitions: 1_024,
    onMessage: ({ kind, isReply }) => {
      if (kind === "scan" && !isReply) calls++;
    },
  });
  for (let i = 0; i < 10; i++) await scenario.via("n1").put(`key-${i}`, "milk");
  expect((await backUp(scenario, "n1")).rows).toHaveLength(10);
  // Each partition that is read takes four: n1 asks two others for hints and for rows.
  expect(calls).toBeLessThan(100);
});

it("a version with a time beside its timestamp is restored with it", async () => {
  const bucket = { mode: "lww" } as const;
  const scenario = await Scenario.begin({ nodes: 3, bucket });
  const [a] = scenario.nodesOf("cart") as [NodeId];
  for (const [byMs, value] of [
    [HOUR_MS, "future"],
    [-HOUR_MS, "now"],
  ] as const) {
    for (const { clock } of scenario.cluster.nodes) clock.offsetMs += byMs;
    await scenario.run(20_000);
    await scenario.via(a).put("cart", value, { w: 3 });
  }
  const hasTime = ({ rows }: Backup): boolean[] =>
    rows.map(({ versions }) => decodeVersions(versions).siblings[0]!.writtenAtMs !== undefined);
  const backup = await backUp(scenario, a);
  expect(hasTime(backup)).toEqual([true]);

  const other = await Scenario.begin({ nodes: 3, bucket });
  expect(await restore(other, a, backup.rows)).toMatchObject(RESTORED);
  expect(hasTime(await backUp(other, a))).toEqual([true]);
});

it("a backup has no generations and no dropped rows, and is restored into the present bucket", async () => {
  const scenario = await Scenario.begin({ nodes: 3 });
  const { buckets } = scenario.machine("n1").storageNode!.operators;
  const request = create(DropBucketRequestSchema, { name: "story", keepSettings: true });
  await put(scenario, "n1", "dropped");
  await scenario.world.until(buckets.drop(request), 10_000);
  await put(scenario, "n1", "milk");
  const { rows } = await backUp(scenario, "n1");
  expect(valuesOf(rows)).toEqual(["milk"]);
  expect([...rows[0]!.row]).toEqual([...encodeRowKey("story", encodeUtf8("cart"))]);
  await scenario.world.until(buckets.drop(request), 10_000);
  expect(await restore(scenario, "n1", rows)).toMatchObject(RESTORED);
  expect((await get(scenario, "n2")).values).toEqual(["milk"]);
});

it.each([true, false])(
  "a page that overlaps a drop has rows only with their own bucket (keepSettings: %s)",
  async (keepSettings) => {
    const scenario = await Scenario.begin({ nodes: 3 });
    const { world, cluster } = scenario;
    const { buckets, clusterBackup } = scenario.machine("n1").storageNode!.operators;
    // Its keys are read after the ordinary rows, which leaves time for the drop.
    await createBucket(world, cluster, { ...QUORUMS, name: "accounts", mode: "linearizable" });
    const partition = partitionOf("cart");
    const read = create(ReadClusterBackupRequestSchema, { partition, end: partition + 1 });
    const drop = create(DropBucketRequestSchema, { name: "story", keepSettings });
    const counts = new Set<number>();
    for (let generation = 0; generation < 40; generation++) {
      await createBucket(world, cluster, { ...QUORUMS, name: "story", mode: "siblings" });
      await put(scenario, "n1", "dropped");
      await scenario.run(100);
      const dropped = world.sleep(generation / 2).then(() => buckets.drop(drop));
      const reading = world.sleep(10).then(() => clusterBackup.read(read));
      const [page] = await world.until(Promise.all([reading, dropped]), 60_000);
      if (isFailure(page)) throw new Error(page.message);
      counts.add(page.rows.length);
      if (page.rows.length > 0)
        expect(page.buckets.find(({ name }) => name === "story")).toMatchObject({ generation });
    }
    expect(counts).toEqual(new Set([0, 1]));
  },
);

it("a backup without one node may lack writes if the bucket once had a w of 1", async () => {
  const scenario = await Scenario.begin({ nodes: 3 });
  const { buckets } = scenario.machine("n1").storageNode!.operators;
  for (const w of [1, 2]) {
    const request = create(AlterBucketRequestSchema, { name: "story", w });
    await scenario.world.until(buckets.alter(request), 10_000);
  }
  scenario.crash("n3");
  expect((await backUp(scenario, "n1")).incomplete).toHaveLength(16);
});
