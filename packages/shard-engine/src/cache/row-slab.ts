import { cutBytes, type RowKey, type Token } from "@coterie/core";
import { type Era, FIRST_ERA } from "@coterie/versions";
import { rowHashOf } from "../row-format/row-key.ts";

/** A row in the cache. */
export interface KeptRow {
  readonly rowKey: RowKey;
  /** Undefined if there is no such row. */
  readonly value: Uint8Array | undefined;
  /** The N for which this node owns the row. */
  readonly n: number;
  readonly era?: Era | undefined;
}

/**
 * Words at the start of an entry: length of the row key, length of the versions plus 1 (0 if there are none), N, and
 * the era. Its two numbers have 53 bits each, so the upper bits of `lastClosed` share the word of N.
 */
const HEAD_BYTES = 24;
/** The N of an entry has at most this many bits. */
export const N_BITS = 11;
const WORD = 2 ** 32;
/** A row can be at this many neighbouring places of the index. */
const WAYS = 4;
/** There is one place in the index for this many bytes of memory. */
const BYTES_A_PLACE = 64;
/**
 * An entry that is used when it is this far behind the head, as a share of the capacity, is written again at the head.
 * With a lower share more rows are moved, and they push out others that are in use. With 100,000 rows of 288
 * bytes in 32 MiB, all used equally often, 10 of 100 reads miss their row at 1/2, and 2 of 1,000 at this value.
 */
const AGING = 7 / 8;
/** Offsets are then 31-bit integers, which V8 handles fastest. */
const BYTES_MAX = 2 ** 30;
/**
 * A cache of rows in one piece of memory, written in a circle. New entries overwrite the oldest ones. An entry that is
 * used shortly before it is overwritten is written again, so rows that are in use stay. A row that is kept again with
 * the same size stays where it is. Entries are bytes, not objects: with 100,000 rows of 200 bytes, the process takes 77
 * MiB, where an object and two arrays for each row take 204 MiB. A full garbage collection takes 9 ms instead of 78 ms.
 *
 * An entry has a *position*, which only grows. Its offset in memory is the position modulo the capacity. So an entry
 * exists as long as its position is less than one capacity behind the head, and nothing needs to delete it.
 *
 * The index stores the upper half of a hash beside each position. If two rows have the same bits there, the later one
 * replaces the earlier one. So keeping a row reads nothing from the slab, which is rarely in the processor's cache.
 */
export class RowSlab {
  readonly #capacity: number;
  readonly #bytes: Uint8Array;
  readonly #words: Uint32Array;
  /** Positions. The lower half of the row's hash selects the place. */
  readonly #index: Float64Array;
  /** The upper half of the row's hash of each place. */
  readonly #tags: Uint32Array;
  /** The position of the next entry. It starts at one capacity, so that 0 is never a position. */
  #head: number;
  /**
   * The position of the first byte of memory in this lap. A lap ends when the memory is full, and the next one begins
   * at its first byte again. Computing this position each time would need a remainder of doubles, which is slow.
   */
  #lap: number;
  /** Entries before this position are forgotten. */
  #floor: number;

  constructor(bytesMax: number) {
    this.#capacity = Math.min(bytesMax, BYTES_MAX) & ~7;
    // The operating system gives memory to this array only as it is used.
    this.#bytes = new Uint8Array(this.#capacity);
    this.#words = new Uint32Array(this.#bytes.buffer);
    let places = WAYS;
    while (places * BYTES_A_PLACE < this.#capacity) places *= 2;
    this.#index = new Float64Array(places);
    this.#tags = new Uint32Array(places);
    this.#head = this.#capacity;
    this.#lap = this.#capacity;
    this.#floor = this.#capacity;
  }

  /** Bytes in use. */
  get bytes(): number {
    return Math.min(this.#head - this.#floor, this.#capacity);
  }

  /** The offset of the row, which is valid until something is kept. Undefined if the row is not here. */
  find(rowKey: RowKey): number | undefined {
    const place = this.#placeOf(rowHashOf(rowKey));
    if (place < 0) return undefined;
    const position = this.#index[place]!;
    const at = this.#memoryAt(position);
    if (!this.#holds(at, rowKey)) return undefined;
    if (!this.#isAging(position)) return at;
    const size = this.#sizeAt(at);
    const fresh = this.#reserve(size);
    const freshAt = this.#memoryAt(fresh);
    this.#bytes.copyWithin(freshAt, at, at + size);
    this.#index[place] = fresh;
    return freshAt;
  }

  /** The N of the entry at this offset. */
  nAt(at: number): number {
    return this.#words[(at >> 2) + 2]! & ((1 << N_BITS) - 1);
  }

  /** The era of the entry at this offset. Undefined: the first era. */
  eraAt(at: number): Era | undefined {
    const word = at >> 2;
    const swept = this.#words[word + 5]! * WORD + this.#words[word + 3]!;
    const lastClosed = (this.#words[word + 2]! >>> N_BITS) * WORD + this.#words[word + 4]!;
    return swept === 0 && lastClosed === 0 ? undefined : { swept, lastClosed };
  }

  /** A copy of the versions of the entry at this offset, or of the part that `cut` selects. */
  versionsAt(at: number, cut?: (versions: Uint8Array) => Uint8Array): Uint8Array | undefined {
    const rowBytes = this.#words[at >> 2]!;
    const marked = this.#words[(at >> 2) + 1]!;
    if (marked === 0) return undefined;
    const from = at + HEAD_BYTES + rowBytes;
    const whole = this.#bytes.subarray(from, from + marked - 1);
    const bytes = cut?.(whole) ?? whole;
    const copy = cutBytes(bytes.length);
    copy.set(bytes);
    return copy;
  }

  /** Keeps a row, in place of an earlier copy. A row that takes more than an eighth of the memory is not kept. */
  keep({ rowKey, value: versions, n, era }: KeptRow): void {
    const size = sizeOf(rowKey.length, versions?.length ?? 0);
    const hash = rowHashOf(rowKey);
    const known = this.#placeOf(hash);
    if (size > this.#capacity / 8) {
      if (known >= 0) this.#index[known] = 0;
      return;
    }
    const place = known >= 0 ? known : this.#freePlace(hash);
    const at = this.#memoryFor(place, known >= 0, size);
    this.#tags[place] = hash.high;
    const word = at >> 2;
    this.#words[word] = rowKey.length;
    this.#words[word + 1] = versions === undefined ? 0 : versions.length + 1;
    const { swept, lastClosed } = era ?? FIRST_ERA;
    // A word takes the lowest 32 bits of a number's whole part.
    this.#words[word + 2] = ((lastClosed / WORD) << N_BITS) | n;
    this.#words[word + 3] = swept;
    this.#words[word + 4] = lastClosed;
    this.#words[word + 5] = swept / WORD;
    this.#bytes.set(rowKey, at + HEAD_BYTES);
    if (versions !== undefined) this.#bytes.set(versions, at + HEAD_BYTES + rowKey.length);
  }

  drop(rowKey: RowKey): void {
    const place = this.#placeOf(rowHashOf(rowKey));
    if (place >= 0) this.#index[place] = 0;
  }

  clear(): void {
    this.#floor = this.#head;
  }

  #sizeAt(at: number): number {
    const marked = this.#words[(at >> 2) + 1]!;
    return sizeOf(this.#words[at >> 2]!, marked === 0 ? 0 : marked - 1);
  }

  /** The offset for an entry: its present one if the size is the same, else a new one. */
  #memoryFor(place: number, known: boolean, size: number): number {
    if (known) {
      const position = this.#index[place]!;
      const at = this.#memoryAt(position);
      if (!this.#isAging(position) && this.#sizeAt(at) === size) return at;
    }
    const fresh = this.#reserve(size);
    this.#index[place] = fresh;
    return this.#memoryAt(fresh);
  }

  #isAging(position: number): boolean {
    return position < this.#head - AGING * this.#capacity;
  }

  /** Reserves this many bytes in one piece, and returns their position. */
  #reserve(size: number): number {
    const end = this.#lap + this.#capacity;
    if (end - this.#head < size) {
      this.#head = end;
      this.#lap = end;
    }
    const position = this.#head;
    this.#head += size;
    return position;
  }

  /** The offset of an entry that still exists. It was written in this lap or in the one before. */
  #memoryAt(position: number): number {
    const at = position - this.#lap;
    return at < 0 ? at + this.#capacity : at;
  }

  #isThere(position: number): boolean {
    return position >= this.#floor && position >= this.#head - this.#capacity;
  }

  /** The place of the row in the index, or of another row with the same tag. -1 if there is none. */
  #placeOf(hash: Token): number {
    const first = this.#firstPlace(hash);
    const tag = hash.high;
    for (let place = first; place < first + WAYS; place++) {
      if (this.#tags[place] === tag && this.#isThere(this.#index[place]!)) return place;
    }
    return -1;
  }

  /** The place for this row that was not used for the longest time. */
  #freePlace(hash: Token): number {
    const first = this.#firstPlace(hash);
    let oldest = first;
    for (let place = first + 1; place < first + WAYS; place++) {
      if (this.#index[place]! < this.#index[oldest]!) oldest = place;
    }
    return oldest;
  }

  #firstPlace(hash: Token): number {
    return (hash.low * WAYS) & (this.#index.length - 1);
  }

  #holds(at: number, rowKey: RowKey): boolean {
    if (this.#words[at >> 2] !== rowKey.length) return false;
    const bytes = this.#bytes;
    const from = at + HEAD_BYTES;
    for (let i = 0; i < rowKey.length; i++) if (bytes[from + i] !== rowKey[i]) return false;
    return true;
  }
}

function sizeOf(rowBytes: number, versionsBytes: number): number {
  return (HEAD_BYTES + rowBytes + versionsBytes + 7) & ~7;
}
