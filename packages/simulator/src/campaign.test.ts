import { expect, test } from "vitest";
import { Campaign } from "./campaign.ts";
import { PROTOCOL_STATES } from "./cluster/protocol-state.ts";
import { FAULT_KINDS } from "./faults/fault.ts";

const nothing = new Campaign();

test("with all faults, everything that was not reached is missed", () => {
  expect(nothing.missed({ faults: FAULT_KINDS, cells: true })).toEqual([
    ...FAULT_KINDS,
    ...PROTOCOL_STATES,
  ]);
});

test("faults that were not chosen, and the states that need them, are not reported as missed", () => {
  const missed = nothing.missed({ faults: ["crash", "partition"] });
  expect(missed.slice(0, 3)).toEqual(["crash", "partition", "cluster founded"]);
  expect(missed).toContain("member dead");
  expect(missed).not.toContain("ring forced");
  expect(missed).not.toContain("clock wrong");
});

test("the option for ring changes decides about their faults and states", () => {
  const never = nothing.missed({ faults: FAULT_KINDS, ringChanges: false });
  expect(never).not.toContain("ringMove");
  expect(never).not.toContain("ring joining");
  const always = nothing.missed({ faults: ["crash"], ringChanges: true });
  expect(always).toContain("ringMove");
  expect(always).toContain("ring joining");
  expect(always).not.toContain("ring forced");
});
