import { systemWarning } from "./system-warning.ts";

/** What one option may be. */
export interface OptionRule {
  /** Completes the sentence "it must be …". */
  readonly expected: string;
  readonly hasType: (value: unknown) => boolean;
  /** For a value that has the right type. */
  readonly isInRange?: (value: never) => boolean;
  /** What other libraries call this option. They are not accepted, but a warning then names the right one. */
  readonly otherNames?: readonly string[];
}

/** A rule for each option. So an option that is added to the type does not compile without its rule. */
export type OptionRules<Options> = { readonly [Name in keyof Options]-?: OptionRule };

const isNumber = (value: unknown): boolean => typeof value === "number";
const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/** The usual rules. */
export const OPTION = {
  /** For an option that the caller checks by itself. */
  any: { expected: "anything", hasType: () => true },
  text: { expected: "a string", hasType: (value) => typeof value === "string" },
  flag: { expected: "true or false", hasType: (value) => typeof value === "boolean" },
  callback: { expected: "a function", hasType: (value) => typeof value === "function" },
  list: { expected: "an array", hasType: Array.isArray },
  object: { expected: "an object", hasType: isObject },
  number: { expected: "a number", hasType: isNumber },
  positive: {
    expected: "a number above 0",
    hasType: isNumber,
    isInRange: (value: number) => value > 0,
  },
  count: (min: number, max: number = Number.MAX_SAFE_INTEGER): OptionRule => ({
    expected: `a whole number from ${min} ${max === Number.MAX_SAFE_INTEGER ? "on" : `to ${max}`}`,
    hasType: isNumber,
    isInRange: (value: number) => Number.isInteger(value) && value >= min && value <= max,
  }),
  oneOf: (...words: readonly string[]): OptionRule => ({
    expected: words.map((word) => `"${word}"`).join(" or "),
    hasType: (value) => typeof value === "string",
    isInRange: (value: string) => words.includes(value),
  }),
  /** For a port, such as a clock. */
  withMethods: (...methods: readonly string[]): OptionRule => ({
    expected: `an object with ${methods.map((method) => `${method}()`).join(" and ")}`,
    hasType: (value) =>
      isObject(value) && methods.every((method) => typeof value[method] === "function"),
  }),
} satisfies Record<string, OptionRule | ((...limits: never[]) => OptionRule)>;

/**
 * Checks the options of a function that users call, also from plain JavaScript. `call` names the function in messages.
 *
 * Throws a `TypeError` for an option of the wrong type, and a `RangeError` for one out of range. An unknown option
 * causes a warning that names the likely one. It is no error, because programs pass objects that have fields of their
 * own. An option that is `undefined` counts as left out, unless it is among the `required` ones.
 */
export function checkOptions<Options extends object>(
  call: string,
  options: Options,
  rules: OptionRules<NoInfer<Options>>,
  required: readonly (keyof NoInfer<Options> & string)[] = [],
): void {
  const known: Readonly<Record<string, OptionRule>> = rules;
  const given: unknown = options;
  if (!isObject(given)) {
    const example = required.join(", ") || Object.keys(known)[0];
    throw new TypeError(
      `${call} takes its options as an object, such as { ${example} }, and got ${given === undefined ? "none" : shown(given)}`,
    );
  }
  // Unknown names come first, because a misspelt name is often the reason why a required option is missing.
  for (const name in given) {
    if (Object.hasOwn(known, name) || given[name] === undefined) continue;
    const likely = likelyName(name, known);
    const advice =
      likely === undefined
        ? `Its options are ${Object.keys(known).join(", ")}`
        : `Did you mean "${likely}"?`;
    systemWarning(`${call} has no option "${name}", and ignores it. ${advice}`);
  }
  for (const name in known) {
    const value = given[name];
    if (value === undefined && !(required as readonly string[]).includes(name)) continue;
    const { expected, hasType, isInRange } = known[name]!;
    const isOfType = value !== undefined && hasType(value);
    if (isOfType && (isInRange?.(value as never) ?? true)) continue;
    const message = `${call}: ${name} is ${shown(value)}; it must be ${expected}`;
    throw isOfType ? new RangeError(message) : new TypeError(message);
  }
}

/** Picks the options that `rules` names, to pass them on to a lower layer, which would warn of the others. */
export function optionsFor<Options>(
  rules: OptionRules<Options>,
  options: NoInfer<Options>,
): Options {
  const names = Object.keys(rules) as (keyof Options)[];
  const given = names.filter((name) => options[name] !== undefined);
  return Object.fromEntries(given.map((name) => [name, options[name]])) as Options;
}

/** For an object that may have fields of its owner: warns only of those that look like one of `rules`. */
export function warnOfLikelyNames(
  what: string,
  given: object,
  rules: Readonly<Record<string, OptionRule>>,
): void {
  for (const name in given) {
    const likely = Object.hasOwn(rules, name) ? undefined : likelyName(name, rules);
    if (likely === undefined || likely in given) continue;
    systemWarning(`${what} has no field "${name}", and ignores it. Did you mean "${likely}"?`);
  }
}

/** The option that was probably meant: by another library's name, without its unit, or with a slip of the pen. */
function likelyName(name: string, rules: Readonly<Record<string, OptionRule>>): string | undefined {
  const plain = (text: string): string => text.toLowerCase().replace(/[-_]|ms$/g, "");
  const typed = plain(name);
  let likely: string | undefined;
  // One slip for each four letters. Otherwise "n" would be a slip of "r".
  let slipsMax = Math.min(3, Math.floor(typed.length / 4));
  for (const [option, { otherNames = [] }] of Object.entries(rules)) {
    const slips = Math.min(
      ...[option, ...otherNames].map((each) => slipsBetween(typed, plain(each))),
    );
    if (slips > slipsMax) continue;
    likely = option;
    slipsMax = slips - 1;
  }
  return likely;
}

/** How many letters must be added, removed, replaced or swapped (Damerau 1964). */
function slipsBetween(a: string, b: string): number {
  if (Math.abs(a.length - b.length) > 3) return Number.POSITIVE_INFINITY;
  const rows = [Array.from({ length: b.length + 1 }, (_, j) => j)];
  for (let i = 1; i <= a.length; i++) {
    const above = rows[i - 1]!;
    const row = [i];
    for (let j = 1; j <= b.length; j++) {
      const replaced = above[j - 1]! + (a[i - 1] === b[j - 1] ? 0 : 1);
      const isSwap = i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1];
      const swapped = isSwap ? rows[i - 2]![j - 2]! + 1 : replaced;
      row.push(Math.min(above[j]! + 1, row[j - 1]! + 1, replaced, swapped));
    }
    rows.push(row);
  }
  return rows[a.length]![b.length]!;
}

function shown(value: unknown): string {
  if (value === undefined) return "missing";
  if (typeof value === "string") return JSON.stringify(value);
  if (typeof value === "function") return "a function";
  if (Array.isArray(value)) return "an array";
  return isObject(value) ? "an object" : String(value);
}
