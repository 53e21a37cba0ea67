import type { RowKey } from "@coterie/core";
import type { Bucket } from "@coterie/quorum";
import type { Era } from "@coterie/versions";
import type { Origin } from "../cluster/overload/fair-queue.ts";
import type { Ticket } from "../cluster/overload/overload-gate.ts";
import type { Span } from "../local/observation/spans.ts";
import type { Failure } from "../local/wire/failure.ts";
import type { AnswerOf, RequestKind, RequestOf } from "../local/wire/request-kinds.ts";

/** Who waits for an answer. Exactly one of the two is called. */
export interface Answerable<Answer> {
  readonly answer: (answer: Answer | Failure) => void;
  /** The node has a bug, or its disk has failed. */
  readonly fail: (error: unknown) => void;
}

/** What comes with the message of a request. */
export interface KeyCall<Kind extends RequestKind> extends Answerable<AnswerOf<Kind>> {
  /** On the monotonic clock, in milliseconds. Default: now. */
  readonly arrivedMs?: number | undefined;
  readonly origin?: Origin | undefined;
  /** The span of the sender, if it records a trace (W3C Trace Context). */
  readonly traceparent?: string | undefined;
  /** Set if the request comes from another node. */
  readonly forwarded?: ForwardingFacts;
  /** This node reads for a watch or a query. Metrics and traces do not hear of that. */
  readonly isOwn?: boolean;
}

/** Facts that come with a request that another node has forwarded. */
export interface ForwardingFacts {
  /** The era of the key's partition at that node, when it received the request from the client. */
  readonly receivedInEra: Era | undefined;
  /** That node could reach no primary, so this node may coordinate although it is a fallback. */
  readonly asFallback: boolean;
  /** The span of that node, if it records a trace. */
  readonly traceparent: string | undefined;
}

/** The part of a request that a read or a write of its row needs. */
export interface RequestTarget {
  bucket: Bucket;
  rowKey: RowKey;
  /** On the monotonic clock, in milliseconds. */
  readonly deadlineMs: number;
  /**
   * The era of the row's partition at the node that received the client's request, at that moment. Undefined if not
   * known.
   */
  era: Era | undefined;
  /** Set when no primary can be reached, so that a fallback may coordinate. */
  readonly mayBeFallback?: boolean;
  /** The span of the request, if it is observed. */
  readonly span?: Span | undefined;
}

/** The part that routing needs. A further attempt is a copy of it. */
export interface RoutedRequest<Kind extends RequestKind = RequestKind> extends RequestTarget {
  readonly kind: Kind;
  readonly message: RequestOf<Kind>;
  /** An attempt got no answer, and may have been carried out. */
  readonly isInDoubt: boolean;
}

/** The part that a coordinator needs. It ends the request with one of the two functions, once. */
export interface OpenRequest<Kind extends RequestKind = RequestKind> extends RoutedRequest<Kind> {
  readonly finish: (answer: AnswerOf<Kind> | Failure) => void;
  readonly fail: (error: unknown) => void;
}

/**
 * The one record of a request for a key, from its arrival to its answer. Each step of the `RequestPath` fills in its
 * fields: the gate those of the `Ticket`, and `TargetResolver` the row, the era and the bucket.
 */
export interface KeyRequest<Kind extends RequestKind = RequestKind>
  extends OpenRequest<Kind>,
    Omit<Ticket, "finish"> {
  readonly keySlot: number;
  readonly forwarded: ForwardingFacts | undefined;
}
