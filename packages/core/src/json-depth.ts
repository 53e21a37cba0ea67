/**
 * How deep a JSON value may be nested. Parsers, schemas and merges call themselves for each level, and the depth at
 * which their stack overflows depends on the version of Node. This limit is the same everywhere.
 */
export const VALUE_DEPTH_MAX = 1_000;

/** Returns the valid JSON `text`. Throws a `RangeError` if it has more than `VALUE_DEPTH_MAX` levels. */
export function checkJsonDepth(text: string): string {
  // Each level takes two brackets.
  if (text.length <= 2 * VALUE_DEPTH_MAX) return text;
  let depth = 0;
  let inString = false;
  for (let at = 0; at < text.length; at++) {
    const character = text[at];
    if (character === "\\") at++;
    else if (character === '"') inString = !inString;
    else if (inString) continue;
    else if (character === "[" || character === "{") depth++;
    else if (character === "]" || character === "}") depth--;
    if (depth > VALUE_DEPTH_MAX) throw new RangeError(`more than ${VALUE_DEPTH_MAX} levels`);
  }
  return text;
}
