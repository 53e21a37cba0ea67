import type { Command } from "@commander-js/extra-typings";
import { CliError } from "../cli-error.ts";
import { addClusterOptions } from "../shared/connection/cluster-options.ts";
import { addReadOptions, levelOf } from "../shared/connection/consistency-options.ts";
import { inGroup } from "../shared/connection/group-option.ts";
import { addRangeOptions, rangeOf } from "../shared/connection/range-options.ts";
import { withExistingBucket } from "../shared/connection/with-store.ts";
import { notEmpty } from "../shared/input/not-empty.ts";
import type { OptionsOf } from "../shared/input/option-types.ts";
import { JsonText, jsonLine } from "../shared/output/json-line.ts";
import { entryToLines, siblingsError } from "../shared/output/key-value-text.ts";
import { note, type Terminal } from "../shared/output/terminal.ts";
import { visible } from "../shared/output/visible.ts";
import { follow } from "./follow.ts";
import { noteNextPage, showPage, write } from "./listed-page.ts";

const FOLLOWED_MAX = 1_000;

function declare(command: Command) {
  const own = addRangeOptions(
    command.argument("<bucket>").argument("[group]", "(default: the whole bucket)", notEmpty),
  ).option(
    "--follow",
    "print one page of a group (default: 100 keys) now and after each change, until Ctrl-C",
  );
  return addClusterOptions(addReadOptions(own));
}

type Options = OptionsOf<typeof declare>;

export function define(command: Command, terminal: Terminal): void {
  declare(command).action((bucket, group, options) => {
    if (group !== undefined && (options.groupPrefix ?? options.afterGroup) !== undefined)
      throw new CliError(
        "usage",
        "--group-prefix and --after-group are for a whole bucket: leave out the group",
      );
    if (!options.follow) return range(terminal, bucket, group, options);
    if (group !== undefined) return followPage(terminal, bucket, group, options);
    throw new CliError("usage", '--follow needs a group. For a whole bucket, use "feed follow"');
  });
}

export const help = (program: string): string => `
Keys come in the order of "keys". Each line has a key, a tab and the value, with control characters spelled out. In a
whole bucket, a key in a group follows the name of that group and a tab, or its line has "group".
A key with siblings has a line for each, and unless they go to a terminal, the exit code is 4. Programs should use
--json: each line is then {"key","values","context"}. In a linearizable bucket, it also has the "version".

Examples:
  ${program} range messages room-1 --reverse --limit 50
  ${program} range orders alice --from 2026-01 --to 2026-04 --json
  ${program} range users --prefix user:`;

async function range(
  terminal: Terminal,
  name: string,
  group: string | undefined,
  options: Options,
): Promise<void> {
  const { r, timeoutMs, json } = options;
  const range = rangeOf(options);
  let error: CliError | undefined;
  let isEmpty = true;
  const last = await withExistingBucket(options, name, (bucket) =>
    showPage(
      range.limit,
      (limit) =>
        inGroup(bucket, group).entries({ ...levelOf(options), ...range, timeoutMs, r, limit }),
      async (entry) => {
        await write(terminal, entryToLines(entry, json));
        error ??= siblingsError(terminal, json, entry);
        isEmpty = false;
      },
    ),
  );
  if (error !== undefined) throw error;
  const place = group === undefined ? `Bucket "${name}"` : `Group "${visible(group)}"`;
  if (isEmpty && !json) note(terminal, `${place} has no keys in this range.`);
  if (last === undefined) return;
  const words = group === undefined ? ["range", name] : ["range", name, group];
  const end = { after: last.keyBytes, afterGroup: last.groupBytes };
  noteNextPage(terminal, words, options, range, end);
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
