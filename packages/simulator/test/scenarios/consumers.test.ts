import { type ConsumeOptions, type StandardSchema, type Store, set } from "@coterie/client/core";
import { afterEach, beforeEach, expect, it } from "vitest";
import { SdkProcess } from "../../src/clients/sdk-process.ts";
import { orError } from "../../src/clients/single-writes.ts";
import { Scenario } from "../../src/scenario/scenario.ts";

let scenario: Scenario;
let store: Store;
let warnings: string[];

beforeEach(async () => {
  scenario = await Scenario.begin({ nodes: 3 });
  warnings = [];
  store = await start("app");
  await scenario.run(200);
});
afterEach(() => scenario.close());

async function start(name: string): Promise<Store> {
  const { world, cluster } = scenario;
  const storeOptions = { onWarning: (sentence: string) => void warnings.push(sentence) };
  const options = { name, world, cluster, random: world.random, storeOptions };
  return (await SdkProcess.start(options)).store;
}

const NUMBER: StandardSchema<unknown, number> = {
  "~standard": {
    version: 1,
    vendor: "test",
    validate: (value) =>
      typeof value === "number" ? { value } : { issues: [{ message: "no number" }] },
  },
};
const STRICT = { strict: true } as const;
const done = <T>(call: Promise<T>): Promise<T> => scenario.world.until(call, 120_000);
const numbers = (at = store) => at.bucket<number>("b", { mode: "lww", defaults: STRICT });
const fill = (count: number) =>
  done(
    numbers().putMany(Array.from({ length: count }, (_, value) => ({ key: `k${value}`, value }))),
  );

/** Starts a consumer that notes what it has handled, such as "k=1" or "k=absent". */
function consume(
  at: Store,
  work: (key: string) => unknown = () => {},
  options: ConsumeOptions = {},
) {
  const seen: string[] = [];
  const stopper = new AbortController();
  const ended = numbers(at).consume(
    "copy",
    async ({ key, read }) => {
      await work(key);
      seen.push(`${key}=${read.kind === "value" ? read.value : read.kind}`);
    },
    { signal: stopper.signal, ttlMs: 3_000, ...options },
  );
  const stop = (): Promise<void> => {
    stopper.abort();
    return done(ended);
  };
  return { seen, ended, stop };
}

it("begins with the existing keys, follows the changes, and goes on where it has stopped", async () => {
  await fill(2);
  const first = consume(store);
  await scenario.run(2_000);
  expect(first.seen.splice(0).sort()).toEqual(["k0=0", "k1=1"]);
  await done(numbers().delete("k0"));
  await scenario.run(2_000);
  await first.stop();
  expect(first.seen).toEqual(["k0=absent"]);
  await done(numbers().put("k2", 2));
  const second = consume(store);
  await scenario.run(2_000);
  expect(second.seen).toEqual(["k2=2"]);
  store.close();
  await done(second.ended);
  expect(warnings).toEqual([]);
});

it("runs in one process, also while its handler takes longer than the lock's time", async () => {
  await fill(2);
  const slow = consume(store, () => scenario.world.sleep(10_000));
  await scenario.run(1_000);
  const other = consume(await start("other"));
  await scenario.run(25_000);
  expect([slow.seen.length, other.seen]).toEqual([2, []]);
  await slow.stop();
  await done(numbers().put("k2", 2));
  await scenario.run(2_000);
  expect(other.seen).toEqual(["k2=2"]);
});

it("a process that takes over in the middle of the existing keys repeats at most a hundred", async () => {
  await fill(250);
  const doomed = await start("doomed");
  const first = consume(doomed, () => first.seen.length === 230 && doomed.close());
  await done(first.ended);
  const second = consume(store);
  await scenario.run(15_000);
  expect(second.seen).toHaveLength(50);
  expect(new Set([...first.seen, ...second.seen]).size).toBe(250);
});

it("a former holder that wakes up cannot set the cursor back", async () => {
  await fill(0);
  let wake = (): void => {};
  const woken = new Promise<void>((resolve) => {
    wake = resolve;
  });
  const sleeper = consume(await start("sleeper"), () => woken, { onRetry: () => {} });
  await scenario.run(2_000);
  await done(numbers().put("old", 1));
  await scenario.run(1_000);
  const { network } = scenario.world;
  const addresses = scenario.cluster.nodes.map(({ clientAddress }) => clientAddress);
  for (const to of addresses) network.hold("sleeper", to);
  const heir = consume(store);
  await scenario.run(10_000);
  await done(numbers().put("new", 2));
  for (const to of addresses) network.release("sleeper", to);
  await scenario.run(10_000);
  expect(heir.seen).toEqual(["old=1", "new=2"]);
  const place = () => done(store.rawBucket("locks").get("consumer/b/copy:place"));
  const { version } = await place();
  wake();
  await scenario.run(2_000);
  expect(sleeper.seen).toEqual(["old=1"]);
  expect((await place()).version).toBe(version);
});

it("a key that always fails is reported and never skipped, until somebody corrects it", async () => {
  await done(store.bucket("b", { mode: "lww" }).put("bad", "text", STRICT));
  const seen: unknown[] = [];
  const checked = store.bucket("b", { mode: "lww", schema: NUMBER });
  void checked.consume("copy", ({ read }, { attempt }) => seen.push([read, attempt > 5]));
  await scenario.run(60_000);
  expect(seen).toEqual([]);
  expect(warnings.length).toBeGreaterThan(5);
  expect(warnings.length).toBeLessThan(15);
  expect(warnings[0]).toContain('consumer "copy" of bucket "b" tries key "bad" again');
  await done(numbers().put("bad", 1));
  await scenario.run(31_000);
  expect(seen[0]).toMatchObject([{ value: 1 }, true]);
});

it("ends with what onRetry throws, and gives its lock back", async () => {
  await fill(1);
  const failure = new Error("no mail server");
  const onRetry = (error: unknown): never => {
    throw error;
  };
  const { ended } = consume(store, () => Promise.reject(failure), { onRetry });
  await expect(done(ended)).rejects.toBe(failure);
  expect(await done(store.lease("consumer/b/copy").holder())).toBeUndefined();
});

it("waits for a bucket that was dropped, and begins again with the new one", async () => {
  await fill(1);
  const copy = consume(store, () => {}, { onBegin: () => copy.seen.splice(0) });
  await scenario.run(2_000);
  const admin = await start("admin");
  await done(admin.dropBucket("b"));
  await scenario.run(40_000);
  expect(warnings.join()).toContain("was dropped");
  expect(await done(admin.buckets())).not.toContainEqual(expect.objectContaining({ name: "b" }));
  await done(numbers(admin).put("fresh", 1));
  await scenario.run(40_000);
  expect(copy.seen).toEqual(["fresh=1"]);
});

it("begins again if its place was restored from another cluster", async () => {
  await fill(1);
  const locks = store.bucket("locks", { mode: "linearizable" });
  await done(locks.put("consumer/b/copy:place", { clusterId: "00", cursor: "AAAA" }));
  const { seen } = consume(store);
  await scenario.run(2_000);
  expect(seen).toEqual(["k0=0"]);
});

it("loses no change while all nodes are down for a time", async () => {
  await fill(1);
  const { seen } = consume(store);
  await scenario.run(2_000);
  const ids = scenario.cluster.nodes.map(({ id }) => id);
  scenario.crash(...ids);
  await scenario.run(20_000);
  await scenario.start(...ids);
  await scenario.run(10_000);
  await done(numbers().put("later", 1));
  await scenario.run(45_000);
  expect(seen).toContain("later=1");
});

it("works for each kind of bucket, and in a group only with its keys", async () => {
  const exact = store.bucket<number>("exact", { mode: "linearizable" });
  const sets = store.bucket("sets", { type: set<string>() });
  const loose = store.bucket<number>("loose", { definition: { r: 1, w: 1 } });
  const write = async (key: string): Promise<void> => {
    for (const group of ["g", "h"]) await done(exact.group(group).put(key, 1));
    await done(sets.add(key, "tea"));
    await done(loose.put(key, 1, "unseen"));
  };
  await write("old");
  const seen = new Set<string>();
  for (const bucket of [exact.group("g"), store.rawBucket("exact"), sets, loose])
    void bucket.consume("all", ({ group = "", key }) => {
      seen.add(`${bucket.constructor.name} ${group}/${key}`);
    });
  await scenario.run(10_000);
  await write("new");
  await scenario.run(5_000);
  const places = ["Linearizable g", "Raw g", "Raw h", "Set ", "Sibling "];
  const expected = places.flatMap((place) =>
    ["old", "new"].map((key) => `${place.replace(" ", "Bucket ")}/${key}`),
  );
  expect([...seen].sort()).toEqual(expected.sort());
});

it.each([
  ["a name with a slash", () => numbers().consume("a/b", () => {}), "name of a consumer"],
  ["no handler", () => numbers().consume("a", undefined as never), "the handler"],
  ["a cursor", () => numbers().consume("a", () => {}, { cursor: "x" } as never), "use feed"],
])("refuses %s", async (_, call, words) => {
  const refusal = { code: "INVALID", message: expect.stringContaining(words) };
  expect(await done(orError(call()))).toMatchObject(refusal);
});
