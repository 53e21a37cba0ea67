import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { askScriptedNode } from "../test/ask-scripted-node.ts";

test.each([
  [["put", "users", "42", "caf\ufffd"], /"caf\ufffd" is not UTF-8 text: `put BUCKET KEY -` reads/],
  [["put", "users", "caf\ufffd", "v"], /`import` accepts such keys/],
  [["add", "baskets", "alice", "milk", "caf\ufffd"], /is not UTF-8 text: convert it first/],
  [["remove", "baskets", "caf\ufffd", "milk"], /is not UTF-8 text/],
  [["incr", "hits", "caf\ufffd"], /is not UTF-8 text/],
])("an argument that Node has changed is refused: %j", async (args, sentence) => {
  const { code, stderr } = await askScriptedNode(args, {});
  expect(stderr).toMatch(sentence);
  expect(code).toBe(2);
});

test.runIf(process.platform === "linux")(
  "only an argument that was typed with U+FFFD is taken",
  () => {
    const program = fileURLToPath(new URL("../bin/coterie", import.meta.url));
    const help = (text: string) => {
      const script = `"$0" put users 42 "$(printf '${text}')" --help`;
      return spawnSync("sh", ["-c", script, program], { encoding: "utf8" });
    };
    expect(help("caf\\357\\277\\275")).toMatchObject({ status: 0, stderr: "" });
    expect(help("caf\\351")).toMatchObject({ status: 2, stdout: "" });
  },
);
