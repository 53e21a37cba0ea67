import { type FeedEntry, type FeedPage, type Store, set } from "@coterie/client/core";
import { afterEach, beforeEach, expect, it } from "vitest";
import { SdkProcess } from "../../../src/clients/sdk-process.ts";
import { orError } from "../../../src/clients/single-writes.ts";
import { Scenario } from "../../../src/scenario/scenario.ts";

let scenario: Scenario;
let store: Store;

beforeEach(async () => {
  scenario = await Scenario.begin({ nodes: 3, collection: { graceMs: 0, intervalMs: 500 } });
  const { world, cluster } = scenario;
  store = (await SdkProcess.start({ name: "app", world, cluster, random: world.random })).store;
  await scenario.run(200);
});
afterEach(() => scenario.close());

const done = <T>(call: Promise<T>): Promise<T> => scenario.world.until(call, 60_000);
const lww = () => store.bucket<number>("b", { merge: "lww" });
const saying = (code: string, words: string) => ({ code, message: expect.stringContaining(words) });

async function enable(bucket: { enableFeed(): Promise<void>; feedCursor(): Promise<string> }) {
  await done(bucket.enableFeed());
  return { cursor: await done(bucket.feedCursor()) };
}

async function catchUp<R>(pages: AsyncGenerator<FeedPage<R>, void>): Promise<FeedEntry<R>[]> {
  const entries: FeedEntry<R>[] = [];
  for (let count = 0; count < 100; count++) {
    const page = (await done(pages.next())).value!;
    entries.push(...page.entries);
    if (page.caughtUp) return entries;
  }
  throw new Error("the feed does not catch up");
}

it("each kind of bucket gets its kind of read, which can be the basis of a write", async () => {
  const notes = store.bucket<number>("b");
  const from = await enable(notes);
  for (const value of [1, 2]) await done(notes.put("k", value, "unseen"));
  const merged = store.bucket<number>("b", { merge: (a, b) => Math.max(a, b) });
  expect(await catchUp(merged.feed(from))).toMatchObject([{ key: "k", read: { value: 2 } }]);
  expect((await catchUp(store.rawBucket("b").feed(from)))[0]!.read.siblings).toHaveLength(2);
  const pages = notes.feed(from);
  const { read } = (await catchUp(pages))[0]!;
  expect(read.kind).toBe("siblings");
  await done(notes.delete("k", read));
  expect(await catchUp(pages)).toMatchObject([{ read: { kind: "absent" } }]);
});

it("a set comes with its items, and with its group", async () => {
  const carts = store.bucket("b", { type: set<string>() });
  const pages = carts.feed(await enable(carts));
  await done(carts.group("g").add("k", "tea"));
  expect(await catchUp(pages)).toMatchObject([{ group: "g", key: "k", read: { value: ["tea"] } }]);
  expect(await done(orError(carts.group("g").disableFeed()))).toMatchObject(
    saying("INVALID", "whole bucket"),
  );
});

it("a set that was written and collected between two pages comes each time", async () => {
  const carts = store.bucket("b", { type: set<string>() });
  const pages = carts.feed(await enable(carts));
  for (const _ of [1, 2]) {
    await done(carts.add("k", "tea"));
    await done(carts.delete("k"));
    await scenario.run(10_000);
    expect(await catchUp(pages)).toMatchObject([{ read: { kind: "absent", value: [] } }]);
  }
});

it("an expiry comes as a delete, of a value and of the last item of a set", async () => {
  const carts = store.bucket("carts", { type: set<string>() });
  const feeds = [lww().feed(await enable(lww())), carts.feed(await enable(carts))];
  await done(lww().put("k", 1, { ttlMs: 2_000 }));
  await done(carts.add("k", "tea", { ttlMs: 2_000 }));
  await scenario.run(100);
  for (const kind of ["value", "absent"]) {
    for (const pages of feeds)
      expect(await catchUp<unknown>(pages)).toMatchObject([{ read: { kind } }]);
    await scenario.run(15_000);
  }
});

it("a repeat is dropped, but neither a touch nor the same value written again", async () => {
  const pages = lww().feed(await enable(lww()));
  scenario.crash("n3");
  const expiresAtMs = Math.floor(scenario.machine("n1").clock.nowMs()) + 3_600_000;
  for (const _ of [1, 2]) {
    await done(lww().put("k", 1, { expiresAtMs }));
    expect(await catchUp(pages)).toMatchObject([{ expiresAtMs }]);
  }
  await scenario.start("n3");
  await scenario.run(15_000);
  expect(await catchUp(pages)).toEqual([]);
  await done(lww().touch("k", { expiresAtMs: expiresAtMs + 60_000 }));
  expect(await catchUp(pages)).toMatchObject([{ expiresAtMs: expiresAtMs + 60_000 }]);
});

it("the loop outlasts an outage of all nodes, and ends by its signal", async () => {
  const stop = new AbortController();
  const { cursor } = await enable(lww());
  const failures: string[] = [];
  const pages = lww().feed({
    cursor,
    signal: stop.signal,
    onRetry: ({ code }) => failures.push(code),
  });
  await done(lww().put("k", 1));
  scenario.crash("n1", "n2", "n3");
  expect((await done(pages.next())).value).toEqual({ entries: [], cursor, caughtUp: false });
  expect(failures).toEqual(["UNAVAILABLE"]);
  await scenario.start("n1", "n2", "n3");
  expect(await catchUp(pages)).toMatchObject([{ key: "k" }]);
  const waiting = orError(pages.next());
  stop.abort();
  expect(await done(waiting)).toMatchObject({ code: "ABORTED" });
});

it("bad options, an unreadable value and a disabled feed end the loop with their cause", async () => {
  const { cursor } = await enable(lww());
  const first = (options: object) =>
    done(
      orError(
        lww()
          .feed({ cursor, ...options })
          .next(),
      ),
    );
  expect(await first({ cursor: undefined })).toMatchObject(saying("INVALID", "feedCursor()"));
  expect(await first({ cursor: `${cursor}!` })).toMatchObject(saying("INVALID", "damaged"));
  expect(await first({ limit: 0 })).toMatchObject(saying("INVALID", "limit"));
  expect(await done(orError(lww().enableFeed({ keepMs: 0 })))).toMatchObject(
    saying("INVALID", "keepMs"),
  );
  await done(
    store.rawBucket("b").put("odd", { bytes: Uint8Array.of(255), encoding: "bytes" }, "unseen"),
  );
  expect(await first({})).toMatchObject(saying("UNREADABLE", '"odd"'));
  await done(lww().disableFeed());
  expect(await first({})).toMatchObject({ code: "CURSOR_EXPIRED", retryable: false });
});
