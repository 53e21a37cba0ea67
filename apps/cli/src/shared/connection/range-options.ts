// The options with which commands select keys, and read them in pages.
import { type Command, Option } from "@commander-js/extra-typings";
import type { EntriesOptions } from "@coterie/client";
import { CliError } from "../../cli-error.ts";
import { notEmpty } from "../input/not-empty.ts";
import { type OptionsOf, sharedOptions } from "../input/option-types.ts";
import { addClusterOptions, wholeNumber } from "./cluster-options.ts";

const LIMIT_MAX = 1_000_000_000;
const PAGE_TIMEOUT_MS = 30_000;

/** An empty prefix is refused: with a variable that is not set, it would select the groups of all tenants. */
export function groupPrefixOption(): Option<"--group-prefix <text>", undefined, undefined, string> {
  return new Option("--group-prefix <text>", "only the keys of the groups that begin with it")
    .argParser(notEmpty)
    .conflicts("group");
}

/** The SDK refuses a `groupPrefix` that is undefined. */
export function groupsOf({ groupPrefix }: { readonly groupPrefix?: string | undefined }): {
  readonly groupPrefix?: string;
} {
  return groupPrefix === undefined ? {} : { groupPrefix };
}

export function limitOption(things = "keys"): Option<"--limit <n>", undefined, undefined, number> {
  return new Option("--limit <n>", `maximum number of ${things} (default: all)`).argParser(
    wholeNumber(1, LIMIT_MAX),
  );
}

export const addBoundOptions = sharedOptions((command: Command) =>
  command
    .option("--from <key>", "this key and higher ones")
    .option("--to <key>", "keys below this one")
    .option("--prefix <text>", "keys that begin with it")
    .addOption(groupPrefixOption()),
);

export const addRangeOptions = sharedOptions((command: Command) =>
  addBoundOptions(command)
    .option("--after <key>", "go on after this key, the last of the page before")
    .addOption(
      new Option(
        "--after-group <name>",
        "group of that key, in the listing of a whole bucket",
      ).conflicts("group"),
    )
    .option("--reverse", "the highest key first; --from is still the lower bound")
    .addOption(limitOption()),
);

/** For a command that reads any number of pages, and so has no deadline as a whole. */
export const addPagedClusterOptions = sharedOptions((command: Command) =>
  addClusterOptions(command, PAGE_TIMEOUT_MS, "deadline of each page in milliseconds"),
);

type RangeOptions = OptionsOf<typeof addRangeOptions>;

/** The same names are options of the SDK. Throws `CliError`. */
export function rangeOf(options: RangeOptions) {
  const { reverse, from, to, prefix, groupPrefix, limit, after, afterGroup } = options;
  if (afterGroup !== undefined && after === undefined)
    throw new CliError("usage", "--after-group is the group of the key in --after: give both");
  if (after !== undefined && afterGroup === undefined && groupPrefix !== undefined)
    throw new CliError(
      "usage",
      "--group-prefix selects keys in groups, so --after needs the group of that key in --after-group",
    );
  return {
    reverse,
    from,
    to,
    prefix,
    ...groupsOf(options),
    limit,
    after,
    afterGroup,
  } satisfies EntriesOptions;
}
