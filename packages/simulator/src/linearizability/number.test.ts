import { expect, test } from "vitest";
import { checkLinearizable } from "./linearizable.ts";
import { numberModel } from "./number.ts";

/** Judges calls that follow each other, and each add 1 up to 2. Undefined: the call is in doubt. */
function verdictOn(...answers: readonly (number | `refused at ${number}` | undefined)[]): string {
  const calls = answers.map((answer, i) => ({
    client: "a",
    input: { type: "add", by: 1, max: 2 } as const,
    output:
      answer === undefined
        ? undefined
        : { value: Number(`${answer}`.split(" ").at(-1)), isRefused: typeof answer === "string" },
    startMs: 2 * i,
    endMs: answer === undefined ? Infinity : 2 * i + 1,
  }));
  return checkLinearizable(numberModel, calls).type;
}

test("a call in doubt may count once, or never", () => {
  expect(verdictOn(undefined, 2, "refused at 2")).toBe("linearizable");
  expect(verdictOn(undefined, 1, 2)).toBe("linearizable");
});

test.each([
  ["a number that is given twice", [1, 1]],
  ["a number that is left out", [2]],
  ["a limit that is passed", [1, 2, 3]],
  ["a refusal below the limit", [1, "refused at 1"]],
  ["a call in doubt that counts twice", [undefined, "refused at 2"]],
] as const)("%s is a violation", (_, answers) => {
  expect(verdictOn(...answers)).toBe("violation");
});
