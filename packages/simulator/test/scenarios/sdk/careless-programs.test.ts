import { afterEach, expect, it } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { Scenario } from "../../../src/scenario/scenario.ts";
import { CarelessProgram } from "../../careless/careless-program.ts";
import { OTHER_CALLS, objectsOf, WRITING_CALLS } from "../../careless/writing-calls.ts";

/** For a longer run: CARELESS_SEEDS=100-399. */
const [FIRST = 1, LAST = 3] = process.env["CARELESS_SEEDS"]?.split("-").map(Number) ?? [];
const RUNS = Array.from({ length: LAST - FIRST + 1 }, (_, i) => FIRST + i).map((seed) => ({
  seed,
  nodes: [1, 2, 3][seed % 3]!,
}));

let scenario: Scenario;
afterEach(() => scenario.close());

it("every call of the SDK is made by the careless programs, or is known to write nothing", async () => {
  scenario = await Scenario.begin({ nodes: 3 });
  const { world, cluster } = scenario;
  const { store } = await SdkProcess.start({ name: "app", world, cluster, random: world.random });
  const methodsOf = (prototype: object): string[] =>
    prototype === Object.prototype
      ? []
      : Object.entries(Object.getOwnPropertyDescriptors(prototype))
          .filter(([name, { value }]) => name !== "constructor" && typeof value === "function")
          .map(([name]) => `${prototype.constructor.name}.${name}`)
          .concat(methodsOf(Object.getPrototypeOf(prototype)));
  const all = objectsOf(store).flatMap((each) => methodsOf(Object.getPrototypeOf(each)));
  const made = Object.keys(WRITING_CALLS).map((name) => name.split(" ")[0]);
  expect(new Set([...made, ...OTHER_CALLS])).toEqual(new Set(all));
});

it.each(RUNS)(
  "a careless program is told the truth, and pays once (seed $seed, $nodes nodes)",
  async ({ seed, nodes }) => {
    const [n, r] = [nodes, Math.min(nodes, 2)];
    const bucket = { n, r, w: r, rMin: r, wMin: r };
    // As `coterie dev` does.
    const replicasDefault = nodes === 1 ? 1 : undefined;
    scenario = await Scenario.begin({ seed, nodes, bucket, replicasDefault });
    const { violations, ends } = await CarelessProgram.run(scenario, 3);
    expect(violations.join("\n")).toBe("");
    expect(Math.min(ends.done, ends.refused, ends.inDoubt)).toBeGreaterThan(10);
  },
);
