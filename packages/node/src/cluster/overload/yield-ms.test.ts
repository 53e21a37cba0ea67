import { expect, test } from "vitest";
import { yieldMs } from "./yield-ms.ts";

test.each([
  ["does not rest where nobody waits", 5, 20, 0],
  ["rests as long as it worked where others wait twice as long as usual", 5, 40, 5],
  ["leaves most to clients of a busy node", 5, 120, 25],
  ["never leaves them everything", 5, 60_000, 40],
  ["rests a second at most", 800, 60_000, 1_000],
])("%s", (_, tookMs, slowMs, restMs) => {
  expect(yieldMs(tookMs, slowMs)).toBe(restMs);
});
