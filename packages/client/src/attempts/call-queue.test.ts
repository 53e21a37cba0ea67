import { expect, test } from "vitest";
import { CoterieError } from "../coterie-error.ts";
import { CallQueue } from "./call-queue.ts";

/** A store that accepts only a few calls at the same time. */
class Narrow {
  #room: number;
  readonly #ends: (() => void)[] = [];
  refused = 0;

  constructor(room: number) {
    this.#room = room;
  }

  readonly call = async (): Promise<string> => {
    if (this.#room === 0) {
      this.refused++;
      throw new CoterieError("OVERLOADED", "scripted");
    }
    this.#room--;
    await new Promise<void>((resolve) => this.#ends.push(resolve));
    this.#room++;
    return "done";
  };

  async endAll(): Promise<void> {
    for (let turn = 0; turn < 1_000; turn++) {
      this.#ends.shift()?.();
      await Promise.resolve();
    }
  }
}

test("a call for which there is no room is begun when another has ended", async () => {
  const store = new Narrow(3);
  const queue = new CallQueue();
  const calls = Array.from({ length: 10 }, () => queue.run(store.call));
  await store.endAll();
  expect(await Promise.all(calls)).toEqual(Array(10).fill("done"));
  expect(store.refused).toBeGreaterThan(0);
});

test("if no other call is running, each call gets its refusal", async () => {
  const store = new Narrow(0);
  const queue = new CallQueue();
  const calls = Array.from({ length: 3 }, () => queue.run(store.call));
  const ended = await Promise.allSettled(calls);
  expect(ended.map(({ status }) => status)).toEqual(Array(3).fill("rejected"));
});

test("other failures are returned at once", async () => {
  const queue = new CallQueue();
  const failing = async () => {
    throw new CoterieError("UNAVAILABLE", "scripted");
  };
  await expect(queue.run(failing)).rejects.toThrow("scripted");
});

test("a page grows while writes are answered promptly, and shrinks when they wait or fail", async () => {
  let nowMs = 0;
  const queue = new CallQueue({
    timeoutMs: 5_000,
    monotonicMs: () => nowMs,
    pause: async () => {},
    movesUntilMs: () => 0,
    spareCalls: () => 4_096,
    answers: {},
  });
  /** Writes one page, and returns the size of the next one. */
  const page = async (tookMs: number): Promise<number> => {
    const { promise, resolve } = Promise.withResolvers<void>();
    const writes = Array.from({ length: queue.concurrency }, () => queue.run(() => promise));
    nowMs += tookMs;
    resolve();
    await Promise.all(writes);
    return queue.concurrency;
  };
  expect([queue.concurrency, await page(10), await page(10), await page(10)]).toEqual([
    64, 256, 500, 500,
  ]);
  expect([await page(520), await page(2_000), await page(10)]).toEqual([250, 64, 256]);
  await queue
    .run(() => Promise.reject(new CoterieError("UNAVAILABLE", "scripted")))
    .catch(() => {});
  expect(queue.concurrency).toBe(64);
});
