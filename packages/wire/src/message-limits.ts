import { type DescField, type DescMessage, ScalarType } from "@bufbuild/protobuf";
import { BinaryReader, WireType } from "@bufbuild/protobuf/wire";

/**
 * The largest message that either end takes, 8 MiB. Larger ones are refused with RESOURCE_EXHAUSTED before they are
 * held in memory. Sessions stay below it by themselves (`callBytesMax`, `frameBytesMax`). Raise it only together on all
 * nodes and clients.
 */
export const MESSAGE_BYTES_MAX = 8 * 1024 * 1024;
/** Two bytes can stand for an object that takes a microsecond and a hundred bytes. A smaller message is harmless. */
const CHECKED_FROM_BYTES = 8 << 10;
/** The messages, bytes and unknown fields in one message, at all levels. The removal of a full key has fewer. */
const ITEMS_MAX = 262_144;
/** A number and a text are items of these sizes. */
const [NUMBER, TEXT] = [1 / 8, 1 / 4];
const DEPTH_MAX = 32;
/** The fields of these messages. A node refuses far shorter lists, but then it can say which limit applies. */
const FIELDS_MAX: Readonly<Record<string, number>> = {
  "coterie.v1.CommitRequest": 1_024,
  "coterie.v1.WriteManyRequest": 16_384,
  "coterie.v1.Change": 1_024,
  "coterie.v1.QueryIndexRequest": 1_024,
  "coterie.v1.Bucket": 1_024,
  "coterie.v1.ConnectRequest": 16_384,
};

const fieldsByNumber = new WeakMap<DescMessage, ReadonlyMap<number, DescField>>();

/** Throws if decoding these bytes would take much more time or memory than receiving them. It builds no object. */
export function checkMessageLimits(schema: DescMessage, bytes: Uint8Array): void {
  if (bytes.length < CHECKED_FROM_BYTES) return;
  const reader = new BinaryReader(bytes);
  let items = 0;
  const walk = (message: DescMessage, end: number, depth: number): void => {
    if (depth > DEPTH_MAX) throw new RangeError(`it is nested more than ${DEPTH_MAX} levels deep`);
    const known = fieldsOf(message);
    const fieldsMax = FIELDS_MAX[message.typeName] ?? Number.POSITIVE_INFINITY;
    for (let fields = 1; reader.pos < end; fields++) {
      if (fields > fieldsMax)
        throw new RangeError(`a ${message.name} has over ${fieldsMax} items: split the work`);
      const [number, wireType] = reader.tag();
      const field = known.get(number);
      const from = reader.pos;
      const hasLength = wireType === WireType.LengthDelimited;
      if (hasLength && field?.message !== undefined) {
        const length = reader.uint32();
        walk(field.message, reader.pos + length, depth + 1);
      } else reader.skip(wireType, number);
      const isPacked = hasLength && field?.fieldKind === "list" && field.packed;
      const isNumber = !hasLength && field !== undefined && field.message === undefined;
      const size = isNumber ? NUMBER : field?.scalar === ScalarType.STRING ? TEXT : 1;
      items += isPacked ? NUMBER * (reader.pos - from) : size;
      if (items > ITEMS_MAX) throw new RangeError(`it has over ${ITEMS_MAX} items: split the work`);
    }
  };
  walk(schema, bytes.length, 1);
}

/**
 * Throws if the other end would refuse this encoded frame. That would end the session, and leave all its writes in
 * doubt. A session instead splits the frame, and fails only a call that is beyond the limits by itself.
 */
export function checkFrameLimits(schema: DescMessage, bytes: Uint8Array): void {
  if (bytes.length > MESSAGE_BYTES_MAX)
    throw new RangeError(`it takes ${bytes.length} bytes, and a message ${MESSAGE_BYTES_MAX}`);
  if ("requests" in schema.field) checkMessageLimits(schema, bytes);
}

function fieldsOf(message: DescMessage): ReadonlyMap<number, DescField> {
  const known = fieldsByNumber.get(message);
  if (known !== undefined) return known;
  const fields = new Map(message.fields.map((field) => [field.number, field]));
  fieldsByNumber.set(message, fields);
  return fields;
}
