/** The key of a row: bytes in a table WITHOUT ROWID, and a number in the others. */
export type TreeKey = Uint8Array | number;

/** Flags in the first byte of a page. */
const HAS_ROWIDS = 1;
const LEAF = 8;
const INNER_TYPES = [2, 5];
/** Types of columns. better-sqlite3 passes every number as a float. */
const FLOAT_TYPE = 7;
const FIRST_BLOB_TYPE = 12;

/**
 * A page of a B-tree in SQLite's file format (https://sqlite.org/fileformat2.html, sections 1.6 and 2.1). It checks
 * nothing: on other bytes, its methods throw or return nonsense. They only guide the `Prefetcher`.
 */
export class TreePage {
  readonly bytes: Buffer;
  #at = 0;

  constructor(bytes: Buffer) {
    this.bytes = bytes;
  }

  get isLeaf(): boolean {
    return (this.bytes[0]! & LEAF) !== 0;
  }

  /** The pages of a chain are neither inner pages nor leaves. */
  get isInner(): boolean {
    return INNER_TYPES.includes(this.bytes[0]!);
  }

  get cells(): number {
    return this.bytes.readUInt16BE(3);
  }

  /** The room in a leaf, without the holes between its cells. */
  get freeBytes(): number {
    return this.bytes.readUInt16BE(5) - 8 - 2 * this.cells;
  }

  /** The first cell whose key is not below `key`, or the number of cells. */
  find(key: TreeKey): number {
    let [low, high] = [0, this.cells];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#compare(middle, key) < 0) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  isRowOf(cell: number, key: TreeKey): boolean {
    return cell < this.cells && this.#compare(cell, key) === 0;
  }

  /** The number of the page with the keys before this cell, or after the last one. */
  child(cell: number): number {
    return this.bytes.readUInt32BE(cell < this.cells ? this.#offsetOf(cell) : 8);
  }

  /** The id of a large value, if the row of a `Tree` has one. */
  largeId(cell: number): number | undefined {
    const { keyEnd, valueType } = this.#record(cell);
    return valueType === FLOAT_TYPE ? this.bytes.readDoubleBE(keyEnd) : undefined;
  }

  /** The chain of pages with what does not fit into a leaf of a table with rowids. */
  overflow(cell: number): { first: number; pages: number } {
    const size = this.bytes.length;
    const rowBytes = this.#enter(cell);
    const localMax = size - 35;
    if (rowBytes <= localMax) return { first: 0, pages: 0 };
    const localMin = Math.floor(((size - 12) * 32) / 255) - 23;
    const rest = localMin + ((rowBytes - localMin) % (size - 4));
    const local = rest <= localMax ? rest : localMin;
    this.#varint();
    const pages = Math.ceil((rowBytes - local) / (size - 4));
    return { first: this.bytes.readUInt32BE(this.#at + local), pages };
  }

  #compare(cell: number, key: TreeKey): number {
    if (typeof key === "number") {
      this.#enter(cell);
      return this.#varint() - key;
    }
    const { keyEnd } = this.#record(cell);
    const length = keyEnd - this.#at;
    for (let i = 0; i < length && i < key.length; i++) {
      const order = this.bytes[this.#at + i]! - key[i]!;
      if (order !== 0) return order;
    }
    return length - key.length;
  }

  /** Reads the header of a row with a key and a value. The key follows. */
  #record(cell: number): { keyEnd: number; valueType: number } {
    this.#enter(cell);
    const headerEnd = this.#at + this.#varint();
    const keyBytes = (this.#varint() - FIRST_BLOB_TYPE) / 2;
    const valueType = this.#varint();
    this.#at = headerEnd;
    return { keyEnd: this.#at + keyBytes, valueType };
  }

  /** Goes to the rowid or the record of a cell. Returns the size of its row. */
  #enter(cell: number): number {
    this.#at = this.#offsetOf(cell) + (this.isLeaf ? 0 : 4);
    return this.isLeaf || (this.bytes[0]! & HAS_ROWIDS) === 0 ? this.#varint() : 0;
  }

  #offsetOf(cell: number): number {
    return this.bytes.readUInt16BE((this.isLeaf ? 8 : 12) + 2 * cell);
  }

  #varint(): number {
    for (let value = 0; ;) {
      const byte = this.bytes[this.#at++] ?? 0;
      value = value * 128 + (byte & 127);
      if (byte < 128) return value;
    }
  }
}
