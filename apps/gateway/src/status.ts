import { once } from "node:events";
import { createServer, type Server } from "node:http";
import type { Store } from "@coterie/client";
import type { Address } from "@coterie/core";
import { Counter, Gauge, Histogram, Registry } from "prom-client";
import * as z from "zod";
import { type Described, type Endpoint, endpoint, json } from "./endpoint.ts";
import { openApiOf } from "./openapi.ts";
import { Problem } from "./problem.ts";

/** Anybody may ask for readiness, so the cluster is asked only this often. */
const READY_MS = 1_000;
const OK: Described = { description: "It is so.", body: z.object({ ok: z.literal(true) }) };

/** What a gateway tells about itself: its health, its metrics and its API. */
export class Status {
  readonly streams: Gauge;
  readonly #registry = new Registry();
  readonly #requests: Counter;
  readonly #seconds: Histogram;
  #asked: { readonly reachesCluster: Promise<unknown>; untilMs: number } | undefined;

  constructor(connections: () => number, waitingBytes: () => number) {
    const registers = [this.#registry];
    const gauge = (name: string, help: string, read?: () => number): Gauge => {
      const collect = (): void => read && made.set(read());
      const made: Gauge = new Gauge({ name, help, registers, collect });
      return made;
    };
    this.streams = gauge("coterie_http_streams", "Open watches and feeds.");
    gauge("coterie_http_connections", "Open connections.", connections);
    gauge(
      "coterie_http_waiting_answer_bytes",
      "Large answers that wait for their readers, and pages that are being read.",
      waitingBytes,
    );
    gauge(
      "process_resident_memory_bytes",
      "Resident memory size in bytes.",
      process.memoryUsage.rss,
    );
    this.#requests = new Counter({
      name: "coterie_http_requests_total",
      help: "Answered requests.",
      labelNames: ["operation", "status"],
      registers,
    });
    this.#seconds = new Histogram({
      name: "coterie_http_request_duration_seconds",
      help: "The time of requests, without watches and feeds.",
      labelNames: ["operation"],
      buckets: [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5],
      registers,
    });
  }

  count(operation: string, status: number, tookMs: number | undefined): void {
    this.#requests.inc({ operation, status });
    if (tookMs !== undefined) this.#seconds.observe({ operation }, tookMs / 1_000);
  }

  /** Serves the metrics and nothing else, so that whoever scrapes them needs no access to the data. */
  async serveMetrics({ host, port }: Address): Promise<Server> {
    const server = createServer(async ({ url }, response) => {
      if (url !== "/metrics") return response.writeHead(404).end();
      const metrics = await this.#registry.metrics();
      return response.writeHead(200, { "content-type": this.#registry.contentType }).end(metrics);
    });
    await once(server.listen(port, host), "listening");
    return server;
  }

  /** The endpoints of `api`, and these. */
  beside(api: readonly Endpoint[], version: string): readonly Endpoint[] {
    const page = (path: string, summary: string, answered: Described) =>
      ({
        id: /\w+/.exec(path)![0],
        method: "GET",
        path,
        summary,
        parameters: {},
        answers: { 200: answered },
      }) as const;
    let document: string | undefined;
    const all: Endpoint[] = [
      ...api,
      endpoint({
        ...page("/livez", "Whether the gateway runs", OK),
        isOpen: true,
        answer: async () => json({ ok: true }),
      }),
      endpoint({
        ...page("/readyz", "Whether the gateway reaches a node", OK),
        isOpen: true,
        answer: (_, { store }) => this.#reach(store).then(() => json({ ok: true })),
      }),
      endpoint({
        ...page("/metrics", "Metrics for Prometheus", {
          description: "The metrics.",
          body: "text",
        }),
        answer: async () => ({
          headers: { "content-type": this.#registry.contentType },
          body: await this.#registry.metrics(),
        }),
      }),
      endpoint({
        ...page("/openapi.json", "This document", {
          description: "OpenAPI 3.1.",
          body: z.object(),
        }),
        isOpen: true,
        async answer() {
          document ??= JSON.stringify(openApiOf(all, version));
          return { body: document };
        },
      }),
    ];
    return all;
  }

  #reach(store: Store): Promise<unknown> {
    if (this.#asked !== undefined && performance.now() < this.#asked.untilMs)
      return this.#asked.reachesCluster;
    const reachesCluster = store
      .buckets()
      .catch(() =>
        Promise.reject(new Problem("UNAVAILABLE", "no node of the cluster serves this gateway")),
      )
      .finally(() => {
        this.#asked!.untilMs = performance.now() + READY_MS;
      });
    this.#asked = { reachesCluster, untilMs: Number.POSITIVE_INFINITY };
    return reachesCluster;
  }
}
