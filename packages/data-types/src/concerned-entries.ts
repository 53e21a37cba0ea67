import type { Dot, IntervalClock } from "@coterie/vector-clock";
import type { Concern } from "@coterie/versions";
import type { ChangesRequest } from "./apply-changes.ts";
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
 * Tells which entries of a row the changes of a request concern:
 * - a removal concerns the entries that it names,
 * - an addition to a set concerns the entries of the same element,
 * - other changes concern all entries of the same register, counter or flag.
 */
export class ConcernedEntries implements Concern {
  readonly operations: readonly string[];
  readonly #removed: readonly IntervalClock[];
  /** The tails of the elements that are written. Others may have the same tail, which costs only time. */
  readonly #tails = new Set<number>();
  /** The places that are written, by their encoded bytes. `true`: all entries there are concerned. */
  readonly #written = new Map<string, boolean>();
  readonly #met = new Map<string, KnownPlace>();
  /** Neighbours mostly have the same place. */
  #last: KnownPlace | undefined;
  #isUnclear = false;

  constructor({
    changes,
    seen,
    operationId,
  }: Pick<ChangesRequest, "changes" | "seen" | "operationId">) {
    const removals = changes.flatMap((each) => (each.type === "remove" ? [each.removed] : []));
    this.#removed = removals.map(({ context }) => context);
    this.operations = [
      ...changeIdsOf(operationId, changes),
      ...seen.follows,
      ...removals.flatMap(({ follows }) => follows),
    ];
    for (const change of changes) {
      if (change.type === "remove") continue;
      const { entry } = change;
      // It stands beside all others.
      if (isNote(entry)) continue;
      const isOneOfMany = placeOf(entry).kind === "set";
      if (isOneOfMany) this.#tails.add(tailOf(entry, 0, entry.length));
      this.#written.set(nameOf(entry.subarray(0, textStart(entry, 0, entry.length))), !isOneOfMany);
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
    if (this.#placeAt(encoded, from, to).isWritten || this.#tails.has(tailOf(encoded, from, to)))
      return true;
    return this.#removed.length > 0 && this.#removed.some((context) => context.contains(dot));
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
      this.#isUnclear ||= [...this.#written.keys()].some((other) => areInTheWay(name, other));
    }
    return this.#last;
  }
}

/** Whether two places are different, and one is at the path of the other or above it. */
function areInTheWay(one: string, other: string): boolean {
  const [a, b] = [one.slice(1, -1), other.slice(1, -1)];
  return one !== other && (a.startsWith(b) || b.startsWith(a));
}

function standsAt(place: Uint8Array, encoded: Uint8Array, from: number, to: number): boolean {
  if (place.length !== to - from) return false;
  for (let i = 0; i < place.length; i++) if (place[i] !== encoded[from + i]) return false;
  return true;
}

function nameOf(place: Uint8Array): string {
  return String.fromCharCode(...place);
}

/** A number made of the length and the last bytes. Equal entries have equal ones, and others nearly always differ. */
function tailOf(encoded: Uint8Array, from: number, to: number): number {
  let tail = to - from;
  for (let at = Math.max(from, to - TAIL_BYTES); at < to; at++)
    tail = (Math.imul(tail, 31) + encoded[at]!) | 0;
  return tail;
}

const TAIL_BYTES = 8;
