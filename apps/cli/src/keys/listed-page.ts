// What `keys`, `range` and `groups` print in the same way.
import { isUtf8 } from "node:buffer";
import { once } from "node:events";
import type { ClusterOptions } from "../shared/connection/cluster-options.ts";
import { commandToPaste } from "../shared/connection/command-to-paste.ts";
import {
  type ConsistencyOptions,
  readOptionWords,
} from "../shared/connection/consistency-options.ts";
import { flagWords } from "../shared/input/flag-words.ts";
import { note, print, type Terminal } from "../shared/output/terminal.ts";
import { printable, visible } from "../shared/output/visible.ts";

const LINE_END = Buffer.from("\n");
const TAB = Buffer.from("\t");

/** Escapes a text as `print` does, and waits while the reader of stdout is behind. Bytes stay as they are. */
export async function write({ stdout }: Terminal, output: string | Uint8Array): Promise<void> {
  if (!stdout.write(typeof output === "string" ? printable(output) : output))
    await once(stdout, "drain");
}

/** Programs get the bytes of the names. People get text without characters that control the terminal. */
export async function printNames(terminal: Terminal, names: readonly Uint8Array[]): Promise<void> {
  if (terminal.stdout.isTTY === true)
    return print(terminal, names.map((name) => visible(textOf(name))).join("\t"));
  const parts = names.flatMap((name, at) => [name, at < names.length - 1 ? TAB : LINE_END]);
  return write(terminal, Buffer.concat(parts));
}

/**
 * Shows the command that prints the next page. `last` has the names at which this page ends, by their options. There is
 * no such command if one of them is not text.
 */
export function noteNextPage(
  terminal: Terminal,
  words: readonly string[],
  options: ClusterOptions & ConsistencyOptions,
  range: Parameters<typeof flagWords>[0],
  last: { readonly after: Uint8Array; readonly afterGroup?: Uint8Array | undefined },
): void {
  const { after, afterGroup } = last;
  if (options.json || !isUtf8(after) || (afterGroup && !isUtf8(afterGroup))) return;
  const next = { ...range, after: textOf(after), afterGroup: afterGroup && textOf(afterGroup) };
  const flags = [...readOptionWords(options), ...flagWords(next)];
  note(terminal, `There are more:\n  ${commandToPaste(terminal, words, options, flags)}`);
}

/** Passes up to `limit` items to `show`. Returns the last one if more follow. `list` gets the number to ask for. */
export async function showPage<Item>(
  limit: number | undefined,
  list: (limit: number | undefined) => AsyncIterable<Item>,
  show: (item: Item) => Promise<void>,
): Promise<Item | undefined> {
  let last: Item | undefined;
  let shown = 0;
  for await (const item of list(limit && limit + 1)) {
    if (shown++ === limit) return last;
    await show(item);
    last = item;
  }
  return undefined;
}

function textOf(name: Uint8Array): string {
  return Buffer.from(name).toString();
}
