import { randomBytes } from "@coterie/core";
import { Error_Code, type GetRequest, type PutRequest } from "@coterie/wire";
import { whyNoGroups } from "../cluster/feature-levels.ts";
import type { CoreWith } from "../core/core.ts";
import type { LinearizableRequests } from "../linearizable/linearizable-requests.ts";
import type { Span } from "../observation/spans.ts";
import type { TrafficCounter } from "../observation/traffic-counter.ts";
import { AnswerSizes } from "../overload/answer-sizes.ts";
import type { Origin } from "../overload/fair-queue.ts";
import { keySlotOf } from "../overload/key-slot.ts";
import type { OverloadGate, RequestCost } from "../overload/overload-gate.ts";
import { permitsFor } from "../overload/permits.ts";
import type { ClientLimits } from "../storage-node-config.ts";
import { type Failure, failure } from "../wire/failure.ts";
import { keyOf } from "../wire/request-key.ts";
import {
  type AnswerOf,
  type AnyWrite,
  isForEachRegion,
  type RequestKind,
  type RequestOf,
} from "../wire/request-kinds.ts";
import { absentAtLeast } from "./at-least.ts";
import { type DataTypeRequests, needsDataTypes } from "./data-types/data-type-requests.ts";
import { KEY_OPERATIONS, whyInvalidRequest } from "./key-operations.ts";
import type { RequestRouter } from "./routing/request-router.ts";
import { routedRequest } from "./routing/routed-request.ts";
import {
  type Destination,
  type ForwardingFacts,
  type Served,
  TargetResolver,
  type TargetResolverParts,
} from "./target-resolver.ts";

export interface RequestPathParts extends TargetResolverParts, CoreWith<"gate" | "clockCheck"> {
  readonly linearizableRequests: LinearizableRequests;
  readonly router: RequestRouter;
  readonly dataTypeRequests: DataTypeRequests;
  readonly traffic: TrafficCounter;
  readonly limits: ClientLimits;
}

type Answer<Kind extends RequestKind> = Promise<AnswerOf<Kind> | Failure>;

const FORWARDED: Origin = { from: "", priority: "forwarded" };
const LINEARIZABLE = { mode: "linearizable" } as const;

/**
 * The path of every request for a key, from top to bottom: admit, check, resolve, route. At its end, the key's
 * coordinator calls `coordinate` of the request's `KeyOperation`. If that is another node, the request takes this path
 * there too, as a `forwarded` one.
 */
export class RequestPath {
  readonly resolver: TargetResolver;
  readonly #parts: RequestPathParts;
  readonly answerSizes = new AnswerSizes();

  constructor(parts: RequestPathParts) {
    this.#parts = parts;
    this.resolver = new TargetResolver(parts);
  }

  /** Never throws: an error is returned as a `Failure`. */
  serve<Kind extends RequestKind>(
    kind: Kind,
    request: RequestOf<Kind>,
    forwarded?: ForwardingFacts,
    span?: Span,
    origin?: Origin,
  ): Answer<Kind> {
    const timeoutMs = this.timeoutMs(request);
    const deadlineMs = this.#parts.clock.monotonicMs() + timeoutMs;
    const operation = KEY_OPERATIONS[kind];
    if (operation.writes && forwarded === undefined) this.#date(request as AnyWrite);
    return this.#admit({ operation, request, deadlineMs, forwarded, span }, timeoutMs, origin);
  }

  /** Serves a part of a request that has passed the gate as a whole. */
  serveAdmitted<Kind extends RequestKind>(
    kind: Kind,
    request: RequestOf<Kind>,
    deadlineMs: number,
  ): Answer<Kind> {
    const operation = KEY_OPERATIONS[kind];
    return this.#check({ operation, request, deadlineMs, forwarded: undefined, span: undefined });
  }

  /** 1. Refuses the request if it is too large, or if the node is overloaded. */
  #admit<Kind extends RequestKind>(
    served: Served<Kind>,
    timeoutMs: number,
    origin: Origin | undefined,
  ): Answer<Kind> {
    const { limits, linearizableBuckets } = this.#parts;
    const { operation, request, forwarded } = served;
    const why = forwarded === undefined ? operation.whyTooLarge?.(request, limits) : undefined;
    if (why !== undefined) return refuse(Error_Code.INVALID, why);
    const { kind } = operation;
    const { key, group } = keyOf(request);
    const keySlot = keySlotOf(request.bucket, key, group);
    const contentBytes = operation.bytes?.(request) ?? this.answerSizes.expected(keySlot);
    const bytes = key.length + (group?.length ?? 0) + contentBytes;
    const isLinearizable = linearizableBuckets.get(request.bucket) !== undefined;
    const cost: RequestCost = {
      bucket: request.bucket,
      bytes,
      timeoutMs,
      keySlot,
      permits: permitsFor(kind === "getRange" ? this.answerSizes.expectedRows(keySlot) : 0, bytes),
      isBatched: kind === "update" || isLinearizable,
      origin: forwarded === undefined ? origin : FORWARDED,
    };
    const answer = this.gateFor(request).pass(cost, () => this.#check(served));
    return operation.writes ? answer : answer.then((got) => this.answerSizes.note(keySlot, got));
  }

  /** 2. Checks its fields. */
  #check<Kind extends RequestKind>(served: Served<Kind>): Answer<Kind> {
    const { cluster } = this.#parts;
    const { operation, request, forwarded } = served;
    const record = cluster.hasRing ? cluster.ring.record : undefined;
    const node = { isForwarded: forwarded !== undefined, record };
    const why = whyInvalidRequest(operation, request, node);
    return why === undefined ? this.#resolve(served) : refuse(Error_Code.INVALID, why);
  }

  /** 3. Finds its bucket and its row. That waits only if the bucket is not known here. */
  #resolve<Kind extends RequestKind>(served: Served<Kind>): Answer<Kind> {
    const resolved = this.resolver.resolve(served);
    return resolved instanceof Promise
      ? resolved.then((destination) => this.#route(served, destination))
      : this.#route(served, resolved);
  }

  /** 4. Sends it on its way to its coordinator, if its bucket takes such a request. */
  #route<Kind extends RequestKind>(served: Served<Kind>, destination: Destination): Answer<Kind> {
    const { cluster, clockCheck, traffic, linearizableRequests, router, dataTypeRequests } =
      this.#parts;
    const { operation, request, deadlineMs, forwarded, span } = served;
    if (destination.type === "refused") return Promise.resolve(destination.failure);
    if (destination.type !== "ordinary") span?.tell({ answeredAs: destination.type });
    if (destination.type === "absentBucket")
      return Promise.resolve(absentAtLeast(destination.answer as AnswerOf<Kind>, request));
    const isOrdinary = destination.type === "ordinary";
    const isForwarded = forwarded !== undefined;
    if (!isForwarded) {
      traffic.count(request, isOrdinary ? destination.target.row : destination.key.row);
      operation.complete?.(request, clockCheck);
    }
    const bucket = isOrdinary ? destination.target.bucket : LINEARIZABLE;
    const why = operation.whyNotFor(request, bucket, cluster.ring.record);
    if (why !== undefined) {
      const { codeIfForwarded = Error_Code.NOT_PRIMARY } = operation;
      return refuse(isForwarded && isOrdinary ? codeIfForwarded : Error_Code.INVALID, why);
    }
    const { kind } = operation;
    if (!isOrdinary) {
      const whyNoGroup = keyOf(request).group && whyNoGroups(cluster.ring.record, true);
      // A node that forwards such a request has checked it, so it has a newer ring.
      if (whyNoGroup !== undefined)
        return refuse(isForwarded ? Error_Code.NOT_PRIMARY : Error_Code.INVALID, whyNoGroup);
      const asked = { kind, request, key: destination.key, deadlineMs, isForwarded };
      return operation.linearizable!(asked, linearizableRequests);
    }
    const routed = routedRequest(kind, request, destination.target);
    if (isForwarded) return router.takeForwarded(routed, forwarded.asFallback);
    if (operation.writes) this.#fillInId(request as AnyWrite);
    return needsDataTypes(routed) ? dataTypeRequests.answer(routed) : router.route(routed);
  }

  /** A write has begun when it arrives at the latest, however long it then waits here. */
  #date(request: Pick<PutRequest, "begunAtMs">): void {
    const { agreedMs } = this.#parts.clockCheck;
    // The clock of a node counts in whole milliseconds, and a client's date has a fraction.
    if (request.begunAtMs === 0 || request.begunAtMs > agreedMs + 1) request.begunAtMs = agreedMs;
  }

  /** Sets the operation id if the client has not. All attempts of the write then share it. */
  #fillInId(request: Pick<PutRequest, "operationId">): void {
    if (request.operationId.length === 0) request.operationId = randomBytes(this.#parts.random, 16);
  }

  timeoutMs({ timeoutMs }: Pick<GetRequest, "timeoutMs">): number {
    const { requestTimeoutMs, requestTimeoutMsMax } = this.#parts.limits;
    return Math.min(timeoutMs === 0 ? requestTimeoutMs : timeoutMs, requestTimeoutMsMax);
  }

  /** Whether the answer to a request waits for another region. */
  goesFar(request: { readonly bucket: string }): boolean {
    const { self, cluster, linearizableBuckets } = this.#parts;
    if (!cluster.hasRing || cluster.ring.regions.length === 1) return false;
    const home = linearizableBuckets.get(request.bucket)?.home;
    return home === undefined ? isForEachRegion(request) : home !== cluster.ring.regionOf(self);
  }

  gateFor(request: { readonly bucket: string }): OverloadGate {
    const { gate } = this.#parts;
    return this.goesFar(request) ? gate.forEachRegion : gate;
  }
}

function refuse(code: Error_Code, why: string): Promise<Failure> {
  return Promise.resolve(failure(code, why));
}
