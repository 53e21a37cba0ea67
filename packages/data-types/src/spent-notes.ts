// What a removal has noted of a counter matters only while the noted series has a tally ("Notes" in
// docs/internals/data-types.md).
import type { Version, VersionSet } from "@coterie/versions";
import { isOfUndo } from "@coterie/versions";
import { decodeEntry, type Path, placeOf } from "./entry.ts";
import { countOf, type Tally } from "./tally.ts";

/** A tally in a row, or in one of its notes. */
export interface FoundTally {
  readonly version: Version;
  readonly path: Path;
  readonly tally: Tally;
  readonly isNoted: boolean;
  /** The same for all tallies of one series in one counter. */
  readonly name: string;
}

/** The tallies of these versions and of their twins. */
export function talliesIn(versions: readonly Version[]): FoundTally[] {
  const found: FoundTally[] = [];
  for (const version of versions) {
    for (const { tombstone, encoding, value } of [version, ...(version.twins ?? [])]) {
      const place = tombstone || encoding !== "entry" ? undefined : placeOf(value);
      if (place?.kind !== "counter") continue;
      const { path, text } = decodeEntry(value);
      const count = countOf(text);
      const isNoted = count.type === "noted";
      for (const tally of isNoted ? count.tallies : [count.tally])
        found.push({ version, path, tally, isNoted, name: tally.series + place.encodedPath });
    }
  }
  return found;
}

/**
 * The notes that say nothing of any tally of the row, or only what a later note says too. While a counter has a
 * correction of an undo, it keeps all its notes, because later undos find the corrections through them.
 */
export function spentNotes({ siblings }: VersionSet): Version[] {
  const found = talliesIn(siblings);
  const notes = found.filter(({ isNoted }) => isNoted);
  if (notes.length === 0) return [];
  const highestNoted = new Map(found.flatMap(({ name, isNoted }) => (isNoted ? [] : [[name, 0]])));
  for (const { name, tally } of notes) {
    if (tally.number > (highestNoted.get(name) ?? tally.number))
      highestNoted.set(name, tally.number);
  }
  const spent = new Set(notes.map(({ version }) => version));
  const corrections = found.filter(({ isNoted, version }) => !isNoted && isOfUndo(version));
  const corrected = new Set(corrections.map(({ version }) => placeOf(version.value).encodedPath));
  for (const { version, name, tally } of notes) {
    const isCorrected = corrected.size > 0 && corrected.has(placeOf(version.value).encodedPath);
    if (isCorrected || highestNoted.get(name) === tally.number) spent.delete(version);
  }
  return [...spent];
}

/**
 * Of the entries that a removal has found, the notes that name a series without a tally. The removal leaves them in the
 * row. In its own note, such a series would never get old enough to be dropped.
 */
export function notesToLeave(versions: readonly Version[]): ReadonlySet<Version> {
  const found = talliesIn(versions);
  const counting = new Set(found.flatMap(({ name, isNoted }) => (isNoted ? [] : name)));
  return new Set(found.flatMap(({ name, version }) => (counting.has(name) ? [] : version)));
}
