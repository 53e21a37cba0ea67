import { readFileSync } from "node:fs";
import { connect } from "node:http2";
import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import {
  ExchangeRequestSchema,
  ExchangeResponseSchema,
  GetRequestSchema,
  KvService,
  type PeerCall,
  ReplicaService,
} from "@coterie/wire";
import {
  type CallOptions,
  type ChannelCredentials,
  Client,
  compressionAlgorithms,
  credentials,
  ServerCredentials,
  status as Status,
  type StatusObject,
} from "@grpc/grpc-js";
import { expect, onTestFinished, test } from "vitest";
import { echoed, merge, readResult, TestNode, type TestNodeOptions } from "../test/node.ts";
import { until } from "../test/until.ts";
import { CALLS_MAX, MESSAGE_BYTES_MAX } from "./channel-options.ts";
import { prefixed } from "./grpc-messages.ts";
import { GrpcServer } from "./grpc-server.ts";
import { OwnCertificates } from "./tls/certificates.ts";

const folder = new URL("../test/tls/", import.meta.url).pathname;
const read = (name: string): Buffer => readFileSync(`${folder}${name}`);
const DAY_MS = 86_400_000;
const COMPRESSIONS = ["identity", "deflate", "gzip"] as const;

interface ClientOptions extends Pick<CallOptions, "deadline"> {
  readonly compression?: (typeof COMPRESSIONS)[number];
  readonly secure?: ChannelCredentials;
}

/** Opens a session with the client of grpc-js, and says hello. */
async function openSession(options: ClientOptions = {}, nodeOptions: TestNodeOptions = {}) {
  const { compression = "identity", secure = credentials.createInsecure(), ...call } = options;
  const closes: string[] = [];
  const node = new TestNode({ onClose: (_, reason) => closes.push(reason), ...nodeOptions });
  const client = new Client(await node.listen(), secure, {
    "grpc.default_compression_algorithm": compressionAlgorithms[compression],
    "grpc.ssl_target_name_override": "localhost",
  });
  onTestFinished(() => {
    client.close();
    node.stop();
  });
  const stream = client.makeBidiStreamRequest(
    `/${ReplicaService.typeName}/Exchange`,
    (frame: { requests?: PeerCall[]; hello?: object }) =>
      Buffer.from(toBinary(ExchangeRequestSchema, create(ExchangeRequestSchema, frame))),
    (bytes) => fromBinary(ExchangeResponseSchema, bytes),
    call,
  );
  const sizes: (number | undefined)[] = [];
  stream.on("data", ({ responses }) => {
    for (const reply of responses) sizes.push(echoed(reply)?.length);
  });
  stream.on("error", () => {});
  const status = new Promise<StatusObject>((resolve) => stream.on("status", resolve));
  stream.write({ hello: {} });
  const ask = (bytes: number) => stream.write({ requests: [merge(new Uint8Array(bytes))] });
  return { node, stream, ask, sizes, status, closes };
}

test.each(COMPRESSIONS)(
  "with %s, small and large frames are carried out in order, up to the client's last",
  async (compression) => {
    const asked: number[] = [];
    const handle = ({ body }: PeerCall) => {
      const rowKey = body.case === "merge" ? body.value.rowKey : new Uint8Array();
      asked.push(rowKey.length);
      return readResult(rowKey);
    };
    const limits = { inFlightMax: 2 };
    const { stream, ask, sizes, status } = await openSession({ compression }, { handle, limits });
    const sent = [1, 300_000, 2, 3, 70_000, 4, 5, 6, 7, 8, 9];
    for (const bytes of sent) ask(bytes);
    stream.end();
    expect((await status).code).toBe(Status.OK);
    expect(asked).toEqual(sent);
    await until(() => sizes.length === sent.length, "the replies");
  },
);

test.each(COMPRESSIONS)(
  "with %s, a frame above the limit ends the session",
  async (compression) => {
    const { ask, status, closes, node } = await openSession({ compression });
    ask(MESSAGE_BYTES_MAX);
    expect((await status).code).toBe(Status.RESOURCE_EXHAUSTED);
    await until(() => closes.length === 1, "the close");
    expect(node.frames).toEqual([0]);
  },
);

test("a half-closed session that the node cuts does not end with OK", async () => {
  const { stream, ask, node, status } = await openSession(
    {},
    { handle: () => new Promise(() => {}) },
  );
  ask(1);
  stream.end();
  await until(() => node.halfCloses === 1, "the half-close");
  node.sessions.close("the node stops");
  expect((await status).code).toBe(Status.UNAVAILABLE);
});

test("a session outlasts a deadline of a month", async () => {
  const { stream, ask, sizes, status } = await openSession({ deadline: Date.now() + 30 * DAY_MS });
  ask(1);
  await until(() => sizes.length === 1, "the reply");
  stream.end();
  expect((await status).code).toBe(Status.OK);
});

test("a session ends at its deadline", async () => {
  const { status, closes } = await openSession({ deadline: Date.now() + 1_000 });
  expect((await status).code).toBe(Status.DEADLINE_EXCEEDED);
  await until(() => closes.length === 1, "the close");
  expect(closes[0]).not.toMatch(/silent/);
});

test("a session that is cancelled ends without waiting for its calls", async () => {
  const { stream, ask, node, closes } = await openSession(
    {},
    { handle: () => new Promise(() => {}) },
  );
  ask(1);
  await until(() => node.frames.length === 2, "the call");
  stream.cancel();
  await until(() => closes.length === 1, "the close");
  expect(closes).toEqual(["the connection to the other end is gone"]);
});

test("a session that the node closes ends with UNAVAILABLE and the reason", async () => {
  const { ask, sizes, node, status } = await openSession();
  ask(1);
  await until(() => sizes.length === 1, "the reply");
  node.sessions.close("the node stops: 100 % sure");
  expect(await status).toMatchObject({
    code: Status.UNAVAILABLE,
    details: "the node stops: 100 % sure",
  });
});

test.each([
  ["our port", { tls: { certificates: new OwnCertificates({ cert: `${folder}shop/n1.crt` }) } }],
  [
    "the credentials of grpc-js",
    {
      credentials: ServerCredentials.createSsl(
        read("shop/ca.crt"),
        [{ private_key: read("shop/n1.key"), cert_chain: read("shop/n1.crt") }],
        true,
      ),
    },
  ],
])("with TLS by %s, a session knows who has opened it", async (_, options) => {
  const [ca, key, cert] = ["ca.crt", "ann.key", "ann.crt"].map((name) => read(`shop/${name}`));
  const secure = credentials.createSsl(ca, key, cert, { checkServerIdentity: () => undefined });
  const { ask, sizes, node } = await openSession({ secure, compression: "gzip" }, options);
  ask(100_000);
  await until(() => sizes.length === 1, "the reply");
  expect(sizes).toEqual([100_000]);
  expect(node.sessions.sessions[0]?.identity).toMatchObject({ name: "ann" });
});

/** A server whose `Get` waits for ever if it is asked to wait. `send` makes a call of exactly these bytes. */
async function openRaw() {
  const timeouts: (number | undefined)[] = [];
  const sessions = new TestNode().sessions;
  const server = new GrpcServer().addService(ReplicaService, { exchange: sessions });
  server.addService(KvService, {
    get: ({ wait }, { timeoutMs }) => {
      timeouts.push(timeoutMs);
      return wait === undefined ? Promise.resolve({}) : new Promise(() => {});
    },
  });
  await server.bind("127.0.0.1:0");
  const connection = connect(`http://${server.address}`).on("error", () => {});
  onTestFinished(() => {
    connection.destroy();
    sessions.close();
    server.stop();
  });
  await new Promise((resolve) => connection.once("remoteSettings", resolve));
  const send = (path: string, body: Uint8Array, headers = {}): Promise<Record<string, unknown>> =>
    new Promise((resolve) => {
      const answer = {};
      const grpc = { ":method": "POST", ":path": path, "content-type": "application/grpc" };
      const stream = connection.request({ ...grpc, ...headers }).on("error", () => {});
      for (const event of ["response", "trailers"])
        stream.on(event, (fields) => Object.assign(answer, fields));
      stream
        .on("close", () => resolve(answer))
        .resume()
        .end(body);
    });
  return { send, timeouts };
}

const GET = `/${KvService.typeName}/Get`;
const EXCHANGE = `/${ReplicaService.typeName}/Exchange`;
const EMPTY = prefixed(new Uint8Array());

test.each(["720H", "43200M", "2592000S", "99999999H"])(
  "a unary call with the timeout %s has 24 days",
  async (timeout) => {
    const { send, timeouts } = await openRaw();
    expect(await send(GET, EMPTY, { "grpc-timeout": timeout })).toMatchObject({
      "grpc-status": "0",
    });
    expect(timeouts).toEqual([24 * DAY_MS]);
  },
);

test("calls that wait for a change hold back no other call of their connection", async () => {
  const { send, timeouts } = await openRaw();
  const watch = prefixed(toBinary(GetRequestSchema, create(GetRequestSchema, { wait: {} })));
  for (let i = 0; i < 2 * CALLS_MAX + 1; i++) void send(GET, watch);
  await until(() => timeouts.length > 2 * CALLS_MAX, "the watches");
  expect(await send(GET, EMPTY)).toMatchObject({ "grpc-status": "0" });
});

test.each([GET, EXCHANGE])("wrong frames for %s get the statuses that gRPC names", async (path) => {
  const { send, timeouts } = await openRaw();
  const marked = prefixed(new Uint8Array(1), true);
  expect(await send(path, marked, { "grpc-encoding": "zstd" })).toMatchObject({
    "grpc-status": String(Status.UNIMPLEMENTED),
    "grpc-accept-encoding": "identity,deflate,gzip",
  });
  for (const body of [marked, prefixed(new Uint8Array(9)).subarray(0, 7)])
    expect(await send(path, body)).toMatchObject({ "grpc-status": String(Status.INTERNAL) });
  expect(timeouts).toEqual([]);
});

test("a unary call is carried out only if it has exactly one message", async () => {
  const { send, timeouts } = await openRaw();
  const bodies = [
    new Uint8Array(),
    Buffer.concat([EMPTY, EMPTY]),
    Buffer.concat([EMPTY, Buffer.alloc(1)]),
  ];
  const answers = await Promise.all(bodies.map((body) => send(GET, body)));
  expect(answers.map((answer) => Number(answer["grpc-status"]))).toEqual([
    Status.UNIMPLEMENTED,
    Status.UNIMPLEMENTED,
    Status.INTERNAL,
  ]);
  expect(timeouts).toEqual([]);
});
