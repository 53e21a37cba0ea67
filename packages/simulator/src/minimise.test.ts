import { expect, test } from "vitest";
import { minimise } from "./minimise.ts";
import { simulate } from "./simulation.ts";

test("it counts its runs and stops at their limit, also if nobody listens to them", async () => {
  const options = { seed: 2, nodes: 3, operations: 20, faults: ["reset"] } as const;
  const violations = [{ checker: "made up", key: undefined, detail: "no smaller run has this" }];
  const failing = { ...(await simulate(options)), violations };
  expect(await minimise(options, failing, { runsMax: 1 })).toMatchObject({ runs: 1 });
});
