import { expect, onTestFinished, test, vi } from "vitest";
import { MapStore } from "../../test/map-store.ts";
import { checkStore } from "./check-store.ts";
import type { QuorumStore } from "./quorum-store.ts";

test("a correct store passes, and keeps only what it had", async () => {
  const store = new MapStore();
  store.records.set("mine", "stays");
  store.around = async (call) => call();
  await checkStore(store);
  expect([...store.records.keys()]).toEqual(["mine"]);
});

const BROKEN: Record<string, (good: MapStore) => Partial<QuorumStore>> = {
  "must be atomic": (good) => ({
    async compareAndSet(key, expected, next) {
      if ((await good.get(key)) !== expected) return false;
      return good.compareAndSet(key, good.records.get(key), next);
    },
  }),
  "must refuse if it expects a record and there is none": (good) => ({
    compareAndSet: (key, _, next) => good.compareAndSet(key, good.records.get(key), next),
  }),
  "must return true or false, not 0": (good) => ({
    compareAndSet: (...call) => Number(good.compareAndSet(...call)) as never,
  }),
  "also by one of 300000 characters": (good) => ({
    compareAndSet: (key, expected, next) =>
      good.compareAndSet(key, expected, next?.slice(0, 65_535)),
  }),
  "must remove the key if next is undefined": (good) => ({
    compareAndSet: (key, expected, next) => good.compareAndSet(key, expected, next ?? ""),
  }),
  "must be different keys": (good) => ({
    get: (key) => good.get(key.toLowerCase()),
    compareAndSet: (key, expected, next) => good.compareAndSet(key.toLowerCase(), expected, next),
  }),
  "must return a string": (good) => ({
    get: (key) => Buffer.from(good.records.get(key) ?? "") as never,
  }),
  "as get() takes them": (good) => ({
    keys: () => [...good.records.keys()].map((key) => `app:${key}`),
  }),
  "one at a time": (good) => ({ keys: () => [[...good.records.keys()]] as never }),
};

test.each(Object.entries(BROKEN))("a broken store is told: %s", async (rule, breakIt) => {
  const good = new MapStore();
  const store: QuorumStore = {
    get: (key) => good.get(key),
    compareAndSet: (...call) => good.compareAndSet(...call),
    ...breakIt(good),
  };
  await expect(checkStore(store)).rejects.toThrow(rule);
});

test("a store that never answers fails the check", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const never = () => new Promise<never>(() => {});
  const failure = checkStore({ get: never, compareAndSet: never }).catch(String);
  await vi.runAllTimersAsync();
  expect(await failure).toContain("get() has not ended within 10000 ms");
});
