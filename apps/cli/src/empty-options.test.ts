import { expect, test } from "vitest";
import { askScriptedNode } from "../test/ask-scripted-node.ts";
import { runHere } from "../test/run-here.ts";

test.each([
  [["bucket", "clear", "carts", "--yes", "--prefix", ""], /--prefix.*It is empty/],
  [["bucket", "clear", "carts", "--yes", "--group-prefix", ""], /--group-prefix.*It is empty/],
  [["export", "carts", "--group-prefix", ""], /--group-prefix.*It is empty/],
  [["range", "carts", ""], /group.*It is empty/],
  [["repair", "--accept-loss", "--bucket", ""], /--bucket.*It is empty/],
  [["repair", "--node", ""], /--node.*It is empty/],
  [["log-level", "debug", "--node", ""], /--node.*It is empty/],
  [["init", "--owners", ""], /--owners.*It is empty/],
  [["init", "--partitions", ""], /--partitions.*It is empty/],
  [["dev", "--fresh", "--data", ""], /--data.*It is empty/],
  [["delete", "carts", "alice", "--context", ""], /--context is empty.*leave out the option/],
  [["delete", "carts", "alice", "--context", "=="], /--context is empty/],
  [["user", "set", "till", "--read", ""], /--read.*names no bucket.*user revoke/],
  [["user", "set", "till", "--read", "carts", "--write", " , "], /--write.*names no bucket/],
])(
  "an option from a variable that is not set does not widen the command: %j",
  async (args, sentence) => {
    const { code, stdout, stderr } = await askScriptedNode(args, {});
    expect(stderr).toMatch(sentence);
    expect({ code, stdout }).toEqual({ code: 2, stdout: "" });
  },
);

test("no directory is not the current one", async () => {
  for (const command of ["quarantine", "reclaim"]) {
    const { code, stderr } = await runHere([command, ""]);
    expect(stderr).toMatch(/'directory'.*It is empty/);
    expect(code).toBe(2);
  }
});
