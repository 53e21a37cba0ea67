import { type Dot, IntervalClock } from "@coterie/vector-clock";
import type { Version, VersionSet } from "@coterie/versions";
import { encodeEntry, entryOf } from "./entry.ts";
import { type Count, countOf, countText, type Tally } from "./tally.ts";

export interface RenewalPorts {
  /** Returns a dot that no version has, higher than the one before. */
  readonly nextDot: () => Dot;
  /** Draws 32 hexadecimal digits. */
  readonly drawId: () => string;
}

/**
 * Makes the versions of a backup new writes, for a key that was deleted since. The nodes remember what a delete has
 * taken: dots, operations, and how far the series of each counter had come. So they would drop the old entries again,
 * and all three get new names here.
 */
export function renewed({ siblings }: VersionSet, { nextDot, drawId }: RenewalPorts): VersionSet {
  const names = new Map<string, string>();
  const renamed = ({ series, ...count }: Tally): Tally => {
    const name = names.get(series) ?? drawId().slice(0, 16);
    names.set(series, name);
    return { ...count, series: name };
  };
  const entries = siblings
    .filter(({ tombstone }) => !tombstone)
    .map(({ timestamp, encoding, expiresAtMs, value, ...old }): Version => {
      const entry = entryOf({ encoding, value });
      const isCounter = entry.kind === "counter";
      return {
        dot: nextDot(),
        timestamp,
        operationId: drawId(),
        tombstone: old.tombstone,
        encoding,
        expiresAtMs,
        value: isCounter
          ? encodeEntry({ ...entry, text: countText(renamedIn(countOf(entry.text), renamed)) })
          : value,
      };
    });
  const context = IntervalClock.of(entries.map(({ dot }) => dot));
  return { context, siblings: entries };
}

function renamedIn(count: Count, renamed: (tally: Tally) => Tally): Count {
  return count.type === "tally"
    ? { type: "tally", tally: renamed(count.tally) }
    : { type: "noted", tallies: count.tallies.map(renamed) };
}
