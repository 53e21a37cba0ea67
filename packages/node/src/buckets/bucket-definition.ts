import type { Bucket } from "@coterie/quorum";
import type { Mode } from "@coterie/versions";
import { BucketMode, type Bucket as WireBucket } from "@coterie/wire";
import { modeFromWire, whyInvalidBucketName } from "../wire/bucket.ts";

/** A bucket, and the parts of its definition that nobody chose. */
export interface Definition extends Bucket {
  /**
   * The sum of the `PARTS` that nobody chose. Undefined: somebody chose all parts, or the definition comes from a
   * version without this field.
   */
  readonly unchosen?: number;
  /** The generation before this one was dropped, and this one has no bucket yet. The settings mean nothing. */
  readonly dropped?: true;
  /** How often the settings of this generation were changed. Undefined: never. */
  readonly revision?: number;
}

/** Parts that are chosen as a whole. R and W belong to an N: if they were mixed, quorums might not intersect. */
const PARTS = { numbers: 1, mode: 2, ttl: 4 };
const EVERY_PART = PARTS.numbers | PARTS.mode | PARTS.ttl;

/** More replicas than this slow down every write and add little safety. */
export const REPLICAS_MAX = 9;

/** A hundred years. */
export const TTL_MS_MAX = 3_155_760_000_000;

/** N of a bucket that names none. */
export const REPLICAS_DEFAULT = 3;

/** The defaults: a majority of N for R and W, and siblings are kept. */
export function defaultBucket(name: string, n = REPLICAS_DEFAULT): Definition {
  const majority = Math.floor(n / 2) + 1;
  const numbers = { n, r: majority, w: majority, rMin: majority, wMin: majority };
  return { name, ...numbers, mode: "siblings", unchosen: EVERY_PART };
}

/**
 * The parts that a client's request leaves to the defaults. An operator sees the whole definition, and so chooses all
 * parts.
 */
export function partsLeftOut({ n, r, w, rMin, wMin, mode, ttlMs }: WireBucket): number {
  return (
    (n + r + w + rMin + wMin === 0 ? PARTS.numbers : 0) |
    (mode === BucketMode.UNSPECIFIED ? PARTS.mode : 0) |
    (ttlMs === 0 ? PARTS.ttl : 0)
  );
}

/** Replaces zeros by the defaults and checks the rest. A string is the sentence that refuses the definition. */
export function definitionFromWire(
  asked: WireBucket,
  replicas = REPLICAS_DEFAULT,
): Definition | string {
  const badName = whyInvalidBucketName(asked.name);
  if (badName !== undefined) return badName;
  const mode = modeFromWire(asked.mode);
  if (mode === undefined)
    return `bucket mode ${asked.mode} is not known: use siblings, lww or types`;
  if (asked.home !== undefined)
    return `only a linearizable bucket has a home: every region has copies of a bucket of mode ${mode}`;
  const n = asked.n === 0 ? replicas : asked.n;
  if (n > REPLICAS_MAX)
    return `n=${n} is above ${REPLICAS_MAX}, the most replicas a bucket may have`;
  const majority = Math.floor(n / 2) + 1;
  const numbers = {
    r: asked.r === 0 ? majority : asked.r,
    w: asked.w === 0 ? majority : asked.w,
    rMin: asked.rMin === 0 ? majority : asked.rMin,
    wMin: asked.wMin === 0 ? majority : asked.wMin,
  };
  for (const [name, value] of Object.entries(numbers)) {
    if (value > n) return `${name}=${value} is above n=${n}: it could never be met`;
  }
  const { ttlMs } = asked;
  if (!(Number.isSafeInteger(ttlMs) && ttlMs >= 0 && ttlMs <= TTL_MS_MAX)) {
    return `ttl_ms=${ttlMs} is not a whole number of milliseconds from 0 to ${TTL_MS_MAX}`;
  }
  const ttl = ttlMs === 0 ? {} : { ttlMs };
  return { name: asked.name, n, ...numbers, mode, ...ttl, ...unchosenOf(asked.unchosen) };
}

/**
 * Of two modes the later one stands. `lww` would drop writes, and a bucket with data types shows what was put into it
 * as siblings.
 */
const MODES: readonly Mode[] = ["lww", "siblings", "types"];

function unchosenOf(parts: number): Pick<Definition, "unchosen"> {
  const unchosen = parts & EVERY_PART;
  return unchosen === 0 ? {} : { unchosen };
}

/** Reads a definition that is in force. A string says why it cannot be read. */
export function knownDefinition(wire: WireBucket): Definition | string {
  const settings = definitionFromWire(wire);
  if (typeof settings === "string") return settings;
  const { generation, dropped, revision, rLowest, wLowest } = wire;
  return {
    ...inGeneration(settings, generation),
    ...(dropped && { dropped }),
    ...(revision > 0 && { revision, rLowest, wLowest }),
  };
}

/** Leaves out definitions of newer versions that this one does not understand. */
export function definitionsFromWire(wire: readonly WireBucket[]): Definition[] {
  return wire.map(knownDefinition).filter((definition) => typeof definition !== "string");
}

export function sameDefinition(a: Bucket, b: Bucket): boolean {
  return FIELDS.every((field) => a[field] === b[field]);
}

/** The fields that can differ between two definitions of one name. */
export const FIELDS = ["n", "mode", "r", "w", "rMin", "wMin", "ttlMs"] as const;

export function inGeneration<T extends object>(bucket: T, generation = 0): T {
  return generation === 0 ? bucket : { ...bucket, generation };
}

/** Positive if `a` comes from a later drop, creation or change than `b`. 0 if neither follows from the other. */
export function compareAges(a: Definition, b: Definition): number {
  return compareGenerations(a, b) || (a.revision ?? 0) - (b.revision ?? 0);
}

function compareGenerations(a: Definition, b: Definition): number {
  return (a.generation ?? 0) - (b.generation ?? 0) || (b.dropped ? 1 : 0) - (a.dropped ? 1 : 0);
}

/**
 * Joins what two nodes know of one name. The higher generation wins as a whole, and within it a bucket wins over the
 * mark of the drop. Then the higher revision wins.
 */
export function joinDefinitions(a: Definition, b: Definition): Definition {
  const order = compareAges(a, b);
  const later = order < 0 ? b : a;
  if (later.dropped || compareGenerations(a, b) !== 0) return later;
  const joined = inGeneration(joinSettings(a, b), later.generation);
  if (later.revision === undefined) return joined;
  return {
    ...(order === 0 ? joined : later),
    revision: later.revision,
    rLowest: Math.min(a.rLowest ?? REPLICAS_MAX, b.rLowest ?? REPLICAS_MAX),
    wLowest: Math.min(a.wLowest ?? REPLICAS_MAX, b.wLowest ?? REPLICAS_MAX),
  };
}

/**
 * Joins two definitions of one bucket, which two nodes created before they heard of one another. A part that only one
 * of them chose is taken from that one. In the other parts each field takes the safer value, so that neither creator
 * gets less than it asked for: more replicas, higher quorums, the longer life, and the mode that loses least. This is a
 * semilattice, so all nodes come to the same definition in any order. If R + W > N in both, it holds in the result.
 */
function joinSettings(a: Definition, b: Definition): Definition {
  const [numbersA, numbersB] = heard(a, b, PARTS.numbers);
  const [{ mode }, { mode: modeB }] = heard(a, b, PARTS.mode);
  const [{ ttlMs }, { ttlMs: ttlMsB }] = heard(a, b, PARTS.ttl);
  const highest = (field: "n" | "r" | "w" | "rMin" | "wMin"): number =>
    Math.max(numbersA[field], numbersB[field]);
  const joined = MODES.indexOf(mode) > MODES.indexOf(modeB) ? mode : modeB;
  // A time to live that was meant for plain values must not end the counters and sets of the other creator.
  const isForeign =
    joined === "types" && heard(a, b, PARTS.ttl).some((each) => each.mode !== joined);
  const isForEver = ttlMs === undefined || ttlMsB === undefined || isForeign;
  return {
    name: a.name,
    n: highest("n"),
    r: highest("r"),
    w: highest("w"),
    rMin: highest("rMin"),
    wMin: highest("wMin"),
    mode: joined,
    ...(isForEver ? {} : { ttlMs: Math.max(ttlMs, ttlMsB) }),
    ...unchosenOf((a.unchosen ?? 0) & (b.unchosen ?? 0)),
  };
}

/** Returns the definitions that count for a part. If only one of them chose it, that one is returned twice. */
function heard(a: Definition, b: Definition, part: number): readonly [Definition, Definition] {
  const isOpenInA = ((a.unchosen ?? 0) & part) !== 0;
  const isOpenInB = ((b.unchosen ?? 0) & part) !== 0;
  if (isOpenInA === isOpenInB) return [a, b];
  return isOpenInA ? [b, b] : [a, a];
}
