import type { Bucket } from "@coterie/quorum";
import type { Bucket as WireBucket } from "@coterie/wire";
import { modeFromWire, whyInvalidBucketName } from "../../local/wire/bucket.ts";
import {
  differences,
  eachSetting,
  PARTS,
  REPLICAS_DEFAULT,
  REPLICAS_MAX,
  SETTINGS,
  type Settings,
  whyRefused,
} from "./bucket-settings.ts";
import { indexFromWire, joinIndexes } from "./index-definitions.ts";

/** A bucket as the catalog has it. */
export interface Definition extends Bucket, Settings {
  /** The sum of the `PARTS` that nobody chose. Only releases up to 0.9.0 have created buckets with such parts. */
  readonly unchosen?: number;
  /** The generation before this one was dropped, and this one has no bucket yet. The settings mean nothing. */
  readonly dropped?: true;
  /** How often the settings of this generation were changed. Undefined: never. */
  readonly revision?: number;
}

const EVERY_PART = Object.values(PARTS).reduce((all, part) => all | part);

/** The defaults: a majority of N for R and W, and siblings are kept. */
export function defaultBucket(name: string, n = REPLICAS_DEFAULT): Definition {
  const majority = Math.floor(n / 2) + 1;
  const numbers = { n, r: majority, w: majority, rMin: majority, wMin: majority };
  return { name, ...numbers, mode: "siblings", unchosen: EVERY_PART };
}

/** The entry of a name whose bucket was dropped. `generation` is the one after the drop. */
export function markOfDrop(name: string, generation: number): Definition {
  return { ...defaultBucket(name), generation, dropped: true };
}

/** Replaces zeros by the defaults and checks the rest. A string is the sentence that refuses the definition. */
export function definitionFromWire(
  asked: WireBucket,
  replicas = REPLICAS_DEFAULT,
): Definition | string {
  const n = asked.n || replicas;
  const why = whyInvalidBucketName(asked.name) ?? whyRefused("whyInvalid", asked, n);
  if (why !== undefined) return why;
  if (asked.home !== undefined)
    return `only a linearizable bucket has a home: every region has copies of a bucket of mode ${modeFromWire(asked.mode)}`;
  const settings = eachSetting(({ fromWire }, name) => fromWire(asked[name], n));
  return { name: asked.name, ...settings, ...unchosenOf(asked.unchosen) };
}

function unchosenOf(parts: number): Pick<Definition, "unchosen"> {
  const unchosen = parts & EVERY_PART;
  return unchosen === 0 ? {} : { unchosen };
}

/** Reads a definition that is in force. A string says why it cannot be read. */
export function knownDefinition(wire: WireBucket): Definition | string {
  const settings = definitionFromWire(wire);
  if (typeof settings === "string") return settings;
  const { generation, dropped, revision, rLowest, wLowest } = wire;
  const indexes = joinIndexes([...wire.indexes, ...wire.droppedIndexes].map(indexFromWire));
  return {
    ...inGeneration(settings, generation),
    ...(indexes && { indexes }),
    ...(dropped && { dropped }),
    ...(revision > 0 && { revision, rLowest, wLowest }),
  };
}

/** Leaves out definitions of newer versions that this one does not understand. */
export function definitionsFromWire(wire: readonly WireBucket[]): Definition[] {
  return wire.map(knownDefinition).filter((definition) => typeof definition !== "string");
}

export function sameDefinition(a: Bucket, b: Bucket): boolean {
  return differences(a, b).length === 0;
}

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
 * mark of the drop. Then the higher revision wins, but for the indexes, which have revisions of their own.
 */
export function joinDefinitions(a: Definition, b: Definition): Definition {
  const order = compareAges(a, b);
  const later = order < 0 ? b : a;
  if (later.dropped || compareGenerations(a, b) !== 0) return later;
  const joined = inGeneration(joinSettings(a, b), later.generation);
  if (later.revision === undefined) return joined;
  return {
    ...(order === 0 ? joined : later),
    ...(joined.indexes && { indexes: joined.indexes }),
    revision: later.revision,
    rLowest: Math.min(a.rLowest ?? REPLICAS_MAX, b.rLowest ?? REPLICAS_MAX),
    wLowest: Math.min(a.wLowest ?? REPLICAS_MAX, b.wLowest ?? REPLICAS_MAX),
  };
}

/**
 * Joins two definitions of one bucket: two changes at the same time, or what two nodes up to release 0.9.0 have created
 * independently. A part that only one of them chose is taken from that one. In the other parts each field takes the
 * safer value: more replicas, higher quorums, the longer life, and the mode that loses least. This is a semilattice, so
 * all nodes come to the same definition in any order. If R + W > N in both, it holds in the result.
 */
function joinSettings(a: Definition, b: Definition): Definition {
  const joinedMode = SETTINGS.mode.join(...heard(a, b, PARTS.mode), a.mode);
  return {
    name: a.name,
    ...eachSetting(({ join, part }) => join(...heard(a, b, part), joinedMode)),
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
