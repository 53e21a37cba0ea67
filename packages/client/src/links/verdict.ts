import type { CallResult } from "@coterie/peer-session";
import { type ClientReply, Error_Code, type Error as Failure, type Reasoned } from "@coterie/wire";
import type { ErrorCode, NodeRefusal } from "../coterie-error.ts";

/** The result of one attempt. */
export type Verdict =
  | { readonly type: "done"; readonly reply: ClientReply }
  /** The attempt did nothing, and another one would have the same result. */
  | {
      readonly type: "final";
      readonly code: Exclude<ErrorCode, "OVERLOADED">;
      readonly detail: string;
      readonly refusal?: NodeRefusal;
      /** The present version of a linearizable key, if it is the reason. */
      readonly version?: number | undefined;
      /** No attempt of the operation was carried out, and none ever will be. */
      readonly endsDoubt?: true;
    }
  | {
      readonly type: "again";
      readonly code: "UNAVAILABLE" | "OVERLOADED";
      readonly detail: string;
      /** Whether a node may have carried out the attempt. */
      readonly doubt: boolean;
      /** If no other node is left to ask: the time after which a retry makes sense, in milliseconds. */
      readonly waitMs: number;
      /** The time for which other nodes are asked first, in milliseconds. */
      readonly avoidMs: number;
      readonly required?: number;
      readonly received?: number;
      /** The doubt is only about other attempts. */
      readonly didNothing?: boolean | undefined;
      readonly refusal?: NodeRefusal;
    };

export type Unfinished = Exclude<Verdict, { type: "done" }>;
export type Again = Extract<Verdict, { type: "again" }>;

/** The pause before a node is asked again that could not reach enough replicas. */
const UNAVAILABLE_WAIT_MS = 50;
/** For how long a node is asked last that could not reach enough replicas, although another one could. */
const UNAVAILABLE_AVOID_MS = 1_000;
/** For how long a node that starts or stops is asked last. */
const NOT_READY_AVOID_MS = 250;

/** The reply of a node that has not heard of the bucket's mode yet, so it did not look at the key that was meant. */
export const MODE_UNKNOWN: Again = {
  type: "again",
  code: "UNAVAILABLE",
  detail: "the node does not know yet that the bucket is linearizable",
  doubt: false,
  waitMs: UNAVAILABLE_WAIT_MS,
  avoidMs: NOT_READY_AVOID_MS,
};

/** The success of a first attempt while another copy of the write may still arrive. */
export const UNCONFIRMED: Again = {
  type: "again",
  code: "UNAVAILABLE",
  detail: "the nodes have not confirmed that a second copy of it will be ignored",
  doubt: true,
  waitMs: 0,
  avoidMs: 0,
};

/** The pause before more calls go to a session that already has too many to send. */
export const CONGESTED_WAIT_MS = 100;

/** The end of a call that has waited in the client, because the nodes had no room for it. */
export const NO_ROOM: Again = {
  type: "again",
  code: "OVERLOADED",
  detail:
    "the cluster is at its capacity, and had no room for this call in time: make fewer calls, or add nodes",
  doubt: false,
  waitMs: CONGESTED_WAIT_MS,
  avoidMs: 0,
};

/**
 * Decides what the result of a call means. `writes`: the call changes something, so after a lost answer it is in doubt.
 * `isUp`: the node answers, so a call that was not sent found too many others before it.
 */
export function judge(result: CallResult<ClientReply>, writes: boolean, isUp: boolean): Verdict {
  if (result.type === "notSent" && result.isUnsendable) {
    return { type: "final", code: "INVALID", detail: result.reason };
  }
  if (result.type !== "reply") {
    const doubt = writes && result.type === "lost";
    const isCongested = isUp && result.type === "notSent";
    const code = isCongested ? "OVERLOADED" : "UNAVAILABLE";
    const waitMs = isCongested ? CONGESTED_WAIT_MS : 0;
    return { type: "again", code, waitMs, avoidMs: 0, detail: result.reason, doubt };
  }
  const { reply } = result;
  return reply.body.case === "error"
    ? judgeFailure(reply.body.value, writes)
    : { type: "done", reply };
}

/** Decides what a refusal of a node means for the attempt. */
export function judgeFailure(failure: Failure, writes: boolean): Unfinished {
  const { message: detail, required, received } = failure;
  const refusal: NodeRefusal & Reasoned = {
    code: Error_Code[failure.code] ?? String(failure.code),
    message: detail,
    ...(failure.reason !== undefined && { reason: failure.reason }),
    ...(failure.byReplica && { byReplica: true }),
    ...(failure.cannotTell && { cannotTell: true }),
    ...(failure.voidBelow !== undefined && { voidBelow: failure.voidBelow }),
    ...(failure.builtShare !== undefined && { builtShare: failure.builtShare }),
    ...(failure.value !== undefined && { value: failure.value }),
    ...(failure.expiresAtMs !== undefined && { expiresAtMs: failure.expiresAtMs }),
    ...(failure.expiresInMs !== undefined && { expiresInMs: failure.expiresInMs }),
    ...(failure.mismatches.length > 0 && { mismatches: failure.mismatches }),
  };
  const final = { type: "final", detail, refusal } as const;
  const again = {
    type: "again",
    code: "UNAVAILABLE",
    detail,
    required,
    received,
    refusal,
    avoidMs: 0,
  } as const;
  switch (failure.code) {
    case Error_Code.UNAVAILABLE:
      // Every node waits for the same index, and none of them is at fault.
      if (failure.builtShare !== undefined) return { ...final, code: "UNAVAILABLE" };
      return {
        ...again,
        doubt: false,
        waitMs: UNAVAILABLE_WAIT_MS,
        avoidMs: UNAVAILABLE_AVOID_MS,
      };
    case Error_Code.IN_DOUBT:
      return {
        ...again,
        doubt: writes,
        didNothing: failure.didNothing,
        waitMs: UNAVAILABLE_WAIT_MS,
      };
    case Error_Code.OVERLOADED:
      return overloaded(again, failure.retryAfterMs || 100);
    case Error_Code.NOT_READY:
      return { ...again, doubt: false, waitMs: 0, avoidMs: NOT_READY_AVOID_MS };
    case Error_Code.WRONG_CLUSTER:
      return { ...final, code: "WRONG_CLUSTER" };
    case Error_Code.FORBIDDEN:
      return { ...final, code: "FORBIDDEN" };
    case Error_Code.BUCKET_EXISTS:
      return { ...final, code: "MODE_MISMATCH" };
    // A linearizable key knows its last operations, and its versions only grow. So the answer is true of all attempts.
    case Error_Code.VERSION_MISMATCH:
      return { ...final, code: "VERSION_MISMATCH", version: failure.version, endsDoubt: true };
    case Error_Code.CURSOR_EXPIRED:
      return { ...final, code: "CURSOR_EXPIRED" };
    case Error_Code.BEHIND:
      return { ...final, code: "BEHIND" };
    case Error_Code.FENCED:
      return { ...final, code: "FENCED", version: failure.version, endsDoubt: true };
    case Error_Code.OUT_OF_RANGE:
      return { ...final, code: "OUT_OF_RANGE", endsDoubt: true };
    case Error_Code.NOT_A_NUMBER:
      return { ...final, code: "NOT_A_NUMBER", endsDoubt: true };
    case Error_Code.INVALID:
    case Error_Code.BUCKET_UNKNOWN:
      return { ...final, code: "INVALID" };
    case Error_Code.UNSPECIFIED:
    case Error_Code.INTERNAL:
    case Error_Code.NOT_PRIMARY:
      break;
    default:
      // Every code of this release has its case above. A newer node may send others.
      failure.code satisfies never;
  }
  // A node that failed while it carried out the request may already have done it.
  return { ...again, doubt: writes, waitMs: UNAVAILABLE_WAIT_MS };
}

function overloaded(again: Omit<Again, "doubt" | "waitMs">, retryAfterMs: number): Again {
  const asked = { waitMs: retryAfterMs, avoidMs: retryAfterMs };
  return { ...again, ...asked, code: "OVERLOADED", doubt: false };
}
