import { counter, type Store } from "@coterie/client/core";
import { encodeUtf8 } from "@coterie/core";
import {
  encodeRowKey,
  linearizableKeysOnDisk,
  partitionOfRow,
  rowsOnDisk,
} from "@coterie/shard-engine";
import {
  AlterBucketRequestSchema,
  BucketMode,
  BucketSchema,
  create,
  DropBucketRequestSchema,
  Error_Code,
  GetRequestSchema,
  PutRequestSchema,
  RepairRequestSchema,
} from "@coterie/wire";
import { afterEach, describe, expect, it } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { orError } from "../../../src/clients/single-writes.ts";
import { Scenario, type ScenarioOptions } from "../../../src/scenario/scenario.ts";

const NODES = ["n1", "n2", "n3"];
const LOWEST_BIT_OF_GENERATION = 12 * 8;
let scenario: Scenario;
let app: Store;
let admin: Store;

async function begin(options: ScenarioOptions = {}): Promise<void> {
  scenario = await Scenario.begin({ nodes: 3, ...options });
  const { world, cluster } = scenario;
  app = (await SdkProcess.start({ name: "app", world, cluster, random: world.random })).store;
  admin = (await SdkProcess.start({ name: "admin", world, cluster, random: world.random })).store;
  await scenario.run(200);
}
afterEach(() => scenario.close());

const done = <T>(call: Promise<T>): Promise<T> => scenario.world.until(call, 60_000);
const outcome = (call: Promise<unknown>) => done(orError(call));
const node = (id: string) => scenario.machine(id).storageNode!;
const lww = (store: Store) => store.bucket<number>("b", { merge: "lww" });
const dropAt = (id: string, fields = {}) =>
  done(node(id).operators.buckets.drop(create(DropBucketRequestSchema, { name: "b", ...fields })));
const alterAt = (id: string, fields: object) =>
  done(
    node(id).operators.buckets.alter(create(AlterBucketRequestSchema, { name: "b", ...fields })),
  );
const K = { bucket: "b", key: encodeUtf8("k") };
const putAt = (id: string, fields = {}) =>
  done(node(id).clients.serve("put", create(PutRequestSchema, { ...K, ...fields })));
const getAt = (id: string, fields = {}) =>
  done(node(id).clients.serve("get", create(GetRequestSchema, { ...K, ...fields })));
const bucketAt = (id: string) =>
  node(id)
    .operators.listBuckets()
    .buckets.find(({ name }) => name === "b");
const saying = (code: unknown, words: string) => ({
  code,
  message: expect.stringContaining(words),
});

/** The number of rows, hints and linearizable keys of a bucket on a disk. */
function stored(id: string, name = "b"): number {
  const disk = scenario.machine(id).disk.copy();
  return [...rowsOnDisk(disk), ...linearizableKeysOnDisk(disk)].filter(
    ({ bucket }) => bucket === name,
  ).length;
}

async function fill(count: number): Promise<void> {
  const bucket = lww(app);
  await done(Promise.all(Array.from({ length: count }, (_, at) => bucket.put(`k${at}`, at))));
}

async function keysOf(store: Store): Promise<number> {
  let count = 0;
  for await (const _ of store.rawBucket("b").keys()) count++;
  return count;
}

interface Opened {
  write(key: string): Promise<unknown>;
  read(key: string): Promise<unknown>;
}

const KINDS: Record<string, (store: Store, name?: string) => Opened> = {
  siblings(store, name = "b") {
    const bucket = store.bucket(name);
    return { write: (key) => bucket.put(key, 1, "unseen"), read: (key) => bucket.get(key) };
  },
  types(store, name = "b") {
    const bucket = store.bucket(name, { type: counter() });
    return { write: (key) => bucket.increment(key), read: (key) => bucket.get(key) };
  },
  linearizable(store, name = "b") {
    const bucket = store.bucket(name, { mode: "linearizable" });
    return { write: (key) => bucket.put(key, 1), read: (key) => bucket.get(key) };
  },
};

describe.each(Object.entries(KINDS))("a dropped bucket of mode %s", (mode, open) => {
  it("stays readable if no disk can store the drop, and the error names the disks", async () => {
    await begin();
    await done(open(app).write("k"));
    await scenario.run(100);
    for (const id of NODES) scenario.machine(id).disk.isFull = true;
    await outcome(open(app).write("more"));
    await scenario.run(6_000);
    for (const id of NODES) {
      expect(await dropAt(id)).toMatchObject({
        message: expect.stringContaining("n2 says: its disk fails writes"),
      });
      expect(await getAt(id)).not.toHaveProperty("code");
    }
    for (const id of NODES) scenario.machine(id).disk.heal();
    expect(await dropAt("n1")).toMatchObject({ unheard: [] });
  });

  it("leaves every disk, and no request creates it again", async () => {
    await begin();
    const [bucket, other] = [open(app), open(app, "other")];
    await done(bucket.write("k"));
    await done(other.write("k"));
    expect(await done(admin.dropBucket("b"))).toMatchObject({ bucket: { mode }, unheard: [] });
    expect(await outcome(bucket.write("k"))).toMatchObject(saying("INVALID", "was dropped"));
    expect(await outcome(bucket.read("k"))).toMatchObject(saying("INVALID", "was dropped"));
    expect(await putAt("n2")).toMatchObject({ code: Error_Code.BUCKET_UNKNOWN });
    await scenario.run(3_000);
    expect(NODES.map((id) => [bucketAt(id), stored(id), stored(id, "other")])).toEqual(
      Array(3).fill([undefined, 0, 1]),
    );
  });

  it.each([true, false])(
    "does not return through a node that was down (keepSettings: %s)",
    async (keepSettings) => {
      await begin();
      const bucket = open(app);
      await done(bucket.write("k"));
      await scenario.run(100);
      scenario.crash("n3");
      await scenario.run(100);
      expect(await done(admin.dropBucket("b", { keepSettings }))).toMatchObject({
        unheard: ["n3"],
      });
      await done(open(admin).write("new"));
      expect(await done(keysOf(admin))).toBe(1);
      await scenario.start("n3");
      expect(await getAt("n3")).not.toMatchObject({ siblings: [{}] });
      await scenario.run(1_000);
      scenario.crash("n1");
      expect(await done(bucket.read("k"))).toMatchObject({ kind: "absent" });
      expect(await done(bucket.read("new"))).toMatchObject({ value: 1 });
      await scenario.run(3_000);
      expect([stored("n2"), stored("n3")]).toEqual([1, 1]);
    },
  );

  it("frees its name for another mode, to which a running program does not write", async () => {
    await begin();
    const bucket = open(app);
    await done(bucket.write("k"));
    await done(admin.dropBucket("b"));
    await done(lww(admin).put("k", 2));
    expect(await outcome(bucket.write("k"))).toMatchObject({ code: "MODE_MISMATCH" });
    expect(await outcome(bucket.write("k"))).toMatchObject({ code: "MODE_MISMATCH" });
    expect(await done(lww(app).get("k"))).toMatchObject({ value: 2 });
    await done(admin.dropBucket("b"));
    expect(await done(open(admin).read("k"))).toMatchObject({ kind: "absent" });
  });

  it("is the only one that a repeated request drops", async () => {
    await begin();
    await done(open(app).write("k"));
    await dropAt("n1", { generation: 0 });
    await done(open(admin).write("new"));
    expect(await dropAt("n2", { generation: 0 })).toMatchObject({ unheard: [] });
    expect(await done(open(admin).read("new"))).toMatchObject({ value: 1 });
  });

  it("does not hold up a new owner, although its rows are still at the old ones", async () => {
    await begin({ nodes: 4, owners: 3 });
    for (const key of "abcdefgh") await done(open(app).write(key));
    await done(admin.dropBucket("b", { keepSettings: true }));
    await scenario.changeRing("n1", { kind: "join", nodes: [{ id: "n4", weight: 1, zone: "" }] });
    await scenario.run(100);
    // A full disk deletes nothing.
    for (const id of NODES) scenario.machine(id).disk.isFull = true;
    await scenario.run(3_000);
    expect([stored("n1"), stored("n4")]).toEqual([8, 0]);
    const report = (await done(node("n4").reportPoller.poll())).get("n4")!;
    expect(report.scans!.whole.size).toBeGreaterThan(0);
    expect([...report.scans!.obstacles]).toEqual([]);
    for (const id of NODES) scenario.machine(id).disk.heal();
    await scenario.run(8_000);
    expect(node("n4").ring!.record).toMatchObject({ phase: "stable", owners: { length: 4 } });
    expect(stored("n1")).toBe(0);
  });
});

describe("a drop", () => {
  it("discards hints while their primary is still down", async () => {
    await begin();
    scenario.crash("n3");
    await fill(5);
    await scenario.run(1_500);
    expect(stored("n1") + stored("n2")).toBe(15);
    await dropAt("n1", { keepSettings: true });
    await scenario.run(12_000);
    expect(stored("n1") + stored("n2")).toBe(0);
  });

  it("lets a repair succeed while one replica still has the rows", async () => {
    await begin();
    await fill(5);
    await scenario.run(100);
    await dropAt("n1", { keepSettings: true });
    scenario.machine("n3").disk.isFull = true;
    await scenario.run(3_000);
    const { repairs } = node("n1").operators;
    await done(repairs.begin(create(RepairRequestSchema)));
    await scenario.run(15_000);
    expect(await done(repairs.progress())).toMatchObject({
      nodes: Array(3).fill({ running: false, lastFailure: "" }),
    });
    expect(NODES.map((id) => stored(id))).toEqual([0, 0, 5]);
  });

  it("holds when a node returns with an old copy of its disk", async () => {
    await begin();
    await fill(5);
    await scenario.run(100);
    const copy = scenario.machine("n3").disk.copy();
    await dropAt("n1", { keepSettings: true });
    await putAt("n1");
    await scenario.run(3_000);
    scenario.crash("n3");
    scenario.machine("n3").restoreCopy(copy);
    expect(stored("n3")).toBe(5);
    await scenario.start("n3");
    await scenario.run(10_000);
    expect(NODES.map((id) => stored(id))).toEqual([1, 1, 1]);
    expect(await scenario.machine("n3").stats()).toMatchObject({ recoveringPartitions: [] });
  });

  it("also takes what a node that is cut off has written since", async () => {
    await begin();
    await fill(1);
    scenario.isolate("n3");
    expect(await dropAt("n1", { keepSettings: true })).toMatchObject({ unheard: ["n3"] });
    expect(await putAt("n3", { w: 1 })).toHaveProperty("receipt");
    // A client that knows of the drop is not served there.
    expect(await getAt("n3", { r: 1, generation: 1 })).toMatchObject({
      code: Error_Code.UNAVAILABLE,
    });
    scenario.heal();
    await scenario.run(12_000);
    expect(NODES.map((id) => stored(id))).toEqual([0, 0, 0]);
  });

  it("reaches a node whose disk has refused it at first", async () => {
    await begin();
    await fill(1);
    await scenario.run(100);
    scenario.machine("n3").disk.isFull = true;
    expect(await dropAt("n1")).toMatchObject({ unheard: ["n3"] });
    scenario.machine("n3").disk.heal();
    await scenario.run(4_000);
    expect(stored("n3")).toBe(0);
  });

  it("is in doubt until a majority has stored it", async () => {
    await begin();
    await fill(1);
    for (const id of ["n2", "n3"]) scenario.machine(id).disk.isFull = true;
    expect(await dropAt("n1")).toMatchObject(saying(Error_Code.IN_DOUBT, "n2, n3"));
    for (const id of ["n2", "n3"]) scenario.machine(id).disk.heal();
    expect(await dropAt("n1", { generation: 0 })).toMatchObject({ unheard: [] });
  });

  it("is not confirmed by a node whose old ring names an earlier, linearizable bucket", async () => {
    await begin();
    await done(KINDS["linearizable"]!(app).write("k"));
    await scenario.run(500);
    scenario.machine("n1").disk.isFull = true;
    await dropAt("n2");
    const ordinary = create(BucketSchema, { name: "b", n: 3, mode: BucketMode.LWW });
    expect(await done(node("n2").clients.define(ordinary))).toMatchObject({ generation: 1 });
    expect(await dropAt("n1")).toMatchObject({ code: Error_Code.UNAVAILABLE });
    scenario.machine("n1").disk.heal();
    await scenario.run(6_000);
    expect(await dropAt("n1")).toMatchObject({ bucket: { mode: BucketMode.LWW } });
    expect(bucketAt("n2")).toBeUndefined();
  });

  it("deletes more linearizable keys of a partition than one commit takes", async () => {
    await begin({ nodes: 1, partitions: 16 });
    await done(KINDS["linearizable"]!(app).write("k"));
    const keys = Array.from({ length: 20_000 }, (_, at) => encodeUtf8(`k${at}`));
    for (const key of keys.filter((each) => partitionOfRow(encodeRowKey("b", each), 16) === 0))
      await putAt("n1", { key });
    expect(stored("n1")).toBeGreaterThan(1_100);
    await dropAt("n1");
    await scenario.run(3_000);
    expect(stored("n1")).toBe(0);
  });

  it("goes on deleting rows after a power failure", async () => {
    await begin({ partitions: 64 });
    await fill(60);
    await dropAt("n1");
    await scenario.run(900);
    for (let ms = 0; ms < 5_000 && stored("n1") > 30; ms += 5) await scenario.run(5);
    scenario.machine("n1").crash(true);
    scenario.crash("n2", "n3");
    expect(stored("n1")).toBeGreaterThan(0);
    await scenario.start("n1");
    await scenario.run(3_000);
    expect(stored("n1")).toBe(0);
  });

  it("keeps late copies of an acknowledged write out of the new bucket", async () => {
    await begin();
    const { network } = scenario.world;
    const bucket = lww(app);
    await done(bucket.get("k"));
    for (const id of NODES) network.hold("app", `${id}/clients`);
    const writing = bucket.put("k", 1);
    await scenario.run(800);
    network.release("app", "n1/clients");
    await done(writing);
    await dropAt("n1", { keepSettings: true });
    for (const id of NODES) network.release("app", `${id}/clients`);
    await scenario.run(500);
    expect(await getAt("n1")).toMatchObject({ siblings: [] });
  });

  it("leaves a write in doubt that the old bucket may have had", async () => {
    await begin();
    const { network } = scenario.world;
    const bucket = lww(app);
    await done(bucket.get("k"));
    for (const id of NODES) network.hold(`${id}/clients`, "app");
    const writing = orError(bucket.put("k", 1));
    await scenario.run(50);
    await dropAt("n1", { keepSettings: true });
    for (const id of NODES) {
      network.break(`${id}/clients`, "app");
      network.release(`${id}/clients`, "app");
    }
    expect(await done(writing)).toMatchObject({ code: "IN_DOUBT" });
    expect(await getAt("n1")).toMatchObject({ siblings: [] });
  });

  it("refuses copies that were on their way, and so leaves their write in doubt", async () => {
    await begin();
    await fill(1);
    scenario.isolate("n3");
    const writing = node("n3").clients.serve("put", create(PutRequestSchema, K));
    void node("n1").operators.buckets.drop(
      create(DropBucketRequestSchema, { name: "b", keepSettings: true }),
    );
    await scenario.run(200);
    scenario.heal();
    expect(await done(writing)).toMatchObject({ code: Error_Code.IN_DOUBT });
  });

  it("holds when a flipped bit moves a row into the next generation", async () => {
    await begin();
    await putAt("n1");
    for (let drops = 0; drops < 2; drops++) await dropAt("n1", { keepSettings: true });
    await putAt("n1", { w: 3 });
    await dropAt("n1", { keepSettings: true });
    const { disk } = scenario.machine("n1");
    disk.rotKey(encodeRowKey("b", K.key, 2), LOWEST_BIT_OF_GENERATION);
    expect(rowsOnDisk(disk.copy()).map(({ generation }) => generation)).toContain(3);
    expect(await getAt("n1")).toMatchObject({ siblings: [] });
  });

  it("makes the SDK forget its own writes", async () => {
    await begin();
    const bucket = app.bucket<number>("b", { merge: Math.max });
    await done(bucket.put("k", 7, { w: 1 }));
    await dropAt("n1", { keepSettings: true });
    expect(await done(bucket.get("k", { r: 1 }))).toMatchObject({ kind: "absent" });
  });
});

describe("creating a bucket", () => {
  const createAt = (id: string) =>
    done(
      node(id).clients.define(
        create(BucketSchema, { name: "b", n: 3, mode: BucketMode.LWW, ttlMs: 60_000 }),
      ),
    );

  it("after a drop is refused by a node that is cut off", async () => {
    await begin();
    await fill(1);
    await dropAt("n1");
    scenario.isolate("n3");
    expect(await createAt("n3")).toMatchObject(saying(Error_Code.UNAVAILABLE, "needs a majority"));
    expect(bucketAt("n3")).toBeUndefined();
  });

  it("after a drop succeeds only when a majority has stored it, also if it is repeated", async () => {
    await begin();
    await fill(1);
    await dropAt("n1");
    for (const id of ["n2", "n3"]) scenario.machine(id).disk.isFull = true;
    expect(await createAt("n1")).toMatchObject({ code: Error_Code.UNAVAILABLE });
    for (const id of NODES) expect(await createAt(id)).toHaveProperty("code");
    scenario.machine("n2").disk.heal();
    expect(await createAt("n1")).toMatchObject({ name: "b", generation: 1 });
  });

  it("succeeds at a node whose disk is full, because the others are a majority", async () => {
    await begin();
    scenario.machine("n1").disk.isFull = true;
    expect(await createAt("n1")).toMatchObject({ name: "b" });
    expect(NODES.map(bucketAt)).toMatchObject(Array(3).fill({ ttlMs: 60_000 }));
  });
});

describe("changed settings", () => {
  it("reach a node that was down, also if they are lower than its own", async () => {
    await begin();
    await fill(1);
    scenario.crash("n3");
    expect(await alterAt("n1", { r: 1 })).toMatchObject({ unheard: ["n3"] });
    await alterAt("n2", { ttlMs: 500 });
    await scenario.start("n3");
    await scenario.run(2_000);
    expect(NODES.map(bucketAt)).toMatchObject(Array(3).fill({ r: 1, w: 2, ttlMs: 500 }));
  });

  it("give a time to live only to later writes, and a program with the old one still starts", async () => {
    await begin();
    const open = (store: Store) =>
      store.bucket<number>("b", { merge: "lww", definition: { ttlMs: 60_000 } });
    await done(open(app).put("before", 1));
    await done(admin.alterBucket("b", { ttlMs: 500 }));
    expect(await outcome(open(admin).put("k", 1))).not.toBeInstanceOf(Error);
    await done(admin.alterBucket("b", { ttlMs: null }));
    await done(open(app).put("after", 1));
    await scenario.run(1_000);
    expect(await getAt("n1")).toMatchObject({ siblings: [] });
    expect(await done(keysOf(app))).toBe(2);
  });

  it("leave the expiry of a value to its updates, once the bucket has none", async () => {
    await begin();
    await done(admin.bucket("b", { merge: "lww", definition: { ttlMs: 2_000 } }).put("k", 1));
    await done(admin.alterBucket("b", { ttlMs: null }));
    await done(app.bucket<number>("b", { merge: "lww" }).update("k", () => 2));
    await scenario.run(3_000);
    expect(await getAt("n1")).toMatchObject({ siblings: [] });
  });

  it("do not make a write seem to overlap with reads of a lower r", async () => {
    await begin();
    await done(app.bucket("b", { definition: { r: 1, w: 3 } }).put("k", 1, "unseen"));
    await alterAt("n1", { r: 3, w: 1 });
    expect(await putAt("n2")).toMatchObject({ receipt: { required: 1, intersects: false } });
  });

  it("do not make a read seem to overlap with writes of a lower w", async () => {
    await begin();
    await done(app.bucket("b", { definition: { r: 3, w: 1 } }).put("k", 1, "unseen"));
    await alterAt("n1", { r: 1, w: 3 });
    expect(await getAt("n2")).toMatchObject({ receipt: { required: 1, intersects: false } });
    expect(await putAt("n2")).toMatchObject({ receipt: { required: 3 } });
  });
});

describe("nothing is changed", () => {
  it("by bad input", async () => {
    await begin();
    await fill(1);
    await done(KINDS["linearizable"]!(app, "accounts").write("k"));
    const before = bucketAt("n1");
    for (const [fields, words] of [
      [{}, "nothing to change"],
      [{ r: 0 }, "r=0 is outside 1 to 3"],
      [{ r: 1, w: 4 }, "w=4 is outside 1 to 3"],
      [{ ttlMs: 0 }, "not above 0"],
      [{ ttlMs: -1 }, "not above 0"],
      [{ ttlMs: 0.5 }, "whole number"],
      [{ ttlMs: 1, noTtl: true }, "contradict"],
      [{ n: 5, r: 1 }, "coterie bucket create b --n 5 --mode lww --r 1 --w 3"],
      [{ n: 50 }, "n=50 is above 9"],
      [{ name: "a b", r: 1 }, "cannot name a bucket"],
      [{ name: "accounts", r: 1 }, "is linearizable"],
    ] as const) {
      expect(await alterAt("n1", fields)).toMatchObject(saying(Error_Code.INVALID, words));
    }
    expect(await dropAt("n1", { generation: 1 })).toMatchObject({ code: Error_Code.INVALID });
    for (const [call, words] of [
      [() => admin.dropBucket("c"), 'no bucket "c"'],
      [() => admin.alterBucket("c", { r: 1 }), 'no bucket "c"'],
      [() => admin.alterBucket("b", { ttlMs: 0 }), "pass null"],
      [() => admin.alterBucket("b", { w: -1 }), "w"],
      [() => admin.alterBucket("b", { mode: "siblings" } as object), "coterie export b"],
      [() => admin.dropBucket("b", { prefix: "k" } as object), 'no option "prefix"'],
    ] as const) {
      expect(await outcome(call())).toMatchObject(saying("INVALID", words));
    }
    expect(bucketAt("n1")).toEqual(before);
  });

  it("without a majority", async () => {
    await begin();
    await fill(1);
    scenario.crash("n2", "n3");
    const refusal = { message: expect.stringContaining("needs a majority") };
    expect([await dropAt("n1"), await alterAt("n1", { r: 1 })]).toMatchObject([refusal, refusal]);
    expect(bucketAt("n1")).toMatchObject({ r: 2, generation: 0 });
  });
});
