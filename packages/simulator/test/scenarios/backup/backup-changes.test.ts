import { decodeUtf8, encodeUtf8 } from "@coterie/core";
import { isFailure } from "@coterie/node";
import { encodeRowKey, parseRowKey } from "@coterie/shard-engine";
import { decodeVersions, EMPTY_VERSIONS, encodeVersions, JoinedParts } from "@coterie/versions";
import {
  BackupCursorSchema,
  type BackupRow,
  BucketMode,
  CreateBucketRequestSchema,
  create,
  DropBucketRequestSchema,
  Error_Code,
  type ExchangeRequest,
  fromBinary,
  PlanClusterBackupRequestSchema,
  PutRequestSchema,
  ReadBackupChangesRequestSchema,
  ReadBackupChangesResponseSchema,
  ReadClusterBackupRequestSchema,
  RestoreRowsRequestSchema,
  SetFeedRequestSchema,
  ReadBackupChangesRequest_Step as Step,
  toBinary,
} from "@coterie/wire";
import { afterEach, expect, it } from "vitest";
import { Scenario, type ScenarioOptions } from "../../../src/scenario/scenario.ts";

const OWNERS = ["n1", "n2", "n3"];
const COLLECTING = { collection: { graceMs: 0, intervalMs: 50 } };
const NO_ANSWER = create(ReadBackupChangesResponseSchema);
const FEED = { bucket: "story", enabled: true };
const TILL = { bucket: { name: "till", n: 3, mode: BucketMode.LINEARIZABLE } };
let scenario: Scenario;
let cursor: Uint8Array;
let leaseMs: number;
/** The rows that the follower has got, by key. */
let saved: Map<string, Uint8Array>;

const done = <T>(call: Promise<T>): Promise<T> => scenario.world.until(call, 60_000);
const node = (id: string) => scenario.machine(id).storageNode!;
const buckets = () => node("n1").operators.buckets;
const ask = (via: string, fields = {}) => {
  const request = { follower: "f", leaseMs, cursor, stored: true, ...fields };
  const { backupChanges } = node(via).operators;
  return done(backupChanges.read(create(ReadBackupChangesRequestSchema, request)));
};

async function begin(options: ScenarioOptions = {}, lease = 600_000, via = "n1"): Promise<void> {
  scenario = await Scenario.begin({ nodes: 3, ...options });
  [cursor, leaseMs, saved] = [new Uint8Array(), lease, new Map()];
  await next(via);
}
afterEach(() => scenario.close());

async function next(via = "n1") {
  const page = await ask(via);
  if (isFailure(page)) return expect.fail(page.message);
  cursor = page.cursor;
  keep(page.rows);
  return page;
}

/** Asks with a digest in place of the buckets in the cursor. */
function askShort(via: string, bucketsDigest: number | undefined) {
  const short = fromBinary(BackupCursorSchema, cursor);
  short.ordinary!.buckets = [];
  return ask(via, { cursor: toBinary(BackupCursorSchema, short), bucketsDigest });
}

/** Returns the partitions that the nodes call incomplete. */
async function saveBase(via: string): Promise<number[]> {
  const end = scenario.cluster.ring.record.partitions;
  const incomplete: number[] = [];
  for (let partition = 0; partition < end;) {
    const request = create(ReadClusterBackupRequestSchema, { partition, end, cursor });
    const page = await done(node(via).operators.clusterBackup.read(request));
    if (isFailure(page)) return expect.fail(page.message);
    keep(page.rows);
    incomplete.push(...page.incomplete);
    partition = page.nextPartition;
  }
  return incomplete;
}

function keep(rows: readonly BackupRow[]): void {
  for (const { row: rowKey, versions, continues } of rows) {
    const key = decodeUtf8(parseRowKey(rowKey).key);
    const parts = new JoinedParts();
    if (continues) for (const part of [saved.get(key)!, versions]) parts.add(part);
    if (versions.length === 0) saved.delete(key);
    else saved.set(key, continues ? parts.versions : versions);
  }
}

function valuesOf(versions: Uint8Array): string {
  const texts = decodeVersions(versions).siblings.map(({ value }) => decodeUtf8(value));
  return `${texts.map((text) => scenario.valueOf(text) ?? text.length).sort()}`;
}

/** The state at the next whole mark. */
async function atWholeMark(via = "n1"): Promise<string[]> {
  for (let pages = 0; pages < 60; pages++) {
    const { mark, more } = await next(via);
    if (mark?.incompleteBuckets.length === 0)
      return [...saved].map(([key, versions]) => `${key}=${valuesOf(versions)}`).sort();
    if (!more) await scenario.run(1_000);
  }
  return expect.fail("no whole mark comes");
}

async function restartAfter(id: string, change = () => {}): Promise<void> {
  scenario.crash(id);
  change();
  await scenario.start(id);
  await scenario.run(4_000);
}

it("a mark has the present state of each changed key, also while one node is down", async () => {
  await begin();
  for (const key of ["a", "b"]) await scenario.via("n1").put(key, "1");
  expect(await atWholeMark()).toEqual(["a=1", "b=1"]);
  scenario.crash("n3");
  await scenario.via("n1").get("b");
  await scenario.via("n1").delete("b");
  expect(await atWholeMark("n2")).toEqual(["a=1"]);
});

it("a mark has a write that exists only as hints", async () => {
  await begin({ nodes: 5 });
  const all = scenario.nodesOf("a");
  const [primaries, fallbacks] = [all.slice(0, 3), all.slice(3)];
  for (const from of fallbacks) scenario.splitNetwork([from], primaries);
  await scenario.run(15_000);
  await scenario.via(fallbacks[0]!).put("a", "1");
  expect((await next(fallbacks[0])).mark?.incompleteBuckets).toEqual(["story"]);
  expect([...saved.keys()]).toEqual(["a"]);
  scenario.heal();
  expect(await atWholeMark()).toEqual(["a=1"]);
});

it("marks name what a cut between regions may hide, and are whole again afterwards", async () => {
  await begin({ regions: { eu: 3, us: 3 } }, 600_000, "eu1");
  scenario.cutRegion("us");
  await scenario.via("us1").put("far", "1");
  const { mark, gaps } = await next("eu1");
  expect(mark?.incompleteBuckets).toEqual(["story"]);
  expect(gaps.map((gap) => gap.node).sort()).toEqual(["us1", "us2", "us3"]);
  scenario.heal();
  expect(await atWholeMark("eu1")).toEqual(["far=1"]);
});

it("a key that was read without the nodes of an earlier write is read again", async () => {
  await begin();
  scenario.isolate("n3");
  await scenario.via("n1").put("a", "1");
  expect(await atWholeMark()).toEqual(["a=1"]);
  await scenario.client("bob").via("n3").put("a", "2");
  scenario.crash("n1", "n2");
  await next("n3");
  expect(valuesOf(saved.get("a")!)).toBe("2");
  await scenario.start("n1", "n2");
  await scenario.run(4_000);
  expect((await next("n1")).mark?.incompleteBuckets).toEqual(["story"]);
  scenario.heal();
  expect(await atWholeMark("n3")).toEqual(["a=1,2"]);
});

it("the cursor expires with the journal of a key that must be read again", async () => {
  await begin();
  await scenario.via("n1").put("a", "1");
  await scenario.run(100);
  scenario.crash("n1", "n2");
  await next("n3");
  await scenario.start("n1", "n2");
  await restartAfter("n3", () => scenario.machine("n3").wipe());
  expect(await ask("n1")).toMatchObject({ code: Error_Code.CURSOR_EXPIRED });
});

it("a collected delete is delivered while one journal is left", async () => {
  await begin(COLLECTING);
  await scenario.via("n1").put("a", "1");
  await atWholeMark();
  await scenario.via("n1").get("a");
  await scenario.via("n1").delete("a");
  await scenario.run(5_000);
  for (const id of ["n2", "n3"]) await restartAfter(id, () => scenario.machine(id).wipe());
  expect(await atWholeMark()).toEqual([]);
});

it("a delete on owners that the follower has never seen is delivered", async () => {
  const absent = ["n4", "n5", "n6"];
  await begin({ nodes: 6, owners: 3, absent, ...COLLECTING });
  await scenario.via("n1").put("old", "1");
  await scenario.run(500);
  await atWholeMark();
  await scenario.start(...absent);
  await scenario.run(3_000);
  const nodes = absent.map((id) => ({ id, weight: 1, zone: "" }));
  await scenario.changeRing("n1", { kind: "join", nodes });
  await scenario.run(5_000);
  await scenario.changeRing("n4", { kind: "leave", nodes: OWNERS });
  await scenario.run(5_000);
  await scenario.via("n4").get("old");
  await scenario.via("n4").delete("old");
  await scenario.run(5_000);
  expect(absent.flatMap((id) => scenario.stored(id))).toEqual([]);
  await scenario.via("n4").put("a", "1");
  expect(await atWholeMark("n4")).toEqual(["a=1"]);
});

it("the cursor expires when all journals were set back with their disks", async () => {
  await begin(COLLECTING);
  const copies = OWNERS.map((id) => scenario.machine(id).disk.copy());
  for (const [at, id] of OWNERS.entries())
    await restartAfter(id, () => scenario.machine(id).restoreCopy(copies[at]!));
  expect(await ask("n1")).toMatchObject({ code: Error_Code.CURSOR_EXPIRED });
});

it("a journal that begins late names the writes that its node took before", async () => {
  await begin();
  await restartAfter("n3", () => scenario.machine("n3").wipe());
  await scenario.run(4_000);
  scenario.isolate("n1");
  await scenario.via("n2").put("a", "1", { strict: true });
  scenario.crash("n2");
  // The journal of n3 begins before n1 can get the key.
  for (let pages = 0; pages < 2; pages++) await next("n3");
  await scenario.run(2_000);
  await next("n3");
  expect([...saved.keys()]).toEqual(["a"]);
});

it("marks go on while the follower never catches up, and each has all earlier writes", async () => {
  await begin();
  const acknowledgedMs = new Map<string, number>();
  let marks = 0;
  for (let pages = 0; pages < 6; pages++) {
    for (let at = 0; at < 4; at++) {
      const key = `${pages} ${at}`;
      const put = { bucket: "story", key: encodeUtf8(key), value: new Uint8Array(400_000) };
      await done(node("n1").clients.serve("put", create(PutRequestSchema, put)));
      acknowledgedMs.set(key, scenario.machine("n1").clock.nowMs());
    }
    await scenario.run(100);
    const { mark, more } = await next();
    expect(more).toBe(true);
    if (mark === undefined) continue;
    marks++;
    const earlier = [...acknowledgedMs].filter(([, atMs]) => atMs < mark.firstMs);
    expect(mark.incompleteBuckets).toEqual([]);
    expect(earlier.filter(([key]) => !saved.has(key))).toEqual([]);
  }
  expect(marks).toBeGreaterThan(1);
});

it("a node with a wrong clock refuses a follower, but not a plain backup", async () => {
  await begin();
  scenario.machine("n1").clock.offsetMs = 3_600_000;
  expect(await ask("n1")).toMatchObject({ message: expect.stringContaining("its clock is") });
  const plain = { follower: "g", cursor: new Uint8Array(), onlyLinearizable: true };
  expect(await ask("n1", plain)).toMatchObject({ rows: [] });
  expect((await next("n2")).mark?.incompleteBuckets).toEqual([]);
});

it("two followers of one node get the same rows, and their stored entries are deleted", async () => {
  await begin({ nodes: 1, bucket: { n: 1, r: 1, w: 1, rMin: 1, wMin: 1 } });
  const other = { follower: "g", cursor: new Uint8Array() };
  const first = await ask("n1", other);
  if (isFailure(first)) return expect.fail(first.message);
  expect(await scenario.via("n1").put("a", "1")).toMatchObject({ outcome: "ok" });
  expect(await atWholeMark()).toEqual(["a=1"]);
  await next();
  await scenario.run(2_000);
  expect(await ask("n1", { ...other, cursor: first.cursor })).toMatchObject({ rows: [{}] });
  await ask("n1", { ...other, step: Step.END });
  await scenario.run(2_000);
  expect((await scenario.machine("n1").stats()).journals?.bytes).toBe(0);
  expect(await done(node("n1").operators.status())).toMatchObject({ followers: [{ id: "f" }] });
});

it("a node that has missed a drop does not list the dropped bucket again", async () => {
  await begin();
  scenario.isolate("n3");
  await done(node("n1").operators.buckets.drop(create(DropBucketRequestSchema, { name: "story" })));
  const { buckets: listed, bucketsDigest } = await next("n1");
  expect(listed).toEqual([]);
  expect(await askShort("n3", bucketsDigest)).toEqual(NO_ANSWER);
  const page = await next("n3");
  expect([page.buckets, page.bucketsDigest]).toEqual([[], undefined]);
});

it.each([
  ["a drop", () => buckets().drop(create(DropBucketRequestSchema, { name: "story" }))],
  ["a feed", () => buckets().setFeed(create(SetFeedRequestSchema, FEED))],
  [
    "a linearizable bucket",
    () => node("n1").operators.createBucket(create(CreateBucketRequestSchema, TILL)),
  ],
])("with a digest, any node sends the buckets only after a change: %s", async (_, change) => {
  await begin();
  const { bucketsDigest } = await next();
  await scenario.via("n1").put("a", "1");
  const page = await askShort("n2", bucketsDigest);
  if (isFailure(page)) return expect.fail(page.message);
  expect(page).toMatchObject({ bucketsDigest, buckets: [], rows: { length: 1 } });
  expect(fromBinary(BackupCursorSchema, page.cursor).ordinary!.buckets).toEqual([]);
  await done<unknown>(change());
  expect(await askShort("n1", bucketsDigest)).toEqual(NO_ANSWER);
});

it("a follower can identify the cluster without getting its buckets", async () => {
  await begin();
  const { clusterBackup } = node("n1").operators;
  expect(clusterBackup.plan()).toMatchObject({ buckets: [{ name: "story" }] });
  const request = create(PlanClusterBackupRequestSchema, { withoutBuckets: true });
  expect(clusterBackup.plan(request)).toMatchObject({ buckets: [] });
});

it("a bucket that was dropped and created again has a new generation and no old rows", async () => {
  await begin();
  await scenario.via("n1").put("old", "1");
  const drop = create(DropBucketRequestSchema, { name: "story", keepSettings: true });
  await done(node("n1").operators.buckets.drop(drop));
  await scenario.via("n1").put("new", "1");
  expect((await next("n2")).buckets).toMatchObject([{ name: "story", generation: 1 }]);
  expect([...saved.keys()]).toEqual(["new"]);
});

it("a linearizable bucket that takes a name while a page is read gets no rows of the dropped one", async () => {
  await begin();
  await scenario.via("n1").put("old", "1");
  const replace = async () => {
    // The page waits for this node.
    scenario.machine("n3").pause();
    void buckets().drop(create(DropBucketRequestSchema, { name: "story" }));
    await scenario.world.sleep(500);
    const bucket = { ...TILL.bucket, name: "story" };
    await node("n1").operators.createBucket(create(CreateBucketRequestSchema, { bucket }));
  };
  scenario.machine("n1").onSend = (frame) => {
    const { requests = [] } = frame as Partial<ExchangeRequest>;
    if (!requests.some(({ body }) => body.case === "leasedJournal" && body.value.linearizable))
      return;
    scenario.machine("n1").onSend = undefined;
    void replace();
  };
  const page = await next();
  expect(page.buckets).toMatchObject([{ name: "story", mode: BucketMode.LINEARIZABLE }]);
  expect(page.rows).toEqual([]);
});

it("a row that is larger than a message comes in parts, with no mark between them", async () => {
  await begin();
  for (let at = 0; at < 9; at++) {
    // A put would meet the limit of a key's size, which concurrent writers can pass.
    const dot = { actor: `${at}`.padStart(16, "0"), counter: 1 };
    const version = {
      dot,
      timestamp: { wallMs: 1, logical: 0 },
      operationId: `${at}`.padStart(32, "0"),
      tombstone: false,
      encoding: "bytes" as const,
      expiresAtMs: undefined,
      value: new Uint8Array(900_000),
    };
    const versions = encodeVersions({
      context: EMPTY_VERSIONS.context.add(dot),
      siblings: [version],
    });
    const rows = [{ row: encodeRowKey("story", encodeUtf8("a")), versions }];
    await done(
      node("n1").operators.clusterBackup.restore(create(RestoreRowsRequestSchema, { rows }), 9_000),
    );
  }
  expect(await atWholeMark("n2")).toEqual([`a=${Array(9).fill(900_000)}`]);
});

it("a lease ends across restarts, and the lag grows until the follower is ended", async () => {
  await begin({}, 20_000);
  await scenario.via("n1").put("a", "1");
  await atWholeMark();
  await next();
  for (let round = 0; round < 3; round++) for (const id of OWNERS) await restartAfter(id);
  expect((await scenario.machine("n1").stats()).journals).toBeUndefined();
  expect((await done(node("n1").monitoring.storage())).lastBackupMs).toBeGreaterThan(0);
  expect(node("n1").monitoring.node().followers![0]!.lagMs).toBeGreaterThan(30_000);
  expect(await ask("n1")).toMatchObject({ code: Error_Code.CURSOR_EXPIRED });
  await ask("n1", { step: Step.END });
  expect(node("n2").monitoring.node().followers).toMatchObject([{ id: "f", lagMs: 0 }]);
});

it("a mark does not vouch for a bucket whose last write only unread nodes have", async () => {
  await begin();
  scenario.isolate("n3");
  await scenario.via("n1").put("a", "1");
  const { mark } = await next("n3");
  expect([mark?.incompleteBuckets, saved.size]).toEqual([["story"], 0]);
  // Each step of the log stores the cursor.
  expect(fromBinary(BackupCursorSchema, cursor).ordinary!.readyWithout).toEqual([]);
});

it("a delayed mark does not vouch for a bucket that was created again behind a cut", async () => {
  await begin();
  await done(buckets().drop(create(DropBucketRequestSchema, { name: "story" })));
  await atWholeMark();
  scenario.isolate("n3");
  const { operators, clients } = node("n1");
  await done(
    operators.createBucket(create(CreateBucketRequestSchema, { bucket: { name: "story" } })),
  );
  // More than one page.
  for (const key of "abcd") {
    const put = { bucket: "story", key: encodeUtf8(key), value: new Uint8Array(600_000) };
    expect(isFailure(await done(clients.serve("put", create(PutRequestSchema, put))))).toBe(false);
  }
  const { mark } = await next("n3");
  // The cursor keeps this time while linearizable rows delay the mark.
  const delayed = fromBinary(BackupCursorSchema, cursor);
  delayed.ordinary!.readyMs = mark!.firstMs;
  cursor = toBinary(BackupCursorSchema, delayed);
  expect(await atWholeMark("n1")).toHaveLength(4);
});

it("a node that has started alone leaves no mark without a first time", async () => {
  await begin();
  await done(node("n1").operators.createBucket(create(CreateBucketRequestSchema, TILL)));
  await atWholeMark();
  scenario.crash("n2", "n3");
  await restartAfter("n1");
  const pages = [await next()];
  for (const id of ["n2", "n3"]) await scenario.start(id);
  await scenario.run(4_000);
  pages.push(await next(), await next());
  expect(pages.map(({ mark }) => mark?.firstMs)).not.toContain(0);
  expect(pages.at(-1)!.mark).toMatchObject({ incompleteBuckets: [] });
});

const SINGLE = { bucket: { n: 1, r: 1, w: 1, rMin: 1, wMin: 1 }, ...COLLECTING };
const KEYS = [..."abcdefghijkl"];

/** Writes all keys, stops these nodes, and takes a first cursor of another follower. */
async function beginWithout(down: string[], options: ScenarioOptions, via = "n1"): Promise<void> {
  await begin(options, 600_000, via);
  await ask(via, { step: Step.END });
  for (const key of KEYS) await scenario.via(via).put(key, "1");
  await scenario.run(500);
  scenario.crash(...down);
  cursor = new Uint8Array();
  await next(via);
}

async function deleteAndCollect(key: string): Promise<void> {
  await scenario.via("n1").get(key);
  await scenario.via("n1").delete(key);
  await scenario.run(5_000);
  expect(OWNERS.flatMap((id) => scenario.stored(id)).map((row) => row.key)).not.toContain(key);
}

it.each<[string, string[], ScenarioOptions, string]>([
  ["the only replica of some keys", ["n3"], SINGLE, "n1"],
  ["three of five owners", ["n3", "n4", "n5"], { nodes: 5 }, "n1"],
  ["a region", ["us1", "us2", "us3"], { regions: { eu: 3, us: 3 } }, "eu1"],
])("a backup begins without %s, and becomes whole later", async (_, down, options, via) => {
  await beginWithout(down, options, via);
  expect(await saveBase(via)).toEqual([]);
  const { mark, gaps } = await next(via);
  expect([mark?.incompleteBuckets, gaps.map((gap) => gap.node).sort()]).toEqual([["story"], down]);
  await scenario.start(...down);
  expect(await atWholeMark(via)).toEqual(KEYS.map((key) => `${key}=1`));
});

it("a base is incomplete if a node fails whose journal has begun", async () => {
  await beginWithout(["n3"], { ...SINGLE, nodes: 5 });
  scenario.crash("n2");
  expect(await saveBase("n1")).not.toEqual([]);
});

it("a base has no key that can be deleted before its node begins a journal", async () => {
  await beginWithout(["n3"], SINGLE);
  await scenario.start("n3");
  await scenario.run(4_000);
  await saveBase("n1");
  const key = KEYS.find((each) => scenario.nodesOf(each)[0] === "n3")!;
  await deleteAndCollect(key);
  expect(await atWholeMark()).toEqual(KEYS.flatMap((each) => (each === key ? [] : `${each}=1`)));
});

it("no change is read from a node without a journal", async () => {
  await beginWithout(["n3"], SINGLE);
  const key = KEYS.find((each) => scenario.nodesOf(each)[0] === "n3")!;
  await scenario.run(10_000);
  // Its hint gives the key an entry at another node.
  await scenario.client("bob").via("n1").put(key, "2");
  await scenario.start("n3");
  await scenario.run(10_000);
  const { gaps } = await next();
  expect([gaps.map((gap) => gap.node), saved.has(key)]).toEqual([["n3"], false]);
});

it("the cursor expires if a journal is lost that has begun late", async () => {
  await beginWithout(["n3"], SINGLE);
  await scenario.start("n3");
  await scenario.run(4_000);
  for (let pages = 0; pages < 2; pages++) await next();
  await restartAfter("n3", () => scenario.machine("n3").wipe());
  expect(await ask("n1")).toMatchObject({ message: expect.stringContaining("gone at n3") });
});

it("the journals of stopped backups give way to a new one", async () => {
  await begin({ nodes: 1, ...SINGLE }, 3_600_000);
  const beginAnother = (follower: string) =>
    ask("n1", { follower, cursor: new Uint8Array(), onlyLinearizable: true });
  for (let at = 0; at < 30; at++) await beginAnother(`stopped-${at}`);
  expect(await beginAnother("new")).toMatchObject({ gaps: [{ node: "n1" }] });
  await scenario.run(310_000);
  await next();
  expect(await beginAnother("new")).toMatchObject({ gaps: [] });
  await scenario.via("n1").put("a", "1");
  expect(await atWholeMark()).toEqual(["a=1"]);
});
