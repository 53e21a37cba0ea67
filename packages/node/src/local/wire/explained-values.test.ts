import { create, SiblingSchema } from "@coterie/wire";
import { expect, test } from "vitest";
import { explainedValues } from "./explained-values.ts";

test.each([
  [100, [10, 50]],
  [2 ** 31, [10, 32_768]],
])("the values of a replica share %d bytes, or the limit of the node", (bytesMax, lengths) => {
  const siblings = [10, 100_000].map((size) =>
    create(SiblingSchema, { value: new Uint8Array(size) }),
  );
  const values = explainedValues(siblings, bytesMax);
  expect(values.map(({ beginning }) => beginning!.value.length)).toEqual(lengths);
  expect(values.map(({ bytes }) => bytes)).toEqual([10, 100_000]);
});
