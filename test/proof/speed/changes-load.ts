import { EventEmitter, once, setMaxListeners } from "node:events";
import type { Store } from "@coterie/client";
import { inLanes } from "@coterie/core";
import { GROUP, type Load, type Outcome, orderedKey } from "./load.ts";

const LWW = { encoding: "bytes", merge: "lww" } as const;
const WATCHED_BUCKET = "watched";
/** These are written in turn, because a node reads one key for its watchers only every 50 ms. */
const WRITTEN_KEYS = 256;
const TIMEOUT_MS = 60_000;

/** The part of Coterie's load program that uses ranges, watches and the feed. */
export class ChangesLoad {
  readonly #store: Store;
  readonly #connect: () => Promise<Store>;
  /** Emits a key, with the time at which its watcher has got a state. */
  readonly #seen = new EventEmitter().setMaxListeners(0);
  #watching: { readonly store: Store; readonly end: AbortController } | undefined;
  #written = 0;
  /** From before the last puts into a bucket with a feed. */
  #cursor: string | undefined;

  /** The watchers get a client of their own from `connect`. */
  constructor(store: Store, connect: () => Promise<Store>) {
    this.#store = store;
    this.#connect = connect;
  }

  /** What has to happen before the time of a load begins. */
  async prepare({ operation, bucket: name, idleWatches, hasFeed }: Load): Promise<void> {
    if (idleWatches === undefined) this.endWatches();
    else if (this.#watching === undefined) await this.#watch(WRITTEN_KEYS + idleWatches);
    if (!hasFeed || operation !== "put") return;
    const bucket = this.#store.bucket(name, LWW);
    if (this.#cursor === undefined) await bucket.enableFeed();
    this.#cursor = await bucket.feedCursor();
  }

  pageReader({
    operation,
    bucket,
    mode,
    keys,
    pageKeys: limit = 1,
  }: Load): (key: number) => Promise<void> {
    const group = (
      mode === "linearizable"
        ? this.#store.bucket(bucket, { encoding: "bytes", mode })
        : this.#store.bucket(bucket, LWW)
    ).group(GROUP);
    const byRange = async (first: number): Promise<number> => {
      const bounds = { from: orderedKey(first), to: orderedKey(first + limit), limit };
      return (await group.range(bounds)).entries.length;
    };
    const byName = async (first: number): Promise<number> => {
      const reads = await group.getMany(
        Array.from({ length: limit }, (_, at) => orderedKey(first + at)),
      );
      return [...reads.values()].filter((read) => read.kind === "value").length;
    };
    return async (key) => {
      const found = await (operation === "range" ? byRange : byName)(key % (keys - limit));
      if (found !== limit) throw new Error(`a page has ${found} keys`);
    };
  }

  /** Resolves to the milliseconds from the acknowledgement to the watcher, or 0 if the watcher was first. */
  async writeToWatcher(value: Uint8Array): Promise<number> {
    const key = orderedKey(this.#written++ % WRITTEN_KEYS);
    const put = this.#store.bucket(WATCHED_BUCKET, LWW).put(key, value);
    const [seenMs, acknowledgedMs] = await Promise.all([
      this.#nextState(key),
      put.then(() => performance.now()),
    ]);
    return Math.max(0, seenMs - acknowledgedMs);
  }

  /** A key counts once, however often it is delivered. */
  async catchUp({ bucket }: Load): Promise<Outcome> {
    const keys = new Set<unknown>();
    const beganMs = performance.now();
    const options = { cursor: this.#cursor!, signal: AbortSignal.timeout(TIMEOUT_MS) };
    for await (const { entries, caughtUp } of this.#store.bucket(bucket, LWW).feed(options)) {
      for (const { key } of entries) keys.add(key);
      if (caughtUp) break;
    }
    const seconds = (performance.now() - beganMs) / 1_000;
    return { operations: keys.size, seconds, errors: 0, firstError: "", p50: 0, p99: 0, p999: 0 };
  }

  endWatches(): void {
    this.#watching?.end.abort();
    this.#watching?.store.close();
    this.#watching = undefined;
  }

  async #watch(count: number): Promise<void> {
    this.#watching = { store: await this.#connect(), end: new AbortController() };
    const { signal } = this.#watching.end;
    setMaxListeners(0, signal);
    const bucket = this.#watching.store.bucket(WATCHED_BUCKET, LWW);
    await bucket.put("first", new Uint8Array(1));
    const follow = async (key: string): Promise<void> => {
      for await (const _ of bucket.watch(key, { signal })) this.#seen.emit(key, performance.now());
    };
    const keys = Array.from({ length: count }, (_, key) => orderedKey(key));
    await inLanes(
      keys,
      () => 64,
      async (key) => {
        follow(key).catch((error) => signal.aborted || this.#seen.emit("error", error));
        await this.#nextState(key);
      },
    );
  }

  async #nextState(key: string): Promise<number> {
    const [atMs] = await once(this.#seen, key, { signal: AbortSignal.timeout(TIMEOUT_MS) });
    return atMs;
  }
}
