// Moments as people type them, or copy them from a log. `Date.parse` would guess: it reads "10" as a day in 2001,
// 30 February as a day in March, and the hour that comes twice in autumn as the first one.
import type { Moment, NamedTime } from "@coterie/backup/internal";
import { durationMsOf } from "@coterie/core/internal";
import { durationToText } from "../output/table.ts";
import {
  ABBREVIATION,
  DAY_MS,
  type Here,
  offsetAt,
  offsetToText,
  refusal,
  type ZoneParts,
  zoneOf,
} from "./time-zones.ts";

const MONTHS =
  "january february march april may june july august september october november december".split(
    " ",
  );
const EXAMPLES = `10:00, "yesterday 22:30", "15m ago" or 2026-03-01T09:59:00Z`;

const WEEKDAYS = ["sun", "mon", "tue", "wed", "thu", "fri", "sat"];
/** Whole times of JavaScript and of our own messages. Their brackets only repeat the zone, or tell the age. */
const COMMENTED = [
  /^(\w{3} \w{3} \d\d \d{4} \d\d:\d\d:\d\d GMT[+-]\d{4}) \(.*\)$/,
  /^(\d{4}-\d\d-\d\d \d\d:\d\d:[\d.]+ (?:UTC|[+-]\d\d:\d\d)) \(.* ago\)$/,
];

/** Parses the value of a flag. A time without a zone is local. */
export function moment(text: string): Moment {
  const step = /^moment-(\d{1,10})$/.exec(text.trim())?.[1];
  return step ? { text, step: Number(step) } : momentOf(text, { nowMs: Date.now() });
}

/** Throws `InvalidArgumentError` unless the text names exactly one moment. */
export function momentOf(text: string, here: Here): NamedTime {
  const plain = text
    .trim()
    .replace(/^["'“‘](.*)["'”’]$/, "$1")
    .trim()
    .replace(/\s+/g, " ");
  const ms = relative(plain, here) ?? unixTime(plain);
  if (ms === undefined) return { text, ...calendarTime(plain, here) };
  return /^@?\d{10}$/.test(plain) ? { text, ms, lastMs: ms + 999 } : { text, ms };
}

/** A moment in the local zone, in a form that can be typed again: `2026-03-01 10:00:00.250 +01:00`. */
export function momentToText(ms: number, zone?: string): string {
  const offsetMs = offsetAt(ms, zone);
  const local = new Date(ms + offsetMs).toISOString().replace(/(\.000)?Z$/, "");
  return `${local.replace("T", " ")} ${offsetMs === 0 ? "UTC" : offsetToText(offsetMs)}`;
}

/** The same, but always with milliseconds, so that it does not name a whole second. */
export function exactMomentToText(ms: number): string {
  return momentToText(ms).replace(/(:\d\d:\d\d) /, "$1.000 ");
}

/** A moment with its age, which shows a wrong day or zone at a glance. */
export function momentInWords(ms: number, { nowMs, zone }: Here = { nowMs: Date.now() }): string {
  return `${momentToText(ms, zone)} (${ageInWords(ms, nowMs)})`;
}

export function ageInWords(ms: number, nowMs = Date.now()): string {
  const span = durationToText(Math.abs(nowMs - ms));
  return ms - nowMs >= 1_000 ? `in ${span}` : `${span} ago`;
}

function relative(text: string, { nowMs }: Here): number | undefined {
  if (/^now$/i.test(text)) return nowMs;
  const span = /^(.+) ago$/i.exec(text)?.[1]?.toLowerCase();
  if (span === undefined) return undefined;
  const short = span
    .replace(/^an? /, "1")
    .replace(/ ?(d)ays?\b| ?(h)(?:ou)?rs?\b| ?(m)in(?:ute)?s?\b| ?(s)ec(?:ond)?s?\b/g, "$1$2$3$4")
    .replace(/(\d) (?=[dhms]\b)/g, "$1");
  const ms = short.includes(":") ? undefined : durationMsOf(short);
  if (ms !== undefined && ms <= nowMs) return nowMs - ms;
  throw refusal(`It needs a duration before "ago", such as 90s, 15m, 1h30m or 2d.`);
}

/** Seconds as `date +%s` prints them, or milliseconds. */
function unixTime(text: string): number | undefined {
  if (/^@?\d{10}(\.\d+)?$/.test(text)) return Math.floor(Number(text.replace("@", "")) * 1_000);
  return /^@?\d{13}$/.test(text) ? Number(text.replace("@", "")) : undefined;
}

/** Takes the parts out of the text one by one, because programs print them in many orders. */
function calendarTime(text: string, here: Here): Omit<NamedTime, "text"> {
  let rest = COMMENTED.reduce((left, pattern) => left.replace(pattern, "$1"), text)
    .replace(/^\[(.*)\]$/, "$1")
    .replace(/ (?:@|at) (?=\d)/i, " ")
    .replace(/(?<=\d ?)([ap])\. ?m\.?(?![a-z])/i, "$1m")
    .replace(/\b(\d\d?)(?:st|nd|rd|th)\b/i, "$1")
    .replace(/ \((.*)\)$/, " $1")
    .replace(/^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)/, "$1-$2-$3T$4:$5:$6")
    .replace(/^(\d\d?)[/-]([a-z]{3})[/-](\d{4})\b:?/i, "$1 $2 $3 ");
  const take: Take = (pattern) => {
    const found = pattern.exec(rest);
    rest = rest.replace(pattern, " ");
    return found?.slice(1);
  };
  if (/(?<![\d:./-])\d\d?[./]\d\d?[./]\d{2,4}/.test(rest)) {
    throw refusal("Its day and month can be confused. Write the year first, as in 2026-03-01.");
  }
  // Only programs put the minus of a zone directly after a time, and they write a date and a T or seconds before it.
  const isOfProgram = /^\d{4}-\d\d-\d\d(T\d\d:\d\d| \d\d:\d\d:\d\d)/i.test(rest);
  if (
    /^\d\d?:\d\d -\d\d?:\d\d$/.test(rest) ||
    (!isOfProgram && /(:\d\d([.,]\d+)?|\d ?[ap]m)(-| - )\d/i.test(rest))
  ) {
    throw refusal('It looks like two times. Name one, or write its zone as in "10:00 -0500".');
  }
  const inNumbers = take(/\b(\d{4})[-/](\d\d?)[-/](\d\d?)(?![\d+-])[T_]?/i)?.map(Number);
  const [timeMs, spanMs] = takeTime(take) ?? [];
  const zone = zoneOf(takeZone(take), here);
  const today = new Date(here.nowMs + zone.offsetAt(here.nowMs));
  const day = inNumbers ?? takeDay(take, today);
  const [weekday] =
    take(/\b(mon|tues?|wed(?:nes)?|thu(?:rs)?|fri|sat(?:ur)?|sun)(?:day)?\b/i) ?? [];
  const isWeekdayAlone = day === undefined && weekday !== undefined;
  if (/[^ ,]/.test(rest) || isWeekdayAlone || (day === undefined && timeMs === undefined)) {
    const word = (day ?? timeMs) === undefined ? undefined : /[^ ,]+/.exec(rest)?.[0];
    const cause =
      word === undefined ? "" : ` It has ${JSON.stringify(word)}, which is not understood.`;
    throw refusal(`It is not a time such as ${EXAMPLES}.${cause}`);
  }
  const midnightMs = startOf(day ?? dayOf(today));
  if (weekday?.toLowerCase().startsWith(WEEKDAYS[new Date(midnightMs).getUTCDay()]!) === false)
    throw refusal("Its date has another day of the week. Correct it, or add the year.");
  const ms = zone.momentOf(midnightMs + (timeMs ?? 0));
  // To take the day before would turn a wrong zone into a whole day of lost writes.
  if (day === undefined && ms > here.nowMs) {
    const now = momentToText(here.nowMs, here.zone);
    throw refusal(
      `That time has not come yet today: it is now ${now}. Add the zone or the day, as in "yesterday ${text}".`,
    );
  }
  const dayMs = DAY_MS + zone.offsetAt(ms) - zone.offsetAt(ms + DAY_MS);
  return spanMs === 1 ? { ms } : { ms, lastMs: ms + (spanMs ?? dayMs) - 1 };
}

/** Removes the first match from the text, and returns its groups. */
type Take = (pattern: RegExp) => (string | undefined)[] | undefined;
/** Year, month from 1, and day. */
type Day = readonly number[];

/** Milliseconds since midnight, and how many milliseconds have this name. */
function takeTime(take: Take): [number, number] | undefined {
  const found =
    take(/(?<![\d+-])(\d\d?):(\d\d)(?::(\d\d)(?:[.,](\d+))?)?(?!\d)(?: ?([ap])m\b)?/i) ??
    take(/\b(\d\d?)()()() ?([ap])m\b/i);
  if (found === undefined) return undefined;
  const [hour = 0, minute = 0, second = 0] = found.map((part) => Number(part ?? 0));
  const [, , seconds, fraction = "", half] = found;
  if (hour > (half ? 12 : 23) || minute > 59 || second > 59) throw refusal("No day has this time.");
  const hours = half ? (hour % 12) + (half.toLowerCase() === "p" ? 12 : 0) : hour;
  const ms = ((hours * 60 + minute) * 60 + second) * 1_000 + Number(`${fraction}000`.slice(0, 3));
  return [ms, fraction ? 1 : seconds ? 1_000 : 60_000];
}

/** A day in words. The system log leaves out the year, which is then that of the last such day. */
function takeDay(take: Take, today: Date): Day | undefined {
  if (take(/\btoday\b/i)) return dayOf(today);
  if (take(/\byesterday\b/i)) return dayOf(new Date(today.getTime() - DAY_MS));
  const month =
    1 + MONTHS.findIndex((name) => take(new RegExp(`\\b(?:${name}|${name.slice(0, 3)})\\b`, "i")));
  if (month === 0) return undefined;
  const year = take(/\b(\d{4})\b/)?.[0];
  const day = Number(take(/\b(\d\d?)\b/)?.[0]);
  const thisYear = today.getUTCFullYear();
  const isAhead = Date.UTC(thisYear, month - 1, day) > today.getTime() + DAY_MS;
  return [Number(year ?? thisYear - Number(isAhead)), month, day];
}

function dayOf(date: Date): Day {
  return [date.getUTCFullYear(), date.getUTCMonth() + 1, date.getUTCDate()];
}

/** Midnight of a day, as if the zone were UTC. */
function startOf([year = 0, month = 0, day = 0]: Day): number {
  const date = new Date(Date.UTC(year, month - 1, day));
  if (year >= 1970 && dayOf(date).join() === [year, month, day].join()) return date.getTime();
  throw refusal("The calendar has no such day.");
}

function takeZone(take: Take): ZoneParts {
  const [sign, hours, minutes = "0"] =
    take(/(?:\b(?:utc|gmt) ?| )([+-])(\d\d?)(?::?(00|30|45))?\b/i) ?? [];
  const [region] = take(/\[?\b([a-z]+(?:\/[a-z_-]+)+)\]?/i) ?? [];
  const [abbreviation] = take(ABBREVIATION) ?? [];
  if (Number(hours) > 14) throw refusal("No zone is so far from UTC.");
  const offsetMs =
    sign === undefined
      ? undefined
      : Number(`${sign}1`) * (Number(hours) * 60 + Number(minutes)) * 60_000;
  return { offsetMs, region, abbreviation };
}
