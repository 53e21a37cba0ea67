import { BinaryWriter } from "@bufbuild/protobuf/wire";

/** A field of bytes of this size is not copied while its frame is encoded. */
export const LARGE_FIELD_BYTES = 32 << 10;

/**
 * Writes a message as a list of pieces, in which each large field of bytes is a piece of its own. The library's writer
 * copies such a field when it is written, whenever the buffer grows, for each message around it, and at the end.
 */
export class PieceWriter extends BinaryWriter {
  readonly #pieces: Uint8Array[] = [];
  #length = 0;
  /** For each message that has not ended: its first piece, and the number of bytes before that. */
  readonly #open: { readonly piece: number; readonly offset: number }[] = [];

  override bytes(value: Uint8Array): this {
    if (value.length < LARGE_FIELD_BYTES) return super.bytes(value);
    this.#add(this.uint32(value.length).finish());
    this.#add(value);
    return this;
  }

  override fork(): this {
    this.#add(this.finish());
    this.#open.push({ piece: this.#pieces.length, offset: this.#length });
    return this;
  }

  /** Ends a message, and puts its length before it. */
  override join(): this {
    this.#add(this.finish());
    const { piece, offset } = this.#open.pop()!;
    this.#add(this.uint32(this.#length - offset).finish(), piece);
    return this;
  }

  pieces(): Uint8Array[] {
    this.#add(this.finish());
    return this.#pieces;
  }

  #add(piece: Uint8Array, at = this.#pieces.length): void {
    if (piece.length === 0) return;
    this.#pieces.splice(at, 0, piece);
    this.#length += piece.length;
  }
}
