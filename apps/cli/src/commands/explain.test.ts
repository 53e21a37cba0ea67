import { BucketMode } from "@coterie/wire";
import { expect, test } from "vitest";
import { askScriptedNode } from "../../test/ask-scripted-node.ts";

test("explain shows an expiry that is later than any date", async () => {
  const replicas = [{ nodeId: "n1", rowBytes: 40, versions: [{ expiresAtMs: 9e15 }] }];
  const { stdout } = await askScriptedNode(["explain", "b", "k"], {
    explainKey: async () => ({ replicas }),
  });
  expect(stdout).toContain("expires 9000000000000000 ms after 1970");
});

test("explain does not say that a recovering replica lacks a linearizable key", async () => {
  const told = {
    bucket: { mode: BucketMode.LINEARIZABLE },
    replicas: [{ nodeId: "n1", recovering: true }],
  };
  const { stdout } = await askScriptedNode(["explain", "b", "k"], { explainKey: async () => told });
  expect(stdout).toContain("n1  unknown  recovering");
});
