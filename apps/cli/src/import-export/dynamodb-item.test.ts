import { expect, test } from "vitest";
import { plainItem } from "./dynamodb-item.ts";

test.each([
  ['{"S":"007"}', '"007"'],
  ['{"S":""}', '""'],
  ['{"N":"12345678901234567890123456789012345678"}', "12345678901234567890123456789012345678"],
  ['{"N":"-9.90E+125"}', "-9.90E+125"],
  ['{"NS":["0","+007",".5","5.","-0.0"]}', "[0,7,0.5,5,-0.0]"],
  ['{"B":"AP8="}', '"AP8="'],
  ['{"BS":["AP8="]}', '["AP8="]'],
  ['{"SS":["a","1"]}', '["a","1"]'],
  ['{"L":[{"BOOL":false},{"NULL":true},{"L":[]},{"M":{}}]}', "[false,null,[],{}]"],
  ['{"M":{"S":{"N":"1"},"__proto__":{"S":"x"}}}', '{"S":1,"__proto__":"x"}'],
])("%s becomes %s, in an export and in the answer of a scan", (typed, plain) => {
  for (const text of [`{"Item":{"a":${typed}}}`, `{"a":${typed}}`]) {
    expect(plainItem(text, false)).toMatchObject({ text: `{"a":${plain}}` });
  }
});

test.each(["7", '{"N":7}', '{"N":"1,\\"x\\":2"}', '{"N":"."}', '{"S":"a","N":"1"}', '{"X":"a"}'])(
  "%s is refused with the name of its field",
  (typed) => {
    const { fault } = plainItem(`{"Item":{"a":{"M":{"b":${typed}}}}}`, false);
    expect(fault).toContain('its field "a.b" is no typed value');
  },
);

test("a change gives its new image, or the key that was deleted, and needs --replace", () => {
  const change = { Metadata: { WriteTimestampMicros: { N: "1" } }, Keys: { id: { S: "a" } } };
  const image = (n: string) => ({ ...change.Keys, n: { N: n } });
  const updated = JSON.stringify({ ...change, OldImage: image("1"), NewImage: image("2") });
  expect(plainItem(updated, true)).toEqual({ text: '{"id":"a","n":2}', changedMicros: 1 });
  expect(plainItem(updated, false).fault).toContain("add --replace");
  for (const deleted of [change, { ...change, OldImage: image("1") }]) {
    const plain = plainItem(JSON.stringify(deleted), true);
    expect(plain).toEqual({ text: '{"id":"a"}', isDeletion: true, changedMicros: 1 });
  }
});
