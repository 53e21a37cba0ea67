import { counter, set } from "@coterie/client/core";
import { afterEach, beforeEach, expect, test } from "vitest";
import { type TestCluster, testCluster } from "../src/index.ts";

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;

let cluster: TestCluster;
let warnings: string[];
beforeEach(async () => {
  warnings = [];
  cluster = await testCluster({ store: { onWarning: (sentence) => void warnings.push(sentence) } });
});
afterEach(async () => {
  await cluster.close();
  expect(warnings).toEqual([]);
});

test.each([
  ["all nodes run", () => {}],
  ["a node has restarted", () => cluster.restart("a")],
  ["a node is down", () => cluster.crash("c")],
])("values of each mode expire when their time has come, while %s", async (_, fault) => {
  const { store } = cluster;
  const notes = store.bucket<number>("notes");
  const names = store.bucket<number>("names", { mode: "lww" });
  const scores = store.bucket<number>("scores", { mode: "linearizable" });
  const online = store.bucket("online", { type: set<string>() });
  const write = (ttlMs: number) =>
    Promise.all([
      notes.put("k", 1, "unseen", { ttlMs }),
      names.put("k", 1, { ttlMs }),
      scores.put("k", 1, { ttlMs }),
      online.add("k", "ada", { ttlMs }),
    ]);
  const kinds = () =>
    Promise.all([notes, names, scores, online].map(async (each) => (await each.get("k")).kind));
  await write(30 * DAY);
  await fault();
  for (let round = 0; round < 2; round++) {
    await cluster.advance(30 * DAY - MINUTE);
    expect(await kinds()).toEqual(["value", "value", "value", "value"]);
    await cluster.advance(MINUTE + 1_000);
    expect(await kinds()).toEqual(["absent", "absent", "absent", "absent"]);
    expect((await names.keys().next()).done).toBe(true);
    await write(30 * DAY);
  }
});

test("a store that is opened later, and nodes that restart later, have the later time", async () => {
  await cluster.advance(400 * DAY);
  for (const id of cluster.nodes) await cluster.restart(id);
  const names = (await cluster.via("b")).bucket("names", { mode: "lww" });
  const earliestMs = cluster.nowMs() + HOUR - MINUTE;
  await names.put("k", 1, { ttlMs: HOUR });
  const { expiresAtMs } = (await names.get("k")) as { expiresAtMs: number };
  expect(expiresAtMs).toBeGreaterThan(Math.max(earliestMs, Date.now() + 400 * DAY));
  expect(expiresAtMs).toBeLessThan(cluster.nowMs() + HOUR + MINUTE);
});

test("both sides of a network partition go on, and their later lww write wins", async () => {
  const [here, there] = [await cluster.via("a"), await cluster.via("b", "c")].map((store) =>
    store.bucket<string>("names", { mode: "lww" }),
  );
  await there!.put("brief", "x", { w: 3, ttlMs: HOUR });
  await here!.get("brief");
  cluster.partition(["a"], ["b", "c"]);
  await there!.put("k", "earlier");
  await cluster.advance(DAY);
  expect((await here!.get("brief", { r: 1 })).kind).toBe("absent");
  await here!.put("k", "later", { w: 1 });
  cluster.heal();
  expect(await there!.get("k", { r: 3 })).toMatchObject({ value: "later" });
});

test("the window of a counter turns", async () => {
  const hits = cluster.store.bucket("hits", { type: counter() });
  await cluster.advance(HOUR - (cluster.nowMs() % HOUR) + MINUTE);
  await hits.increment("ada", 5, { ttlMs: HOUR });
  await cluster.advance(HOUR / 2);
  await hits.increment("ada", 1, { ttlMs: HOUR });
  expect(await hits.get("ada")).toMatchObject({ value: 6 });
  await cluster.advance(HOUR / 2);
  await hits.increment("ada", 1, { ttlMs: HOUR });
  expect(await hits.get("ada")).toMatchObject({ value: 1 });
});

test("a lease ends after its time and not before, also if all nodes have restarted", async () => {
  const lease = cluster.store.lease("job");
  const { token } = await lease.take({ ttlMs: DAY });
  for (const id of cluster.nodes) await cluster.restart(id);
  await cluster.advance(DAY - HOUR);
  await expect(lease.take({ waitMs: 0 })).rejects.toMatchObject({ code: "LOCKED" });
  await cluster.advance(HOUR);
  expect((await lease.take({ waitMs: 0 })).token).toBeGreaterThan(token);
});

test("a holder keeps its lock over a short skip, and loses it to a waiter after a long one", async () => {
  const { promise: waits, resolve: onWait } = Promise.withResolvers<unknown>();
  let renewal = Promise.withResolvers<unknown>();
  const held = await cluster.store.lock("job", {
    ttlMs: HOUR,
    onRenew: (ms) => renewal.resolve(ms),
  });
  const next = (await cluster.via("b")).lock("job", { onWait });
  await waits;
  for (let i = 0; i < 3; i++) {
    renewal = Promise.withResolvers();
    await cluster.advance(HOUR / 2);
    await renewal.promise;
  }
  expect(held.signal.aborted).toBe(false);
  await cluster.advance(2 * HOUR);
  expect(held.signal.reason).toMatchObject({ code: "LOCK_LOST" });
  expect((await next).token).toBeGreaterThan(held.token);
});

test("a watch tells that its value has expired", async () => {
  const names = cluster.store.bucket("names", { mode: "lww" });
  await names.put("k", 1, { ttlMs: DAY, w: 3 });
  const watch = names.watch("k");
  await watch.next();
  const next = watch.next();
  // The watch waits at its node by the time these reads have ended.
  for (let i = 0; i < 20; i++) await names.get("k", { r: 3 });
  await cluster.advance(DAY + MINUTE);
  const later = async () => {
    for (let i = 0; i < 2_000; i++) await names.get("k", { r: 3 });
  };
  expect(await Promise.race([next, later()])).toMatchObject({ value: { kind: "absent" } });
  await watch.return();
});

test("a consumer takes its lock again, and goes on where it was", async () => {
  const names = cluster.store.bucket<number>("names", { mode: "lww" });
  await names.put("before", 1);
  const [seen, retries] = [new Set<unknown>(), [] as unknown[]];
  let handled = Promise.withResolvers<void>();
  const stop = new AbortController();
  const handle = ({ key }: { key: unknown }): void => {
    if (!seen.has(key)) handled.resolve();
    seen.add(key);
  };
  const onRetry = (error: unknown): void => void retries.push((error as { code: string }).code);
  const consuming = names.consume("copy", handle, { signal: stop.signal, onRetry });
  await handled.promise;
  for (const key of ["after", "last"]) {
    handled = Promise.withResolvers();
    await cluster.advance(40 * DAY);
    await names.put(key, 2);
    await Promise.race([handled.promise, consuming]);
  }
  stop.abort();
  await consuming;
  expect([...seen]).toEqual(["before", "after", "last"]);
  expect(new Set(retries)).toEqual(new Set(["LOCK_LOST"]));
});

test("calls that run while the time moves succeed, and count once", async () => {
  const { store } = cluster;
  const names = store.bucket<number>("names", { mode: "lww" });
  const notes = store.bucket<number>("notes");
  const scores = store.bucket<number>("scores", { mode: "linearizable" });
  const hits = store.bucket("hits", { type: counter() });
  const rounds = 40;
  for (let round = 1; round <= rounds; round++) {
    const calls = Promise.all([
      names.put("k", round),
      notes.update("k", () => round),
      hits.increment("k", 1),
      scores.put("put", round),
      scores.update("updated", (n = 0) => n + 1),
      scores.transact(async (tx) => {
        for (const key of ["x", "y"]) tx.put(key, ((await tx.get(key)) ?? 0) + 1);
      }),
    ]);
    // The skip meets the calls at another step in each round.
    for (let turn = 0; turn < round; turn++) await cluster.advance(0);
    await cluster.advance(3 * DAY);
    await calls;
    const reads = [names, notes, hits].map((each) => each.get("k"));
    const versioned = ["put", "updated", "x", "y"].map((key) => scores.get(key));
    for (const read of await Promise.all([...reads, ...versioned]))
      expect(read).toMatchObject({ value: round });
  }
});

test.each([-1, 0.5, Number.NaN, Date.now() * 2])("the time does not move by %d", async (ms) => {
  await expect(cluster.advance(ms)).rejects.toThrow(RangeError);
});
