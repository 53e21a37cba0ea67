import { once } from "node:events";
import { type Agent, type IncomingHttpHeaders, type IncomingMessage, request } from "node:http";
import { createInterface } from "node:readline";
import { type TestCluster, testCluster } from "@coterie/testing";
import { afterAll, beforeAll, expect } from "vitest";
import { API } from "../src/api.ts";
import { Gateway, type GatewayOptions } from "../src/index.ts";
import { problemSchema } from "../src/problem.ts";

export const JSON_BODY = { "content-type": "application/json" };

interface Answer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly bytes: Buffer;
  readonly text: string;
  readonly json: ReturnType<typeof JSON.parse>;
}

/** A client that sends paths as they are given. It compares each answer with what the OpenAPI document says. */
export class Client {
  readonly gateway: Gateway;
  readonly #agent: Agent | false;

  /** Without an agent, each request has a connection of its own. */
  constructor(gateway: Gateway, agent: Agent | false = false) {
    this.gateway = gateway;
    this.#agent = agent;
  }

  /** `line` is a method and a path. A path that begins with a name is that of a bucket. */
  async send(line: string, headers = {}, body?: string | Buffer | object): Promise<Answer> {
    const { response, method, path } = await this.open(line, headers, body);
    const bytes = Buffer.concat(await response.toArray());
    const text = bytes.toString();
    const isJson = /json/.test(response.headers["content-type"] ?? "") && text !== "";
    const json = isJson ? JSON.parse(text) : undefined;
    const status = response.statusCode!;
    const described = API.find(
      (each) =>
        each.method === method &&
        new RegExp(
          `^${each.path.replace(/\{bucket\}/, "[^/]+").replace(/\{\w+\}/, ".*")}(\\?|$)`,
        ).test(path),
    )?.answers;
    if (status >= 400 && method !== "HEAD") {
      const schema = json.code === "SIBLINGS" ? described![status]!.body : problemSchema;
      expect((schema as typeof problemSchema).strict().parse(json).status).toBe(status);
      expect("retry-after" in response.headers).toBe(json.retryable || "expiresAt" in json);
    } else if (described !== undefined) {
      expect(Object.keys(described)).toContain(String(status));
      const schema = described[status]!.body;
      if (typeof schema === "object") expect(schema.parse(json)).toEqual(json);
    }
    return { status, headers: response.headers, bytes, text, json };
  }

  async open(line: string, headers = {}, given?: string | Buffer | object) {
    const [method, short] = line.split(" ") as [string, string];
    const path = short.startsWith("/") ? short : `/v1/buckets/${short}`;
    const isJson = typeof given === "object" && !Buffer.isBuffer(given);
    const body = isJson ? JSON.stringify(given) : given;
    const all = {
      ...(isJson && JSON_BODY),
      ...(body && { "content-length": Buffer.byteLength(body) }),
      ...headers,
    };
    const sent = request(this.gateway.url, { method, path, headers: all, agent: this.#agent });
    const [response] = (await once(sent.end(body), "response")) as [IncomingMessage];
    return { response, method, path };
  }

  /** The events that have data. */
  async *events(path: string, headers = {}) {
    const { response } = await this.open(`GET ${path}`, headers);
    expect(response.headers["content-type"]).toBe("text/event-stream; charset=utf-8");
    let fields: Record<string, string> = {};
    try {
      for await (const line of createInterface(response)) {
        const [, name, value] = /^(\w+): (.*)$/s.exec(line) ?? [];
        if (name !== undefined) fields[name] = value!;
        if (line !== "") continue;
        const { id, event, data } = fields;
        if (data !== undefined) yield { id: id!, event, json: JSON.parse(data) };
        fields = {};
      }
    } finally {
      response.destroy();
    }
  }
}

/** A cluster for the tests of one file, and two gateways that share nothing. */
export function twoGateways() {
  const started: Gateway[] = [];
  const faults: unknown[] = [];
  const world = {
    cluster: undefined as unknown as TestCluster,
    one: undefined as unknown as Client,
    other: undefined as unknown as Client,
    async start(options: Partial<GatewayOptions> = {}): Promise<Client> {
      const store = options.store ?? (await world.cluster.via(...world.cluster.nodes));
      const onFault = (error: unknown) => void faults.push(error);
      started.push(
        await Gateway.start({
          store,
          host: "127.0.0.1",
          port: 0,
          version: "1.0.0",
          onFault,
          ...options,
        }),
      );
      return new Client(started.at(-1)!);
    },
  };
  beforeAll(async () => {
    world.cluster = await testCluster();
    world.one = await world.start();
    world.other = await world.start();
    for (const mode of ["siblings", "lww", "linearizable", "types"])
      expect((await world.one.send(`PUT ${mode}?mode=${mode}`)).status).toBe(201);
  });
  afterAll(async () => {
    await Promise.all(started.map((gateway) => gateway.close()));
    await world.cluster.close();
    expect(faults).toEqual([]);
  });
  return world;
}
