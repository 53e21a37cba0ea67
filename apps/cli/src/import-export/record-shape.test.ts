import { expect, test } from "vitest";
import { type RecordShape, shapeRecord } from "./record-shape.ts";

const BY_ID: RecordShape = { keyFields: ["id"], keySeparator: "/", valueField: undefined };

/** Returns the key, and the value as text with its encoding, or what is wrong. */
function shape(text: string, over: Partial<RecordShape> = {}): unknown {
  const record = shapeRecord(JSON.parse(text), text, { ...BY_ID, ...over });
  if (typeof record === "string") return record;
  const [value] = record.values;
  return [record.key, Buffer.from(value!.bytes).toString(), value!.encoding];
}

test.each([
  ["9007199254740993", "9007199254740993"],
  ["9007199254740992", "9007199254740992"],
  ["12345678901234567890.5", "12345678901234567890.5"],
  ["1e400", "1e400"],
  ["7", "7"],
  ["1.0", "1"],
  ["0.1", "0.1"],
])("the number %s makes the key %s", (number, key) => {
  const text = `{"id":${number}}`;
  expect(shape(text)).toEqual([key, text, "json"]);
});

test("a dot leads into a field, unless a field has that very name", () => {
  const text = '{"_id":{"$oid":"64b7"},"a.b":"whole","a":{"b":"inner","b.c":"deep"}}';
  expect(shape(text, { keyFields: ["_id.$oid"] })).toContain("64b7");
  expect(shape(text, { keyFields: ["a.b"] })).toContain("whole");
  expect(shape(text, { keyFields: ["a.b.c"] })).toContain("deep");
  expect(shape(text, { keyFields: ["a.c"] })).toBe(
    'its field "a.c" is missing; it has "_id", "a.b", "a"',
  );
});

test("a field that differs only in upper and lower case is taken, if it is the only one", () => {
  expect(shape('{"ID":7}')).toHaveProperty("0", "7");
  expect(shape('{"ID":7,"id":8}')).toHaveProperty("0", "8");
  expect(shape('{"ID":7,"Id":8}')).toBe('its field "id" is missing; it has "ID", "Id"');
});

test("an id as MongoDB exports it is a key as it stands", () => {
  const text = '{"_id":{"$oid":"64b7"},"n":{"$numberLong":"9007199254740993"},"o":{"a":"b"}}';
  expect(shape(text, { keyFields: ["_id", "n"] })).toEqual(["64b7/9007199254740993", text, "json"]);
  expect(shape(text, { keyFields: ["o"] })).toMatch(/name a field in it, such as o\.a$/);
});

test("records inside a field of the file are found, and the message says how to reach them", () => {
  expect(shape('{"total":1,"items":[{"id":7}]}')).toMatch(
    /it has "total", "items"\. Its "items" is an array of such records: add --records items$/,
  );
});

test("several fields make one key, and cannot make the key of another record", () => {
  const both = { keyFields: ["country", "id"] };
  expect(shape('{"country":"de","id":17}', both)).toContain("de/17");
  expect(shape('{"country":"d/e","id":17}', both)).toMatch(/contains "\/".*--key-separator/);
  expect(shape('{"country":"d/e","id":17}', { ...both, keySeparator: "|" })).toContain("d/e|17");
});

test("one field can be the value: text as text, anything else as its JSON", () => {
  const text = '{"id":"a","name":"Ada","n":{"big":12345678901234567890,"one":1.0},"no":null}';
  expect(shape(text, { valueField: "name" })).toEqual(["a", "Ada", "utf8"]);
  expect(shape(text, { valueField: "n" })).toEqual([
    "a",
    '{"big":12345678901234567890,"one":1.0}',
    "json",
  ]);
  expect(shape(text, { valueField: "no" })).toEqual(["a", "null", "json"]);
  expect(shape(text, { valueField: "age" })).toBe('its field "age" is missing');
});

test("a key with half a character is refused, because two such keys would be equal", () => {
  expect(shape('{"id":"\\ud83d"}')).toBe('its field "id" holds half of a character');
});
