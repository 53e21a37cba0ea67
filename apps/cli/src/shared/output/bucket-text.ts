import type { BucketInfo } from "@coterie/client";
import { nodesInWords } from "@coterie/core";
import type { IndexState } from "@coterie/wire";
import { type Bucket, BucketMode, Encoding } from "@coterie/wire";
import { countToText, quantityToText } from "./table.ts";
import { visible } from "./visible.ts";

export const modes = {
  siblings: BucketMode.SIBLINGS,
  lww: BucketMode.LWW,
  linearizable: BucketMode.LINEARIZABLE,
  types: BucketMode.TYPES,
} as const;
export type ModeName = keyof typeof modes;

/** A bucket for scripts. It has all that the SDK tells of a bucket. */
export function bucketToJson(bucket: Bucket) {
  const { name, n, r, w, rMin, wMin, feedKeepMs, home } = bucket;
  const [mode, ttlMs] = [modeToText(bucket.mode), bucket.ttlMs || undefined];
  const named = bucket.indexes.map((index) => [index.name, index.fields] as const);
  const indexes = named.length === 0 ? undefined : Object.fromEntries(named);
  const json = { name, n, r, w, rMin, wMin, mode, ttlMs, feedKeepMs, home, indexes };
  return json satisfies Record<keyof BucketInfo, unknown>;
}

export function indexToText(
  { name, fields }: { readonly name: string; readonly fields: readonly string[] },
  state?: IndexState,
): string {
  const what = `index ${name} on ${visible(fields.join(", "))}`;
  if (state === undefined) return what;
  const { ready, builtShare, building, unheard, entries } = state;
  const facts = [
    ready ? "ready" : "not ready",
    ready &&
      building.length === 0 &&
      `${countToText(entries)} ${entries === 1 ? "entry" : "entries"}`,
    building.length > 0 &&
      `${Math.floor(100 * builtShare)} % built, and ${nodesInWords(building)} still at work`,
    unheard.length > 0 && `no answer from ${nodesInWords(unheard)}`,
  ];
  return `${what}: ${facts.filter(Boolean).join("; ")}`;
}

/** What is probably not as the owner of an index wants it. `keys` is the number of keys in its bucket. */
export function indexWarnings(bucket: string, state: IndexState, keys = 0): string[] {
  const { name, ready, building, entries, longLists } = state;
  const isEmpty = ready && building.length === 0 && entries === 0;
  return [
    isEmpty &&
      keys > 0 &&
      `warning: no value has an entry in index ${name}, so its queries find nothing. "coterie explain ${bucket} KEY" says why a key has none`,
    longLists > 0 &&
      `warning: index ${name} has ${quantityToText(longLists, "key")} with a list of more than 256 items, or with two different lists in its fields. A write of such a key is refused unless it leaves one list of 256 items at most`,
  ].filter((each) => each !== false);
}

export function modeToText(mode: BucketMode): ModeName {
  const known = Object.entries(modes).find(([, wire]) => wire === mode);
  return (known?.[0] as ModeName | undefined) ?? "siblings";
}

export function encodingToText(encoding: Encoding): string {
  switch (encoding) {
    case Encoding.UTF8:
      return "text";
    case Encoding.JSON:
      return "json";
    default:
      return "bytes";
  }
}
