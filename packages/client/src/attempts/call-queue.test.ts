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
