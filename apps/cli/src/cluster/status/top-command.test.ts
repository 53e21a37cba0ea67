import { expect, test } from "vitest";
import { askScriptedNode } from "../../../test/ask-scripted-node.ts";

test("top names the nodes whose counts are missing", async () => {
  const uncounted = [{ id: "n2", reason: "it does not answer" }];
  const getTop = async () => ({ windowMs: 12_000, reads: {}, writes: {}, uncounted });
  const { code, stderr } = await askScriptedNode(["top"], { getTop });
  expect([code, stderr]).toEqual([
    0,
    expect.stringContaining("n2 are missing: it does not answer"),
  ]);
});
