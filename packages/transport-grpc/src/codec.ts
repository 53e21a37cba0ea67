import {
  create,
  type DescMessage,
  fromBinary,
  type MessageShape,
  toBinary,
} from "@bufbuild/protobuf";
import { checkFrameLimits, checkMessageLimits, encodeFrame, frameCodecOf } from "@coterie/wire";
import { fillPrefix, PREFIX_BYTES, prefixed } from "./grpc-messages.ts";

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
  return (message) => {
    const bytes = toBinary(schema, message);
    return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  };
}

/**
 * Encodes plain frames whose parts are already messages, with gRPC's prefix. It throws if the frame is beyond a limit
 * of the other end.
 */
export function frameEncoder<D extends DescMessage>(
  schema: D,
): (frame: Plain<MessageShape<D>>) => Uint8Array {
  return (frame) => {
    const bytes =
      encodeFrame(schema, frame, PREFIX_BYTES) ??
      prefixed(toBinary(schema, Object.assign(create(schema), frame)));
    checkFrameLimits(schema, bytes.subarray(PREFIX_BYTES));
    return fillPrefix(bytes);
  };
}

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
