import { CoterieError } from "../coterie-error.ts";

/** Enough for any integer of 64 bits. */
const DIGITS = 20;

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
  // Keys are stored, so this format never changes. "+" is below every character of a part.
  return parts
    .map((part) => `${typeof part === "string" ? escaped(part) : digitsOf(part)}+`)
    .join("");
}

/** Writes the comma and all lower characters as a comma with their code. */
function escaped(text: string): string {
  return text.replace(
    /[^\x2d-\uffff]/g,
    (low) => `,${low.charCodeAt(0).toString(16).padStart(2, "0")}`,
  );
}

/** Decimal digits with leading zeros. A negative number has "-", which is below the digits, and its complement. */
function digitsOf(part: number | bigint | Date): string {
  const value = part instanceof Date ? part.getTime() : part;
  const isNumber = typeof value === "number" || typeof value === "bigint";
  if (!(isNumber && value < 10 ** DIGITS && value > -(10 ** DIGITS))) {
    throw new CoterieError(
      "INVALID",
      `sortable takes texts, dates and numbers between -1e${DIGITS} and 1e${DIGITS}, not ${String(part)}`,
    );
  }
  const { scaled, decimals } = decimalOf(value);
  const width = DIGITS + decimals;
  const digits = String(scaled < 0 ? 10n ** BigInt(width) + scaled : scaled).padStart(width, "0");
  const fraction = decimals > 0 ? `.${digits.slice(DIGITS)}` : "";
  return `${scaled < 0 ? "-" : ""}${digits.slice(0, DIGITS)}${fraction}`;
}

/** The value is `scaled` / 10^`decimals`. */
function decimalOf(value: number | bigint): { scaled: bigint; decimals: number } {
  if (typeof value === "bigint" || Number.isInteger(value))
    return { scaled: BigInt(value), decimals: 0 };
  const [mantissa = "", exponent] = value.toExponential().split("e");
  const [whole, fraction = ""] = mantissa.split(".");
  return { scaled: BigInt(whole + fraction), decimals: fraction.length - Number(exponent) };
}
