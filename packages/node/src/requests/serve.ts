import { randomBytes } from "@coterie/core";
import type { LinearizableBucket } from "@coterie/hash-ring";
import type { Bucket } from "@coterie/quorum";
import { Error_Code, type GetRequest, type PutRequest } from "@coterie/wire";
import type { CoreWith } from "../cluster/core/core.ts";
import { AnswerSizes } from "../cluster/overload/answer-sizes.ts";
import type { Origin } from "../cluster/overload/fair-queue.ts";
import { keySlotOf } from "../cluster/overload/key-slot.ts";
import type { OverloadGate } from "../cluster/overload/overload-gate.ts";
import { permitsFor } from "../cluster/overload/permits.ts";
import type { LinearizableRequests } from "../linearizable/linearizable-requests.ts";
import { requestLevelOf } from "../local/observation/answered-request.ts";
import type { RequestObservers } from "../local/observation/request-span.ts";
import type { TrafficCounter } from "../local/observation/traffic-counter.ts";
import { type Failure, failure, isFailure } from "../local/wire/failure.ts";
import { PAGE_ENTRIES } from "../local/wire/range.ts";
import { keyOf } from "../local/wire/request-key.ts";
import {
  type AnswerOf,
  type AnyWrite,
  isForEachRegion,
  type RequestKind,
  type RequestOf,
} from "../local/wire/request-kinds.ts";
import type { ClientLimits } from "../storage-node-config.ts";
import type { CoordinatorAdapter } from "./coordinator-adapter.ts";
import { type DataTypeRequests, needsDataTypes } from "./data-types/data-type-requests.ts";
import { KEY_OPERATIONS, whyInvalidRequest } from "./key-operations.ts";
import type { KeyCall, KeyRequest } from "./key-request.ts";
import { isNotPrimary, type RequestRouter } from "./routing/request-router.ts";
import { type Resolved, TargetResolver, type TargetResolverParts } from "./target-resolver.ts";

export interface RequestPathParts extends TargetResolverParts, CoreWith<"gate" | "clockCheck"> {
  readonly linearizableRequests: LinearizableRequests;
  readonly router: RequestRouter;
  readonly rows: CoordinatorAdapter;
  readonly dataTypeRequests: DataTypeRequests;
  readonly traffic: TrafficCounter;
  readonly observers: RequestObservers;
  readonly limits: ClientLimits;
}

const FORWARDED: Origin = { from: "", priority: "forwarded" };
const LINEARIZABLE = { mode: "linearizable" } as const;

/**
 * The path of every request for a key, in five numbered steps: admit, check, resolve, route, finish. All steps work
 * on one `KeyRequest`, and a usual request meets no promise. If its coordinator is another node, the request takes this
 * path there too, as a forwarded one.
 */
export class RequestPath {
  readonly resolver: TargetResolver;
  readonly answerSizes = new AnswerSizes();
  readonly #parts: RequestPathParts;

  constructor(parts: RequestPathParts) {
    this.#parts = parts;
    this.resolver = new TargetResolver(parts);
  }

  /** `take`, for a caller that wants a promise. */
  serve<Kind extends RequestKind>(
    kind: Kind,
    message: RequestOf<Kind>,
    facts: Omit<KeyCall<Kind>, "answer" | "fail">,
    admittedUntilMs?: number,
  ): Promise<AnswerOf<Kind> | Failure> {
    return new Promise((answer, fail) =>
      this.take(kind, message, { answer, fail, ...facts }, admittedUntilMs),
    );
  }

  /**
   * 1. Makes the record of a request, and hands it to the gate, which delays or refuses it if the node is overloaded.
   * `admittedUntilMs` is the deadline of a request that is part of one that has passed the gate as a whole.
   */
  take<Kind extends RequestKind>(
    kind: Kind,
    message: RequestOf<Kind>,
    call: KeyCall<Kind>,
    admittedUntilMs?: number,
  ): void {
    const { clock, limits, linearizableBuckets, observers } = this.#parts;
    const { arrivedMs = clock.monotonicMs(), forwarded } = call;
    const operation = KEY_OPERATIONS[kind];
    const { key, group } = keyOf(message);
    const keySlot = keySlotOf(message.bucket, key, group);
    const contentBytes = operation.bytes?.(message) ?? this.answerSizes.expected(keySlot);
    const bytes = key.length + (group?.length ?? 0) + contentBytes;
    const isRange = kind === "getRange";
    const permitsNow = isRange ? this.#permitsOfPage(keySlot) : undefined;
    const gate = this.gateFor(message);
    const level =
      "level" in message
        ? requestLevelOf("w" in message ? message.w : message.r, message.level)
        : "default";
    const observed = call.isOwn
      ? undefined
      : observers.begin(operation.name, level, message, call, arrivedMs);

    /** 5. Gives back the permits, tells metrics and traces, and answers the caller. */
    const finish = (answer: AnswerOf<Kind> | Failure): void => {
      const monotonicMs = clock.monotonicMs();
      if (!operation.writes) this.answerSizes.note(keySlot, answer, monotonicMs);
      observed?.end(answer, monotonicMs);
      call.answer(answer);
      gate.leave(request, !isFailure(answer), monotonicMs);
    };
    const request: KeyRequest<Kind> = {
      kind,
      message,
      forwarded,
      deadlineMs: admittedUntilMs ?? arrivedMs + this.timeoutMs(message),
      span: observed?.span,
      bucketName: message.bucket,
      keySlot,
      bytes,
      permits: permitsNow?.() ?? permitsFor(0, bytes),
      permitsNow,
      isBatched:
        kind === "update" || (!isRange && linearizableBuckets.get(message.bucket) !== undefined),
      origin: forwarded === undefined ? call.origin : FORWARDED,
      held: 0,
      beganMs: arrivedMs,
      rowKey: undefined!,
      era: undefined,
      bucket: undefined!,
      isInDoubt: false,
      begin: () => this.#begin(request),
      // The ring may have changed while this node coordinated the request.
      finish: (answer) =>
        isNotPrimary(answer) && forwarded === undefined && request.bucket !== undefined
          ? this.#parts.router.route(request).then(finish).catch(request.fail)
          : finish(answer),
      fail: (error) => {
        const monotonicMs = clock.monotonicMs();
        observed?.fail(error, monotonicMs);
        call.fail(error);
        gate.leave(request, false, monotonicMs);
      },
    };
    // A request that is too large must not pass for load.
    const why = forwarded === undefined ? operation.whyTooLarge?.(message, limits) : undefined;
    if ("begunAtMs" in message && forwarded === undefined) this.#date(message);
    if (why !== undefined) finish(failure(Error_Code.INVALID, why));
    else if (admittedUntilMs === undefined) gate.admit(request, arrivedMs);
    else request.begin();
  }

  #permitsOfPage(keySlot: number): () => number {
    const sizes = this.answerSizes;
    return () => permitsFor(sizes.expectedRows(keySlot), sizes.expected(keySlot));
  }

  /** 2. Checks its fields, and 3. finds its bucket and its row. That waits only if the bucket is not known here. */
  #begin<Kind extends RequestKind>(request: KeyRequest<Kind>): void {
    if (request.kind === "getRange") {
      const { limit = PAGE_ENTRIES.usual } = request.message as RequestOf<"getRange">;
      this.answerSizes.beginPage(request.keySlot!, limit, request.beganMs);
    }
    try {
      const node = { isForwarded: request.forwarded !== undefined };
      const why = whyInvalidRequest(KEY_OPERATIONS[request.kind], request.message, node);
      const resolved =
        why === undefined ? this.resolver.resolve(request) : failure(Error_Code.INVALID, why);
      const later =
        resolved instanceof Promise
          ? resolved.then((found) => this.#route(request, found))
          : this.#route(request, resolved);
      later?.catch(request.fail);
    } catch (error) {
      request.fail(error);
    }
  }

  /** 4. Takes it to its coordinator, which is usually this node. Returns a promise only if the way there is long. */
  #route<Kind extends RequestKind>(
    request: KeyRequest<Kind>,
    found: Resolved<Kind>,
  ): void | Promise<void> {
    if ("$typeName" in found) return request.finish(found);
    const { clockCheck, traffic, linearizableRequests, router, rows, dataTypeRequests } =
      this.#parts;
    const { kind, message, rowKey, forwarded, finish } = request;
    const operation = KEY_OPERATIONS[kind];
    if (forwarded === undefined) {
      traffic.count(message, rowKey);
      operation.complete?.(message, clockCheck);
    }
    const refusal = this.#refusalBy(found, request);
    if (refusal !== undefined) return finish(refusal);
    if (!("mode" in found)) {
      request.span?.tell({ answeredAs: "linearizable" });
      return operation.linearizable!(request, { rowKey, n: found.n }, linearizableRequests);
    }
    request.bucket = found;
    if (forwarded === undefined) {
      if (operation.writes) this.#fillInId(message as AnyWrite);
      if (needsDataTypes(request)) return dataTypeRequests.answer(request).then(finish);
    }
    if (router.coordinatesHere(request)) return operation.coordinate(request, rows);
    return (
      forwarded === undefined
        ? router.route(request)
        : router.takeAsFallback(request, forwarded.asFallback)
    ).then(finish);
  }

  /** Undefined if the bucket takes such a request. A node that has forwarded it has checked it, and so knows more. */
  #refusalBy<Kind extends RequestKind>(
    bucket: Bucket | LinearizableBucket,
    { kind, message, forwarded }: KeyRequest<Kind>,
  ): Failure | undefined {
    const { record } = this.#parts.cluster.ring;
    const { whyNotFor, codeIfForwarded = Error_Code.NOT_PRIMARY } = KEY_OPERATIONS[kind];
    const isOrdinary = "mode" in bucket;
    const why = whyNotFor(message, isOrdinary ? bucket : LINEARIZABLE, record);
    if (why === undefined) return undefined;
    return failure(forwarded && isOrdinary ? codeIfForwarded : Error_Code.INVALID, why);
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
