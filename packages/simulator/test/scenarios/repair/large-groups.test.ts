import { encodeUtf8, type NodeId } from "@coterie/core";
import {
  encodeRowKey,
  MemoryStore,
  type MintCommand,
  partitionOfRow,
  ShardEngine,
} from "@coterie/shard-engine";
import { create, DropBucketRequestSchema } from "@coterie/wire";
import { afterEach, expect, it } from "vitest";
import { Scenario, type ScenarioOptions } from "../../../src/scenario/scenario.ts";

const NODES = ["n1", "n2", "n3"];
const KEYS = 3_500;
/** One slice, and the page in which it ends. */
const COMMAND_ROWS_MAX = 1_024 + 64;
const rowOf = (key: number) =>
  encodeRowKey("story", encodeUtf8(String(1e6 + key)), 0, encodeUtf8("room"));

let scenario: Scenario;
/** Rows that the shards have read in ranges: all of them, and the most for one command. */
let read = { rows: 0, atOnce: 0 };
const undo: (() => void)[] = [];

/** Unlike a spy, this keeps no record of the many calls. */
function wrap<T>(owner: object, name: string, around: (call: () => T, args: unknown[]) => T): void {
  const method = Reflect.get(owner, name);
  undo.push(() => Reflect.set(owner, name, method));
  Reflect.set(owner, name, function (this: unknown, ...args: unknown[]) {
    return around(() => method.apply(this, args), args);
  });
}

async function begin(options: ScenarioOptions = {}): Promise<void> {
  scenario = await Scenario.begin({ nodes: 3, ...options });
  read = { rows: 0, atOnce: 0 };
  wrap<unknown[]>(Object.getPrototypeOf(new MemoryStore().begin()), "range", (call) => {
    const entries = call();
    read.rows += entries.length;
    return entries;
  });
  for (const command of ["ask", "scan", "scrub", "stage"]) {
    wrap(ShardEngine.prototype, command, (call) => {
      const before = read.rows;
      const result = call();
      read.atOnce = Math.max(read.atOnce, read.rows - before);
      return result;
    });
  }
}

afterEach(() => {
  for (const step of undo.splice(0)) step();
  scenario.close();
});

/** Stops the nodes, and writes keys to their disks. The next start has to compute the leaves. */
function fill(
  nodes: readonly NodeId[],
  keys: number,
  has: (node: NodeId, key: number) => boolean = () => true,
  fields: Partial<MintCommand> = {},
): void {
  const where = {
    epoch: scenario.cluster.ring.record.epoch,
    bucket: { n: nodes.length, mode: "siblings" },
  } as const;
  scenario.crash(...nodes);
  const engines = nodes.map((node) => {
    const { disk, clock } = scenario.machine(node);
    return ShardEngine.open(disk.open(), {
      shard: 0,
      shards: 1,
      clock,
      random: scenario.world.random,
    });
  });
  const minted = engines[0]!.stage({
    type: "mint",
    ...where,
    rowKey: rowOf(0),
    encodedContext: new Uint8Array(),
    contextTimestamp: undefined,
    follows: [],
    retry: false,
    operationId: "1".repeat(32),
    tombstone: false,
    encoding: "bytes",
    expiresAtMs: undefined,
    value: new Uint8Array(),
    ...fields,
  });
  if (minted.type !== "minted") throw new Error(JSON.stringify(minted));
  const versions = minted.versions.slice();
  for (const [at, engine] of engines.entries()) {
    for (let key = 0; key < keys; key++) {
      if (has(nodes[at]!, key))
        engine.stage({ type: "merge", ...where, rowKey: rowOf(key), versions });
    }
    engine.commit();
  }
}

const rowsAt = (node: NodeId): number => scenario.machine(node).disk.copy().spaces.rows.size;
const ONE_COPY = { n: 1, r: 1, w: 1, rMin: 1, wMin: 1 };

it("a large group is repaired in slices, with differences at their edges and longer than a slice", async () => {
  await begin();
  const lacks: Record<NodeId, (key: number) => boolean> = {
    n1: (key) => key > 2_200,
    n2: (key) => [0, 1_023, 1_024, 1_025, 2_048].includes(key),
    n3: (key) => key % 100 === 0 || key === KEYS - 1,
  };
  fill(NODES, KEYS, (node, key) => !lacks[node]!(key));
  await scenario.start(...NODES);
  await scenario.run(30_000);
  expect(NODES.map(rowsAt)).toEqual([KEYS, KEYS, KEYS]);
  expect(read.atOnce).toBeLessThanOrEqual(COMMAND_ROWS_MAX);
});

it("a replica with few of its keys recovers all of a large group before it counts again", async () => {
  await begin();
  fill(NODES, KEYS, (node, key) => node !== "n3" || key % 500 === 0);
  const machine = scenario.machine("n3");
  machine.restoreCopy(machine.disk.copy());
  await scenario.start(...NODES);
  const recovering = async () =>
    (await scenario.world.until(machine.stats(), 1_000)).recoveringPartitions;
  for (let i = 0; i < 600 && (await recovering()).length > 0; i++) await scenario.run(100);
  expect(await recovering()).toEqual([]);
  expect(rowsAt("n3")).toBe(KEYS);
  expect(read.atOnce).toBeLessThanOrEqual(COMMAND_ROWS_MAX);
});

it("large values are compared in slices", async () => {
  await begin();
  let slices = 0;
  wrap(ShardEngine.prototype, "ask", (call, [, question]) => {
    if ((question as { slice?: { from?: unknown } })?.slice?.from !== undefined) slices++;
    return call();
  });
  fill(NODES, 10, (node, key) => node !== "n2" || key !== 9, { value: new Uint8Array(600_000) });
  await scenario.start(...NODES);
  await scenario.run(20_000);
  expect(NODES.map(rowsAt)).toEqual([10, 10, 10]);
  expect(slices).toBeGreaterThan(0);
});

it("a large group moves, and its old replica deletes the first rows before it reads the last", async () => {
  await begin({ bucket: ONE_COPY });
  const primary = () => scenario.cluster.ring.firstPrimary(partitionOfRow(rowOf(0), 16), 1)!;
  const old = primary();
  fill([old], 6_000);
  await scenario.start(old);
  await scenario.run(3_000);
  const rowsAtScans = new Set<number>();
  wrap(ShardEngine.prototype, "scan", (call) => {
    rowsAtScans.add(rowsAt(old));
    return call();
  });
  expect(await scenario.changeRing(old, { kind: "leave", nodes: [old] })).toBe("done");
  await scenario.run(20_000);
  expect([rowsAt(old), rowsAt(primary())]).toEqual([0, 6_000]);
  expect(rowsAtScans).toContain(6_000 - 4_096);
  expect(read.atOnce).toBeLessThanOrEqual(COMMAND_ROWS_MAX);
});

it("one pass collects the tombstones of a large group, and reads each of them about once", async () => {
  await begin({ nodes: 1, bucket: ONE_COPY, collection: { graceMs: 0, intervalMs: 20_000 } });
  fill(["n1"], 34_000, undefined, { tombstone: true });
  await scenario.start("n1");
  await scenario.run(19_000);
  expect(rowsAt("n1")).toBe(34_000);
  read.rows = 0;
  await scenario.run(5_000);
  expect(rowsAt("n1")).toBe(0);
  expect(read.rows).toBeLessThan(1.25 * 34_000);
  expect(read.atOnce).toBeLessThanOrEqual(COMMAND_ROWS_MAX);
});

it("a large group of a dropped bucket is deleted page by page", async () => {
  await begin({ nodes: 1, bucket: ONE_COPY });
  fill(["n1"], KEYS);
  await scenario.start("n1");
  await scenario.run(1_000);
  expect(rowsAt("n1")).toBe(KEYS);
  const { buckets } = scenario.machine("n1").storageNode!.operators;
  await scenario.world.until(
    buckets.drop(create(DropBucketRequestSchema, { name: "story" })),
    10_000,
  );
  await scenario.run(10_000);
  expect(rowsAt("n1")).toBe(0);
  expect(read.atOnce).toBeLessThanOrEqual(COMMAND_ROWS_MAX);
});
