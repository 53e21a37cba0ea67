import type { Command } from "@commander-js/extra-typings";
import type { RawRead } from "@coterie/client";
import { timeToText } from "@coterie/core";
import { bookmarkOption } from "../shared/connection/bookmark-file.ts";
import { addClusterOptions } from "../shared/connection/cluster-options.ts";
import { commandToPaste } from "../shared/connection/command-to-paste.ts";
import { addReadOptions, levelOf } from "../shared/connection/consistency-options.ts";
import { groupOption, inGroup } from "../shared/connection/group-option.ts";
import { withBucket } from "../shared/connection/with-store.ts";
import { flagWords } from "../shared/input/flag-words.ts";
import type { OptionsOf } from "../shared/input/option-types.ts";
import { jsonLine } from "../shared/output/json-line.ts";
import {
  contextBytesToText,
  keyInWords,
  siblingsError,
  valuesToJson,
  valueToText,
} from "../shared/output/key-value-text.ts";
import { colors, note, print, type Terminal } from "../shared/output/terminal.ts";
import { visibleLines } from "../shared/output/visible.ts";
import { notFound } from "./absent-key.ts";
import { follow } from "./follow.ts";
import { receiptToJson, receiptToText } from "./receipt.ts";

function declare(command: Command) {
  const own = addReadOptions(command)
    .argument("<bucket>")
    .argument("<key>")
    .option(
      "--monotonic",
      "later monotonic reads with the same --r, or a higher one, never return an older value",
    )
    .addOption(groupOption())
    .addOption(bookmarkOption())
    .option("--follow", "print a line now and after each change, until Ctrl-C");
  return addClusterOptions(own);
}

type Options = OptionsOf<typeof declare>;

export function define(command: Command, terminal: Terminal): void {
  declare(command).action(async (name, key, options) => {
    if (options.follow) return followKey(terminal, name, key, options);
    const { r, monotonic } = options;
    const { found, mode } = await withBucket(options, name, async (bucket, asked) => ({
      found: await bucket.get(key, { ...asked(), r, monotonic }),
      mode: bucket.mode,
    }));
    if (options.json) print(terminal, jsonOf(found));
    else printText(terminal, name, key, options, found);
    if (found.siblings.length === 0) {
      throw notFound({ name, mode }, found, keyInWords(key, options.group));
    }
  });
}

export const help = (program: string): string => `
The value goes to stdout, details about it to stderr. A file or a program gets exactly the stored bytes; a terminal
shows control characters spelled out, as \\u001b. If concurrent writes left several values (siblings), all are listed,
with the command that replaces them by one. A file or a program then gets nothing, and the exit code is 4. --json gives
a program all values.

Examples:
  ${program} get carts alice
  ${program} get carts alice --level all --json`;

/** Prints a line for each state of a key. `watch BUCKET KEY` does the same. */
export function followKey(
  terminal: Terminal,
  name: string,
  key: string,
  options: Options,
): Promise<void> {
  const asked = { ...levelOf(options), r: options.r, monotonic: options.monotonic };
  return follow(
    terminal,
    options,
    name,
    (bucket, more) => inGroup(bucket, options.group).watch(key, { ...asked, ...more }),
    (read) => {
      const error = siblingsError(terminal, options.json, { ...read, key, group: options.group });
      if (error !== undefined) throw error;
      return options.json ? jsonOf(read) : lineOf(read);
    },
  );
}

function lineOf({ siblings }: RawRead): string {
  return siblings.length === 0 ? "(absent)" : siblings.map((each) => valueToText(each)).join("\t");
}

function jsonOf({ siblings, context, version, receipt }: RawRead): string {
  return jsonLine({
    /** Several values are siblings. An absent key has none. */
    values: valuesToJson(siblings),
    context: contextBytesToText(context),
    version,
    /** When the only value expires. Pass it to `commit` to keep it. */
    expiresAt: siblings.length === 1 ? dateOf(siblings[0]!.expiresAtMs) : undefined,
    receipt: receiptToJson(receipt),
  });
}

function printText(
  terminal: Terminal,
  name: string,
  key: string,
  options: Options,
  { siblings, context, version, receipt }: RawRead,
): void {
  const { dim } = colors(terminal, "stderr");
  const [only, second] = siblings;
  if (only !== undefined && second === undefined) {
    if (terminal.stdout.isTTY === true) {
      print(terminal, valueToText(only, visibleLines).replace(/\n$/, ""));
    } else {
      terminal.stdout.write(only.bytes);
    }
    note(terminal, dim(`${timesOf(only)}, read from ${receiptToText(receipt, "r")}`));
  } else if (siblings.length > 1) {
    const error = siblingsError(terminal, false, { key, group: options.group, siblings });
    printSiblings(error ? { ...terminal, stdout: terminal.stderr } : terminal, siblings);
    const words = ["put", name, key, "VALUE"];
    const basis = flagWords({ group: options.group, context: contextBytesToText(context) });
    note(
      terminal,
      `\nThe key has ${siblings.length} values from concurrent writes. To replace them by one:`,
    );
    note(terminal, `  ${commandToPaste(terminal, words, options, basis)}`);
    if (error !== undefined) throw error;
    return;
  }
  if (version !== undefined && only !== undefined) note(terminal, dim(`version ${version}`));
  if (context.length > 0) note(terminal, dim(`context ${contextBytesToText(context)}`));
}

function printSiblings(terminal: Terminal, siblings: RawRead["siblings"]): void {
  const { bold, dim } = colors(terminal);
  for (const [index, sibling] of siblings.entries()) {
    const head = bold(`[${index + 1}]`);
    print(terminal, `${head} ${valueToText(sibling)}  ${dim(timesOf(sibling))}`);
  }
}

function timesOf({ writtenAtMs, expiresAtMs }: RawRead["siblings"][number]): string {
  const written = `written ${time(writtenAtMs)}`;
  // An expiry may be later than any date.
  const hasDate = expiresAtMs !== undefined && !Number.isNaN(new Date(expiresAtMs).getTime());
  return hasDate ? `${written}, expires ${time(expiresAtMs)}` : written;
}

function dateOf(ms: number | undefined): string | undefined {
  return ms === undefined ? undefined : timeToText(ms);
}

function time(ms: number): string {
  return new Date(ms).toISOString().replace("T", " ");
}
