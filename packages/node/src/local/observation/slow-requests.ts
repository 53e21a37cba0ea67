import type { Clock, NodeId, Timer, Timers } from "@coterie/core";
import type { ClientOperation, RequestLevel } from "./answered-request.ts";
import type { Span, SpanFacts, SpanName, Spans } from "./spans.ts";

export type SlowRequestEvent =
  | ({ readonly type: "slowRequest" } & SlowRequest)
  /** Slow requests of the last second that were not reported one by one. */
  | { readonly type: "slowRequestsLeftOut"; readonly count: number };

/** A request that took longer than the operator wants. It never has the value, and the key only if that is allowed. */
interface SlowRequest {
  readonly operation: ClientOperation;
  readonly bucket: string;
  readonly key?: string;
  readonly group?: string;
  readonly partition?: number;
  /** The replicas that the client asked for. Lines of a log have a `level` of their own. */
  readonly consistency: RequestLevel;
  /** Another node took the request from the client. */
  readonly forwarded?: true;
  readonly result: string;
  readonly tookMs: number;
  /** What was asked of each node, in this order. Without a time, there was no answer when the request ended. */
  readonly replicas: readonly {
    readonly node: NodeId;
    readonly work: SpanName;
    readonly tookMs?: number;
    readonly result: string;
  }[];
  /** Why it took so long, as far as that is known. */
  readonly why?: string;
}

export interface SlowRequestsParts {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly timers: Timers;
  /** Requests that took at least this long are reported. */
  readonly thresholdMs: number;
  /** What is wrong with this node at present, as phrases. */
  readonly troubles: () => readonly (string | undefined)[];
  /** Number of requests that are running on this node. */
  readonly running: () => number;
  readonly onEvent: (event: SlowRequestEvent) => void;
  /** Traces are recorded through this object as well. */
  readonly traces: Spans | undefined;
}

/** More slow requests than this in a second are only counted, so that a bad moment does not fill the log. */
const REPORTS_MAX = 10;
const SECOND_MS = 1_000;
/** A part of the work explains the time of a request if it took at least this share of it. */
const NOTABLE_SHARE = 1 / 3;
/** With fewer requests than this, they hardly wait for one another. */
const MANY_REQUESTS = 64;

/** Reports the requests that took long, with the time of each replica and the reason if it is known. */
export class SlowRequests implements Spans {
  readonly #parts: SlowRequestsParts;
  /** Numbers of slow requests since the present second began. */
  #reported = 0;
  #leftOut = 0;
  /** Ends the second that began with the first slow request. */
  #second: Timer | undefined;

  constructor(parts: SlowRequestsParts) {
    this.#parts = parts;
  }

  begin(name: SpanName, facts: SpanFacts, traceparent: string | undefined): Span | undefined {
    const { clock, traces } = this.#parts;
    const trace = traces?.begin(name, facts, traceparent);
    // Copies for other nodes have no level. The coordinator of the request reports them.
    if (facts.level === undefined) return trace;
    return new TimedSpan(clock, name, facts, trace, (request) => this.#ended(request));
  }

  #ended(request: TimedSpan): void {
    const { thresholdMs, timers, onEvent } = this.#parts;
    if (request.tookMs! < thresholdMs) return;
    this.#second ??= timers.after(SECOND_MS, () => this.#endSecond());
    if (this.#reported === REPORTS_MAX) {
      this.#leftOut++;
    } else {
      this.#reported++;
      onEvent({ type: "slowRequest", ...this.#describe(request) });
    }
  }

  #endSecond(): void {
    const count = this.#leftOut;
    this.#second = undefined;
    this.#reported = 0;
    this.#leftOut = 0;
    if (count > 0) this.#parts.onEvent({ type: "slowRequestsLeftOut", count });
  }

  #describe(request: TimedSpan): SlowRequest {
    const { bucket = "", group, key, partition, level = "default", forwarded } = request.facts;
    const why = this.#reasons(request).join("; ");
    return {
      // Only requests of clients have a level: see `begin`.
      operation: request.name as ClientOperation,
      bucket,
      ...(group === undefined ? {} : { group }),
      ...(key === undefined ? {} : { key }),
      ...(partition === undefined ? {} : { partition }),
      consistency: level,
      ...(forwarded === true ? { forwarded } : {}),
      result: request.outcome,
      tookMs: rounded(request.tookMs!),
      replicas: request.parts.map(({ name, facts: { node = "" }, tookMs, outcome }) =>
        tookMs === undefined
          ? { node, work: name, result: "running" }
          : { node, work: name, tookMs: rounded(tookMs), result: outcome },
      ),
      ...(why === "" ? {} : { why }),
    };
  }

  #reasons(request: TimedSpan): string[] {
    const { self, troubles, running } = this.#parts;
    const notableMs = request.tookMs! * NOTABLE_SHARE;
    const endMs = request.beganMs + request.tookMs!;
    const slow = request.parts.filter(
      ({ beganMs, tookMs = endMs - beganMs }) => tookMs >= notableMs,
    );
    const answered = slow.filter(({ tookMs }) => tookMs !== undefined);
    // A request that went well did not wait for those that have not answered yet.
    const isExplained = request.outcome === "ok" && answered.length > 0;
    const reasons = (isExplained ? answered : slow).map((part) => reasonOf(part, self));
    const [first] = request.parts;
    const isShared = first === undefined && request.facts.answeredAs === undefined;
    if (isShared && request.name === "get" && request.outcome === "ok") {
      reasons.push("it got the answer of another get of this key, which was slow");
    } else if (first !== undefined && first.beganMs - request.beganMs >= notableMs) {
      const waitedMs = rounded(first.beganMs - request.beganMs);
      reasons.push(`it waited ${waitedMs} ms on this node before a replica was asked`);
    }
    for (const trouble of troubles()) {
      if (trouble !== undefined) reasons.push(`this node is degraded: ${trouble}`);
    }
    const others = running();
    if (others >= MANY_REQUESTS) reasons.push(`${others} requests are running on this node`);
    return reasons;
  }
}

function reasonOf({ name, facts, tookMs, outcome, detail }: TimedSpan, self: NodeId): string {
  const { node } = facts;
  const who = node === self ? "this node" : node;
  if (tookMs === undefined) return `${who} has not answered yet (${name})`;
  const took = `${who} took ${rounded(tookMs)} ms (${name})`;
  return outcome === "ok" ? took : `${took} and failed: ${detail ?? outcome}`;
}

function rounded(ms: number): number {
  return Math.round(10 * ms) / 10;
}

/** A request or a part of it, with its times. It passes everything on to the trace if there is one. */
class TimedSpan implements Span {
  readonly name: SpanName;
  readonly beganMs: number;
  readonly parts: TimedSpan[] = [];
  facts: SpanFacts;
  /** Undefined while it runs. */
  tookMs: number | undefined;
  outcome = "";
  detail: string | undefined;
  readonly #clock: Clock;
  readonly #trace: Span | undefined;
  readonly #onEnd: ((span: TimedSpan) => void) | undefined;

  constructor(
    clock: Clock,
    name: SpanName,
    facts: SpanFacts,
    trace: Span | undefined,
    onEnd?: (span: TimedSpan) => void,
  ) {
    this.#clock = clock;
    this.name = name;
    this.facts = facts;
    this.#trace = trace;
    this.#onEnd = onEnd;
    this.beganMs = clock.monotonicMs();
  }

  get traceparent(): string | undefined {
    return this.#trace?.traceparent;
  }

  begin(name: SpanName, facts: SpanFacts): Span {
    const part = new TimedSpan(this.#clock, name, facts, this.#trace?.begin(name, facts));
    // What is done after the answer, such as a repair, did not make the request slow.
    if (this.tookMs === undefined) this.parts.push(part);
    return part;
  }

  tell(facts: SpanFacts): void {
    this.facts = { ...this.facts, ...facts };
    this.#trace?.tell(facts);
  }

  end(outcome: string, detail?: string): void {
    this.tookMs = this.#clock.monotonicMs() - this.beganMs;
    this.outcome = outcome;
    this.detail = detail;
    this.#trace?.end(outcome, detail);
    this.#onEnd?.(this);
  }
}
