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
  if (Number.isSafeInteger(value) && value >= 0)
    return String(value).padStart(SORTABLE_DIGITS, "0");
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

const DECIMAL = /^([-+]?)(?=\.?\d)(\d*)(?:\.(\d*))?(?:e([-+]?\d{1,3}))?$/i;
/** The length of a long number is written with three digits. */
const LONG_DIGITS_MAX = 999;

/**
 * Like `sortableNumber`, for a number in decimal notation, of which it keeps every digit. A number with more than
 * `SORTABLE_DIGITS` digits before its point begins with their count, after a mark that sorts outside all shorter
 * numbers. Undefined if the text is no number, or has more than 999 such digits.
 */
export function sortableDecimal(text: string): string | undefined {
  const [, sign, whole, fraction = "", exponent = 0] = DECIMAL.exec(text) ?? [];
  if (whole === undefined || text.length > 2 * LONG_DIGITS_MAX) return undefined;
  const shift = Number(exponent) - fraction.length;
  const size = BigInt(whole + fraction) * 10n ** BigInt(Math.max(shift, 0));
  const decimals = Math.max(-shift, 0);
  const width = Math.max(SORTABLE_DIGITS, String(size).length - decimals);
  if (width > LONG_DIGITS_MAX) return undefined;
  const isNegative = sign === "-" && size > 0;
  const digits = String(isNegative ? 10n ** BigInt(width + decimals) - size : size).padStart(
    width + decimals,
    "0",
  );
  const rest = digits.slice(width).replace(/0+$/, "");
  const count = String(isNegative ? LONG_DIGITS_MAX - width : width).padStart(3, "0");
  const mark = width > SORTABLE_DIGITS ? `${isNegative ? "-" : ":"}${count}` : "";
  return `${isNegative ? "-" : ""}${mark}${digits.slice(0, width)}${rest && `.${rest}`}`;
}
