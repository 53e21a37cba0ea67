import { create, NodeHelloSchema } from "@coterie/wire";
import { expect, test } from "vitest";
import { whyNotJoined } from "./why-waiting.ts";

test("nodes that wait for a cluster ask for their disks before they name the command that creates a new one", () => {
  const hello = create(NodeHelloSchema, { nodeId: "n2", address: "b:1" });
  const self = { nodeId: "n1", address: "a:1" };
  expect(whyNotJoined(self, [{ seed: "b:1", hello, fault: undefined }])).toMatch(
    /had data before, check first that their disks are mounted\..* coterie init --cluster a:1,b:1$/,
  );
});
