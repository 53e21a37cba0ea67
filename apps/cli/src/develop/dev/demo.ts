import { setMaxListeners } from "node:events";
import { setTimeout as pause } from "node:timers/promises";
import {
  type CertificateFiles,
  type ConnectOptions,
  connect,
  type RawBucket,
  type RawRead,
  type Seen,
  type Store,
} from "@coterie/client";
import { bytesEqual, encodeUtf8, randomBytes, systemRandom, toHex } from "@coterie/core";
import { iso6393 } from "iso-639-3";
import type { ProgressBar } from "../../shared/output/terminal-bar.ts";

export const DEMO_BUCKET = "languages";

/** Number of calls in flight at each node. */
const CONCURRENCY = 64;
const TIMEOUT_MS = 15_000;
/** A slow or busy machine refuses calls or answers late. Each call is tried this often, after a pause that doubles. */
const TRIES = 6;
const PAUSE_MS = 250;
/** After this many failed calls the cluster does not work, and the other calls are skipped. */
const FAILURES_MAX = 20;

export interface DemoReport {
  readonly bucket: string;
  readonly records: number;
  /** Number of records that this run has written. The others were there, and correct, from an earlier start. */
  readonly written: number;
  readonly writeSeconds: number;
  readonly reads: number;
  readonly readSeconds: number;
  /** Why calls failed after all tries, one sentence for each. The cluster keeps running. */
  readonly failures: readonly string[];
}

export interface Item {
  readonly key: string;
  readonly value: Uint8Array;
}

/** What the demo needs from each node. */
export type DemoBucket = Pick<RawBucket, "get" | "put">;

/**
 * Loads the data set through all nodes and reads it back through each of them. Correct records of an earlier start are
 * left alone. Never rejects, but reports what fails. Ends soon after `cancelled` settles.
 */
export async function loadDemo(
  addresses: readonly string[],
  tls: CertificateFiles | undefined,
  progress: ProgressBar,
  cancelled: Promise<unknown>,
): Promise<DemoReport> {
  // Each store connects to one node only, so everything that it reads comes from that node.
  const options: ConnectOptions = {
    tls: tls ?? false,
    discover: false,
    timeoutMs: TIMEOUT_MS,
    name: "coterie dev",
  };
  const stores: Store[] = [];
  const demo = new Demo(progress);
  const close = (): void => {
    demo.stop();
    for (const store of stores) store.close();
  };
  void cancelled.then(close);
  try {
    const items = languages();
    const connected = await Promise.allSettled(addresses.map((each) => connect(each, options)));
    for (const each of connected) {
      if (each.status === "fulfilled") stores.push(each.value);
      else demo.failures.push(reasonOf(each.reason));
    }
    return await demo.run(
      items,
      stores.map((store) => store.rawBucket(DEMO_BUCKET)),
    );
  } finally {
    close();
  }
}

interface Missing extends Item {
  readonly seen: Seen;
  /** All tries with this id are one write. */
  readonly operationId: string;
}

/** Goes through the data three times: it finds what is missing, writes that, and reads everything through each node. */
export class Demo {
  readonly failures: string[] = [];
  readonly #progress: ProgressBar;
  readonly #pauseMs: number;
  readonly #stop = new AbortController();

  constructor(progress: ProgressBar, pauseMs = PAUSE_MS) {
    this.#progress = progress;
    this.#pauseMs = pauseMs;
    // Each call that pauses adds a listener.
    setMaxListeners(0, this.#stop.signal);
  }

  /** Calls in progress are not tried again. */
  stop(): void {
    this.#stop.abort();
  }

  async run(items: readonly Item[], buckets: readonly DemoBucket[]): Promise<DemoReport> {
    const missing: Missing[] = [];
    await this.#pass("looking at what is there", items, buckets, async (item, bucket) => {
      const found = await bucket.get(item.key);
      if (isRight(found, item)) return;
      missing.push({ ...item, seen: found, operationId: toHex(randomBytes(systemRandom, 16)) });
    });
    const writing = await this.#pass("writing", missing, buckets, async (item, bucket) => {
      const { key, value, seen, operationId } = item;
      await bucket.put(key, { bytes: value, encoding: "json" }, seen, { operationId });
    });
    const reads = buckets.flatMap((bucket) => items.map((item) => ({ item, bucket })));
    const reading = await this.#pass("reading back", reads, buckets, async ({ item, bucket }) => {
      const found = await bucket.get(item.key);
      if (isRight(found, item)) return;
      throw new Error(
        `${DEMO_BUCKET}/${item.key} is not what was written (${found.siblings.length} values)`,
      );
    });
    return {
      bucket: DEMO_BUCKET,
      records: items.length,
      written: writing.done,
      writeSeconds: writing.seconds,
      reads: reading.done,
      readSeconds: reading.seconds,
      failures: this.failures,
    };
  }

  /** Runs `work` for every item, spread over the buckets. The number of parallel calls is limited. */
  async #pass<T>(
    doing: string,
    items: readonly T[],
    buckets: readonly DemoBucket[],
    work: (item: T, bucket: DemoBucket) => Promise<void>,
  ): Promise<{ readonly done: number; readonly seconds: number }> {
    this.#progress.begin(doing, items.length);
    const beganMs = performance.now();
    let done = 0;
    let next = 0;
    const worker = async (bucket: DemoBucket): Promise<void> => {
      for (let index = next++; index < items.length && !this.#isOver; index = next++) {
        if (await this.#insist(() => work(items[index]!, bucket))) done++;
        this.#progress.step();
      }
    };
    const workers = buckets.flatMap((bucket) =>
      Array.from({ length: CONCURRENCY }, () => worker(bucket)),
    );
    await Promise.all(workers);
    this.#progress.end();
    return { done, seconds: (performance.now() - beganMs) / 1000 };
  }

  get #isOver(): boolean {
    return this.#stop.signal.aborted || this.failures.length >= FAILURES_MAX;
  }

  /** Tries until the work succeeds. False if it fails after all tries. */
  async #insist(work: () => Promise<void>): Promise<boolean> {
    for (let attempt = 1; ; attempt++) {
      try {
        await work();
        return true;
      } catch (error) {
        if (this.#isOver) return false;
        if (attempt === TRIES) {
          this.failures.push(reasonOf(error));
          return false;
        }
        const { signal } = this.#stop;
        const pauseMs = this.#pauseMs * 2 ** (attempt - 1);
        await pause(pauseMs, undefined, { signal }).catch(() => {});
      }
    }
  }
}

function isRight({ siblings }: RawRead, { value }: Item): boolean {
  const [first] = siblings;
  return siblings.length === 1 && first !== undefined && bytesEqual(first.bytes, value);
}

function reasonOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** All languages of ISO 639-3 by their code, as SIL International publishes them. */
function languages(): Item[] {
  return iso6393.map(({ iso6393: key, name, type, scope, iso6391, iso6392B, iso6392T }) => ({
    key,
    value: encodeUtf8(JSON.stringify({ name, type, scope, iso6391, iso6392B, iso6392T })),
  }));
}
