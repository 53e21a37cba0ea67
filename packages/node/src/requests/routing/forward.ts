// Whom a node asks to coordinate a request for a key of which it is no primary: the primaries, then the fallbacks.
import type { NodeId } from "@coterie/core";
import { Error_Code } from "@coterie/wire";
import {
  askCoordinators,
  type ForwardingParts,
} from "../../cluster/forwarding/ask-coordinators.ts";
import { type Failure, failure } from "../../local/wire/failure.ts";
import { type AnswerOf, isWrite, type RequestKind } from "../../local/wire/request-kinds.ts";
import type { RoutedRequest } from "../key-request.ts";
import { afterAttempts } from "./routed-request.ts";

export interface Forwarded<Kind extends RequestKind> {
  readonly answer: AnswerOf<Kind> | Failure;
  /** An attempt got no answer, and may have been executed. */
  readonly isInDoubt: boolean;
}

/** Whether a refusal holds for one node only. `NOT_PRIMARY` means that the two nodes have different rings. */
const IS_OF_ONE_NODE: Readonly<Record<Error_Code, boolean>> = {
  [Error_Code.UNSPECIFIED]: false,
  [Error_Code.INVALID]: false,
  [Error_Code.UNAVAILABLE]: true,
  [Error_Code.IN_DOUBT]: false,
  [Error_Code.OVERLOADED]: true,
  [Error_Code.BUCKET_EXISTS]: false,
  [Error_Code.BUCKET_UNKNOWN]: false,
  [Error_Code.NOT_READY]: true,
  [Error_Code.WRONG_CLUSTER]: false,
  [Error_Code.INTERNAL]: false,
  [Error_Code.NOT_PRIMARY]: true,
  [Error_Code.VERSION_MISMATCH]: false,
  [Error_Code.FENCED]: false,
  [Error_Code.OUT_OF_RANGE]: false,
  [Error_Code.NOT_A_NUMBER]: false,
  [Error_Code.BEHIND]: false,
  [Error_Code.CURSOR_EXPIRED]: false,
  [Error_Code.FORBIDDEN]: false,
};

/**
 * `fallbacksShare` is the time to keep for fallbacks, as a share of the time that one primary gets. `isFinal`:
 * fallbacks cannot help, because every node would refuse the request or it must be routed under a newer ring.
 */
export async function forwardToPrimaries<Kind extends RequestKind>(
  parts: ForwardingParts,
  routed: RoutedRequest<Kind>,
  nodes: readonly NodeId[],
  fallbacksShare: number,
): Promise<Forwarded<Kind> & { readonly isFinal: boolean }> {
  const { answer, refusals, isInDoubt } = await askCoordinators(parts, routed, {
    nodes,
    reservedShare: fallbacksShare,
    isOrderedByDate: routed.bucket.mode !== "siblings",
    after: (code, rest) => {
      if (code === Error_Code.NOT_PRIMARY) return undefined;
      return code === Error_Code.IN_DOUBT || IS_OF_ONE_NODE[code] ? rest : undefined;
    },
  });
  const { r, w } = routed.bucket;
  const last =
    answer ??
    refusals.at(-1) ??
    failure(
      Error_Code.UNAVAILABLE,
      `none of the key's replicas (${nodes.join(", ")}) can be reached from ${parts.self}: nothing was done`,
      { required: isWrite(routed.message) ? w : r },
    );
  const isFinal = answer !== undefined;
  return { answer: afterAttempts(last, { ...routed, isInDoubt }), isInDoubt, isFinal };
}

/**
 * A primary may have the write although none has answered, and the operation id makes it one write. If no fallback can
 * coordinate, the answer is the last refusal. If none refuses either, it is `ofPrimaries`.
 */
export async function askFallbacks<Kind extends RequestKind>(
  parts: ForwardingParts,
  routed: RoutedRequest<Kind>,
  nodes: readonly NodeId[],
  coordinateHere: (routed: RoutedRequest<Kind>) => Promise<AnswerOf<Kind> | Failure>,
  ofPrimaries: Failure,
): Promise<Forwarded<Kind>> {
  const { epoch } = parts.cluster.ring.record;
  const { answer, refusals, isInDoubt } = await askCoordinators(parts, routed, {
    nodes,
    asFallback: true,
    isOrderedByDate: routed.bucket.mode !== "siblings",
    coordinateHere: (message) => coordinateHere({ ...routed, message }),
    after: (code, rest) => {
      // Under the same ring, `NOT_PRIMARY` comes from an older release, which never coordinates as a fallback.
      const hasNewerRing =
        code === Error_Code.NOT_PRIMARY && parts.cluster.ring.record.epoch > epoch;
      return IS_OF_ONE_NODE[code] && !hasNewerRing ? rest : undefined;
    },
  });
  const last = answer ?? refusals.findLast(({ code }) => code !== Error_Code.NOT_PRIMARY);
  return { answer: afterAttempts(last ?? ofPrimaries, { ...routed, isInDoubt }), isInDoubt };
}
