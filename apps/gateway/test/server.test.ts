import { once } from "node:events";
import { readFileSync } from "node:fs";
import { connect, type Socket } from "node:net";
import { Validator } from "@seriousme/openapi-schema-validator";
import { describe, expect, test } from "vitest";
import { LIMITS } from "../src/limits.ts";
import { type Client, twoGateways } from "./two-gateways.ts";

const world = twoGateways();
const PAGE = "https://shop.example";
const TOKEN = "0123456789abcdef";

function socketTo({ gateway }: Client, text = ""): Socket {
  const socket = connect(Number(new URL(gateway.url).port), "127.0.0.1").setEncoding("utf8");
  socket.write(text);
  return socket.on("error", () => {});
}
const nextOf = async (socket: Socket): Promise<string> => (await once(socket, "data"))[0];
const announce = (bytes: number) =>
  `PUT /v1/buckets/lww/keys/held HTTP/1.1\r\nHost: localhost\r\nExpect: 100-continue\r\nContent-Length: ${bytes}\r\n\r\n`;

describe("who may send requests", () => {
  test.each([
    [{ host: "rebound.example:7470" }],
    [{ host: "127.0.0.1.rebound.example" }],
    [{ origin: PAGE }],
    [{ origin: "null" }],
    [{ origin: "http://localhost:3000" }],
    [{ "sec-fetch-site": "cross-site" }],
    [{ "sec-fetch-site": "same-site" }],
  ])("a request with %j is refused by default", async (headers) => {
    const answer = await world.one.send("PATCH types/keys/guarded", headers, [{ increment: 1 }]);
    expect(answer.json).toMatchObject({ status: 403, detail: expect.stringContaining("--allow-") });
    expect(answer.headers["access-control-allow-origin"]).toBeUndefined();
    expect((await world.one.send("GET types/keys/guarded", { host: "[::1]:1" })).status).toBe(404);
  });

  test("an allowed page passes its preflight without a token, and can read answers and refusals", async () => {
    const client = await world.start({ origins: [PAGE], tokens: ["another-token-0000", TOKEN] });
    const page = { origin: PAGE, "sec-fetch-site": "cross-site", host: "api.shop.example" };
    const preflight = await client.send("OPTIONS lww/keys/a", {
      ...page,
      "access-control-request-method": "PUT",
    });
    expect(preflight.headers["access-control-allow-methods"]).toContain("PUT");
    const allowed = {
      "access-control-allow-origin": PAGE,
      "access-control-expose-headers": expect.stringContaining("ETag"),
    };
    for (const authorization of ["", `Bearer ${TOKEN}x`])
      expect(await client.send("PUT lww/keys/a", { ...page, authorization }, [1])).toMatchObject({
        status: 401,
        headers: allowed,
      });
    expect(
      await client.send("PUT lww/keys/a", { ...page, authorization: `Bearer ${TOKEN}` }, [1]),
    ).toMatchObject({ status: 200, headers: allowed });
    const { response } = await client.open(`GET lww/watch?key=a&access_token=${TOKEN}`, page);
    expect(response.destroy()).toMatchObject({ statusCode: 200, headers: allowed });
    const statusOf = async (path: string) => (await client.send(`GET ${path}`)).status;
    const paths = [
      `lww/keys/a?access_token=${TOKEN}`,
      "/metrics",
      "/nothing",
      "/livez",
      "/readyz",
      "/openapi.json",
    ];
    expect(await Promise.all(paths.map(statusOf))).toEqual([401, 401, 401, 200, 200, 200]);
  });

  test("a host name can be allowed, and health checks take any", async () => {
    const client = await world.start({ hosts: ["Gateway"] });
    expect((await client.send("GET lww", { host: "gateway:7470" })).status).toBe(200);
    expect((await client.send("GET /readyz", { host: "other" })).status).toBe(200);
  });
});

describe("limits", () => {
  test("a large body is refused before it is sent, and one without a length while it comes", async () => {
    expect(await nextOf(socketTo(world.one, announce(LIMITS.bodyBytes + 1)))).toMatch(
      /^HTTP\/1.1 413/,
    );
    const head =
      "PUT /v1/buckets/lww/keys/a HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n";
    const chunk = `${(LIMITS.bodyBytes + 1).toString(16)}\r\n${"x".repeat(LIMITS.bodyBytes + 1)}`;
    expect(await nextOf(socketTo(world.one, head + chunk))).toMatch(/^HTTP\/1.1 413.*TOO_LARGE/s);
  });

  test("the bodies of all requests have a limit, and a client that leaves makes room", async () => {
    const client = await world.start();
    const held = Array.from({ length: LIMITS.allBodiesBytes / LIMITS.bodyBytes }, () =>
      socketTo(client, announce(LIMITS.bodyBytes)),
    );
    for (const text of await Promise.all(held.map(nextOf))) expect(text).toMatch(/^HTTP\/1.1 100/);
    expect((await client.send("PUT lww/keys/a", {}, [1])).json.code).toBe("OVERLOADED");
    for (const socket of held) socket.destroy();
    await expect.poll(async () => (await client.send("PUT lww/keys/a", {}, [1])).status).toBe(200);
  });

  test("requests that are sent at once run in order, and hold nothing once their client has left", async () => {
    const client = await world.start();
    const put = (value: string) =>
      `PUT /v1/buckets/siblings/keys/piped HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1\r\n\r\n${value}`;
    const get = (path: string, more = "") =>
      `GET /v1/buckets/siblings/${path} HTTP/1.1\r\nHost: localhost\r\n${more}\r\n`;
    const piped = socketTo(
      client,
      put("a") + put("b") + get("keys/piped", "Connection: close\r\n"),
    );
    expect((await piped.toArray()).join("")).toMatch(/"replaced":0.*"replaced":1.*\r\nb$/s);
    const leaving = socketTo(client, get("watch?key=a") + get("watch?key=b"));
    await nextOf(leaving);
    leaving.destroy();
    await expect
      .poll(async () => (await client.send("GET /metrics")).text)
      .toContain("coterie_http_streams 0");
    await once(socketTo(client, get("watch?key=a").repeat(LIMITS.pipelined + 2)).resume(), "close");
  });

  test("a client beyond the limit of connections is told so", async () => {
    const client = await world.start();
    const held: Socket[] = [];
    while (held.length < LIMITS.connections) {
      held.push(socketTo(client));
      await once(held.at(-1)!, "connect");
    }
    expect((await client.send("GET lww")).json.detail).toMatch(/4096 connections/);
    for (const socket of held) socket.resetAndDestroy();
    await expect
      .poll(async () => (await client.send("GET lww")).status, { timeout: 20_000 })
      .toBe(200);
  });

  test("long headers, broken requests, and unknown paths and methods get their problem", async () => {
    expect((await world.one.send("GET lww", { long: "x".repeat(LIMITS.headerBytes) })).status).toBe(
      431,
    );
    expect(await nextOf(socketTo(world.one, "GET /a b HTTP/1.1\r\n\r\n"))).toMatch(
      /^HTTP\/1.1 400.*%20/s,
    );
    expect(await nextOf(socketTo(world.one, "GET /a?key=ü HTTP/1.1\r\n\r\n"))).toMatch(
      /percent-encode/,
    );
    expect(await nextOf(socketTo(world.one, "GET /a HTTP/1.1\r\nIf-Match: 1\r\r\n\r\n"))).toMatch(
      /carriage return/,
    );
    expect((await world.one.send("GET /v1/bucket/lww")).json).toMatchObject({
      status: 404,
      code: "INVALID",
    });
    expect((await world.one.send("DELETE lww/keys")).headers.allow).toBe("GET, HEAD");
    expect((await world.one.send("DELETE lww/keys/")).status).toBe(400);
    expect((await world.one.send("DELETE lww/")).status).toBe(404);
    expect((await world.one.send("GET lww/keys?key=a")).json.detail).toMatch(/ends with \/key/);
    expect((await world.one.send("PUT new?mode=lww", {}, { n: 1 })).json.detail).toMatch(/no body/);
  });

  test("the reference states them", () => {
    const page = readFileSync(new URL("../../../docs/reference/http.md", import.meta.url), "utf8");
    const section = page.slice(page.indexOf("## Limits"));
    for (const [name, value] of Object.entries(LIMITS)) {
      const inBytes = value >= 2 ** 20 ? `${value / 2 ** 20} MiB` : `${value / 1_024} KiB`;
      const text = name.endsWith("Bytes")
        ? inBytes
        : name.endsWith("Ms")
          ? `${value / 1_000} s`
          : value.toLocaleString("en");
      expect(section, name).toContain(` ${text}`);
    }
  });
});

test("a gateway that stops finishes a running write, and ends streams and waits for locks", async () => {
  const client = await world.start();
  await using _ = await world.cluster.store.lock("busy", { ttlMs: 60_000 });
  const waiting = client.send("POST /v1/locks/busy?wait=1m");
  const events = client.events("lww/watch?key=other");
  await events.next();
  const silent = socketTo(client);
  const writing = socketTo(client, announce(3));
  await nextOf(writing);
  const closed = client.gateway.close();
  expect((await events.next()).done).toBe(true);
  expect((await waiting).json).toMatchObject({ status: 503, retryable: true });
  writing.write("tea");
  expect(await nextOf(writing)).toMatch(/^HTTP\/1.1 200.*connection: close/is);
  await closed;
  silent.destroy();
  expect((await world.one.send("GET lww/keys/held")).text).toBe("tea");
});

test("an outside validator accepts the OpenAPI document, which has the limits of the checks", async () => {
  const { json: document } = await world.one.send("GET /openapi.json");
  const validator = new Validator();
  expect(await validator.validate(structuredClone(document))).toEqual({ valid: true });
  expect(validator.version).toBe("3.1");
  validator.resolveRefs();
  expect(document.paths["/v1/buckets/{bucket}/key"].put.parameters).toEqual(
    expect.arrayContaining([
      expect.objectContaining({
        name: "key",
        in: "query",
        required: true,
        schema: { type: "string" },
      }),
      expect.objectContaining({
        name: "w",
        required: false,
        schema: { type: "integer", minimum: 1, maximum: 255 },
      }),
      expect.objectContaining({ name: "If-Match", in: "header" }),
    ]),
  );
});

test("the document gives generators 64-bit versions, and no unions", async () => {
  const { json: document } = await world.one.send("GET /openapi.json");
  const { Name, State, Change, LockTerm } = document.components.schemas;
  expect(Name.type).toBe("string");
  for (const schema of [
    State.properties.version,
    Change.properties.increment,
    LockTerm.properties.token,
  ])
    expect(schema.format).toBe("int64");
  expect(JSON.stringify(document)).not.toMatch(/"(any|one)Of"/);
});

test("requests are counted, and a gateway without a node is alive and not ready", async () => {
  const client = await world.start({ store: await world.cluster.via("c") });
  await client.send("GET lww/keys/none");
  expect((await client.send("GET /metrics")).text).toContain(
    'coterie_http_requests_total{operation="get",status="404"} 1',
  );
  world.cluster.crash("c");
  expect((await client.send("GET /readyz")).status).toBe(503);
  expect((await client.send("GET /livez")).status).toBe(200);
  expect((await client.send("GET lww/keys/none?timeout=200ms")).json).toMatchObject({
    status: 503,
    retryable: true,
    inDoubt: false,
  });
});
