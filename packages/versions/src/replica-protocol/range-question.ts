import type { RowKey } from "@coterie/core";
import type { Era } from "../era.ts";
import type { KeyRange } from "./key-range.ts";

/** A page, and each answer of a replica, ends after about this many bytes. */
export const PAGE_BYTES_MAX = 1 << 20;

/** Asks a replica for the live rows at the start of a range. */
export interface RangeQuestion extends KeyRange {
  readonly epoch: number;
  /** The row of the group's `FIRST_KEY`. */
  readonly rowKey: RowKey;
  readonly limit: number;
  /** The coordinator's time, so that all replicas agree on what has expired. */
  readonly nowMs: number;
  readonly causalityOnly: boolean;
  /** The replica is a fallback, and answers with its hints. */
  readonly asFallback: boolean;
}

/** The rows are two arrays of blocks (`ByteWriter.block`), so threads and nodes pass them on without work for each. */
export interface RangeRows {
  readonly type: "range";
  /** For each row its key within the group, and its causality. Replicas that agree send the same bytes. */
  readonly index: Uint8Array;
  /** For each row its version set, or an empty block if that is larger than a page. Empty with `causalityOnly`. */
  readonly versions: Uint8Array;
  /** The last key that the replica has looked at. Undefined: it has reached the end of the range. */
  readonly bound: Uint8Array | undefined;
  /** How many rows it has looked at, live or not. 0 from a node of release 0.3.0. */
  readonly lookedAt: number;
  /** Rows may be missing. */
  readonly recovering: boolean;
  readonly era: Era | undefined;
}
