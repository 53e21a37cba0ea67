// biome-ignore-all lint/style/noRestrictedGlobals: this file uses the calendar of Date, and reads no clock.
// Programs write one moment in many forms of ISO 8601. Indexes store the results of this file, so they never change.

/** A day has both of its dashes, or none and a time. So 2030-0301 and 20300301 stay the numbers of invoices. */
const DAY = String.raw`(\d{4}|[+-]\d{6})(?:-(?!\d{3})|(?=\d{4}T))(0[1-9]|1[0-2])(?:-?(0[1-9]|[12]\d|3[01])`;
const TIME = String.raw`[T ]([01]\d|2[0-4])(?::?([0-5]\d)(?::?([0-5]\d|60)(?:[.,](\d{1,30}))?)?)?`;
/** Java and Temporal add the name of the zone in brackets. */
const ZONE = String.raw` ?(Z|UTC|([+-])([01]\d|2[0-3])(?::?([0-5]\d))?)(?:\[[^\]]{1,64}\]){0,2}`;
const ANY_FORM = new RegExp(`^${DAY}(?:${TIME}(?:${ZONE})?)?)?$`, "i");
const USUAL_FORM = /^\d{4}-\d\d-\d\dT(?!24)\d\d:\d\d:[0-5]\d\.\d{3}Z$/;
const DATE_MS_MAX = 8.64e15;
const LAST_DATE_MS = Date.UTC(9999, 11, 31);

/**
 * One text for all forms of a moment, which sorts by time: that of `toISOString`, followed by the digits below a
 * millisecond. A text without a zone counts as UTC. Any text that is no date is returned as it is.
 */
export function sortableMoment(text: string): string {
  const match = mayBeDate(text) && !USUAL_FORM.test(text) ? ANY_FORM.exec(text) : null;
  const date = match && dateOf(match);
  return date ? sortableDate(date) + (match[7] ?? "").slice(3).replace(/0+$/, "") : text;
}

/** The moment of a text with a date, a time and a zone, in milliseconds since the Unix epoch. */
export function momentMsOf(text: string): number | undefined {
  return namesMoment(text) ? dateOf(ANY_FORM.exec(text)!)?.getTime() : undefined;
}

/** A time in ISO 8601, in UTC. An expiry can lie beyond the years of four digits, and is then shown as their end. */
export function timeToText(ms: number): string {
  return new Date(Math.min(ms, LAST_DATE_MS)).toISOString();
}

/** Undefined if the calendar has no such day. */
function dateOf(match: RegExpExecArray): Date | undefined {
  const [, year, month, day = 1, hour = 0, minute = 0, second = 0, fraction = ""] = match;
  const [sign, zoneHours = 0, zoneMinutes = 0] = match.slice(9);
  const aheadMinutes = (sign === "-" ? -1 : 1) * (60 * +zoneHours + +zoneMinutes);
  const date = new Date(0);
  date.setUTCFullYear(Number(year), Number(month) - 1, +day);
  if (date.getUTCDate() !== +day) return undefined;
  date.setUTCHours(+hour, +minute - aheadMinutes, +second, +fraction.slice(0, 3).padEnd(3, "0"));
  return Number.isNaN(date.getTime()) ? undefined : date;
}

/** Saves the patterns for most texts. A sign comes before the digits. */
function mayBeDate(text: string): boolean {
  return text.charCodeAt(0) <= 0x39;
}

/** The years outside of 0 to 9999 have a sign, and would not sort. They go into months that do not exist. */
function sortableDate(date: Date): string {
  const text = date.toISOString();
  if (text.startsWith("+")) return `9999-99${text}`;
  if (!text.startsWith("-")) return text;
  return `0000-00-${String(date.getTime() + DATE_MS_MAX).padStart(16, "0")}Z`;
}

/** Whether this is a text with a date, a time and a zone. Only such a value in a query asks for a moment. */
export function namesMoment(value: unknown): value is string {
  return typeof value === "string" && mayBeDate(value) && ANY_FORM.exec(value)?.[8] !== undefined;
}
