import type { Token } from "@coterie/core";
import type { Item } from "./exchange-message.ts";

/** Asks for a part of a leaf that is too large to be read at once. Absent bounds are those of the leaf. */
export interface SliceRequest {
  readonly from?: Uint8Array | undefined;
  /** Exclusive. */
  readonly to?: Uint8Array | undefined;
  /** The sum of the asker's items between these bounds. */
  readonly sum?: Token | undefined;
}

/** As many of the requested items as a replica reads at once. */
export interface Slice {
  /** Keys ascend. */
  readonly items: readonly Item[];
  /** The first key that was not read. Absent if the request is answered to its end. */
  readonly next?: Uint8Array | undefined;
  /** The items have the asker's sum, and are left out. */
  readonly same?: boolean;
  /** The replica may lack rows of the partition. */
  readonly recovering?: boolean;
}
