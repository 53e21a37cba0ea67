import { expect, test } from "vitest";
import { FailedAttempts, unreachable } from "./failed-attempts.ts";

test("a request that had no time left for an attempt blames no node, and names no time limit", () => {
  const failed = new FailedAttempts();
  expect(failed.error({ timeoutMs: 1 })).toMatchObject({
    code: "UNAVAILABLE",
    inDoubt: false,
    message: expect.stringMatching(/^the call's time ran out before .*\(nothing was done\)$/),
  });
  failed.add(unreachable("n1 is down"));
  expect(failed.error({ timeoutMs: 1 }).message).toBe(
    "n1 is down (gave up after 1 ms at most; nothing was done)",
  );
});
