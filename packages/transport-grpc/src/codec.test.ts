import assert from "node:assert";
import {
  create,
  type DescField,
  type DescMessage,
  fromBinary,
  type Message,
  ScalarType,
  toBinary,
} from "@bufbuild/protobuf";
import {
  ConnectRequestSchema,
  ConnectResponseSchema,
  ExchangeRequestSchema,
  ExchangeResponseSchema,
  frameCodecOf,
  PutRequestSchema,
} from "@coterie/wire";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { deserializer, frameEncoder } from "./codec.ts";
import { PREFIX_BYTES, prefixed } from "./grpc-messages.ts";

const FRAMES: readonly DescMessage[] = [
  ConnectRequestSchema,
  ConnectResponseSchema,
  ExchangeRequestSchema,
  ExchangeResponseSchema,
];
const RUNS = { seed: 1, numRuns: 80 };

const uint32 = fc.oneof(fc.nat(3), fc.nat(2 ** 32 - 1));
const SCALARS: Partial<Record<ScalarType, fc.Arbitrary<unknown>>> = {
  [ScalarType.UINT32]: uint32,
  // Frames have these only as enumerations.
  [ScalarType.INT32]: fc.nat(),
  [ScalarType.BOOL]: fc.boolean(),
  [ScalarType.DOUBLE]: fc.oneof(fc.constantFrom(0, -0), fc.double()),
  [ScalarType.FLOAT]: fc.oneof(fc.constantFrom(0, -0), fc.float()),
  [ScalarType.STRING]: fc.oneof(
    fc.string({ unit: "grapheme", maxLength: 40 }),
    fc.string({ maxLength: 40, size: "max" }),
  ),
  [ScalarType.BYTES]: fc.oneof(fc.uint8Array(), fc.uint8Array({ minLength: 120, maxLength: 140 })),
};

function hasMap(schema: DescMessage | undefined): boolean {
  return schema?.fields.some(({ fieldKind }) => fieldKind === "map") ?? false;
}

/** Any message of this type, but for those parts that have a map. */
function anyMessage(schema: DescMessage): fc.Arbitrary<Message> {
  const members = schema.members.flatMap((member) => {
    if (member.kind === "oneof") {
      const cases = member.fields.map((field) =>
        fc.record({ case: fc.constant(field.localName), value: anyValue(field) }),
      );
      return [[member.localName, fc.oneof(...cases)] as const];
    }
    if (hasMap(member.message)) return [];
    const value = anyValue(member);
    const isList = member.fieldKind === "list";
    return [[member.localName, isList ? fc.array(value, { maxLength: 3 }) : value] as const];
  });
  const fields = fc.record(Object.fromEntries(members), { requiredKeys: [] });
  return fields.map((init) => create(schema, init));
}

function anyValue({ message, scalar }: DescField): fc.Arbitrary<unknown> {
  return message === undefined ? SCALARS[scalar ?? ScalarType.INT32]! : anyMessage(message);
}

function outcomeOf(work: () => unknown): unknown {
  try {
    return work();
  } catch (error) {
    return String(error);
  }
}

describe.each(FRAMES)("the generated codec of $name", (schema) => {
  const codec = frameCodecOf(schema)!;
  const frames = anyMessage(schema);

  test("writes the bytes that the library writes, and reads what the library reads", async () => {
    await fc.assert(
      fc.property(frames, (frame) => {
        const bytes = toBinary(schema, frame);
        expect(codec.encode(frame)).toEqual(bytes);
        expect(codec.decode(bytes)).toStrictEqual(fromBinary(schema, bytes));
      }),
      RUNS,
    );
  });

  test("makes of damaged, cut or joined bytes what the library makes of them", async () => {
    const damage = fc.array(fc.tuple(fc.nat(), fc.nat(255)), { maxLength: 2 });
    await fc.assert(
      fc.property(frames, frames, damage, fc.nat(2), (first, second, changes, cut) => {
        const whole = Uint8Array.from([...toBinary(schema, first), ...toBinary(schema, second)]);
        for (const [at, byte] of changes) whole[at % whole.length] = byte;
        const bytes = whole.slice(0, cut === 2 ? -1 : undefined);
        const expected = outcomeOf(() => fromBinary(schema, bytes));
        expect(outcomeOf(() => deserializer(schema)(Buffer.from(bytes)))).toStrictEqual(expected);
      }),
      RUNS,
    );
  });
});

test.each(FRAMES)(
  "what the generated codec reads of damaged bytes of $name, the library reads too",
  async (schema) => {
    const codec = frameCodecOf(schema)!;
    let read = 0;
    await fc.assert(
      fc.property(anyMessage(schema), (frame) => {
        const whole = toBinary(schema, frame);
        for (let at = 0; at < Math.min(whole.length, 200); at++) {
          const changed = [0, 0x7f, 0xff, whole[at]! ^ 1].map((byte) => whole.with(at, byte));
          for (const bytes of [whole.slice(0, at), ...changed]) {
            const decoded = codec.decode(bytes);
            if (decoded === undefined) continue;
            assert.deepStrictEqual(decoded, fromBinary(schema, bytes));
            read++;
          }
        }
      }),
      { seed: 1, numRuns: 12 },
    );
    expect(read).toBeGreaterThan(500);
  },
);

describe("a frame", () => {
  const frameWith = (put: Message) => {
    const value = put as ReturnType<typeof create<typeof PutRequestSchema>>;
    return create(ConnectRequestSchema, { requests: [{ id: 1, body: { case: "put", value } }] });
  };
  const encoder = frameEncoder(ConnectRequestSchema);
  const encode = (frame: ReturnType<typeof frameWith>): Buffer => {
    const { buffer, byteOffset, length } = encoder(frame);
    return Buffer.from(buffer, byteOffset, length).subarray(PREFIX_BYTES);
  };

  test("with large values has the bytes that the library writes, behind their prefix", async () => {
    const sizes = fc.array(fc.constantFrom(0, 130, 32_767, 32_768, 100_000, 2 ** 21 - 9), {
      maxLength: 4,
    });
    await fc.assert(
      fc.property(anyMessage(PutRequestSchema), sizes, (put, lengths) => {
        const values = lengths.map((length, i) => new Uint8Array(length).fill(i + 1));
        const requests = values.flatMap(
          (value) => frameWith({ ...put, value } as Message).requests,
        );
        const frame = create(ConnectRequestSchema, { requests });
        const expected = toBinary(ConnectRequestSchema, frame);
        expect(Buffer.compare(encoder(frame), prefixed(expected))).toBe(0);
        expect(Buffer.compare(frameCodecOf(ConnectRequestSchema)!.encode(frame)!, expected)).toBe(
          0,
        );
      }),
      { seed: 1, numRuns: 30 },
    );
  });

  test("has the same bytes wherever in it the shared memory ends, and so have the earlier ones", () => {
    const put = { bucket: "carts", value: new Uint8Array(9), ttlMs: 1.5, timeoutMs: 2 ** 31 };
    const frames = Array.from({ length: 10_000 }, (_, i) =>
      frameWith(create(PutRequestSchema, { ...put, key: new Uint8Array(i % 61).fill(i) })),
    );
    const expected = frames.map((frame) => toBinary(ConnectRequestSchema, frame));
    expect(frames.map(encode).findIndex((bytes, i) => !bytes.equals(expected[i]!))).toBe(-1);
  });

  test.each([-1, 2 ** 31 - 1])(
    "with %i in an enumeration is written and read as by the library",
    (level) => {
      const frame = frameWith(create(PutRequestSchema, { level }));
      expect(new Uint8Array(encode(frame))).toEqual(toBinary(ConnectRequestSchema, frame));
      expect(deserializer(ConnectRequestSchema)(encode(frame))).toEqual(frame);
    },
  );

  test("keeps a field of a newer release", () => {
    const newer = fromBinary(PutRequestSchema, Uint8Array.of(0xf8, 0x7f, 7));
    const decoded = deserializer(ConnectRequestSchema)(encode(frameWith(newer)));
    expect(decoded.requests[0]!.body.value!.$unknown).toHaveLength(1);
  });

  test("that cannot be written gets the error of the library, and spoils no later frame", () => {
    const wrong = frameWith(create(PutRequestSchema, { bucket: "carts", w: -1 }));
    expect(() => encode(wrong)).toThrow("coterie.v1.PutRequest.w");
    const right = frameWith(create(PutRequestSchema, { bucket: "carts" }));
    expect(new Uint8Array(encode(right))).toEqual(toBinary(ConnectRequestSchema, right));
  });

  test("does not change when the next one is written", () => {
    const [first, second] = ["a", "b"].map((bucket) =>
      frameWith(create(PutRequestSchema, { bucket })),
    );
    const bytes = encode(first!);
    encode(second!);
    expect(deserializer(ConnectRequestSchema)(bytes)).toEqual(first);
  });
});
