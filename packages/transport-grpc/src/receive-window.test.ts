import { once } from "node:events";
import { readFileSync } from "node:fs";
import { connect, createSecureServer, createServer, type Http2Session } from "node:http2";
import type { AddressInfo } from "node:net";
import type { Duplex } from "node:stream";
import { create, toBinary } from "@bufbuild/protobuf";
import { ExchangeRequestSchema, ExchangeResponseSchema, ReplicaService } from "@coterie/wire";
import { describe, expect, onTestFinished, test } from "vitest";
import { Cable } from "../test/cable.ts";
import { canIsolate, runIsolated } from "../test/isolated.ts";
import { echoed, linkTo, merge, type NodeLink, readResult, TestNode } from "../test/node.ts";
import { until } from "../test/until.ts";
import { GrpcDialer } from "./grpc-dialer.ts";
import { prefixed } from "./grpc-messages.ts";
import { OPEN_BYTES, WINDOW_BYTES } from "./receive-window.ts";
import { OwnCertificates } from "./tls/certificates.ts";
import { DialCredentials } from "./tls/dial-credentials.ts";

const folder = new URL("../test/tls/shop/", import.meta.url).pathname;
const certificates = new OwnCertificates({ cert: `${folder}n1.crt` });
const [ca, cert, key] = ["ca.crt", "n2.crt", "n2.key"].map((name) => readFileSync(folder + name));

/** More than the buffers of a new TCP connection hold. */
const LARGE = new Uint8Array(6 << 20);
const ROUNDS = 4;
const PATIENT = { connectTimeoutMs: 60_000, silenceMs: 20_000 };

/** The settings of an end that opens its windows wide at once, as releases 0.3.0 and 0.4.0 do. */
const WIDE = { settings: { initialWindowSize: WINDOW_BYTES }, maxSessionMemory: 1024 };
function widen(session: Http2Session): void {
  session
    .on("error", () => {})
    .once("remoteSettings", () => session.setLocalWindowSize(WINDOW_BYTES));
  onTestFinished(() => session.destroy());
}

/** Writes a large frame several times, and counts the bytes that arrive. */
function flood(stream: Duplex, frame: Uint8Array): { bytes: number } {
  const received = { bytes: 0 };
  stream.on("error", () => {}).on("data", ({ length }) => (received.bytes += length));
  for (let round = 0; round < ROUNDS; round++) stream.write(prefixed(frame));
  return received;
}

describe.each(["http", "https"])("over %s, large values pass in both directions", (scheme) => {
  const isSecure = scheme === "https";
  const dialling = isSecure ? { credentials: new DialCredentials(certificates) } : {};

  function listen(): Promise<string> {
    const node = new TestNode({ limits: PATIENT, ...(isSecure && { tls: { certificates } }) });
    onTestFinished(() => node.stop());
    return node.listen();
  }

  test("between a link and a node", async () => {
    const link = linkTo(await listen(), { limits: PATIENT, ...dialling });
    onTestFinished(() => link.close());
    const calls = Array.from({ length: ROUNDS }, () => link.call(merge(LARGE), 60_000));
    for (const result of await Promise.all(calls))
      expect(result.type === "reply" ? echoed(result.reply)?.length : result.reason).toBe(
        LARGE.length,
      );
  });

  test("if only the node bounds its window", async () => {
    const tls = { ca, cert, key, servername: "n1", checkServerIdentity: () => undefined };
    const session = connect(`${scheme}://${await listen()}`, { ...WIDE, ...tls });
    widen(session);
    const stream = session.request({
      ":method": "POST",
      ":path": `/${ReplicaService.typeName}/Exchange`,
      "content-type": "application/grpc",
    });
    const frame = create(ExchangeRequestSchema, { hello: {}, requests: [merge(LARGE)] });
    const received = flood(stream, toBinary(ExchangeRequestSchema, frame));
    await until(() => received.bytes > ROUNDS * LARGE.length, "all replies", 20_000);
  });

  test("if only the link bounds its window", async () => {
    const server = isSecure ? createSecureServer({ ...WIDE, cert, key }) : createServer(WIDE);
    await once(server.on("session", widen).listen(0, "127.0.0.1"), "listening");
    const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    let frames = 0;
    const channel = new GrpcDialer(ReplicaService.method.exchange, dialling).dial(address, {
      frame: () => frames++,
      closed: () => {},
    });
    onTestFinished(() => {
      channel.close("done");
      server.close();
    });
    for (let round = 0; round < ROUNDS; round++)
      channel.send({ requests: [merge(LARGE)] }, () => {});
    const [stream] = await once(server, "stream");
    stream.respond();
    const frame = create(ExchangeResponseSchema, { responses: [readResult(LARGE)] });
    const received = flood(stream, toBinary(ExchangeResponseSchema, frame));
    const isDone = (): boolean => frames === ROUNDS && received.bytes > ROUNDS * LARGE.length;
    await until(isDone, "all frames", 20_000);
  });
});

test("a node never makes an end with the default window wait, because HAProxy could stall", async () => {
  const node = new TestNode();
  const session = connect(`http://${await node.listen()}`).on("error", () => {});
  onTestFinished(() => node.stop());
  await until(() => session.state.remoteWindowSize === OPEN_BYTES, "the window to open");
});

test.skipIf(!canIsolate)(
  "they also pass if TCP's buffers are small and fixed (needs Linux)",
  async () => {
    const limit = "for f in /proc/sys/net/ipv4/tcp_[rw]mem; do echo 4096 65536 65536 > $f; done";
    expect(await runIsolated(limit, "two-way-flood.ts")).toBe("35 MiB of calls, 70 MiB of replies");
  },
);

async function linkOverCable(
  limits: { silenceMs: number },
  isSecure = false,
): Promise<[NodeLink, Cable]> {
  const node = new TestNode({ limits, ...(isSecure && { tls: { certificates } }) });
  const address = await node.listen();
  const cable = await Cable.to(() => address);
  const link = linkTo(cable.address, {
    limits: { ...PATIENT, ...limits },
    ...(isSecure && { credentials: new DialCredentials(certificates) }),
  });
  onTestFinished(() => {
    link.close();
    node.stop();
    return cable.close();
  });
  return [link, cable];
}

test("on a long link, both windows grow until a round trip carries megabytes", async () => {
  const [link, cable] = await linkOverCable(PATIENT, true);
  cable.stretch(50);
  const isWide = (): boolean => Math.min(...Object.values(cable.mostUnderWay)) > 1 << 20;
  // A busy machine delivers less in a round trip, and needs more of them.
  for (let round = 0; round < 10 && !isWide(); round++)
    expect(await link.call(merge(LARGE), 60_000)).toMatchObject({ type: "reply" });
  expect(cable.mostUnderWay.up).toBeGreaterThan(1 << 20);
  expect(cable.mostUnderWay.down).toBeGreaterThan(1 << 20);
});

test("a frame that takes longer than the limit of silence breaks the session at neither end", async () => {
  const [link, cable] = await linkOverCable({ silenceMs: 2_000 });
  // Each direction takes at least three seconds.
  cable.stretch(0, 100);
  expect(await link.call(merge(new Uint8Array(300_000)), 60_000)).toMatchObject({ type: "reply" });
  expect(cable.taken).toBe(1);
});
