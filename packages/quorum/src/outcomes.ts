import type { Era, HlcTimestamp, Minted } from "@coterie/versions";
import type { Receipt } from "./receipt.ts";
import type { ReplicaRefusalReason } from "./replica-failure.ts";

/**
 * Why nothing was done. `unreachable`: too few replicas can answer. `deadline`: there was not enough time. The others
 * are refusals of this node (`ReplicaRefusalReason`). Another coordinator may succeed.
 */
export type FailureReason =
  "unreachable" | "deadline" | Exclude<ReplicaRefusalReason, RequestFault>;

/** Refusals that are the fault of the request. It makes no sense to ask another coordinator. */
export type RequestFault = "contextFromFuture" | "siblingLimit" | "valueLimit" | "invalid";

/** A request that has failed. For a write: no replica has the write, and none will get it. */
export interface Failed {
  readonly type: "failed";
  readonly reason: FailureReason;
  readonly required: number;
  readonly received: number;
  /** A sentence for people. */
  readonly detail: string;
}

/** A request that can never succeed in this form. Nothing was sent. */
export interface Invalid {
  readonly type: "invalid";
  /** A sentence for people. */
  readonly detail: string;
  /** This node's replica has refused the write. Another one, with another row, may have taken an earlier attempt. */
  readonly byReplica?: true;
}

/**
 * What a write has changed, as far as its coordinator knows. `unchanged`: an earlier attempt of the operation was
 * carried out. `superseded`: an earlier attempt was carried out, and its value has since been deleted or replaced, or
 * has expired. In `lww` also: another write began later and has won already.
 */
type WriteEffect = "written" | "unchanged" | "superseded";

/** The outcome of a write whose row is on W disks. */
export function confirmedOutcome(
  minted: Omit<Minted, "dot" | "recovering">,
  receipt: Receipt,
): WriteOutcome {
  const { encodedContext, follows, timestamp, versions } = minted;
  const updates = minted.updates?.map((each): WriteOutcome => {
    if (each.type === "minted") return confirmedOutcome({ versions, ...each }, receipt);
    const { reason, detail } = each;
    return isRequestFault(reason)
      ? { type: "invalid", detail, byReplica: true }
      : {
          type: "failed",
          reason,
          required: receipt.required,
          received: 0,
          detail: `not written: ${detail}`,
        };
  });
  const effect = effectOf(minted);
  return {
    type: "ok",
    encodedContext,
    follows,
    timestamp,
    effect,
    receipt,
    rowBytes: versions.length,
    versions,
    updates,
  };
}

function effectOf(minted: Pick<Minted, "wasStoredBefore" | "superseded">): WriteEffect {
  if (minted.superseded) return "superseded";
  return minted.wasStoredBefore ? "unchanged" : "written";
}

/** The outcome of a put, a delete or an update. `inDoubt` is not a failure: some replica may have the write. */
export type WriteOutcome =
  | {
      readonly type: "ok";
      /** Covers the request's context and this write, and nothing else. Encoded. */
      readonly encodedContext: Uint8Array;
      /** Ids of operations that the client has seen, and that may arrive again under other dots. */
      readonly follows: readonly string[];
      readonly timestamp: HlcTimestamp;
      readonly effect: WriteEffect;
      readonly receipt: Receipt;
      /** The size of the version set that went to each replica. */
      readonly rowBytes?: number;
      /** That version set, encoded. */
      readonly versions?: Uint8Array;
      /** For a request with `furtherUpdates`: the outcome of each update, that of the request itself first. */
      readonly updates?: readonly WriteOutcome[] | undefined;
    }
  | Failed
  | {
      /** Fewer than W replicas confirmed the write, and some replica may have it. */
      readonly type: "inDoubt";
      readonly required: number;
      readonly received: number;
      /** A retry with this id is safe, because it is the same write. */
      readonly operationId: string;
      readonly detail: string;
    }
  | Invalid;

/** The outcome of a get. */
export type GetOutcome =
  | {
      readonly type: "ok";
      /** The merged version set of the replicas, encoded. It includes tombstones and expired versions. */
      readonly versions: Uint8Array;
      /** The era in which they were read. Whoever writes them anywhere must name it. Undefined: the first. */
      readonly era?: Era | undefined;
      readonly receipt: Receipt;
    }
  | Failed
  | Invalid;

/** Which refusals are a `RequestFault`. */
const IS_REQUEST_FAULT: {
  readonly [Reason in ReplicaRefusalReason]: Reason extends RequestFault ? true : false;
} = {
  epoch: false,
  notPrimary: false,
  storage: false,
  overloaded: false,
  invalid: true,
  contextFromFuture: true,
  drift: false,
  siblingLimit: true,
  valueLimit: true,
  wrongEra: false,
  recovering: false,
  hints: false,
  closed: false,
  bucket: false,
  clock: false,
};

/** Whether a refusal is the fault of the request. */
export function isRequestFault(reason: ReplicaRefusalReason): reason is RequestFault {
  return IS_REQUEST_FAULT[reason];
}
