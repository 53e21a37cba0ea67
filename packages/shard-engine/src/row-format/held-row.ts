import type { RowKey } from "@coterie/core";
import type { OrderedTransaction } from "../store/ordered-store.ts";
import { decodeFoundRow, decodeRow, HINT_N, type StoredRow } from "./row-codec.ts";

/** What the store has for a row's key. A damaged row counts as absent and incomplete. */
export interface HeldRow {
  readonly state: "absent" | "held" | "damaged";
  /** Undefined unless the row is held. */
  readonly stored: StoredRow | undefined;
  /** Size of the stored value, even if it is damaged. */
  readonly valueBytes: number;
}

const ABSENT: HeldRow = { state: "absent", stored: undefined, valueBytes: 0 };

export function getRow(
  transaction: OrderedTransaction,
  rowKey: RowKey,
  space: "rows" | "linearizableKeys" = "rows",
): HeldRow {
  const value = transaction.get(space, rowKey);
  return value === undefined ? ABSENT : heldRow(value, decodeRow(rowKey, value));
}

/** Like `getRow` for a value that is at hand, but checks the key as well. */
export function foundRow(rowKey: RowKey, value: Uint8Array | undefined): HeldRow {
  return value === undefined ? ABSENT : heldRow(value, decodeFoundRow(rowKey, value));
}

function heldRow(value: Uint8Array, decoded: StoredRow | undefined): HeldRow {
  const stored = decoded?.n === HINT_N ? undefined : decoded;
  return { state: stored === undefined ? "damaged" : "held", stored, valueBytes: value.length };
}
