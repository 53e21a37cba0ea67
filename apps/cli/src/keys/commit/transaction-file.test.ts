import { Readable } from "node:stream";
import { expect, test } from "vitest";
import type { Terminal } from "../../shared/output/terminal.ts";
import { readTransaction } from "./transaction-file.ts";

const read = (input: string | Buffer) =>
  readTransaction({ stdin: Readable.from([Buffer.from(input)]) } as unknown as Terminal, "-");

test("reads an array, or objects one after another, as editors save them", async () => {
  const entries = ['{"check":"a","ifVersion":0}', '{"delete":{"base64":"/w=="},"group":"ü"}'];
  const array = `\ufeff[\r\n${entries.join(",\r\n")}\r\n]\r\n`;
  for (const input of [array, Buffer.from(array, "utf16le"), entries.join("\n")]) {
    expect(await read(input)).toEqual([
      { action: "check", key: "a", ifVersion: 0 },
      { action: "delete", key: Uint8Array.of(255), group: "ü" },
    ]);
  }
});

test.each([
  ['"value": "007"', "007", "utf8"],
  ['"value": "007", "encoding": "json"', '"007"', "json"],
  ['"value": null', "null", "json"],
  ['"value": {"base64": "aGk="}', "hi", "bytes"],
  ['"value": {"base64": "aGk=", "name": "x"}', '{"base64":"aGk=","name":"x"}', "json"],
  [
    '"value": {"__proto__": [2.50, 12345678901234567890], "a\\":,": "} ,"}',
    '{"__proto__":[2.50,12345678901234567890],"a\\":,":"} ,"}',
    "json",
  ],
])("a put with %s stores %s as %s", async (fields, text, encoding) => {
  const [{ value, ttlMs }] = (await read(`{"put": "k", ${fields}, "ttl": "2s"}`)) as [
    Awaited<ReturnType<typeof read>>[0],
  ];
  expect([Buffer.from(value!.bytes).toString(), value!.encoding, ttlMs]).toEqual([
    text,
    encoding,
    2_000,
  ]);
});

test.each([
  ["", "there is no entry"],
  ["[]", "there is no entry"],
  ["put a 1", "it is not JSON"],
  ['[{"delete":"a"},\n{"delete":"b"', "entry 2, in line 2: the file ends"],
  ['{"delete":"a"} and more', "entry 2"],
  ["{delete: 1}", "it is not JSON"],
  ['["a"]', "no JSON object"],
  ['{"puts":[]}', "exactly one of"],
  ['{"put":"a","delete":"b"}', "exactly one of"],
  ['{"delete":"a","delete":"b"}', '"delete" twice'],
  ['{"delete":"a","version":3}', 'no field "version"; it takes group, ifVersion'],
  ['{"delete":"a","ifVersion":null}', '"ifVersion" must be'],
  ['{"delete":"a","ifVersion":"3"}', '"ifVersion" must be'],
  ['{"check":"a"}', '"ifVersion" must be'],
  ['{"delete":7}', "neither a string"],
  ['{"delete":"a","group":""}', '"group" is empty'],
  ['{"put":"a"}', 'needs a "value"'],
  ['{"put":"a","value":"\\ud800"}', "half of a character"],
  ['{"put":"a","value":{"base64":"?"}}', "valid base64"],
  ['{"put":"a","value":1,"encoding":"utf8"}', "must be a string"],
  ['{"put":"a","value":1,"ttl":60}', "not a duration"],
  ['{"delete":"a"}'.repeat(101), "at most 100 keys"],
])("refuses input %#: %s", async (input, words) => {
  await expect(read(input)).rejects.toMatchObject({
    code: "usage",
    message: expect.stringContaining(words),
  });
});
