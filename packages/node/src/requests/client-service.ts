import {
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
  type UpdateRequest,
  type UpdateResponse,
  type Bucket as WireBucket,
} from "@coterie/wire";
import type {
  CommitRequest,
  CommitResponse,
  QueryIndexRequest,
  QueryIndexResponse,
} from "@coterie/wire/internal";
import { withinTime } from "../background/within-time.ts";
import { partsLeftOut } from "../buckets/bucket-definition.ts";
import type { CoreWith } from "../core/core.ts";
import type { LinearizableBuckets } from "../linearizable/linearizable-buckets.ts";
import type { ListAtHomeParts } from "../linearizable/list-at-home.ts";
import {
  type AnsweredRequest,
  type ClientOperation,
  observed,
  type RequestLevel,
  requestLevelOf,
} from "../observation/answered-request.ts";
import { beginRequest, endRequest } from "../observation/request-span.ts";
import type { Span, Spans } from "../observation/spans.ts";
import type { Origin } from "../overload/fair-queue.ts";
import { LongPolls } from "../overload/long-polls.ts";
import { permitsFor } from "../overload/permits.ts";
import { type Failure, failure } from "../wire/failure.ts";
import type { AnswerOf, RequestKind, RequestOf } from "../wire/request-kinds.ts";
import { type CommitParts, commit } from "./commit.ts";
import { type ChangeGuard, defineBucket } from "./define-bucket.ts";
import { KEY_OPERATIONS } from "./key-operations.ts";
import { type KeyFilter, listKeys, ROWS_MAX } from "./list-keys.ts";
import { IndexQueries } from "./queries/index-queries.ts";
import { RequestPath } from "./serve.ts";
import type { ForwardingFacts } from "./target-resolver.ts";
import { type TopologyParts, topologyOf } from "./topology.ts";
import { Watches, type WatchesParts } from "./watches/watches.ts";

/** A frozen owner holds up a topology for this long at most. */
const TIME_WAIT_MS = 50;

export interface ClientServiceParts
  extends CommitParts,
    ListAtHomeParts,
    WatchesParts,
    CoreWith<"store" | "buckets" | "gate" | "replicas" | "installedRing"> {
  readonly linearizableBuckets: LinearizableBuckets;
  readonly linearizableCoordinator: TopologyParts["linearizableCoordinator"];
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
 * A request for a key comes in at `serve`, or at `coordinateForwarded` if it is from another node. Both record it for
 * metrics and traces, and send it down the `RequestPath`.
 *
 * `traceparent` is the W3C trace header of a client that records a trace.
 */
export class ClientService {
  readonly longPolls: LongPolls;
  readonly watches: Watches;
  readonly #parts: ClientServiceParts;
  readonly #path: RequestPath;
  readonly #queries: IndexQueries;

  constructor(parts: ClientServiceParts) {
    this.#parts = parts;
    this.longPolls = new LongPolls(parts.timers);
    this.#path = new RequestPath(parts);
    this.#queries = new IndexQueries(parts, this.#path);
    this.watches = new Watches(parts, (read) =>
      this.#path.serve("key" in read ? "get" : "getRange", read),
    );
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
    origin?: Origin,
  ): Promise<AnswerOf<Kind> | Failure> {
    const { name } = KEY_OPERATIONS[kind];
    const level = levelOf(request);
    const span = this.#beginSpan(name, level, request, traceparent);
    return this.#observe(name, level, span, () =>
      this.#path.serve(kind, request, undefined, span, origin),
    );
  }

  /** Coordinates a request that another node has forwarded, or refuses it. */
  coordinateForwarded<Kind extends RequestKind>(
    kind: Kind,
    request: RequestOf<Kind>,
    forwarded: ForwardingFacts,
  ): Promise<AnswerOf<Kind> | Failure> {
    const { name } = KEY_OPERATIONS[kind];
    const span = this.#beginSpan(name, levelOf(request), request, forwarded.traceparent, true);
    const answer = this.#path.serve(kind, request, forwarded, span);
    return span === undefined ? answer : endRequest(span, answer);
  }

  /** Whether the answer to a request waits for another region. */
  goesFar(request: { readonly bucket: string }): boolean {
    return this.#path.goesFar(request);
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

  // The other calls of clients. They are not routed to a coordinator.

  /** Commits a transaction of a linearizable bucket, or reads several of its keys as they were at one moment. */
  commit(
    request: CommitRequest,
    traceparent?: string,
    origin?: Origin,
  ): Promise<CommitResponse | Failure> {
    const span = this.#beginSpan("commit", "default", request, traceparent);
    return this.#observe("commit", "default", span, () =>
      commit(this.#parts, this.#path, request, origin),
    );
  }

  /** Reads one page of the keys whose values have certain fields. */
  queryIndex(
    request: QueryIndexRequest,
    traceparent?: string,
    origin?: Origin,
  ): Promise<QueryIndexResponse | Failure> {
    const level = requestLevelOf(request.r, request.level);
    const span = this.#beginSpan("query_index", level, request, traceparent);
    return this.#observe("query_index", level, span, () => this.#queries.query(request, origin));
  }

  /** The ring and the addresses, for clients that send requests straight to a replica. */
  topology(knowsCells = true): GetTopologyResponse | Failure {
    return topologyOf(this.#parts, knowsCells);
  }

  /** Clients date their writes by the time in a topology. So a node first asks the owners that it has not heard. */
  async learnTime(): Promise<void> {
    const { clockCheck, peers, ringGossip, timers } = this.#parts;
    const owners = clockCheck.unheardOwners.filter((id) => peers.isUp(id));
    const answers = owners.map((id) => ringGossip.agreeWith(id));
    if (answers.length > 0) await withinTime(timers, TIME_WAIT_MS, answers);
  }

  /** Creates a bucket, or refuses because another definition exists under its name. */
  async define(asked: WireBucket, guard?: ChangeGuard): Promise<WireBucket | Failure> {
    const { whyNotReady } = this.#parts.readiness;
    if (whyNotReady !== undefined) return failure(Error_Code.NOT_READY, whyNotReady);
    const made = await defineBucket(this.#parts, asked, partsLeftOut(asked), guard);
    return "bucket" in made ? made.bucket : made;
  }

  /** Number of requests that are running. */
  get requests(): number {
    return this.#parts.gate.requests;
  }

  listKeys(
    request: ListKeysRequest,
    traceparent?: string,
    origin?: Origin,
    isShown?: KeyFilter,
  ): Promise<ListKeysResponse | Failure> {
    const timeoutMs = this.#parts.limits.requestTimeoutMs;
    const cost = {
      bucket: request.bucket,
      bytes: 0,
      permits: permitsFor(ROWS_MAX, 0),
      timeoutMs,
      origin,
    };
    const span = this.#beginSpan("list_keys", "one", request, traceparent);
    return this.#observe("list_keys", "one", span, () =>
      this.#path.gateFor(request).pass(cost, () => listKeys(request, this.#parts, isShown)),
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
  return requestLevelOf("w" in request ? request.w : request.r, request.level);
}
