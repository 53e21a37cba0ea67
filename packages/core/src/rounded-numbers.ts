// The one rule for whether a number is exact. JSON has numbers of any length, and JavaScript has doubles. So
// `JSON.parse` rounds the 64-bit ids and long decimals of other programs. Nothing may return or store the result.

/** A double keeps every number with this many digits, unless its exponent is extreme. */
const DIGITS_KEPT = 15;
/** This many digits tell any two doubles apart. */
const DIGITS_OF_DOUBLE = 17;
/** A double has up to 309 digits before its point, and 1,074 behind it. */
const DIGITS_MAX = 309 + 1_074;

/** The decimal types of databases have up to this many digits. */
const DIGITS_OF_DECIMAL = 38;

/** The numbers of a valid JSON text that are not exact. */
export function findRounded(text: string): string[] {
  const rounded: string[] = [];
  forEachNumber(text, (start, end, exponentLength) => {
    if (end - start <= DIGITS_KEPT && exponentLength < 3) return;
    const written = text.slice(start, end);
    if (!isExact(written)) rounded.push(written);
  });
  return rounded;
}

/** Whether JavaScript writes this JSON number back with the same value, perhaps in another spelling. */
export function keepsItsValue(written: string): boolean {
  const number = Number(written);
  const printed = String(number);
  if (printed === written) return true;
  if (!Number.isFinite(number)) return false;
  const [one, other] = [decimalOf(written), decimalOf(printed)];
  return one.digits === other.digits && one.exponent === other.exponent;
}

/**
 * Whether an index must compare this JSON number by its digits, and not as a double. It is stricter than `isExact`,
 * because some of a database's decimals happen to be doubles in full, and must sort among the others all the same.
 */
export function isDecimal(written: string): boolean {
  if (keepsItsValue(written)) return false;
  const { length } = decimalOf(written).digits;
  return (length > DIGITS_OF_DOUBLE && length <= DIGITS_OF_DECIMAL) || !isExact(written);
}

/** Whether `isDecimal` holds for a number of this valid JSON text. */
export function hasDecimals(text: string): boolean {
  let has = false;
  forEachNumber(text, (start, end, exponentLength) => {
    if (end - start > DIGITS_KEPT || exponentLength >= 3) has ||= isDecimal(text.slice(start, end));
  });
  return has;
}

/**
 * A number is exact if it keeps its value, or if it is a double that was printed with more digits than needed, as C
 * prints 0.10000000000000001 for 0.1. A number without a point or an exponent may be an id, so it must keep its value.
 */
function isExact(written: string): boolean {
  if (keepsItsValue(written)) return true;
  const number = Math.abs(Number(written));
  if (number === 0 || number === Infinity || !/[.eE]/.test(written)) return false;
  const { digits, exponent, zeros } = decimalOf(written);
  if (digits.length + zeros > DIGITS_MAX) return false;
  // Zeros at the end are digits of the double too, unless they only pad one that was printed in full.
  const padding = DIGITS_OF_DOUBLE - digits.length;
  const counted = padding < 0 ? zeros : Math.min(zeros, padding);
  return roundsTo(number, BigInt(digits + "0".repeat(counted)), exponent - counted);
}

/** Whether `number` is at most half a unit away from `units` × 10^`exponent`. Languages round a half either way. */
function roundsTo(number: number, units: bigint, exponent: number): boolean {
  const bits = new BigUint64Array(Float64Array.of(number).buffer)[0]!;
  const [biased, fraction] = [bits >> 52n, BigInt.asUintN(52, bits)];
  // Both sides are multiplied by 2^1074 and by a power of ten, which makes them whole.
  const whole = biased === 0n ? fraction : (fraction | (1n << 52n)) << (biased - 1n);
  const unit = (10n ** BigInt(Math.max(exponent, 0))) << 1074n;
  const distance = 2n * (units * unit - whole * 10n ** BigInt(Math.max(-exponent, 0)));
  return -unit <= distance && distance <= unit;
}

/** A number without its sign as `digits` × 10^`exponent`: 1.50 has the digits 15, the exponent -1, and one zero. */
function decimalOf(written: string): { digits: string; exponent: number; zeros: number } {
  const [, whole, part = "", power = "0"] = /(\d+)(?:\.(\d+))?(?:e(.+))?/i.exec(written)!;
  const all = whole + part;
  const first = all.search(/[1-9]/);
  if (first < 0) return { digits: "", exponent: 0, zeros: 0 };
  let end = all.length;
  while (all[end - 1] === "0") end--;
  const exponent = whole!.length - end + Number(power);
  return { digits: all.slice(first, end), exponent, zeros: all.length - end };
}

/** Says why JavaScript cannot hold this valid JSON text. Undefined if all its numbers are exact. */
export function whyRounded(text: string): string | undefined {
  const [written] = findRounded(text);
  if (written === undefined) return undefined;
  const cut = written.length > 40 ? `${written.slice(0, 40)}…` : written;
  return `the number ${cut} would become ${Number(written)}: write it as text, in double quotes`;
}

/** Puts each number of a valid JSON text in quotes, so that `JSON.parse` keeps its digits. */
export function withNumbersAsText(text: string): string {
  let quoted = "";
  let copied = 0;
  forEachNumber(text, (start, end) => {
    quoted += `${text.slice(copied, start)}"${text.slice(start, end)}"`;
    copied = end;
  });
  return quoted + text.slice(copied);
}

/** A JSON number times 10^`shift`, without its fraction. More than `digitsMax` digits give ±10^`digitsMax`. */
export function integerOf(written: string, digitsMax: number, shift = 0): bigint {
  const { digits, exponent } = decimalOf(written);
  const length = Math.max(0, digits.length + exponent + shift);
  const size =
    length > digitsMax
      ? 10n ** BigInt(digitsMax)
      : BigInt(digits.slice(0, length).padEnd(length, "0"));
  return written.startsWith("-") ? -size : size;
}

/** Visits the numbers of a valid JSON text. It jumps over strings, so long ones cost almost nothing. */
function forEachNumber(
  text: string,
  visit: (start: number, end: number, exponentLength: number) => void,
): void {
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code === 0x22) at = endOfString(text, at);
    else if (code === 0x2d || (code >= 0x30 && code <= 0x39)) {
      const start = at;
      let exponentAt = text.length;
      for (at++; at < text.length; at++) {
        const next = text.charCodeAt(at);
        if (next === 0x65 || next === 0x45) exponentAt = at + 1;
        else if (next > 0x39 || (next < 0x2d && next !== 0x2b)) break;
      }
      visit(start, at, at - exponentAt);
    }
  }
}

/** The place of the closing quote: the first one after an even number of backslashes. */
function endOfString(text: string, start: number): number {
  for (let end = text.indexOf('"', start + 1); ; end = text.indexOf('"', end + 1)) {
    let before = end - 1;
    while (text.charCodeAt(before) === 0x5c) before--;
    if ((end - before) % 2 === 1) return end;
  }
}

/**
 * Whether a value or an item that came without a type is a number, `true` or `false`, and so is stored as JSON. A
 * program that reads a number must get all that was typed. So `007`, `1.10`, `-0`, `1e5` and a number that JavaScript
 * would round stay text. They may be ids or the names of releases.
 */
export function isJsonScalar(bytes: Uint8Array): boolean {
  if (bytes.length > 32) return false;
  const text = String.fromCharCode(...bytes);
  if (text === "true" || text === "false") return true;
  return /^-?(0|[1-9]\d*)(\.\d*[1-9])?$/.test(text) && text !== "-0" && keepsItsValue(text);
}
