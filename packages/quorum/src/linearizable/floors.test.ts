import { expect, test } from "vitest";
import { exploreFloors, type FloorSetting, WRITES } from "../../explore/linearizable/floors.ts";
import { applyChange } from "./linearizable-state.ts";

test.each(WRITES)("a %s with a floor strikes once at most, and never after its answer", (write) => {
  const { states, violation } = exploreFloors({ write, events: 4 });
  expect(violation).toBeUndefined();
  expect(states).toBeGreaterThan(10_000);
});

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
};

test.each(Object.entries(WITHOUT))("this rule is needed: %s", (_, setting) => {
  expect(exploreFloors({ ...setting, events: 4 }).violation?.at(-1)).toMatch(/: changed$/);
});
