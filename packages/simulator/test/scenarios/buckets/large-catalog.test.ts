import { fromBinary, toBinary } from "@bufbuild/protobuf";
import { isFailure } from "@coterie/node";
import { putMeta } from "@coterie/shard-engine";
import {
  BackupCursorSchema,
  BucketSchema,
  create,
  DropBucketRequestSchema,
  type PeerCall,
  type PeerReply,
  ReadBackupChangesRequestSchema,
} from "@coterie/wire";
import { afterEach, expect, it } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { Scenario } from "../../../src/scenario/scenario.ts";

const OWNERS = ["n1", "n2", "n3"];
let scenario: Scenario;
/** How many entries of the catalog each message has carried, if it had any. */
let carried: number[];
afterEach(() => scenario.close());

const node = (id: string) => scenario.machine(id).storageNode!;
const done = <T>(call: Promise<T>): Promise<T> => scenario.world.until(call, 60_000);
const named = (prefix: string, length: number): string[] =>
  Array.from({ length }, (_, at) => `${prefix}${at}`);
const droppedAt = (id: string, among: readonly string[]): number =>
  node(id).operators.buckets.listDropped(among).length;
const dropStory = () =>
  done(node("n1").operators.buckets.drop(create(DropBucketRequestSchema, { name: "story" })));

async function begin(): Promise<void> {
  scenario = await Scenario.begin({ nodes: 4, owners: 3, absent: ["n4"] });
  carried = [];
  for (const machine of scenario.cluster.nodes) {
    machine.onSend = (frame) => {
      const { requests = [], responses = [] } = frame as {
        requests?: PeerCall[];
        responses?: PeerReply[];
      };
      for (const { body } of [...requests, ...responses]) {
        const { buckets = [] } = (body.value ?? {}) as { buckets?: unknown[] };
        if (["buckets", "join"].includes(body.case ?? "") && buckets.length > 0)
          carried.push(buckets.length);
      }
    };
  }
}

/** Stops the nodes, and gives their disks buckets of these names, or the marks of their drops. */
function plant(ids: readonly string[], names: readonly string[], dropped = true): void {
  for (const id of ids) {
    if (scenario.machine(id).isRunning) scenario.crash(id);
    const writing = scenario.machine(id).disk.open().begin();
    for (const name of names) {
      const entry = create(BucketSchema, { name, dropped, generation: Number(dropped) });
      putMeta(writing, `node/bucket/${name}`, toBinary(BucketSchema, entry));
    }
    writing.commit();
  }
}

async function beginAfterDrops(names: readonly string[]): Promise<void> {
  await begin();
  plant(OWNERS, names);
  await scenario.start(...OWNERS);
  await scenario.run(5_000);
}

it("a new node gets a large catalog in pages before it serves, also if its member fails meanwhile", async () => {
  const names = named("job", 3_000);
  await beginAfterDrops(names);
  const starting = scenario.machine("n4").start();
  while (carried.length < 2) await scenario.run(0.2);
  scenario.crash(...OWNERS);
  await scenario.run(2_000);
  expect(node("n4")?.ring).toBeUndefined();
  await scenario.start("n2", "n3");
  await done(starting);
  expect(droppedAt("n4", names)).toBe(names.length);
  expect(Math.max(...carried)).toBeLessThan(600);
});

it("new links and a drop carry only what has changed", async () => {
  await beginAfterDrops(named("job", 3_000));
  expect(carried).toEqual([]);
  scenario.crash("n3");
  await dropStory();
  await scenario.start("n3");
  await scenario.run(5_000);
  expect(droppedAt("n3", ["story"])).toBe(1);
  expect(carried.reduce((sum, each) => sum + each)).toBeLessThan(40);
});

it("nodes that each lack many buckets and drops come to the same catalog, and keep it", async () => {
  await begin();
  const [old, live] = [named("job", 1_500), named("tenant", 700)];
  plant(["n1"], old);
  plant(["n2"], live, false);
  // This disk is from before the drops.
  plant(["n3"], old.slice(0, 600), false);
  await scenario.start(...OWNERS);
  await scenario.run(5_000);
  scenario.crash(...OWNERS);
  for (const id of OWNERS) {
    await scenario.start(id);
    expect(droppedAt(id, old)).toBe(old.length);
    expect(node(id).operators.listBuckets().buckets).toHaveLength(live.length + 1);
    scenario.crash(id);
  }
  // A page grows if its node hears from a third one after it has told the sizes of its slices.
  expect(Math.max(...carried)).toBeLessThan(1_000);
});

it("a backup's cursor has only the last drops, and so a node that has missed one does not undo it", async () => {
  await beginAfterDrops(named("job", 3_000));
  let cursor: Uint8Array = new Uint8Array();
  const next = async (via: string): Promise<string[]> => {
    const request = { follower: "f", leaseMs: 600_000, cursor, stored: true };
    const { backupChanges } = node(via).operators;
    const page = await done(backupChanges.read(create(ReadBackupChangesRequestSchema, request)));
    if (isFailure(page)) return expect.fail(page.message);
    cursor = page.cursor;
    return page.buckets.map(({ name }) => name);
  };
  expect(await next("n1")).toEqual(["story"]);
  scenario.isolate("n3");
  await dropStory();
  for (const via of ["n1", "n2", "n3", "n3"]) expect(await next(via)).toEqual([]);
  expect(fromBinary(BackupCursorSchema, cursor).ordinary!.buckets.length).toBeLessThan(600);
});

it("a cluster whose buckets fill a message refuses a further one until one is dropped", {
  tags: "long",
}, async () => {
  scenario = await Scenario.begin({ nodes: 1 });
  // With the bucket of the story, these count as just over 8 MB.
  const names = named("tenant", 83_333).map((name) => name.padEnd(64, "_"));
  plant(["n1"], names, false);
  await scenario.start("n1");
  const { world, cluster } = scenario;
  const { store } = await SdkProcess.start({ name: "app", world, cluster, random: world.random });
  await scenario.run(3_000);
  const refusal = { code: "INVALID", message: expect.stringContaining("limit of 8000000 bytes") };
  const define = () => done(store.bucket("new", { mode: "lww", definition: { n: 1 } }).put("k", 1));
  await expect(define()).rejects.toMatchObject(refusal);
  await expect(
    done(store.rawBucket("new").put("k", { bytes: Uint8Array.of(1), encoding: "bytes" }, "unseen")),
  ).rejects.toMatchObject(refusal);
  const index = done(store.alterBucket(names[0]!, { addIndexes: { byAge: ["age"] } }));
  await expect(index).rejects.toMatchObject(refusal);
  const follow = create(ReadBackupChangesRequestSchema, { follower: "f", leaseMs: 60_000 });
  expect(await done(node("n1").operators.backupChanges.read(follow))).toMatchObject({
    message: expect.stringContaining("too much for a continuous backup"),
  });
  await dropStory();
  await define();
});
