import { type KeyRange, rangeAfter, rangeWithPrefix } from "@coterie/shard-engine";
import type { GetRangeRequest, KeyCount, RangeEntry } from "@coterie/wire";

export const PAGE_ENTRIES = { usual: 100, max: 1_000 };
const BOUNDS = ["from", "to", "prefix", "after"] as const;
type Bounds = Pick<GetRangeRequest, (typeof BOUNDS)[number] | "reverse">;

/** Says what is wrong with the limit or the bounds of a range. Undefined if nothing is. */
export function whyInvalidRange(
  request: Bounds & Pick<GetRangeRequest, "limit">,
  keyBytesMax: number,
): string | undefined {
  const { limit = PAGE_ENTRIES.usual } = request;
  const why = whyInvalidLimit(limit);
  if (why !== undefined) return why;
  const long = BOUNDS.find((name) => request[name].length > keyBytesMax);
  if (long !== undefined)
    return `"${long}" has ${request[long].length} bytes, and a key has at most ${keyBytesMax}`;
  return undefined;
}

export function whyInvalidLimit(limit: number): string | undefined {
  if (limit >= 1 && limit <= PAGE_ENTRIES.max) return undefined;
  return `a page has a limit of 1 to ${PAGE_ENTRIES.max} entries, not ${limit}`;
}

/** The keys that are within all bounds of a request. */
export function rangeOf({ from, to, reverse, prefix, after }: Bounds): KeyRange {
  const range = rangeWithPrefix({ from, to, reverse }, prefix);
  return after.length === 0 ? range : rangeAfter(range, after);
}

/** The answer to `count_only`. A key that is too large stays, because only its reader learns its size. */
export function counted(entries: readonly RangeEntry[]): {
  entries: RangeEntry[];
  count: KeyCount;
} {
  const count: KeyCount = { $typeName: "coterie.v1.KeyCount", keys: 0, bytes: 0 };
  for (const { key, siblings, tooLarge } of entries) {
    if (tooLarge) continue;
    count.keys++;
    count.bytes += siblings.reduce((sum, { value }) => sum + value.length, key.length);
  }
  return { entries: entries.filter(({ tooLarge }) => tooLarge), count };
}
