// Proxies and clients that repeat, compress, stall and give up.
import { getEventListeners, once } from "node:events";
import { Agent, type ServerResponse } from "node:http";
import { connect } from "node:net";
import { PassThrough } from "node:stream";
import { setImmediate as nextTurn } from "node:timers/promises";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { LIMITS } from "../src/limits.ts";
import { WaitingAnswers } from "../src/waiting-answers.ts";
import { Client, JSON_BODY, twoGateways } from "./two-gateways.ts";

const world = twoGateways();
const EVENT_SOURCE = { accept: "text/event-stream" };
const portOf = ({ gateway }: Client) => Number(new URL(gateway.url).port);
const metrics = async (client: Client) => (await client.send("GET /metrics")).text;

test.each([
  ["PUT siblings/keys/gone", "1"],
  ["PUT lww/keys/gone", "1"],
  ["PUT linearizable/keys/gone", "1"],
  ["PATCH types/keys/gone", '[{"increment":1}]'],
  ["POST linearizable/commit", '[{"put":"gone","value":1}]'],
  ["POST lww/write", '[{"put":"gone","value":1}]'],
])("%s is not begun if its client has gone before the gateway reads it", async (line, body) => {
  const client = await world.start();
  const read = `GET ${/ (\w+)/.exec(line)![1]}/keys/gone`;
  await client.send(read);
  const socket = connect(portOf(client), "127.0.0.1");
  await once(socket, "connect");
  const head = `${line.replace(" ", " /v1/buckets/")} HTTP/1.1\r\nHost: localhost`;
  // The gateway runs in this process, so it finds the request and the end of the connection together.
  socket.write(`${head}\r\nContent-Length: ${body.length}\r\n\r\n${body}`);
  socket.destroy();
  await expect.poll(() => metrics(client), { timeout: 20_000 }).toContain('status="499"} 1');
  expect((await client.send(read)).status).toBe(404);
});

test.each(["PUT linearizable/keys/twice", "POST linearizable/commit"])(
  "the 412 of %s is certain only with an Idempotency-Key",
  async (line) => {
    const { version } = (await world.one.send("PUT linearizable/keys/twice", {}, [0])).json;
    const send = (headers = {}) =>
      line.startsWith("PUT")
        ? world.one.send(line, { ...headers, "if-match": `"${version}"` }, [1])
        : world.one.send(line, headers, [{ put: "twice", value: 1, ifVersion: version }]);
    expect((await send()).status).toBe(200);
    const { json } = await send();
    expect(json).toMatchObject({ status: 412, inDoubt: true, retryable: false });
    expect(json.detail).not.toMatch(/nothing/i);
    expect((await send({ "idempotency-key": "new" })).json).toMatchObject({
      status: 412,
      inDoubt: false,
    });
  },
);

test.each(['W/"V"', '"V-gzip"', "V"])("a version in the form %s is a condition", async (form) => {
  const path = "linearizable/keys/zipped";
  await world.one.send(`PUT ${path}`, {}, [1]);
  const tag = form.replace(
    "V",
    `${(await world.one.send(`GET ${path}`)).headers["coterie-version"]}`,
  );
  const statuses = [
    (await world.one.send(`GET ${path}`, { "if-none-match": tag })).status,
    (await world.one.send(`PUT ${path}`, { "if-match": tag }, [2])).status,
    (await world.one.send(`PUT ${path}`, { "if-match": tag }, [3])).status,
  ];
  expect(statuses).toEqual([304, 200, 412]);
});

test("no request for keys brings a dropped bucket back, at a gateway that knew it or not", async () => {
  await world.one.send("PUT dropped?mode=types&ttl=1h");
  await world.one.send("PATCH dropped/keys/a", {}, [{ increment: 1 }]);
  await world.other.send("DELETE dropped?confirm=dropped");
  for (const client of [world.one, world.one, world.other, await world.start()]) {
    const answers = [
      await client.send("PATCH dropped/keys/a", {}, [{ increment: 1 }]),
      await client.send("PATCH dropped/keys/a", {}, [{ remove: 1 }]),
      await client.send("POST dropped/write", {}, [{ put: "a", value: 1 }]),
      await client.send("POST dropped/clear?prefix=a"),
      await client.send("GET dropped"),
    ];
    expect(answers.map(({ json }) => json.code)).toEqual(answers.map(() => "BUCKET_UNKNOWN"));
  }
  await world.other.send("PUT dropped?mode=types");
  expect((await world.one.send("PATCH dropped/keys/a", {}, [{ increment: 1 }])).json.value).toBe(1);
});

test("a quorum that can never be met is refused for good, and without a try", async () => {
  await world.one.send("PUT five?mode=lww&n=5&r=4");
  await world.one.send("PUT six?mode=siblings&n=6&r=4&w=3");
  for (const line of [
    "GET lww/keys?r=4",
    "GET five/keys?",
    "GET five/count?",
    "GET five/groups?",
    "GET five/keys/a?",
    "GET five/watch?key=a",
    "PUT five/keys/a?level=all",
    "PUT six/keys/a?level=quorum",
    "DELETE six/keys/a?strict",
    "POST five/clear?prefix=a&w=4",
  ]) {
    // With tries until each timeout, the test would be out of time.
    expect((await world.one.send(`${line}&timeout=30s`)).json, line).toMatchObject({
      status: 400,
      detail: expect.stringContaining("never be met"),
    });
  }
  expect((await world.one.send("GET five/keys/a?r=3&level=all")).status).toBe(404);
});

test("the nulls that a generated Java client sends for unset fields are no values", async () => {
  const path = `keys/${encodeURIComponent("käse/日本")}`;
  const unset = { add: null, remove: null, set: null };
  const change = (one: object) => world.one.send(`PATCH types/${path}`, {}, [one]);
  const statuses = [
    await change({ ...unset, add: 0 }),
    await change({ add: null }),
    await change(unset),
    await change({ ...unset, add: 1, remove: 0 }),
    await world.one.send("POST linearizable/commit", {}, [{ delete: "java", value: null }]),
    await world.one.send("POST linearizable/commit", {}, [{ delete: "java", value: 0 }]),
  ].map(({ status }) => status);
  expect(statuses).toEqual([200, 200, 400, 400, 200, 400]);
  expect(new Set((await world.one.send(`GET types/${path}`)).json)).toEqual(new Set([0, null]));
});

test("durations may be written as other languages print them, and only a wait may be zero", async () => {
  expect((await world.one.send("POST /v1/locks/go?ttl=1m0s&wait=0s&timeout=PT20S")).status).toBe(
    200,
  );
  expect((await world.one.send("PUT lww/keys/zero?ttl=0s", {}, [1])).json.detail).toMatch(
    /at least 1ms/,
  );
});

test("a list is counted before it is parsed", async () => {
  const { json } = await world.one.send(
    "PATCH types/keys/a",
    JSON_BODY,
    `[${"{},".repeat(LIMITS.keys + 1)} no JSON`,
  );
  expect(json.detail).toMatch(/at most 1000 changes/);
});

describe("answers that wait for their readers", () => {
  test("are refused when there is no room, until a reader that has stalled must give way", () => {
    const clock = vi.spyOn(performance, "now").mockReturnValue(0);
    const answers = new WaitingAnswers();
    const [a, b, c, d] = [0, 1, 2, 3].map(() => new PassThrough() as unknown as ServerResponse);
    const half = LIMITS.allAnswersBytes / 2;
    try {
      for (const each of [a!, b!]) answers.hold(each, half, true);
      answers.hold(c!, LIMITS.smallAnswerBytes, true);
      expect(() => answers.hold(c!, half, true)).toThrow(/wait for their readers/);
      answers.hold(c!, half, false);
      expect([a!.destroyed, b!.destroyed]).toEqual([true, false]);
      clock.mockReturnValue(LIMITS.slowReaderMs);
      answers.hold(d!, half, true);
      expect([b!.destroyed, c!.destroyed, answers.bytes]).toEqual([true, false, 2 * half]);
    } finally {
      clock.mockRestore();
    }
  });

  test("share their room with pages that are being read, which take turns", async () => {
    const clock = vi.spyOn(performance, "now").mockReturnValue(0);
    const answers = new WaitingAnswers();
    const outcomes = { read: 0, refused: 0, atOnce: 0, bytes: 0 };
    const request = async () => {
      const response = new PassThrough() as unknown as ServerResponse;
      await answers.reserve(response, 60_000);
      outcomes.read++;
      outcomes.bytes = Math.max(outcomes.bytes, answers.bytes);
      await nextTurn();
      outcomes.atOnce ||= outcomes.read;
      answers.hold(response, LIMITS.pageReadBytes, true);
    };
    const all = Array.from({ length: 100 }, () => request().catch(() => outcomes.refused++));
    await Promise.all(all).finally(() => clock.mockRestore());
    expect(outcomes).toEqual({ read: 24, refused: 76, atOnce: 16, bytes: LIMITS.allAnswersBytes });
  });

  test.each(["GET lww/keys?group=few", "GET types/keys?prefix=few", "POST lww/read"])(
    "%s gets its turn among many, and gives its room back",
    async (line) => {
      const client = await world.start();
      const reserve = vi.spyOn(WaitingAnswers.prototype, "reserve");
      const body = line.startsWith("POST") ? [{ key: "a" }] : undefined;
      const timed = `${line}${body ? "?" : "&"}timeout=30s`;
      const all = Array.from({ length: LIMITS.pagesRead + 4 }, () => client.send(timed, {}, body));
      const statuses = new Set((await Promise.all(all)).map(({ status }) => status));
      expect([...statuses, reserve.mock.calls.length]).toEqual([200, all.length]);
      reserve.mockRestore();
      expect(await metrics(client)).toContain("waiting_answer_bytes 0");
    },
  );

  test("count until their client leaves", async () => {
    const client = await world.start();
    // JSON takes six bytes for each of these characters, so the answer is more than the kernel's buffers hold.
    const value = "\x01".repeat(1_000_000);
    for (const key of "abc")
      await client.send(`PUT lww/keys/${key}?group=large`, { "content-type": "text/plain" }, value);
    for (const path of ["keys", "watch"]) {
      const { response } = await client.open(`GET lww/${path}?group=large`);
      await expect
        .poll(() => metrics(client), { timeout: 20_000 })
        .toMatch(/waiting_answer_bytes \d{8}/);
      response.destroy();
      await expect
        .poll(() => metrics(client), { timeout: 20_000 })
        .toContain("waiting_answer_bytes 0");
    }
  });
});

describe("streams", () => {
  test("an event has no character at which Python ends a line", async () => {
    await world.one.send("PUT lww/keys/lines", {}, ["a\u0085\u2028b"]);
    const { response } = await world.one.open("GET lww/watch?key=lines");
    let text = "";
    for await (const chunk of response) {
      text += chunk;
      if (/data: [^\n]*\n/.test(text)) break;
    }
    expect(text).toContain('["a\\u0085\\u2028b"]');
  });

  test("an EventSource gets no error status from a gateway that stops", async () => {
    const client = await world.start();
    const { response } = await client.open("GET lww/watch?key=a", {
      ...EVENT_SOURCE,
      connection: "keep-alive",
    });
    expect(response.resume().headers.connection).toBe("close");
    const start = async (text: string) => {
      const socket = connect(portOf(client), "127.0.0.1").setEncoding("utf8");
      await new Promise((resolve) => socket.write(text, resolve));
      return socket;
    };
    const late = await start("GET /v1/buckets/lww/watch?key=a HTTP/1.1\r\nHost: localhost\r\n");
    const running = await start(
      "PUT /v1/buckets/lww/keys/b HTTP/1.1\r\nHost: localhost\r\nExpect: 100-continue\r\nContent-Length: 1\r\n\r\n",
    );
    await once(running, "data");
    const closed = client.gateway.close();
    late.write("Accept: text/event-stream\r\n\r\n");
    expect((await late.toArray()).join("")).toMatch(
      /^HTTP\/1.1 200.*retry: 1000\n\nevent: problem/s,
    );
    running.destroy();
    await closed;
  });
});

test("a request ends at its timeout, also while the gateway asks which buckets there are", async () => {
  const store = await world.cluster.via("a");
  const client = await world.start({ store });
  vi.spyOn(store, "buckets").mockReturnValue(new Promise(() => {}));
  for (const line of [
    "GET new/keys/a?",
    "PUT new/keys/a?",
    "GET new?",
    "PUT new?mode=lww",
    "GET /v1/buckets?",
  ])
    expect((await client.send(`${line}&timeout=50ms`)).json, line).toMatchObject({
      status: 503,
      retryable: true,
    });
  const events = client.events("new/watch?key=a&timeout=50ms", EVENT_SOURCE);
  expect((await events.next()).value).toMatchObject({
    event: "problem",
    json: { retryable: true },
  });
  await events.return();
});

describe("requests that follow each other on one connection", () => {
  async function overOneConnection() {
    const store = await world.cluster.via(...world.cluster.nodes);
    const agent = new Agent({ keepAlive: true, maxSockets: 1 });
    onTestFinished(() => agent.destroy());
    return { store, agent, client: new Client((await world.start({ store })).gateway, agent) };
  }

  test("are not ended by the one before, whether it was a scan or ran out of time", async () => {
    const { store, client } = await overOneConnection();
    const read = async () => (await client.send("GET lww/keys/next?timeout=20s")).status;
    await client.send("PUT lww/keys/next?timeout=20s", {}, [1]);
    expect((await client.send("GET lww/keys?timeout=20s")).status).toBe(200);
    expect(await read()).toBe(200);
    vi.spyOn(store, "buckets").mockReturnValueOnce(new Promise(() => {}));
    expect((await client.send("GET /v1/buckets?timeout=50ms")).status).toBe(503);
    expect(await read()).toBe(200);
  });

  test("share a signal, leave no listener on it, and still end when their client leaves", async () => {
    const { store, agent, client } = await overOneConnection();
    const alter = vi.spyOn(store, "alterBucket");
    const change = () => client.send("PATCH lww?r=2&timeout=20s");
    expect((await change()).status).toBe(200);
    const { signal } = alter.mock.calls[0]![1];
    await client.send("GET /v1/buckets?timeout=20s");
    expect(getEventListeners(signal!, "abort")).toEqual([]);

    alter.mockReturnValueOnce(new Promise(() => {}));
    const left = expect(change()).rejects.toThrow();
    await expect.poll(() => alter.mock.calls.length, { timeout: 20_000 }).toBe(2);
    expect(alter.mock.calls[1]![1].signal).toBe(signal);
    expect(signal!.aborted).toBe(false);
    agent.destroy();
    await left;
    await expect.poll(() => signal!.aborted, { timeout: 10_000 }).toBe(true);
  });
});
