import { expect, test } from "vitest";
import { exploreFloors, type FloorSetting, WRITES } from "../../explore/linearizable/floors.ts";
import { applyChange } from "./linearizable-state.ts";

test.each(WRITES.flatMap((write) => [false, true].map((isDated) => ({ write, isDated }))))(
  "a $write with a floor strikes once at most, and never after its answer (dated: $isDated)",
  (setting) => {
    const { states, violation } = exploreFloors({ ...setting, events: 3 });
    expect(violation).toBeUndefined();
    expect(states).toBeGreaterThan(10_000);
  },
);

const WITHOUT: Record<string, Omit<FloorSetting, "events">> = {
  "a key that has forgotten operations above the floor takes no write": {
    write: "put",
    apply: (state, change, counter, known) =>
      applyChange(state, change, counter, { ...known, isUnlisted: true }),
  },
  "the write gets a version above its floor": {
    write: "put",
    apply: (state, change, ...rest) => {
      const sinceVersion = Math.min(change.sinceVersion!, state?.knownAbove ?? 0);
      return applyChange(state, { ...change, sinceVersion }, ...rest);
    },
  },
  "the delete of an absent key is listed": {
    write: "delete",
    apply: (...given) => {
      const effect = applyChange(...given);
      return effect.type === "unchanged" ? { type: "unchanged", version: effect.version } : effect;
    },
  },
  "a key is created only if it has been absent since the floor": {
    write: "create",
    apply: (state, change, ...rest) =>
      applyChange(state, { ...change, ifVersion: state?.content && 0 }, ...rest),
  },
  "a retry finds a key present only in a round above its floor": {
    write: "create",
    apply: (...given) => {
      const effect = applyChange(...given);
      const isPutOff = effect.type === "unknown" && !effect.cannotTell;
      return isPutOff ? { type: "versionMismatch", version: given[0]!.version } : effect;
    },
  },
  "a key that cannot tell makes the write void": {
    write: "put",
    apply: (...given) => {
      const effect = applyChange(...given);
      return "cannotTell" in effect ? { type: "unknown", cannotTell: true } : effect;
    },
  },
  "the next write of its store makes the write void": {
    write: "put",
    apply: (state, change, ...rest) => applyChange(state, { ...change, voidBelow: 0 }, ...rest),
  },
  "a key knows no dates of what it has forgotten in earlier epochs, or under an earlier release": {
    write: "put",
    isDated: true,
    apply: (state, ...rest) => {
      const unlisted = { latestMs: 0, voidBelow: 0, ...state?.unlisted, fromEpoch: 0 };
      return applyChange(state && { ...state, unlisted }, ...rest);
    },
  },
};

test.each(Object.entries(WITHOUT))("this rule is needed: %s", (_, setting) => {
  expect(exploreFloors({ ...setting, events: 4 }).violation?.at(-1)).toMatch(/: changed$/);
});
