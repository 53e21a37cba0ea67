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

test.each([
  ["open", "It has not committed"],
  ["committed", "It has committed"],
  ["closed", "It is over"],
  ["unknown", "That key has no majority"],
])("explain tells of an intent whose fate is %s, and of its first key", async (fate, words) => {
  const first = { firstKey: Buffer.from("ann"), firstGroup: Buffer.from("bank") };
  const replicas = [{ nodeId: "n1", intent: { action: "put", fate, ...first }, listedCommits: 2 }];
  const node = { explainKey: async () => ({ bucket: { name: "b" }, replicas }) };
  const { stdout } = await askScriptedNode(["explain", "b", "k"], node);
  expect(stdout).toContain(
    `to put this key, and is decided in key "ann" in group "bank". ${words}`,
  );
  expect(stdout).toContain("2 transactions have committed in this key");
  const json = await askScriptedNode(["explain", "b", "k", "--json"], node);
  expect(JSON.parse(json.stdout).replicas).toMatchObject([
    { intent: { action: "put", fate, firstKey: "ann", firstGroup: "bank" }, listedCommits: 2 },
  ]);
});
