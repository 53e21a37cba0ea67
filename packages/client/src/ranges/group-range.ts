import { bytesEqual } from "@coterie/core";
import type { Sender } from "../attempts/call.ts";
import { NOTHING } from "../attempts/key-fields.ts";
import { CoterieError } from "../coterie-error.ts";
import { LIMITS, rangeFields } from "../messages/range-messages.ts";
import type { ReadOptions } from "../options/call-options.ts";
import { checkBound } from "../options/option-checks.ts";
import type { ListOptions } from "../values/shown.ts";
import { type KeyRange, type ListingStart, prefixBytes } from "./key-range.ts";
import { type KeyWithRead, readPage, type ScanParts } from "./pages.ts";
import { type Cursor, decodeCursor, encodeCursor, HELD_BOUNDS } from "./range-cursor.ts";

/** Options of `range`. The bounds only narrow one another. */
export interface RangeOptions
  extends Omit<ReadOptions, "monotonic" | "bookmark" | "ifBehind">,
    KeyRange,
    ListingStart,
    ListOptions {
  /** `next` of the page before, from the same bucket, group and direction. It keeps the bounds of that page. */
  readonly cursor?: string | undefined;
  /** The highest key comes first. */
  readonly reverse?: boolean | undefined;
  /** The highest number of entries: 1 to 1,000. Default 100. */
  readonly limit?: number | undefined;
  /** The page may end before `limit` once its values have this many bytes, or a few MiB more. Default: never. */
  readonly bytesMax?: number | undefined;
}

/** What only the `range` of a raw bucket takes. */
export interface RawRangeOptions {
  /** The nodes need not send values. The siblings of an entry may then be empty, and without their times. */
  readonly keysOnly?: boolean | undefined;
}

/** Keys in order. */
export interface RangePage<Entry> {
  readonly entries: Entry[];
  /** Pass it as `cursor` to read on. It is safe in a URL. Undefined: the range ends here. */
  readonly next: string | undefined;
}

/** No group has this name, so a cursor of a whole bucket fits no group. */
const NO_GROUP = new Uint8Array(0);

/**
 * Reads one page. A node may answer with fewer entries, so this asks on until it has the limit or the end. A watch
 * passes its `sender`.
 */
export async function readRange(
  parts: ScanParts,
  options: RangeOptions & Pick<ReadOptions, "bookmark"> & RawRangeOptions,
  sender?: Sender,
): Promise<RangePage<KeyWithRead>> {
  const { bucket, group, view } = parts;
  const { limit = LIMITS.usual, bytesMax = Number.POSITIVE_INFINITY, cursor, reverse } = options;
  if (group === undefined && (sender !== undefined || options.bookmark !== undefined)) {
    const what = sender === undefined ? "a range with a bookmark" : "watchRange";
    throw new CoterieError("INVALID", `${what} needs a group: use bucket.group(name)`);
  }
  checkBound("bytesMax", bytesMax, 1);
  const scope = { clusterId: view.topology.clusterId, bucket, group: group ?? NO_GROUP, reverse };
  const start = cursor === undefined ? undefined : decodeCursor(cursor, scope);
  const bounded = { ...options, ...heldBounds(start, options) };
  let next = start?.after;
  const entries: KeyWithRead[] = [];
  do {
    const asked = entries.length === 0 ? bounded : { ...bounded, limit: limit - entries.length };
    const page = await readPage(parts, asked, next, sender);
    entries.push(...page.entries);
    ({ next } = page);
  } while (next !== undefined && entries.length < limit && bytesIn(entries) < bytesMax);
  return { entries, next: next && encodeCursor({ after: next, bounds: boundsOf(bounded) }, scope) };
}

/** By `HELD_BOUNDS`. */
function boundsOf(range: KeyRange): Uint8Array[] {
  const groupPrefix = range.groupPrefix === undefined ? NOTHING : prefixBytes(range.groupPrefix);
  const fields = { groupPrefix, ...rangeFields(range) };
  return HELD_BOUNDS.map((name) => fields[name]);
}

/**
 * The bounds of the page that has returned the cursor. A call may repeat them or add one. It may not change one,
 * because the cursor of one tenant must neither show nor hide the keys of another.
 */
function heldBounds(cursor: Cursor | undefined, range: KeyRange): KeyRange {
  const given = boundsOf(range);
  const held: Record<string, Uint8Array> = {};
  for (const [at, name] of HELD_BOUNDS.entries()) {
    const bound = cursor?.bounds?.[at];
    if (!bound?.length) continue;
    if (range[name] !== undefined && !bytesEqual(given[at]!, bound))
      throw new CoterieError(
        "INVALID",
        `the cursor is from a page with another "${name}": repeat the bounds of that page, or leave them out`,
      );
    held[name] = bound;
  }
  return held;
}

function bytesIn(entries: readonly KeyWithRead[]): number {
  const values = entries.flatMap(({ read }) => read.siblings);
  return values.reduce((sum, { bytes }) => sum + bytes.length, 0);
}
