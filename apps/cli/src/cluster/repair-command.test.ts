import { expect, test } from "vitest";
import { askScriptedNode } from "../../test/ask-scripted-node.ts";

/** A repair of two nodes. When it is over, they have run for these times. */
function repair(...uptimesMs: readonly number[]) {
  const nodes = uptimesMs.map((uptimeMs, index) => ({ id: `n${index + 1}`, uptimeMs }));
  const states = nodes.map(({ id: nodeId }) => ({ nodeId, withLinearizable: true }));
  let looks = 0;
  return askScriptedNode(["repair", "--json"], {
    repair: async () => ({ nodes: states.map((state) => ({ ...state, running: true })) }),
    getRepair: async () => ({ nodes: states.map((state) => ({ ...state, running: looks++ < 2 })) }),
    getStatus: async () => ({ nodes }),
  });
}

test("a repair during which a node has restarted is not complete, and names the node", async () => {
  const { code, stdout, stderr } = await repair(60_000, 1);
  expect(code).toBe(4);
  expect(JSON.parse(stdout).nodes).toMatchObject([
    { id: "n1", failed: 0 },
    { id: "n2", error: expect.stringMatching(/restarted/) },
  ]);
  expect(JSON.parse(stderr).error.message).toMatch(/^not everything could be repaired: n2: /);
});

test("nodes that had nothing to compare have repaired everything", async () => {
  expect(await repair(60_000, 60_000)).toMatchObject({ code: 0, stderr: "" });
});
