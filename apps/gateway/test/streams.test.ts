import { Writable } from "node:stream";
import { setImmediate as turn } from "node:timers/promises";
import { expect, test } from "vitest";
import { sendEvents } from "../src/event-stream.ts";
import { WaitingAnswers } from "../src/waiting-answers.ts";
import { JSON_BODY, twoGateways } from "./two-gateways.ts";

const world = twoGateways();
const streams = async () =>
  Number(/^coterie_http_streams (\d+)/m.exec((await world.one.send("GET /metrics")).text)![1]);

test("a watch shows each state, and goes on at another gateway without a repeat or a gap", async () => {
  const path = "linearizable/watch?key=k";
  const first = world.one.events(path);
  expect((await first.next()).value!.json).toEqual({ kind: "absent", version: 0 });
  await world.one.send("PUT linearizable/keys/k", JSON_BODY, '[\r\n"a\\n\\ndata: 1"\n]');
  const { id, json } = (await first.next()).value!;
  expect(json.value).toEqual(["a\n\ndata: 1"]);
  await first.return();
  await expect.poll(streams).toBe(0);

  const second = world.other.events(path, { "last-event-id": id });
  const next = second.next();
  await world.other.send("GET linearizable/keys/k");
  await world.one.send("PUT linearizable/keys/k", {}, ["b"]);
  expect((await next).value!.json.value).toEqual(["b"]);
  await second.return();
  const third = world.one.events(path, { "last-event-id": id });
  expect((await third.next()).value!.json.value).toEqual(["b"]);
  await third.return();
});

test("a watch of a group shows its page", async () => {
  const events = world.one.events("lww/watch?group=room&reverse=true&limit=1");
  expect((await events.next()).value!.json).toEqual({ entries: [], next: null });
  await world.one.send("PUT lww/keys/1?group=room", {}, ["hello"]);
  expect((await events.next()).value!.json.entries).toMatchObject([{ key: "1", value: ["hello"] }]);
  await events.return();
});

test.each([
  "lww/watch",
  "lww/watch?key=",
  "lww/watch?key=k&limit=3",
  "lww/feed",
  "lww/feed?cursor=AAAA",
])("%s gets an error status, and no stream", async (path) => {
  expect((await world.one.send(`GET ${path}`)).status).toBeOneOf([400, 410]);
});

test("the feed goes on from Last-Event-ID, and says when its cursor has expired", async () => {
  await world.one.send("PUT siblings/feed?keep=1h");
  const { cursor } = (await world.one.send("GET siblings/feed/cursor")).json;
  const path = `siblings/feed?cursor=${cursor}`;
  const until = async (events: ReturnType<typeof world.one.events>) => {
    for (;;) {
      const { value } = await events.next();
      if (value!.event === "problem" || value!.json.entries.length > 0) return value!;
    }
  };
  await world.one.send("PUT siblings/keys/a?group=g&level=all", {}, [1]);
  const first = world.one.events(path);
  const { id, json } = await until(first);
  expect(json).toMatchObject({ cursor: id, entries: [{ key: "a", group: "g", value: [1] }] });
  await first.return();
  await world.one.send("DELETE siblings/keys/a?group=g");
  const second = world.other.events(path, { "last-event-id": id });
  expect((await until(second)).json.entries).toMatchObject([{ key: "a", kind: "absent" }]);
  await world.one.send("DELETE siblings/feed");
  expect(await until(second)).toMatchObject({ event: "problem", json: { code: "CURSOR_EXPIRED" } });
  await expect(second.next(), "the body lacks its end").rejects.toThrow("aborted");
});

test("no further event is made while the reader has not taken the last one", async () => {
  let made = 0;
  async function* events() {
    for (;;) yield { id: String(++made), data: "1".repeat(100_000) };
  }
  let take = () => {};
  const reader = new Writable({
    write(_, __, done) {
      take = done;
    },
  });
  const response = Object.assign(reader, { headersSent: true }) as never;
  const leaving = new AbortController();
  const sending = sendEvents(events(), {
    response,
    headers: {},
    signal: leaving.signal,
    answers: new WaitingAnswers(),
    problemOf: undefined!,
  });
  await turn();
  expect(made).toBe(1);
  take();
  await turn();
  expect(made).toBe(2);
  leaving.abort();
  await sending;
  expect(reader.destroyed).toBe(true);
});
