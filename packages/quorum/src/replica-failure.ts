import type { RefusalReason, Refused } from "@coterie/versions";

/**
 * Why a replica has written or read nothing. Most reasons are those of its shard. Two are of the node itself:
 * - `bucket`: it does not know the bucket.
 * - `clock`: its clock is wrong, and timestamps decide the write: in `lww`, and for a register.
 */
export type ReplicaRefusalReason = RefusalReason | "bucket" | "clock";

/** The refusal of a replica, by its shard or by the node itself. */
export interface ReplicaRefused extends Omit<Refused, "reason"> {
  readonly reason: ReplicaRefusalReason;
}

/** A replica has not answered. `reason` is a sentence here, and not a code as in a refusal: see `detailOf`. */
export type Unanswered =
  /** The request has certainly not left this process. */
  | { readonly type: "notSent"; readonly reason: string }
  /** There was no reply, so the request may have been carried out. */
  | { readonly type: "lost"; readonly reason: string };

/** Why a replica has not done what it was asked for. */
export type ReplicaFailure = ReplicaRefused | Unanswered;

/** The sentence that says why a replica has not done what it was asked for. */
export function detailOf(failure: ReplicaFailure): string {
  return failure.type === "refused" ? failure.detail : failure.reason;
}
