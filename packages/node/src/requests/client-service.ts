import { randomBytes } from "@coterie/core";
import {
  BucketMode,
  type DeleteRequest,
  type DeleteResponse,
  Error_Code,
  type GetRequest,
  type GetResponse,
  type GetTopologyResponse,
  type ListKeysRequest,
  type ListKeysResponse,
  type PutRequest,
  type PutResponse,
  type TouchRequest,
  type UpdateRequest,
  type UpdateResponse,
  type Bucket as WireBucket,
  weighChanges,
} from "@coterie/wire";
import { partsLeftOut } from "../buckets/bucket-definition.ts";
import { whyNotFinalized } from "../cluster/feature-levels.ts";
import type { CoreWith } from "../core/core.ts";
import type { LinearizableBuckets } from "../linearizable/linearizable-buckets.ts";
import type { LinearizableRequests } from "../linearizable/linearizable-requests.ts";
import type { ListAtHomeParts } from "../linearizable/list-at-home.ts";
import {
  type AnsweredRequest,
  type ClientOperation,
  observed,
  operationOf,
  type RequestLevel,
  requestLevelOf,
} from "../observation/answered-request.ts";
import { beginRequest, endRequest } from "../observation/request-span.ts";
import type { Span, Spans } from "../observation/spans.ts";
import type { TrafficCounter } from "../observation/traffic-counter.ts";
import { AnswerSizes } from "../overload/answer-sizes.ts";
import { placesFor } from "../overload/bulkheads.ts";
import { keySlotOf } from "../overload/key-slot.ts";
import { LongPolls } from "../overload/long-polls.ts";
import type { OverloadGate, RequestCost } from "../overload/overload-gate.ts";
import type { ClientLimits } from "../storage-node-config.ts";
import { bucketToWire } from "../wire/bucket.ts";
import { type Failure, failure } from "../wire/failure.ts";
import { whyInvalidRequest, whyNotForOrdinaryKey } from "../wire/request-checks.ts";
import { keyOf } from "../wire/request-key.ts";
import {
  type AnswerOf,
  type AnyWrite,
  isForEachRegion,
  isPut,
  isTouch,
  isUpdate,
  isWrite,
  type RequestKind,
  type RequestOf,
} from "../wire/request-kinds.ts";
import { absentAtLeast } from "./at-least.ts";
import { whyInvalidChanges } from "./data-types/data-type-changes.ts";
import { type DataTypeRequests, needsDataTypes } from "./data-types/data-type-requests.ts";
import { listKeys, ROWS_MAX } from "./list-keys.ts";
import type { RequestRouter } from "./routing/request-router.ts";
import { routedRequest } from "./routing/routed-request.ts";
import {
  type Destination,
  type ForwardingFacts,
  TargetResolver,
  type TargetResolverParts,
} from "./target-resolver.ts";
import { topologyOf } from "./topology.ts";
import { whyNoTouch } from "./touches.ts";
import { Watches, type WatchesParts } from "./watches/watches.ts";

export interface ClientServiceParts
  extends TargetResolverParts,
    ListAtHomeParts,
    WatchesParts,
    CoreWith<"store" | "buckets" | "gate"> {
  readonly linearizableBuckets: LinearizableBuckets;
  readonly linearizableRequests: LinearizableRequests;
  readonly router: RequestRouter;
  readonly dataTypeRequests: DataTypeRequests;
  readonly traffic: TrafficCounter;
  readonly limits: ClientLimits;
  /** How long a deleted key is remembered at least. */
  readonly collectGraceMs: number;
  /** Observes the requests of clients. Those that other nodes forward are not among them. */
  readonly onRequest: ((request: AnsweredRequest) => void) | undefined;
  /** Observes how single requests are carried out. */
  readonly spans: Spans | undefined;
  /** Whether `spans` learns the keys of requests. */
  readonly showKeys: boolean;
}

/**
 * Serves the requests of clients. Any node takes any request. Methods never throw: an error is returned as a `Failure`.
 *
 * A request passes four methods in this order: `serve`, `#runWithinLimits`, `#checkAndResolve` and `#dispatch`. Then
 * `RequestRouter` finds its coordinator. If that is another node, the request enters that node at
 * `coordinateForwarded`, which takes the place of `serve`.
 *
 * `traceparent` is the W3C trace header of a client that records a trace.
 */
export class ClientService {
  readonly longPolls: LongPolls;
  readonly watches: Watches;
  readonly #parts: ClientServiceParts;
  readonly #resolver: TargetResolver;
  readonly #answerSizes = new AnswerSizes();

  constructor(parts: ClientServiceParts) {
    this.#parts = parts;
    this.longPolls = new LongPolls(parts.timers);
    this.watches = new Watches(parts, (read) =>
      this.#runWithinLimits("key" in read ? "get" : "getRange", read, undefined, undefined),
    );
    this.#resolver = new TargetResolver(parts);
  }

  put(request: PutRequest, traceparent?: string): Promise<PutResponse | Failure> {
    return this.serve("put", request, traceparent);
  }

  get(request: GetRequest, traceparent?: string): Promise<GetResponse | Failure> {
    return this.serve("get", request, traceparent);
  }

  delete(request: DeleteRequest, traceparent?: string): Promise<DeleteResponse | Failure> {
    return this.serve("delete", request, traceparent);
  }

  /** Changes a key of a bucket with data types. The first use of such a bucket creates it. */
  update(request: UpdateRequest, traceparent?: string): Promise<UpdateResponse | Failure> {
    return this.serve("update", request, traceparent);
  }

  /** Answers a client's request, and tells metrics and traces about it. */
  serve<Kind extends RequestKind>(
    kind: Kind,
    request: RequestOf<Kind>,
    traceparent: string | undefined,
  ): Promise<AnswerOf<Kind> | Failure> {
    const level = levelOf(request);
    const span = this.#beginSpan(operationOf(kind), level, request, traceparent);
    return this.#observe(operationOf(kind), level, span, () =>
      this.#runWithinLimits(kind, request, undefined, span),
    );
  }

  /** Coordinates a request that another node has forwarded, or refuses it. */
  coordinateForwarded<Kind extends RequestKind>(
    kind: Kind,
    request: RequestOf<Kind>,
    forwarded: ForwardingFacts,
  ): Promise<AnswerOf<Kind> | Failure> {
    const span = this.#beginSpan(
      operationOf(kind),
      levelOf(request),
      request,
      forwarded.traceparent,
      true,
    );
    const answer = this.#runWithinLimits(kind, request, forwarded, span);
    return span === undefined ? answer : endRequest(span, answer);
  }

  /**
   * Refuses a request if its value is too large or the node is overloaded. The size of a `forwarded` request was
   * checked by the node that received it.
   */
  #runWithinLimits<Kind extends RequestKind>(
    kind: Kind,
    request: RequestOf<Kind>,
    forwarded: ForwardingFacts | undefined,
    span: Span | undefined,
  ): Promise<AnswerOf<Kind> | Failure> {
    const why = forwarded === undefined ? this.#whyTooLarge(request) : undefined;
    if (why !== undefined) return Promise.resolve(failure(Error_Code.INVALID, why));
    const { key, group } = keyOf(request);
    const keySlot = keySlotOf(request.bucket, key, group);
    const bytes = key.length + (group?.length ?? 0) + this.#contentBytes(request, keySlot);
    const cost: RequestCost = {
      bucket: request.bucket,
      bytes,
      timeoutMs: this.#timeoutMs(request),
      keySlot,
      places: placesFor(kind === "getRange" ? this.#answerSizes.expectedRows(keySlot) : 0, bytes),
      isForwarded: forwarded !== undefined,
      isBatched:
        kind === "update" || this.#parts.linearizableBuckets.get(request.bucket) !== undefined,
    };
    const deadlineMs = this.#parts.clock.monotonicMs() + cost.timeoutMs;
    const answer = this.#gateFor(request).pass(cost, () =>
      this.#checkAndResolve(kind, request, deadlineMs, forwarded, span),
    );
    return isWrite(request) ? answer : answer.then((got) => this.#answerSizes.note(keySlot, got));
  }

  /** Whether the answer to a request waits for another region. */
  goesFar(request: { readonly bucket: string }): boolean {
    const { self, cluster, linearizableBuckets } = this.#parts;
    if (!cluster.hasRing || cluster.ring.regions.length === 1) return false;
    const home = linearizableBuckets.get(request.bucket)?.home;
    return home === undefined ? isForEachRegion(request) : home !== cluster.ring.regionOf(self);
  }

  #gateFor(request: { readonly bucket: string }): OverloadGate {
    const { gate } = this.#parts;
    return this.goesFar(request) ? gate.forEachRegion : gate;
  }

  /** Checks the fields of a request, and finds its row and bucket. It waits only if the bucket is not known here. */
  #checkAndResolve<Kind extends RequestKind>(
    kind: Kind,
    request: RequestOf<Kind>,
    deadlineMs: number,
    forwarded: ForwardingFacts | undefined,
    span: Span | undefined,
  ): Promise<AnswerOf<Kind> | Failure> {
    const mustCheckChanges = forwarded === undefined && isUpdate(request);
    const why =
      whyInvalidRequest(request) ??
      (mustCheckChanges ? this.#whyInvalidUpdate(request) : undefined);
    if (why !== undefined) return Promise.resolve(failure(Error_Code.INVALID, why));
    const resolved = this.#resolver.resolve(request, deadlineMs, forwarded, span);
    return resolved instanceof Promise
      ? resolved.then((destination) => this.#dispatch(kind, request, destination, forwarded, span))
      : this.#dispatch(kind, request, resolved, forwarded, span);
  }

  /** Passes the request to the code for its kind of bucket. For a usual put or get, that is `router.route`. */
  #dispatch<Kind extends RequestKind>(
    kind: Kind,
    request: RequestOf<Kind>,
    destination: Destination,
    forwarded: ForwardingFacts | undefined,
    span: Span | undefined,
  ): Promise<AnswerOf<Kind> | Failure> {
    const { linearizableRequests, router, dataTypeRequests } = this.#parts;
    if (destination.type === "refused") return Promise.resolve(destination.failure);
    if (destination.type !== "ordinary") span?.tell({ answeredAs: destination.type });
    if (destination.type === "absentBucket")
      return Promise.resolve(absentAtLeast(destination.answer as AnswerOf<Kind>, request));
    if (forwarded === undefined) {
      const { row } = destination.type === "ordinary" ? destination.target : destination.key;
      this.#parts.traffic.count(request, row);
    }
    if (forwarded === undefined && (isPut(request) || isTouch(request))) this.#fixExpiry(request);
    if (isTouch(request)) {
      const bucket =
        destination.type === "ordinary" ? destination.target.bucket : { mode: destination.type };
      const why =
        whyNoTouch(request, bucket) ?? whyNotFinalized(this.#parts.cluster.ring.record, "touch");
      // A node that forwards a touch has checked it, so it knows more than this one.
      const code = forwarded === undefined ? Error_Code.INVALID : Error_Code.UNAVAILABLE;
      if (why !== undefined) return Promise.resolve(failure(code, why));
    }
    if (destination.type === "linearizable") {
      const { key, deadlineMs } = destination;
      const isForwarded = forwarded !== undefined;
      return linearizableRequests.answer({ kind, request, key, deadlineMs, isForwarded });
    }
    const { target } = destination;
    const why = isWrite(request) ? whyNotForOrdinaryKey(request) : undefined;
    if (why !== undefined) {
      // Rare: the write has a condition, such as `ifVersion`, and only linearizable buckets support those.
      // - From a client, it is invalid.
      // - From another node, it shows that our ring is too old to list the bucket as linearizable. After the answer
      //   `NOT_PRIMARY`, that node sends us its ring and tries again.
      const code = forwarded === undefined ? Error_Code.INVALID : Error_Code.NOT_PRIMARY;
      return Promise.resolve(failure(code, why));
    }
    const routed = routedRequest(kind, request, target);
    if (forwarded !== undefined) return router.takeForwarded(routed, forwarded.asFallback);
    if (isWrite(request)) this.#fillInIdAndTime(request);
    return needsDataTypes(routed) ? dataTypeRequests.answer(routed) : router.route(routed);
  }

  /** Entries cannot expire before an upgrade is finalized: nodes of an earlier release would go on showing them. */
  #whyInvalidUpdate(request: UpdateRequest): string | undefined {
    const { cluster } = this.#parts;
    const why = whyInvalidChanges(request);
    if (why !== undefined || request.ttlMs === undefined || !cluster.hasRing) return why;
    return whyNotFinalized(cluster.ring.record, "a time to live for data types");
  }

  /** Says that a value is too large. Undefined if it is not. */
  #whyTooLarge(request: RequestOf<RequestKind>): string | undefined {
    const { valueBytesMax } = this.#parts.limits;
    if (!isPut(request) || request.value.length <= valueBytesMax) return undefined;
    const size = `${request.value.length} bytes; this node takes values up to ${valueBytesMax}`;
    return `the value has ${size}. Split it, or raise value-bytes-max`;
  }

  /** Begins the span of a request. Undefined if nobody observes it. */
  #beginSpan(
    operation: ClientOperation,
    level: RequestLevel,
    request: { readonly bucket: string; readonly key?: Uint8Array },
    traceparent: string | undefined,
    forwarded = false,
  ): Span | undefined {
    const { spans, showKeys } = this.#parts;
    if (spans === undefined) return undefined;
    const origin = { operation, level, forwarded, traceparent };
    return beginRequest(spans, origin, request, showKeys);
  }

  /** Runs the work, and tells metrics and the span how it has ended. */
  #observe<T extends { readonly $typeName: string }>(
    operation: ClientOperation,
    level: RequestLevel,
    span: Span | undefined,
    work: () => Promise<T>,
  ): Promise<T> {
    const { clock, onRequest } = this.#parts;
    const answer =
      onRequest === undefined ? work() : observed(clock, onRequest, operation, level, work);
    return span === undefined ? answer : endRequest(span, answer);
  }

  /** The number of bytes that the request carries, or that a get is expected to return. */
  #contentBytes(request: RequestOf<RequestKind>, keySlot: number): number {
    if (isPut(request)) return request.value.length;
    if (isUpdate(request)) return weighChanges(request.changes);
    return isWrite(request) ? 0 : this.#answerSizes.expected(keySlot);
  }

  #timeoutMs({ timeoutMs }: { timeoutMs: number }): number {
    const { requestTimeoutMs, requestTimeoutMsMax } = this.#parts.limits;
    return Math.min(timeoutMs === 0 ? requestTimeoutMs : timeoutMs, requestTimeoutMsMax);
  }

  /** Turns a time to live into an expiry, which is all that other nodes look at. */
  #fixExpiry(request: PutRequest | TouchRequest): void {
    const { ttlMs, begunAtMs, clientWallMs } = request;
    if (ttlMs === undefined) return;
    request.expiresAtMs = this.#parts.clockCheck.startOfTtl(begunAtMs, clientWallMs) + ttlMs;
  }

  /** Sets the operation id and the start time if the client has not. All attempts of the write then share them. */
  #fillInIdAndTime(request: AnyWrite): void {
    const { clockCheck, random } = this.#parts;
    if (request.begunAtMs === 0) request.begunAtMs = clockCheck.latestMs;
    if (request.operationId.length === 0) request.operationId = randomBytes(random, 16);
  }

  // The other calls of clients. They are not routed to a coordinator.

  /** The ring and the addresses, for clients that send requests straight to a replica. */
  topology(): GetTopologyResponse | Failure {
    return topologyOf(this.#parts);
  }

  /** Creates a bucket, or refuses because another definition exists under its name. */
  async define(asked: WireBucket): Promise<WireBucket | Failure> {
    const { readiness, bucketFinder } = this.#parts;
    if (readiness.whyNotReady !== undefined)
      return failure(Error_Code.NOT_READY, readiness.whyNotReady);
    if (asked.mode === BucketMode.LINEARIZABLE) {
      const made = await this.#parts.linearizableBuckets.define(asked);
      return "bucket" in made ? made.bucket : made;
    }
    const defined = await bucketFinder.define(asked, partsLeftOut(asked));
    return "bucket" in defined ? bucketToWire(defined.bucket) : defined;
  }

  /** Number of requests that are running. */
  get requests(): number {
    return this.#parts.gate.requests;
  }

  listKeys(request: ListKeysRequest, traceparent?: string): Promise<ListKeysResponse | Failure> {
    const timeoutMs = this.#parts.limits.requestTimeoutMs;
    const cost = { bucket: request.bucket, bytes: 0, places: placesFor(ROWS_MAX, 0), timeoutMs };
    const span = this.#beginSpan("list_keys", "one", request, traceparent);
    return this.#observe("list_keys", "one", span, () =>
      this.#gateFor(request).pass(cost, () => listKeys(request, this.#parts)),
    );
  }

  /** @deprecated Use `coordinateForwarded`. */
  lead<Kind extends RequestKind>(
    kind: Kind,
    request: RequestOf<Kind>,
    forwarded: ForwardingFacts,
  ): Promise<AnswerOf<Kind> | Failure> {
    return this.coordinateForwarded(kind, request, forwarded);
  }
}

/** How many replicas the client asked for. */
function levelOf(request: RequestOf<RequestKind>): RequestLevel {
  return requestLevelOf(isWrite(request) ? request.w : request.r, request.level);
}
