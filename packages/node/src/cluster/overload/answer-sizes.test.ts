import { create, Error_Code, GetRangeResponseSchema, GetResponseSchema } from "@coterie/wire";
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
  for (let i = 0; i < 32; i++) sizes.note(i, answerOf(1_000_000), 0);
  sizes.note(0, failure(Error_Code.UNAVAILABLE, "no answer"), 0);
  expect(sizes.expected(999)).toBeGreaterThan(800_000);
  for (let i = 0; i < 100; i++) sizes.note(100 + i, answerOf(100), 0);
  expect(sizes.expected(999)).toBeLessThan(5_000);
});

test("one large key that is read often does not make the gets of other keys look large", () => {
  const sizes = new AnswerSizes();
  for (let i = 0; i < 100; i++) sizes.note(1, answerOf(1_000_000), 0);
  expect(sizes.expected(1)).toBe(1_000_000);
  expect(sizes.expected(2)).toBeLessThan(100_000);
});

const pageOf = (lookedAt: number) => create(GetRangeResponseSchema, { lookedAt });

test("further pages of a group of unknown size count as full, until one is answered", () => {
  const sizes = new AnswerSizes();
  expect(sizes.expectedRows(1)).toBe(0);
  sizes.beginPage(1, 1_000, 0);
  sizes.note(1, failure(Error_Code.UNAVAILABLE, "no answer"), 5);
  expect([sizes.expectedRows(1), sizes.expectedRows(2)]).toEqual([1_000, 0]);
  sizes.note(1, pageOf(3), 10);
  sizes.beginPage(1, 1_000, 5_000);
  expect(sizes.expectedRows(1)).toBe(3);
  sizes.beginPage(1, 1_000, 60_000);
  expect(sizes.expectedRows(1)).toBe(1_000);
});

test("a burst of cheap pages does not hide the costly ones of their group, but some seconds of them do", () => {
  const sizes = new AnswerSizes();
  sizes.note(1, pageOf(1_000), 0);
  for (let ms = 0; ms < 100; ms++) sizes.note(1, pageOf(1), ms);
  expect(sizes.expectedRows(1)).toBeGreaterThan(800);
  for (let ms = 100; ms < 4_000; ms++) sizes.note(1, pageOf(1), ms);
  expect(sizes.expectedRows(1)).toBeLessThan(10);
});
