import { once } from "node:events";
import type { Command } from "@commander-js/extra-typings";
import { addClusterOptions, wholeNumber } from "../shared/connection/cluster-options.ts";
import { addReadOptions, levelOf } from "../shared/connection/consistency-options.ts";
import { withExistingBucket } from "../shared/connection/with-store.ts";
import { adviceOnTypes, fieldValue } from "../shared/input/field-value.ts";
import { entryToLines, siblingsError } from "../shared/output/key-value-text.ts";
import { note, type Terminal } from "../shared/output/terminal.ts";

const LIMIT_MAX = 1_000_000_000;

export function define(command: Command, terminal: Terminal): void {
  const own = command
    .argument("<bucket>")
    .argument("<index>")
    .argument("[values...]", "what the first fields of the index must be")
    .option("--from <value>", "the next field has this value or a higher one")
    .option("--to <value>", "the next field is below this value")
    .option("--prefix <text>", "the next field begins with it")
    .option("--reverse", "the highest values first; --from is still the lower bound")
    .option("--limit <n>", "maximum number of keys (default: all)", wholeNumber(1, LIMIT_MAX));
  addClusterOptions(addReadOptions(own)).action(async (name, index, values, options) => {
    const { prefix, reverse, limit, r, timeoutMs, json } = options;
    const [from, to] = [options.from, options.to].map((word) =>
      word === undefined ? undefined : fieldValue(word),
    );
    const query = { equals: values.map(fieldValue), from, to, prefix, reverse };
    const found = await withExistingBucket(options, name, async (bucket) => {
      const entries = bucket.index(index).entries({ ...query, ...levelOf(options), r, timeoutMs });
      let count = 0;
      let error: Error | undefined;
      for await (const entry of entries) {
        if (count++ === limit) break;
        if (!terminal.stdout.write(entryToLines(entry, json))) await once(terminal.stdout, "drain");
        error ??= siblingsError(terminal, json, entry);
      }
      if (error !== undefined) throw error;
      return count;
    });
    if (json) return;
    const advice = adviceOnTypes([...values, options.from, options.to], "'") ?? "";
    if (found === 0) note(terminal, `No value matches. ${advice}`.trimEnd());
    if (found > (limit ?? found)) note(terminal, "There are more: raise --limit, or leave it out.");
  });
}

export const help = (program: string): string => `
Keys come in the order of the index, in lines like those of "range". A key in a group follows the name of that group and
a tab, or its line has "group". A number, true and false stand for themselves, and any other word is text. For text that
looks like a number, add double quotes: '"10115"'.

Examples:
  ${program} query languages byName --prefix Germ
  ${program} query orders byEmail ada@example.org --reverse --limit 20
  ${program} query orders due held --to 1767225600000 --json`;
