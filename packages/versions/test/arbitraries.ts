import { type ActorId, type Dot, IntervalClock } from "@coterie/vector-clock";
import * as fc from "fast-check";
import type { HlcTimestamp } from "../src/hlc-timestamp.ts";
import { withTwinsJoined } from "../src/merge.ts";
import type { Encoding, Version, VersionSet } from "../src/version.ts";

export const ACTORS: readonly ActorId[] = [
  "0000000000000000",
  "00000000ffffffff",
  "a1b2c3d4e5f60718",
];

const dot: fc.Arbitrary<Dot> = fc.record({
  actor: fc.constantFrom(...ACTORS),
  counter: fc.integer({ min: 1, max: 9 }),
});

export const clock: fc.Arbitrary<IntervalClock> = fc
  .array(dot, { maxLength: 12 })
  .map((list) => clockOf(list));

/**
 * A random set that a replica may hold for one key. A dot always stands for the same version. There are few operations
 * for many dots, so that most sets have twins.
 */
export const versionSet: fc.Arbitrary<VersionSet> = fc
  .record({ gone: fc.array(dot, { maxLength: 8 }), present: fc.array(dot, { maxLength: 6 }) })
  .map(({ gone, present }) => setOf(present, clockOf([...gone, ...present])));

/** A random set that a replica may hold for one key if the last write wins. */
export const lastWriteSet: fc.Arbitrary<VersionSet> = fc
  .record({ gone: fc.array(dot, { maxLength: 8 }), present: fc.option(dot, { nil: undefined }) })
  .map(({ gone, present }) => {
    const list = present === undefined ? [] : [present];
    return setOf(list, clockOf([...gone, ...list]));
  });

export function clockOf(list: readonly Dot[]): IntervalClock {
  return list.reduce((grown, next) => grown.add(next), IntervalClock.EMPTY);
}

/** The version that a dot stands for. All its other properties follow from the dot. */
export function versionOf({ actor, counter }: Dot, over: Partial<Version> = {}): Version {
  const mixed = (ACTORS.indexOf(actor) + 1) * 7 + counter * 5;
  const tombstone = mixed % 5 === 0;
  return {
    dot: { actor, counter },
    timestamp: { wallMs: 1_000 + (mixed % 4), logical: mixed % 3 },
    operationId: operation(mixed % 6),
    tombstone,
    encoding: (["bytes", "utf8", "json", "entry"] satisfies Encoding[])[mixed % 4]!,
    expiresAtMs: mixed % 4 === 0 ? 2_000 + mixed : undefined,
    value: tombstone ? new Uint8Array(0) : new Uint8Array(mixed % 7).fill(mixed),
    ...(mixed % 3 === 0 ? { repeated: true } : {}),
    ...(mixed % 7 === 0 ? { writtenAtMs: 500 + mixed } : {}),
    ...over,
  };
}

export function operation(number: number): string {
  return number.toString(16).padStart(32, "0");
}

export function timestampAt(wallMs: number, logical = 0): HlcTimestamp {
  return { wallMs, logical };
}

/** The collapsed set of the versions of these dots. `context` must cover them. */
export function setOf(present: readonly Dot[], context: IntervalClock): VersionSet {
  const byName = new Map(present.map((one) => [nameOf(one), one]));
  const flat = [...byName.values()]
    .sort((a, b) => (a.actor === b.actor ? a.counter - b.counter : a.actor < b.actor ? -1 : 1))
    .map((one) => versionOf(one));
  return withTwinsJoined({ context, siblings: flat });
}

export function nameOf({ actor, counter }: Dot): string {
  return `${actor}:${counter}`;
}
