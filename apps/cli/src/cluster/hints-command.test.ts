import { expect, test } from "vitest";
import { askScriptedNode } from "../../test/ask-scripted-node.ts";

const drain = (waiting: number) =>
  askScriptedNode(["hints", "drain"], { drainHints: async () => ({ drained: 3, waiting }) });

test("`hints drain` succeeds only if no hint is left, so that another command can follow", async () => {
  expect(await drain(0)).toMatchObject({ code: 0, stdout: "3 hints delivered, 0 waiting\n" });
  const { code, stdout, stderr } = await drain(1);
  expect({ code, stdout }).toEqual({ code: 4, stdout: "3 hints delivered, 1 waiting\n" });
  expect(stderr).toMatch(/^coterie: 1 hint cannot be delivered/);
});
