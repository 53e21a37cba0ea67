import { expect, test } from "vitest";
import { findRounded, roundedIn } from "./rounded-numbers.ts";

function roundedOf(text: string): string[] {
  const rounded: string[] = [];
  findRounded(text, rounded);
  return rounded;
}

test.each([
  "1234567890123456789",
  "-9007199254740993",
  "1234567890123456768",
  "0.1234567890123456789",
  "900719925474099.31",
  "1e400",
  "1E-400",
])("%s is rounded", (number) => {
  expect(roundedOf(`{"a\\\\":[true,${number} ],"b":"\\"${number}"}`)).toEqual([number]);
  expect(roundedOf(number)).toEqual([number]);
});

test.each([
  "9007199254740992",
  "0.30000000000000004",
  "0.10000000000000001",
  "1.500000000000000000000",
  "1000000000000000000000",
  "1.7976931348623157e+308",
  "-0.0000000000000000000",
])("%s is kept", (number) => {
  expect(roundedOf(`[${number}]`)).toEqual([]);
});

test("a rounded number is found as a number and in a string, and its true digits are no such number", () => {
  const rounded = ["1234567890123456789"];
  expect(roundedIn('{"id":1234567890123456800}', rounded)).toBe(rounded[0]);
  expect(roundedIn('{"id":"user-1234567890123456800"}', rounded)).toBe(rounded[0]);
  expect(roundedIn('{"id":"1234567890123456789","n":12}', rounded)).toBeUndefined();
});
