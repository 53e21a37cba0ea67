import { readNumber } from "./log-entry.ts";

const CHUNK_KEYS_MAX = 128;
/** As many as a number holds exactly. */
const PREFIX_BYTES = 6;

interface Chunk {
  /** For each key, its first bytes and its address. Row keys begin with a hash, so a search rarely needs the rest. */
  readonly pairs: Float64Array;
  keys: number;
}

function newChunk(keys: number): Chunk {
  return { pairs: new Float64Array(2 * CHUNK_KEYS_MAX), keys };
}

/**
 * An ordered map from keys to the addresses at which they are kept: a sorted array, cut into chunks so that an insert
 * shifts little. It holds only numbers, which give the garbage collector no work.
 */
export class KeyIndex {
  readonly #compareAt: (address: number, key: Uint8Array) => number;
  /** There is at least one. Only a single one can be empty. */
  readonly #chunks: Chunk[] = [newChunk(0)];
  /** Where the last `#seek` has ended. */
  #chunk = 0;
  #slot = 0;

  /** `compareAt` compares the key at an address with another one. */
  constructor(compareAt: (address: number, key: Uint8Array) => number) {
    this.#compareAt = compareAt;
  }

  get(key: Uint8Array): number | undefined {
    return this.#seek(key) ? this.#chunks[this.#chunk]!.pairs[2 * this.#slot + 1] : undefined;
  }

  /** Removes the key if `address` is undefined. Returns the address that it had. */
  set(key: Uint8Array, address: number | undefined): number | undefined {
    const before = this.get(key);
    const chunk = this.#chunks[this.#chunk]!;
    const { pairs } = chunk;
    const at = 2 * this.#slot;
    if (address !== undefined && before !== undefined) {
      pairs[at + 1] = address;
    } else if (address !== undefined) {
      pairs.copyWithin(at + 2, at, 2 * chunk.keys++);
      pairs[at] = readNumber(key, 0, PREFIX_BYTES);
      pairs[at + 1] = address;
      if (chunk.keys === CHUNK_KEYS_MAX) {
        chunk.keys /= 2;
        const upper = newChunk(chunk.keys);
        upper.pairs.set(pairs.subarray(2 * chunk.keys));
        this.#chunks.splice(this.#chunk + 1, 0, upper);
      }
    } else if (before !== undefined) {
      pairs.copyWithin(at, at + 2, 2 * chunk.keys--);
      if (chunk.keys === 0 && this.#chunks.length > 1) this.#chunks.splice(this.#chunk, 1);
    }
    return before;
  }

  /** The addresses of the first `limit` keys from `from` (inclusive) to `to` (exclusive). */
  range(from: Uint8Array, to: Uint8Array | undefined, limit: number): number[] {
    const found: number[] = [];
    const toPrefix = to === undefined ? 0 : readNumber(to, 0, PREFIX_BYTES);
    this.#seek(from);
    for (let at = this.#chunk, slot = this.#slot; at < this.#chunks.length; at++, slot = 0) {
      for (const chunk = this.#chunks[at]!; slot < chunk.keys; slot++) {
        if (found.length >= limit) return found;
        if (to !== undefined && this.#compare(chunk, slot, toPrefix, to) >= 0) return found;
        found.push(chunk.pairs[2 * slot + 1]!);
      }
    }
    return found;
  }

  /** Like `range`, from the highest key down. */
  rangeDescending(from: Uint8Array, to: Uint8Array | undefined, limit: number): number[] {
    const found: number[] = [];
    const fromPrefix = readNumber(from, 0, PREFIX_BYTES);
    if (to !== undefined) this.#seek(to);
    for (let at = to === undefined ? this.#chunks.length - 1 : this.#chunk; at >= 0; at--) {
      const chunk = this.#chunks[at]!;
      const end = to !== undefined && at === this.#chunk ? this.#slot : chunk.keys;
      for (let slot = end - 1; slot >= 0; slot--) {
        if (found.length >= limit || this.#compare(chunk, slot, fromPrefix, from) < 0) return found;
        found.push(chunk.pairs[2 * slot + 1]!);
      }
    }
    return found;
  }

  /** Goes to the place where the key is or belongs. True if it is there. */
  #seek(key: Uint8Array): boolean {
    const prefix = readNumber(key, 0, PREFIX_BYTES);
    // The mover removes one key after the other, and each stands where the last one stood.
    const last = this.#chunks[this.#chunk];
    if (
      last !== undefined &&
      this.#slot < last.keys &&
      this.#compare(last, this.#slot, prefix, key) === 0
    )
      return true;
    this.#chunk = 0;
    for (let high = this.#chunks.length - 1; this.#chunk < high;) {
      const middle = (this.#chunk + high + 1) >>> 1;
      if (this.#compare(this.#chunks[middle]!, 0, prefix, key) <= 0) this.#chunk = middle;
      else high = middle - 1;
    }
    const chunk = this.#chunks[this.#chunk]!;
    this.#slot = 0;
    for (let high = chunk.keys; this.#slot < high;) {
      const middle = (this.#slot + high) >>> 1;
      const order = this.#compare(chunk, middle, prefix, key);
      if (order === 0) {
        this.#slot = middle;
        return true;
      }
      if (order < 0) this.#slot = middle + 1;
      else high = middle;
    }
    return false;
  }

  #compare(chunk: Chunk, slot: number, prefix: number, key: Uint8Array): number {
    return chunk.pairs[2 * slot]! - prefix || this.#compareAt(chunk.pairs[2 * slot + 1]!, key);
  }
}
