import { expect, test } from "vitest";
import { askScriptedNode } from "../../../test/ask-scripted-node.ts";

const user = { name: "till", read: [], write: [], admin: [] };
const revoke = (...unheard: string[]) =>
  askScriptedNode(["user", "revoke", "till", "--json"], {
    setUser: async () => ({ user, unheard }),
  });

test("permissions that a node may still grant are not taken away yet, and the exit code says so", async () => {
  expect(await revoke()).toMatchObject({ code: 0, stderr: "" });
  const { code, stdout, stderr } = await revoke("n2", "n3");
  expect(code).toBe(5);
  expect(JSON.parse(stdout)).toEqual({ user, unheard: ["n2", "n3"] });
  expect(JSON.parse(stderr).error).toMatchObject({
    code: "in_doubt",
    message: expect.stringMatching(/^n2, n3 did not answer/),
  });
});

test("a log level that a node has not heard of is in doubt as well, but to look at levels is not", async () => {
  const nodes = [
    { nodeId: "n1", level: "info" },
    { nodeId: "n2", error: { message: "silence" } },
  ];
  const node = { setLogLevel: async () => ({ nodes }) };
  expect(await askScriptedNode(["log-level", "info"], node)).toMatchObject({
    code: 5,
    stderr: "coterie: n2 may have the earlier level: run this again\n",
  });
  expect(await askScriptedNode(["log-level"], node)).toMatchObject({ code: 0, stderr: "" });
});
