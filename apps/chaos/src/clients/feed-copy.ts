import { CoterieError, type RawBucket, type RawRead, type Store } from "@coterie/client/core";
import { sleep, systemTimers, toHex } from "@coterie/core";
import type { EventLog, Violation } from "@coterie/simulator";
import { CHAOS_BUCKET } from "./client-load.ts";

const CATCH_UP_MS = 60_000;
const RETRY_MS = 500;

/** Keeps a copy of the clients' bucket by its feed, as an indexer would. At the end it must equal the bucket. */
export class FeedCopy {
  readonly tally = { "feed entries": 0, "feed expired": 0 };
  readonly #bucket: RawBucket;
  readonly #log: EventLog;
  readonly #stop = new AbortController();
  /** Resolves to the error that has ended the consumer, if one has. */
  readonly #following: Promise<unknown>;
  #copy = new Map<string, string>();
  /** Undefined after it has expired. */
  #cursor: string | undefined;

  private constructor(bucket: RawBucket, cursor: string, log: EventLog) {
    this.#bucket = bucket;
    this.#cursor = cursor;
    this.#log = log;
    this.#following = this.#follow(this.#stop.signal, false).catch((error) => error);
  }

  /** Call it before the first write. */
  static async begin(store: Store, log: EventLog): Promise<FeedCopy> {
    const limits = { timeoutMs: CATCH_UP_MS };
    await store.bucket(CHAOS_BUCKET.name).enableFeed(limits);
    const bucket = store.rawBucket(CHAOS_BUCKET.name);
    return new FeedCopy(bucket, await bucket.feedCursor(limits), log);
  }

  /** Call it when the cluster has settled. */
  async judge(): Promise<Violation[]> {
    this.#stop.abort();
    try {
      const failure = await this.#following;
      if (failure instanceof Error) throw failure;
      const signal = AbortSignal.timeout(CATCH_UP_MS);
      await this.#follow(signal, true);
      if (signal.aborted) throw new Error("the feed does not catch up in a healed cluster");
      const stored = await this.#load(signal);
      return [...new Set([...stored.keys(), ...this.#copy.keys()])].flatMap((key) => {
        const [is, copied] = [stored, this.#copy].map((values) => values.get(key) || "nothing");
        const detail = `the bucket has ${is}, and the copy from its feed has ${copied}`;
        return is === copied ? [] : [{ checker: "feed", key, detail }];
      });
    } catch (error) {
      return [{ checker: "feed", key: undefined, detail: `its consumer has failed: ${error}` }];
    }
  }

  async #follow(signal: AbortSignal, endsCaughtUp: boolean): Promise<void> {
    while (!signal.aborted) {
      try {
        this.#cursor ??= await this.#beginAgain(signal);
        for await (const page of this.#bucket.feed({ cursor: this.#cursor, signal })) {
          for (const { key, read } of page.entries) this.#copy.set(key, valuesOf(read));
          this.tally["feed entries"] += page.entries.length;
          this.#cursor = page.cursor;
          if (endsCaughtUp && page.caughtUp) return;
        }
      } catch (error) {
        if (!(error instanceof CoterieError)) throw error;
        if (error.code === "CURSOR_EXPIRED") {
          this.#log.add("feed", error.message);
          this.tally["feed expired"]++;
          this.#cursor = undefined;
        } else if (!error.retryable && error.code !== "ABORTED") throw error;
        await sleep(systemTimers, RETRY_MS);
      }
    }
  }

  async #beginAgain(signal: AbortSignal): Promise<string> {
    const cursor = await this.#bucket.feedCursor({ signal });
    this.#copy = await this.#load(signal);
    return cursor;
  }

  async #load(signal: AbortSignal): Promise<Map<string, string>> {
    const values = new Map<string, string>();
    const options = { strict: true, monotonic: true, signal, timeoutMs: CATCH_UP_MS } as const;
    for await (const entry of this.#bucket.entries(options)) values.set(entry.key, valuesOf(entry));
    return values;
  }
}

function valuesOf({ siblings }: Pick<RawRead, "siblings">): string {
  return siblings
    .map(({ bytes }) => toHex(bytes))
    .sort()
    .join(", ");
}
