import { encodeUtf8, SeededRandom } from "@coterie/core";
import {
  BucketMode,
  CreateBucketRequestSchema,
  create,
  Error_Code,
  ExplainKeyRequestSchema,
  Regions,
} from "@coterie/wire";
import { afterEach, expect, it } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import type { Scenario, ScenarioOptions } from "../../../src/scenario/scenario.ts";
import { Accounts, BUCKET } from "../linearizable/accounts.ts";
import { operatorAt, until } from "../ring-changes/ring-operator.ts";

const KEYS = [..."abcdefghijkl"];
const TWO = { regions: { eu: 3, us: 3 }, roundTripMs: 80 };
const THREE = { regions: { eu: 3, us: 3, ap: 3 } };
const AP = ["ap1", "ap2", "ap3"];
let accounts: Accounts;
let s: Scenario;

async function begin(options: ScenarioOptions, home?: string): Promise<void> {
  accounts = await Accounts.begin(options, home);
  s = accounts.scenario;
  for (const key of KEYS) expect(await accounts.put("eu1", key, key)).not.toHaveProperty("code");
  await s.run(500);
}
afterEach(() => s.close());

const done = <T>(call: Promise<T>): Promise<T> => s.world.until(call, 60_000);
const operators = (id: string) => s.machine(id).storageNode!.operators;
const readAll = (via: string) => done(Promise.all(KEYS.map((key) => accounts.sendGet(via, key))));
const untilStable = () =>
  until(s, operatorAt(s, "eu1"), ({ id, blockers }) => id === "" && blockers.length === 0);
const define = (via: string, fields: object) =>
  done(
    operators(via).createBucket(
      create(CreateBucketRequestSchema, { bucket: { ...BUCKET, name: "new", ...fields } }),
    ),
  );
const saying = (code: Error_Code, words: string) => ({
  code,
  message: expect.stringContaining(words),
});

/** How many copies of a key each of these regions has. */
function copiesIn(...regions: string[]): number[] {
  const { held } = accounts;
  return regions.map(
    (region) => s.cluster.nodesIn(region).reduce((sum, { id }) => sum + held[id]!, 0) / KEYS.length,
  );
}

it("a home has all replicas, serves other regions, and goes on alone", async () => {
  await begin(TWO, "us");
  expect(copiesIn("eu", "us")).toEqual([0, 3]);
  expect(await readAll("eu2")).toEqual(KEYS);
  const explain = (bucket: string) =>
    done(
      operators("eu1").explain(create(ExplainKeyRequestSchema, { bucket, key: encodeUtf8("a") })),
    );
  expect(await explain(BUCKET.name)).toMatchObject({
    preferenceList: Array(3).fill(expect.stringContaining("us")),
  });
  await s.via("eu1").put("a", "a");
  expect(await explain("story")).toMatchObject({ primaryCount: 6 });
  s.cutRegion("us");
  expect(await accounts.put("us2", "a", "new")).not.toHaveProperty("code");
  await expect(accounts.get("eu1", "a")).rejects.toThrow();
});

it("with two regions a bucket needs a home, and a bad one is refused", async () => {
  await begin({ ...TWO, spares: { ap: 3 } }, "eu");
  const { INVALID, BUCKET_EXISTS } = Error_Code;
  for (const [fields, words] of [
    [{}, "coterie bucket create new --mode linearizable --home eu"],
    [{ home: "EU" }, "eu, us or all"],
    [{ home: "" }, "eu, us or all"],
    [{ home: "us", n: 5 }, "us needs 5 owners"],
    [{ home: "all", n: 7 }, "needs 4 owners"],
    [{ home: "eu", mode: BucketMode.LWW }, "only a linearizable"],
  ] as const)
    expect(await define("us1", fields)).toMatchObject(saying(INVALID, words));
  expect(await define("us1", { home: "us" })).toMatchObject({
    existed: false,
    bucket: { home: "us" },
  });
  expect(await define("eu1", {})).toMatchObject({ existed: true, bucket: { home: "us" } });
  expect(await define("eu1", { home: "eu" })).toMatchObject(saying(BUCKET_EXISTS, "home us"));
  expect(await accounts.put("eu1", "a", "x", { regions: Regions.EACH })).toEqual({ code: INVALID });
  await operatorAt(s, "eu1").begin({
    change: { case: "join", value: { nodes: AP, region: "ap" } },
  });
  s.crash("ap1");
  expect(await define("eu1", { name: "early", home: "ap" })).toMatchObject(
    saying(INVALID, "ring change"),
  );
});

it("with three regions the default home is all, so the keys outlast the region that created them", async () => {
  await begin(THREE);
  expect(copiesIn("eu", "us", "ap")).toEqual([1, 1, 1]);
  s.crash("eu1", "eu2", "eu3");
  await s.run(10_000);
  expect(await readAll("us1")).toEqual(KEYS);
});

it("the home all spreads to a new region, and outlasts the loss of an old one", async () => {
  await begin({ ...TWO, spares: { ap: 3 } }, "all");
  await operatorAt(s, "eu1").begin({
    change: { case: "join", value: { nodes: AP, region: "ap" } },
  });
  await untilStable();
  expect(copiesIn("eu", "us", "ap")).toEqual([1, 1, 1]);
  const nodes = ["us1", "us2", "us3"];
  s.crash(...nodes);
  await s.run(30_000);
  expect(await readAll("ap2")).toEqual(KEYS);
  await s.changeRing("eu1", { kind: "remove", nodes }, true);
  await untilStable();
  const [eu, ap] = copiesIn("eu", "ap");
  expect(eu! + ap!).toBeCloseTo(3);
  expect(await readAll("eu2")).toEqual(KEYS);
});

it("a lost disk gets the keys of the home all back from the other regions", async () => {
  await begin(THREE, "all");
  // Its only replica is elsewhere, so it must not hold up the recovery.
  await accounts.createBucket("single", 1, "us");
  expect(accounts.held["eu2"]).toBeGreaterThan(0);
  s.crash("eu2");
  s.machine("eu2").wipe();
  // Upkeep would bring the keys back too, but only after the node has answered without them.
  s.machine("eu2").comparisonIntervalMs = 36_000_000;
  await s.start("eu2");
  await s.run(30_000);
  expect((await s.machine("eu2").stats()).recoveringPartitions).toEqual([]);
  expect(copiesIn("eu", "us", "ap")).toEqual([1, 1, 1]);
});

it("upkeep repairs and drops the keys of each home among its own replicas", async () => {
  await begin(TWO, "all");
  await accounts.createBucket("near", 3, "us");
  s.crash("us3");
  for (const key of KEYS) {
    await accounts.put("us1", key, key, { bucket: "near" });
    await accounts.delete("us1", key);
  }
  await s.start("us3");
  await s.run(20_000);
  // Rows of deleted keys wait for a new epoch.
  await accounts.createBucket("other", 3, "eu");
  await s.run(15_000);
  expect(copiesIn("eu", "us")).toEqual([0, 3]);
});

it.each(["us", "all"])(
  "a client in eu creates, lists and watches a bucket with the home %s",
  async (home) => {
    await begin(TWO, home);
    const { world, cluster } = s;
    const { store } = await SdkProcess.start({
      name: "app",
      region: "eu",
      world,
      cluster,
      random: new SeededRandom(1),
    });
    const open = (name: string, home: string) =>
      store.bucket(name, { mode: "linearizable", encoding: "utf8", definition: { home } });
    expect(await done(open(BUCKET.name, "eu").get("free"))).toMatchObject({ kind: "absent" });
    const bucket = open("own", home);
    await done(Promise.all(KEYS.map((key) => bucket.put(key, key))));
    expect(await done(store.buckets())).toContainEqual(
      expect.objectContaining({ name: "own", home }),
    );
    const listed: string[] = [];
    const list = async () => {
      for await (const { key } of bucket.keys()) listed.push(key);
    };
    await done(list());
    expect(listed.sort()).toEqual(KEYS);
    const watch = bucket.watch("a")[Symbol.asyncIterator]();
    await done(watch.next());
    const changed = watch.next();
    await s.run(3_000);
    await done(bucket.put("a", "new"));
    const inTime = await done(Promise.race([changed, world.sleep(1_000)]));
    expect(inTime).toMatchObject({ value: { value: "new" } });
  },
);

it("a backup has the keys of a far home, and its rows are restored in every region", async () => {
  await begin(TWO, "us");
  await s.via("eu1").put("plain", "x");
  const rows = await accounts.backUp("eu2");
  expect(rows).toHaveLength(KEYS.length + 1);
  s.close();
  accounts = await Accounts.begin({ regions: { ap: 3, sa: 3 } }, "all");
  s = accounts.scenario;
  await s.via("ap1").put("other", "x");
  expect(await accounts.restore("ap1", rows)).not.toHaveProperty("code");
  expect(s.stored("sa1").map(({ key }) => key)).toContain("plain");
  expect(await readAll("sa1")).toEqual(KEYS);
});
