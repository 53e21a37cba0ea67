// Unary calls to an HTTP/2 server that acts as proxies do.
import { once } from "node:events";
import {
  type ClientHttp2Session,
  constants,
  createServer,
  type IncomingHttpHeaders,
  type ServerHttp2Stream,
} from "node:http2";
import type { AddressInfo } from "node:net";
import { Error_Code as Code } from "@coterie/wire";
import { expect, onTestFinished, test, vi } from "vitest";
import { Cable } from "../../test/cable.ts";
import { prefixed } from "../grpc-messages.ts";
import { OPEN_BYTES } from "../receive-window.ts";
import { kvClient } from "../unary-client.ts";

const dialled: ClientHttp2Session[] = [];
vi.mock("node:http2", async (original) => {
  const http2 = await original<typeof import("node:http2")>();
  const connect = (...args: Parameters<typeof http2.connect>) =>
    dialled[dialled.push(http2.connect(...args)) - 1];
  return { ...http2, connect };
});
vi.mock("node:dns/promises", () => ({ lookup: async () => [{ address: "127.0.0.1" }] }));

/** Resolves to the address. */
async function serve(
  onStream: (stream: ServerHttp2Stream, headers: IncomingHttpHeaders) => void,
): Promise<string> {
  const server = createServer().on("session", (session) => session.on("error", () => {}));
  server.on("stream", (stream, headers) =>
    onStream(stream.on("error", () => {}).resume() as ServerHttp2Stream, headers),
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

function answer(stream: ServerHttp2Stream): void {
  stream.respond({ "content-type": "application/grpc" }, { waitForTrailers: true });
  stream.once("wantTrailers", () => stream.sendTrailers({ "grpc-status": "0" }));
  stream.end(prefixed(new Uint8Array()));
}

function clientOf(address: string): ReturnType<typeof kvClient> {
  const client = kvClient(address, { timeoutMs: 120_000 });
  onTestFinished(() => client.close());
  return client;
}

const OK = { type: "ok" };

test("if a server takes only two calls on each connection, each of many is carried out once", async () => {
  let carriedOut = 0;
  const address = await serve((stream) => {
    if (stream.id! > 3) return;
    if (stream.id === 3) stream.session!.goaway(constants.NGHTTP2_NO_ERROR, 3);
    carriedOut++;
    answer(stream);
  });
  const client = clientOf(address);
  const results = await Promise.all(Array.from({ length: 15 }, () => client.put({})));
  expect(results).toMatchObject(Array(15).fill(OK));
  expect(carriedOut).toBe(15);
});

test("a refused call that is lost at its second attempt is in doubt, and is not sent a third time", async () => {
  const ids: number[] = [];
  const address = await serve((stream) => {
    const { id, session } = stream;
    if (ids.push(id!) === 1) return answer(stream);
    // The first GOAWAY refuses the stream, and the second one includes it.
    session!.goaway(constants.NGHTTP2_INTERNAL_ERROR, 1);
  });
  const client = clientOf(address);
  await client.put({});
  expect(await client.put({})).toMatchObject({ error: { code: Code.IN_DOUBT } });
  expect(ids).toEqual([1, 3, 1]);
});

test("a call that goes on after a GOAWAY is not taken for dead", async () => {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  onTestFinished(() => void vi.useRealTimers());
  let onStream = (_: ServerHttp2Stream): void => {};
  const call = clientOf(await serve((begun) => onStream(begun))).put({});
  const stream = await new Promise<ServerHttp2Stream>((resolve) => {
    onStream = resolve;
  });
  const session = dialled.at(-1)!;
  await new Promise((resolve) => session.ping(resolve)); // the handshake has no answers left
  stream.session!.goaway();
  await once(session, "goaway");
  for (let silences = 0; silences < 4; silences++) {
    const isAlive = once(session, "localSettings");
    vi.advanceTimersByTime(10_000);
    await isAlive;
  }
  answer(stream);
  expect(await call).toMatchObject(OK);
});

test("when the ids of streams are used up, calls go on over another connection", async () => {
  const ids: number[] = [];
  const client = clientOf(await serve((stream) => ids.push(stream.id!) && answer(stream)));
  await client.put({});
  // The types of Node lack this method.
  (dialled.at(-1) as unknown as { setNextStreamID(id: number): void }).setNextStreamID(2 ** 31 - 1);
  const results = await Promise.all([client.put({}), client.put({}), client.put({})]);
  expect(results).toMatchObject([OK, OK, OK]);
  expect(ids.toSorted((a, b) => a - b)).toEqual([1, 1, 3, 2 ** 31 - 1]);
});

test("a server that is no node never waits for a window", async () => {
  let windows: (number | undefined)[] = [];
  const address = await serve((stream) => {
    const { remoteSettings, state } = stream.session!;
    windows = [remoteSettings.initialWindowSize, state.remoteWindowSize];
    answer(stream);
  });
  const client = clientOf(address);
  await client.put({ value: new Uint8Array(1 << 20) });
  await client.put({});
  expect(Math.min(...(windows as number[]))).toBeGreaterThan(OPEN_BYTES / 2);
});

test("an address that accepts connections and never speaks is passed over", async () => {
  const hung = await Cable.to(() => undefined);
  onTestFinished(() => hung.close());
  expect(await clientOf(`ipv4:${hung.address},${await serve(answer)}`).put({})).toMatchObject(OK);
});

test.each([
  ["dns:db.test", "db.test"],
  ["dns:///db.test", "db.test"],
  ["dns", "dns"],
  ["bücher.test", "xn--bcher-kva.test"],
])("the target %s is called as %s", async (target, host) => {
  let heard: IncomingHttpHeaders = {};
  const address = await serve((stream, headers) => {
    heard = headers;
    answer(stream);
  });
  const port = address.split(":")[1];
  expect(await clientOf(`${target}:${port}`).put({})).toMatchObject(OK);
  expect(heard).toMatchObject({
    ":authority": `${host}:${port}`,
    "user-agent": expect.stringMatching(/^grpc-/),
  });
});
