import { describe, expect, test } from "vitest";
import { exploreBusyKey, FOLD_RULES, NOTE_RULES } from "../explore/busy-key.ts";
import { explore } from "../explore/explorer.ts";
import { RULES } from "../explore/state.ts";

describe("a collection round, in every order of a write, a delete, a hint, a late copy, a read and a restore", () => {
  test("brings nothing back and loses nothing", { timeout: 60_000 }, () => {
    const { states, collected, violation } = explore();
    expect(violation).toBe(undefined);
    expect(states).toBeGreaterThan(4_000);
    expect(collected).toBeGreaterThan(100);
  });

  test.each(RULES)(
    "brings something back or loses something without the rule: %s",
    { timeout: 60_000 },
    (rule) => {
      expect(explore(rule).violation).toMatch(/is back|is lost/);
    },
  );
});

describe("a round that goes on without a fallback", { timeout: 60_000 }, () => {
  const SWEEP = "every owner is swept";
  const LOST = "the write to the other key is lost";

  test("loses a write if the fallback discards its hints", () => {
    const shortcut = "the fallback discards its hints when it returns";
    expect(explore(SWEEP, shortcut, [{}]).violation).toBe(LOST);
  });

  test("brings the deleted value back if the fallback delivers its hints", () => {
    const shortcut = "the fallback delivers its hints when it returns";
    expect(explore(SWEEP, shortcut, [{}]).violation).toMatch(/the old value is back/);
    expect(explore(undefined, shortcut, [{}]).violation).toBe(undefined);
  });

  test("loses a write that was on two disks when one disk is lost", () => {
    const shortcut = "each write is on a second disk, and the primaries are equal before the vote";
    const withoutLoss = explore(SWEEP, shortcut, [{}]);
    expect(withoutLoss.violation).toBe(undefined);
    expect(withoutLoss.collected).toBeGreaterThan(0);
    expect(explore(SWEEP, shortcut, [{ restore: 1 }]).violation).toBe(LOST);
    expect(explore(undefined, shortcut, [{ restore: 1 }]).violation).toBe(undefined);
  });
});

describe("a round that takes something from a key while it is written", { timeout: 60_000 }, () => {
  test.each(["dot", "note"] as const)("brings nothing back if it takes a %s", (takes) => {
    const { taken, violation } = exploreBusyKey(takes);
    expect(violation).toBe(undefined);
    expect(taken).toBeGreaterThan(10);
  });

  test.each(FOLD_RULES)("brings a value back without the rule: %s", (rule) => {
    expect(exploreBusyKey("dot", rule).violation).toBe("the old value is back");
  });

  test.each(NOTE_RULES)("brings a count back without the rule: %s", (rule) => {
    expect(exploreBusyKey("note", rule).violation).toBe("the removed count is back");
  });
});
