import { create } from "@bufbuild/protobuf";
import { EXPIRY_UNSURE } from "@coterie/quorum/internal";
import { Error_Code, ErrorSchema, type Error as Failure, type Reason } from "@coterie/wire";

export type { Failure };

/** Further fields of a failure. */
export interface FailureDetail {
  reason?: Reason;
  required?: number;
  received?: number;
  retryAfterMs?: number;
  /** 16 bytes. */
  operationId?: Uint8Array;
  /** The version of a linearizable key, if it is the reason. */
  version?: number;
  /** One replica has refused the write because of what it holds. */
  byReplica?: boolean;
  /** No retry will end the doubt, and no attempt is applied any more. */
  cannotTell?: true;
  /** Only other attempts are in doubt. */
  didNothing?: true;
  /** The write is void, and one with this floor would not be. */
  voidBelow?: number | undefined;
  /** The number that an increment has found. */
  value?: number;
  /** When that number expires, and how long that is from now. */
  expiresAtMs?: number;
  expiresInMs?: number;
}

/** Makes a failure as a message. `message` is a sentence that says what failed and what to do. */
export function failure(code: Error_Code, message: string, detail: FailureDetail = {}): Failure {
  return create(ErrorSchema, { code, message, ...detail });
}

/** Refuses a change of the ring's record that needs a stable ring. */
export const RING_CHANGING = "a ring change is in progress: wait for its end";

/** The failure of a change of the ring's record. `why` comes from the ring register. */
export function recordFailure(code: Error_Code, what: string, why: string): Failure {
  return failure(code, `${what}: ${why}`, why === RING_CHANGING ? { reason: "RING_CHANGING" } : {});
}

/** Whether an answer or a result is a failure. */
export function isFailure(answer: object): answer is Failure {
  return (answer as Partial<Failure>).$typeName === "coterie.v1.Error";
}

/** A key keeps only the highest token, so a node cannot tell which lock it came from. */
export const WHY_FENCED =
  "The lock has another holder by now, unless a different lock or consumer fences this key too. A key can obey only one lock, because the tokens of two locks have no order";

/** The answer to a request that has met a value which may have expired. Another node may know the time. */
export function expiryUnsure(): Failure {
  return failure(Error_Code.UNAVAILABLE, EXPIRY_UNSURE);
}
