import { VirtualTime } from "@coterie/core/testing";
import { expect, test } from "vitest";
import { FailureDetector } from "./failure-detector.ts";

const [STEADY, SILENT] = ["10.0.0.1:6379", "10.0.0.2:6379"];

test("a threshold that is text, as from the environment, is refused", () => {
  expect(() => afterThreeSeconds({ threshold: "1e9" as never })).toThrow("it must be a number");
  expect(afterThreeSeconds({ threshold: 1e9 }).isAlive(SILENT)).toBe(true);
});

function afterThreeSeconds(options: { readonly threshold?: number } = {}): FailureDetector {
  const clock = new VirtualTime();
  const detector = new FailureDetector({ heartbeatIntervalMs: 1000, clock, ...options });
  detector.heartbeat(SILENT);
  for (let second = 0; second < 3; second++) {
    detector.heartbeat(STEADY);
    clock.advance(1000);
  }
  return detector;
}

test("only the silent peer is suspected, until it is heard again", () => {
  const detector = afterThreeSeconds();
  expect(detector.suspects()).toEqual([SILENT]);
  detector.heartbeat(SILENT);
  expect(detector.isAlive(SILENT)).toBe(true);
});

test("a higher threshold waits longer", () => {
  expect(afterThreeSeconds({ threshold: 20 }).suspects()).toEqual([]);
});

test("a forgotten peer is neither alive nor suspected", () => {
  const detector = afterThreeSeconds();
  detector.forget(SILENT);
  expect([detector.isAlive(SILENT), detector.phi(SILENT), detector.suspects()]).toEqual([
    false,
    0,
    [],
  ]);
});

test("wrong options are refused at once", () => {
  expect(() => new FailureDetector({ heartbeatIntervalMs: 0 })).toThrow("interval");
  expect(() => afterThreeSeconds({ threshold: Number.NaN })).toThrow("threshold");
});

test("names the option that is missing", () => {
  expect(() => new FailureDetector({} as never)).toThrow("heartbeatIntervalMs");
  expect(() => new FailureDetector(undefined as never)).toThrow("heartbeatIntervalMs");
});
