import { create, toBinary } from "@bufbuild/protobuf";
import { connect } from "@coterie/client";
import type { ClusterLook, KeyLook } from "@coterie/lab/console";
import { type GetRequest, GetRequestSchema } from "@coterie/wire";
import { Client, credentials, Metadata } from "@grpc/grpc-js";
import { OTLPTraceExporter } from "@opentelemetry/exporter-trace-otlp-http";
import { resourceFromAttributes } from "@opentelemetry/resources";
import { BatchSpanProcessor, TracerProvider } from "@opentelemetry/sdk-trace";
import { afterAll, beforeAll, expect, test } from "vitest";
import { CoterieProcess } from "../../support/coterie-process.ts";
import { eventually, PATIENCE_MS } from "../../support/eventually.ts";
import { RealCluster } from "../../support/real-cluster.ts";
import { type ReceivedSpan, TraceReceiver } from "../../support/trace-receiver.ts";

const receiver = new TraceReceiver();
let cluster: RealCluster;

/** Three owners, and n4, which forwards every request. */
beforeAll(async () => {
  process.env["OTEL_EXPORTER_OTLP_ENDPOINT"] = await receiver.listen();
  process.env["OTEL_BSP_SCHEDULE_DELAY"] = "100";
  cluster = await RealCluster.start(4, ["--trace-percent", "0", "--slow-request-ms", "1"], 3);
});

afterAll(async () => {
  // Other files of tests run in the same process.
  delete process.env["OTEL_EXPORTER_OTLP_ENDPOINT"];
  delete process.env["OTEL_BSP_SCHEDULE_DELAY"];
  await cluster.stop();
  receiver.close();
});

/** The spans of a trace as `sender name`, each below its parent. */
function tree(spans: readonly ReceivedSpan[], parent?: string, indent = ""): string[] {
  return spans
    .filter(({ parentSpanId }) => parentSpanId === parent)
    .flatMap((span) => {
      const { from, name, spanId, attributes } = span;
      const to = attributes["coterie.node"] === undefined ? "" : ` ${attributes["coterie.node"]}`;
      return [`${indent}${from} ${name}${to}`, ...tree(spans, spanId, `${indent}  `)];
    });
}

test("one trace leads from the program through the node that forwards and the coordinator to each replica, and to the hint for a dead one", async () => {
  const provider = new TracerProvider({
    resource: resourceFromAttributes({ "service.name": "shop" }),
    spanProcessors: [new BatchSpanProcessor({ exporter: new OTLPTraceExporter() })],
  });
  await using store = await connect(cluster.node("n4").address, {
    tracer: provider.getTracer("shop"),
    discover: false,
    timeoutMs: PATIENCE_MS,
  });
  const carts = store.bucket<string>("carts", { merge: "lww" });
  await carts.put("before", "milk"); // creates the bucket
  await cluster.kill("n3");
  await eventually(async () => {
    const { stdout } = await cluster.run(["status", "--json"]);
    const { nodes } = JSON.parse(stdout) as { nodes: { id: string; state: string }[] };
    expect(nodes.find(({ id }) => id === "n3")?.state).toBe("dead");
  });
  receiver.spans.length = 0;
  const receipt = (await carts.put("alice", "milk", { timeoutMs: 60_000 })).receipt;
  const { coordinator } = receipt;
  const other = coordinator === "n1" ? "n2" : "n1";
  const of = await eventually(() => {
    const root = receiver.spans.find(({ name }) => name === "put carts")!;
    expect(root).toBeDefined();
    const spans = receiver.spans.filter(({ traceId }) => traceId === root.traceId);
    expect(tree(spans)[0]).toBe("shop put carts");
    expect(tree(spans).sort()).toEqual(
      [
        "shop put carts",
        "  n4 put",
        `    n4 forward ${coordinator}`,
        `      ${coordinator} put`,
        `        ${coordinator} write ${coordinator}`,
        `        ${coordinator} write ${other}`,
        `          ${other} write`,
        `        ${coordinator} write n3`,
        `        ${coordinator} hint ${coordinator}`,
      ].sort(),
    );
    return (from: string, name: string) =>
      spans.find((span) => span.from === from && span.name === name)!.attributes;
  });
  expect(of(coordinator, "put")).toMatchObject({
    "coterie.bucket": "carts",
    "coterie.required": 2,
    "coterie.result": "ok",
    "coterie.forwarded": true,
  });
  expect(of(coordinator, "hint")).toMatchObject({ "coterie.intended_for": "n3" });
  await provider.shutdown();
  await cluster.restart("n3");
});

test("a client in another language is traced by the header of its call, and one that records nothing is not", async () => {
  receiver.spans.length = 0;
  const client = new Client(cluster.node("n1").address, credentials.createInsecure());
  const get = (headers: Record<string, string>) =>
    new Promise<void>((resolve, reject) => {
      const metadata = new Metadata();
      for (const [name, value] of Object.entries(headers)) metadata.set(name, value);
      client.makeUnaryRequest(
        "/coterie.v1.KvService/Get",
        (request: GetRequest) => Buffer.from(toBinary(GetRequestSchema, request)),
        (answer) => answer,
        create(GetRequestSchema, { bucket: "carts", key: Buffer.from("alice") }),
        metadata,
        (error) => (error === null ? resolve() : reject(error)),
      );
    });
  const traced = "11111111111111111111111111111111";
  await get({});
  await get({ traceparent: "00-22222222222222222222222222222222-3333333333333333-00" });
  await get({ traceparent: `00-${traced}-3333333333333333-01` });
  client.close();
  await eventually(() => expect(tree(receiver.spans, "3333333333333333")).not.toEqual([]));
  expect(new Set(receiver.spans.map(({ traceId }) => traceId))).toEqual(new Set([traced]));
});

test("a trace crosses the gateway, and a request with an invalid header is served without one", async () => {
  const gateway = new CoterieProcess([
    "http",
    "--cluster",
    cluster.addresses,
    "--listen",
    "127.0.0.1:0",
  ]);
  try {
    const url = await gateway.firstLine();
    const put = async (traceparent?: string): Promise<void> => {
      const headers = traceparent === undefined ? {} : { traceparent };
      const asked = { method: "PUT", body: "tea", headers };
      expect((await fetch(`${url}/v1/buckets/carts/keys/bob?timeout=30s`, asked)).status).toBe(200);
    };
    receiver.spans.length = 0;
    const [traced, other, span] = ["4".repeat(32), "5".repeat(32), "6".repeat(16)];
    const invalid = [`ff-${other}-${span}-01`, `00-${other}-${"0".repeat(16)}-01`, "nonsense"];
    for (const header of [...invalid, `00-${other}-${span}-00`]) await put(header);
    await put(`00-${traced}-${span}-01`);
    await put();
    await put(`00-${traced}-${"7".repeat(16)}-01`);
    await eventually(() => {
      for (const parent of [span, "7".repeat(16)])
        expect(tree(receiver.spans, parent)[0]).toMatch(/^n\d put$/);
    });
    expect(receiver.spans.filter(({ parentSpanId }) => parentSpanId === span)).toHaveLength(1);
    expect(receiver.spans.map(({ traceId }) => traceId)).not.toContain(other);
  } finally {
    gateway.signal("SIGTERM");
    await gateway.finished;
  }
});

/** The events of a kind in the logs of these nodes. */
function events(message: string, ids = ["n1", "n2", "n4"]) {
  const lines = ids.flatMap((id) => cluster.log(id).split("\n"));
  return lines
    .filter((line) => line.includes(`"msg":"${message}"`))
    .map((line) => JSON.parse(line));
}

test("a request that waits for a frozen replica is in the log with the reason, without its key and value", async () => {
  const frozen = cluster.process("n3").pid!;
  // This store is connected already, so the put is there before anybody notices that n3 stands still.
  await using store = await connect(cluster.node("n1").address, {
    discover: false,
    timeoutMs: PATIENCE_MS,
  });
  const bucket = store.bucket<string>("frozen", { merge: "lww" });
  await bucket.put("before", "milk", { level: "all", timeoutMs: 60_000 });
  process.kill(frozen, "SIGSTOP");
  try {
    const put = bucket.put("secret-key", "secret-value", { level: "all", timeoutMs: 6_000 });
    await expect(put).rejects.toThrow();
  } finally {
    process.kill(frozen, "SIGCONT");
  }
  await cluster.settled();
  await eventually(() => {
    const slow = events("a request was slow").filter((event) => event.bucket === "frozen");
    expect(slow).toContainEqual(
      expect.objectContaining({
        operation: "put",
        consistency: "all",
        partition: expect.any(Number),
        why: expect.stringMatching(/^n3 (took \d+|has not answered)/),
      }),
    );
  });
  for (const { id } of cluster.nodes) expect(cluster.log(id)).not.toMatch(/secret/);
});

test("an operator changes the log level of one node while it runs, and status tells", async () => {
  const levels = async (...args: string[]) =>
    JSON.parse((await cluster.run(["log-level", ...args, "--json"])).stdout).nodes;
  expect(await levels("debug", "--node", "n2", "--for", "1h")).toEqual([
    { id: "n2", level: "debug", forMs: expect.any(Number) },
  ]);
  expect(await levels()).toMatchObject([
    { id: "n1", level: "info" },
    { id: "n2", level: "debug" },
    { id: "n3", level: "info" },
    { id: "n4", level: "info" },
  ]);
  expect((await cluster.run(["status"])).stdout).toMatch(/^n2 .*log level debug/m);
  await levels("silent", "--node", "n2");
  const length = cluster.log("n2").length;
  await cluster.run(["put", "carts", "alice", "eggs", "--cluster", cluster.node("n2").address]);
  expect(cluster.log("n2")).toHaveLength(length);
  const unknown = await cluster.run(["log-level", "debug", "--node", "n9"]);
  expect(unknown.stderr).toMatch(/there is no node "n9"; the nodes are n1, n2, n3, n4/);
});

test("the console shows a node that dies and the writes that wait for it, but only to those who have its address", async () => {
  const shown = new CoterieProcess(["console", "--no-open", "--port", "0"], {
    // The console must go on without the only node that it was given.
    env: { COTERIE_CLUSTER: cluster.node("n3").address },
  });
  const address = new URL((await shown.firstLine()).trim());
  const ask = async (path: string, secret: string) =>
    fetch(new URL(path, address), { headers: { Authorization: `Bearer ${secret}` } });
  const look = async () =>
    (await (await ask("cluster.json", address.hash.slice(1))).json()) as ClusterLook;
  expect((await ask("cluster.json", "guess")).status).toBe(401);
  await eventually(async () =>
    expect((await look()).nodes.map(({ id, state }) => `${id} ${state}`)).toEqual(
      ["n1", "n2", "n3", "n4"].map((id) => `${id} alive`),
    ),
  );

  await using store = await connect(cluster.node("n1").address, {
    discover: false,
    timeoutMs: PATIENCE_MS,
  });
  const bucket = store.bucket<string>("console", { merge: "lww" });
  await cluster.kill("n3");
  await bucket.put("<b>late</b>", "milk", { timeoutMs: 60_000 });
  await eventually(async () => {
    const { nodes, links } = await look();
    expect(nodes.find(({ id }) => id === "n3")).toMatchObject({ state: "dead", rows: 0 });
    expect(nodes.flatMap(({ hintsFor }) => hintsFor)).toContain("n3");
    expect(links.find(({ from, to }) => from === "n1" && to === "n3")?.circuit).toBe("open");
  });
  const asked = new URLSearchParams({ bucket: "console", key: "<b>late</b>" });
  const answer = await ask(`key.json?${asked}`, address.hash.slice(1));
  const { replicas } = (await answer.json()) as KeyLook;
  expect(replicas.map(({ node }) => node).sort()).toEqual(["n1", "n2", "n3"]);
  expect(replicas.filter(({ versions }) => versions.length === 1).length).toBe(2);
  process.kill(shown.pid, "SIGINT");
  expect((await shown.finished).code).toBe(0);
  await cluster.restart("n3");
});
