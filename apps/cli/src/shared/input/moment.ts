import { InvalidArgumentError } from "@commander-js/extra-typings";
import type { Moment, NamedTime } from "@coterie/backup";
import { durationMsOf } from "@coterie/core";
import { DateTime } from "luxon";
import { durationToText } from "../output/table.ts";

/** The present time and the local zone. Tests name their own. */
interface Here {
  readonly nowMs: number;
  /** A name such as `Europe/Berlin`. Undefined: the zone of this machine. */
  readonly zone?: string;
}

const EXAMPLES = `10:00, "yesterday 22:30", "15m ago" or 2026-03-01T09:59:00Z, as \`date -Iseconds\` prints it`;
/** A day, a time and a zone. ISO 8601 has further forms, but a slip such as `10` or `1000` would be one of them. */
const PARTS =
  /^(\d{4}-\d\d-\d\d|today|yesterday)?(?:(?:^|[ T])(\d\d?:\d\d(:\d\d([.,]\d+)?)?)( ?(?:Z|UTC)| [+-]\d\d(?::?\d\d)?|(?<=\dT.*|\d\d:\d\d:[\d.,]+)[+-]\d\d(?::?\d\d)?)?)?$/i;

/** Parses the value of a flag. A time without a zone is local. */
export function moment(text: string): Moment {
  const step = /^moment-(\d{1,10})$/.exec(text.trim())?.[1];
  return step ? { text, step: Number(step) } : momentOf(text, { nowMs: Date.now() });
}

/** Throws `InvalidArgumentError` unless the text names exactly one moment. */
export function momentOf(text: string, here: Here): NamedTime {
  const plain = text.trim();
  if (/^@?\d{10}$/.test(plain)) {
    const ms = 1_000 * Number(plain.replace("@", ""));
    return { text, ms, lastMs: ms + 999 };
  }
  const span = /^(.+) ago$/i.exec(plain)?.[1];
  if (span === undefined && plain !== "now") return { text, ...calendarTime(plain, here) };
  const agoMs = span === undefined ? 0 : durationMsOf(span);
  if (agoMs !== undefined && agoMs <= here.nowMs && !plain.includes(":"))
    return { text, ms: here.nowMs - agoMs };
  throw new InvalidArgumentError(
    `It needs a duration before "ago", such as 90s, 15m, 1h30m or 2d.`,
  );
}

/** A moment in the local zone, in a form that can be typed again: `2026-03-01 10:00:00.250 +01:00`. */
export function momentToText(ms: number, zone?: string): string {
  return exactMomentToText(ms, zone).replace(".000 ", " ");
}

/** The same, but always with milliseconds, so that it does not name a whole second. */
export function exactMomentToText(ms: number, zone?: string): string {
  const time = DateTime.fromMillis(ms, { zone: zone ?? "system" });
  const local = time.toISO({ includeOffset: false })!.replace("T", " ");
  return `${local} ${time.offset === 0 ? "UTC" : offsetOf(time)}`;
}

/** A moment with its age, which shows a wrong day or zone at a glance. */
export function momentInWords(ms: number, { nowMs, zone }: Here = { nowMs: Date.now() }): string {
  return `${momentToText(ms, zone)} (${ageInWords(ms, nowMs)})`;
}

export function ageInWords(ms: number, nowMs = Date.now()): string {
  const span = durationToText(Math.abs(nowMs - ms));
  return ms - nowMs >= 1_000 ? `in ${span}` : `${span} ago`;
}

function offsetOf(time: DateTime): string {
  return time.zone.formatOffset(time.toMillis(), "short");
}

/** A time lasts as long as the smallest unit that it names. */
function calendarTime(text: string, here: Here): Omit<NamedTime, "text"> {
  const [, day, clock, seconds, fraction, named = ""] = PARTS.exec(text) ?? [];
  if (day === undefined && clock === undefined)
    throw new InvalidArgumentError(`It is not a time such as ${EXAMPLES}.`);
  const zone =
    named === ""
      ? (here.zone ?? "system")
      : `UTC${named
          .trim()
          .replace(/^(z|utc)$/i, "")
          .replace(/(\d\d)(\d\d)$/, "$1:$2")}`;
  const today = DateTime.fromMillis(here.nowMs, { zone });
  const date = /^\d/.test(day ?? "")
    ? day
    : today.minus({ days: /^y/i.test(day ?? "") ? 1 : 0 }).toISODate();
  const shown = `${date}T${(clock ?? "0:00").replace(/^\d:/, "0$&")}`;
  const time = DateTime.fromISO(shown, { zone });
  if (!time.isValid) throw new InvalidArgumentError("The calendar has no such day or time.");
  const ms = time.toMillis();
  if (clock === undefined) return { ms, lastMs: time.endOf("day").toMillis() };
  if (+time.setZone("UTC", { keepLocalTime: true }) !== +DateTime.fromISO(shown, { zone: "UTC" }))
    throw new InvalidArgumentError(
      "The clocks skipped this time when they were set forward. Name another time.",
    );
  const [first, second] = time
    .getPossibleOffsets()
    .sort((a, b) => +a - +b)
    .map(offsetOf);
  if (second !== undefined)
    throw new InvalidArgumentError(
      `The clocks showed this time twice, because they were set back. Add ${first} for the first time, or ${second} for the second.`,
    );
  // To take the day before would turn a wrong zone into a whole day of lost writes.
  if (day === undefined && ms > here.nowMs)
    throw new InvalidArgumentError(
      `That time has not come yet today: it is now ${momentToText(here.nowMs, here.zone)}. Add the zone or the day, as in "yesterday ${text}".`,
    );
  return fraction ? { ms } : { ms, lastMs: ms + (seconds ? 999 : 59_999) };
}
