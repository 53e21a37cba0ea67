import type { Clock, NodeId } from "@coterie/core";
import { Error_Code } from "@coterie/wire";
import type { Peers } from "../../cluster/peers.ts";
import type { RingGossip } from "../../ring/installed/ring-gossip.ts";
import { type Failure, failure, isFailure } from "../../wire/failure.ts";
import { type AnswerOf, answerIn, type RequestKind } from "../../wire/request-kinds.ts";
import { callCoordinator, mayBeAcceptedElsewhere } from "./call-coordinator.ts";
import { afterAttempts, type RoutedRequest } from "./routed-request.ts";

export interface ForwardToPrimariesParts {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly peers: Pick<Peers, "rank" | "call">;
  readonly ringGossip: Pick<RingGossip, "agreeWith">;
}

/** What the primaries have made of a request. */
export interface PrimariesAsked<Kind extends RequestKind> {
  readonly answer: AnswerOf<Kind> | Failure;
  /** An attempt got no answer, and may have been carried out. */
  readonly isInDoubt: boolean;
  /** A primary has refused the request for a reason that holds at every node. */
  readonly isRefusedEverywhere: boolean;
}

/**
 * Forwards a request to one primary after the other until one answers. A write may be sent again, because its operation
 * id makes it one write. After an attempt without an answer, a later refusal no longer proves that nothing was written.
 * `fallbacksShare` is the time to keep for fallbacks, as a share of the time that one primary gets.
 */
export async function forwardToPrimaries<Kind extends RequestKind>(
  { self, clock, peers, ringGossip }: ForwardToPrimariesParts,
  routed: RoutedRequest<Kind>,
  primaries: readonly NodeId[],
  fallbacksShare: number,
): Promise<PrimariesAsked<Kind>> {
  const { kind, target } = routed;
  const { deadlineMs, bucket } = target;
  const required = kind === "get" ? bucket.r : bucket.w;
  let { isInDoubt } = routed;
  let isRefusedEverywhere = false;
  let refusal: Failure | undefined;
  for (const [tried, primary] of peers.rank(primaries).entries()) {
    // Each primary gets a share of the remaining time, so that one that hangs leaves time for the next.
    const patienceMs =
      (deadlineMs - clock.monotonicMs()) / (primaries.length - tried + fallbacksShare);
    if (patienceMs < 1) break;
    const result = await callCoordinator(peers, primary, { ...routed, isInDoubt }, patienceMs);
    if (result.type === "lost") isInDoubt = kind !== "get";
    if (result.type !== "reply") continue;
    const answer = answerIn(kind, result.reply.body);
    if (answer === undefined) {
      // This may be the answer of a newer version. There was an answer, so the write may have been carried out.
      isInDoubt = kind !== "get";
      continue;
    }
    if (!isFailure(answer)) return { answer, isInDoubt, isRefusedEverywhere };
    refusal = answer;
    if (refusal.code === Error_Code.IN_DOUBT) {
      // That primary ran out of time. The next one gets the same operation.
      isInDoubt = true;
      continue;
    }
    isRefusedEverywhere = !mayBeAcceptedElsewhere(refusal.code);
    if (isRefusedEverywhere) break;
    if (refusal.code === Error_Code.NOT_PRIMARY) {
      await ringGossip.agreeWith(primary);
      return { answer: refusal, isInDoubt, isRefusedEverywhere };
    }
  }
  refusal ??= failure(
    Error_Code.UNAVAILABLE,
    `none of the key's replicas (${primaries.join(", ")}) can be reached from ${self}: nothing was done`,
    { required },
  );
  const answer = afterAttempts(refusal, { ...routed, isInDoubt });
  return { answer, isInDoubt, isRefusedEverywhere };
}
