import { once } from "node:events";
import type { Command } from "@commander-js/extra-typings";
import type { LiveKey } from "@coterie/client";
import { CliError } from "../cli-error.ts";
import { wholeNumber } from "../shared/connection/cluster-options.ts";
import { commandToPaste } from "../shared/connection/command-to-paste.ts";
import { addReadOptions, readOptionWords } from "../shared/connection/consistency-options.ts";
import { groupOption, inGroup } from "../shared/connection/group-option.ts";
import { withExistingBucket } from "../shared/connection/with-store.ts";
import { flagWords } from "../shared/input/flag-words.ts";
import { keyToJson } from "../shared/output/key-value-text.ts";
import { note, print, type Terminal } from "../shared/output/terminal.ts";
import { visible } from "../shared/output/visible.ts";
import { addTransferOptions, callOptionsOf } from "../shared/transfer/transfer-options.ts";

const LIMIT_MAX = 1_000_000_000;

export function define(command: Command, terminal: Terminal): void {
  const own = addReadOptions(command)
    .argument("<bucket>")
    .option("--prefix <text>", "keys that begin with it")
    .option("--limit <n>", "maximum number of keys (default: all)", wholeNumber(1, LIMIT_MAX))
    .option("--after <key>", "go on after this key, the last of the page before")
    .option("--after-group <name>", "group of that key, in the listing of a whole bucket")
    .addOption(groupOption("only the keys of this group, in their order").conflicts("afterGroup"));
  addTransferOptions(own).action(async (name, options) => {
    const { group, prefix, limit, after, afterGroup, r, concurrency } = options;
    if (afterGroup !== undefined && after === undefined) {
      throw new CliError("usage", "--after-group is the group of the key in --after: give both");
    }
    const last = await withExistingBucket(options, name, async (bucket) => {
      const range = { ...callOptionsOf(options), prefix, limit, after, afterGroup, r, concurrency };
      let last: LiveKey | undefined;
      let listed = 0;
      for await (const key of inGroup(bucket, group).keys(range)) {
        if (!show(terminal, key, options.json === true)) await once(terminal.stdout, "drain");
        last = key;
        listed++;
      }
      return listed === limit ? last : undefined;
    });
    if (last === undefined || options.json) return;
    if (partsOf(last).some((part) => typeof keyToJson(part) !== "string")) return;
    const rest = flagWords({ limit, after: last.key, afterGroup: last.group });
    const flags = [...flagWords({ group, prefix }), ...readOptionWords(options), ...rest];
    note(
      terminal,
      `There may be more:\n  ${commandToPaste(terminal, ["keys", name], options, flags)}`,
    );
  });
}

export const help = (program: string): string => `
One live key a line. The order is that of the keys' hashes, and stays the same. With --json each line is {"key"}, where a
key that is not UTF-8 is {"base64"}. Keys are spread over all nodes by hash, so that every partition is looked through,
also for a prefix, and each key that fits is read: it costs about as much as reading those values.

Without --group, a key that is in a group follows the name of that group and a tab, or its line has "group".

Examples:
  ${program} keys carts
  ${program} keys users --prefix user: --limit 100
  ${program} keys users --prefix user: --limit 100 --after user:4711`;

/**
 * Programs get the bytes of the key. People get text without characters that control the terminal. False if the caller
 * should wait, because the reader of stdout is behind.
 */
function show(terminal: Terminal, key: LiveKey, asJson: boolean): boolean {
  const { stdout } = terminal;
  if (asJson) {
    const group = key.groupBytes && keyToJson(key.groupBytes);
    return stdout.write(`${JSON.stringify({ group, key: keyToJson(key.keyBytes) })}\n`);
  }
  if (stdout.isTTY !== true) return stdout.write(Buffer.concat([...partsOf(key), LINE_END]));
  print(terminal, (key.group === undefined ? "" : `${visible(key.group)}\t`) + visible(key.key));
  return true;
}

const LINE_END = Buffer.from("\n");
const TAB = Buffer.from("\t");

function partsOf({ groupBytes, keyBytes }: LiveKey): Uint8Array[] {
  return groupBytes === undefined ? [keyBytes] : [groupBytes, TAB, keyBytes];
}
