import { checkJsonDepth, VALUE_DEPTH_MAX } from "@coterie/core";
import { CoterieError } from "../coterie-error.ts";

/**
 * Returns the same text for values that are stored as equal JSON, whatever the order of the fields in their objects. A
 * schema may have made objects of the JSON, such as dates. So the text is that of what `JSON.stringify` stores for
 * them.
 */
export function canonical(value: unknown): string {
  try {
    const text = JSON.stringify(value) as string | undefined;
    return text === undefined ? "null" : sorted(JSON.parse(checkJsonDepth(text)));
  } catch (cause) {
    if (!(cause instanceof RangeError)) throw cause;
    // Nodes do not look into values, so another client can store one of any depth.
    throw new CoterieError(
      "UNREADABLE",
      `a value is nested more than ${VALUE_DEPTH_MAX} levels deep, and cannot be merged: replace it with a put`,
      { cause },
    );
  }
}

/** The greater value in canonical order, which is arbitrary but the same everywhere. */
export function greater<I>(a: I, b: I): I {
  return canonical(a) >= canonical(b) ? a : b;
}

function sorted(json: unknown): string {
  if (Array.isArray(json)) return `[${json.map(sorted).join(",")}]`;
  if (typeof json !== "object" || json === null) return JSON.stringify(json);
  const fields = Object.entries(json)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, field]) => `${JSON.stringify(name)}:${sorted(field)}`);
  return `{${fields.join(",")}}`;
}
