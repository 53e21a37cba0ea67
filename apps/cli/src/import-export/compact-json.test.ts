import * as fc from "fast-check";
import { expect, test } from "vitest";
import { compactJson } from "./compact-json.ts";

test("only white space outside strings is removed", () => {
  const text = ' { "a b" : [ 1.0, 1e400,\r\n\t-0 ], "a b" : "\\" \\\\" , "\\u0061" : { } }\r';
  expect(compactJson(text)).toBe('{"a b":[1.0,1e400,-0],"a b":"\\" \\\\","\\u0061":{}}');
});

test("any indentation gives the text that JSON.stringify writes", async () => {
  const indent = fc.constantFrom("", " ", "\t", "    ");
  const property = fc.property(fc.jsonValue(), indent, (value, space) => {
    const printed = JSON.stringify(value, undefined, space);
    const plain = JSON.stringify(value);
    expect(compactJson(printed)).toBe(plain);
    expect(compactJson(printed.replaceAll("\n", "\r\n"))).toBe(plain);
  });
  await fc.assert(property, { numRuns: 200 });
});
