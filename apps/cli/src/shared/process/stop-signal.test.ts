import process from "node:process";
import { afterEach, beforeEach, expect, test } from "vitest";
import { StopSignal } from "./stop-signal.ts";

let stop: StopSignal;
beforeEach(() => {
  stop = new StopSignal();
});
afterEach(() => stop.release());

test("a signal ends the reading of a log whose next line has not come yet", async () => {
  async function* log() {
    yield "first";
    await new Promise(() => {});
  }
  const lines = stop.until(log());
  expect((await lines.next()).value).toBe("first");
  const next = lines.next();
  process.emit("SIGTERM", "SIGTERM");
  expect(await next).toEqual({ done: true, value: undefined });
  expect(stop.signal).toBe("SIGTERM");
});

test("a reader that stops early closes the source", async () => {
  let isClosed = false;
  async function* numbers() {
    try {
      for (let i = 0; ; i++) yield i;
    } finally {
      isClosed = true;
    }
  }
  for await (const number of stop.until(numbers())) if (number === 3) break;
  expect(isClosed).toBe(true);
});

test("an error of the source reaches the reader", async () => {
  async function* broken() {
    yield 1;
    throw new Error("the file is gone");
  }
  const lines = stop.until(broken());
  await lines.next();
  await expect(lines.next()).rejects.toThrow("the file is gone");
});
