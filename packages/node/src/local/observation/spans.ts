import type { NodeId } from "@coterie/core";
import type { ClientOperation, RequestLevel } from "./answered-request.ts";

/**
 * A piece of work. Requests of clients have the name of their operation. Within them, a node asks another one to
 * coordinate the request (`forward`), or lets replicas `read`, `write`, keep a `hint` or take a `repair`.
 */
export type SpanName = ClientOperation | "forward" | "read" | "write" | "hint" | "repair";

/** What is known about a piece of work. */
export interface SpanFacts {
  readonly bucket?: string;
  /** Undefined unless the operator allows keys in traces. */
  readonly key?: string;
  readonly group?: string;
  readonly partition?: number;
  readonly level?: RequestLevel;
  /** Another node has forwarded the request. */
  readonly forwarded?: boolean;
  /** The node that does the work. */
  readonly node?: NodeId;
  /** The primaries that a hint is for (`listNodeIds`). */
  readonly intendedFor?: string;
  /** How many replicas an answer needed, and those that counted (`listNodeIds`). */
  readonly required?: number;
  readonly acknowledged?: string;
  /** Undefined if replicas of an ordinary key were asked, for this request or for another one that it shared. */
  readonly answeredAs?: "linearizable" | "absentBucket";
}

/** A piece of work that runs. */
export interface Span {
  /** Names the span to other nodes, as W3C Trace Context does. Undefined: they need not know of it. */
  readonly traceparent: string | undefined;
  /** Begins a part of this work. It may end later than the whole. */
  begin(name: SpanName, facts: SpanFacts): Span;
  tell(facts: SpanFacts): void;
  /** `outcome` is `ok` or one word for the kind of failure, and `detail` a sentence about it. */
  end(outcome: string, detail?: string): void;
}

/**
 * Observes the work for single requests, for traces and for the log of slow requests. Without an observer, requests pay
 * nothing for it.
 */
export interface Spans {
  /**
   * Begins a span of this node, for a client's request or for another node. `traceparent` is the span of the sender if
   * it has told one. Returns undefined if nobody wants to know about this one.
   */
  begin(name: SpanName, facts: SpanFacts, traceparent: string | undefined): Span | undefined;
}
