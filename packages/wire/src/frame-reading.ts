// What the generated functions of `gen/frame-codecs.ts` share.
import type { BinaryReader } from "@bufbuild/protobuf/wire";

/** The value of all fields of bytes that were not sent. To make one array for each would be slow. */
export const NO_BYTES: Uint8Array = new Uint8Array(0);

const UNUSUAL = new Error("this frame is left to the library");

/** Ends the work on a frame that the library must write or read: see `FrameCodec`. */
export function unusual(): never {
  throw UNUSUAL;
}

/** Reads the number and the wire type of the next field. The tags of our fields have one or two bytes. */
export function tagOf(reader: BinaryReader): number {
  const start = reader.pos;
  const tag = reader.uint32();
  return reader.pos - start > 2 ? unusual() : tag;
}

/** Reads the length of a message or a list, and returns the position at which it ends. */
export function endOf(reader: BinaryReader): number {
  return reader.uint32() + reader.pos;
}
