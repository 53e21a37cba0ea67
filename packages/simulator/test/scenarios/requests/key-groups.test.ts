import { counter, type LiveKey, type Store, set } from "@coterie/client/core";
import { encodeUtf8 } from "@coterie/core";
import { keyToken } from "@coterie/hash-ring/internal";
import { encodeRowKey, rowsOnDisk, tokenOf } from "@coterie/shard-engine";
import { create, Error_Code, GetRequestSchema, PutRequestSchema } from "@coterie/wire";
import { afterEach, describe, expect, it } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { orError } from "../../../src/clients/single-writes.ts";
import { Scenario, type ScenarioOptions } from "../../../src/scenario/scenario.ts";

let scenario: Scenario;
let store: Store;

async function begin(options: ScenarioOptions = {}): Promise<void> {
  scenario = await Scenario.begin({ nodes: 3, ...options });
  const { world, cluster } = scenario;
  store = (await SdkProcess.start({ name: "app", world, cluster, random: world.random })).store;
  await scenario.run(200);
}
afterEach(() => scenario.close());

const done = <T>(call: Promise<T>): Promise<T> => scenario.world.until(call, 60_000);
const outcome = (call: Promise<unknown>) => done(orError(call));
const node = (id: string) => scenario.machine(id).storageNode!;
const lww = () => store.bucket<number>("b", { merge: "lww" });
const G = encodeUtf8("g");
const inG = (key: string) => ({ bucket: "b", groupedKey: { group: G, key: encodeUtf8(key) } });
const putAt = (id: string, fields: object) =>
  done(node(id).clients.serve("put", create(PutRequestSchema, fields)));
const getAt = (id: string, fields: object) =>
  done(node(id).clients.serve("get", create(GetRequestSchema, fields)));
const saying = (code: unknown, words: string) => ({
  code,
  message: expect.stringContaining(words),
});
const nameOf = ({ group = "", key }: LiveKey): string => `${group}/${key}`;

async function all<T>(items: AsyncIterable<T>): Promise<T[]> {
  const list: T[] = [];
  for await (const item of items) list.push(item);
  return list;
}

describe("a key in a group", () => {
  it.each(["lww" as const, Math.max])(
    "is apart from its namesakes, also in the memories of the SDK (%#)",
    async (merge) => {
      await begin();
      const bucket = store.bucket<number>("b", { merge });
      const places = [
        [bucket, "c"],
        [bucket, "abc"],
        [bucket.group("a"), "bc"],
        [bucket.group("a"), "c"],
        [bucket.group("ab"), "c"],
      ] as const;
      for (const [at, [place, key]] of places.entries())
        expect(await outcome(place.put(key, at, { w: 1 }))).toMatchObject({ kind: "written" });
      await scenario.run(500);
      const reads = await done(Promise.all(places.map(([place, key]) => place.get(key, { r: 1 }))));
      expect(reads).toMatchObject([0, 1, 2, 3, 4].map((value) => ({ value })));
    },
  );

  it("refuses the context of its neighbour", async () => {
    await begin();
    const group = store.bucket<number>("b").group("g");
    await done(group.put("a", 1, "unseen"));
    const ofB = await done(group.put("b", 2, "unseen"));
    expect(await outcome(group.put("a", 3, ofB))).toMatchObject(saying("INVALID", "another key"));
    await done(group.put("b", 4, ofB));
    expect(await done(all(group.entries()))).toMatchObject([{ value: 1 }, { value: 4 }]);
  });

  it("takes its context from before a drop", async () => {
    await begin();
    const group = lww().group("g");
    await done(group.put("a", 1));
    const { context } = (await getAt("n1", inG("a"))) as { context: Uint8Array };
    await done(store.dropBucket("b", { keepSettings: true }));
    expect(await done(all(lww().keys()))).toEqual([]);
    // The SDK forgets its contexts at a drop, but other clients may not.
    expect(await putAt("n1", { ...inG("a"), context })).not.toHaveProperty("code");
    expect(await outcome(group.put("a", 2))).toMatchObject({ kind: "written" });
    expect(await done(group.get("a"))).toMatchObject({ value: 2 });
  });

  it("does not become its neighbour by a flipped bit", async () => {
    await begin();
    await putAt("n1", { ...inG("b"), w: 3 });
    const rowKey = encodeRowKey("b", encodeUtf8("b"), 0, G);
    const { disk } = scenario.machine("n1");
    disk.rotKey(rowKey, 8 * (rowKey.length - 1));
    expect(rowsOnDisk(disk.copy())).toMatchObject([{ key: encodeUtf8("c") }]);
    expect(await getAt("n1", inG("c"))).toMatchObject({ siblings: [] });
  });

  it("is forwarded to the replicas of its group, where the SDK looks for it", async () => {
    await begin({ nodes: 5 });
    const ids = ["n1", "n2", "n3", "n4", "n5"];
    for (const id of ids) await putAt(id, { ...inG(id), w: 3 });
    const disks = ids.map((id) => rowsOnDisk(scenario.machine(id).disk.copy()));
    expect(disks.map(({ length }) => length).sort()).toEqual([0, 0, 5, 5, 5]);
    for (const { rowKey, key } of disks.flat())
      expect(keyToken("b", key, G)).toEqual(tokenOf(rowKey));
    const long = new Uint8Array(300);
    expect(keyToken("b", G, long)).toEqual(tokenOf(encodeRowKey("b", G, 7, long)));
  });

  it("is updated in turns through all objects of its group", async () => {
    await begin();
    const bucket = lww();
    await done(Promise.all([1, 2, 3].map(() => bucket.group("g").update("a", (n = 0) => n + 1))));
    expect(await done(bucket.group("g").get("a"))).toMatchObject({ value: 3 });
  });

  it("is touched alone", async () => {
    await begin();
    const group = lww().group("g");
    await done(group.putMany(["a", "b"].map((key) => ({ key, value: 1, ttlMs: 2_000 }))));
    expect(await done(group.touch("a", { ttlMs: 60_000 }))).toBe(true);
    await scenario.run(4_000);
    expect((await done(all(lww().keys()))).map(nameOf)).toEqual(["g/a"]);
  });

  it("has data types", async () => {
    await begin();
    const hits = store.bucket("hits", { type: counter() });
    await done(Promise.all(["a", "b", "b", "c"].map((key) => hits.group("g").increment(key))));
    await done(hits.group("g").deleteMany(["c"]));
    expect(await done(all(hits.entries()))).toMatchObject([
      { group: "g", key: "a", value: 1 },
      { key: "b", value: 2 },
    ]);
    expect([await done(hits.clear()), await done(all(hits.keys()))]).toEqual([2, []]);
    const tags = store.bucket("tags", { type: set<string>() }).group("g");
    await done(tags.update("a", (items) => items.add("x", "y")));
    await done(tags.remove("a", "x"));
    expect(await done(tags.get("a"))).toMatchObject({ value: ["y"] });
  });

  it("is refused with the cause, and creates no bucket", async () => {
    await begin();
    const sized = (group: number, key: number) => ({
      groupedKey: { group: new Uint8Array(group), key: new Uint8Array(key) },
    });
    const cases = [
      [{ key: G }, "both"],
      [sized(0, 1), "name of a group"],
      [sized(1_025, 1), "has 1025"],
      [sized(1, 0), "is empty"],
      [sized(1_024, 3_073), "together"],
    ] as const;
    for (const [fields, words] of cases) {
      expect(await putAt("n1", { ...inG("a"), ...fields })).toMatchObject(
        saying(Error_Code.INVALID, words),
      );
    }
    expect((await done(store.buckets())).map(({ name }) => name)).not.toContain("b");
    expect(() => lww().group("")).toThrow("is empty");
    expect(() => lww().group(undefined as never)).toThrow("not undefined");
    expect(() => lww().group("a").group("b")).toThrow("a group has no groups");
  });
});

describe("deleteMany", () => {
  it("deletes what its entries have seen", async () => {
    await begin();
    const group = store.bucket<number>("b").group("g");
    for (const key of ["a", Uint8Array.of(0xff)]) await done(group.put(key, 1, "unseen"));
    const { entries } = await done(group.range());
    await done(group.put("a", 2, "unseen"));
    await done(group.deleteMany(entries));
    expect(await outcome(group.deleteMany(["a" as never]))).toMatchObject(
      saying("INVALID", "{ key, context }"),
    );
    expect(await done(all(group.entries()))).toMatchObject([{ key: "a", value: 2 }]);
  });

  it("goes on after a failure, and refuses one text", async () => {
    await begin();
    await done(lww().putMany(["a", "b"].map((key) => ({ key, value: 1 }))));
    expect(await outcome(lww().deleteMany("ab"))).toMatchObject(saying("INVALID", "list of keys"));
    expect(await outcome(lww().deleteMany(["", "a"]))).toMatchObject({ failures: [{ key: "" }] });
    expect(await done(all(lww().keys()))).toMatchObject([{ key: "b" }]);
  });
});

describe("the listing of a bucket", () => {
  const NAMES = ["/a", "/g", "/x", "g/a", "g/b", "g/c", "h/a", "h/b", "i/c"];

  async function fill(): Promise<void> {
    await begin();
    for (const [group, key] of NAMES.map((name) => name.split("/"))) {
      await done((group ? lww().group(group) : lww()).put(key!, 1, { w: 3 }));
    }
  }

  it("lets clear delete in all groups", async () => {
    await fill();
    expect(await outcome(lww().clear({ group: "g" } as never))).toMatchObject(
      saying("INVALID", "bucket.group(name)"),
    );
    expect([await done(lww().clear({ prefix: "a" })), await done(lww().clear())]).toEqual([3, 6]);
    expect(await done(all(lww().keys()))).toEqual([]);
  });
});
