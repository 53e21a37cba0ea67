import type { CoterieError } from "../coterie-error.ts";
import type { Performed, Request } from "./call.ts";

/** What the client uses of a tracer of OpenTelemetry. */
export interface Tracer {
  startSpan(
    name: string,
    options?: { kind?: number; attributes?: Record<string, string> },
  ): TracerSpan;
}

/** What the client uses of a span of OpenTelemetry. */
export interface TracerSpan {
  spanContext(): {
    readonly traceId: string;
    readonly spanId: string;
    readonly traceFlags: number;
  };
  setAttribute(name: string, value: string | number): unknown;
  setStatus(status: { code: number; message?: string }): unknown;
  end(): void;
}

// Numbers of OpenTelemetry's `SpanKind.CLIENT` and `SpanStatusCode.ERROR`. The SDK does not depend on its packages.
const CLIENT = 2;
const ERROR = 2;

/** Begins the span of a request, named like those of other databases. */
export function startSpan(tracer: Tracer, request: Request): TracerSpan {
  const { kind } = request;
  const message: { bucket?: string; name?: string } = request.message(request.call.limitMs, false);
  const bucket = message.bucket ?? message.name ?? "";
  return tracer.startSpan(`${kind} ${bucket}`, {
    kind: CLIENT,
    attributes: {
      "db.system.name": "coterie",
      "db.operation.name": kind,
      "db.collection.name": bucket,
    },
  });
}

export function endSpan(span: TracerSpan, outcome: Performed | CoterieError): void {
  if ("body" in outcome) span.setAttribute("coterie.attempts", outcome.attempts);
  else {
    span.setAttribute("error.type", outcome.code);
    span.setStatus({ code: ERROR, message: outcome.message });
  }
  span.end();
}

/** In the form of W3C Trace Context. Undefined if the program has registered nothing that records spans. */
export function traceparentOf(span: TracerSpan): string | undefined {
  const { traceId, spanId, traceFlags } = span.spanContext();
  if (/^0*$/.test(traceId)) return undefined;
  return `00-${traceId}-${spanId}-${traceFlags.toString(16).padStart(2, "0")}`;
}
