import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { expect, onTestFinished, test, vi } from "vitest";
import { HeapBallast } from "./heap-ballast.ts";

const MIB = 1 << 20;

function setUp() {
  setFlagsFromString("--expose-gc");
  const collect: () => void = runInNewContext("gc");
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const memory = { rss: 200 * MIB };
  const ballast = new HeapBallast(collect, () => memory.rss);
  // No test leaves its ballast to the next one.
  onTestFinished(() => void vi.advanceTimersByTime(20_000));
  collect();
  const before = process.memoryUsage().heapUsed;
  return { ballast, memory, isHeld: () => process.memoryUsage().heapUsed - before > 32 * MIB };
}

test("the heap is larger only while many large values arrive", () => {
  const { ballast, isHeld } = setUp();
  const held = [10, 10, 100, 100, 2].map((mebibytes) => {
    ballast.noteFrame(mebibytes * MIB, 10 * mebibytes);
    vi.advanceTimersByTime(10_000);
    return isHeld();
  });
  expect(held).toEqual([false, false, true, true, false]);
});

test.each([1_024, MIB])("values of %i bytes bring no ballast", (bytes) => {
  const { ballast, isHeld } = setUp();
  ballast.noteFrame(100 * MIB, (100 * MIB) / bytes);
  expect(isHeld()).toBe(false);
});

test("a node that is short of memory has no ballast", () => {
  const { ballast, memory, isHeld } = setUp();
  const held = [400, 200, 400, 450, 400].map((mebibytes) => {
    memory.rss = mebibytes * MIB;
    ballast.noteFrame(100 * MIB, 1_000);
    return isHeld();
  });
  expect(held).toEqual([false, true, true, false, false]);
});
