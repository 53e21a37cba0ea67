import { encodeUtf8 } from "@coterie/core";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { jsonTextOf } from "./json-text.ts";

const textOf = (text: string): unknown => jsonTextOf(encodeUtf8(text));

test("equal values have the same text, whatever the order of their fields and their spaces", () => {
  expect(textOf('{ "b": [1.0, "ü"], "a": {"__proto__": null} }')).toEqual({
    text: '{"a":{"__proto__":null},"b":[1,"ü"]}',
  });
  expect(textOf('"\\u00fc"')).toEqual({ text: '"ü"' });
});

test("the text means the same value", async () => {
  await fc.assert(
    fc.property(fc.json(), (json) => {
      const result = textOf(json) as { text?: string };
      if (result.text !== undefined) expect(JSON.parse(result.text)).toEqual(JSON.parse(json));
    }),
  );
});

test("a stored item names itself, so it can be removed as it is read", async () => {
  const property = fc.property(fc.double({ noNaN: true, noDefaultInfinity: true }), (number) => {
    const text = JSON.stringify([number]);
    expect(textOf(text)).toEqual({ text });
  });
  await fc.assert(property, { seed: 1, numRuns: 1_000 });
});

describe("refused is", () => {
  test.each([
    ["text without quotes", "milk", "not valid JSON"],
    ["nothing", "", "not valid JSON"],
    ["a number that would change", "[12345678901234567890]", "would become 12345678901234567000"],
    ["a long decimal", "0.12345678901234567891", "would become 0.12345678901234568"],
    ["a number that would become zero", "1e-400", "would become 0:"],
    ["a number without end", "1e999", "would become Infinity"],
    ["a value that is too deep", "[".repeat(200_000) + "]".repeat(200_000), "nested more than 100"],
  ])("%s", (_, text, why) => {
    expect(textOf(text)).toMatchObject({ fault: expect.stringContaining(why) });
  });

  test("what is no UTF-8", () => {
    expect(jsonTextOf(new Uint8Array([34, 255, 34]))).toHaveProperty("fault");
  });

  test("but not digits in a text", () => {
    expect(textOf('"12345678901234567890 \\" 1e999"')).toHaveProperty("text");
  });
});
