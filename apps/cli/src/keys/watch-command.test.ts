import { create } from "@bufbuild/protobuf";
import { Error_Code, ErrorSchema } from "@coterie/wire";
import { expect, test } from "vitest";
import { askScriptedNode } from "../../test/ask-scripted-node.ts";

const failure = create(ErrorSchema, { code: Error_Code.NOT_READY, message: "it is starting" });
const twice = ["watch", "--count", "2", "--every", "0"];

test("watch fails like other commands if its last update does", async () => {
  const { code, stderr } = await askScriptedNode(twice, { getStatus: async () => failure });
  expect(code).toBe(4);
  expect(stderr).toMatch(/^coterie: .* says: it is starting\n$/);
});

test("watch goes on after an update that failed", async () => {
  let looks = 0;
  const { code, stdout } = await askScriptedNode(twice, {
    // An update tries a single address three times.
    getStatus: async () => (looks++ < 3 ? failure : { nodes: [{ id: "n1", state: "alive" }] }),
  });
  expect(code).toBe(0);
  expect(stdout).toMatch(/it is starting\nn1 alive /);
});

test("watch with only a bucket is refused, and names what follows many keys", async () => {
  const { code, stderr } = await askScriptedNode(["watch", "carts"], {});
  expect(code).toBe(2);
  expect(stderr).toMatch(/name a key.*range --follow.*feed read --follow/);
});

test("watch warns of an option for keys when it shows the members", async () => {
  const { stderr } = await askScriptedNode([...twice, "--group", "g"], {
    getStatus: async () => ({}),
  });
  expect(stderr).toContain("--group has no effect without a bucket and a key");
});
