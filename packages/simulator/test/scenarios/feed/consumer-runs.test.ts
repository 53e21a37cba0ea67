import type { ConsumeHandler, ConsumeOptions, StandardSchema, Store } from "@coterie/client/core";
import { decodeUtf8, sleep } from "@coterie/core";
import {
  type ConsumerPosition,
  create,
  ListConsumersRequestSchema,
  taskOf,
  withTask,
} from "@coterie/wire";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { orError } from "../../../src/clients/single-writes.ts";
import { Scenario, type ScenarioOptions } from "../../../src/scenario/scenario.ts";

let scenario: Scenario;
let store: Store;
let processes: number;
let region: string | undefined;
/** The puts that the nodes have answered. */
let puts: number;

beforeEach(() => begin({ nodes: 3 }));
afterEach(() => scenario.close());

async function begin(options: ScenarioOptions): Promise<void> {
  scenario = await Scenario.begin(options);
  [processes, puts] = [0, 0];
  region = options.regions && "eu";
  if (options.regions) await scenario.createAtHome("locks");
  ({ store } = await startProcess());
  await scenario.run(200);
}

function startProcess(): Promise<SdkProcess> {
  const { world, cluster } = scenario;
  return SdkProcess.start({
    ...{ name: `app${++processes}`, world, cluster, random: world.random, region },
    onReply: (_, body) => {
      if (body.case === "put") puts++;
    },
  });
}

const done = <T>(call: Promise<T>): Promise<T> => scenario.world.until(call, 600_000);
const mails = (at = store) => at.bucket<unknown>("b", { mode: "lww", defaults: { strict: true } });
const names = (count: number, prefix = "k"): string[] =>
  Array.from({ length: count }, (_, i) => `${prefix}${i}`).sort();
const write = (keys: string[], bucket = mails()) =>
  done(bucket.putMany(keys.map((key) => ({ key, value: 1 }))));

type Ending = "stopped" | "killed";

/** Runs the consumer in a new process for some seconds, or until `ends` says so. Returns the keys that it finishes. */
async function run(
  ends: (call: { key: string; attempt: number; finished: number }) => Ending | false = () => false,
  options: ConsumeOptions = {},
): Promise<string[]> {
  const { store: own, process } = await startProcess();
  const stop = new AbortController();
  const finished: string[] = [];
  let ending: Ending | false = false;
  const handler: ConsumeHandler<unknown> = async ({ key }, { attempt }) => {
    ending = ends({ key, attempt, finished: finished.length });
    if (ending === "killed") process.die();
    else if (ending === "stopped") stop.abort();
    else finished.push(key);
    await sleep(process, 1);
  };
  const ended = mails(own).consume("m", handler, { ttlMs: 2_000, signal: stop.signal, ...options });
  for (let ms = 0; ms < 8_000 && !ending; ms += 100) await scenario.run(100);
  stop.abort();
  if ((ending as Ending | false) !== "killed") await done(ended);
  own.close();
  return finished;
}

async function shortRuns(runs: number, keys: number, ending: Ending): Promise<string[]> {
  const seen: string[] = [];
  for (let left = runs; left > 0; left--)
    seen.push(...(await run(({ finished }) => finished === keys && ending)));
  return seen.sort();
}

async function survey() {
  const request = create(ListConsumersRequestSchema);
  const { operators } = scenario.machine("n1").storageNode!;
  return (await done(operators.consumers.list(request))).consumers;
}

describe.each(["existing keys", "changes"])("among %s", (phase) => {
  beforeEach(async () => {
    if (phase === "changes") await run();
  });

  it.each([1, 7])("runs that are stopped after %i keys handle each key once", async (keys) => {
    await write(names(3 * keys));
    await write(names(keys, "x"), mails().group("g"));
    expect(await shortRuns(4, keys, "stopped")).toEqual([...names(3 * keys), ...names(keys, "x")]);
  });

  it.each([1, 7])("runs that are killed after %i keys get further", async (keys) => {
    await write(names(4 * keys));
    expect([...new Set(await shortRuns(5, keys, "killed"))]).toEqual(names(4 * keys));
  });

  it.each([
    [0, [1, 2, 3]],
    [30, [1, 1, 2, 3]],
  ])("key %i ends its processes, and is given up at its third attempt", async (at, expected) => {
    await write(names(40));
    const attempts: number[] = [];
    const seen = new Set<string>();
    let poison: string | undefined;
    for (const _ of expected)
      await run(({ key, attempt, finished }) => {
        if (finished === at) poison ??= key;
        if (key === poison) attempts.push(attempt);
        else if (!seen.has(key)) expect(attempt).toBe(1);
        seen.add(key);
        return key === poison && attempt < 3 && "killed";
      });
    expect([attempts, seen.size]).toEqual([expected, 40]);
    await write([poison!]);
    await run(({ attempt }) => attempts.push(attempt) < 0 && "stopped");
    expect(attempts.slice(expected.length)).toEqual([1]);
  });

  it("a healthy consumer saves about once for a hundred keys", { tags: "long" }, async () => {
    await write(names(500));
    puts = 0;
    expect(await run(undefined, { ttlMs: 60_000 })).toHaveLength(500);
    expect(puts).toBeLessThan(20);
  });

  it("a prefix selects keys before their values are checked", async () => {
    const checked: unknown[] = [];
    const validate = (value: unknown) => ({ value: checked.push(value) });
    const schema: StandardSchema<unknown, number> = {
      "~standard": { version: 1, vendor: "test", validate },
    };
    for (const bucket of [mails(), mails().group("g")])
      for (const key of ["counter", "mail/1", "mail"]) await done(bucket.put(key, key));
    void store.bucket("b", { mode: "lww", schema }).consume("m", () => {}, { prefix: "mail/" });
    await scenario.run(3_000);
    expect(checked).toEqual(["mail/1", "mail/1"]);
  });
});

it("keys that change all the time do not keep short runs from the others", async () => {
  await run();
  await write(names(9));
  const seen: string[] = [];
  for (let runs = 0; runs < 3; runs++) {
    seen.push(...(await shortRuns(1, 3, "stopped")));
    await write(seen);
  }
  expect(seen.sort()).toEqual(names(9));
});

it("short runs get through a page whose keys are too long to be saved", async () => {
  await run();
  await write(names(20, "k".repeat(4_000)));
  expect(new Set(await shortRuns(10, 4, "stopped")).size).toBe(20);
});

it("short runs get further while another region is cut off", async () => {
  scenario.close();
  await begin({ regions: { eu: 3, us: 3 } });
  await done(mails().enableFeed({ timeoutMs: 10_000 }));
  await run();
  scenario.cutRegion("us");
  await scenario.run(15_000);
  await write(names(10));
  expect(new Set(await shortRuns(8, 4, "stopped")).size).toBe(10);
});

it("a consumer from now leaves out the existing keys, but none that was written while it was away", async () => {
  await write(["old"]);
  const onBegin = () => mails().put("first", 1);
  expect(await run(undefined, { from: "now", onBegin })).toEqual(["first"]);
  await write(["away"]);
  expect(await run(undefined, { from: "now", onBegin })).toEqual(["away"]);
});

it("a consumer from now does not get old linearizable keys that are only read", async () => {
  const tasks = store.bucket<number>("tasks", { mode: "linearizable" });
  await done(tasks.put("a", 1));
  await done(tasks.atomic().put("b", 1).put("c", 1).commit());
  await scenario.run(5_000);
  const seen: string[] = [];
  void tasks.consume("m", ({ key }) => seen.push(key), { from: "now" });
  await scenario.run(5_000);
  await done(tasks.getMany(["a", "b", "c"]));
  await done(tasks.put("new", 1));
  await scenario.run(2_000);
  expect(seen).toEqual(["new"]);
});

it("a consumer from now calls onBegin until one call has succeeded", async () => {
  await run(undefined, { from: "now", onBegin: () => Promise.reject(), onRetry: () => {} });
  let calls = 0;
  for (let runs = 0; runs < 2; runs++)
    await run(undefined, { from: "now", onBegin: () => calls++ });
  expect(calls).toBe(1);
});

it("refuses a prefix whose keys it has passed over, and takes a narrower one", async () => {
  await run(undefined, { prefix: "a" });
  await write(["aa", "ab", "b"]);
  for (const prefix of [undefined, "b"])
    expect(await done(orError(mails().consume("m", () => {}, { prefix })))).toMatchObject({
      code: "INVALID",
      message: expect.stringContaining('without the prefix "a"'),
    });
  expect(await run(undefined, { prefix: "ab" })).toEqual(["ab"]);
});

it("a consumer that another lock fences out ends with the true cause", async () => {
  const tasks = store.bucket<number>("tasks", { mode: "linearizable" });
  await done(tasks.put("k", 0, { fence: Number.MAX_SAFE_INTEGER }));
  const ended = tasks.consume("m", ({ key }, { fence }) => tasks.put(key, 1, { fence }));
  expect(await done(Promise.race([orError(ended), scenario.world.sleep(30_000)]))).toMatchObject({
    code: "FENCED",
    message: expect.stringContaining("still has its lock"),
    cause: { message: expect.stringContaining("a different lock or consumer") },
  });
  expect(await survey()).toMatchObject([{ task: { stuck: true, attempts: 2 } }]);
});

it("the holder of a lock is told that a different lock may have fenced it out", async () => {
  const tasks = store.bucket<number>("tasks", { mode: "linearizable" });
  await done((await done(store.lock("b"))).release());
  const locks = await done(Promise.all(["a", "b"].map((name) => store.lock(name))));
  const [fence, higher] = locks.map(({ token }) => token).sort((a, b) => a - b);
  await done(tasks.put("k", 0, { fence: higher }));
  const writes: (() => Promise<unknown>)[] = [
    () => tasks.put("k", 1, { fence }),
    () => tasks.atomic().put("k", 1).put("other", 1).commit({ fence }),
  ];
  for (const write of writes)
    expect(await done(orError(write()))).toMatchObject({
      code: "FENCED",
      message: expect.stringContaining("A key can obey only one lock"),
    });
});

it("operators see the backlog of a stopped consumer, within its prefix and after its last key", async () => {
  await run(undefined, { prefix: "k" });
  await write(["other"]);
  await scenario.run(20_000);
  expect(await survey()).toMatchObject([{ bucket: "b", name: "m", lagMs: 0, keysBehind: 0 }]);
  await write(names(10));
  await run(({ finished }) => finished === 4 && "stopped", { prefix: "k" });
  scenario.crash("n3");
  await scenario.run(30_000);
  const [state] = await survey();
  expect([state!.runner, state!.keysBehind, state!.task?.stuck]).toEqual([undefined, 6, false]);
  expect(state!.lagMs! / 10_000).toBeCloseTo(3, 0);
});

it("operators see the key of a handler that never returns, also after a skip, and that its process has died", async () => {
  await write(names(20));
  const { store: own, process } = await startProcess();
  const seen: string[] = [];
  void mails(own).consume("m", ({ key }) => seen.push(key) === 15 && new Promise(() => {}), {
    about: "pod-7",
  });
  await scenario.run(65_000);
  const [state] = await survey();
  expect(state).toMatchObject({ runner: "pod-7", listing: true, task: { stuck: true } });
  expect(decodeUtf8(state!.task!.key)).toBe(seen[14]);
  const places = store.bucket<ConsumerPosition>("locks", { mode: "linearizable" });
  const { value: place } = (await done(places.get("consumer/b/m:place"))) as {
    value: ConsumerPosition;
  };
  const skipped = withTask({ ...place, token: undefined }, { ...taskOf(place)!, skip: "[]" });
  await done(places.put("consumer/b/m:place", skipped, { fence: place.token! + 1 }));
  await scenario.run(5_000);
  expect(await survey()).toMatchObject([
    { task: { stuck: true, error: expect.stringContaining("restart") } },
  ]);
  process.die();
  await scenario.run(11_000);
  expect((await survey())[0]!.runner).toBeUndefined();
});

it("operators see an expired cursor, and other values under the keys of a consumer do no harm", async () => {
  await run();
  await done(store.dropBucket("b"));
  expect(await survey()).toMatchObject([{ expired: true }]);
  const locks = store.bucket("locks", { mode: "linearizable" });
  for (const value of [null, 7, { cursor: "?" }, { cursor: "", rest: { keys: 1 } }]) {
    await done(locks.put("consumer/b/m:place", value));
    expect(await survey()).toEqual([]);
  }
});
