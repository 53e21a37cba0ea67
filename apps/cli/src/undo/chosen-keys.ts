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
  /** Call it after all rows were tested. Throws `CliError` if none was chosen. Returns a warning if only some were. */
  readonly checkFound: () => string | undefined;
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
  const found = new Set<string>();
  let isAnyFound = false;
  const fits = (row: Uint8Array): boolean => {
    const { bucket, key, keyGroup } = parseRowKey(row);
    if (bucket !== name || !bytesEqual(key.subarray(0, begin.length), begin)) return false;
    if (wantedGroup && !(keyGroup && bytesEqual(keyGroup, wantedGroup))) return false;
    if (listed === undefined) return true;
    // As `coterie keys` prints them: without --group, a key in a group follows the name of the group and a tab.
    const inGroup = keyGroup && !wantedGroup ? `${Buffer.from(keyGroup)}\t` : "";
    const text = `${inGroup}${Buffer.from(key)}`;
    if (!listed.has(text)) return false;
    found.add(text);
    return true;
  };
  const isChosen = (row: Uint8Array): boolean => {
    const isIt = fits(row);
    isAnyFound ||= isIt;
    return isIt;
  };
  const checkFound = (): string | undefined => {
    const missing = [...(listed ?? [])].find((key) => !found.has(key));
    const where = `before and after the window, bucket "${name}"`;
    if (isAnyFound) {
      const count = `${countToText((listed?.size ?? 0) - found.size)} of the named keys`;
      return missing && `${where} lacks ${count}, such as ${JSON.stringify(missing)}`;
    }
    const traits = [
      ...(listed?.size === 1
        ? [JSON.stringify(missing)]
        : listed
          ? ["of those that are named"]
          : []),
      ...(group === undefined ? [] : [`in group ${JSON.stringify(group)}`]),
      ...(prefix === "" ? [] : [`that begins with ${JSON.stringify(prefix)}`]),
    ];
    if (traits.length === 0) return undefined;
    const hint = listed && group === undefined ? ", and add --group for a key in a group" : "";
    throw new CliError(
      "usage",
      `${where} has no key ${traits.join(" ")}: check the spelling${hint}`,
    );
  };
  return { isChosen, digest: hash.digest("hex"), checkFound };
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
