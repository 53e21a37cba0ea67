import { VirtualTime } from "@coterie/core/testing";
import { expect, test } from "vitest";
import { RequestTimers } from "../request-timers.ts";
import type { LinearizableChange, LinearizableState } from "./linearizable-state.ts";
import { isUndecidable, PendingChange } from "./pending-request.ts";

test("a change is based on the lowest version of all its proposals that may be chosen, in whatever order they were made", () => {
  const time = new VirtualTime();
  const timers = new RequestTimers({ clock: time, timers: time });
  const change = new PendingChange({} as LinearizableChange, 1_000, timers, () => {});
  expect(change.basedOn).toBeUndefined();
  change.propose(108);
  change.propose(100);
  change.propose(104);
  expect(change.basedOn).toBe(100);
  change.withdraw(100);
  expect(change.basedOn).toBe(104);
});

test("an increment does not count on a number that may have expired", () => {
  const time = new VirtualTime();
  const timers = new RequestTimers({ clock: time, timers: time });
  const change = { increment: { by: 1, min: 0, max: 9, ttlMs: 1_000 } } as LinearizableChange;
  const request = new PendingChange(change, 1_000, timers, () => {});
  const doubt = { mayHaveExpired: (ms: number) => ms <= 5_000, unsureUntilMs: () => 5_000 };
  const expiring = (expiresAtMs: number) => ({ content: { expiresAtMs } }) as LinearizableState;
  expect(isUndecidable(request, expiring(5_000), doubt)).toBe(true);
  expect(isUndecidable(request, expiring(5_001), doubt)).toBe(false);
  expect(isUndecidable(request, undefined, doubt)).toBe(false);
});
