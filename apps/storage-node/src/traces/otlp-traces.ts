import { systemTimers } from "@coterie/core";
import {
  type Span,
  type SpanFacts,
  type SpanName,
  type Spans,
  VERSION,
  withinTime,
} from "@coterie/node";
import {
  type Attributes,
  type Context,
  ROOT_CONTEXT,
  SpanKind,
  SpanStatusCode,
  TraceFlags,
  type Tracer,
  trace,
} from "@opentelemetry/api";
import { getNumberFromEnv, parseTraceParent } from "@opentelemetry/core";
import { OTLPTraceExporter } from "@opentelemetry/exporter-trace-otlp-http";
import {
  defaultResource,
  detectResources,
  envDetector,
  resourceFromAttributes,
} from "@opentelemetry/resources";
import {
  AlwaysOnSampler,
  BatchSpanProcessor,
  type SpanExporter,
  TracerProvider,
} from "@opentelemetry/sdk-trace";

/** How long the last spans may take to be sent when the node stops. */
const FLUSH_MS = 1_000;

export interface TraceOptions {
  /** The percentage of requests that begin a trace although their client records none. */
  readonly percent: number;
  /** Called with a sentence when spans cannot be sent, once until they can be sent again. */
  readonly onFailure: (reason: string) => void;
}

/**
 * Records traces and sends them to an OpenTelemetry collector by OTLP over HTTP. The standard variables configure it,
 * such as `OTEL_EXPORTER_OTLP_ENDPOINT`.
 */
export class OtlpTraces implements Spans {
  readonly #share: number;
  readonly #provider: TracerProvider;
  readonly #tracer: Tracer;
  /** Tells the id of the node, which is known only when its data is open. */
  readonly nameNode: (id: string) => void;

  constructor({ percent, onFailure }: TraceOptions) {
    this.#share = percent / 100;
    let nameNode!: (id: string) => void;
    const id = new Promise<string>((resolve) => {
      nameNode = resolve;
    });
    this.nameNode = nameNode;
    this.#provider = new TracerProvider({
      resource: defaultResource()
        .merge(
          resourceFromAttributes({
            "service.name": "coterie",
            "service.version": VERSION,
            "service.instance.id": id,
          }),
        )
        .merge(detectResources({ detectors: [envDetector] })),
      // `begin` decides before it creates anything.
      sampler: new AlwaysOnSampler(),
      spanProcessors: [
        new BatchSpanProcessor({
          exporter: new ReportingExporter(new OTLPTraceExporter(), onFailure),
          ...batchOptions(),
        }),
      ],
    });
    this.#tracer = this.#provider.getTracer("coterie", VERSION);
  }

  /**
   * Follows the decision of the sender if it has made one. Otherwise only requests of clients begin a trace: the node
   * that forwards one has already decided against it.
   */
  begin(name: SpanName, facts: SpanFacts, traceparent: string | undefined): Span | undefined {
    const parent = traceparent === undefined ? null : parseTraceParent(traceparent);
    if (parent === null) {
      if (facts.forwarded !== false || Math.random() >= this.#share) return undefined;
      return new OtlpSpan(this.#tracer, name, SpanKind.SERVER, facts, ROOT_CONTEXT);
    }
    if ((parent.traceFlags & TraceFlags.SAMPLED) === 0) return undefined;
    const context = trace.setSpanContext(ROOT_CONTEXT, { ...parent, isRemote: true });
    return new OtlpSpan(this.#tracer, name, SpanKind.SERVER, facts, context);
  }

  /** Sends what is left. */
  async close(): Promise<void> {
    await withinTime(systemTimers, FLUSH_MS, [this.#provider.shutdown().catch(() => {})]);
  }
}

/** The processor does not read its standard variables itself. */
function batchOptions(): Record<string, number> {
  const variables = Object.entries({
    scheduledDelayMillis: "OTEL_BSP_SCHEDULE_DELAY",
    exportTimeoutMillis: "OTEL_BSP_EXPORT_TIMEOUT",
    maxQueueSize: "OTEL_BSP_MAX_QUEUE_SIZE",
    maxExportBatchSize: "OTEL_BSP_MAX_EXPORT_BATCH_SIZE",
  });
  return Object.fromEntries(
    variables.flatMap(([option, name]) => {
      const value = getNumberFromEnv(name);
      return value === undefined ? [] : [[option, value]];
    }),
  );
}

class OtlpSpan implements Span {
  readonly traceparent: string;
  readonly #tracer: Tracer;
  readonly #span: ReturnType<Tracer["startSpan"]>;
  readonly #context: Context;

  constructor(tracer: Tracer, name: SpanName, kind: SpanKind, facts: SpanFacts, context: Context) {
    this.#tracer = tracer;
    this.#span = tracer.startSpan(name, { kind, attributes: attributesOf(facts) }, context);
    this.#context = trace.setSpan(context, this.#span);
    const { traceId, spanId } = this.#span.spanContext();
    this.traceparent = `00-${traceId}-${spanId}-01`;
  }

  begin(name: SpanName, facts: SpanFacts): Span {
    return new OtlpSpan(this.#tracer, name, SpanKind.CLIENT, facts, this.#context);
  }

  tell(facts: SpanFacts): void {
    this.#span.setAttributes(attributesOf(facts));
  }

  end(outcome: string, detail?: string): void {
    this.#span.setAttribute("coterie.result", outcome);
    if (outcome !== "ok") {
      this.#span.setStatus({ code: SpanStatusCode.ERROR, message: detail ?? outcome });
    }
    this.#span.end();
  }
}

/** `intendedFor` becomes `coterie.intended_for`. */
function attributesOf(facts: SpanFacts): Attributes {
  const attributes: Attributes = {};
  for (const [name, value] of Object.entries(facts)) {
    attributes[`coterie.${name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`)}`] = value;
  }
  return attributes;
}

/** Says when spans cannot be sent. The library would drop them in silence. */
class ReportingExporter implements SpanExporter {
  readonly #exporter: SpanExporter;
  readonly #onFailure: (reason: string) => void;
  #isFailing = false;

  constructor(exporter: SpanExporter, onFailure: (reason: string) => void) {
    this.#exporter = exporter;
    this.#onFailure = onFailure;
  }

  export(...[spans, done]: Parameters<SpanExporter["export"]>): void {
    this.#exporter.export(spans, (result) => {
      const { error } = result;
      if (error !== undefined && !this.#isFailing) this.#onFailure(error.message);
      this.#isFailing = error !== undefined;
      done(result);
    });
  }

  shutdown(): Promise<void> {
    return this.#exporter.shutdown();
  }
}
