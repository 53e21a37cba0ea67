import { create, Error_Code, GetResponseSchema } from "@coterie/wire";
import { expect, test } from "vitest";
import { failure } from "../../local/wire/failure.ts";
import { AnswerSizes } from "./answer-sizes.ts";

const answerOf = (bytes: number) =>
  create(GetResponseSchema, {
    siblings: [{ value: new Uint8Array(bytes / 2) }, { value: new Uint8Array(bytes / 2) }],
  });

test("large answers are expected after some of them, and no longer after many small ones", () => {
  const sizes = new AnswerSizes();
  expect(sizes.expected(999)).toBe(0);
  for (let i = 0; i < 32; i++) sizes.note(i, answerOf(1_000_000));
  sizes.note(0, failure(Error_Code.UNAVAILABLE, "no answer"));
  expect(sizes.expected(999)).toBeGreaterThan(800_000);
  for (let i = 0; i < 100; i++) sizes.note(100 + i, answerOf(100));
  expect(sizes.expected(999)).toBeLessThan(5_000);
});

test("one large key that is read often does not make the gets of other keys look large", () => {
  const sizes = new AnswerSizes();
  for (let i = 0; i < 100; i++) sizes.note(1, answerOf(1_000_000));
  expect(sizes.expected(1)).toBe(1_000_000);
  expect(sizes.expected(2)).toBeLessThan(100_000);
});
