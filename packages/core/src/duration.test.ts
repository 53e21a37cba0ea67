import { expect, test } from "vitest";
import { durationMsOf } from "./duration.ts";

test.each([
  [90_000, ["90s", "1m30s", "1.5m", "1m 30s", "PT1M30S", "00:01:30", "0:01:30"]],
  [0, ["0s", "0ms", "PT0S", "00:00:00"]],
  [1_100, ["1100ms", "1.1s", "PT1.1S", "00:00:01.1000000", "1.100000001s"]],
  [176_400_000, ["49h0m0s", "2d1h", "PT49H", "P2DT1H", "2.01:00:00", "2 days, 1:00:00"]],
  [1, ["1ms", "250µs", "1ns"]],
])("%d ms are read as each language prints them", (ms, texts) => {
  expect(texts.map(durationMsOf)).toEqual(texts.map(() => ms));
});

test.each(["", "0", "90", "-5s", "5 s", "1m30", "s", "1e3s", "P", "PT", "P1M", "1:30", "5S"])(
  "%j is no duration",
  (text) => expect(durationMsOf(text)).toBeUndefined(),
);
