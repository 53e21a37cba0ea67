// Moments as people type them, or copy them from a log. `Date.parse` would guess: it reads "10" as a day in 2001,
// 30 February as a day in March, and the hour that comes twice in autumn as the first one.
import type { Moment } from "@coterie/backup/internal";
import { durationMsOf } from "@coterie/core/internal";
import { InvalidArgumentError } from "commander";
import { durationToText } from "../output/table.ts";

/** The present time and the local zone. Tests name their own. */
export interface Here {
  readonly nowMs: number;
  /** A name such as `Europe/Berlin`. Undefined: the zone of this machine. */
  readonly zone?: string;
}

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const MONTHS =
  "january february march april may june july august september october november december".split(
    " ",
  );
const EXAMPLES = `10:00, "yesterday 22:30", "15m ago" or 2026-03-01T09:59:00Z`;

/** The abbreviations that `date` prints, with their hours ahead of UTC. Some stand for several zones. */
// biome-ignore format: a table
const ABBREVIATIONS: ReadonlyMap<string, readonly number[]> = new Map(Object.entries({
  z: [0], utc: [0], gmt: [0], wet: [0], west: [1], bst: [1], cet: [1], cest: [2], eet: [2], eest: [3], msk: [3],
  ist: [5.5, 2, 1], hkt: [8], jst: [9], kst: [9], aest: [10], aedt: [11], nzst: [12], nzdt: [13],
  est: [-5], edt: [-4], cst: [-6, 8, -5], cdt: [-5, -4], mst: [-7], mdt: [-6], pst: [-8, 8], pdt: [-7],
}));

/** Parses the value of a flag. A time without a zone is local. */
export function moment(text: string): Moment {
  return momentOf(text, { nowMs: Date.now() });
}

/** Throws `InvalidArgumentError` unless the text names exactly one moment. */
export function momentOf(text: string, here: Here): Moment {
  const plain = text.trim().replace(/\s+/g, " ");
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
function calendarTime(text: string, here: Here): Omit<Moment, "text"> {
  let rest = text
    .replace(/^\[(.*)\]$/, "$1")
    .replace(/ \(.*\)$/, "")
    .replace(/^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)/, "$1-$2-$3T$4:$5:$6")
    .replace(/^(\d\d?)\/([a-z]{3})\/(\d{4}):/i, "$1 $2 $3 ");
  const take: Take = (pattern) => {
    const found = pattern.exec(rest);
    rest = rest.replace(pattern, " ");
    return found?.slice(1);
  };
  if (/(?<![\d:./-])\d\d?[./]\d\d?[./]\d{2,4}/.test(rest)) {
    throw refusal("Its day and month can be confused. Write the year first, as in 2026-03-01.");
  }
  if (/^\d\d?:\d\d ?- ?\d\d?:\d\d$/.test(rest)) {
    throw refusal(
      "It looks like two times. Name one, or write its zone without a colon, as in -0500.",
    );
  }
  const inNumbers = take(/\b(\d{4})[-/](\d\d?)[-/](\d\d?)[T_]?/i)?.map(Number);
  const [timeMs, spanMs] = takeTime(take) ?? [];
  const zone = takeZone(take, here);
  const today = new Date(here.nowMs + zone.offsetAt(here.nowMs));
  const day = inNumbers ?? takeDay(take, today);
  take(/\b(?:mon|tues?|wed(?:nes)?|thu(?:rs)?|fri|sat(?:ur)?|sun)(?:day)?\b/i);
  const isWeekdayAlone = day === undefined && /\b(mon|tue|wed|thu|fri|sat|sun)/i.test(text);
  if (/[^ ,]/.test(rest) || isWeekdayAlone || (day === undefined && timeMs === undefined)) {
    throw refusal(`It is not a time such as ${EXAMPLES}.`);
  }
  const ms = zone.momentOf(startOf(day ?? dayOf(today)) + (timeMs ?? 0));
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

interface Zone {
  /** By how much its clocks are ahead of UTC at a moment. */
  offsetAt(ms: number): number;
  /** The moment at which its clocks show this time, which is given as if the zone were UTC. */
  momentOf(shownMs: number): number;
}

function takeZone(take: Take, here: Here): Zone {
  const [sign, hours, minutes = "0"] =
    take(/(?:\b(?:utc|gmt))?([+-])(\d\d?)(?::?([0-5]\d))?\b/i) ?? [];
  const [region] = take(/\[?\b([a-z]+(?:\/[a-z_-]+)+)\]?/i) ?? [];
  const [name] = take(new RegExp(`\\b(${[...ABBREVIATIONS.keys()].join("|")})\\b`, "i")) ?? [];
  if (sign !== undefined) {
    if (Number(hours) > 14) throw refusal("No zone is so far from UTC.");
    return fixedZone(Number(`${sign}1`) * (Number(hours) * 60 + Number(minutes)) * 60_000);
  }
  if (name === undefined) return namedZone(region ?? here.zone);
  const offsets = ABBREVIATIONS.get(name.toLowerCase())!.map((each) => each * HOUR_MS);
  // Of several meanings, it has the one that this machine has in summer or in winter.
  const own = [0, 120, 240].map((days) => offsetAt(here.nowMs - days * DAY_MS, here.zone));
  const offsetMs = offsets.find((each) => offsets.length === 1 || own.includes(each));
  if (offsetMs !== undefined) return fixedZone(offsetMs);
  const choice = offsets.map(offsetToText).join(" or ");
  throw refusal(`Several zones are called ${name}. Write ${choice} in its place.`);
}

function fixedZone(offsetMs: number): Zone {
  return { offsetAt: () => offsetMs, momentOf: (shownMs) => shownMs - offsetMs };
}

function namedZone(zone: string | undefined): Zone {
  const momentOf = (shownMs: number): number => {
    const around = new Set([-DAY_MS, DAY_MS].map((step) => offsetAt(shownMs + step, zone)));
    const fitting = [...around].filter((each) => offsetAt(shownMs - each, zone) === each);
    if (fitting.length === 1) return shownMs - fitting[0]!;
    const [before, after] = [...around].map(offsetToText);
    throw refusal(
      fitting.length === 0
        ? `The clocks skipped this time when they were set forward. Name another time, or add ${before} or ${after}.`
        : `The clocks showed this time twice, because they were set back. Add ${before} for the first time, or ${after} for the second.`,
    );
  };
  return { offsetAt: (ms) => offsetAt(ms, zone), momentOf };
}

function offsetAt(ms: number, zone: string | undefined): number {
  if (zone === undefined) return -new Date(ms).getTimezoneOffset() * 60_000;
  let format: Intl.DateTimeFormat;
  try {
    format = new Intl.DateTimeFormat("en", { timeZone: zone, timeZoneName: "longOffset" });
  } catch {
    throw refusal(`There is no zone ${zone}.`);
  }
  const [, sign = "+", hours = 0, minutes = 0] =
    /([+-])(\d\d):(\d\d)/.exec(format.format(ms)) ?? [];
  return Number(`${sign}1`) * (Number(hours) * 60 + Number(minutes)) * 60_000;
}

function offsetToText(offsetMs: number): string {
  return `${offsetMs < 0 ? "-" : "+"}${new Date(Math.abs(offsetMs)).toISOString().slice(11, 16)}`;
}

function refusal(sentence: string): InvalidArgumentError {
  return new InvalidArgumentError(sentence);
}
