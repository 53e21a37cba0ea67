// A majority of the owners creates a bucket, and only a majority can say that there is none.
import { decodeUtf8, encodeUtf8, SeededRandom } from "@coterie/core";
import { isFailure, serveOperation } from "@coterie/node";
import {
  BucketMode,
  BucketSchema,
  create,
  Error_Code,
  ExplainKeyRequestSchema,
  GetRequestSchema,
  Level,
  ListRequestSchema,
  type PeerCall,
  PutRequestSchema,
  ReadClusterBackupRequestSchema,
} from "@coterie/wire";
import { afterEach, expect, it } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { orError } from "../../../src/clients/single-writes.ts";
import { Scenario, type ScenarioOptions } from "../../../src/scenario/scenario.ts";
import { operatorAt } from "../ring-changes/ring-operator.ts";

const { LWW, TYPES, LINEARIZABLE } = BucketMode;
const { UNAVAILABLE, IN_DOUBT, BUCKET_EXISTS } = Error_Code;
const PLACE = { bucket: "carts", key: encodeUtf8("key") };
let s: Scenario;
afterEach(() => s.close());

const done = <T>(call: Promise<T>): Promise<T> => s.world.until(call, 60_000);
const node = (id: string) => s.machine(id).storageNode!;
const define = (id: string, fields: object = {}) =>
  node(id).clients.define(create(BucketSchema, { name: "carts", ...fields }));
const put = (id: string) =>
  node(id).clients.serve("put", create(PutRequestSchema, { ...PLACE, level: Level.ONE }));
const get = (id: string) =>
  node(id).clients.serve("get", create(GetRequestSchema, { ...PLACE, level: Level.ONE }));
const bucketAt = (id: string) =>
  node(id)
    .operators.listBuckets()
    .buckets.find(({ name }) => name === "carts");
const saying = (code: Error_Code, words: string) => ({
  code,
  message: expect.stringContaining(words),
});

async function begin(options: ScenarioOptions = {}): Promise<string[]> {
  s = await Scenario.begin({ nodes: 3, ...options });
  return s.cluster.nodes.map(({ id }) => id);
}

/** The votes that a node has on its disk. */
const votesAt = (id: string): string[] =>
  s
    .machine(id)
    .disk.copy()
    .spaces.meta.range(new Uint8Array(), undefined, 1_000)
    .map(({ key }) => decodeUtf8(key))
    .filter((key) => key.includes("bucket-vote/"));

/** n1 and n2 choose an lww bucket while n3 is away. n1 is cut off before n2 hears the result. */
async function chooseAndCut(): Promise<void> {
  await begin();
  s.isolate("n3");
  await s.run(5_000);
  const defined = define("n1", { mode: LWW });
  while (bucketAt("n1") === undefined) await s.run(0.05);
  s.isolate("n1");
  expect(await done(defined)).toMatchObject({ mode: LWW });
  expect([bucketAt("n2"), votesAt("n2").length]).toEqual([undefined, 1]);
}

function joinAllBut(id: string): void {
  s.heal();
  s.isolate(id);
}

it("a node behind a cut neither creates a bucket nor calls its keys absent, and says why", async () => {
  await begin({ nodes: 5 });
  s.splitNetwork(["n1", "n2"], ["n3", "n4", "n5"]);
  await s.run(8_000);
  expect(await done(define("n3", { mode: LWW, ttlMs: 60_000 }))).toMatchObject({ mode: LWW });
  const listing = create(ListRequestSchema, { bucket: "carts" });
  const calls = [put("n1"), get("n1"), define("n1"), node("n1").clients.list(listing)];
  const why = "n1 cannot reach n3, n4, n5: start the owners that are down, or repair the network";
  expect(await done(Promise.all(calls))).toMatchObject(Array(4).fill(saying(UNAVAILABLE, why)));
  expect([bucketAt("n1"), votesAt("n1")]).toEqual([undefined, []]);
  s.heal();
  await s.run(5_000);
  expect(bucketAt("n1")).toMatchObject({ mode: LWW, ttlMs: 60_000 });
});

it.each(["lww", "linearizable"] as const)(
  "the SDK says that a new %s bucket needs a majority, also if the call ends before the nodes refuse",
  async (mode) => {
    await begin();
    const { world, cluster } = s;
    const { store } = new SdkProcess({ world, cluster, random: new SeededRandom(1), name: "app" });
    await done(store.ready(10_000));
    for (const id of ["n2", "n3"]) s.machine(id).crash();
    const carts = store.bucket<number>("carts", { mode: mode as "lww" });
    expect(await done(orError(carts.put("key", 1, { timeoutMs: 500 })))).toMatchObject({
      code: "UNAVAILABLE",
      message: expect.stringContaining("A new bucket needs a majority of the owners"),
    });
    store.close();
  },
);

it("a node that is alone defines and writes a bucket that it knows", async () => {
  await begin();
  await done(define("n1", { mode: LWW }));
  s.isolate("n1");
  await s.run(5_000);
  expect(await done(define("n1", { mode: LWW }))).toMatchObject({ mode: LWW });
  expect(await done(put("n1"))).not.toHaveProperty("code");
});

it.each([
  ["one node", { nodes: 1 }],
  ["two nodes", { nodes: 2 }],
  ["five nodes", { nodes: 5 }],
  ["two regions", { regions: { eu: 3, us: 3 } }],
])("with %s, clients that race for names get one definition of each", async (_, options) => {
  const ids = await begin(options);
  const { epoch } = s.cluster.ring.record;
  const races = [..."abcdefgh"].map((name) =>
    Promise.all([...ids, ids[0]!].map((id, i) => define(id, { name, ttlMs: 1_000 * (i + 1) }))),
  );
  for (const answers of await done(Promise.all(races))) {
    const codes = answers.filter(isFailure).map(({ code }) => code);
    expect(codes).toEqual(Array(ids.length).fill(BUCKET_EXISTS));
  }
  await s.run(3_000);
  expect(s.cluster.ring.record.epoch).toBe(epoch);
  for (const id of ids) expect(votesAt(id)).toEqual([]);
});

it("of a linearizable and an ordinary bucket that race for a name, one is created", async () => {
  await begin();
  const winners = new Set<BucketMode>();
  for (let leadMs = -6; leadMs < 12; leadMs += 0.5) {
    const name = `race${leadMs}`;
    const after = (ms: number, id: string, mode: BucketMode) =>
      s.world.sleep(Math.max(0, ms)).then(() => define(id, { name, mode }));
    const answers = await done(
      Promise.all([after(-leadMs, "n1", LINEARIZABLE), after(leadMs, "n2", LWW)]),
    );
    const made = answers.flatMap((answer) => (isFailure(answer) ? [] : [answer.mode]));
    expect(made, name).toHaveLength(1);
    winners.add(made[0]!);
  }
  expect(winners.size).toBe(2);
});

it.each([TYPES, LINEARIZABLE])(
  "a definition that a majority has chosen stands against mode %i, although only a lost node knows the result",
  async (mode) => {
    await chooseAndCut();
    s.crash("n1", "n2");
    s.heal();
    await s.start("n2");
    await s.run(300);
    expect(bucketAt("n2")).toBeUndefined();
    const [read, other] = await done(Promise.all([get("n3"), define("n3", { mode })]));
    expect(other).toHaveProperty("code");
    expect(isFailure(read) || read.bucketTtlMs !== undefined).toBe(true);
    await s.run(5_000);
    expect(["n2", "n3"].map(bucketAt)).toMatchObject([{ mode: LWW }, { mode: LWW }]);
  },
);

it("an owner finishes a creation that its proposer has left", async () => {
  await chooseAndCut();
  joinAllBut("n1");
  await s.run(10_000);
  expect(bucketAt("n3")).toMatchObject({ mode: LWW });
});

it("an owner with an open vote does not let a ring change pass it", async () => {
  await chooseAndCut();
  s.crash("n1", "n2");
  s.heal();
  await s.start("n2");
  await s.run(300);
  const before = s.cluster.ring.record.epoch;
  const reportedEpoch = async () => (await done(node("n3").reportPoller.poll())).get("n2")?.epoch;
  await done(define("n3", { name: "other", mode: LINEARIZABLE }));
  expect(await reportedEpoch()).toBe(before);
  await s.run(5_000);
  expect(await reportedEpoch()).toBe(before + 2);
});

it("an owner that has lost its disk does not help to create a bucket again", async () => {
  await chooseAndCut();
  s.crash("n2");
  s.machine("n2").wipe();
  s.machine("n2").beginWith({ type: "join", seeds: [s.machine("n3").address] });
  joinAllBut("n1");
  await s.start("n2");
  await s.run(5_000);
  expect(await done(define("n3", { mode: TYPES }))).toMatchObject({ code: UNAVAILABLE });
});

it("a creation whose majority is lost in its last step is in doubt, and a put is not", async () => {
  await begin();
  s.isolate("n3");
  const defined = define("n1");
  const written = put("n1");
  s.machine("n1").onSend = (frame) => {
    const { requests = [] } = frame as { requests?: PeerCall[] };
    if (requests.some(({ body }) => body.case === "buckets" && body.value.vote?.accepted))
      s.isolate("n1");
  };
  expect(await done(Promise.all([defined, written]))).toMatchObject([
    saying(IN_DOUBT, "may still be created"),
    { code: UNAVAILABLE },
  ]);
});

it("neither of two equal regions creates a bucket alone, until the other one is given up", async () => {
  await begin({ regions: { eu: 3, us: 3 } });
  const us = ["us1", "us2", "us3"];
  s.crash(...us);
  await s.run(30_000);
  expect(await done(put("eu1"))).toMatchObject(saying(UNAVAILABLE, "cannot reach us1, us2, us3"));
  await operatorAt(s, "eu1").force(...us);
  expect(await done(put("eu1"))).not.toHaveProperty("code");
});

it("a backup of a minority is incomplete, although it has all writes of the buckets that it knows", async () => {
  await begin({ bucket: { w: 3, wMin: 3 } });
  s.isolate("n1");
  await s.run(8_000);
  const request = create(ReadClusterBackupRequestSchema, { partition: 0, end: 1 });
  expect(await done(node("n1").operators.clusterBackup.read(request))).toMatchObject({
    incomplete: [0],
    incompleteBuckets: ["(unknown)"],
  });
});

it.each(["showBucket", "findBucket", "explainKey", "repair"] as const)(
  "%s does not deny a bucket that only the silent owners know",
  async (operation) => {
    await begin();
    const caller = { from: "test", identity: undefined };
    const call = { caller, leftMs: undefined, traceparent: undefined, show: String };
    const ask = (name: string) => {
      const request = {
        ...create(ExplainKeyRequestSchema, { ...PLACE, bucket: name }),
        name,
        nodeId: "",
      };
      return done(serveOperation(node("n1"), operation, request, call));
    };
    s.crash("n1");
    await done(define("n2"));
    s.crash("n2", "n3");
    await s.start("n1");
    await s.run(5_000);
    expect(await ask("carts")).toMatchObject(saying(UNAVAILABLE, "majority"));
    await s.start("n2");
    await s.run(5_000);
    expect(isFailure(await ask("carts"))).toBe(false);
    expect(await ask("other")).toMatchObject({ code: Error_Code.BUCKET_UNKNOWN });
  },
);
