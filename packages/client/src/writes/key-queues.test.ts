import { AsyncLocalStorage } from "node:async_hooks";
import { VirtualTime } from "@coterie/core/testing";
import { expect, test } from "vitest";
import { KeyQueues } from "./key-queues.ts";
import { type AsyncStorage, RunningFunctions } from "./running-functions.ts";

function queuesOn(timers: VirtualTime, storage?: AsyncStorage): KeyQueues {
  const waits = { timers, closed: new AbortController().signal };
  return new KeyQueues(waits, new RunningFunctions(waits, storage));
}

test("without a storage of the platform, a function cannot wait for its own key before it first waits", async () => {
  const time = new VirtualTime();
  const queues = queuesOn(time);
  const take = (work: () => Promise<number>): Promise<number> => queues.take("k", work, {});
  const nested = take(async () => {
    await Promise.resolve();
    return queues.run("k", () => take(async () => 1), {});
  });
  await new Promise((resolve) => setImmediate(resolve));
  time.advance(4_000);
  await expect(nested).rejects.toMatchObject({ code: "INVALID" });
  const other = queuesOn(new VirtualTime());
  const apart = take(() => queues.run("k", () => other.take("k", async () => 2, {}), {}));
  await expect(apart).resolves.toBe(2);
  await expect(take(async () => 3)).resolves.toBe(3);
});

test("two functions that wait for each other's keys are told so, and one that only waits long is not", async () => {
  const time = new VirtualTime();
  const queues = queuesOn(time, new AsyncLocalStorage());
  const update = (name: string, change: () => Promise<string>): Promise<string> =>
    queues.take(name, async () => queues.run(name, change, {}), {});
  const pause = (ms: number): Promise<void> => new Promise((resolve) => time.after(ms, resolve));
  const nested = (outer: string, inner: string): Promise<string> =>
    update(outer, async () => {
      await pause(1);
      return update(inner, async () => "done");
    });
  const long = update("c", async () => {
    await pause(20_000);
    return "long";
  });
  const ends = Promise.allSettled([nested("a", "b"), nested("b", "a"), nested("d", "c"), long]);
  await time.run(30_000);
  const told = (await ends).map((end) =>
    end.status === "fulfilled" ? end.value : end.reason.code,
  );
  expect(told.sort()).toEqual(["INVALID", "done", "done", "long"]);
});

test("a patient call waits for as long as its queue moves, and no longer", async () => {
  const time = new VirtualTime();
  const queues = queuesOn(time);
  const pause = (ms: number) =>
    new Promise<string>((resolve) => time.after(ms, () => resolve("ok")));
  const limits = { timeoutMs: 100, isPatient: true };
  const calls = [...Array(10).fill(60), 1_000, 1].map((ms) =>
    queues.take("k", () => pause(ms), limits).catch(({ code }) => code),
  );
  await time.run(2_000);
  expect(await Promise.all(calls)).toEqual([...Array(11).fill("ok"), "UNAVAILABLE"]);
});
