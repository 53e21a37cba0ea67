import { decodeUtf8 } from "@coterie/core";
import { isFailure } from "@coterie/node";
import type { ChangeRequest } from "@coterie/rebalance";
import {
  AmendRingChangeRequest_Order,
  AmendRingChangeRequestSchema,
  create,
  ReadFeedRequestSchema,
  SetFeedRequestSchema,
} from "@coterie/wire";
import { afterEach, beforeEach, expect, it } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { Scenario } from "../../../src/scenario/scenario.ts";
import { operatorAt, until } from "../ring-changes/ring-operator.ts";

const bucket = "story";
const US = ["us1", "us2", "us3"];
const FRESH = ["us4", "us5", "us6"];
const EXPIRED = expect.stringContaining("expired: region us");
/** The page that ties a cursor to a region. */
const TIED = { keys: [], caughtUp: false };
let s: Scenario;
let cursor: Uint8Array;

/** The keys of the next page, or the error. */
async function next(via: string, timeoutMs = 0) {
  const request = create(ReadFeedRequestSchema, {
    bucket,
    cursor,
    timeoutMs,
    fromNow: cursor.length === 0,
  });
  const page = await s.world.until(s.machine(via).storageNode!.feeds.read(request), 60_000);
  if (isFailure(page)) return page.message;
  cursor = page.cursor;
  return { keys: page.entries.map(({ entry }) => decodeUtf8(entry!.key)), caughtUp: page.caughtUp };
}

beforeEach(async () => {
  s = await Scenario.begin({ regions: { eu: 4, us: 3 }, spares: { us: 3 }, absent: FRESH });
  await s.via("eu1").put("before", "x");
  await s.run(500);
  const enable = create(SetFeedRequestSchema, { bucket, enabled: true });
  await s.world.until(s.machine("eu1").storageNode!.operators.buckets.setFeed(enable), 60_000);
  cursor = new Uint8Array();
  await next("eu1");
});
afterEach(() => s.close());

it("a consumer catches up with a local write of the far region, while a node of each is down", async () => {
  s.crash("us3", "eu4");
  await s.run(10_000);
  await s.via("us1").put("far", "x", { strict: true });
  expect(await next("eu1")).toEqual({ keys: ["far"], caughtUp: true });
});

it.each([
  [3.5, false],
  [4, true],
])(
  "a consumer with the time for %d trips to the far region gets its keys",
  async (trips, caughtUp) => {
    await s.via("us1").put("far", "x", { strict: true });
    await s.run(1_000);
    if (!caughtUp) expect(await next("eu1", trips * 80)).toEqual(TIED);
    expect(await next("eu1", trips * 80)).toEqual({ keys: ["far"], caughtUp });
  },
);

it("a consumer goes on in one side of a cut, and gets the other side's writes afterwards", async () => {
  s.cutRegion("us");
  await s.via("us1").put("near", "x");
  await s.via("eu1").put("far", "x");
  await s.run(10_000);
  expect(await next("us2")).toEqual(TIED);
  expect(await next("us2")).toEqual({ keys: ["near"], caughtUp: false });
  expect(await next("us2")).toEqual({ keys: [], caughtUp: false });
  expect(await next("eu1")).toEqual(expect.stringContaining("ask region us"));
  s.heal();
  await s.run(15_000);
  expect(await next("eu1")).toEqual({ keys: expect.arrayContaining(["far"]), caughtUp: true });
});

it("a consumer that stops within a page gets no older value on the other side of a cut", async () => {
  const { world, cluster } = s;
  const open = async (region: string) => {
    const options = { name: region, world, cluster, random: world.random, region };
    const { store } = await SdkProcess.start({ ...options, storeOptions: { timeoutMs: 5_000 } });
    return store.bucket<number>(bucket, { merge: (a, b) => Math.max(a, b) });
  };
  const [eu, us] = [await open("eu"), await open("us")];
  let saved = await world.until(us.feedCursor(), 60_000);
  const readOne = async (side: typeof eu) => {
    let pages = 0;
    for await (const page of side.feed({ cursor: saved })) {
      if (page.entries.length > 0 || ++pages === 5) return page.entries.map(({ read }) => read);
      saved = page.cursor;
    }
  };
  await world.until(
    us.update("k", () => 1),
    60_000,
  );
  await s.run(1_000);
  s.cutRegion("us");
  await world.until(
    us.update("k", () => 2),
    60_000,
  );
  await s.run(10_000);
  expect(await world.until(readOne(us), 60_000)).toMatchObject([{ value: 2 }]);
  expect(await world.until(readOne(eu), 60_000)).toEqual([]);
  s.heal();
  await s.run(15_000);
  expect(await world.until(readOne(eu), 60_000)).toMatchObject([{ value: 2 }]);
});

async function deliverInCut(): Promise<void> {
  s.cutRegion("us");
  await s.via("us1").put("only in us", "x");
  await s.run(10_000);
  expect(await next("us2")).toEqual(TIED);
  expect(await next("us2")).toMatchObject({ keys: ["only in us"] });
}

async function deliverAndLose(): Promise<void> {
  await deliverInCut();
  s.crash(...US);
  await s.run(30_000);
  s.heal();
}

async function change(request: ChangeRequest, acceptLoss = false): Promise<void> {
  await s.run(3_000);
  await s.changeRing("eu1", request, acceptLoss);
  await until(s, operatorAt(s, "eu1"), ({ id }) => id === "");
  await s.run(1_000);
}

const joinUs = (ids: readonly string[]) =>
  change({ kind: "join", nodes: ids.map((id) => ({ id, weight: 1, zone: "", region: "us" })) });

it.each([
  ["us", 0],
  ["us", 20_000],
  ["eu", 0],
  ["eu", 20_000],
])(
  "a program starts in %s, %i ms into a cut, unless it changes its feed without a majority",
  async (region, cutMs) => {
    const { world, cluster } = s;
    s.cutRegion("us");
    await s.run(cutMs);
    const storeOptions = { timeoutMs: 5_000 };
    const { store } = await SdkProcess.start({
      name: "app",
      world,
      cluster,
      random: world.random,
      region,
      storeOptions,
    });
    const succeeds = (call: Promise<unknown>) => world.until(call, 60_000).then(() => true, String);
    const story = store.bucket(bucket, { definition: { n: 3 } });
    expect(await succeeds(story.enableFeed())).toBe(true);
    expect(await succeeds(story.enableFeed({ keepMs: 86_400_000 }))).toBe(true);
    expect(await succeeds(store.buckets())).toBe(true);
    const created =
      region === "eu" || expect.stringMatching(/majority|whether bucket "new" exists/);
    expect(await succeeds(store.bucket("new", { merge: "lww" }).get("k"))).toEqual(created);
    const changed = region === "eu" || expect.stringMatching(/majority|not confirmed/);
    expect(await succeeds(story.enableFeed({ keepMs: 5_000 }))).toEqual(changed);
    expect(await succeeds(story.disableFeed())).toEqual(changed);
  },
);

it("a cursor expires with the region that alone had what it delivered", async () => {
  const before = cursor;
  await deliverAndLose();
  await change({ kind: "remove", nodes: US }, true);
  expect(await next("eu1")).toEqual(EXPIRED);
  cursor = before;
  expect(await next("eu1")).toEqual({ keys: [], caughtUp: true });
});

it("it stays expired when the region is added again, also while a node elsewhere is down", async () => {
  await deliverAndLose();
  await change({ kind: "remove", nodes: US }, true);
  await s.start(...FRESH);
  await joinUs(FRESH);
  expect(s.cluster.ring.regions).toEqual(["eu", "us"]);
  s.crash("eu4");
  expect(await next("us4")).toEqual(EXPIRED);
});

it("status names the feed, and the cursor expires when the other region takes the lost name", async () => {
  await deliverAndLose();
  const { rings } = s.machine("eu1").storageNode!.operators;
  expect(await s.world.until(rings.progress({ advice: true }), 60_000)).toMatchObject({
    advice: { atRisk: expect.arrayContaining([expect.stringContaining("the feed cannot")]) },
  });
  await change({ kind: "remove", nodes: US }, true);
  const naming = { order: AmendRingChangeRequest_Order.NAME_REGION, region: "us" };
  await s.world.until(rings.amend(create(AmendRingChangeRequestSchema, naming)), 60_000);
  await s.run(5_000);
  expect(s.cluster.ring.regions).toEqual(["us"]);
  expect(await next("eu1")).toEqual(EXPIRED);
});

it("it expires when all nodes of the region are replaced", async () => {
  await deliverAndLose();
  await s.start(...FRESH);
  await change({ kind: "replaceAll", pairs: US.map((old, i) => ({ old, by: FRESH[i]! })) }, true);
  expect(await next("us4")).toEqual(EXPIRED);
});

it("it expires when the region's disks are wiped, also if it is used while a node is away", async () => {
  await deliverAndLose();
  for (const node of US) s.machine(node).wipe();
  await s.start(...US);
  await s.run(30_000);
  s.crash("us3");
  expect(await next("eu1")).toMatchObject({ caughtUp: false });
  await s.start("us3");
  await s.run(15_000);
  expect(await next("eu1")).toEqual(EXPIRED);
});

it("it goes on when the region only grows", async () => {
  await deliverInCut();
  s.heal();
  await s.start("us4");
  await s.run(15_000);
  await joinUs(["us4"]);
  expect(await next("us4")).toMatchObject({ caughtUp: true });
});
