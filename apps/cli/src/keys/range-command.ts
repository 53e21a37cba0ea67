import { once } from "node:events";
import type { Command } from "@commander-js/extra-typings";
import type { RawEntry } from "@coterie/client";
import { CliError } from "../cli-error.ts";
import { addClusterOptions, wholeNumber } from "../shared/connection/cluster-options.ts";
import { commandToPaste } from "../shared/connection/command-to-paste.ts";
import {
  addReadOptions,
  levelOf,
  readOptionWords,
} from "../shared/connection/consistency-options.ts";
import { withExistingBucket } from "../shared/connection/with-store.ts";
import { flagWords } from "../shared/input/flag-words.ts";
import type { OptionsOf } from "../shared/input/option-types.ts";
import { JsonText, jsonLine } from "../shared/output/json-line.ts";
import { entryToLines, siblingsError } from "../shared/output/key-value-text.ts";
import { note, type Terminal } from "../shared/output/terminal.ts";
import { visible } from "../shared/output/visible.ts";
import { follow } from "./follow.ts";

const FOLLOWED_MAX = 1_000;
const LIMIT_MAX = 1_000_000_000;

function declare(command: Command) {
  const own = command
    .argument("<bucket>")
    .argument("<group>")
    .option("--from <key>", "this key and higher ones")
    .option("--to <key>", "keys below this one")
    .option("--prefix <text>", "keys that begin with it")
    .option("--after <key>", "go on after this key, the last of the page before")
    .option("--reverse", "the highest key first; --from is still the lower bound")
    .option("--limit <n>", "maximum number of keys (default: all)", wholeNumber(1, LIMIT_MAX))
    .option(
      "--follow",
      "print one page (default: 100 keys) now and after each change, until Ctrl-C",
    );
  return addClusterOptions(addReadOptions(own));
}

type Options = OptionsOf<typeof declare>;

export function define(command: Command, terminal: Terminal): void {
  declare(command).action((bucket, group, options) =>
    (options.follow ? followPage : range)(terminal, bucket, group, options),
  );
}

export const help = (program: string): string => `
Keys come in the order of their bytes. Each line has a key, a tab and the value, with control characters spelled out.
A key with siblings has a line for each, and unless they go to a terminal, the exit code is 4. Programs should use
--json: each line is then {"key","values","context"}. In a linearizable bucket, it also has the "version".

Examples:
  ${program} range messages room-1 --reverse --limit 50
  ${program} range orders alice --from 2026-01 --to 2026-04 --json`;

async function range(
  terminal: Terminal,
  name: string,
  group: string,
  options: Options,
): Promise<void> {
  const { from, to, prefix, after, reverse, limit, r, timeoutMs } = options;
  let error: CliError | undefined;
  const cutAfter = await withExistingBucket(options, name, async (bucket) => {
    const asked = { ...levelOf(options), timeoutMs, from, to, prefix, after, reverse, r };
    let last: RawEntry | undefined;
    let shown = 0;
    for await (const entry of bucket.group(group).entries(asked)) {
      if (shown++ === limit) return last;
      if (!terminal.stdout.write(entryToLines(entry, options.json)))
        await once(terminal.stdout, "drain");
      error ??= siblingsError(terminal, options.json, entry);
      last = entry;
    }
    if (shown === 0 && !options.json)
      note(terminal, `Group "${visible(group)}" has no keys in this range.`);
    return undefined;
  });
  if (error !== undefined) throw error;
  if (
    cutAfter === undefined ||
    options.json ||
    !Buffer.from(cutAfter.key).equals(cutAfter.keyBytes)
  )
    return;
  const bounds = flagWords({ reverse, from, to, prefix, limit, after: cutAfter.key });
  const flags = [...readOptionWords(options), ...bounds];
  note(
    terminal,
    `There are more:\n  ${commandToPaste(terminal, ["range", name, group], options, flags)}`,
  );
}

async function followPage(
  terminal: Terminal,
  name: string,
  group: string,
  options: Options,
): Promise<void> {
  const { from, to, prefix, after, reverse, limit, r } = options;
  if ((limit ?? 0) > FOLLOWED_MAX)
    throw new CliError("usage", `--follow watches one page, so --limit is ${FOLLOWED_MAX} at most`);
  const asked = { ...levelOf(options), from, to, prefix, after, reverse, limit, r };
  await follow(
    terminal,
    options,
    name,
    (bucket, more) => bucket.group(group).watchRange({ ...asked, ...more }),
    ({ entries, next }) => {
      const [error] = entries.flatMap(
        (entry) => siblingsError(terminal, options.json, entry) ?? [],
      );
      if (error !== undefined) throw error;
      const lines = entries.map((entry) => entryToLines(entry, options.json));
      const hasMore = next !== undefined;
      if (options.json)
        // JSON: With --follow, for each state:
        return jsonLine({
          /** The keys of the page, each in the form of its line without --follow. */
          entries: lines.map((line) => new JsonText(line.trimEnd())),
          more: hasMore,
        });
      return `${lines.join("") || "(no keys)\n"}${hasMore ? "(later keys are not watched)\n" : ""}`;
    },
  );
}
