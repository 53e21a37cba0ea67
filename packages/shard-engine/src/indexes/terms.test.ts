import { compareBytes, encodeUtf8, fieldAt } from "@coterie/core";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { RowValue, storedTerms, UNINDEXED } from "./entry-format.ts";
import { TERM_BYTES_MAX } from "./positions.ts";
import {
  type FieldValue,
  fieldValueOfJson,
  JsonFields,
  LIST_ITEMS_MAX,
  type TermBounds,
  termRangeOf,
  whyListsRefused,
} from "./terms.ts";

const RUNS = { seed: 1, numRuns: 1_000 };

const json = (text: string) => ({ encoding: "json", value: encodeUtf8(text) });
const fieldsOf = (text: string) => new JsonFields(encodeUtf8(text));
const textOf = (value: FieldValue): string =>
  typeof value === "bigint" ? String(value) : JSON.stringify(value);
const matches = (text: string, fields: string[], bounds: TermBounds): boolean =>
  fieldsOf(text).firstTermIn(fields, termRangeOf(bounds), false) !== undefined;

const text = fc.oneof(
  fc.string({
    unit: fc.constantFrom("\0", " ", "+", ",", "-", "2", "a", "é", "\uffff", "😀"),
    maxLength: 4,
  }),
  fc
    .string({ unit: fc.constantFrom("a", "é", " "), maxLength: 3 })
    .map((end) => "x".repeat(TERM_BYTES_MAX - 3) + end),
);
const number = fc.oneof(
  fc.integer({ min: -3, max: 3 }),
  fc.double({ min: -(2 ** 52), max: 2 ** 52, noNaN: true }),
  fc
    .tuple(fc.bigInt(-11n, 11n), fc.bigInt(15n, 24n), fc.bigInt(-1n, 1n))
    .map(([a, power, b]) => a * 10n ** power + b),
);
const fieldValue = fc.oneof(text, number, fc.boolean());

/** The order that the manual promises. */
function compare(a: FieldValue, b: FieldValue): number {
  const rank = (value: FieldValue) => ({ boolean: 0, string: 2 })[typeof value as string] ?? 1;
  if (rank(a) !== rank(b)) return rank(a) - rank(b);
  if (typeof a === "string") return compareBytes(encodeUtf8(a), encodeUtf8(b as string));
  return a < b ? -1 : Number(a > b);
}

describe("terms", () => {
  test("sort like the tuples of their fields", async () => {
    const pair = fc.tuple(fieldValue, fieldValue);
    const property = fc.property(pair, pair, fc.boolean(), (one, [a, b], isFirstSame) => {
      const other = [isFirstSame ? one[0] : a, b] as const;
      const order = compareBytes(
        termRangeOf({ equals: one }).from,
        termRangeOf({ equals: other }).from,
      );
      const expected = compare(one[0], other[0]) || compare(one[1], other[1]);
      expect(Math.sign(order) + 0).toBe(Math.sign(expected) + 0);
    });
    await fc.assert(property, RUNS);
  });

  test("a value matches exactly if its fields are within the bounds", async () => {
    const queries = fc.oneof(
      ...[text, number, fc.boolean()].map((ofType: fc.Arbitrary<FieldValue>) => {
        const bound = fc.option(ofType, { nil: undefined });
        return fc.tuple(bound, bound, fc.oneof(ofType, ofType, fieldValue));
      }),
    );
    const property = fc.property(
      fc.array(fieldValue, { maxLength: 1 }),
      queries,
      (equals, [from, to, value]) => {
        const isOfType = (bound: FieldValue) =>
          (typeof bound).replace("bigint", "number") === (typeof value).replace("bigint", "number");
        const expected =
          (from === undefined || (isOfType(from) && compare(value, from) >= 0)) &&
          (to === undefined || (isOfType(to) && compare(value, to) < 0));
        const range = termRangeOf({ equals, from, to });
        const content = fieldsOf(`{"a":${textOf(equals[0] ?? 0)},"b":${textOf(value)}}`);
        const term = content.firstTermIn(equals.length > 0 ? ["a", "b"] : ["b"], range, false);
        expect(term !== undefined).toBe(expected);
      },
    );
    await fc.assert(property, RUNS);
  });

  test("decimals sort by all their digits, among doubles and long integers", () => {
    const ascending =
      `-1e30 -12345678901234567890.75 -12345678901234567890 -1.50000000000000000001 -1.5
      -1.49999999999999999999 -1 -1e-400 0 1e-400 0.1 0.10000000000000000001 1767225600.1234567
      1767225600.123456701 1767225600.123456789 12345678901234567890 12345678901234567890.75
      1e30 1000000000000000000000000000000.5`.split(/\s+/);
    for (const [at, written] of ascending.entries()) {
      const bound = fieldValueOfJson(written)!;
      const found = (bounds: TermBounds): string[] =>
        ascending.filter((each) => matches(`{"a":${each}}`, ["a"], bounds));
      expect(found({ equals: [bound] })).toEqual([written]);
      expect(found({ equals: [], to: bound })).toEqual(ascending.slice(0, at));
    }
  });

  test("a prefix matches the texts that begin with it", async () => {
    const property = fc.property(text, text, fc.boolean(), (prefix, rest, isJoined) => {
      const value = isJoined ? prefix + rest : rest;
      expect(matches(JSON.stringify({ a: value }), ["a"], { equals: [], prefix })).toBe(
        value.startsWith(prefix),
      );
    });
    await fc.assert(property, RUNS);
  });

  test("every number that JavaScript writes is found by that number", async () => {
    const property = fc.property(fc.double({ noNaN: true, noDefaultInfinity: true }), (a) => {
      expect(matches(JSON.stringify({ a }), ["a"], { equals: [a] })).toBe(true);
    });
    await fc.assert(property, RUNS);
  });

  test.each<[string, FieldValue, FieldValue]>([
    ["1.0", 1, "1"],
    ["10e-1", 1, true],
    ["-0", 0, false],
    ["0.10000000000000001", 0.1, 0.10000000000000002],
    ["9007199254740993", 9007199254740993n, 9007199254740992n],
    ["-9.007199254740993e15", -9007199254740993n, -9007199254740992n],
    ["340282366920938463463374607431768211455", 2n ** 128n - 1n, 2n ** 128n],
    ["1e400", 10n ** 400n, 10n ** 401n],
    ["1e999999999999999999999", Infinity, 10n ** 400n],
    ['"\\u00e9"', "é", "e\u0301"],
  ])("%s equals %s and not %s", (written, same, other) => {
    const value = `{"other": 9007199254740995, "a" : ${written}}`;
    expect(matches(value, ["a"], { equals: [same] })).toBe(true);
    expect(matches(value, ["a"], { equals: [fieldValueOfJson(written)!] })).toBe(true);
    expect(matches(value, ["a"], { equals: [other] })).toBe(false);
  });

  test.each([
    ['{"a":{"b":1}}', "a.b", 1],
    ['{"a.b":1}', "a.b", 1],
    ['{"a":{"b":{},"b.c":{"d":1}}}', "a.b.c.d", 1],
    ['{"a":[{"b.c":1},{"b":{"c":2}}]}', "a.b.c", 2],
    ['{"a":{"b":[1,2]},"a.b":3}', "a.b", 2],
    ['{"a":[1,"x",null,{},[2],9007199254740993]}', "a", 3],
    ['{"a":[{"b":1},{"b":[2,3]},{"c":4}]}', "a.b", 3],
    ['{"a":[1,2],"b":true}', "b a", 2],
    ['{"a":null,"a":1}', "a", 1],
    ['{"a":[1],"b":[2]}', "a b", 1],
    ['{"a":1}', "a b", 0],
    ['{"a":null}', "a", 0],
    ['{"a":{}}', "a", 0],
    ['{"a":[]}', "a.length", 0],
    ['{"a":"text"}', "a.length", 0],
    ["{}", "constructor.name", 0],
    ['[{"a":1}]', "a", 0],
    ['{"a":1', "a", 0],
    ["", "a", 0],
  ])("%s in an index on %s has %i entries", (value, fields, entries) => {
    expect(fieldsOf(value).terms(fields.split(" "))).toHaveLength(entries);
  });

  test("bytes have no entry, even if they are marked as JSON", () => {
    expect(new JsonFields(Uint8Array.of(0x1f, 0x8b, 8, 0)).terms(["a"])).toEqual([]);
  });

  test("a list between two texts gives the same entries and places as its items would alone", async () => {
    const long = fc.tuple(text, text).map((both) => both.join(""));
    const items = fc.array(fieldValue, { maxLength: 4 });
    const property = fc.property(long, items, long, items, (a, list, c, [from, to]) => {
      const value = fieldsOf(`{"a":${textOf(a)},"b":[${list.map(textOf)}],"c":${textOf(c)}}`);
      const fields = ["a", "b", "c"];
      const whole = list.map((b) => termRangeOf({ equals: [a, b, c] }).from);
      expect(value.terms(fields).map(encodeUtf8)).toEqual(whole);
      const range = termRangeOf({ equals: to === undefined ? [] : [a], from, to });
      const inRange = whole
        .filter((term) => compareBytes(term, range.from) >= 0 && compareBytes(term, range.to) < 0)
        .sort(compareBytes);
      expect(value.firstTermIn(fields, range, false)).toEqual(inRange[0]);
      expect(value.firstTermIn(fields, range, true)).toEqual(inRange.at(-1));
    });
    await fc.assert(property, { ...RUNS, numRuns: 300 });
  });

  test("a long list does not multiply a long text", () => {
    const value = new RowValue(
      encodeUtf8(JSON.stringify({ text: "x".repeat(500_000), tags: [...Array(20_000).keys()] })),
    );
    const fields = ["tags", "text"];
    expect(storedTerms([value], { fields }).size).toBe(20_000);
    const last = value.fields.firstTermIn(fields, termRangeOf({ equals: [] }), true)!;
    expect(compareBytes(last, termRangeOf({ equals: [19_999, "x".repeat(500_000)] }).from)).toBe(0);
  });

  test("only a list of an index can have too many items", () => {
    const withItems = (length: number) =>
      json(JSON.stringify({ a: 1, tags: Array(length).fill(7) }));
    expect(whyListsRefused(withItems(LIST_ITEMS_MAX), [["a", "tags"]])).toBeUndefined();
    expect(whyListsRefused(withItems(LIST_ITEMS_MAX + 1), [["a"]])).toBeUndefined();
    expect(whyListsRefused(withItems(LIST_ITEMS_MAX + 1), [["a"], ["a", "tags"]])).toContain(
      "a list of 257 items in the index on a, tags, and 256 is the most",
    );
  });
});

test.each([
  ['{"a":1,"b":{"c":[true]}}', undefined],
  ["{a:1}", "the value is not valid JSON"],
  ['[{"a":1}]', "the value is not a JSON object"],
  ['{"a":1}', 'the field "b.c" is missing'],
  ['{"a":null}', 'the field "a" is null'],
  ['{"a":{}}', 'the field "a" is an object'],
  ['{"a":1,"b":[{"d":1}]}', 'the list "b.c" has no text, number or boolean'],
  ['{"a":[1],"b":[{"c":1}]}', undefined],
])("%s has a term, or a reason why it has none", (text, why) => {
  expect(fieldsOf(text).whyNoTerms(["a", "b.c"])).toBe(why);
  expect(fieldsOf(text).terms(["a", "b.c"])).toHaveLength(why ? 0 : 1);
});

describe("several fields that lead into lists", () => {
  const SKU_AND_N = ["items.sku", "items.n"];
  const range = (length: number): number[] => [...Array(length).keys()];
  const tuples = (value: unknown, fields: string[]) =>
    fieldsOf(JSON.stringify(value)).tuples(fields);
  const refusal = (value: unknown, fields: string[]) =>
    whyListsRefused(json(JSON.stringify(value)), [fields]);

  test("stay in the same item of one list", () => {
    const items = [{ sku: "a", n: 1 }, { sku: "b" }, 7, { n: 3 }, { sku: "c", n: 4 }];
    expect(tuples({ shop: "x", items }, ["items.n", "shop", "items.sku"])).toEqual([
      [1, "x", "a"],
      [4, "x", "c"],
    ]);
    const text = JSON.stringify({ items });
    expect(matches(text, SKU_AND_N, { equals: ["c", 4] })).toBe(true);
    expect(matches(text, SKU_AND_N, { equals: ["a", 4] })).toBe(false);
    expect(refusal({ items }, SKU_AND_N)).toBeUndefined();
  });

  test("may have a further list in each item, and names with dots", () => {
    const value = {
      "a.b": [
        { sku: "a", n: [1, 2] },
        { sku: "b", n: 3 },
      ],
    };
    expect(tuples(value, ["a.b.sku", "a.b.n"]).join(" ")).toBe("a,1 a,2 b,3");
    expect(refusal(value, ["a.b.sku", "a.b.n"])).toBeUndefined();
  });

  test("keep the digits of long numbers", () => {
    const text = '{"items":[{"sku":"a","n":9007199254740993},{"sku":"b","n":1}]}';
    expect(matches(text, SKU_AND_N, { equals: ["a", 9007199254740993n] })).toBe(true);
    expect(matches(text, SKU_AND_N, { equals: ["a", 9007199254740992n] })).toBe(false);
  });

  test("say so if no item has all of them", () => {
    expect(fieldsOf('{"items":[{"sku":1},{"n":1}]}').whyNoTerms(SKU_AND_N)).toBe(
      "no item of the list has all the fields",
    );
  });

  test("count each item once towards the limit", () => {
    const withItems = (length: number) => ({ items: range(length).map((n) => ({ sku: n, n })) });
    expect(refusal(withItems(LIST_ITEMS_MAX), SKU_AND_N)).toBeUndefined();
    expect(refusal(withItems(LIST_ITEMS_MAX + 1), SKU_AND_N)).toContain("a list of 257 items");
  });

  test("are refused if the lists differ, also within one item, unless the value has no term anyway", () => {
    expect(refusal({ a: [1], b: [2] }, ["a", "b"])).toContain(
      '"a" and "b" of the value lead into different lists',
    );
    expect(refusal({ items: [{ sku: [1], n: [2] }] }, SKU_AND_N)).toContain("different lists");
    expect(refusal({ a: [1], b: [] }, ["a", "b"])).toBeUndefined();
  });

  test("give a stored value with different lists a term for each combination, up to a limit", () => {
    expect(tuples({ a: [1, 2], b: [3, 4] }, ["a", "b"]).join(" ")).toBe("1,3 1,4 2,3 2,4");
    expect(tuples({ a: range(100), b: range(100) }, ["a", "b"])).toHaveLength(10_000);
    const list = range(5_000);
    const huge = new RowValue(encodeUtf8(JSON.stringify({ a: list, b: list, c: list, d: list })));
    const stored = storedTerms([huge], { fields: ["a", "b", "c", "d"] });
    expect([...stored.keys()]).toEqual([UNINDEXED]);
  });

  test("leave the terms of a value with one list as each field gives them alone", async () => {
    const name = fc.constantFrom("a", "b", "a.b");
    const { tree } = fc.letrec((tie) => ({
      tree: fc.oneof(
        { maxDepth: 4 },
        fc.constantFrom(1, 2, "x", null),
        fc.array(tie("tree"), { maxLength: 3 }),
        fc.dictionary(name, tie("tree"), { minKeys: 1 }),
      ),
    }));
    const paths = fc.uniqueArray(fc.constantFrom("a", "b", "a.a", "a.b", "b.a", "a.b.a"), {
      minLength: 1,
      maxLength: 2,
    });
    const property = fc.property(
      fc.dictionary(name, tree, { minKeys: 2 }),
      paths,
      (value, fields) => {
        fc.pre(!fieldsOf(JSON.stringify(value)).hasSeveralLists(fields));
        const [first, second] = fields.map((field) =>
          [fieldAt(value, field)]
            .flat()
            .filter((each) => each !== undefined && typeof each !== "object"),
        );
        const expected = first!.flatMap((a) => second?.map((b) => [a, b]) ?? [[a]]);
        expect(tuples(value, fields)).toEqual(expected);
      },
    );
    await fc.assert(property, { ...RUNS, numRuns: 500 });
  });
});
