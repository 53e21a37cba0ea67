import type { DescMessage, MessageShape } from "@bufbuild/protobuf";
import { BinaryReader, BinaryWriter } from "@bufbuild/protobuf/wire";
import { GENERATED } from "./gen/frame-codecs.ts";
import { LARGE_FIELD_BYTES, PieceWriter } from "./piece-writer.ts";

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

/** Leaves out large fields, and notes that it did. For all other frames it is faster than a `PieceWriter`. */
class SmallFrameWriter extends BinaryWriter {
  isComplete = true;

  override bytes(value: Uint8Array): this {
    if (value.length < LARGE_FIELD_BYTES) return super.bytes(value);
    this.isComplete = false;
    return this;
  }
}

let keptWriter: SmallFrameWriter | undefined;

function generatedOf<Schema extends DescMessage>({
  typeName,
}: Schema): Generated<MessageShape<Schema>> | undefined {
  const byName: Readonly<Record<string, unknown>> = GENERATED;
  return byName[typeName] as Generated<MessageShape<Schema>> | undefined;
}

/** Like `FrameCodec.encode`, but the bytes come in pieces. Large fields of the frame are among them, not copied. */
export function encodeInPieces<Schema extends DescMessage>(
  schema: Schema,
  frame: MessageShape<Schema>,
): Uint8Array[] | undefined {
  const generated = generatedOf(schema);
  if (generated === undefined) return undefined;
  const writer = keptWriter ?? new SmallFrameWriter();
  // After an error, the writer has half a frame.
  keptWriter = undefined;
  writer.isComplete = true;
  try {
    generated.write(writer, frame);
  } catch {
    return undefined;
  }
  const bytes = writer.finish();
  if (bytes.length <= KEPT_BYTES_MAX) keptWriter = writer;
  if (writer.isComplete) return [bytes];
  const pieceWriter = new PieceWriter();
  generated.write(pieceWriter, frame);
  return pieceWriter.pieces();
}

/** Undefined if the message is not the frame of a session. */
export function frameCodecOf<Schema extends DescMessage>(
  schema: Schema,
): FrameCodec<MessageShape<Schema>> | undefined {
  const generated = generatedOf(schema);
  if (generated === undefined) return undefined;
  return {
    encode: (frame) => {
      const pieces = encodeInPieces(schema, frame);
      if (pieces?.length === 1) return pieces[0];
      return pieces?.reduce((writer, piece) => writer.raw(piece), new BinaryWriter()).finish();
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
