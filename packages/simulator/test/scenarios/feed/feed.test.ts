import { ByteWriter, decodeUtf8, encodeUtf8, xxh64 } from "@coterie/core";
import { isFailure } from "@coterie/node";
import {
  create,
  DropBucketRequestSchema,
  Error_Code,
  PutRequestSchema,
  ReadFeedRequestSchema,
  type ReadFeedResponse,
  Regions,
  SetFeedRequestSchema,
} from "@coterie/wire";
import { afterEach, describe, expect, it } from "vitest";
import { createBucket } from "../../../src/clients/create-bucket.ts";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { Scenario, type ScenarioOptions } from "../../../src/scenario/scenario.ts";
import { operatorAt } from "../ring-changes/ring-operator.ts";

const OWNERS = ["n1", "n2", "n3"];
const JOINERS = ["n4", "n5", "n6"].map((id) => ({ id, weight: 1, zone: "" }));
const COLLECTING = { collection: { graceMs: 0, intervalMs: 50 } };
const { INVALID, CURSOR_EXPIRED, UNAVAILABLE } = Error_Code;
const bucket = "story";
let scenario: Scenario;
let cursor: Uint8Array;

const done = <T>(call: Promise<T>): Promise<T> => scenario.world.until(call, 60_000);
const node = (id: string) => scenario.machine(id).storageNode!;
const saying = (code: Error_Code, words: string) => ({
  code,
  message: expect.stringContaining(words),
});
const setFeed = (fields = {}) =>
  done(
    node("n1").operators.buckets.setFeed(
      create(SetFeedRequestSchema, { bucket, enabled: true, ...fields }),
    ),
  );
const ask = (fields = {}, via = "n4") =>
  done(node(via).feeds.read(create(ReadFeedRequestSchema, { bucket, cursor, ...fields })));
const FROM_NOW = { fromNow: true, cursor: new Uint8Array() };
const put = (key: string, value: string) => scenario.via("n1").put(key, value);
const putRaw = (fields: object) =>
  node("n1").clients.serve("put", create(PutRequestSchema, { bucket, w: 3, ...fields }));

/** Three owners, and n4, which serves the consumer. */
async function begin(options: ScenarioOptions = {}, keepMs = 0): Promise<void> {
  scenario = await Scenario.begin({ nodes: 4, owners: 3, ...options });
  await put("before", "x");
  await scenario.run(100);
  await setFeed({ keepMs });
  await next(FROM_NOW);
}
afterEach(() => scenario.close());

async function next(fields = {}, via = "n4"): Promise<ReadFeedResponse & { states: string[] }> {
  const page = await ask(fields, via);
  if (isFailure(page)) return expect.fail(page.message);
  cursor = page.cursor;
  const states = page.entries.map(
    ({ entry }) => `${decodeUtf8(entry!.key)}=${entry!.siblings.map(({ value }) => shown(value))}`,
  );
  return { ...page, states };
}

function shown(value: Uint8Array): string {
  return scenario.valueOf(decodeUtf8(value)) ?? decodeUtf8(value);
}

async function catchUp(): Promise<string[]> {
  const all = new Set<string>();
  for (let pages = 0; pages < 100; pages++) {
    await scenario.run(100);
    const { states, caughtUp } = await next();
    for (const state of states) all.add(state);
    if (caughtUp) return [...all].sort();
  }
  return expect.fail("the consumer does not catch up");
}

async function restartAfter(id: string, change: () => void): Promise<void> {
  scenario.crash(id);
  change();
  await scenario.start(id);
  await scenario.run(8_000);
}

async function deleteAndCollect(): Promise<void> {
  await scenario.via("n1").get("before");
  await scenario.via("n1").delete("before");
  await scenario.run(5_000);
  expect(OWNERS.flatMap((id) => scenario.stored(id))).toEqual([]);
}

function cutOwnersApart(): void {
  for (const a of OWNERS) for (const b of OWNERS) if (a !== b) scenario.cluster.cutOneWay(a, b);
}

describe("a feed", () => {
  it("delivers each key that has changed once on a page, in its last state", async () => {
    await begin();
    await put("a", "1");
    await put("a", "2");
    await scenario.via("n1").delete("before");
    await scenario.run(100);
    expect(await next()).toMatchObject({ states: ["a=2", "before="], caughtUp: true });
    expect(await next()).toMatchObject({ states: [], caughtUp: true });
  });

  it("gives a grouped key with a context that a put accepts", async () => {
    await begin();
    const groupedKey = { group: encodeUtf8("room"), key: encodeUtf8("k") };
    await done(putRaw({ groupedKey, value: encodeUtf8("old") }));
    const { group, entry } = (await next({ keysOnly: true })).entries[0]!;
    expect([decodeUtf8(group), entry!.siblings[0]!.value.length]).toEqual(["room", 0]);
    await done(putRaw({ groupedKey, value: encodeUtf8("new"), context: entry!.context }));
    expect(await catchUp()).toEqual(["k=new"]);
  });

  it("ends a page before its values exceed a mebibyte", async () => {
    await begin();
    for (const key of "abcde")
      await done(putRaw({ key: encodeUtf8(key), value: new Uint8Array(400_000) }));
    const pages = [await next(), await next(), await next()];
    expect(pages.map(({ entries, caughtUp }) => `${entries.length} ${caughtUp}`)).toEqual([
      "2 false",
      "2 false",
      "1 true",
    ]);
  });

  it("reads little more than a page holds, also when large values follow small ones", async () => {
    await begin();
    for (let i = 0; i < 30; i++)
      await done(putRaw({ key: encodeUtf8(`${i}`), value: new Uint8Array(i < 8 ? 1 : 300_000) }));
    const rowsRead = async () => (await done(scenario.machine("n1").stats())).read;
    // A new process has no cache, so its shard counts each read.
    await restartAfter("n1", () => {});
    const before = await rowsRead();
    expect((await next()).entries.length).toBe(11);
    expect((await rowsRead()) - before).toBe(12);
  });

  it("only names a key whose siblings are too large for one answer, and the SDK fetches them", async () => {
    await begin({ owners: 4, bucket: { n: 4, r: 3, wMin: 1 } });
    const { world, cluster } = scenario;
    const all = [...OWNERS, "n4"];
    for (const id of all) scenario.isolate(id);
    for (const [i, id] of [...all, ...all].entries()) {
      const large = { bucket, w: 1, key: encodeUtf8("k"), value: new Uint8Array(1e6).fill(i) };
      await done(node(id).clients.serve("put", create(PutRequestSchema, large)));
    }
    scenario.heal();
    const { store } = await SdkProcess.start({ name: "app", world, cluster, random: world.random });
    await scenario.run(10_000);
    const pages = store
      .rawBucket(bucket)
      .feed({ cursor: Buffer.from(cursor).toString("base64url") });
    expect((await next()).entries).toMatchObject([
      { entry: { tooLarge: true }, r: 4, regions: Regions.EACH },
    ]);
    expect((await done(pages.next())).value!.entries[0]!.read.siblings.length).toBe(8);
    expect((await done(pages.next())).value!.caughtUp).toBe(true);
  });

  it("goes on while the coordinator of a write is down", async () => {
    await begin();
    await put("a", "1");
    scenario.crash("n1");
    expect(await catchUp()).toEqual(["a=1"]);
  });

  it("keeps the position of an owner that is away for longer than entries are kept", async () => {
    await begin({}, 2_000);
    await put("a", "1");
    await catchUp();
    await scenario.run(5_000);
    await put("b", "1");
    await scenario.run(50);
    scenario.crash("n3");
    await catchUp();
    await scenario.run(10_000);
    await scenario.start("n3");
    await scenario.run(1_000);
    expect((await next({}, "n3")).states).toEqual(["b=1"]);
  });

  it("delivers a write that only one replica has", async () => {
    await begin();
    cutOwnersApart();
    for (const id of OWNERS) await scenario.via(id).put(id, "1", { w: 1 });
    expect(await catchUp()).toEqual(["n1=1", "n2=1", "n3=1"]);
  });

  it("stores a state on a quorum before it delivers it", async () => {
    await begin();
    cutOwnersApart();
    scenario.crash("n3");
    await scenario.via("n1").put("a", "1", { w: 1 });
    expect((await next()).states).toEqual(["a=1"]);
    expect(scenario.stored("n2").map(({ key }) => key)).toContain("a");
  });

  it("takes no state from a replica that is cut off", async () => {
    await begin();
    await put("a", "1");
    await scenario.run(100);
    scenario.isolate("n3");
    await put("a", "2");
    expect(await catchUp()).toEqual(["a=2"]);
    expect(await ask({}, "n3")).toMatchObject(saying(UNAVAILABLE, "n1, n2"));
  });

  it("is not caught up, and makes no cursor, while a write quorum is silent", async () => {
    await begin({ nodes: 5, owners: 5 });
    scenario.crash("n1", "n2");
    expect((await next({}, "n3")).caughtUp).toBe(false);
    expect(await ask(FROM_NOW, "n3")).toMatchObject(saying(UNAVAILABLE, "n1, n2"));
  });

  it("stays before a key of which too few primaries answer", async () => {
    await begin({ nodes: 5, owners: 5 });
    const [first, ...others] = scenario.nodesOf("a").slice(0, 3);
    await put("a", "2");
    await scenario.run(100);
    scenario.crash(...others);
    expect(await ask({}, first)).toMatchObject({ entries: [], caughtUp: false, cursor });
    await scenario.start(...others);
    expect(await catchUp()).toEqual(["a=2"]);
  });

  it("answers every call while the epoch rises", async () => {
    await begin();
    const { buckets } = node("n1").operators;
    for (const keepMs of [5_000, 6_000, 7_000]) {
      void buckets.setFeed(create(SetFeedRequestSchema, { bucket, enabled: true, keepMs }));
      for (let calls = 0; calls < 40; calls++) await next();
    }
    expect(node("n4").operators.listBuckets().buckets).toMatchObject([{ feedKeepMs: 7_000 }]);
  });

  it("delivers after a call to enable it has timed out and was repeated", async () => {
    scenario = await Scenario.begin({ nodes: 4, owners: 3 });
    await put("before", "x");
    await scenario.run(100);
    for (const id of ["n2", "n3"]) scenario.machine(id).pause();
    expect(isFailure(await setFeed())).toBe(true);
    for (const id of ["n2", "n3"]) scenario.machine(id).resume();
    await scenario.run(10_000);
    expect(await setFeed()).toMatchObject({ keepMs: 86_400_000, unheard: [] });
    await next(FROM_NOW);
    await put("a", "1");
    expect(await catchUp()).toEqual(["a=1"]);
  });

  it("goes on at its cursor after every owner has restarted", async () => {
    await begin();
    await put("early", "1");
    expect(await catchUp()).toEqual(["early=1"]);
    for (const id of OWNERS) await restartAfter(id, () => {});
    await put("late", "2");
    expect(await catchUp()).toEqual(["late=2"]);
  });

  it("names all keys of a restored disk again", async () => {
    await begin();
    const copy = scenario.machine("n3").disk.copy();
    await put("a", "1");
    await catchUp();
    await restartAfter("n3", () => scenario.machine("n3").restoreCopy(copy));
    expect(await catchUp()).toEqual(["a=1", "before=x"]);
  });

  it("delivers a collected delete while one witness is left", async () => {
    await begin(COLLECTING);
    await deleteAndCollect();
    for (const id of ["n2", "n3"]) await restartAfter(id, () => scenario.machine(id).wipe());
    expect(await catchUp()).toEqual(["before="]);
  });

  it("survives the replacement of all owners, if the consumer catches up in between", async () => {
    await begin({ nodes: 6 });
    await scenario.changeRing("n1", { kind: "join", nodes: JOINERS });
    for (const id of OWNERS) {
      await scenario.run(5_000);
      await put(id, "1");
      expect(await catchUp()).toContain(`${id}=1`);
      await scenario.changeRing("n4", { kind: "leave", nodes: [id] });
    }
    await scenario.run(5_000);
    await catchUp();
    expect((await done(scenario.machine("n3").stats())).journals).toBeUndefined();
  });
});

describe("a cursor expires", () => {
  it("when all witnesses of a collected delete have left", async () => {
    await begin({ nodes: 6, ...COLLECTING });
    await deleteAndCollect();
    await scenario.changeRing("n1", { kind: "join", nodes: JOINERS });
    await scenario.run(5_000);
    await scenario.changeRing("n4", { kind: "leave", nodes: OWNERS });
    await scenario.run(5_000);
    expect(await ask()).toMatchObject(saying(CURSOR_EXPIRED, "deletes may be missing"));
  });

  it("when all witnesses were restored from older copies", async () => {
    await begin(COLLECTING);
    const copies = OWNERS.map((id) => scenario.machine(id).disk.copy());
    await deleteAndCollect();
    for (const [i, id] of OWNERS.entries())
      await restartAfter(id, () => scenario.machine(id).restoreCopy(copies[i]!));
    expect(await ask()).toMatchObject(saying(CURSOR_EXPIRED, "deletes may be missing"));
  });

  it("each time that all nodes are brought back from copies, also to an epoch before its own", async () => {
    scenario = await Scenario.begin({ nodes: 3 });
    await setFeed();
    const copies = OWNERS.map((id) => scenario.machine(id).disk.copy());
    for (const cause of ["forced", "set back"]) {
      for (const keepMs of [50_000, 60_000, 70_000]) await setFeed({ keepMs });
      await next(FROM_NOW, "n1");
      scenario.crash(...OWNERS);
      for (const [i, id] of OWNERS.entries()) scenario.machine(id).restoreCopy(copies[i]!);
      await scenario.start(...OWNERS);
      await scenario.run(3_000);
      await operatorAt(scenario, "n1").force();
      await scenario.run(3_000);
      expect(await ask({}, "n1")).toMatchObject(saying(CURSOR_EXPIRED, cause));
    }
  });

  it("when an owner that it has never heard returns with a trimmed journal", async () => {
    await begin({}, 1_000);
    await put("a", "1");
    await scenario.run(4_000);
    scenario.crash("n3");
    await next(FROM_NOW);
    await scenario.start("n3");
    await scenario.run(1_000);
    expect(await ask({}, "n3")).toMatchObject(saying(CURSOR_EXPIRED, "its node was down"));
  });

  it("when the ring was forced", async () => {
    await begin();
    scenario.crash("n2", "n3");
    await scenario.run(20_000);
    await operatorAt(scenario, "n1").force("n2", "n3");
    expect(await ask({}, "n1")).toMatchObject(saying(CURSOR_EXPIRED, "forced"));
  });

  it("when unread entries are trimmed, and not before", async () => {
    await begin({}, 3_000);
    await scenario.run(6_000);
    await put("a", "1");
    await scenario.run(2_900);
    expect(await ask()).toMatchObject({ entries: [{}] });
    const { journalBytes, journalAgeMs } = await done(node("n1").monitoring.storage());
    expect([journalBytes! > 0, journalAgeMs! >= 1_000]).toEqual([true, true]);
    await scenario.run(2_000);
    expect(await ask()).toMatchObject(saying(CURSOR_EXPIRED, "older than"));
  });

  it("when the feed was disabled meanwhile, but not when its time changes", async () => {
    await begin();
    expect(await setFeed({ keepMs: 5_000 })).toMatchObject({ changed: true });
    expect(await setFeed()).toMatchObject({ changed: false, keepMs: 5_000 });
    expect(node("n2").operators.listBuckets().buckets).toMatchObject([{ feedKeepMs: 5_000 }]);
    await catchUp();
    await setFeed({ enabled: false });
    expect(await ask(FROM_NOW, "n2")).toMatchObject(saying(INVALID, "feed enable story"));
    await setFeed();
    expect(await ask()).toMatchObject(saying(CURSOR_EXPIRED, "disabled"));
  });

  it("when the bucket is dropped, which frees the journals", async () => {
    await begin();
    await put("a", "1");
    await done(
      node("n1").operators.buckets.drop(
        create(DropBucketRequestSchema, { name: bucket, keepSettings: true }),
      ),
    );
    expect(await ask()).toMatchObject(saying(CURSOR_EXPIRED, "dropped"));
    await scenario.run(5_000);
    for (const id of OWNERS)
      expect((await done(scenario.machine(id).stats())).journals).toBeUndefined();
  });
});

describe("bad input", () => {
  it("is refused with its cause", async () => {
    await begin({ seed: 2 });
    const foreign = cursor;
    scenario.close();
    await begin();
    const damaged = [...cursor.keys()].flatMap((at) => [
      cursor.with(at, cursor[at]! ^ 1),
      cursor.slice(0, at || 1),
    ]);
    for (const each of damaged)
      expect(await ask({ cursor: each })).toMatchObject(saying(INVALID, "damaged"));
    const later = cursor.slice(0, -8).with(0, 2);
    const { high, low } = xxh64(later);
    const refusals = {
      "newer release": { cursor: new ByteWriter().raw(later).uint32(high).uint32(low).finish() },
      "another cluster": { cursor: foreign },
      'for bucket "story"': { bucket: "other" },
      empty: { cursor: new Uint8Array() },
      contradict: { fromNow: true },
      "limit=0": { limit: 0 },
      wait_ms: { waitMs: 50_001 },
    };
    for (const [words, fields] of Object.entries(refusals))
      expect(await ask(fields)).toMatchObject(saying(INVALID, words));
    for (const keepMs of [-1, 999, Number.NaN, Infinity]) {
      expect(await setFeed({ keepMs })).toMatchObject(saying(INVALID, "a second to a year"));
    }
    expect(await setFeed({ bucket: "locks" })).toMatchObject({ code: Error_Code.BUCKET_UNKNOWN });
    await createBucket(scenario.world, scenario.cluster, {
      name: "locks",
      mode: "linearizable",
      n: 3,
      r: 2,
      w: 2,
      rMin: 2,
      wMin: 2,
    });
    expect(await setFeed({ bucket: "locks" })).toMatchObject({ changed: true });
  });
});
