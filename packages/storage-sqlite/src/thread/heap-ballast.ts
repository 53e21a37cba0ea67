const BALLAST_BYTES = 48 << 20;
/** A frame counts if its commands have this size on average. Values of 1 MiB gain nothing from the ballast. */
const COMMAND_BYTES = { min: 16 << 10, max: 256 << 10 };
/** The ballast is taken when so many bytes of such frames have come in one period, and dropped after a slower one. */
const BUSY_BYTES = 16 << 20;
const PERIOD_MS = 10_000;
/** The memory of the process below which the ballast is taken, and above which it is dropped. A node has 512 MiB. */
const RSS_BYTES = { take: 320 << 20, drop: 432 << 20 };

/**
 * Makes the heap larger while many large values arrive. V8 collects the whole heap when it has grown by half, and
 * counts new buffers as growth. A node's heap is so small that this happens after a few large values. A flag of V8
 * would raise the limit too, but under every load.
 */
export class HeapBallast {
  readonly #collect: () => void;
  readonly #rssBytes: () => number;
  /** V8 keeps an array of fractions in its heap, and never looks into it. */
  #ballast: number[] | undefined;
  #periodBytes = 0;
  #period: NodeJS.Timeout | undefined;

  constructor(collect: () => void, rssBytes: () => number) {
    this.#collect = collect;
    this.#rssBytes = rssBytes;
  }

  noteFrame(bytes: number, commands: number): void {
    if (bytes < commands * COMMAND_BYTES.min || bytes > commands * COMMAND_BYTES.max) return;
    this.#period ??= setInterval(() => this.#endPeriod(), PERIOD_MS).unref();
    this.#periodBytes += bytes;
    if (this.#ballast !== undefined) {
      if (this.#rssBytes() > RSS_BYTES.drop) this.#drop();
    } else if (this.#periodBytes >= BUSY_BYTES && this.#rssBytes() < RSS_BYTES.take) {
      this.#ballast = [0.5];
      this.#ballast.length = BALLAST_BYTES / Float64Array.BYTES_PER_ELEMENT;
    }
  }

  #endPeriod(): void {
    if (this.#ballast !== undefined && this.#periodBytes < BUSY_BYTES) this.#drop();
    this.#periodBytes = 0;
  }

  #drop(): void {
    this.#ballast = undefined;
    // V8 would keep the memory until the heap reaches its raised limit.
    this.#collect();
  }
}

/** That of the event loop, for all shards. There is none without `--expose-gc`. */
export const heapBallast: HeapBallast | undefined =
  globalThis.gc && new HeapBallast(globalThis.gc, process.memoryUsage.rss);
