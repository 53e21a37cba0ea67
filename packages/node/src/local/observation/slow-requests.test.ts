import { VirtualTime } from "@coterie/core/testing";
import { expect, test } from "vitest";
import type { NodeEvent } from "../../node-event.ts";
import { SlowRequests } from "./slow-requests.ts";
import type { Span, SpanFacts, SpanName, Spans } from "./spans.ts";

const PUT: SpanFacts = { bucket: "carts", level: "quorum", forwarded: false };

function scene(changes: { trouble?: string; running?: number; traces?: Spans } = {}) {
  const time = new VirtualTime();
  const events: NodeEvent[] = [];
  const requests = new SlowRequests({
    self: "n1",
    clock: time,
    timers: time,
    thresholdMs: 100,
    troubles: () => [undefined, changes.trouble],
    running: () => changes.running ?? 1,
    onEvent: (event) => events.push(event),
    traces: changes.traces,
  });
  const begin = (name: SpanName = "put") => requests.begin(name, PUT, undefined)!;
  return { time, events, begin };
}

test("a slow request is reported with the time of each replica and the reason, a fast one is not", async () => {
  const { time, events, begin } = scene();
  const fast = begin();
  const request = begin();
  request.tell({ partition: 17 });
  const own = request.begin("write", { node: "n1" });
  const dead = request.begin("write", { node: "n2" });
  const silent = request.begin("write", { node: "n3" });
  await time.run(3);
  own.end("ok");
  await time.run(96);
  fast.end("ok");
  expect(events).toEqual([]);
  await time.run(101);
  dead.end("lost", "the connection broke");
  request.begin("hint", { node: "n4" }).end("ok");
  request.end("ok");
  silent.end("ok");
  expect(events).toEqual([
    {
      type: "slowRequest",
      operation: "put",
      bucket: "carts",
      partition: 17,
      consistency: "quorum",
      result: "ok",
      tookMs: 200,
      replicas: [
        { node: "n1", work: "write", tookMs: 3, result: "ok" },
        { node: "n2", work: "write", tookMs: 200, result: "lost" },
        { node: "n3", work: "write", result: "running" },
        { node: "n4", work: "hint", tookMs: 0, result: "ok" },
      ],
      why: "n2 took 200 ms (write) and failed: the connection broke",
    },
  ]);
});

test("a request that failed may have waited for every replica", async () => {
  const { time, events, begin } = scene();
  const request = begin();
  const slow = request.begin("write", { node: "n1" });
  request.begin("write", { node: "n2" });
  await time.run(120);
  slow.end("ok");
  request.end("in_doubt");
  const why = "this node took 120 ms (write); n2 has not answered yet (write)";
  expect(events).toMatchObject([{ result: "in_doubt", why }]);
});

test("the reason names what is wrong with this node, its load, and the time before a replica was asked", async () => {
  const { time, events, begin } = scene({ trouble: "its disk takes 1200 ms", running: 300 });
  const request = begin();
  await time.run(150);
  request.begin("read", { node: "n1" }).end("ok");
  request.end("ok");
  expect(events).toMatchObject([
    {
      why: "it waited 150 ms on this node before a replica was asked; this node is degraded: its disk takes 1200 ms; 300 requests are running on this node",
    },
  ]);
});

test("a get that shares the read of another one says so", async () => {
  const { time, events, begin } = scene();
  const request = begin("get");
  await time.run(150);
  request.end("ok");
  expect(events).toMatchObject([{ why: expect.stringMatching(/the answer of another get/) }]);
  const linearizable = begin("get");
  linearizable.tell({ answeredAs: "linearizable" });
  await time.run(150);
  linearizable.end("ok");
  expect(events[1]).not.toHaveProperty("why");
});

test("ten slow requests are reported in a second, and the others are counted", async () => {
  const { time, events, begin } = scene();
  const slow = Array.from({ length: 25 }, () => begin());
  await time.run(100);
  for (const request of slow) request.end("ok");
  expect(events).toHaveLength(10);
  await time.run(1_000);
  expect(events.slice(10)).toEqual([{ type: "slowRequestsLeftOut", count: 15 }]);
  const later = begin();
  await time.run(100);
  later.end("ok");
  expect(events.at(-1)).toMatchObject({ type: "slowRequest" });
});

test("a trace gets everything as well", () => {
  const told: unknown[] = [];
  const span = (name: string): Span => ({
    traceparent: `span of ${name}`,
    begin: (part, facts) => {
      told.push([part, facts]);
      return span(part);
    },
    tell: (facts) => told.push(facts),
    end: (outcome) => told.push(`${name}: ${outcome}`),
  });
  const { begin } = scene({ traces: { begin: (name) => span(name) } });
  const request = begin();
  const part = request.begin("write", { node: "n2" });
  expect([request.traceparent, part.traceparent]).toEqual(["span of put", "span of write"]);
  request.tell({ partition: 1 });
  part.end("ok");
  request.end("in_doubt");
  expect(told).toEqual([["write", { node: "n2" }], { partition: 1 }, "write: ok", "put: in_doubt"]);
});
