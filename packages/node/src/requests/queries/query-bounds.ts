import {
  type FieldValue,
  fieldValueOfJson,
  type TermRange,
  termRangeOf,
  type View,
  viewOf,
} from "@coterie/shard-engine";
import type { QueryIndexRequest } from "@coterie/wire";
import type { NamedIndex } from "../../cluster/buckets/index-definitions.ts";

/** Values may be secrets, and an error may be logged. So an error says what a value is, and does not quote it. */
const TYPES: Readonly<Record<string, string>> = {
  string: "a string",
  number: "a number",
  bigint: "a number",
  object: "a number",
  boolean: "true or false",
};
const BOUND_LENGTH_MAX = 65_536;

export interface QueriedTerms extends TermRange {
  readonly view: View;
}

/** The whole terms that a query asks for, or the sentence that refuses its values. They choose the view, too. */
export function termsOfQuery(
  { equals, from, to, prefix }: QueryIndexRequest,
  { name, fields }: NamedIndex,
  fixedView?: View,
): QueriedTerms | string {
  const index = `index "${name}" has the ${fields.length === 1 ? "field" : "fields"} ${fields.join(", ")}`;
  const bounds = Object.entries({ from, to, prefix }).filter(([, text]) => text !== undefined);
  if (equals.length > fields.length) return `${index}, and "equals" has ${equals.length} values`;
  if (bounds.length > 0 && equals.length === fields.length)
    return `${index}, and "equals" leaves none for "${bounds[0]![0]}"`;
  const given = [
    ...equals.map((text, i) => [`value ${i + 1} of "equals"`, text]),
    ...bounds.map(([bound, text]) => [`"${bound}"`, text]),
  ];
  for (const [what, text] of given) {
    if (text!.length > BOUND_LENGTH_MAX)
      return `${what} has ${text!.length} characters, and ${BOUND_LENGTH_MAX} is the most`;
    if (fieldValueOfJson(text!) === undefined)
      return `${what} must be the JSON text of a string, a number, true or false: an index has no other values. A string needs its quotes`;
  }
  const read = (text: string | undefined): FieldValue | undefined =>
    text === undefined ? undefined : fieldValueOfJson(text, fixedView);
  const [lower, upper, start] = [read(from), read(to), read(prefix)];
  if (start !== undefined && typeof start !== "string")
    return `"prefix" is ${TYPES[typeof start]}, and only a string can be one`;
  const types = bounds.map(([bound, text]) => ({ bound, type: TYPES[typeof read(text)] }));
  const other = types.find(({ type }) => type !== types[0]!.type);
  if (other !== undefined)
    return `"${types[0]!.bound}" is ${types[0]!.type}, and "${other.bound}" is ${other.type}: bounds have one type`;
  const leading = equals.map((text) => read(text)!);
  const all = { equals: leading, from: lower, to: upper, prefix: start };
  const view = fixedView ?? viewOf(all);
  return { view, ...termRangeOf(all, view) };
}
