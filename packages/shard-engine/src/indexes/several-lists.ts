// Values in which several fields of an index lead into lists (docs/internals/indexes.md#several-lists).
import { compareBytes, type RowKey } from "@coterie/core";
import type { IndexScan } from "../commands/index-commands.ts";
import { partitionOfRow } from "../row-format/row-key.ts";
import { entriesOf } from "../store/entries-of.ts";
import type { AnySpace, OrderedTransaction } from "../store/ordered-store.ts";
import {
  audienceOf,
  entryKey,
  keyAtPosition,
  NO_BYTES,
  type RowValue,
  UNINDEXED,
} from "./entry-format.ts";
import type { Index } from "./index-catalog.ts";

/** The values of a row that have entries. Release 0.9.0 gives none to a value with several lists. */
export function indexedValues(
  { incompleteFrom, definition }: Index,
  rowKey: RowKey,
  values: readonly RowValue[],
): readonly RowValue[] {
  if (incompleteFrom === undefined || compareBytes(rowKey, incompleteFrom) < 0) return values;
  return values.filter(({ fields }) => !fields.hasSeveralLists(definition.fields));
}

/** A row that the scan might miss, because its lists have too many combinations. `isWanted` is by partition. */
export function unindexedRow(
  transaction: OrderedTransaction<AnySpace>,
  { expiredByMs = 0 }: IndexScan,
  { id, longLists }: Index,
  isWanted: Uint8Array,
): RowKey | undefined {
  if (longLists === 0) return undefined;
  const from = entryKey(id, UNINDEXED, NO_BYTES);
  for (const { key, value } of entriesOf(
    transaction,
    "indexEntries",
    from,
    keyAtPosition(id + 1),
  )) {
    const rowKey = new Uint8Array(key.subarray(from.length));
    const isLive = audienceOf(value).expiresAtMs > expiredByMs;
    if (isLive && isWanted[partitionOfRow(rowKey, isWanted.length)]) return rowKey;
  }
  return undefined;
}
