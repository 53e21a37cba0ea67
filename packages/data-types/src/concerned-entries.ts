import { ByteReader } from "@coterie/core";
import { type Dot, IntervalClock } from "@coterie/vector-clock";
import type { Concern } from "@coterie/versions";
import type { Change, CoveredEntries } from "./change.ts";
import { changeIdsOf } from "./change-ids.ts";
import { placeOf, textStart } from "./entry.ts";
import { isNote } from "./tally.ts";

/** What is known of the entries of one place. */
interface KnownPlace {
  /** Whether a change writes the register, the counter or the flag there. Then it concerns all entries of the place. */
  readonly isWritten: boolean;
  readonly bytes: Uint8Array;
}

/**
 * Tells which entries of a row the changes of some requests concern:
 * - a removal concerns the entries that it names,
 * - an addition to a set concerns the entries of the same element,
 * - other changes concern all entries of the same register, counter or flag.
 */
export class ConcernedEntries implements Concern {
  readonly operations: readonly string[];
  readonly nowMs: number;
  readonly #removed: IntervalClock;
  /** The hashes of the elements that are written. Others may have the same hash, which costs only time. */
  readonly #hashes = new Set<number>();
  /** The places that are written, by their encoded bytes. `true`: all entries there are concerned. */
  readonly #written = new Map<string, boolean>();
  /** The written places by their paths, and the paths of the maps above them. */
  readonly #writtenAt = new Map<string, Set<string>>();
  readonly #writtenBelow = new Set<string>();
  readonly #met = new Map<string, KnownPlace>();
  /** Neighbours mostly have the same place. */
  #last: KnownPlace | undefined;
  #isUnclear = false;

  constructor(
    requests: readonly {
      changes: readonly Change[];
      seen: CoveredEntries;
      operationId: string;
      nowMs?: number;
    }[],
  ) {
    this.nowMs = Math.max(0, ...requests.map(({ nowMs = 0 }) => nowMs));
    const changes = requests.flatMap((each) => each.changes);
    const removals = changes.flatMap((each) => (each.type === "remove" ? [each.removed] : []));
    this.#removed = removals.reduce((all, { context }) => all.join(context), IntervalClock.EMPTY);
    this.operations = [
      ...requests.flatMap((each) => [
        ...changeIdsOf(each.operationId, each.changes),
        ...each.seen.follows,
      ]),
      ...removals.flatMap(({ follows }) => follows),
    ];
    for (const change of changes) {
      if (change.type === "remove") continue;
      const { entry } = change;
      // It stands beside all others.
      if (isNote(entry)) continue;
      const isOneOfMany = placeOf(entry).kind === "set";
      if (isOneOfMany) this.#hashes.add(hashOf(entry, 0, entry.length));
      const place = entry.subarray(0, textStart(entry, 0, entry.length));
      const name = nameOf(place);
      if (this.#written.has(name)) continue;
      this.#written.set(name, !isOneOfMany);
      const path = name.slice(1, -1);
      this.#writtenAt.set(path, (this.#writtenAt.get(path) ?? new Set<string>()).add(name));
      for (const above of pathsAbove(place, name)) this.#writtenBelow.add(above);
    }
  }

  /**
   * Whether the row has entries of another kind where a change writes, above it or below it. Then only the whole row
   * shows what readers see there. To be asked when all entries were met.
   */
  get isUnclear(): boolean {
    return this.#isUnclear;
  }

  concerns(dot: Dot, encoded: Uint8Array, from: number, to: number): boolean {
    return (
      this.#placeAt(encoded, from, to).isWritten ||
      (this.#hashes.size > 0 && this.#hashes.has(hashOf(encoded, from, to))) ||
      this.#removed.contains(dot)
    );
  }

  #placeAt(encoded: Uint8Array, from: number, to: number): KnownPlace {
    const end = textStart(encoded, from, to);
    if (this.#last !== undefined && standsAt(this.#last.bytes, encoded, from, end))
      return this.#last;
    const bytes = encoded.subarray(from, end);
    const name = nameOf(bytes);
    this.#last = this.#met.get(name);
    if (this.#last === undefined) {
      this.#last = { isWritten: this.#written.get(name) ?? false, bytes };
      this.#met.set(name, this.#last);
      this.#isUnclear ||= this.#isInTheWay(bytes, name);
    }
    return this.#last;
  }

  /** Whether another place is written at the path of this one, below it or above it. */
  #isInTheWay(place: Uint8Array, name: string): boolean {
    const path = name.slice(1, -1);
    const here = this.#writtenAt.get(path);
    return (
      (here !== undefined && (here.size > 1 || !here.has(name))) ||
      this.#writtenBelow.has(path) ||
      pathsAbove(place, name).some((above) => this.#writtenAt.has(above))
    );
  }
}

/** The encoded paths of the maps that contain a place. `name` is `nameOf(place)`. */
function pathsAbove(place: Uint8Array, name: string): string[] {
  const reader = new ByteReader(place);
  const paths: string[] = [];
  for (reader.skip(1); reader.remaining > 1; reader.skip(reader.varint()))
    paths.push(name.slice(1, reader.offset));
  return paths;
}

function standsAt(place: Uint8Array, encoded: Uint8Array, from: number, to: number): boolean {
  if (place.length !== to - from) return false;
  for (let i = 0; i < place.length; i++) if (place[i] !== encoded[from + i]) return false;
  return true;
}

function nameOf(place: Uint8Array): string {
  return String.fromCharCode(...place);
}

/** FNV-1a of all bytes, because elements such as mail addresses have the same end, and others the same beginning. */
function hashOf(encoded: Uint8Array, from: number, to: number): number {
  let hash = 0x811c9dc5 | 0;
  for (let at = from; at < to; at++) hash = Math.imul(hash ^ encoded[at]!, 0x01000193);
  return hash;
}
