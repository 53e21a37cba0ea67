import { CodecError, decodeUtf8, whyRounded } from "@coterie/core";

/** Deeper values are refused, so that no value can exhaust the stack of a node. */
const DEPTH_MAX = 100;

/** A JSON value in its one form, or the clause that says why it is refused. */
export type JsonText = { readonly text: string } | { readonly fault: string };

/**
 * Brings a JSON text to one form: no spaces, and the fields of objects in the order of their names. So two elements of
 * a set are equal if their texts are. Refuses numbers that would change, because two different ones could become equal.
 */
export function jsonTextOf(bytes: Uint8Array): JsonText {
  try {
    const text = decodeUtf8(bytes);
    const value: unknown = JSON.parse(text);
    const fault = whyRounded(text);
    if (fault !== undefined) return { fault };
    return { text: canonical(value, 0) };
  } catch (error) {
    if (error instanceof TooDeep)
      return { fault: `it is nested more than ${DEPTH_MAX} levels deep` };
    if (error instanceof SyntaxError || error instanceof CodecError) {
      return { fault: "it is not valid JSON (texts stand in double quotes)" };
    }
    throw error;
  }
}

class TooDeep extends Error {}

function canonical(value: unknown, depth: number): string {
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  if (depth === DEPTH_MAX) throw new TooDeep();
  if (Array.isArray(value)) return `[${value.map((each) => canonical(each, depth + 1)).join(",")}]`;
  const fields = Object.entries(value)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, field]) => `${JSON.stringify(name)}:${canonical(field, depth + 1)}`);
  return `{${fields.join(",")}}`;
}
