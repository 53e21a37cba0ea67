// The cut of a backup, with its steps and those of a writer in every order.
import { expect, it } from "vitest";
import { exploreCuts } from "../../../explore/cuts/explorer.ts";
import type { Rule, Setting } from "../../../explore/cuts/world.ts";

const PUT = { writes: "put", cuts: 1 } as const;
const COMMIT = { writes: "commit", cuts: 1 } as const;

it.each<[string, Setting]>([
  ["a commit, and leases that end", { ...COMMIT, leasesEnd: true }],
  ["a commit that a rival closes", { ...COMMIT, rival: true }],
  ["a put that one cut sees at a minority", { ...PUT, cuts: 2, leasesEnd: true }],
  ["a put beside the base", { ...PUT, base: true }],
  ["the drop of a first key", { writes: "delete a", cuts: 1, event: "drop" }],
  ["the drop of another written key", { writes: "delete b", cuts: 1, event: "drop" }],
  ["a lost disk", { ...PUT, event: "lost disk" }],
  ["a ring change", { ...PUT, event: "ring change" }],
])("a cut is right in every order with %s", (_, setting) => {
  const { states, violation } = exploreCuts(setting);
  expect(violation).toBeUndefined();
  expect(states).toBeGreaterThan(100);
});

const HALF = "half of the transaction";
const LACKS = "lacks a write that was acknowledged";

it.each<[Rule, Setting, string]>([
  ["stand still", { ...COMMIT, leasesEnd: true }, HALF],
  ["one ring", { ...PUT, event: "ring change" }, LACKS],
  ["majorities", PUT, LACKS],
  ["nobody who recovers", { ...PUT, event: "lost disk" }, LACKS],
  ["highest ballot", PUT, LACKS],
  ["snapshot", COMMIT, HALF],
  ["settle", COMMIT, HALF],
  ["renew the undecided", { ...PUT, cuts: 2, leasesEnd: true }, LACKS],
  ["renew intents", { ...COMMIT, cuts: 2 }, HALF],
  ["renew first keys", { ...COMMIT, base: true }, HALF],
  ["old proposals", { ...PUT, base: true }, LACKS],
])('a cut can be wrong without the rule "%s"', (without, setting, fault) => {
  expect(exploreCuts({ ...setting, without }).violation?.at(-1)).toContain(fault);
});
