// The zones that a pasted time can name.
import { InvalidArgumentError } from "commander";

/** The present time and the local zone. Tests name their own. */
export interface Here {
  readonly nowMs: number;
  /** A name such as `Europe/Berlin`. Undefined: the zone of this machine. */
  readonly zone?: string;
}

const HOUR_MS = 3_600_000;
export const DAY_MS = 24 * HOUR_MS;

/**
 * The abbreviations that `date` prints, with their hours ahead of UTC. If one stands for several zones, each is listed
 * by its English name without "Standard Time".
 */
// biome-ignore format: a table
const HOURS: Readonly<Record<string, number | Readonly<Record<string, number>>>> = {
  z: 0, utc: 0, gmt: 0, wet: 0, west: 1, bst: 1, cet: 1, cest: 2, eet: 2, eest: 3, msk: 3, idt: 3,
  wat: 1, cat: 2, sast: 2, eat: 3, pkt: 5, wib: 7, wita: 8, wit: 9, hkt: 8, jst: 9, kst: 9, chst: 10,
  awst: 8, acst: 9.5, acdt: 10.5, aest: 10, aedt: 11, nzst: 12, nzdt: 13, hst: -10, hdt: -9, akst: -9, akdt: -8,
  nst: -3.5, ndt: -2.5, adt: -3, est: -5, edt: -4, mst: -7, mdt: -6, pdt: -7,
  ast: { Atlantic: -4, Arabian: 3 },
  cst: { Central: -6, China: 8, Taipei: 8, Taiwan: 8, Cuba: -5 },
  cdt: { Central: -5, Cuba: -4 },
  ist: { India: 5.5, Israel: 2, Irish: 1 },
  pst: { Pacific: -8, Philippine: 8 },
  sst: { Samoa: -11, "American Samoa": -11, Singapore: 8 },
};

export const ABBREVIATION = new RegExp(`\\b(${Object.keys(HOURS).join("|")})\\b`, "i");

export interface Zone {
  /** By how much its clocks are ahead of UTC at a moment. */
  offsetAt(ms: number): number;
  /** The moment at which its clocks show this time, which is given as if the zone were UTC. */
  momentOf(shownMs: number): number;
}

/** What a text says about its zone. */
export interface ZoneParts {
  readonly offsetMs: number | undefined;
  /** Such as `Europe/Berlin`. */
  readonly region: string | undefined;
  readonly abbreviation: string | undefined;
}

/** Without any part, the local zone. If there are several parts, the zone refuses a time at which they differ. */
export function zoneOf({ offsetMs, region, abbreviation }: ZoneParts, here: Here): Zone {
  const zone = region ?? here.zone;
  const fixedMs =
    offsetMs ??
    (abbreviation === undefined ? undefined : offsetOfName(abbreviation, here.nowMs, zone));
  if (fixedMs === undefined) return namedZone(zone);
  const momentOf = (shownMs: number): number => {
    const ms = shownMs - fixedMs;
    const fitsName = abbreviation === undefined || offsetsOf(abbreviation).includes(fixedMs);
    if (fitsName && (region === undefined || offsetAt(ms, region) === fixedMs)) return ms;
    throw refusal("It names two zones that differ. Leave out one of them.");
  };
  return { offsetAt: () => fixedMs, momentOf };
}

function offsetsOf(abbreviation: string): number[] {
  const hours = HOURS[abbreviation.toLowerCase()]!;
  return [...new Set(typeof hours === "number" ? [hours] : Object.values(hours))].map(
    (each) => each * HOUR_MS,
  );
}

/** Of several meanings, only the name that the zone has in summer or winter counts. The same offset is not enough. */
function offsetOfName(abbreviation: string, nowMs: number, zone: string | undefined): number {
  const hours = HOURS[abbreviation.toLowerCase()]!;
  if (typeof hours === "number") return hours * HOUR_MS;
  for (const days of [0, 120, 240]) {
    const own =
      hours[nameAt(nowMs - days * DAY_MS, zone, "long").replace(/ (Standard|Daylight) Time$/, "")];
    if (own !== undefined) return own * HOUR_MS;
  }
  const choice = offsetsOf(abbreviation).map(offsetToText).join(" or ");
  throw refusal(`Several zones are called ${abbreviation}. Write ${choice} in its place.`);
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

export function offsetAt(ms: number, zone: string | undefined): number {
  if (zone === undefined) return -new Date(ms).getTimezoneOffset() * 60_000;
  const [, sign = "+", hours = 0, minutes = 0] =
    /([+-])(\d\d):(\d\d)/.exec(nameAt(ms, zone, "longOffset")) ?? [];
  return Number(`${sign}1`) * (Number(hours) * 60 + Number(minutes)) * 60_000;
}

function nameAt(
  ms: number,
  timeZone: string | undefined,
  timeZoneName: "long" | "longOffset",
): string {
  try {
    return new Intl.DateTimeFormat("en", { timeZone, timeZoneName }).formatToParts(ms).at(-1)!
      .value;
  } catch {
    throw refusal(`There is no zone ${timeZone}.`);
  }
}

export function offsetToText(offsetMs: number): string {
  return `${offsetMs < 0 ? "-" : "+"}${new Date(Math.abs(offsetMs)).toISOString().slice(11, 16)}`;
}

export function refusal(sentence: string): InvalidArgumentError {
  return new InvalidArgumentError(sentence);
}
