import { expect, test } from "vitest";
import { JsonText, jsonLine } from "./json-line.ts";

test("stored JSON keeps its digits, and the other fields are printed as usual", () => {
  const values = ["2.50", '{"id":12345678901234567890}'].map((text) => new JsonText(text));
  expect(jsonLine({ group: undefined, key: 'a"b', values, none: [] })).toBe(
    '{"key":"a\\"b","values":[2.50,{"id":12345678901234567890}],"none":[]}',
  );
});
