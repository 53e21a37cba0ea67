import type { Store } from "@coterie/client/core";
import { sleep } from "@coterie/core";
import { afterEach, beforeEach, expect, it } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { Scenario } from "../../../src/scenario/scenario.ts";

const CALLS_MAX = 4;
const KEYS = Array.from({ length: 150 }, (_, i) => `k${i}`).sort();

let scenario: Scenario;
let app: SdkProcess;

const done = <T>(work: Promise<T>): Promise<T> => scenario.world.until(work, 120_000);
const itemsOf = (store: Store) =>
  store.bucket<{ rank: number }>("items", {
    mode: "lww",
    indexes: { byRank: ["rank"] },
    defaults: { strict: true },
  });

beforeEach(async () => {
  scenario = await Scenario.begin({ nodes: 3, timeoutMs: 5_000 });
  const { world, cluster } = scenario;
  const storeOptions = { timeoutMs: 5_000, callsMax: CALLS_MAX };
  app = await SdkProcess.start({ name: "app", world, cluster, random: world.random, storeOptions });
  await done(itemsOf(app.store).putMany(KEYS.map((key, rank) => ({ key, value: { rank } }))));
});
afterEach(() => scenario.close());

/** Other calls of the program take all places of its store for this time. */
function fillStore(forMs: number): void {
  const { time } = scenario.world;
  const untilMs = time.monotonicMs() + forMs;
  const items = itemsOf(app.store);
  const loop = async (key: string): Promise<void> => {
    while (time.monotonicMs() < untilMs) await items.get(key).catch(() => sleep(app.process, 1));
  };
  for (const key of KEYS.slice(0, CALLS_MAX)) void loop(key);
}

async function keysIn(entries: AsyncIterable<{ key: string }>): Promise<string[]> {
  const keys: string[] = [];
  for await (const { key } of entries) keys.push(key);
  return keys.sort();
}

it("a listing waits until its store has room", async () => {
  fillStore(300);
  expect(await done(keysIn(itemsOf(app.store).entries()))).toEqual(KEYS);
});

it("a loop over an index waits until its store has room", async () => {
  fillStore(300);
  expect(await done(keysIn(itemsOf(app.store).index("byRank").entries()))).toEqual(KEYS);
});

it("clear waits until its store has room", async () => {
  fillStore(300);
  expect(await done(itemsOf(app.store).clear())).toBe(KEYS.length);
});

it("a listing that finds no room within its time limit fails as OVERLOADED", async () => {
  fillStore(1_000);
  const listing = keysIn(itemsOf(app.store).entries({ timeoutMs: 300 })).catch((error) => error);
  expect(await done(listing)).toMatchObject({ code: "OVERLOADED", inDoubt: false });
});

it("a consumer whose store is full keeps its lock and its place, and repeats a refused handler", async () => {
  const items = itemsOf(app.store);
  const stop = new AbortController();
  const handled: string[] = [];
  const fences = new Set<number>();
  const refused: unknown[] = [];
  const consuming = items.consume(
    "copy",
    async ({ key }, { attempt, fence }) => {
      fences.add(fence);
      if (handled.length === 120 && attempt === 1) {
        fillStore(50);
        await Promise.all(KEYS.map((each) => items.get(each)));
      }
      if (handled.push(key) === KEYS.length) stop.abort();
    },
    { signal: stop.signal, onBegin: () => fillStore(300), onRetry: (error) => refused.push(error) },
  );
  await done(consuming);
  expect(handled.sort()).toEqual(KEYS);
  expect(fences.size).toBe(1);
  expect(refused[0]).toMatchObject({ code: "OVERLOADED" });
});
