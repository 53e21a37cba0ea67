// Lets the nodes continue the trace of a request (W3C Trace Context). The gateway records no span of its own.
import { AsyncLocalStorage } from "node:async_hooks";
import type { IncomingHttpHeaders } from "node:http";
import type { Tracer } from "@coterie/client";
import { INVALID_SPAN_CONTEXT, type SpanContext, trace } from "@opentelemetry/api";
import { parseTraceParent } from "@opentelemetry/core";

const caller = new AsyncLocalStorage<SpanContext | null>();

/** The tracer for the store of a gateway. It gives each call the span that the client of the request has named. */
export const callerTracer: Tracer = {
  startSpan: () => trace.wrapSpanContext(caller.getStore() ?? INVALID_SPAN_CONTEXT),
};

/** Serves a request within its trace. An invalid `traceparent` counts as none. */
export function inTrace<R>({ traceparent }: IncomingHttpHeaders, serve: () => R): R {
  return caller.run(typeof traceparent === "string" ? parseTraceParent(traceparent) : null, serve);
}
