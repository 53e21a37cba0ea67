import { createReadStream } from "node:fs";
import { CliError } from "../cli-error.ts";
import { readLines } from "../shared/input/read-lines.ts";
import { countToText } from "../shared/output/table.ts";

/** A list is kept in memory. A plan can be edited at any size. */
const LIST_MAX = { keys: 1_000_000, bytes: 64 << 20 };

/** The keys in the file of `--keys-from`. Throws `CliError`. */
export async function readKeyList(file: string): Promise<Set<string>> {
  const keys = new Set<string>();
  for await (const line of readLines(createReadStream(file), { offset: 0, number: 1 })) {
    const { text, number, nextOffset } = line;
    if (text === undefined || text.includes("\0"))
      throw new CliError(
        "usage",
        `line ${number} of ${file} is no key: save the file as UTF-8, with one key in each line`,
      );
    if (number > LIST_MAX.keys || nextOffset > LIST_MAX.bytes) {
      const most = `${countToText(LIST_MAX.keys)} keys or ${LIST_MAX.bytes >> 20} MiB`;
      throw new CliError(
        "usage",
        `${file} has more than ${most}: split it, or filter the file of --save-plan`,
      );
    }
    keys.add(number === 1 ? text.replace(/^\uFEFF/, "") : text);
  }
  keys.delete("");
  if (keys.size === 0) throw new CliError("usage", `${file} has no keys`);
  return keys;
}
