// Three parts of a step grow with the number of buckets: the catalog, the cursor, and the buckets that a mark does not
// vouch for. In the compact form, the catalog takes over the lists of the other two, and a step stores only how the
// catalog has changed. The form needs format 4, so a backup with a small catalog does without it.

import { BinaryReader, BinaryWriter, WireType } from "@bufbuild/protobuf/wire";
import { BackupCursorSchema, OrdinaryProgressSchema } from "@coterie/wire";
import { joinBytes } from "../ports/directory.ts";
import type { Catalog, CatalogBucket } from "./catalog.ts";

/** How a catalog differs from the one before it. A list that it lacks is as before. */
export interface CatalogChange extends Partial<Pick<Catalog, (typeof WHOLE_LISTS)[number]>> {
  /** Each replaces the bucket of its name. */
  readonly changedBuckets: readonly CatalogBucket[];
  readonly cursorAdded: readonly string[];
  readonly cursorRemoved: readonly string[];
}

export type CatalogEntry = readonly [step: number, catalog: Catalog | CatalogChange];

const WHOLE_LISTS = ["users", "wholeUsers", "revoked", "incompleteBuckets"] as const;

/** As the only incomplete bucket of a stored mark, it stands for those of the catalog. No bucket has this name. */
export const AS_IN_CATALOG = "*";

/** Undefined if the two are the same. */
export function changeBetween(before: Catalog, after: Catalog): CatalogChange | undefined {
  const lists = WHOLE_LISTS.filter(
    (name) => JSON.stringify(before[name]) !== JSON.stringify(after[name]),
  );
  const change = {
    changedBuckets: addedTo(before.buckets, after.buckets),
    cursorAdded: addedTo(before.cursorBuckets, after.cursorBuckets),
    cursorRemoved: addedTo(after.cursorBuckets, before.cursorBuckets),
  };
  if (lists.length === 0 && Object.values(change).every(({ length }) => length === 0))
    return undefined;
  return { ...change, ...Object.fromEntries(lists.map((name) => [name, after[name]])) };
}

/** A list stays the same object while the nodes report no change, so most steps compare nothing. */
function addedTo<T>(before: readonly T[] = [], after: readonly T[] = []): T[] {
  if (before === after) return [];
  const known = new Set(before.map((each) => JSON.stringify(each)));
  return after.filter((each) => !known.has(JSON.stringify(each)));
}

/** The buckets of a whole catalog, or those that have changed. */
export function bucketsIn([, catalog]: CatalogEntry): readonly CatalogBucket[] {
  return "buckets" in catalog ? catalog.buckets : catalog.changedBuckets;
}

/** The catalog after these entries, of which the first is a whole one. */
export function catalogAfter(entries: readonly CatalogEntry[]): Catalog {
  const lastWhole = entries.findLastIndex(([, each]) => "buckets" in each);
  const [whole, ...changes] = entries.slice(lastWhole).map(([, each]) => each) as [
    Catalog,
    ...CatalogChange[],
  ];
  if (changes.length === 0) return whole;
  const buckets = new Map(whole.buckets.map((bucket) => [bucket.name, bucket]));
  const cursorBuckets = new Set(whole.cursorBuckets);
  const catalog = { ...whole };
  for (const { changedBuckets, cursorAdded, cursorRemoved, ...lists } of changes) {
    for (const bucket of changedBuckets) buckets.set(bucket.name, bucket);
    for (const each of cursorRemoved) cursorBuckets.delete(each);
    for (const each of cursorAdded) cursorBuckets.add(each);
    Object.assign(catalog, lists);
  }
  return { ...catalog, buckets: [...buckets.values()], cursorBuckets: [...cursorBuckets] };
}

const ORDINARY = BackupCursorSchema.field.ordinary.number;
const BUCKETS = OrdinaryProgressSchema.field.buckets.number;

/** Takes the definitions of the buckets out of a cursor. It works on the bytes, because it runs for each step. */
export function splitCursor(cursor: Uint8Array): { rest: Uint8Array; buckets: Uint8Array[] } {
  const outer = takeField(cursor, ORDINARY);
  const inner = takeField(joinBytes(outer.values), BUCKETS);
  return { rest: withField(outer.rest, ORDINARY, [inner.rest]), buckets: inner.values };
}

export function joinCursor(rest: Uint8Array, buckets: readonly Uint8Array[]): Uint8Array {
  const outer = takeField(rest, ORDINARY);
  return withField(outer.rest, ORDINARY, [withField(joinBytes(outer.values), BUCKETS, buckets)]);
}

function takeField(message: Uint8Array, field: number): { rest: Uint8Array; values: Uint8Array[] } {
  const [reader, rest] = [new BinaryReader(message), new BinaryWriter()];
  const values: Uint8Array[] = [];
  while (reader.pos < reader.len) {
    const [number, type] = reader.tag();
    if (number === field) values.push(reader.bytes());
    else rest.tag(number, type).raw(reader.skip(type, number));
  }
  return { rest: rest.finish(), values };
}

function withField(message: Uint8Array, field: number, values: readonly Uint8Array[]): Uint8Array {
  const writer = new BinaryWriter().raw(message);
  for (const value of values) writer.tag(field, WireType.LengthDelimited).bytes(value);
  return writer.finish();
}
