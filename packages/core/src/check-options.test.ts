import { afterEach, expect, it, vi } from "vitest";
import { checkOptions, OPTION } from "./check-options.ts";

const RULES = {
  replicas: { ...OPTION.count(1, 9), otherNames: ["n"] },
  r: OPTION.count(1),
  threshold: OPTION.positive,
  timeoutMs: OPTION.positive,
  mode: OPTION.oneOf("sloppy", "strict"),
  clock: OPTION.withMethods("nowMs"),
};

afterEach(() => vi.restoreAllMocks());

/** Each test has a name of its own for the call, because a process says each sentence only once. */
function warningsOf(call: string, ...calls: object[]): string[] {
  const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  for (const options of calls) checkOptions<Record<string, unknown>>(call, { ...options }, RULES);
  return warn.mock.calls.map(([sentence]) => String(sentence));
}

it.each([
  ["treshold", "threshold"],
  ["thershold", "threshold"],
  ["timeout", "timeoutMs"],
  ["timeout_ms", "timeoutMs"],
  ["Replica", "replicas"],
  ["n", "replicas"],
])("warns once of the option %s, and names %s", (name, likely) => {
  expect(warningsOf("open", { [name]: 3 }, { [name]: 3 })).toEqual([
    `open has no option "${name}", and ignores it. Did you mean "${likely}"?`,
  ]);
});

it.each(["w", "colour", "constructor"])("lists all options if none is like %s", (name) => {
  expect(warningsOf("list", { [name]: 3 })).toEqual([
    `list has no option "${name}", and ignores it. Its options are replicas, r, threshold, timeoutMs, mode, clock`,
  ]);
});

it("says nothing of right options, and of those that are undefined", () => {
  const right = { replicas: 9, mode: "strict", clock: { nowMs: () => 0 } };
  expect(warningsOf("quiet", right, { r: undefined, other: undefined })).toEqual([]);
});

it.each([
  [{ replicas: "3" }, new TypeError('f: replicas is "3"; it must be a whole number from 1 to 9')],
  [{ r: 1.5 }, new RangeError("f: r is 1.5; it must be a whole number from 1 on")],
  [{ threshold: Number.NaN }, new RangeError("f: threshold is NaN; it must be a number above 0")],
  [{ mode: "lax" }, new RangeError('f: mode is "lax"; it must be "sloppy" or "strict"')],
  [{ clock: null }, new TypeError("f: clock is null; it must be an object with nowMs()")],
  [3, new TypeError("f takes its options as an object, such as { replicas }, and got 3")],
])("refuses %j", (options, error) => {
  expect(() => checkOptions("f", options as object, RULES)).toThrow(error);
});

it("refuses to go without a required option", () => {
  expect(() => checkOptions<{ r?: number }>("f", {}, { r: RULES.r }, ["r"])).toThrow(
    "f: r is missing; it must be a whole number from 1 on",
  );
});
