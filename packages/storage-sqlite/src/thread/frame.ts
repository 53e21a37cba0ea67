import { encodeUtf8 } from "@coterie/core";
import type { Minted } from "@coterie/shard-engine";

type Era = NonNullable<Minted["era"]>;
type Timestamp = Minted["timestamp"];

/** A frame begins in a buffer like that of an earlier frame, unless that was larger than this. */
export const USUAL_FRAME_BYTES_MAX = 64 << 10;
/** A block of this size is copied only when the size of its frame is known. */
const LARGE_BLOCK_BYTES = 32 << 10;

/**
 * Encodes what the event loop and a shard's thread send each other. Many small messages share one buffer, which is
 * transferred and not copied. A cluster takes 5 to 16 % more puts than with a structured clone of the messages, which
 * also clones the whole buffer behind each view. Both ends come from the same build, so nothing is checked.
 */
export class FrameWriter {
  #bytes: Uint8Array<ArrayBuffer>;
  #view: DataView;
  #length = 0;
  /** Large blocks that are not copied yet, and the offsets in `#bytes` at which they belong. */
  #large: { readonly at: number; readonly block: Uint8Array }[] = [];
  #largeBytes = 0;

  /** Writes into `buffer`, and into a larger one when that is full. */
  constructor(buffer: ArrayBuffer) {
    this.#bytes = new Uint8Array(buffer);
    this.#view = new DataView(buffer);
  }

  get length(): number {
    return this.#length + this.#largeBytes;
  }

  uint8(value: number): void {
    this.#reserve(1);
    this.#bytes[this.#length++] = value;
  }

  uint32(value: number): void {
    this.#reserve(4);
    this.#view.setUint32(this.#length, value);
    this.#length += 4;
  }

  /** Any number, exactly. */
  number(value: number): void {
    this.#reserve(8);
    this.#view.setFloat64(this.#length, value);
    this.#length += 8;
  }

  /** For codecs that also write to the disk. In a frame, a fixed size is faster. */
  varint(value: number): void {
    this.number(value);
  }

  /** The bytes must not change until `buffer` is read. */
  block(bytes: Uint8Array): void {
    this.uint32(bytes.length);
    if (bytes.length >= LARGE_BLOCK_BYTES) {
      this.#large.push({ at: this.#length, block: bytes });
      this.#largeBytes += bytes.length;
      return;
    }
    this.#reserve(bytes.length);
    this.#bytes.set(bytes, this.#length);
    this.#length += bytes.length;
  }

  optionalBlock(bytes: Uint8Array | undefined): void {
    this.uint8(bytes === undefined ? 0 : 1);
    if (bytes !== undefined) this.block(bytes);
  }

  /** ASCII text whose length the reader knows. */
  ascii(text: string): void {
    const { length } = text;
    this.#reserve(length);
    for (let i = 0; i < length; i++) this.#bytes[this.#length + i] = text.charCodeAt(i);
    this.#length += length;
  }

  text(text: string): void {
    this.block(encodeUtf8(text));
  }

  era(era: Era | undefined): void {
    const isFirst = era === undefined || (era.swept === 0 && era.lastClosed === 0);
    this.uint8(isFirst ? 0 : 1);
    if (isFirst) return;
    this.number(era.swept);
    this.number(era.lastClosed);
  }

  timestamp({ wallMs, logical }: Timestamp): void {
    this.number(wallMs);
    this.uint32(logical);
  }

  /** At most 255 operation ids of 32 digits. */
  operationIds(ids: readonly string[]): void {
    this.uint8(ids.length);
    for (const id of ids) this.ascii(id);
  }

  /** The buffer, ready to be transferred. Bytes after `length` mean nothing. */
  get buffer(): ArrayBuffer {
    this.#insertLarge();
    return this.#bytes.buffer;
  }

  /** Moves the frame into a buffer of its exact size. A buffer that grows would copy large blocks again and again. */
  #insertLarge(): void {
    if (this.#largeBytes === 0) return;
    const whole = new Uint8Array(Buffer.allocUnsafeSlow(this.length).buffer);
    let from = 0;
    let inserted = 0;
    for (const { at, block } of this.#large) {
      whole.set(this.#bytes.subarray(from, at), from + inserted);
      whole.set(block, at + inserted);
      from = at;
      inserted += block.length;
    }
    whole.set(this.#bytes.subarray(from, this.#length), from + inserted);
    this.#bytes = whole;
    this.#view = new DataView(whole.buffer);
    this.#length = whole.length;
    this.#large = [];
    this.#largeBytes = 0;
  }

  #reserve(count: number): void {
    const needed = this.#length + count;
    if (needed <= this.#bytes.length) return;
    const grown = new Uint8Array(Math.max(2 * this.#bytes.length, needed));
    grown.set(this.#bytes.subarray(0, this.#length));
    this.#bytes = grown;
    this.#view = new DataView(grown.buffer);
  }
}

/** Reads what a `FrameWriter` wrote. Blocks are views of the frame. */
export class FrameReader {
  readonly #frame: ArrayBuffer;
  readonly #view: DataView;
  #text: Buffer | undefined;
  #at = 0;

  constructor(frame: ArrayBuffer) {
    this.#frame = frame;
    this.#view = new DataView(frame);
  }

  uint8(): number {
    return this.#view.getUint8(this.#at++);
  }

  uint32(): number {
    this.#at += 4;
    return this.#view.getUint32(this.#at - 4);
  }

  number(): number {
    this.#at += 8;
    return this.#view.getFloat64(this.#at - 8);
  }

  varint(): number {
    return this.number();
  }

  block(): Uint8Array {
    const length = this.uint32();
    const block = new Uint8Array(this.#frame, this.#at, length);
    this.#at += length;
    return block;
  }

  optionalBlock(): Uint8Array | undefined {
    return this.uint8() === 0 ? undefined : this.block();
  }

  ascii(length: number): string {
    return this.#decode("latin1", length);
  }

  operationIds(): string[] {
    const ids: string[] = [];
    for (let left = this.uint8(); left > 0; left--) ids.push(this.ascii(32));
    return ids;
  }

  text(): string {
    return this.#decode("utf8", this.uint32());
  }

  /** The first era is undefined. */
  era(): Era | undefined {
    return this.uint8() === 0 ? undefined : { swept: this.number(), lastClosed: this.number() };
  }

  timestamp(): Timestamp {
    return { wallMs: this.number(), logical: this.uint32() };
  }

  #decode(encoding: "latin1" | "utf8", length: number): string {
    this.#text ??= Buffer.from(this.#frame);
    this.#at += length;
    return this.#text.toString(encoding, this.#at - length, this.#at);
  }
}
