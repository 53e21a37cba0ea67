import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { expect, onTestFinished, test, vi } from "vitest";
import { collectBuffersAfter } from "./buffer-collector.ts";

test("the dead buffers of large frames do not pile up", () => {
  setFlagsFromString("--expose-gc");
  vi.stubGlobal("gc", runInNewContext("gc"));
  onTestFinished(() => void vi.unstubAllGlobals());
  const held = Array.from({ length: 64 }, () => {
    collectBuffersAfter(new ArrayBuffer(1 << 20).byteLength);
    return process.memoryUsage().arrayBuffers;
  });
  const growth = held.map((bytes, i) => bytes - Math.min(...held.slice(0, i + 1)));
  expect(Math.max(...growth)).toBeLessThan(12 << 20);
});
