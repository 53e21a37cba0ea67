// The load program for Coterie (see load.ts). Its arguments are a built copy, whose SDK it uses, and the addresses.

import { join } from "node:path";
import { createInterface } from "node:readline";
import { setImmediate as nextTurn } from "node:timers/promises";
import { closedLoop, Latencies, openLoop, Values } from "@coterie/bench/internal";
import type { Bookmark, ReadOptions } from "@coterie/client";
import { systemClock, systemTimers } from "@coterie/core";
import { ChangesLoad } from "./changes-load.ts";
import { CrowdLoad, noteCall, startCourse } from "./crowd-load.ts";
import { IndexLoad } from "./index-load.ts";
import { JobsLoad } from "./jobs-load.ts";
import { GROUP, type Load, type Outcome, orderedKey, STEADY_CALLS } from "./load.ts";

const TIMEOUT_MS = 10_000;
/** How often a client looks for a key that no other is using. */
const DRAWS_MAX = 16;
const TRICKLE_MS = 500;
const ORDER_STORES = 4;

const [build = "", addresses = ""] = process.argv.slice(2);
const sdk: typeof import("@coterie/client") = await import(
  join(build, "packages/client/dist/index.js")
);
const store = await sdk.connect(addresses, { timeoutMs: TIMEOUT_MS });
const changes = new ChangesLoad(store, () => sdk.connect(addresses, { timeoutMs: TIMEOUT_MS }));
const indexes = new IndexLoad(store);
const jobs = new JobsLoad(store, () => sdk.connect(addresses, { timeoutMs: TIMEOUT_MS }));
const crowd = new CrowdLoad(() => sdk.connect(addresses));

const bookmarks: Bookmark[] = [];
const idleStores: (typeof store)[] = [];
const orderStores: Promise<typeof store>[] = [];

interface Calls {
  /** Resolves to whether the key has a value. */
  get(key: string, options?: ReadOptions): Promise<boolean>;
  put(key: string, value: Uint8Array): Promise<unknown>;
}

/** A put is based on the one before. If there is none, or it has failed, the key is read first. */
function callsOf({
  bucket: name,
  mode,
  pageKeys,
  commitKeys,
}: Pick<Load, "bucket" | "mode" | "pageKeys" | "commitKeys">): Calls {
  if (mode === "lww") {
    const whole = store.bucket(name, { encoding: "bytes", merge: "lww" });
    const bucket = pageKeys === undefined ? whole : whole.group(GROUP);
    return {
      get: async (key, options) => (await bucket.get(key, options)).kind === "value",
      put: (key, value) => bucket.put(key, value),
    };
  }
  if (mode === "linearizable") {
    const whole = store.bucket(name, { encoding: "bytes", mode });
    const bucket = pageKeys === undefined ? whole : whole.group(GROUP);
    const commit = (key: string, value: Uint8Array, ifVersion: number) => {
      const atomic = bucket.atomic().put(key, value, { ifVersion });
      for (let i = 1; i < commitKeys!; i++) atomic.put(`${key}/${i}`, value, { ifVersion });
      return atomic.commit();
    };
    const versions = new Map<string, number | undefined>();
    return {
      get: async (key) => (await bucket.get(key)).version > 0,
      put: async (key, value) => {
        const ifVersion = versions.get(key) ?? (await bucket.get(key)).version;
        versions.set(key, undefined);
        const write = commitKeys
          ? commit(key, value, ifVersion)
          : bucket.put(key, value, { ifVersion });
        versions.set(key, (await write).version);
      },
    };
  }
  const bucket = store.bucket(name, { encoding: "bytes" });
  const contexts = new Map<string, Uint8Array | undefined>();
  return {
    get: async (key, options) =>
      ["value", "siblings"].includes((await bucket.get(key, options)).kind),
    put: async (key, value) => {
      const context = contexts.get(key) ?? (await bucket.get(key)).context;
      contexts.set(key, undefined);
      contexts.set(key, (await bucket.put(key, value, { context })).context);
    },
  };
}

/** Resolves to its latency, if that is not the time of the call. */
type Request = (key: number, client?: number) => Promise<unknown>;

function requestOf(load: Load, calls: Calls, values: Values): Request {
  const { operation, asksOne, pageKeys, hasBookmark } = load;
  if (operation === "range" || operation === "getMany") return changes.pageReader(load);
  if (operation === "watch") return () => changes.writeToWatcher(values.next());
  if (operation === "transfer") return transferOf(load);
  if (operation === "order") return orderOf(load, values);
  if (operation === "steady") return steadyOf(load, values);
  const nameOf = pageKeys === undefined ? (key: number) => `user${key}` : orderedKey;
  const put: Request = (key) => calls.put(nameOf(key), values.next());
  const get: Request = async (key) => {
    if (hasBookmark) bookmarks[key] ??= store.bookmark();
    const options = hasBookmark ? { bookmark: bookmarks[key] } : undefined;
    if (!(await calls.get(nameOf(key), asksOne ? { r: 1 } : options)))
      throw new Error(`${nameOf(key)} has no value`);
  };
  if (operation === "half") return (key) => (Math.random() < 0.5 ? get(key) : put(key));
  return operation === "get" ? get : put;
}

function steadyOf({ bucket }: Load, values: Values): Request {
  const buckets = {
    lww: store.bucket(`${bucket}-lww`, { encoding: "bytes", mode: "lww" }),
    linearizable: store.bucket(`${bucket}-linearizable`, {
      encoding: "bytes",
      mode: "linearizable",
    }),
  };
  let made = 0;
  return async (key) => {
    const { mode, operation } = STEADY_CALLS[made++ % STEADY_CALLS.length]!;
    if (operation === "put") await buckets[mode].put(`user${key}`, values.next());
    else if ((await buckets[mode].get(`user${key}`)).kind !== "value")
      throw new Error(`user${key} has no value`);
  };
}

/** Each client has a store of its own, because the transactions of one store would take turns. */
function transferOf({ bucket, keys }: Load): Request {
  return async () => {
    const own = idleStores.pop() ?? (await sdk.connect(addresses, { timeoutMs: TIMEOUT_MS }));
    const accounts = own.bucket<number>(bucket, { mode: "linearizable" });
    const from = Math.floor(Math.random() * keys);
    const to = (from + 1 + Math.floor(Math.random() * (keys - 1))) % keys;
    await accounts
      .transact(async (tx) => {
        const [one = 0, other = 0] = await Promise.all([tx.get(`${from}`), tx.get(`${to}`)]);
        tx.put(`${from}`, one - 1);
        tx.put(`${to}`, other + 1);
      })
      .finally(() => idleStores.push(own));
  };
}

/** Each key belongs to one of a few stores. */
function orderOf({ bucket, sharesKey }: Load, values: Values): Request {
  return async (key) => {
    orderStores[key % ORDER_STORES] ??= sdk.connect(addresses, { timeoutMs: TIMEOUT_MS });
    const own = await orderStores[key % ORDER_STORES]!;
    await own.bucket(bucket, { encoding: "bytes", mode: "linearizable" }).transact(async (tx) => {
      const name = `user${sharesKey ? 0 : key}`;
      if ((await tx.get(name)) === undefined) throw new Error(`${name} has no value`);
      tx.put(`order${key}`, values.next());
    });
  };
}

async function run(load: Load, request: Request): Promise<Outcome> {
  const latencies = new Latencies();
  const busy = new Set<number>();
  const each: number[] = [];
  const course = load.crowd === undefined ? undefined : startCourse(load.seconds);
  let begun = 0;
  let errors = 0;
  let firstError = "";
  const draw = (): number => {
    for (let draws = 1; ; draws++) {
      const key = Math.floor(Math.random() * load.keys);
      if (!busy.has(key) || draws === DRAWS_MAX) return key;
    }
  };
  const operate = async (intendedMs: number, client: number, key = draw()): Promise<void> => {
    const index = begun++;
    let ms = TIMEOUT_MS;
    if (course) course.behindMs = Math.max(course.behindMs, performance.now() - intendedMs);
    busy.add(key);
    try {
      const result = await request(key, client);
      ms = typeof result === "number" ? result : performance.now() - intendedMs;
      latencies.record(ms);
      if (course) noteCall(course, intendedMs - startMs, ms);
    } catch (error) {
      errors++;
      firstError ||= String(error);
      if (course) noteCall(course, intendedMs - startMs, ms, error);
      await nextTurn();
    }
    busy.delete(key);
    if (load.operation === "steady") each[index] = ms;
  };
  const startMs = performance.now();
  const untilMs = startMs + load.seconds * 1_000;
  const loop = { clock: systemClock, timers: systemTimers, untilMs, clients: load.crowd, operate };
  if (load.operation === "fill") {
    let next = 0;
    const writer = async (): Promise<void> => {
      while (next < load.keys && performance.now() < untilMs)
        await operate(performance.now(), 0, next++);
    };
    await Promise.all(Array.from({ length: load.clients }, writer));
  } else if (load.perSecond === undefined) await closedLoop(loop, load.clients);
  else await openLoop(loop, load.perSecond);
  const seconds = (performance.now() - startMs) / 1_000;
  const { count, p50, p99, p999, max } = latencies.summary();
  return {
    operations: count,
    seconds,
    errors,
    firstError,
    p50,
    p99,
    p999,
    max,
    each,
    ...(course && { course }),
  };
}

async function runCrowd(load: Load): Promise<Outcome> {
  await crowd.resize(load.crowd!);
  const loads = load.beside ? [load, { ...load, ...load.beside }] : [load];
  const [own, beside] = await Promise.all(loads.map((each) => run(each, crowd.requestOf(each))));
  // Calls that have waited leave much garbage, whose collection would stop all clients in a later run.
  if (load.perSecond !== undefined) globalThis.gc?.();
  return { ...own!, ...(beside && { beside }) };
}

// Idle nodes empty their commit logs. That would move their work from their own turns into those of other stores.
const trickle = callsOf({ bucket: "trickle", mode: "siblings" });
let trickled = 0;
setInterval(() => {
  // A failure changes no figure, and is expected while a node restarts.
  trickle.put(String(trickled++), new Uint8Array(1)).catch(() => {});
}, TRICKLE_MS).unref();

const buckets = new Map<string, [Calls, Values]>();
for await (const line of createInterface(process.stdin)) {
  const load: Load = JSON.parse(line);
  if (load.operation === "jobs") {
    console.log(JSON.stringify(await jobs.run(load)));
    continue;
  }
  if (load.json !== undefined) {
    console.log(JSON.stringify(await run(load, indexes.requestOf(load))));
    continue;
  }
  if (load.crowd !== undefined && load.operation !== "fill") {
    console.log(JSON.stringify(await runCrowd(load)));
    continue;
  }
  // A second fill must not build on the versions of the first, because other calls may have written since.
  const known = load.operation === "fill" ? undefined : buckets.get(load.bucket);
  const bucket = known ?? [callsOf(load), new Values(load.valueBytes)];
  buckets.set(load.bucket, bucket);
  await changes.prepare(load);
  const beside = load.beside && run({ ...load, ...load.beside }, requestOf(load, ...bucket));
  const outcome =
    load.operation === "feed" ? changes.catchUp(load) : run(load, requestOf(load, ...bucket));
  const { errors = 0, firstError } = (await beside) ?? {};
  console.log(JSON.stringify({ ...(await outcome), ...(errors > 0 && { errors, firstError }) }));
}
changes.endWatches();
jobs.close();
await crowd.resize(0);
for (const each of [store, ...idleStores, ...(await Promise.all(orderStores))]) each?.close();
