import { listNodeIds, type NodeId, type NodeIdList, type RowKey, type Timers } from "@coterie/core";
import type { RingView } from "@coterie/hash-ring";
import { partitionOfRow } from "@coterie/shard-engine";
import type { Era } from "@coterie/versions";
import { Error_Code, WriteEffect } from "@coterie/wire";
import { requestRegion } from "../../cluster/peers/request-region.ts";
import type { NodeStore } from "../../local/storage/node-store.ts";
import { type Failure, failure, isFailure } from "../../local/wire/failure.ts";
import {
  type AnswerOf,
  isSloppy,
  isWrite,
  type RequestKind,
} from "../../local/wire/request-kinds.ts";
import type { RequestTarget, RoutedRequest } from "../key-request.ts";
import { type EraOfPrimariesParts, eraOfPrimaries } from "./era-of-primaries.ts";
import { askFallbacks, type Forwarded, forwardToPrimaries } from "./forward.ts";
import { afterAttempts, inDoubt } from "./routed-request.ts";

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

  /** Whether this node coordinates the request without asking another one first. That is the usual case. */
  coordinatesHere(routed: RoutedRequest): boolean {
    return !lacksEra(routed) && this.#primaries(routed).includes(this.#parts.self);
  }

  /** Routes a client's request, and routes it again if the ring changes meanwhile. */
  async route<Kind extends RequestKind>(
    first: RoutedRequest<Kind>,
  ): Promise<AnswerOf<Kind> | Failure> {
    if (lacksEra(first)) return this.#routeWithoutEra(first);
    const { message, deadlineMs, bucket } = first;
    let { isInDoubt } = first;
    for (let routings = 0; routings < ROUTINGS_MAX; routings++) {
      if (routings > 0 && this.#parts.clock.monotonicMs() >= deadlineMs) break;
      const routed = { ...first, isInDoubt };
      const primaries = this.#primaries(routed);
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
    const why = "the ring changed too often while the request ran: nothing was done";
    return failure(Error_Code.UNAVAILABLE, why, {
      required: isWrite(message) ? bucket.w : bucket.r,
    });
  }

  /**
   * Takes a request that another node has forwarded to this one, which is no primary. It never forwards the request
   * again, so a request cannot go in circles. `isAllowed`: the other node could reach no primary.
   */
  async takeAsFallback<Kind extends RequestKind>(
    routed: RoutedRequest<Kind>,
    isAllowed: boolean,
  ): Promise<AnswerOf<Kind> | Failure> {
    const { self } = this.#parts;
    if (isAllowed && isSloppy(routed.message) && this.#fallbacks(routed).includes(self))
      return this.#coordinateAsFallback(routed);
    return failure(Error_Code.NOT_PRIMARY, `node ${self} keeps no copy of the key under its ring`);
  }

  /**
   * Every write needs an era. A node that has just started, or that owns nothing, does not know the current one. So it
   * asks the primaries (`eraOfPrimaries`), and then routes the write as usual.
   */
  async #routeWithoutEra<Kind extends RequestKind>(
    routed: RoutedRequest<Kind>,
  ): Promise<AnswerOf<Kind> | Failure> {
    const era = await this.findEra(routed);
    return "$typeName" in era ? era : this.route({ ...routed, era });
  }

  /** The era for a write that has none. */
  async findEra(routed: RoutedRequest): Promise<Era | Failure> {
    const { self, store, cluster } = this.#parts;
    const { message, rowKey, bucket } = routed;
    const { ring } = cluster;
    const partition = partitionUnder(rowKey, ring);
    // Gainers are not asked, because a node that is just joining has taken part in no round.
    const primaries = this.#regionRing.ownersRing(bucket.n).primaries(partition);
    const fallbacks = isSloppy(message) ? this.#fallbacks(routed) : [];
    const others = fallbacks.filter((id) => id !== self);
    const eraOfOthers = primaries.includes(self)
      ? undefined
      : await eraOfPrimaries(this.#parts, routed, primaries, others);
    // If nobody answers, an owner uses the era that it knows. At worst this is too old, and the write is refused.
    const era = eraOfOthers ?? (ring.isOldOrNewOwner(self) ? store.eraOf(partition) : undefined);
    if (era !== undefined) return era;
    const silence = "no replica of the key answered with its era: nothing was done";
    const why = isSloppy(message) ? silence : `${silence}; ${STRICT_NEEDS_PRIMARIES}`;
    return failure(Error_Code.UNAVAILABLE, why, { required: bucket.w });
  }

  /**
   * Forwards the request to the primaries, then to the fallbacks. If no primary answers a read, this node coordinates
   * it, because any node can ask the fallbacks for their hints.
   */
  async #forward<Kind extends RequestKind>(
    routed: RoutedRequest<Kind>,
    primaries: readonly NodeId[],
  ): Promise<Forwarded<Kind>> {
    const sloppy = isSloppy(routed.message);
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
    const nodes = isWrite(routed.message) ? this.#fallbacks(routed) : [this.#parts.self];
    const here = this.#coordinateAsFallback.bind(this);
    return askFallbacks(this.#parts, { ...routed, isInDoubt }, nodes, here, answer);
  }

  /** Coordinates the request as a fallback, because no primary can be reached. */
  async #coordinateAsFallback<Kind extends RequestKind>(
    routed: RoutedRequest<Kind>,
  ): Promise<AnswerOf<Kind> | Failure> {
    const { self, whyNotFallback, onHintKept } = this.#parts;
    if (!isWrite(routed.message)) return this.#parts.coordinate(routed);
    const why = whyNotFallback();
    if (why !== undefined) return failure(Error_Code.UNAVAILABLE, `not written: ${self}: ${why}`);
    const answer = await this.#parts.coordinate({ ...routed, mayBeFallback: true });
    // The hint is delivered at once if possible: this node may reach a primary that the asking node could not.
    onHintKept(listNodeIds(this.#primaries(routed)));
    return answer;
  }

  /** Coordinates a write as a retry, because a node to which it was forwarded may have carried it out. */
  #coordinateAsRetry<Kind extends RequestKind>(
    routed: RoutedRequest<Kind>,
  ): Promise<AnswerOf<Kind> | Failure> {
    const message = { ...routed.message, retry: true };
    return this.#parts
      .coordinate({ ...routed, message })
      .then((answer) => afterAttempts(answer, routed));
  }

  /** A request is coordinated in the region of the node that received it, also if it needs the others too. */
  get #regionRing(): RingView {
    const { self, cluster } = this.#parts;
    return cluster.ring.inRegion(requestRegion(cluster.ring, self));
  }

  #primaries({ rowKey, bucket }: RequestTarget): readonly NodeId[] {
    const ring = this.#regionRing;
    return ring.allPrimaries(partitionUnder(rowKey, ring), bucket.n);
  }

  /** The fallbacks that may coordinate when no primary can be reached, in order. */
  #fallbacks({ rowKey, bucket }: RequestTarget): readonly NodeId[] {
    const ring = this.#regionRing;
    return ring.fallbacks(partitionUnder(rowKey, ring), bucket.n);
  }
}

/**
 * Clears `effect` (written, unchanged or superseded) after an attempt got no answer. If that attempt was carried out,
 * this one may report "unchanged" although the request has changed the key.
 */
function withEffectUnknown<Answer extends { readonly $typeName: string }>(answer: Answer): Answer {
  return "effect" in answer ? { ...answer, effect: WriteEffect.UNSPECIFIED } : answer;
}

function lacksEra({ era, message }: RoutedRequest): boolean {
  return era === undefined && isWrite(message);
}

function partitionUnder(rowKey: RowKey, { record }: RingView): number {
  return partitionOfRow(rowKey, record.partitions);
}

export function isNotPrimary(answer: { readonly $typeName: string }): boolean {
  return isFailure(answer) && answer.code === Error_Code.NOT_PRIMARY;
}
