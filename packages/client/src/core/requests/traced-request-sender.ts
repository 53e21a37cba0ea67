import { CoterieError } from "../coterie-error.ts";
import type { Performed, Request } from "./request.ts";
import { RequestSender, type RequestSenderOptions } from "./request-sender.ts";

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

/** Records a span for each request, named like those of other databases, and passes it on to the nodes. */
export class TracedRequestSender extends RequestSender {
  readonly #tracer: Tracer;

  constructor(options: RequestSenderOptions, tracer: Tracer) {
    super(options);
    this.#tracer = tracer;
  }

  override async perform(request: Request): Promise<Performed> {
    if (request.waitMs) return super.perform(request);
    const { operation, bucket } = subjectOf(request);
    const span = this.#tracer.startSpan(`${operation} ${bucket}`, {
      kind: CLIENT,
      attributes: {
        "db.system.name": "coterie",
        "db.operation.name": operation,
        "db.collection.name": bucket,
      },
    });
    try {
      const performed = await super.perform({ ...request, traceparent: traceparentOf(span) });
      span.setAttribute("coterie.attempts", performed.attempts);
      return performed;
    } catch (error) {
      if (error instanceof CoterieError) span.setAttribute("error.type", error.code);
      span.setStatus({ code: ERROR, message: error instanceof Error ? error.message : "" });
      throw error;
    } finally {
      span.end();
    }
  }
}

/** The message of the request knows what it is about. */
function subjectOf({ body, timeoutMs }: Request): { operation: string; bucket: string } {
  const { case: operation, value } = body(timeoutMs, false);
  if (value === undefined) return { operation: "unknown", bucket: "" };
  if ("bucket" in value) return { operation, bucket: value.bucket };
  return { operation, bucket: "name" in value ? value.name : "" };
}

/** In the form of W3C Trace Context. Undefined if the program has registered nothing that records spans. */
function traceparentOf(span: TracerSpan): string | undefined {
  const { traceId, spanId, traceFlags } = span.spanContext();
  if (/^0*$/.test(traceId)) return undefined;
  return `00-${traceId}-${spanId}-${traceFlags.toString(16).padStart(2, "0")}`;
}
