/**
 * Why a shard has written or read nothing.
 * - `epoch`: the command and the shard have different rings. The nodes must agree before the next attempt.
 * - `notPrimary`: this node is not a primary of the partition under its ring.
 * - `storage`: the disk has failed or is full, or the data is damaged.
 * - `overloaded`: the queue is full.
 * - `invalid`: the bytes cannot be decoded, or the command makes no sense.
 * - `contextFromFuture`: the context covers writes of this process that were never made.
 * - `drift`: the timestamp would be too far ahead of this node's clock (`lww`).
 * - `siblingLimit`, `valueLimit`: the write exceeds a limit for clients.
 * - `wrongEra`: the versions may bring back what a collection round has deleted (see `Era`). As the answer to a step
 *   of a round: this node has missed an earlier round, has not answered this round's sweep, or has already answered a
 *   later one.
 * - `recovering`: a collection round must wait, because the shard recovers the partition or was restarted since it
 *   voted. A first owner also refuses writes with it while its first start is not recorded (`UnrecordedStart`).
 * - `hints`: a collection round must wait, because the shard keeps hints of the partition.
 * - `closed`: the shard is closing or has ended. `CommitResult` says which.
 */
export type RefusalReason =
  | "epoch"
  | "notPrimary"
  | "storage"
  | "overloaded"
  | "invalid"
  | "contextFromFuture"
  | "drift"
  | "siblingLimit"
  | "valueLimit"
  | "wrongEra"
  | "recovering"
  | "hints"
  | "closed";

export interface Refused {
  readonly type: "refused";
  readonly reason: RefusalReason;
  /** The cause in words, for error messages and the log. */
  readonly detail: string;
  /** The epoch of the shard's ring; 0 if it has none. */
  readonly epoch: number;
}
