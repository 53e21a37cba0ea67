import type { Clock, NodeId } from "@coterie/core";
import { Error_Code } from "@coterie/wire";
import type { Cluster } from "../../cluster/cluster.ts";
import type { Peers } from "../../cluster/peers.ts";
import type { RingGossip } from "../../ring/installed/ring-gossip.ts";
import { type Failure, isFailure } from "../../wire/failure.ts";
import { type AnswerOf, answerIn, type RequestKind } from "../../wire/request-kinds.ts";
import { callCoordinator, mayBeAcceptedElsewhere } from "./call-coordinator.ts";
import { inDoubt, type RoutedRequest } from "./routed-request.ts";

export interface AskFallbacksParts {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly peers: Pick<Peers, "call">;
  readonly cluster: Pick<Cluster, "ring">;
  readonly ringGossip: Pick<RingGossip, "agreeWith">;
}

/** What the fallbacks have made of a request. */
export interface FallbacksAsked<Kind extends RequestKind> {
  /** Undefined if none has answered. */
  readonly answer: AnswerOf<Kind> | Failure | undefined;
  /** An attempt got no answer, and may have been carried out. */
  readonly isInDoubt: boolean;
}

/**
 * Asks the fallbacks in turn to coordinate a request, because no primary of the key has answered. A primary may have
 * the write all the same, and the operation id makes it one write. If no fallback can coordinate, the answer is the
 * last refusal. `nodes` are in the order of the preference list. `coordinateHere` is called when the turn of this node
 * comes.
 */
export async function askFallbacks<Kind extends RequestKind>(
  { self, clock, cluster, peers, ringGossip }: AskFallbacksParts,
  routed: RoutedRequest<Kind>,
  nodes: readonly NodeId[],
  coordinateHere: (routed: RoutedRequest<Kind>) => Promise<AnswerOf<Kind> | Failure>,
): Promise<FallbacksAsked<Kind>> {
  const { kind, request, target } = routed;
  const { deadlineMs } = target;
  let { isInDoubt } = routed;
  let refusal: Failure | undefined;
  for (const [tried, node] of nodes.entries()) {
    const patienceMs = (deadlineMs - clock.monotonicMs()) / (nodes.length - tried);
    if (patienceMs < 1) break;
    let answer: AnswerOf<Kind> | Failure;
    if (node === self) {
      const again = isInDoubt ? { ...request, retry: true } : request;
      answer = await coordinateHere({ ...routed, isInDoubt, request: again });
    } else {
      const result = await callCoordinator(peers, node, { ...routed, isInDoubt }, patienceMs, true);
      const said = result.type === "reply" ? answerIn(kind, result.reply.body) : undefined;
      if (said === undefined) {
        // The call was lost, or this node does not understand the answer: the write may have been carried out.
        if (result.type !== "notSent") isInDoubt ||= kind !== "get";
        continue;
      }
      answer = said;
    }
    if (!isFailure(answer) || answer.code === Error_Code.IN_DOUBT) return { answer, isInDoubt };
    if (!mayBeAcceptedElsewhere(answer.code)) {
      return { answer: isInDoubt ? inDoubt(routed) : answer, isInDoubt };
    }
    if (answer.code !== Error_Code.NOT_PRIMARY) {
      refusal = answer;
      continue;
    }
    const { epoch } = cluster.ring.record;
    await ringGossip.agreeWith(node);
    // Under the same ring, the refusal comes from an older version of the software, which never coordinates as a
    // fallback.
    if (cluster.ring.record.epoch > epoch) return { answer, isInDoubt };
  }
  return { answer: refusal && isInDoubt ? inDoubt(routed) : refusal, isInDoubt };
}
