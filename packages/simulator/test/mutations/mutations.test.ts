import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { LIKELY_SEEDS } from "./likely-seeds.ts";
import { urlOf } from "./mutation.ts";
import { MUTATIONS } from "./mutations.ts";

const packages = new URL("../../../", import.meta.url);

it.each(MUTATIONS)("can still be put in: $name", ({ edits }) => {
  for (const { module, find } of edits) {
    const built = readFileSync(new URL(module, packages), "utf8");
    expect(built.split(find).length - 1, `${module} has: ${find}`).toBe(1);
  }
});

it("each likely seed belongs to a bug that seeds look for", () => {
  const names = MUTATIONS.filter(({ scenario }) => scenario === undefined).map(({ name }) => name);
  expect(Object.keys(LIKELY_SEEDS).filter((name) => !names.includes(name))).toEqual([]);
});

it.each(MUTATIONS.flatMap(({ scenario }) => scenario ?? []))(
  "a scenario is still there: $title",
  (scenario) => {
    expect(readFileSync(urlOf(scenario), "utf8")).toContain(scenario.title);
  },
);
