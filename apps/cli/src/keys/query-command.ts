import { type Command, Option } from "@commander-js/extra-typings";
import type { RawBucket } from "@coterie/client";
import { addClusterOptions } from "../shared/connection/cluster-options.ts";
import { addReadOptions, levelOf } from "../shared/connection/consistency-options.ts";
import { limitOption } from "../shared/connection/range-options.ts";
import { withExistingBucket } from "../shared/connection/with-store.ts";
import { adviceOnTypes, fieldValue } from "../shared/input/field-value.ts";
import { entryToLines, siblingsError } from "../shared/output/key-value-text.ts";
import { note, print, printJson, type Terminal } from "../shared/output/terminal.ts";
import { withProgress } from "../shared/transfer/transfer-bar.ts";
import { write } from "./listed-page.ts";

export function define(command: Command, terminal: Terminal): void {
  const own = command
    .argument("<bucket>")
    .argument("<index>")
    .argument("[values...]", "what the first fields of the index must be")
    .option("--from <value>", "the next field has this value or a higher one")
    .option("--to <value>", "the next field is below this value")
    .option("--prefix <text>", "the next field begins with it")
    .option("--reverse", "the highest values first; --from is still the lower bound")
    .addOption(limitOption())
    .addOption(
      new Option("--count", "print only the number of keys").conflicts(["reverse", "limit"]),
    );
  addClusterOptions(addReadOptions(own)).action(async (name, index, values, options) => {
    const { prefix, reverse, limit, r, timeoutMs, json } = options;
    const [from, to] = [options.from, options.to].map((word) =>
      word === undefined ? undefined : fieldValue(word),
    );
    const equals = values.map(fieldValue);
    const query = { equals, from, to, prefix, ...levelOf(options), r, timeoutMs };
    const printCount = async (bucket: RawBucket): Promise<number> => {
      const keys = await withProgress(terminal, options, (onProgress) =>
        bucket.index(index).count({ ...query, onProgress }),
      );
      // JSON: With --count:
      if (json) printJson(terminal, { keys });
      else print(terminal, `${keys}`);
      return keys;
    };
    const printEntries = async (bucket: RawBucket): Promise<number> => {
      let count = 0;
      let error: Error | undefined;
      for await (const entry of bucket.index(index).entries({ ...query, reverse })) {
        if (count++ === limit) break;
        await write(terminal, entryToLines(entry, json));
        error ??= siblingsError(terminal, json, entry);
      }
      if (error !== undefined) throw error;
      return count;
    };
    const found = await withExistingBucket(
      options,
      name,
      options.count ? printCount : printEntries,
    );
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
  ${program} query orders due held --to 1767225600000 --count`;
