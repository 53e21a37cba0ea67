// The nodes tell a client how many calls it may have running. The others wait in the client.
import { Error_Code } from "@coterie/wire";
import { afterEach, expect, test } from "vitest";
import type { CoterieError, StoreOptions } from "../src/core.ts";
import { ModelRegisters } from "./model-registers.ts";
import { obey, refuse, ScriptedCluster } from "./scripted-cluster.ts";

const NODES = ["a", "b", "c"];
const CALL_MS = 20;
let cluster: ScriptedCluster;
let peak = 0;
afterEach(() => cluster.store.close());

const nowMs = () => cluster.time.monotonicMs();
const put = (key: string, timeoutMs = 1_000) =>
  cluster.store.bucket("notes").put(key, 1, "unseen", { timeoutMs });
const times = <T>(length: number, call: (key: string) => Promise<T>) =>
  Array.from({ length }, (_, i) => call(`k${i}`));

/** With a window of 2, the three nodes serve 300 calls a second. */
async function begin(window: number, options?: StoreOptions): Promise<void> {
  cluster = new ScriptedCluster(options);
  cluster.window = window;
  const registers = new ModelRegisters();
  peak = 0;
  for (const id of NODES) {
    let running = 0;
    cluster.scripts.set(id, async (call) => {
      peak = Math.max(peak, ++running);
      await new Promise<void>((resolve) => cluster.time.after(CALL_MS, resolve));
      running--;
      const { value } = call.body;
      return value && "bucket" in value && value.bucket === "scores"
        ? (await registers.answer(call))!
        : obey(call);
    });
  }
  await cluster.open();
  // A node tells the window with its answers.
  await cluster.outcome(Promise.all(times(96, (key) => put(key, 10_000))));
  await cluster.time.run(200);
  cluster.asked.length = 0;
  peak = 0;
}

/** Begins calls at a rate. Returns how long each took, and its error. */
async function offer(perSecond: number, seconds: number, timeoutMs = 1_000) {
  const calls = [];
  for (let i = 0; i < perSecond * seconds; i++) {
    const beganMs = nowMs();
    const ended = (error?: CoterieError) => ({ tookMs: nowMs() - beganMs, error });
    calls.push(put(`k${i}`, timeoutMs).then(() => ended(), ended));
    await cluster.time.run(1_000 / perSecond);
  }
  await cluster.time.run(timeoutMs);
  return Promise.all(calls);
}

test("a burst that fits its timeout succeeds, and no node has more calls than it has allowed", async () => {
  await begin(2);
  const { result } = await cluster.outcome(Promise.all(times(240, put)));
  expect(result).toHaveLength(240);
  expect([peak, cluster.asked.length]).toEqual([2, 240]);
});

test("of a burst that does not fit, the rest is refused without being sent", async () => {
  await begin(2);
  const { result } = await cluster.outcome(Promise.allSettled(times(1_000, put)));
  const errors = (result as PromiseSettledResult<unknown>[]).flatMap((each) =>
    each.status === "rejected" ? each.reason : [],
  );
  expect(cluster.asked.length).toBeGreaterThan(250);
  expect(errors).toMatchObject(
    Array(1_000 - cluster.asked.length).fill({ code: "OVERLOADED", inDoubt: false }),
  );
});

test("in an overload that lasts, the calls that succeed are quick, and so are all soon after its end", async () => {
  await begin(2);
  const overload = offer(900, 4);
  const calls = await overload;
  const later = calls.slice(1_800).filter(({ error }) => error === undefined);
  expect(later.length).toBeGreaterThan(0.9 * 2 * 300);
  expect(later.map(({ tookMs }) => tookMs).sort((a, b) => a - b)[later.length >> 1]).toBeLessThan(
    50,
  );
  expect(Math.max(...(await offer(100, 1)).map(({ tookMs }) => tookMs))).toBeLessThan(25);
});

/** Starts puts that have all the time that they need. Returns their errors, or `undefined` for a success. */
const patientPuts = (count: number) =>
  times(count, (key) =>
    put(key, 60_000).then(
      () => undefined,
      (error: CoterieError) => error,
    ),
  );

async function expectOnlyOverflow(calls: Promise<CoterieError | undefined>[]): Promise<void> {
  await cluster.time.run(10_000);
  const errors = (await Promise.all(calls)).filter((error) => error !== undefined);
  expect(errors.length).toBeGreaterThan(0);
  expect(errors.filter(({ message }) => !message.includes("under way already"))).toEqual([]);
}

test("a burst that overflows the store loses only its surplus, also if its own loop is slow", async () => {
  await begin(2, { callsMax: 600 });
  const calls = patientPuts(300);
  await cluster.time.run(0);
  // The program keeps its event loop busy, so no answer is read.
  cluster.time.advance(600);
  await expectOnlyOverflow([...calls, ...patientPuts(1_000)]);
});

test("a second burst that overflows the store takes no place from the first", async () => {
  await begin(2, { callsMax: 600 });
  const calls = patientPuts(500);
  await cluster.time.run(700);
  await expectOnlyOverflow([...calls, ...patientPuts(1_000)]);
});

test("a store that overflows while the nodes stand still, and just after, loses only its surplus", async () => {
  await begin(2, { callsMax: 300 });
  const calls = patientPuts(400);
  await cluster.time.run(2.5 * CALL_MS);
  for (const id of NODES) cluster.network.hold(id, "client");
  cluster.time.after(2_000, () => {
    for (const id of NODES) cluster.network.release(id, "client");
  });
  for (let i = 0; i < 40; i++) {
    calls.push(...patientPuts(i === 21 ? 100 : 10));
    await cluster.time.run(100);
  }
  await expectOnlyOverflow(calls);
});

test("a store that overflows again and again keeps the nodes busy", async () => {
  await begin(2, { callsMax: 600 });
  const calls = await offer(1_500, 4, 10_000);
  const later = calls.slice(3_000).filter(({ error }) => error === undefined);
  expect(later.length).toBeGreaterThan(0.9 * 2 * 300);
});

test("many workers that each wait for their call are never refused", async () => {
  await begin(2);
  const untilMs = nowMs() + 4_000;
  const worker = async (key: string) => {
    while (nowMs() < untilMs) await put(key);
  };
  expect((await cluster.outcome(Promise.all(times(120, worker)))).result).toHaveLength(120);
});

test("with a window below 1, a client pauses between its calls", async () => {
  await begin(0.2);
  const { tookMs } = await cluster.outcome(Promise.all(times(90, (key) => put(key, 10_000))));
  expect(tookMs).toBeGreaterThan((0.8 * 30 * CALL_MS) / 0.2);
  expect(tookMs).toBeLessThan((1.2 * 30 * CALL_MS) / 0.2);
});

test("a client that was idle begins with a few calls, whatever it was told before", async () => {
  await begin(1_000);
  await cluster.outcome(Promise.all(times(2_000, put)));
  await cluster.time.run(2_000);
  cluster.asked.length = 0;
  const burst = Promise.all(times(2_000, put));
  await cluster.time.run(5);
  expect(cluster.asked).toHaveLength(3 * 64);
  expect((await cluster.outcome(burst)).tookMs).toBeLessThan(6 * CALL_MS);
});

test("the second step of a call does not wait behind new calls", async () => {
  await begin(2);
  const scores = cluster.store.bucket<number>("scores", { mode: "linearizable" });
  await cluster.outcome(scores.get("k"));
  cluster.asked.length = 0;
  const update = scores.update("k", () => 1);
  await cluster.time.run(5);
  const others = Promise.all(times(100, (key) => scores.get(key)));
  expect((await cluster.outcome(update)).tookMs).toBeLessThan(2.5 * CALL_MS);
  const write = cluster.asked.find(({ call }) => call.body.case === "put");
  expect(write?.call.goesFirst).toBe(true);
  await cluster.outcome(others);
});

test("calls that wait for a node go to the others when it is gone, and an abort ends the wait", async () => {
  await begin(2);
  const stop = new AbortController();
  const burst = Promise.all(times(90, put));
  const aborted = cluster.store.bucket("notes").put("x", 1, "unseen", { signal: stop.signal });
  const outcome = aborted.catch((error) => error);
  await cluster.time.run(30);
  stop.abort();
  cluster.stop("a");
  expect(await outcome).toMatchObject({ code: "ABORTED", inDoubt: false });
  expect((await cluster.outcome(burst)).result).toHaveLength(90);
});

test("a short overload fails no call", async () => {
  await begin(2);
  const calls = await offer(600, 2, 10_000);
  expect(calls.filter(({ error }) => error !== undefined)).toEqual([]);
});

test("what piles up while the nodes stand still is served in order, also if a few calls waited before", async () => {
  await begin(2);
  const beganMs = nowMs();
  const calls = times(30, (key) => put(key, 5_000).then(() => nowMs() - beganMs));
  await cluster.time.run(2.5 * CALL_MS);
  for (const id of NODES) cluster.network.hold(id, "client");
  cluster.time.after(2_000, () => {
    for (const id of NODES) cluster.network.release(id, "client");
  });
  for (let i = 0; i < 1_000; i++) {
    const sinceMs = nowMs();
    calls.push(put(`k${i}`, 5_000).then(() => nowMs() - sinceMs));
    await cluster.time.run(1_000 / 200);
  }
  const { result } = await cluster.outcome(Promise.all(calls));
  expect(Math.max(...(result as number[]))).toBeLessThan(2_300);
});

test("a quiet bucket passes the line of a client that has only a few calls", async () => {
  await begin(0.2);
  const quiet = cluster.store.bucket("quick");
  await cluster.outcome(quiet.put("k", 1, "unseen"));
  const busy = Promise.all(times(12, put));
  await cluster.time.run(5);
  expect((await cluster.outcome(quiet.put("k", 2, "unseen"))).tookMs).toBeLessThan(1.5 * CALL_MS);
  await cluster.outcome(busy);
});

test("nodes that stand still get no more calls once they have missed a heartbeat", async () => {
  await begin(1_024);
  cluster.window = undefined;
  await cluster.outcome(Promise.all(times(96, put)));
  for (const id of NODES) cluster.network.hold(id, "client");
  const errors = (await offer(100, 3, 3_000)).map(({ error }) => error);
  expect(errors.filter((error) => error?.inDoubt).length).toBeLessThan(80);
  expect(new Set(errors.map((error) => error?.code))).toEqual(new Set(["IN_DOUBT", "UNAVAILABLE"]));
});

test("that holds for busy nodes too, whose silence a client bears for longer", async () => {
  await begin(1_024);
  for (const id of NODES) cluster.network.hold(id, "client");
  const outcomes = await offer(100, 1);
  expect(outcomes.filter(({ error }) => error === undefined)).toEqual([]);
  expect(outcomes.filter(({ error }) => error?.inDoubt).length).toBeLessThan(60);
});

test("a call that a node has refused keeps its place among those that wait", async () => {
  await begin(1);
  const serve = cluster.scripts.get("a")!;
  let refusals = 0;
  for (const id of NODES)
    cluster.scripts.set(id, (call, nth) =>
      refusals++ === 0 ? refuse(Error_Code.OVERLOADED, { retryAfterMs: 10 }) : serve(call, nth),
    );
  const ended: string[] = [];
  const calls = [];
  for (let i = 0; i < 60; i++) {
    calls.push(put(`k${i}`, 5_000).then(() => ended.push(`k${i}`)));
    await cluster.time.run(0.01);
  }
  await cluster.outcome(Promise.all(calls));
  expect(ended.slice(0, 20)).toEqual(expect.arrayContaining(["k0", "k1", "k2"]));
});

// Seed 8400004 with transactions, consumers and backups never ended because of this.
test("beside an attempt at a late node, an overloaded node is asked again only after its pause", async () => {
  await begin(1_024);
  // The third node is neither prompt nor tried, so no pause follows from having tried all.
  cluster.stop("c");
  await cluster.time.run(100);
  for (const id of NODES)
    cluster.scripts.set(id, () => {
      if (cluster.asked.length > 1) return refuse(Error_Code.OVERLOADED, { retryAfterMs: 200 });
      cluster.network.hold(id, "client");
      return undefined;
    });
  await cluster.outcome(put("k", 2_000));
  const asked = cluster.asked.map(({ node }) => node);
  expect(new Set(asked).size).toBe(2);
  expect(asked.length).toBeLessThan(20);
});
