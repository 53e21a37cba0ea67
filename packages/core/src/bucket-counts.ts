import { TransientMap } from "./transient-map.ts";

/** With fewer running requests, no bucket is in the way of another. */
const CROWDED_FROM = 32;

/** Counts running requests, or their work, by bucket. Nodes and clients spare the buckets that cause no overload. */
export class BucketCounts {
  readonly #counts = new TransientMap<string, number>();
  #total = 0;

  of(bucket: string): number {
    return this.#counts.get(bucket) ?? 0;
  }

  add(bucket: string, step: number): void {
    this.#total += step;
    const count = this.of(bucket) + step;
    if (count > 0) this.#counts.set(bucket, count);
    else this.#counts.delete(bucket);
  }

  /** Whether many requests run, and the bucket is minor among them. */
  isLight(bucket: string): boolean {
    return this.#total >= CROWDED_FROM && this.isMinor(bucket, this.#total);
  }

  /**
   * Whether the bucket would have less than half of an equal share with one more request. `running` of the requests
   * run, and the others only wait.
   */
  isMinor(bucket: string, running: number): boolean {
    const shared = Math.min(this.#total, Math.max(CROWDED_FROM, running));
    return this.of(bucket) + 1 < shared / this.#counts.size / 2;
  }
}
