import { expect, it } from "vitest";
import { findBug } from "./find-bug.ts";
import { MUTATIONS } from "./mutations.ts";

/** One bug for each kind of rule, of those that the first seeds find. The proof "mutations" plants all of them. */
it.each([
  "a merge overwrites the row",
  "a replica acknowledges before its commit",
  "the operation id of a retry is ignored",
  "W-1 copies are enough",
])("the simulator finds: %s", async (name) => {
  const mutation = MUTATIONS.find((each) => each.name === name)!;
  expect(await findBug(mutation, { seedsMax: 5, operations: 300 })).toMatchObject({ by: "seed" });
});
