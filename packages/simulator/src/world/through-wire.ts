import { create, type DescMessage, fromBinary, toBinary } from "@bufbuild/protobuf";
import { copyMessage } from "@coterie/peer-session/testing";
import {
  ConnectRequestSchema,
  ConnectResponseSchema,
  checkFrameLimits,
  ExchangeRequestSchema,
  ExchangeResponseSchema,
  encodeFrame,
} from "@coterie/wire";

interface Frame {
  readonly hello?: { readonly $typeName: string };
  readonly requests?: readonly { readonly $typeName: string }[];
  readonly responses?: readonly { readonly $typeName: string }[];
}

/** The headers of IP, TCP, HTTP/2 and gRPC in front of a frame. */
const HEADER_BYTES = 66;

const SCHEMAS: Readonly<Record<string, DescMessage>> = {
  "coterie.v1.PeerCall": ExchangeRequestSchema,
  "coterie.v1.PeerReply": ExchangeResponseSchema,
  "coterie.v1.ClientCall": ConnectRequestSchema,
  "coterie.v1.ClientReply": ConnectResponseSchema,
  "coterie.v1.ClientHello": ConnectRequestSchema,
  "coterie.v1.ServerHello": ConnectResponseSchema,
};

/** Encodes the frame and decodes it again from the bytes, as the gRPC transport does. */
export function throughWire<T>(frame: T): T {
  const schema = schemaOf(frame);
  const bytes = toBinary(schema, create(schema, frame as never));
  checkFrameLimits(schema, bytes);
  return fromBinary(schema, bytes) as T;
}

/** A quicker copy, which also throws if the gRPC transport would not send the frame. */
export function copyWithinLimits<T>(frame: T): T {
  const schema = schemaOf(frame);
  const bytes = encodeFrame(schema, frame as object, 0);
  checkFrameLimits(schema, bytes ?? toBinary(schema, create(schema, frame as never)));
  return copyMessage(frame);
}

/**
 * The size of the frame on a network. It does not depend on the weights that sessions give their messages, so a wrong
 * weight can show.
 */
export function bytesOnWire(frame: unknown): number {
  const schema = schemaOf(frame);
  return HEADER_BYTES + toBinary(schema, create(schema, frame as never)).length;
}

function schemaOf(frame: unknown): DescMessage {
  const { hello, requests, responses } = frame as Frame;
  const name = requests?.[0]?.$typeName ?? responses?.[0]?.$typeName ?? hello?.$typeName ?? "";
  // A node's hello is the same message in both directions, and a heartbeat has none. The list that is there tells the
  // direction.
  return SCHEMAS[name] ?? (requests === undefined ? ExchangeResponseSchema : ExchangeRequestSchema);
}
