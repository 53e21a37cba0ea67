import {
  create,
  type DescMessage,
  fromBinary,
  type MessageShape,
  toBinary,
} from "@bufbuild/protobuf";
import { frameCodecOf } from "@coterie/wire";
import { checkMessageLimits, encodeInPieces } from "@coterie/wire/internal";
import { MESSAGE_BYTES_MAX } from "./channel-options.ts";

/**
 * Stands for bytes that are no message of the expected type. It is a value and not an exception, so that the answer can
 * say what is wrong.
 */
export class Malformed {
  readonly detail: string;
  constructor(detail: string) {
    this.detail = detail;
  }
}

/** A message without the fields that only the generated code adds. The package peer-session calls it a frame. */
export type Plain<T> = Omit<T, "$typeName" | "$unknown">;

/** grpc-js wants a Buffer. This one is a view and not a copy. */
export function serializer<D extends DescMessage>(schema: D): (message: MessageShape<D>) => Buffer {
  const frameCodec = frameCodecOf(schema);
  return (message) => {
    const bytes = frameCodec?.encode(message) ?? toBinary(schema, message);
    return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  };
}

/**
 * An encoded frame, with all that grpc-js uses of a Buffer. grpc-js copies each message behind a header of its own. So
 * the pieces need not be joined before, and a large value is copied only once.
 */
class FramePieces {
  readonly length: number;
  readonly byteLength: number;
  readonly #pieces: readonly Uint8Array[];

  constructor(pieces: readonly Uint8Array[]) {
    this.#pieces = pieces;
    this.length = lengthOf(pieces);
    this.byteLength = this.length;
  }

  copy(target: Uint8Array, start: number): void {
    let at = start;
    for (const piece of this.#pieces) {
      target.set(piece, at);
      at += piece.length;
    }
  }
}

export function lengthOf(pieces: readonly Uint8Array[]): number {
  return pieces.reduce((sum, { length }) => sum + length, 0);
}

/**
 * Encodes plain frames whose parts are already messages, in pieces. It throws if the frame is larger than either end
 * accepts. If the other end found that out, it would end the stream.
 */
export function frameEncoder<D extends DescMessage>(
  schema: D,
): (frame: Plain<MessageShape<D>>) => readonly Uint8Array[] {
  return (frame) => {
    const message = { $typeName: schema.typeName, ...frame } as MessageShape<D>;
    const pieces = encodeInPieces(schema, message) ?? [
      toBinary(schema, Object.assign(create(schema), frame)),
    ];
    const length = lengthOf(pieces);
    if (length <= MESSAGE_BYTES_MAX) return pieces;
    throw new RangeError(`it takes ${length} bytes, and a message ${MESSAGE_BYTES_MAX}`);
  };
}

/** Like `frameEncoder`. The result is only for a server of grpc-js. */
export function frameSerializer<D extends DescMessage>(
  schema: D,
): (frame: Plain<MessageShape<D>>) => Buffer {
  const encode = frameEncoder(schema);
  return (frame) => new FramePieces(encode(frame)) as unknown as Buffer;
}

/** For a stream whose frames are already encoded. */
export const asItIs = (bytes: Buffer): Buffer => bytes;

/** Throws if the bytes are malformed. Byte fields of the message are views of its frame. */
export function deserializer<D extends DescMessage>(schema: D): (bytes: Buffer) => MessageShape<D> {
  const frameCodec = frameCodecOf(schema);
  return ({ buffer, byteOffset, byteLength }) => {
    // A plain Uint8Array, because byte fields are cut from it. Cut from a Buffer, they would compare and print
    // differently.
    const bytes = new Uint8Array(buffer, byteOffset, byteLength);
    return frameCodec?.decode(bytes) ?? fromBinary(schema, bytes);
  };
}

/** For the server side. If a deserializer throws there, grpc-js answers without saying what was wrong. */
export function tolerantDeserializer<D extends DescMessage>(
  schema: D,
): (bytes: Buffer) => MessageShape<D> | Malformed {
  const deserialize = deserializer(schema);
  return (bytes) => {
    try {
      checkMessageLimits(schema, bytes);
      return deserialize(bytes);
    } catch (error) {
      return new Malformed(`not a ${schema.typeName}: ${(error as Error).message}`);
    }
  };
}
