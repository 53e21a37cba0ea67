// Texts and numbers, written so that they sort by their value when they are compared byte by byte. The keys that the
// SDK's `sortable` makes and the terms of indexes consist of these parts. Both are stored, so the format never changes.

/** Enough for any integer of 64 bits. */
export const SORTABLE_DIGITS = 20;

/** Ends each part. It is below every character of a part, so a part sorts before the longer ones that begin with it. */
export const SORTABLE_END = "+";

/** Writes the comma and all lower characters as a comma with their code. */
export function sortableText(text: string): string {
  return text.replace(
    /[^\x2d-\uffff]/g,
    (low) => `,${low.charCodeAt(0).toString(16).padStart(2, "0")}`,
  );
}

/**
 * Decimal digits with leading zeros. A negative number has "-", which is below the digits, and its complement. The
 * value must have at most `SORTABLE_DIGITS` digits before its point.
 */
export function sortableNumber(value: number | bigint): string {
  const { scaled, decimals } = decimalOf(value);
  const width = SORTABLE_DIGITS + decimals;
  const digits = String(scaled < 0 ? 10n ** BigInt(width) + scaled : scaled).padStart(width, "0");
  const fraction = decimals > 0 ? `.${digits.slice(SORTABLE_DIGITS)}` : "";
  return `${scaled < 0 ? "-" : ""}${digits.slice(0, SORTABLE_DIGITS)}${fraction}`;
}

/** The value is `scaled` / 10^`decimals`. */
function decimalOf(value: number | bigint): { scaled: bigint; decimals: number } {
  if (typeof value === "bigint" || Number.isInteger(value))
    return { scaled: BigInt(value), decimals: 0 };
  const [mantissa = "", exponent] = value.toExponential().split("e");
  const [whole, fraction = ""] = mantissa.split(".");
  return { scaled: BigInt(whole + fraction), decimals: fraction.length - Number(exponent) };
}
