import { expect, test } from "vitest";
import { below, SeededRandom } from "./index.ts";
import { whyNotJson } from "./json-syntax.ts";
import { decodeUtf8, encodeUtf8 } from "./utf8.ts";

function parses(bytes: Uint8Array): boolean {
  try {
    JSON.parse(decodeUtf8(bytes));
    return true;
  } catch {
    return false;
  }
}

test.each([
  ['{"celsius": NaN}', "NaN at byte 13"],
  ["[-Infinity]", "Infinity at byte 3"],
  ["\ufeff{}", "byte order mark"],
  ["", "empty"],
  ['{"a": [1', "ends too early"],
  ["{} {}", "byte 4"],
  ["{'a': 1}", "byte 2"],
])("the fault of %j is named", (text, words) => {
  expect(whyNotJson(encodeUtf8(text))).toContain(words);
});

test("Latin-1 and UTF-16 are no UTF-8", () => {
  for (const bytes of [Uint8Array.of(0x22, 0xe9, 0x22), Uint8Array.of(0x7b, 0, 0x7d, 0)])
    expect(whyNotJson(bytes)).toBe("it is not valid UTF-8");
});

test("a value may have any depth", () => {
  expect(whyNotJson(encodeUtf8("[".repeat(100_000) + "]".repeat(100_000)))).toBeUndefined();
});

test("it accepts exactly what JSON.parse accepts, among short and long texts with damaged bytes", () => {
  const random = new SeededRandom(1);
  const short = ' {"a":[0,-1.5e+3,2E-2,true,false,null,{},[ ]],"é\\n\\u00e9":{"b":"NaN"}}\n';
  const texts = [short, `[${short},"${"plain text ".repeat(25)}"]`, "10", '""'].map(encodeUtf8);
  const likely = encodeUtf8('"\\,:[]{}01.eE+-u \t\n');
  const verdicts = new Set<boolean>();
  for (let i = 0; i < 20_000; i++) {
    const bytes = [...texts[i % texts.length]!];
    for (let faults = below(random, 3); faults > 0; faults--) {
      const byte = below(random, 2) ? likely[below(random, likely.length)]! : below(random, 256);
      bytes.splice(below(random, bytes.length + 1), below(random, 2), ...(i % 3 ? [byte] : []));
    }
    const value = Uint8Array.from([0, ...bytes]).subarray(1);
    const isJson = parses(value);
    verdicts.add(isJson);
    if (isJson !== (whyNotJson(value) === undefined)) expect.fail(String.fromCharCode(...value));
  }
  expect(verdicts.size).toBe(2);
});
