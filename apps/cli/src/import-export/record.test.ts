import type { RawEntry, RawSibling } from "@coterie/client";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { exportLine, parseLine } from "./record.ts";

const BY_ID = { keyFields: ["id"], keySeparator: "/", valueField: undefined };
const PLAIN = { name: "b", mode: "siblings", ttlMs: undefined } as const;
const encode = (text: string) => new Uint8Array(Buffer.from(text));
const receipt = {} as RawEntry["receipt"];

const sibling: fc.Arbitrary<RawSibling> = fc
  .oneof(
    fc.string().map((text) => ({ bytes: encode(text), encoding: "utf8" as const })),
    fc
      .jsonValue()
      .map((value) => ({ bytes: encode(JSON.stringify(value)), encoding: "json" as const })),
    fc
      .constantFrom(
        "1e400",
        "-0",
        "1.0",
        '{"x":1,"x":2}',
        "[ 1 ]",
        "12345678901234567890",
        '"\\u0061"',
      )
      .map((text) => ({ bytes: encode(text), encoding: "json" as const })),
    fc.uint8Array({ maxLength: 20 }).map((bytes) => ({ bytes, encoding: "bytes" as const })),
  )
  .chain((value) =>
    fc.option(fc.nat(2 ** 40), { nil: undefined }).map((expiresAtMs) => ({
      ...value,
      expiresAtMs: expiresAtMs === 0 ? undefined : expiresAtMs,
      writtenAtMs: 1,
    })),
  );

test("an import restores an export, byte for byte", async () => {
  const keys = fc.uint8Array({ minLength: 1, maxLength: 8 });
  const siblings = fc.array(sibling, { minLength: 1, maxLength: 3 });
  const property = fc.property(keys, siblings, fc.uint8Array(), (keyBytes, values, context) => {
    const line = exportLine(PLAIN, { keyBytes, siblings: values, context });
    const record = parseLine(line, undefined);
    if (typeof record === "string") expect.fail(record);
    const bytes = typeof record.key === "string" ? encode(record.key) : record.key;
    expect([...bytes]).toEqual([...keyBytes]);
    expect(record.values.map(shape)).toEqual(values.map(shape));
  });
  await fc.assert(property, { numRuns: 300 });
});

function shape({ bytes, encoding, expiresAtMs }: Omit<RawSibling, "writtenAtMs">): unknown {
  return { bytes: [...bytes], encoding, expiresAtMs };
}

test("a line has the definition of its bucket if that is not the default", () => {
  const entry = { key: "k", keyBytes: encode("k"), context: new Uint8Array(0), receipt };
  const siblings = [
    { bytes: encode("x"), encoding: "utf8" as const, writtenAtMs: 1, expiresAtMs: undefined },
  ];
  for (const kind of [
    { mode: "lww", ttlMs: undefined },
    { mode: "siblings", ttlMs: 1_000 },
  ] as const) {
    const record = parseLine(exportLine({ name: "b", ...kind }, { ...entry, siblings }), undefined);
    expect(record).toMatchObject({ definition: kind });
  }
  expect(exportLine(PLAIN, { ...entry, siblings })).not.toContain("definition");
});

const nested = (levels: number, inner = ""): string =>
  "[".repeat(levels) + inner + "]".repeat(levels);

/** Parses two lines in which somebody must go through this many levels. A record is a level itself. */
function parseNested(levels: number, inner = "") {
  const field = nested(levels - 1, inner);
  return [
    parseLine(`{"id":7,"v":${field}}`, BY_ID),
    parseLine(`{"id":"7","v":${field}}`, { ...BY_ID, valueField: "v" }),
  ];
}

test.each([1_001, 100_000])(
  "a line of %i levels is refused by itself, where somebody must go through them",
  (levels) => {
    for (const parsed of parseNested(levels))
      expect(parsed).toBe("it is nested more than 1000 levels deep");
    expect(parseLine(`{"id":"a","v":${nested(levels)}}`, BY_ID)).toMatchObject({ key: "a" });
  },
);

test.each([1_001, 100_000])(
  "an older export with a value of %i levels is imported whole",
  (levels) => {
    const text = nested(levels, '{"a\\"":[1,null,"x"],"b":{}},[]');
    const record = parseLine(`{"key":"7","values":[${text}],"context":""}`, undefined);
    expect(
      typeof record === "string" ? record : Buffer.from(record.values[0]!.bytes).toString(),
    ).toBe(text);
  },
);

test("a line may have 1,000 levels, and brackets in its texts are none", () => {
  for (const parsed of parseNested(1_000, JSON.stringify('"[{')))
    expect(parsed).toMatchObject({ key: "7" });
});

test.each([1_000, 1_001, 100_000])(
  "a value of %i levels is still JSON after an export and an import",
  (levels) => {
    const value = {
      bytes: encode(nested(levels)),
      encoding: "json" as const,
      expiresAtMs: undefined,
    };
    const siblings = [{ ...value, writtenAtMs: 1 }];
    const entry = {
      key: "k",
      keyBytes: encode("k"),
      siblings,
      context: new Uint8Array(0),
      receipt,
    };
    const record = parseLine(exportLine(PLAIN, entry), undefined);
    expect(record).toMatchObject({ values: [{ encoding: "json" }] });
  },
);

test("parts of an exported line may be null, as if they were not there", () => {
  const line = '{"key":"a","values":[1],"context":""';
  const nulls = '"encodings":null,"expiresAtMs":null,"definition":null';
  const plain = parseLine(`${line}}`, undefined);
  expect(plain).toMatchObject({ key: "a", values: [{ encoding: "json" }] });
  expect(parseLine(`${line},${nulls}}`, undefined)).toEqual(plain);
});

test("with a key field the whole object is the value, without the space between its parts", () => {
  const record = parseLine('{ "id": 7, "name": "Ada L", "n": 1.0 }', BY_ID);
  const bytes = encode('{"id":7,"name":"Ada L","n":1.0}');
  expect(record).toMatchObject({ key: "7", values: [{ encoding: "json", bytes }] });
});

test.each([
  ["nonsense", BY_ID, "it is not JSON"],
  ["[1]", BY_ID, "it is no JSON object"],
  ["null", BY_ID, "it is no JSON object"],
  ["{}", BY_ID, 'its field "id" is missing'],
  ['{"id":{}}', BY_ID, "neither text nor a number"],
  ['{"id":{"S":"1"}}', BY_ID, "typed values of DynamoDB: add --dynamodb"],
  ['{"id":""}', BY_ID, "is empty"],
  ["{}", { ...BY_ID, keyFields: ["toString"] }, "is missing"],
  ["{}", undefined, 'it has no "values"'],
  ['{"values":[],"key":"k","context":""}', undefined, "an import deletes nothing"],
  ['{"values":[1]}', undefined, 'it has no "key"'],
  ['{"values":[1],"key":"k"}', undefined, 'it has no "context"'],
  ['{"values":[1],"encodings":["utf8"],"key":"k","context":""}', undefined, "value 1 is not"],
  ['{"values":[1],"encodings":["rot13"],"key":"k","context":""}', undefined, "value 1 is not"],
])("%s is refused with a sentence", (text, shape, sentence) => {
  expect(parseLine(text, shape)).toContain(sentence);
});

test("a value that would be stored as other bytes is refused", () => {
  const shape = { keyFields: ["id"], keySeparator: "/", valueField: "v" };
  expect(parseLine('{"id":1,"v":"\\ud83d"}', shape)).toContain("half of a character");
  const exported = (value: unknown) =>
    parseLine(JSON.stringify({ key: "k", context: "", values: [value] }), undefined);
  expect(exported("\ud83d")).toContain("half of a character");
  expect(exported({ base64: "data:image/png;base64,AAAA" })).toContain(
    "not what its encoding says",
  );
});
