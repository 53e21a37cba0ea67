import {
  type ConsumeHandler,
  type ConsumeOptions,
  type SettledRead,
  type StandardSchema,
  type Store,
  set,
} from "@coterie/client/core";
import { below, sleep } from "@coterie/core";
import { POSITION_AT_START } from "@coterie/wire";
import { afterEach, beforeEach, expect, it } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { orError } from "../../../src/clients/single-writes.ts";
import { Scenario, type ScenarioOptions } from "../../../src/scenario/scenario.ts";

let scenario: Scenario;
let store: Store;
let warnings: string[];

beforeEach(() => begin({ nodes: 3 }));
afterEach(() => scenario.close());

async function begin(options: ScenarioOptions): Promise<void> {
  scenario = await Scenario.begin(options);
  warnings = [];
  store = await start("app");
  await scenario.run(200);
}

function beginAnew(options: ScenarioOptions): Promise<void> {
  scenario.close();
  return begin(options);
}

function startProcess(name: string, region?: string): Promise<SdkProcess> {
  const { world, cluster } = scenario;
  const storeOptions = { onWarning: (sentence: string) => void warnings.push(sentence) };
  return SdkProcess.start({ name, world, cluster, random: world.random, region, storeOptions });
}

const start = async (name: string, region?: string): Promise<Store> =>
  (await startProcess(name, region)).store;

const NUMBER: StandardSchema<unknown, number> = {
  "~standard": {
    version: 1,
    vendor: "test",
    validate: (value) =>
      typeof value === "number" ? { value } : { issues: [{ message: "no number" }] },
  },
};
const MISSED = { code: "CURSOR_EXPIRED", message: expect.stringContaining("pass onBegin") };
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

it("gets a write that comes while it handles the existing keys", async () => {
  await fill(1);
  const { seen } = consume(store, () => seen.length === 0 && numbers().put("k0", 1));
  await scenario.run(3_000);
  expect(seen).toEqual(["k0=0", "k0=1"]);
});

it("ends with the last value of each key while processes and nodes are killed", async () => {
  const { world, cluster } = scenario;
  const written = new Map(Array.from({ length: 120 }, (_, value) => [`k${value}`, value]));
  const copy = new Map<string, number>();
  let handling = 0;
  await fill(written.size);
  const join = async (name: string): Promise<SdkProcess["process"]> => {
    const { store: own, process } = await startProcess(name);
    const handler: ConsumeHandler<SettledRead<number>> = async ({ key, read }) => {
      // A change takes so long that the kill comes in the middle of it.
      const isChange = read.kind === "value" && read.value >= 1_000;
      if (isChange) handling = read.value;
      await sleep(process, isChange ? 250 : 10);
      if (read.kind === "value") copy.set(key, read.value);
      else copy.delete(key);
    };
    void numbers(own).consume("copy", handler, { ttlMs: 1_000 });
    return process;
  };
  for (let round = 0; round < 8; round++) {
    const process = await join(`consumer ${round}`);
    await scenario.run(2_000 + below(world.random, 2_000));
    // A node that returns delivers its keys again, which would hide a loss. So some rounds kill none.
    const down = round % 2 === 0 ? [cluster.nodes[round % 3]!.id] : [];
    scenario.crash(...down);
    for (let count = 0; count < 10; count++) {
      const key = `k${below(world.random, 120)}`;
      await done(count === 0 ? numbers().delete(key) : numbers().put(key, 1_000 + round));
      if (count === 0) written.delete(key);
      else written.set(key, 1_000 + round);
    }
    for (let ms = 0; ms < 20_000 && handling !== 1_000 + round; ms += 20) await scenario.run(20);
    await scenario.run(below(world.random, 200));
    process.die();
    await scenario.start(...down);
  }
  await join("last");
  await scenario.run(30_000);
  expect(copy).toEqual(written);
});

it("a process that was paused in its handler handles no further key", async () => {
  await fill(10);
  const paused = await startProcess("paused");
  const sleeper = consume(paused.store, (): unknown => {
    // The save before each of the first calls would stop it anyway.
    if (sleeper.seen.length < 5) return;
    paused.process.pause();
    return scenario.world.sleep(10_000);
  });
  await scenario.run(1_000);
  const heir = consume(store);
  await scenario.run(30_000);
  paused.process.resume();
  await scenario.run(15_000);
  expect([sleeper.seen.length, new Set([...sleeper.seen, ...heir.seen]).size]).toEqual([6, 10]);
});

it("a former holder that wakes up cannot set the cursor back", async () => {
  await fill(2);
  let wake = (): void => {};
  const woken = new Promise<void>((resolve) => {
    wake = resolve;
  });
  const work = (): unknown => sleeper.seen.length === 1 && woken;
  const sleeper = consume(await start("sleeper"), work, { onRetry: () => {} });
  await scenario.run(2_000);
  const { network } = scenario.world;
  const addresses = scenario.cluster.nodes.map(({ clientAddress }) => clientAddress);
  for (const to of addresses) network.hold("sleeper", to);
  const heir = consume(store);
  await scenario.run(10_000);
  await done(numbers().put("new", 2));
  for (const to of addresses) network.release("sleeper", to);
  await scenario.run(10_000);
  expect([...sleeper.seen, ...heir.seen].sort()).toEqual(["k0=0", "k1=1", "new=2"]);
  const place = () => done(store.rawBucket("locks").get("consumer/b/copy:place"));
  const { version } = await place();
  wake();
  await scenario.run(2_000);
  expect(sleeper.seen).toHaveLength(2);
  expect((await place()).version).toBe(version);
});

it("a key that always fails is reported and never skipped, until somebody corrects it", async () => {
  await done(store.bucket("b", { mode: "lww" }).put("bad", "text", STRICT));
  const seen: unknown[] = [];
  const checked = store.bucket("b", { mode: "lww", schema: NUMBER });
  void checked.consume("copy", ({ read }, { attempt }) => seen.push([read, attempt]));
  await scenario.run(60_000);
  expect(seen).toEqual([]);
  expect(warnings.length).toBeGreaterThan(5);
  expect(warnings.length).toBeLessThan(15);
  expect(warnings[0]).toContain('consumer "copy" of bucket "b" tries key "bad" again');
  await done(numbers().put("bad", 1));
  await scenario.run(31_000);
  expect(seen[0]).toMatchObject([{ value: 1 }, 1]);
});

it("calls a failing handler again after pauses that double, and reports each failure", async () => {
  await fill(1);
  const calledMs: number[] = [];
  const reported: unknown[] = [];
  const handler: ConsumeHandler<unknown> = (_, { attempt }) => {
    calledMs.push(scenario.world.time.monotonicMs());
    if (attempt < 12) throw attempt;
  };
  void numbers().consume("copy", handler, {
    onRetry: (error, key) => reported.push([error, key?.key]),
  });
  await scenario.run(120_000);
  const pauses = calledMs.slice(1).map((ms, at) => Math.floor((ms - calledMs[at]!) / 100));
  expect(pauses).toEqual([1, 2, 4, 8, 16, 32, 64, 128, 256, 300, 300]);
  expect(reported).toEqual(pauses.map((_, at) => [at + 1, "k0"]));
});

async function missDelete(): Promise<void> {
  await fill(2);
  await done(numbers().enableFeed({ keepMs: 1_000 }));
  const first = consume(store);
  await scenario.run(2_000);
  await first.stop();
  await done(numbers().delete("k0"));
  await scenario.run(10_000);
}

it("without onBegin, ends at each start after it has missed changes", async () => {
  await missDelete();
  for (const options of [{}, { from: "now", onRetry: () => {} }] as const) {
    const { seen, ended } = consume(store, () => {}, options);
    const end = await done(Promise.race([orError(ended), scenario.world.sleep(30_000)]));
    expect([end, seen]).toMatchObject([MISSED, []]);
  }
});

it("begins again with all keys after its cursor has expired, and says so", async () => {
  await missDelete();
  const second = consume(store, () => {}, { onBegin: () => second.seen.push("begin") });
  await scenario.run(3_000);
  expect(second.seen).toEqual(["begin", "k1=1"]);
  expect(warnings).toEqual([
    expect.stringMatching(/begins again with all keys: .* expired: [^.]*$/),
  ]);
});

it("its first start waits for the end of a ring change", async () => {
  await beginAnew({ nodes: 4, owners: 3 });
  await fill(1);
  await scenario.changeRing("n1", { kind: "join", nodes: [{ id: "n4", weight: 1, zone: "" }] });
  scenario.crash("n4");
  const { seen, ended } = consume(store);
  const failures: unknown[] = [];
  ended.catch((error) => failures.push(error));
  await scenario.run(5_000);
  expect(warnings.join()).toContain("ring change");
  await scenario.start("n4");
  await scenario.run(60_000);
  expect([failures, seen]).toEqual([[], ["k0=0"]]);
});

it("goes on in one process after the bucket of the locks was dropped", async () => {
  await fill(1);
  const first = consume(store);
  await scenario.run(20_000);
  const admin = await start("admin");
  await done(admin.dropBucket("locks"));
  const second = consume(admin);
  for (let value = 1; value <= 10; value++) {
    await done(numbers().put("k0", value));
    await scenario.run(100);
  }
  await scenario.run(10_000);
  await done(numbers().put("later", 1));
  await scenario.run(2_000);
  expect([...first.seen, ...second.seen].filter((each) => each === "later=1")).toHaveLength(1);
});

it("tells when a value expires, and later that it is gone", async () => {
  await beginAnew({ nodes: 3, collection: { graceMs: 0, intervalMs: 500 } });
  const seen: unknown[] = [];
  await done(numbers().put("gone", 1, { ttlMs: 1 }));
  await done(numbers().put("k", 1, { ttlMs: 5_000 }));
  await scenario.run(100);
  void numbers().consume("copy", ({ key, read, expiresAtMs }) => {
    if (key === "k" || read.kind === "value") seen.push([read.kind, expiresAtMs]);
  });
  await scenario.run(20_000);
  expect(seen.slice(0, 2)).toEqual([
    ["value", expect.any(Number)],
    ["absent", undefined],
  ]);
});

it("works with a single node, also after its restart", async () => {
  await beginAnew({ nodes: 1, replicasDefault: 1, bucket: { n: 1, r: 1, w: 1, rMin: 1, wMin: 1 } });
  await fill(1);
  const { seen } = consume(store);
  await scenario.run(2_000);
  scenario.crash("n1");
  await scenario.start("n1");
  await scenario.run(5_000);
  await done(numbers().put("later", 1));
  await scenario.run(15_000);
  expect(seen).toEqual(["k0=0", "later=1"]);
});

it("begins with keys that only another region has, and runs in one region at a time", async () => {
  await beginAnew({ regions: { eu: 3, us: 3 } });
  const [eu, us] = [await start("in eu", "eu"), await start("in us", "us")];
  const patient = { timeoutMs: 10_000 };
  await done(numbers(eu).enableFeed(patient));
  await scenario.createAtHome("locks");
  await done(eu.lock("any", patient).then((lock) => lock.release()));
  scenario.cutRegion("us");
  await done(numbers(us).put("far", 1));
  const consumers = [eu, us].map((at) => consume(at, () => {}, { ttlMs: 10_000 }));
  await scenario.run(10_000);
  scenario.heal();
  await scenario.run(40_000);
  await done(numbers(us).put("later", 2));
  await scenario.run(5_000);
  expect(consumers.map(({ seen }) => [...new Set(seen)]).sort()).toEqual([
    [],
    ["far=1", "later=2"],
  ]);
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

it("needs no onBegin after an operator has reset it to the start", async () => {
  await fill(1);
  const locks = store.bucket("locks", { mode: "linearizable" });
  await done(locks.put("consumer/b/copy:place", POSITION_AT_START));
  const { seen } = consume(store);
  await scenario.run(2_000);
  expect(seen).toEqual(["k0=0"]);
});

it("begins again only with onBegin if its place was restored from another cluster", async () => {
  await fill(1);
  const locks = store.bucket("locks", { mode: "linearizable" });
  await done(locks.put("consumer/b/copy:place", { clusterId: "00", cursor: "AAAA" }));
  expect(await done(orError(consume(store).ended))).toMatchObject(MISSED);
  const { seen } = consume(store, () => {}, { onBegin: () => {} });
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
  [
    "a cursor",
    () => numbers().consume("a", () => {}, { cursor: "x" } as never),
    'no option "cursor"',
  ],
])("refuses %s", async (_, call, words) => {
  const refusal = { code: "INVALID", message: expect.stringContaining(words) };
  expect(await done(orError(call()))).toMatchObject(refusal);
});
