import { xxh64 } from "@coterie/core";
import { bytesOf } from "../shared/transfer/contested-keys.ts";
import type { ImportRecord } from "./record-shape.ts";

type NamedKey = Pick<ImportRecord, "key" | "group">;

/** The table grows to 128 MiB, which is enough for 12 million keys. Further keys are looked up, but not added. */
const SLOTS_MAX = 2 ** 24;
const LOAD_MAX = 0.75;

/**
 * Tells whether a file repeats a key. It is a hash table with linear probing that keeps only the 64 bits of each key's
 * hash, because a `Set` of the keys would need several times the memory.
 */
export class SeenKeys {
  /** Two numbers for each slot. The first one is 0 if the slot is free. */
  #slots = new Uint32Array(2 * 1_024);
  #size = 0;

  has({ key, group }: NamedKey): boolean {
    const { high, low } = xxh64(bytesOf(key, group));
    return this.#slots[this.#placeOf(high || 1, low)] !== 0;
  }

  /** Returns false if the key was there before. */
  add({ key, group }: NamedKey): boolean {
    const { high, low } = xxh64(bytesOf(key, group));
    if (this.#isFull && this.#slots.length < 2 * SLOTS_MAX) this.#grow();
    const at = this.#placeOf(high || 1, low);
    if (this.#slots[at] !== 0) return false;
    if (this.#isFull) return true;
    this.#slots[at] = high || 1;
    this.#slots[at + 1] = low;
    this.#size++;
    return true;
  }

  get #isFull(): boolean {
    return 2 * this.#size >= LOAD_MAX * this.#slots.length;
  }

  /** The slot that has this hash, or else the free one for it. */
  #placeOf(high: number, low: number): number {
    const slots = this.#slots;
    let at = (2 * low) % slots.length;
    while (slots[at] !== 0 && (slots[at] !== high || slots[at + 1] !== low))
      at = (at + 2) % slots.length;
    return at;
  }

  #grow(): void {
    const old = this.#slots;
    this.#slots = new Uint32Array(2 * old.length);
    for (let from = 0; from < old.length; from += 2) {
      if (old[from] === 0) continue;
      const at = this.#placeOf(old[from]!, old[from + 1]!);
      this.#slots[at] = old[from]!;
      this.#slots[at + 1] = old[from + 1]!;
    }
  }
}
