import { expect, test } from "vitest";
import { askScriptedNode } from "../../../test/ask-scripted-node.ts";

const owners = ["a", "b", "c"].map((zone, i) => ({ id: `n${i + 1}`, zone }));
const idle = { id: "n4", state: "alive", uptimeMs: 1 };
const run = (...args: string[]) =>
  askScriptedNode(args, {
    getStatus: async () => ({ nodes: [idle], featureLevel: 6 }),
    getRingChange: async () => ({ state: { epoch: 7, phase: "stable" } }),
    getRing: async () => ({ epoch: 7, partitions: 1024, n: 3, owners }),
    beginRingChange: async () => ({ plan: { placements: [], nodes: [] } }),
  });

test("where owners have zones, the operator is led to name the zone of each new node", async () => {
  expect((await run("status")).stdout).toContain("ring join n4:ZONE");
  const notes = async (...nodes: string[]) =>
    (await run("ring", "join", ...nodes, "--plan")).stderr;
  expect(await notes("n4", "n5", "n6")).toContain("as in n4:a n5:b n6:c.");
  expect(await notes("n4:a", "n5:b", "n6:cc")).toContain("no owner is in the zone cc yet");
  expect(await notes("n4:a", "n5:b", "n6:c")).toBe("");
});

test("a mistyped command or owner is refused with the right forms", async () => {
  const typo = await run("ring", "regrup");
  expect(typo.code).toBe(2);
  expect(typo.stderr).toMatch(/no command "regrup": it has .*regroup/);
  expect((await run("init", "--owners", "n1:a,n2:b")).stderr).toContain("such as n1:1:north");
});
