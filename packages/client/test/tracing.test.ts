import { Error_Code } from "@coterie/wire";
import { type Tracer as OpenTelemetryTracer, trace } from "@opentelemetry/api";
import { expect, test } from "vitest";
import type { Tracer } from "../src/core.ts";
import { refuse, ScriptedCluster } from "./scripted-cluster.ts";

const TRACE = "0af7651916cd43dd8448eb211c80319c";

/** Records spans as a tracer of OpenTelemetry would. */
function recording() {
  const spans: { name: string; attributes: Record<string, unknown>; isEnded: boolean }[] = [];
  const tracer: Tracer = {
    startSpan: (name, options) => {
      const span = { name, attributes: { ...options?.attributes }, isEnded: false };
      spans.push(span);
      return {
        spanContext: () => ({ traceId: TRACE, spanId: "b7ad6b7169203331", traceFlags: 1 }),
        setAttribute: (key, value) => Object.assign(span.attributes, { [key]: value }),
        setStatus: (status) => Object.assign(span.attributes, { status: status.code }),
        end: () => Object.assign(span, { isEnded: true }),
      };
    },
  };
  return { tracer, spans };
}

test("each request has a span, which the nodes are told", async () => {
  const { tracer, spans } = recording();
  const cluster = new ScriptedCluster({ tracer });
  await cluster.open();
  await cluster.outcome(cluster.store.rawBucket("notes").get("k"));
  expect(cluster.asked.at(-1)?.call.traceparent).toBe(`00-${TRACE}-b7ad6b7169203331-01`);
  expect(spans).toEqual([
    {
      name: "get notes",
      isEnded: true,
      attributes: {
        "db.system.name": "coterie",
        "db.operation.name": "get",
        "db.collection.name": "notes",
        "coterie.attempts": 1,
      },
    },
  ]);
});

test("the span of a request that fails has the code of the error", async () => {
  const { tracer, spans } = recording();
  const cluster = new ScriptedCluster({ tracer });
  await cluster.open();
  for (const id of ["a", "b", "c"]) cluster.scripts.set(id, () => refuse(Error_Code.INVALID));
  await cluster.outcome(cluster.store.rawBucket("notes").get("k"));
  expect(spans).toMatchObject([
    { isEnded: true, attributes: { "error.type": "INVALID", status: 2 } },
  ]);
});

test("without a tracer, or while nothing records its spans, the nodes are told nothing", async () => {
  const idle: OpenTelemetryTracer = trace.getTracer("test");
  for (const options of [{}, { tracer: idle }]) {
    const cluster = new ScriptedCluster(options);
    await cluster.open();
    await cluster.outcome(cluster.store.rawBucket("notes").get("k"));
    expect(cluster.asked.at(-1)?.call.traceparent).toBeUndefined();
  }
});

test("an object that is not a tracer is refused with an example", () => {
  const options = { tracer: trace as unknown as Tracer };
  expect(() => new ScriptedCluster(options)).toThrow(/tracer is .* such as trace.getTracer/);
});
