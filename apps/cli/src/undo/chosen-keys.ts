import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";
import { bytesEqual, encodeUtf8 } from "@coterie/core";
import { parseRowKey } from "@coterie/shard-engine";
import { CliError } from "../cli-error.ts";
import { countToText } from "../output/table.ts";
import { readLines } from "../transfer/read-lines.ts";

/** The flags that limit an undo to some keys. A key must fit all that are given. */
export interface KeyChoice {
  readonly prefix?: string | undefined;
  readonly group?: string | undefined;
  readonly key?: readonly string[] | undefined;
  readonly keysFrom?: string | undefined;
}

/** A list is kept in memory. A plan can be edited at any size. */
const LIST_MAX = { keys: 1_000_000, bytes: 64 << 20 };

export interface ChosenKeys {
  readonly isChosen: (row: Uint8Array) => boolean;
  /** Differs if the choice does. */
  readonly digest: string;
}

/** The chosen keys of this bucket. Throws `CliError`. */
export async function chosenKeys(
  name: string,
  { prefix = "", group, key: named, keysFrom }: KeyChoice,
): Promise<ChosenKeys> {
  const begin = encodeUtf8(prefix);
  const wantedGroup = group === undefined ? undefined : encodeUtf8(group);
  const listed = keysFrom === undefined ? named && new Set<string>() : await listIn(keysFrom);
  for (const key of named ?? []) listed?.add(key);
  const hash = createHash("sha256").update(JSON.stringify([prefix, group]));
  for (const key of listed ?? []) hash.update(`${key}\n`);
  const isChosen = (row: Uint8Array): boolean => {
    const { bucket, key, keyGroup } = parseRowKey(row);
    if (bucket !== name || !bytesEqual(key.subarray(0, begin.length), begin)) return false;
    if (wantedGroup && !(keyGroup && bytesEqual(keyGroup, wantedGroup))) return false;
    if (listed === undefined) return true;
    // As `coterie keys` prints them: without --group, a key in a group follows the name of the group and a tab.
    const inGroup = keyGroup && !wantedGroup ? `${Buffer.from(keyGroup)}\t` : "";
    return listed.has(`${inGroup}${Buffer.from(key)}`);
  };
  return { isChosen, digest: hash.digest("hex") };
}

async function listIn(file: string): Promise<Set<string>> {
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
