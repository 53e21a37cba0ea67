import type { NodeId } from "@coterie/core";
import type { RingRecord } from "@coterie/hash-ring";
import type { ChangeVerdict } from "./change-orders.ts";

/** The result of an attempt to replace the ring record. */
export type ReplaceOutcome =
  /** The new record is chosen, and this node serves under it or a later one. */
  | { readonly type: "done"; readonly record: RingRecord }
  /** `decide` refused to change the present record, with this sentence. */
  | { readonly type: "refused"; readonly reason: string }
  /** Nothing was written, because too few owners answered or the deadline passed. */
  | { readonly type: "failed"; readonly reason: string }
  /** The record may be written, now or later. Read the ring again to find out. */
  | { readonly type: "inDoubt"; readonly reason: string };

/** The newest ring record. `failed`: too few owners answered in time. */
export type NewestRecord =
  | { readonly type: "ok"; readonly record: RingRecord }
  | { readonly type: "failed"; readonly reason: string };

/** The port to the register that holds the ring record. Its promises never reject. */
export interface RingRegister {
  /** Reads the record from a majority of the owners. This node then serves under it, or under a later one. */
  readonly newestRecord: () => Promise<NewestRecord>;
  /**
   * Replaces the newest record with the one that `decide` makes of it, in one atomic step. `decide` must be pure,
   * because it may be called several times.
   */
  readonly replaceRecord: (
    decide: (record: RingRecord) => ChangeVerdict,
  ) => Promise<ReplaceOutcome>;
  /**
   * Lets the owners decide on the ring without `gone`, when a majority will never answer again. The ring stays the
   * same. Refused while a majority answers, unless a change waits only for lost owners to know of its last step. Also
   * refused while an owner that is not named is silent.
   */
  readonly force: (gone: readonly NodeId[]) => Promise<ReplaceOutcome>;
}
