import type { RowKey, Token } from "@coterie/core";
import { create, type RowCounts, RowCountsSchema } from "@coterie/wire";

const COUNTERS = 256;
/** A power of two. The hash table is mostly empty, so a search rarely takes a second step. */
const SLOTS = 8 * COUNTERS;
const REPORTED_MAX = 100;

/**
 * Finds the most frequent rows of a stream with a fixed number of counters (the Misra-Gries summary).
 *
 * A row takes a free counter. If there is none, its request is dropped, together with one request of every counter.
 * That frees the counters of rare rows. Each such round drops 257 requests of different rows, so no row loses more than
 * 1/257 of all requests, and no count is too high. The sum of several summaries has the same bound.
 *
 * A node keeps up to 12 summaries. They take about 1 MiB with keys of 100 bytes, and 14 MiB with the longest keys.
 */
export class FrequentRows {
  readonly #ids = new Float64Array(COUNTERS);
  readonly #counts = new Uint32Array(COUNTERS);
  readonly #rows = new Array<RowKey | undefined>(COUNTERS).fill(undefined);
  /** From an id to its counter, with linear probing. -1: empty. Unlike a `Map`, it allocates nothing for a new id. */
  readonly #slots = new Int16Array(SLOTS).fill(-1);
  #used = 0;
  #requests = 0;
  #rounds = 0;

  /** Rows with the same `hash` count as one. */
  add(hash: Token, rowKey: RowKey): void {
    this.#requests++;
    const id = (hash.high >>> 11) * 2 ** 32 + hash.low;
    const slot = this.#slotOf(id);
    let counter = this.#slots[slot]!;
    if (counter < 0) {
      if (this.#used === COUNTERS) {
        this.#decrementAll();
        return;
      }
      counter = this.#append(slot, id, 0, undefined);
    }
    // Among many rows, most never get a second request, and are not worth a copy.
    if (++this.#counts[counter]! > 1 || this.#rounds === 0)
      this.#rows[counter] ??= new Uint8Array(rowKey);
  }

  /** The 100 highest counts. Without the others, the error is at most 1 % of the requests. */
  report(): RowCounts {
    const sorted = this.#rows
      .slice(0, this.#used)
      .map((rowKey, counter) => ({
        id: this.#ids[counter]!,
        rowKey,
        requests: this.#counts[counter]!,
      }))
      .sort((a, b) => b.requests - a.requests);
    const top = [];
    for (const { id, rowKey, requests } of sorted) {
      if (rowKey === undefined || top.length === REPORTED_MAX) break;
      top.push({ id, rowKey, requests });
    }
    return create(RowCountsSchema, {
      top,
      requests: this.#requests,
      undercountMax: this.#rounds + (sorted[top.length]?.requests ?? 0),
      distinctMin: this.#rounds === 0 ? this.#used : COUNTERS + 1,
    });
  }

  /** The slot that has the id, or the empty one where it belongs. */
  #slotOf(id: number): number {
    for (let slot = id & (SLOTS - 1); ; slot = (slot + 1) & (SLOTS - 1)) {
      const counter = this.#slots[slot]!;
      if (counter < 0 || this.#ids[counter] === id) return slot;
    }
  }

  #append(slot: number, id: number, count: number, rowKey: RowKey | undefined): number {
    const counter = this.#used++;
    this.#slots[slot] = counter;
    this.#ids[counter] = id;
    this.#counts[counter] = count;
    this.#rows[counter] = rowKey;
    return counter;
  }

  #decrementAll(): void {
    this.#rounds++;
    this.#used = 0;
    this.#slots.fill(-1);
    for (let counter = 0; counter < COUNTERS; counter++) {
      const id = this.#ids[counter]!;
      const count = this.#counts[counter]! - 1;
      if (count > 0) this.#append(this.#slotOf(id), id, count, this.#rows[counter]);
    }
  }
}
