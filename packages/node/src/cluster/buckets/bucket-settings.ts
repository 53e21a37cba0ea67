// The settings of a bucket, one row for each. A node reads, checks, compares and joins definitions by this table.
import type { Bucket } from "@coterie/quorum";
import type { Mode } from "@coterie/versions";
import type { Bucket as WireBucket } from "@coterie/wire";
import { modeFromWire } from "../../local/wire/bucket.ts";
import { joinIndexes, type KnownIndex, whyInvalidIndexes } from "./index-definitions.ts";

/** More replicas than this slow down every write and add little safety. */
export const REPLICAS_MAX = 9;

/** N of a bucket that names none. */
export const REPLICAS_DEFAULT = 3;

/** A hundred years. */
export const TTL_MS_MAX = 3_155_760_000_000;

/** Parts that are chosen as a whole. R and W belong to an N: if they were mixed, quorums might not intersect. */
export const PARTS = { numbers: 1, mode: 2, ttl: 4 };

/** What the creator of a bucket chooses. The other fields name the bucket, or tell of its past. */
export type Settings = Omit<Bucket, "name" | "generation" | "rLowest" | "wLowest"> & {
  /** With the marks of dropped ones. `indexesOf` gives those that are in force. */
  readonly indexes?: readonly KnownIndex[];
};
export type SettingName = keyof Settings;

interface Setting<Name extends SettingName> {
  /** One of the `PARTS`. 0: the values of all creators are added up, so two definitions never conflict in it. */
  readonly part: number;
  /** A change would move or convert data. */
  readonly isFixed: boolean;
  /** The flag of `coterie bucket create`, without its dashes, and the unit of its value. */
  readonly flag: string;
  readonly unit?: string;
  /** For a flag that is repeated: its values. */
  flagValues?(value: NonNullable<Settings[Name]>): readonly string[];
  /** The value that a request asks for, in a bucket of `n` replicas. Zero stands for the default. */
  fromWire(asked: WireBucket[Name], n: number): Settings[Name];
  whyInvalid(asked: WireBucket[Name], n: number): string | undefined;
  whyNotLinearizable?(asked: WireBucket[Name], n: number): string | undefined;
  /** The safer value of two creators, so that neither gets less than it asked for. `mode` is the one that stands. */
  join(a: Settings, b: Settings, mode: Mode): Settings[Name];
}

/**
 * Of two modes the later one stands. `lww` would drop writes, and a bucket with data types shows what was put into it
 * as siblings.
 */
const MODES: readonly Mode[] = ["lww", "siblings", "types"];

const majorityOf = (n: number): number => Math.floor(n / 2) + 1;

function quorum<Name extends "r" | "w" | "rMin" | "wMin">(name: Name, flag: string): Setting<Name> {
  return {
    part: PARTS.numbers,
    isFixed: name.endsWith("Min"),
    flag,
    fromWire: (asked, n) => asked || majorityOf(n),
    whyInvalid: (asked, n) =>
      asked > n ? `${name}=${asked} is above n=${n}: it could never be met` : undefined,
    whyNotLinearizable: (asked, n) =>
      asked === 0 || asked === majorityOf(n)
        ? undefined
        : "a linearizable bucket has no r, w, r_min or w_min of its own: its reads and writes always need a majority",
    join: (a, b) => Math.max(a[name], b[name]),
  };
}

const whyTooMany = (_: number, n: number): string | undefined =>
  n > REPLICAS_MAX
    ? `n=${n} is above ${REPLICAS_MAX}, the most replicas a bucket may have`
    : undefined;

export const SETTINGS: { readonly [Name in SettingName]-?: Setting<Name> } = {
  n: {
    part: PARTS.numbers,
    isFixed: true,
    flag: "n",
    fromWire: (_, n) => n,
    whyInvalid: whyTooMany,
    whyNotLinearizable: whyTooMany,
    join: (a, b) => Math.max(a.n, b.n),
  },
  mode: {
    part: PARTS.mode,
    isFixed: true,
    flag: "mode",
    fromWire: (asked) => modeFromWire(asked)!,
    whyInvalid: (asked) =>
      modeFromWire(asked) === undefined
        ? `bucket mode ${asked} is not known: use siblings, lww or types`
        : undefined,
    join: (a, b) => (MODES.indexOf(a.mode) > MODES.indexOf(b.mode) ? a.mode : b.mode),
  },
  r: quorum("r", "r"),
  w: quorum("w", "w"),
  rMin: quorum("rMin", "r-min"),
  wMin: quorum("wMin", "w-min"),
  ttlMs: {
    part: PARTS.ttl,
    isFixed: false,
    flag: "ttl",
    unit: "ms",
    fromWire: (asked) => asked || undefined,
    whyInvalid: (asked) =>
      Number.isSafeInteger(asked) && asked >= 0 && asked <= TTL_MS_MAX
        ? undefined
        : `ttl_ms=${asked} is not a whole number of milliseconds from 0 to ${TTL_MS_MAX}`,
    whyNotLinearizable: (asked) =>
      asked === 0
        ? undefined
        : "a linearizable bucket has no time to live: let each put say when its value expires",
    join(a, b, mode) {
      // A time to live that was meant for plain values must not end the counters and sets of the other creator.
      if (mode === "types" && (a.mode !== mode || b.mode !== mode)) return undefined;
      return a.ttlMs && b.ttlMs && Math.max(a.ttlMs, b.ttlMs);
    },
  },
  indexes: {
    part: 0,
    isFixed: false,
    flag: "index",
    flagValues: (indexes) => indexes.map(({ name, fields }) => `${name}=${fields.join(",")}`),
    fromWire: (asked) =>
      joinIndexes(asked.map(({ name, fields }) => ({ name, fields, revision: 1 }))),
    whyInvalid: whyInvalidIndexes,
    join: (a, b, mode) => (mode === "types" ? undefined : joinIndexes(a.indexes, b.indexes)),
  },
};

export const SETTING_NAMES = Object.keys(SETTINGS) as readonly SettingName[];

/** Builds settings row by row. One without a value is left out. */
export function eachSetting(
  find: (setting: Setting<SettingName>, name: SettingName) => Settings[SettingName],
): Settings {
  const values = SETTING_NAMES.map((name) => [name, find(SETTINGS[name], name)]);
  return Object.fromEntries(values.filter(([, value]) => value !== undefined));
}

/** The first objection of this kind to the settings that a request asks for. */
export function whyRefused(
  kind: "whyInvalid" | "whyNotLinearizable",
  asked: WireBucket,
  n: number,
): string | undefined {
  const why = (name: SettingName): string | undefined =>
    (SETTINGS[name] as Setting<SettingName>)[kind]?.(asked[name], n);
  return SETTING_NAMES.map(why).find((sentence) => sentence !== undefined);
}

/** The settings in which two definitions conflict. */
export function differences(a: Settings, b: Settings): SettingName[] {
  return SETTING_NAMES.filter((name) => SETTINGS[name].part !== 0 && a[name] !== b[name]);
}

/** The flags with which `coterie bucket create` makes such a bucket. */
export function flagsOf(settings: Partial<Settings>): string {
  const flagsFor = (name: SettingName): readonly string[] => {
    const { flag, unit = "", flagValues }: Setting<SettingName> = SETTINGS[name];
    const value = settings[name];
    const values = value === undefined ? [] : (flagValues?.(value) ?? [value]);
    return values.map((each) => `--${flag} ${each}${unit}`);
  };
  return SETTING_NAMES.flatMap(flagsFor).join(" ");
}
