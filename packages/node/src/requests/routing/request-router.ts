import { listNodeIds, type NodeId, type NodeIdList, type Timers } from "@coterie/core";
import type { RingView } from "@coterie/hash-ring";
import { Error_Code, WriteEffect } from "@coterie/wire";
import { requestRegion } from "../../cluster/request-region.ts";
import type { NodeStore } from "../../storage/node-store.ts";
import { type Failure, failure, isFailure } from "../../wire/failure.ts";
import { type AnswerOf, isSloppy, isWrite, type RequestKind } from "../../wire/request-kinds.ts";
import { type EraOfPrimariesParts, eraOfPrimaries } from "./era-of-primaries.ts";
import { askFallbacks, type Forwarded, forwardToPrimaries } from "./forward.ts";
import {
  afterAttempts,
  inDoubt,
  partitionUnder,
  type RequestTarget,
  type RoutedRequest,
} from "./routed-request.ts";

export interface RequestRouterParts extends EraOfPrimariesParts {
  readonly timers: Timers;
  readonly self: NodeId;
  readonly store: Pick<NodeStore, "eraOf">;
  /** Carries out a request, with this node as its coordinator. */
  readonly coordinate: <Kind extends RequestKind>(
    routed: RoutedRequest<Kind>,
  ) => Promise<AnswerOf<Kind> | Failure>;
  /** Why this node may not keep hints as a fallback yet (`EraSync`). Undefined if it may. */
  readonly whyNotFallback: () => string | undefined;
  /** Called after this node has coordinated a write as a fallback, and so may keep a hint for these primaries. */
  readonly onHintKept: (intendedFor: NodeIdList) => void;
}

/** How often one request may be routed again because the ring has changed. */
const ROUTINGS_MAX = 16;

/**
 * Time that is reserved for fallbacks, as a share of the time that one primary gets. A larger share helps when several
 * primaries hang and no node has noticed yet. With a smaller share, slow primaries get more time.
 */
const FALLBACKS_SHARE = 1 / 3;

const STRICT_NEEDS_PRIMARIES = "a strict request counts primaries alone";

/**
 * Finds the coordinator of a request. If this node is a primary of the key, it is the coordinator itself. Otherwise it
 * forwards the request to the primaries (Dynamo §4.5). If no primary can be reached, a fallback coordinates a sloppy
 * request.
 */
export class RequestRouter {
  readonly #parts: RequestRouterParts;

  constructor(parts: RequestRouterParts) {
    this.#parts = parts;
  }

  /** Routes a client's request, and routes it again if the ring changes meanwhile. */
  route<Kind extends RequestKind>(routed: RoutedRequest<Kind>): Promise<AnswerOf<Kind> | Failure> {
    // Rare: a write needs an era, and this node knows none yet.
    if (routed.target.era === undefined && isWrite(routed.request)) {
      return this.#routeWithoutEra(routed);
    }
    const primaries = this.#primaries(routed.target);
    if (primaries.includes(this.#parts.self)) {
      return this.#parts
        .coordinate(routed)
        .then((answer) => (isNotPrimary(answer) ? this.#routeUnderNewRing(routed) : answer));
    }
    return this.#forward(routed, primaries).then(({ answer, isInDoubt }) => {
      if (isNotPrimary(answer)) return this.#routeUnderNewRing({ ...routed, isInDoubt });
      return isInDoubt ? withEffectUnknown(answer) : answer;
    });
  }

  /**
   * Coordinates a request that another node has forwarded, or refuses it. It never forwards the request again, so a
   * request cannot go in circles. `asFallback`: the other node could reach no primary.
   */
  async takeForwarded<Kind extends RequestKind>(
    routed: RoutedRequest<Kind>,
    asFallback: boolean,
  ): Promise<AnswerOf<Kind> | Failure> {
    const { self } = this.#parts;
    const { target } = routed;
    if (this.#primaries(target).includes(self)) return this.#parts.coordinate(routed);
    if (asFallback && isSloppy(routed.request) && this.#fallbacks(target).includes(self)) {
      return this.#coordinateAsFallback(routed);
    }
    return failure(Error_Code.NOT_PRIMARY, `node ${self} keeps no copy of the key under its ring`);
  }

  /**
   * Every write needs an era. A node that has just started, or that owns nothing, does not know the current one. So it
   * asks the primaries (`eraOfPrimaries`), and then routes the write as usual.
   */
  async #routeWithoutEra<Kind extends RequestKind>(
    routed: RoutedRequest<Kind>,
  ): Promise<AnswerOf<Kind> | Failure> {
    const { self, store, cluster } = this.#parts;
    const { request, target } = routed;
    const { ring } = cluster;
    const partition = partitionUnder(target.row, ring);
    // Gainers are not asked, because a node that is just joining has taken part in no round.
    const primaries = this.#regionRing.ownersRing(target.bucket.n).primaries(partition);
    const fallbacks = isSloppy(request) ? this.#fallbacks(target) : [];
    const others = fallbacks.filter((id) => id !== self);
    const eraOfOthers = primaries.includes(self)
      ? undefined
      : await eraOfPrimaries(this.#parts, target, primaries, others);
    // If nobody answers, an owner uses the era that it knows. At worst this is too old, and the write is refused.
    const era = eraOfOthers ?? (ring.isOldOrNewOwner(self) ? store.eraOf(partition) : undefined);
    if (era !== undefined) return this.route({ ...routed, target: { ...target, era } });
    const message = "no replica of the key answered with its era: nothing was done";
    const why = isSloppy(request) ? message : `${message}; ${STRICT_NEEDS_PRIMARIES}`;
    return failure(Error_Code.UNAVAILABLE, why, { required: target.bucket.w });
  }

  /** Routes the request again, because the ring has changed since its primaries were looked up. */
  async #routeUnderNewRing<Kind extends RequestKind>(
    first: RoutedRequest<Kind>,
  ): Promise<AnswerOf<Kind> | Failure> {
    const { request, target } = first;
    const { deadlineMs, bucket } = target;
    let { isInDoubt } = first;
    for (let routings = 1; routings < ROUTINGS_MAX; routings++) {
      if (this.#parts.clock.monotonicMs() >= deadlineMs) break;
      const routed = { ...first, isInDoubt };
      const primaries = this.#primaries(target);
      let answer: AnswerOf<Kind> | Failure;
      if (!primaries.includes(this.#parts.self)) {
        ({ answer, isInDoubt } = await this.#forward(routed, primaries));
      } else if (isInDoubt) {
        answer = await this.#coordinateAsRetry(routed);
      } else {
        answer = await this.#parts.coordinate(routed);
      }
      if (!isNotPrimary(answer)) return isInDoubt ? withEffectUnknown(answer) : answer;
    }
    if (isInDoubt) return inDoubt(first);
    const message = "the ring changed too often while the request ran: nothing was done";
    const required = isWrite(request) ? bucket.w : bucket.r;
    return failure(Error_Code.UNAVAILABLE, message, { required });
  }

  /**
   * Forwards the request to the primaries, then to the fallbacks. If no primary answers a read, this node coordinates
   * it, because any node can ask the fallbacks for their hints.
   */
  async #forward<Kind extends RequestKind>(
    routed: RoutedRequest<Kind>,
    primaries: readonly NodeId[],
  ): Promise<Forwarded<Kind>> {
    const sloppy = isSloppy(routed.request);
    const fallbacksShare = sloppy ? FALLBACKS_SHARE : 0;
    const ranked = this.#parts.peers.rank(primaries);
    const forwarded = await forwardToPrimaries(this.#parts, routed, ranked, fallbacksShare);
    const { answer, isInDoubt, isFinal } = forwarded;
    if (isFinal || !isFailure(answer)) return forwarded;
    if (!sloppy) {
      const message = `${answer.message}; ${STRICT_NEEDS_PRIMARIES}`;
      return { answer: { ...answer, message }, isInDoubt };
    }
    // The primaries are up, but busy. Hints would only bring them the same work later.
    if (answer.code === Error_Code.OVERLOADED) return forwarded;
    const nodes = isWrite(routed.request) ? this.#fallbacks(routed.target) : [this.#parts.self];
    const here = this.#coordinateAsFallback.bind(this);
    return askFallbacks(this.#parts, { ...routed, isInDoubt }, nodes, here, answer);
  }

  /** Coordinates the request as a fallback, because no primary can be reached. */
  async #coordinateAsFallback<Kind extends RequestKind>(
    routed: RoutedRequest<Kind>,
  ): Promise<AnswerOf<Kind> | Failure> {
    const { self, whyNotFallback, onHintKept } = this.#parts;
    if (!isWrite(routed.request)) return this.#parts.coordinate(routed);
    const why = whyNotFallback();
    if (why !== undefined) return failure(Error_Code.UNAVAILABLE, `not written: ${self}: ${why}`);
    const target = { ...routed.target, mayBeFallback: true };
    const answer = await this.#parts.coordinate({ ...routed, target });
    // The hint is delivered at once if possible: this node may reach a primary that the asking node could not.
    onHintKept(listNodeIds(this.#primaries(target)));
    return answer;
  }

  /** Coordinates a write as a retry, because a node to which it was forwarded may have carried it out. */
  #coordinateAsRetry<Kind extends RequestKind>(
    routed: RoutedRequest<Kind>,
  ): Promise<AnswerOf<Kind> | Failure> {
    const request = { ...routed.request, retry: true };
    return this.#parts
      .coordinate({ ...routed, request })
      .then((answer) => afterAttempts(answer, routed));
  }

  /** A request is coordinated in the region of the node that received it, also if it needs the others too. */
  get #regionRing(): RingView {
    const { self, cluster } = this.#parts;
    return cluster.ring.inRegion(requestRegion(cluster.ring, self));
  }

  #primaries({ row, bucket }: RequestTarget): readonly NodeId[] {
    const ring = this.#regionRing;
    return ring.allPrimaries(partitionUnder(row, ring), bucket.n);
  }

  /** The fallbacks that may coordinate when no primary can be reached, in order. */
  #fallbacks({ row, bucket }: RequestTarget): readonly NodeId[] {
    const ring = this.#regionRing;
    return ring.fallbacks(partitionUnder(row, ring), bucket.n);
  }
}

/**
 * Clears `effect` (written, unchanged or superseded) after an attempt got no answer. If that attempt was carried out,
 * this one may report "unchanged" although the request has changed the key.
 */
function withEffectUnknown<Answer extends { readonly $typeName: string }>(answer: Answer): Answer {
  return "effect" in answer ? { ...answer, effect: WriteEffect.UNSPECIFIED } : answer;
}

function isNotPrimary(answer: { readonly $typeName: string }): boolean {
  return isFailure(answer) && answer.code === Error_Code.NOT_PRIMARY;
}
