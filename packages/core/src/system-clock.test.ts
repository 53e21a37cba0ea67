import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { systemTimers } from "./system-clock.ts";

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
});

const DAY_MS = 86_400_000;

test("a timer may be longer than the event loop's own 24.8 days", () => {
  const callback = vi.fn();
  systemTimers.after(60 * DAY_MS, callback);
  vi.advanceTimersByTime(60 * DAY_MS - 1);
  expect(callback).not.toHaveBeenCalled();
  vi.advanceTimersByTime(1);
  expect(callback).toHaveBeenCalledOnce();
});

test("a time that has passed is no negative delay, of which Node would warn", () => {
  const set = vi.spyOn(globalThis, "setTimeout");
  const callback = vi.fn();
  systemTimers.after(-3, callback);
  expect(set).toHaveBeenCalledWith(callback, 0);
});

test("a long timer can be cancelled at any time, and an endless one never calls back", () => {
  const callback = vi.fn();
  const timer = systemTimers.after(60 * DAY_MS, callback);
  const endless = systemTimers.after(Number.POSITIVE_INFINITY, callback);
  vi.advanceTimersByTime(30 * DAY_MS);
  timer.cancel();
  vi.advanceTimersByTime(60 * DAY_MS);
  endless.cancel();
  expect(callback).not.toHaveBeenCalled();
  expect(vi.getTimerCount()).toBe(0);
});
