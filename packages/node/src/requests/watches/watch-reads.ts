import { toBinary } from "@bufbuild/protobuf";
import { sleep, type Timers, toHex } from "@coterie/core";
import {
  Error_Code,
  type GetRangeRequest,
  GetRangeRequestSchema,
  type GetRequest,
} from "@coterie/wire";
import { withinTime } from "../../local/background/within-time.ts";
import { type Failure, failure } from "../../local/wire/failure.ts";
import { isGet } from "../../local/wire/request-kinds.ts";
import type { WatchedResult } from "./watched-result.ts";

export type WatchedRead = GetRequest | GetRangeRequest;
export type Reader = (request: WatchedRead) => Promise<WatchedResult | Failure>;

/** Called just before a read begins. Returns false if the watcher has gone. */
type OnBegin = () => boolean;

interface PageRead {
  /** Empty once the read has begun. */
  readonly watchers: OnBegin[];
  readonly result: Promise<WatchedResult | Failure>;
}

/** Thousands of watches of a bucket may begin or wake at once. They must leave room for other requests. */
const READS_MAX = 128;
/** The watchers of a page wake at nearly the same time. */
const GATHER_MS = 1;
/** A read waits this long at most for the previous one of its page, which may hang. */
const PREVIOUS_MS = 100;

/**
 * Makes the reads of watches. Watchers that ask for the same page with the same options share one read. A watcher joins
 * only a read that has not begun, so the result is as new as that of a read of its own.
 */
export class WatchReads {
  readonly #timers: Timers;
  readonly #read: Reader;
  /** The latest read of each page. */
  readonly #pages = new Map<string, PageRead>();
  readonly #buckets = new Map<string, { reads: number; readonly waiting: (() => void)[] }>();

  constructor(timers: Timers, read: Reader) {
    this.#timers = timers;
    this.#read = read;
  }

  read(request: WatchedRead, onBegin: OnBegin): Promise<WatchedResult | Failure> {
    if (isGet(request)) return this.#readWhenFree(request, [onBegin]);
    const name = nameOf(request);
    const previous = this.#pages.get(name);
    if (previous !== undefined && previous.watchers.length > 0) {
      previous.watchers.push(onBegin);
      return previous.result;
    }
    const watchers = [onBegin];
    const gathered = [sleep(this.#timers, GATHER_MS), previous?.result];
    const result = withinTime<unknown>(this.#timers, PREVIOUS_MS, gathered)
      .then(() => this.#readWhenFree(request, watchers))
      .finally(() => {
        if (this.#pages.get(name)?.watchers === watchers) this.#pages.delete(name);
      });
    this.#pages.set(name, { watchers, result });
    return result;
  }

  async #readWhenFree(request: WatchedRead, watchers: OnBegin[]): Promise<WatchedResult | Failure> {
    const bucket = this.#buckets.get(request.bucket) ?? { reads: 0, waiting: [] };
    this.#buckets.set(request.bucket, bucket);
    if (bucket.reads++ >= READS_MAX) await new Promise<void>((go) => bucket.waiting.push(go));
    try {
      const present = watchers.splice(0).filter((onBegin) => onBegin());
      if (present.length === 0) return failure(Error_Code.UNAVAILABLE, "the wait was given up");
      return await this.#read(request);
    } finally {
      if (--bucket.reads === 0) this.#buckets.delete(request.bucket);
      bucket.waiting.shift()?.();
    }
  }
}

/** All fields count, such as the quorum and the bucket's generation. Time limits need only be similar. */
function nameOf(request: GetRangeRequest): string {
  const timeoutMs = Math.ceil(Math.log2(1 + request.timeoutMs));
  return toHex(toBinary(GetRangeRequestSchema, { ...request, timeoutMs }));
}
