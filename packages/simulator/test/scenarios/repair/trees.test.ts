import { expect, it } from "vitest";
import { Scenario } from "../../../src/scenario/scenario.ts";

it("the trees of two replicas differ on one path, from the root to the key that one of them has missed", async () => {
  const scenario = await Scenario.begin({ seed: 4, partitions: 1 });
  const [a, b, c] = scenario.nodesOf("cart") as [string, string, string];
  for (let i = 0; i < 30; i++) await scenario.via(a).put(`key ${i}`, "milk", { w: 3 });
  expect(scenario.tree(b, "cart")).toEqual(scenario.tree(c, "cart"));
  scenario.crash(c);
  await scenario.run(300);
  await scenario.via(a).put("key 7", "eggs");
  await scenario.run(300);
  const [here, there] = [scenario.tree(b, "cart"), scenario.tree(c, "cart")];
  const path = here.levels.map((nodes, level) =>
    nodes.filter(({ index, digest }) =>
      there.levels[level]!.every((node) => node.index !== index || node.digest !== digest),
    ),
  );
  expect(path.map(({ length }) => length)).toEqual([1, 1, 1, 1]);
  for (const [level, [node]] of path.slice(1).entries()) {
    expect(Math.floor(node!.index / here.fanOut)).toBe(path[level]![0]!.index);
  }
});
