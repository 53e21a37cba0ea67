import * as fc from "fast-check";
import { expect, test } from "vitest";
import { isJsonScalar, keepsItsValue, findRounded as roundedOf } from "./rounded-numbers.ts";
import { encodeUtf8 } from "./utf8.ts";

test.each([
  "1234567890123456789",
  "-9007199254740993",
  "1234567890123456768",
  "0.1234567890123456789",
  "900719925474099.31",
  "1e400",
  "1E-400",
  "3e-324",
  "9007199254740993.0",
  "1234567890123456770.00",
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
  "-101.123456000000004",
  "0.07000000000000001",
  "0.100000000000000010000",
  "0.1000000000000000055511151231257827021181583404541015625",
  // C rounds the last 5 of this double down, and JavaScript rounds it up.
  "0.10000000149011611938476562",
  "0.10000000149011611938476563",
  "4.9406564584124654e-324",
])("%s is kept", (number) => {
  expect(roundedOf(`[${number}]`)).toEqual([]);
});

const RUNS = { seed: 1, numRuns: 2_000 };
const doubles = fc.oneof(
  fc.double({ noNaN: true, noDefaultInfinity: true }),
  fc.integer().map((whole) => whole / 1_000),
);

test("a double is exact, with however many digits it is printed", async () => {
  const property = fc.property(doubles, fc.integer({ min: 1, max: 100 }), (number, digits) => {
    const prints = [String(number), number.toExponential(digits), number.toFixed(digits)];
    // A print that is too short stands for another double.
    const full = prints.filter((text) => Number(text) === number);
    expect(roundedOf(`[${full}]`)).toEqual([]);
  });
  await fc.assert(property, RUNS);
});

test("a long decimal is rounded if one digit differs from those of its double", async () => {
  const lengths = fc.integer({ min: 19, max: 60 });
  const property = fc.property(
    doubles,
    lengths,
    fc.integer({ min: 2, max: 8 }),
    (number, length, step) => {
      const printed = number.toExponential(length);
      const other = printed.replace(/\d(?=e)/, (last) => String((Number(last) + step) % 10));
      fc.pre(number !== 0 && !other.includes("00e"));
      expect(roundedOf(other)).toEqual([other]);
    },
  );
  await fc.assert(property, RUNS);
});

test("a whole number is exact only if JavaScript writes the same number back", async () => {
  const property = fc.property(fc.bigInt(-(2n ** 64n), 2n ** 64n), fc.nat(40), (large, shift) => {
    const whole = large >> BigInt(shift);
    const isSame = BigInt(String(Number(whole))) === whole;
    expect([roundedOf(`${whole}`).length === 0, keepsItsValue(`${whole}`)]).toEqual([
      isSame,
      isSame,
    ]);
  });
  await fc.assert(property, RUNS);
});

test("a number with a million digits is judged", () => {
  expect(
    roundedOf(`[0.${"1".repeat(1e6)},1.${"0".repeat(1e6)},0e${"9".repeat(1e6)}]`),
  ).toHaveLength(1);
});

test("a word is a number only if the number has all its digits", () => {
  const isNumber = (word: string): boolean => isJsonScalar(encodeUtf8(word));
  const numbers = ["0", "10", "-0.5", "1.01", "0.0000001"];
  const texts = ["1.10", "1.0", "0.0", "-0", "007", "1e5", "+1", ".5", "1.", "9007199254740993"];
  expect([...numbers, ...texts].filter(isNumber)).toEqual(numbers);
});
