import {
  SORTABLE_DIGITS,
  SORTABLE_END,
  sortableDecimal,
  sortableNumber,
  sortableText,
} from "@coterie/core";
import { CoterieError } from "../coterie-error.ts";

/**
 * Makes a key that sorts like its parts: by the first, then by the second, and so on. Numbers and dates sort by their
 * value, and texts by their code points. The result for the first parts is a `prefix` of exactly the keys that begin
 * with these parts. Use the same type at the same position of all keys.
 *
 * @example
 * await room.put(sortable(Date.now(), id), message);
 */
export function sortable(...parts: readonly (string | number | bigint | Date)[]): string {
  if (parts.length === 0) throw new CoterieError("INVALID", "sortable needs at least one part");
  return parts
    .map((part) => (typeof part === "string" ? sortableText(part) : digitsOf(part)) + SORTABLE_END)
    .join("");
}

function digitsOf(part: number | bigint | Date): string {
  const value = part instanceof Date ? part.getTime() : part;
  const isNumber = typeof value === "number" || typeof value === "bigint";
  if (isNumber && value < 10 ** SORTABLE_DIGITS && value > -(10 ** SORTABLE_DIGITS))
    return sortableNumber(value);
  // A double of this size has lost digits, and would make another key than its writer means.
  const long = typeof value === "bigint" ? sortableDecimal(String(value)) : undefined;
  if (long !== undefined) return long;
  throw new CoterieError(
    "INVALID",
    `sortable takes texts, dates and numbers between -1e${SORTABLE_DIGITS} and 1e${SORTABLE_DIGITS}, or a bigint of up to 999 digits, not ${String(part)}`,
  );
}
