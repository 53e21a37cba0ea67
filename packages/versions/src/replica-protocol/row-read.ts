import type { Era } from "../era.ts";

/** What a replica answers to the read of one row. */
export interface RowRead {
  readonly type: "row";
  /** The version set or its causality, whichever was asked for. Undefined if there is no such row. */
  readonly versions: Uint8Array | undefined;
  /** The row may be incomplete, so this reply does not count for R. */
  readonly recovering: boolean;
  readonly epoch: number;
  /** The era of the row's partition here. Undefined: the first. */
  readonly era?: Era | undefined;
}
