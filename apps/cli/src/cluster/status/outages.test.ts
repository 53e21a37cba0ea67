// The verdict is compared with what the gets and puts of the SDK do, in clusters on virtual time.
import type { Store } from "@coterie/client/core";
import { encodeUtf8 } from "@coterie/core";
import { partitionOf } from "@coterie/hash-ring";
import { keyToken } from "@coterie/hash-ring/internal";
import { Scenario, type ScenarioOptions, SdkProcess } from "@coterie/simulator/scenario";
import {
  type Bucket,
  BucketMode,
  CreateBucketRequestSchema,
  create,
  type GetStatusResponse,
  type GetTopologyResponse,
} from "@coterie/wire";
import { afterEach, expect, test, vi } from "vitest";
import { type Outage, outagesOf, ringOf } from "./outages.ts";

vi.setConfig({ testTimeout: 60_000 });

const PARTITIONS = 8;
const SINGLE = { name: "single", n: 1, mode: BucketMode.LWW };
const NAMES = { name: "names", n: 3, mode: BucketMode.LINEARIZABLE };
const SAFE = { name: "safe", n: 3, r: 1, w: 3, mode: BucketMode.LWW };
let scenario: Scenario;

type Wanted = Pick<Bucket, "name" | "n" | "mode"> & Partial<Pick<Bucket, "r" | "w" | "home">>;

const done = <T>(call: Promise<T>): Promise<T> => scenario.world.until(call, 600_000);
const running = () => scenario.cluster.nodes.flatMap(({ storageNode }) => storageNode ?? []);

/** The bucket "story" has N=3 and R=W=2. */
async function begin(options: ScenarioOptions, ...buckets: Wanted[]): Promise<void> {
  scenario = await Scenario.begin({ partitions: PARTITIONS, ...options });
  for (const bucket of buckets) {
    const request = create(CreateBucketRequestSchema, { bucket });
    expect(await done(running()[0]!.operators.createBucket(request))).toHaveProperty("bucket");
  }
  await scenario.run(5_000);
}
afterEach(() => scenario.close());

/** The nodes start again from copies of their disks, and so recover. */
async function restore(...ids: string[]): Promise<void> {
  scenario.crash(...ids);
  for (const id of ids) scenario.machine(id).restoreCopy(scenario.machine(id).disk.copy());
  await scenario.start(...ids);
}

/** `isOld` leaves out what a node of release 0.10.0 does not tell. */
async function verdict(isOld = false): Promise<Outage[]> {
  const views = (await done(
    Promise.all(running().map(({ operators }) => operators.status())),
  )) as GetStatusResponse[];
  if (isOld) {
    views[0]!.placement = undefined;
    for (const node of views.flatMap(({ nodes }) => nodes)) node.recoveringPartitionList = [];
  }
  const { operators, clients } = running()[0]!;
  const ring = await ringOf(views[0]!, async () => clients.topology() as GetTopologyResponse);
  const sides = views.map(({ nodes }) => nodes);
  return outagesOf(ring, sides, operators.listBuckets().buckets);
}

/** A key for each partition. */
function keysOf(bucket: string, prefix: string): string[] {
  const keys = new Map<number, string>();
  for (let i = 0; keys.size < PARTITIONS; i++) {
    const key = `${prefix}${i}`;
    keys.set(partitionOf(keyToken(bucket, encodeUtf8(key)), PARTITIONS), key);
  }
  return [...keys.values()];
}

/** A line for each kind of request that really fails. Strict ones are tried only if all others succeed. */
async function failures(store: Store, { name, mode }: Bucket, round: string): Promise<string[]> {
  const bucket = store.rawBucket(name);
  const value = { bytes: Uint8Array.of(1), encoding: "bytes" } as const;
  for (const strict of mode === BucketMode.LINEARIZABLE ? [false] : [false, true]) {
    const options = strict ? { strict } : {};
    const calls = {
      reads: (key: string) => bucket.get(key, options),
      writes: (key: string) => bucket.put(key, value, "unseen", options),
    };
    const lines: string[] = [];
    for (const [kind, call] of Object.entries(calls)) {
      const keys = keysOf(name, `${kind} of ${round} `);
      const results = await done(Promise.allSettled(keys.map((key) => call(key))));
      const failed = results.filter((result) => result.status === "rejected");
      for (const { reason } of failed)
        expect(reason.code, reason).toMatch(/UNAVAILABLE|IN_DOUBT|OVERLOADED/);
      if (failed.length > 0) lines.push(lineOf(name, kind, strict, failed.length === keys.length));
    }
    if (lines.length > 0) return lines;
  }
  return [];
}

function lineOf(bucket: string, kind: string, isStrict: boolean, allKeys: boolean): string {
  return `${bucket}: ${allKeys ? "all" : "some"} ${isStrict ? "strict " : ""}${kind}`;
}

/** Expects these sentences, and that just the requests fail which the verdict names. */
async function expectOutages(...sentences: string[]): Promise<void> {
  await scenario.run(20_000);
  const outages = await verdict();
  const { world, cluster } = scenario;
  const throughOld = await verdict(true);
  for (const region of new Set(cluster.nodes.filter((it) => it.isRunning).map((it) => it.region))) {
    const name = `app ${region} ${world.time.nowMs}`;
    const options = { name, world, cluster, random: world.random, ...(region && { region }) };
    const { store } = await SdkProcess.start(options);
    const real: string[] = [];
    for (const bucket of running()[0]!.operators.listBuckets().buckets)
      real.push(...(await failures(store, bucket, name)));
    const named = outages
      .filter((each) => each.requests !== "each region" && (each.region ?? region) === region)
      .flatMap(({ buckets, requests, onlyStrict, allKeys }) =>
        buckets.flatMap((bucket) =>
          requests.split(" and ").map((kind) => lineOf(bucket, kind, onlyStrict, allKeys)),
        ),
      );
    expect(named.sort()).toEqual(real.sort());
    if (!outages.some(({ requests }) => requests === "each region")) continue;
    const inEachRegion = store.rawBucket("story").get("k", { regions: "each" });
    await expect(done(inEachRegion)).rejects.toMatchObject({ code: "UNAVAILABLE" });
  }
  expect(outages.map(({ text }) => text)).toEqual(sentences);
  // Release 0.10.0 does not tell the new owners of a ring change.
  if (cluster.ring.record.phase === "stable")
    expect(throughOld.length > 0).toBe(outages.length > 0);
}

test("of three nodes, one may be down, unless a bucket needs it", async () => {
  await begin({ nodes: 3 }, NAMES);
  await expectOutages();
  scenario.crash("n3");
  await expectOutages();
  scenario.crash("n2");
  await expectOutages("Reads and writes fail: 1 of 3 owners answers");
});

test("a bucket with one replica, and one that writes to all, need each node", async () => {
  await begin({ nodes: 3 }, SINGLE, SAFE);
  await expectOutages();
  scenario.crash("n3");
  await expectOutages(
    "Writes of safe fail: 2 of 3 owners answer",
    "Reads of single fail for some keys: 2 of 3 owners answer",
  );
});

test("two nodes that wait for each other's recovery serve only writes that are not linearizable", async () => {
  await begin({ nodes: 3 }, NAMES);
  await restore("n1", "n2");
  await expectOutages(
    "Reads and writes of names fail: n1, n2 are recovering",
    "Reads of story fail: n1, n2 are recovering",
  );
  expect(await done(running()[0]!.operators.status())).toMatchObject({
    margins: [{ partitionsWithoutMajority: PARTITIONS, criticalNodes: [] }],
  });
});

test("a node that recovers does not stand in for one that is down", async () => {
  await begin({ nodes: 3 });
  scenario.crash("n3");
  await restore("n2");
  await expectOutages("Reads fail: 2 of 3 owners answer, and n2 is recovering");
  await scenario.start("n3");
  await scenario.run(60_000);
  await expectOutages();
});

test("of five nodes, fallbacks serve what is neither strict nor linearizable", async () => {
  await begin({ nodes: 5 }, NAMES);
  await restore("n1", "n2");
  await expectOutages(
    "Reads and writes of names fail for some keys: n1, n2 are recovering",
    "Strict reads of story fail for some keys: n1, n2 are recovering",
  );
});

test("each cell may lose a node, and no fallback answers for a whole cell", async () => {
  await begin({ nodes: 6 }, NAMES);
  scenario.crash("n2", "n6");
  await expectOutages();
  scenario.crash("n4", "n5");
  await scenario.start("n2");
  await expectOutages(
    "Reads and writes of names fail for some keys: 3 of 6 owners answer",
    "Reads of story fail for some keys: 3 of 6 owners answer",
  );
});

test("a whole zone may be down", async () => {
  await begin({ nodes: 6, cell: "all", zones: ["a", "b", "c"] }, NAMES);
  scenario.crash("n2", "n5");
  await expectOutages();
});

test("one node serves buckets with one replica, and linearizable ones", async () => {
  await begin({ nodes: 1 }, SINGLE, NAMES);
  await expectOutages("Reads and writes of story fail: 1 owner is too few");
});

test("full disks take no writes", async () => {
  await begin({ nodes: 3 }, NAMES);
  scenario.machine("n1").disk.fillToReserve();
  await expectOutages();
  scenario.machine("n2").disk.fillToReserve();
  await expectOutages("Writes fail: n1, n2 have full disks");
});

test("a fallback stands in for the only replica if that has a full disk", async () => {
  await begin({ nodes: 3 }, SINGLE);
  scenario.machine("n1").disk.fillToReserve();
  await expectOutages("Strict writes of single fail for some keys: n1 has a full disk");
});

test("a restored node confirms no strict write while too few others are intact", async () => {
  await begin({ nodes: 4 });
  scenario.crash("n2");
  await restore("n3");
  await expectOutages(
    "Strict reads and writes fail for some keys: 3 of 4 owners answer, and n3 is recovering",
  );
});

test("a split cluster serves as long as one side does", async () => {
  await begin({ nodes: 3 }, NAMES);
  scenario.isolate("n3");
  await expectOutages();
  scenario.isolate("n2");
  await expectOutages("Reads and writes fail: 1 of 3 owners answers");
});

test("during a ring change, writes need the new owners too", async () => {
  await begin({ nodes: 4, owners: 3 }, NAMES);
  await scenario.changeRing("n1", { kind: "join", nodes: [{ id: "n4", weight: 1, zone: "" }] });
  scenario.crash("n4");
  await expectOutages();
  expect(scenario.cluster.ring.record.phase).toBe("joining");
  scenario.crash("n3");
  await expectOutages(
    "Reads and writes of names fail for some keys: 2 of 4 owners answer",
    "Writes of story fail for some keys: 2 of 4 owners answer",
  );
});

test("each region has its own quorums, and linearizable buckets have those of their home", async () => {
  const spread = { ...NAMES, name: "spread", home: "all" };
  await begin({ regions: { eu: 3, us: 3, asia: 3 } }, { ...NAMES, home: "us" }, spread);
  await expectOutages();
  scenario.crash("us2", "us3");
  await expectOutages(
    "Reads and writes of story fail in region us: 1 of 3 owners answers",
    "Reads and writes of names fail: 1 of 3 owners answers",
  );
  scenario.crash("us1");
  await expectOutages(
    "Region us does not answer: requests that wait for it fail",
    "Reads and writes of names fail: 0 of 3 owners answer",
  );
});

test("regions that are cut off from each other serve their own clients, and no request for both", async () => {
  await begin({ regions: { eu: 3, us: 3 } });
  scenario.cutRegion("us");
  await expectOutages("Region us does not answer: requests that wait for it fail");
});
