// JSON has numbers of any length, and JavaScript has doubles. So `JSON.parse` rounds the 64-bit ids and long decimals
// of other programs. A read names such numbers, and a write that is based on it must not store what became of them.

/** A double keeps every number with this many digits, unless its exponent is extreme. */
const DIGITS_KEPT = 15;
/** C and others print a double with this many digits, such as 0.10000000000000001 for 0.1. */
const DIGITS_OF_DOUBLE = 17;

/** Adds those numbers of a JSON text to `rounded` that would be others if they were parsed and written again. */
export function findRounded(text: string, rounded: string[]): void {
  forEachNumber(text, (start, end, exponentLength) => {
    if (end - start <= DIGITS_KEPT && exponentLength < 3) return;
    const written = text.slice(start, end);
    if (!isKept(written)) rounded.push(written);
  });
}

/** The first of these numbers whose rounded form the JSON text has, as a number or within a string. */
export function roundedIn(text: string, rounded: readonly string[]): string | undefined {
  const originals = new Map(rounded.map((written) => [Math.abs(Number(written)), written]));
  let found: string | undefined;
  forEachNumber(text, (start, end) => {
    found ??= originals.get(Math.abs(Number(text.slice(start, end))));
  });
  for (const [digits] of text.matchAll(/\d[\d.]{15,}/g))
    if (String(Number(digits)) === digits) found ??= originals.get(Number(digits));
  return found;
}

function isKept(written: string): boolean {
  const number = Number(written);
  const printed = String(number);
  if (printed === written) return true;
  if (!Number.isFinite(number)) return false;
  const exact = normalForm(written);
  if (exact === normalForm(printed)) return true;
  return /[.eE]/.test(written) && exact === normalForm(number.toPrecision(DIGITS_OF_DOUBLE));
}

/** The same text for all spellings of a number, without its sign: 1.50 and 15e-1 become "15e1". */
function normalForm(written: string): string {
  const [, whole, part = "", exponent = "0"] = /(\d+)(?:\.(\d+))?(?:e(.+))?/i.exec(written)!;
  const digits = whole + part;
  const first = digits.search(/[1-9]/);
  if (first < 0) return "0";
  let end = digits.length;
  while (digits[end - 1] === "0") end--;
  return `${digits.slice(first, end)}e${whole!.length - first + Number(exponent)}`;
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
