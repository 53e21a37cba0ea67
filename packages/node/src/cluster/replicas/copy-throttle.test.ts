import { describe, expect, test } from "vitest";
import { CopyThrottle } from "./copy-throttle.ts";

describe("a throttle", () => {
  test("limits the bytes that parallel copies fetch together", () => {
    const throttle = new CopyThrottle(0);
    throttle.spend(600, 1_000, 0);
    throttle.spend(400, 1_000, 0);
    expect(throttle.debtMs(1_000, 0)).toBe(1_000);
    expect(throttle.debtMs(1_000, 750)).toBe(250);
    expect(throttle.debtMs(1_000, 1_000)).toBe(0);
  });

  test("shortens the pause when it is raised", () => {
    const throttle = new CopyThrottle(0);
    throttle.spend(1_000, 100, 0);
    expect(throttle.debtMs(100, 0)).toBe(10_000);
    expect(throttle.debtMs(1_000, 0)).toBe(1_000);
  });

  test("saves up next to nothing while it is not used", () => {
    const throttle = new CopyThrottle(0);
    throttle.spend(1_100, 1_000, 3_600_000);
    expect(throttle.debtMs(1_000, 3_600_000)).toBe(1_000);
  });

  test("does not count bytes that were fetched before it was set", () => {
    const throttle = new CopyThrottle(0);
    throttle.spend(1_000_000, undefined, 5);
    expect(throttle.debtMs(1_000, 5)).toBe(0);
  });
});
