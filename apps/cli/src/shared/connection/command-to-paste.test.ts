import { execFileSync } from "node:child_process";
import { Command } from "commander";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { Terminal } from "../output/terminal.ts";
import { commandToPaste, quote } from "./command-to-paste.ts";

const { stdin, stdout, stderr } = process;
const terminal = (env: Record<string, string> = {}): Terminal => ({ stdin, stdout, stderr, env });

test("a shell and the command line read back the words that were pasted, also those that look like options", async () => {
  const text = fc.string({ unit: "grapheme" }).filter((each) => !each.includes("\0"));
  const word = fc.oneof(
    text,
    text.map((each) => `-${each}`),
  );
  await fc.assert(
    fc.property(fc.array(word, { minLength: 1, maxLength: 4 }), word, (words, context) => {
      const options = { cluster: "127.0.0.1:9", timeoutMs: 1 };
      const line = commandToPaste(terminal(), words, options, ["--context", context]);
      const printed = line.replace(/^coterie/, "printf '%s\\0'");
      const read = execFileSync("sh", ["-c", printed], { encoding: "utf8" });
      const command = new Command().argument("[words...]").option("--context <text>");
      command.option("--cluster <address>").parse(read.split("\0").slice(0, -1), { from: "user" });
      expect(command.args).toEqual(words);
      expect(command.opts()).toEqual({ context, cluster: "127.0.0.1:9" });
    }),
    { numRuns: 50 },
  );
});

test("the cluster is named when it is neither the default nor the environment's", () => {
  const options = { cluster: "127.0.0.1:9", timeoutMs: 1 };
  expect(commandToPaste(terminal(), ["status"], options)).toBe(
    "coterie status --cluster 127.0.0.1:9",
  );
  const same = terminal({ COTERIE_CLUSTER: "127.0.0.1:9" });
  expect(commandToPaste(same, ["status"], options)).toBe("coterie status");
});

test("a word with control characters is shown without them, and a shell reads it back", () => {
  const word = "it's\\\u001b[31m\u202e7\n";
  expect(quote(word)).toMatch(/^[ -~]+$/);
  expect(execFileSync("bash", ["-c", `printf %s ${quote(word)}`], { encoding: "utf8" })).toBe(word);
});

test.each(["-\u2028", "a\nb", "\t7", `it's 100%s \\n "$HOME" \`id\` !!\u001b`])(
  "sh and bash both read back the word %j, which has a control character",
  (word) => {
    expect(quote(word)).toMatch(/^[ -~]+$/);
    for (const shell of ["sh", "bash"]) {
      const read = execFileSync(shell, ["-c", `printf %s ${quote(word)}`], { encoding: "utf8" });
      expect(read).toBe(word);
    }
  },
);

test("no command is suggested for a key with a zero byte, because it would name another key", () => {
  const line = commandToPaste(terminal(), ["keys", "carts"], undefined, ["--after", "a\0b"]);
  expect(line).toMatch(/^# .*zero byte/);
});
