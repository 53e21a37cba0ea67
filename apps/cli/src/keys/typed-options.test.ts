import { expect, test } from "vitest";
import { itemsOf } from "./typed-options.ts";

const asJson = { jsonValue: true } as Parameters<typeof itemsOf>[1];

test("an item whose number would be rounded is refused before it is parsed", () => {
  expect(itemsOf(["0.07000000000000001"], asJson)).toEqual([0.07]);
  for (const item of ['{"id":1234567890123456789}', "0.12345678901234567891"])
    expect(() => itemsOf([item], asJson)).toThrow(/would become/);
});
