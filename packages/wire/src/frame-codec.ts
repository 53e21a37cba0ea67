import type { DescMessage, MessageShape } from "@bufbuild/protobuf";
import { BinaryReader, BinaryWriter } from "@bufbuild/protobuf/wire";
import { GENERATED } from "./gen/frame-codecs.ts";

/**
 * A faster `toBinary` and `fromBinary` for the frames of sessions, which carry every request. The library finds fields
 * by name at run time. These functions are generated for each message (docs/decisions/0024 has the gain).
 *
 * For any bytes, and any frame whose fields have their types, they give what the library gives, or undefined. The
 * caller then asks the library. So it alone handles fields of a newer release, a message in two pieces, and errors.
 */
export interface FrameCodec<Frame> {
  encode(frame: Frame): Uint8Array | undefined;
  /** Byte fields of the frame are views of `bytes`. */
  decode(bytes: Uint8Array): Frame | undefined;
}

interface Generated<Frame> {
  write(writer: BinaryWriter, frame: Frame): void;
  read(reader: BinaryReader, end: number): Frame;
}

/** The writer keeps its memory for the next frame, unless the last one was larger than this. */
const KEPT_BYTES_MAX = 256 << 10;

let keptWriter: BinaryWriter | undefined;

/** Undefined if the message is not the frame of a session. */
export function frameCodecOf<Schema extends DescMessage>({
  typeName,
}: Schema): FrameCodec<MessageShape<Schema>> | undefined {
  const byName: Readonly<Record<string, unknown>> = GENERATED;
  const generated = byName[typeName] as Generated<MessageShape<Schema>> | undefined;
  if (generated === undefined) return undefined;
  return {
    encode: (frame) => {
      const writer = keptWriter ?? new BinaryWriter();
      // After an error, the writer has half a frame.
      keptWriter = undefined;
      try {
        generated.write(writer, frame);
      } catch {
        return undefined;
      }
      const bytes = writer.finish();
      if (bytes.length <= KEPT_BYTES_MAX) keptWriter = writer;
      return bytes;
    },
    decode: (bytes) => {
      try {
        return generated.read(new BinaryReader(bytes), bytes.length);
      } catch {
        return undefined;
      }
    },
  };
}
