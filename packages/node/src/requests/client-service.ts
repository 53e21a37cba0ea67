import type {
  CommitRequest,
  CommitResponse,
  GetTopologyResponse,
  ListRequest,
  ListResponse,
  QueryIndexRequest,
  QueryIndexResponse,
  Bucket as WireBucket,
} from "@coterie/wire";
import type { CoreWith } from "../cluster/core/core.ts";
import type { Origin } from "../cluster/overload/fair-queue.ts";
import { LongPolls } from "../cluster/overload/long-polls.ts";
import type { LinearizableBuckets } from "../linearizable/linearizable-buckets.ts";
import { withinTime } from "../local/background/within-time.ts";
import { requestLevelOf } from "../local/observation/answered-request.ts";
import type { Failure } from "../local/wire/failure.ts";
import type { AnswerOf, RequestKind, RequestOf } from "../local/wire/request-kinds.ts";
import { type CommitParts, commit } from "./commit.ts";
import { type ChangeGuard, defineBucket } from "./define-bucket.ts";
import type { ForwardingFacts } from "./key-request.ts";
import { IndexQueries } from "./queries/index-queries.ts";
import type { KeyFilter } from "./queries/listing-page.ts";
import { Listings } from "./queries/listings.ts";
import { RequestPath } from "./serve.ts";
import { type TopologyParts, topologyOf } from "./topology.ts";
import { Watches, type WatchesParts } from "./watches/watches.ts";

/** A frozen owner holds up a topology for this long at most. */
const TIME_WAIT_MS = 50;

export interface ClientServiceParts
  extends CommitParts,
    WatchesParts,
    CoreWith<"store" | "buckets" | "gate" | "replicas" | "installedRing" | "peers" | "ringGossip"> {
  readonly linearizableBuckets: LinearizableBuckets;
  readonly linearizableCoordinator: TopologyParts["linearizableCoordinator"];
  /** How long a deleted key is remembered at least. */
  readonly collectGraceMs: number;
}

/**
 * Serves the requests of clients. Any node takes any request. Methods never throw: an error is returned as a `Failure`.
 *
 * Requests for a key go down the `RequestPath`. Sessions give them to `path` themselves, without a promise.
 *
 * `traceparent` is the W3C trace header of a client that records a trace.
 */
export class ClientService {
  readonly longPolls: LongPolls;
  readonly watches: Watches;
  /** For Coterie's own packages: this member may change in any release. */
  readonly path: RequestPath;
  readonly #parts: ClientServiceParts;
  readonly #queries: IndexQueries;
  readonly #listings: Listings;

  constructor(parts: ClientServiceParts) {
    this.#parts = parts;
    this.longPolls = new LongPolls(parts.timers);
    this.path = new RequestPath(parts);
    this.#queries = new IndexQueries(parts, this.path);
    this.#listings = new Listings(parts, this.path);
    this.watches = new Watches(parts, (read) =>
      this.path.serve("key" in read ? "get" : "getRange", read, { isOwn: true }),
    );
  }

  /** Answers a client's request, and tells metrics and traces about it. */
  serve<Kind extends RequestKind>(
    kind: Kind,
    request: RequestOf<Kind>,
    traceparent?: string,
    origin?: Origin,
  ): Promise<AnswerOf<Kind> | Failure> {
    return this.path.serve(kind, request, { traceparent, origin });
  }

  /** Coordinates a request that another node has forwarded, or refuses it. */
  coordinateForwarded<Kind extends RequestKind>(
    kind: Kind,
    request: RequestOf<Kind>,
    forwarded: ForwardingFacts,
  ): Promise<AnswerOf<Kind> | Failure> {
    return this.path.serve(kind, request, { traceparent: forwarded.traceparent, forwarded });
  }

  /** Whether the answer to a request waits for another region. */
  goesFar(request: { readonly bucket: string }): boolean {
    return this.path.goesFar(request);
  }

  // The other calls of clients. They are not routed to a coordinator.

  /** Commits a transaction of a linearizable bucket, or reads several of its keys as they were at one moment. */
  commit(
    request: CommitRequest,
    traceparent?: string,
    origin?: Origin,
  ): Promise<CommitResponse | Failure> {
    return this.#parts.observers.observe("commit", "default", request, traceparent, () =>
      commit(this.#parts, this.path, request, origin),
    );
  }

  /** Reads one page of the keys whose values have certain fields. */
  queryIndex(
    request: QueryIndexRequest,
    traceparent?: string,
    origin?: Origin,
  ): Promise<QueryIndexResponse | Failure> {
    const level = requestLevelOf(request.r, request.level);
    return this.#parts.observers.observe("query_index", level, request, traceparent, () =>
      this.#queries.query(request, origin),
    );
  }

  /** Reads one page of the keys of a bucket, in their order. */
  list(
    request: ListRequest,
    traceparent?: string,
    origin?: Origin,
    isShown?: KeyFilter,
  ): Promise<ListResponse | Failure> {
    const level = requestLevelOf(request.r, request.level);
    return this.#parts.observers.observe("list_keys", level, request, traceparent, () =>
      this.#listings.list(request, origin, isShown),
    );
  }

  /** The ring and the addresses, for clients that send requests straight to a replica. */
  topology(): GetTopologyResponse | Failure {
    return topologyOf(this.#parts);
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
    const { refusal } = this.#parts.readiness;
    if (refusal !== undefined) return refusal;
    const made = await defineBucket(this.#parts, asked, guard);
    return "bucket" in made ? made.bucket : made;
  }

  /** Number of requests that are running. */
  get requests(): number {
    return this.#parts.gate.requests;
  }
}
