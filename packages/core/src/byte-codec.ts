import { AssertionError } from "./assert.ts";
import { CUT_BYTES_MAX, cutBytes } from "./cut-bytes.ts";
import { shareInstances } from "./share-instances.ts";

/** Thrown by a decoder if the bytes are cut short, not canonical, or of another format. */
export class CodecError extends Error {
  static {
    shareInstances(CodecError, "CodecError");
  }

  override readonly name = "CodecError";
}

/** Appends to a buffer that grows. `uint32` is big-endian, so that its bytes sort like the numbers. */
export class ByteWriter {
  #bytes: Uint8Array;
  #length = 0;

  constructor(capacityBytes = 64) {
    this.#bytes = cutBytes(capacityBytes);
  }

  get length(): number {
    return this.#length;
  }

  uint8(value: number): this {
    this.#reserve(1);
    this.#bytes[this.#length++] = value;
    return this;
  }

  uint32(value: number): this {
    this.#reserve(4);
    const bytes = this.#bytes;
    bytes[this.#length++] = value >>> 24;
    bytes[this.#length++] = value >>> 16;
    bytes[this.#length++] = value >>> 8;
    bytes[this.#length++] = value;
    return this;
  }

  /** Writes an integer from 0 to 2^53 - 1 as LEB128. It takes 1 byte below 128, and at most 8. */
  varint(value: number): this {
    // `assert` would build its message for every integer, which is half of the cost.
    if (!Number.isSafeInteger(value) || value < 0) {
      throw new AssertionError(`${value} is not an unsigned integer`);
    }
    this.#reserve(8);
    let rest = value;
    while (rest >= 0x80) {
      this.#bytes[this.#length++] = (rest % 0x80) | 0x80;
      rest = Math.floor(rest / 0x80);
    }
    this.#bytes[this.#length++] = rest;
    return this;
  }

  /** Writes the bytes without their length. The reader must know it. */
  raw(bytes: Uint8Array): this {
    this.#reserve(bytes.length);
    this.#bytes.set(bytes, this.#length);
    this.#length += bytes.length;
    return this;
  }

  /** Writes the length as a varint, then the bytes. */
  block(bytes: Uint8Array): this {
    return this.varint(bytes.length).raw(bytes);
  }

  /** Returns what was written. Writing more does not change the result. */
  finish(): Uint8Array {
    // Written bytes never change, so a view is enough. A copy is made only if the view would keep much unused memory.
    const wasteful = this.#bytes.length > CUT_BYTES_MAX && 2 * this.#length < this.#bytes.length;
    return wasteful ? this.#bytes.slice(0, this.#length) : this.#bytes.subarray(0, this.#length);
  }

  #reserve(count: number): void {
    if (this.#length + count <= this.#bytes.length) return;
    const grown = cutBytes(Math.max(2 * this.#bytes.length, this.#length + count));
    grown.set(this.#bytes.subarray(0, this.#length));
    this.#bytes = grown;
  }
}

/** Reads what `ByteWriter` wrote. Every method throws `CodecError` if the bytes end too soon. */
export class ByteReader {
  readonly #bytes: Uint8Array;
  #at = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  get offset(): number {
    return this.#at;
  }

  get remaining(): number {
    return this.#bytes.length - this.#at;
  }

  uint8(): number {
    if (this.#at >= this.#bytes.length) throw this.#cutShort(1);
    return this.#bytes[this.#at++]!;
  }

  uint32(): number {
    const bytes = this.#bytes;
    const at = this.#take(4);
    return (
      ((bytes[at]! << 24) | (bytes[at + 1]! << 16) | (bytes[at + 2]! << 8) | bytes[at + 3]!) >>> 0
    );
  }

  /** Refuses an encoding that is longer than necessary, so that each value has only one encoding. */
  varint(): number {
    const bytes = this.#bytes;
    let value = 0;
    for (let i = 0, scale = 1; i < 8; i++, scale *= 0x80) {
      if (this.#at >= bytes.length) throw this.#cutShort(1);
      const byte = bytes[this.#at++]!;
      value += (byte & 0x7f) * scale;
      if (byte >= 0x80) continue;
      if (byte === 0 && i > 0) throw new CodecError("a varint is padded");
      if (value > Number.MAX_SAFE_INTEGER) break;
      return value;
    }
    throw new CodecError("a varint is larger than 2^53 - 1");
  }

  /** Skips `count` varints. Does not notice padded ones. */
  skipVarints(count: number): void {
    const bytes = this.#bytes;
    let at = this.#at;
    for (let left = count; left > 0; at++) {
      if (at >= bytes.length) throw new CodecError(`cut short: ${left} more integers wanted`);
      if (bytes[at]! < 0x80) left--;
    }
    this.#at = at;
  }

  /** Skips `count` bytes. */
  skip(count: number): void {
    this.#take(count);
  }

  /** Returns a view, not a copy. */
  raw(count: number): Uint8Array {
    return this.#bytes.subarray(this.#take(count), this.#at);
  }

  /** Returns the bytes that `block` wrote, as a view, not a copy. */
  block(): Uint8Array {
    return this.raw(this.varint());
  }

  /** Throws unless every byte was read. */
  end(): void {
    if (this.remaining !== 0) throw new CodecError(`${this.remaining} bytes too many`);
  }

  /** Moves past `count` bytes, and returns their offset. */
  #take(count: number): number {
    const at = this.#at;
    if (at + count > this.#bytes.length) throw this.#cutShort(count);
    this.#at += count;
    return at;
  }

  #cutShort(count: number): CodecError {
    return new CodecError(`cut short: ${count} bytes wanted, ${this.remaining} left`);
  }
}

/** Reads a count, and then as many items. */
export function readList<T>(reader: ByteReader, read: (reader: ByteReader) => T): T[] {
  const list: T[] = [];
  for (let left = reader.varint(); left > 0; left--) list.push(read(reader));
  return list;
}

/** Undefined if `decode` throws a `CodecError`. */
export function decodeOrUndefined<T>(
  decode: (bytes: Uint8Array) => T,
  bytes: Uint8Array,
): T | undefined {
  try {
    return decode(bytes);
  } catch (error) {
    if (error instanceof CodecError) return undefined;
    throw error;
  }
}
