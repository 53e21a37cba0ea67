import { compareBytes, type RowKey, toHex } from "@coterie/core";
import {
  cutTerm,
  PAGE_BYTES_MAX,
  sharedLength,
  successor,
  type TermRange,
} from "@coterie/shard-engine";
import type { IndexMatch } from "@coterie/wire";
import { type Failure, isFailure } from "../../local/wire/failure.ts";
import { orderOf } from "../../local/wire/index-entries.ts";
import type { NamedRow, SteppedRows } from "./page-reader.ts";
import { fingerprintOf, type QueryCursor } from "./query-cursor.ts";

/** A key as the replicas have it. */
export interface ReadKey {
  readonly match: IndexMatch;
  /** For each sibling that matches, its first whole term in the order of the query. */
  readonly terms: readonly Uint8Array[];
  readonly bytes: number;
}

export interface PageRequest {
  /** The positions of the whole query. */
  readonly range: TermRange;
  readonly reverse: boolean;
  readonly limit: number;
  readonly cursor: QueryCursor | undefined;
  /** The size of a key of the previous page. 0: not known. */
  readonly keyBytes: number;
  /** The page should end now, so that it reaches the caller in time. */
  isLate(): boolean;
  readRows(range: TermRange, wanted: number): Promise<SteppedRows | Failure>;
  readKey(row: NamedRow): Promise<ReadKey | Failure>;
}

export interface Page {
  readonly matches: IndexMatch[];
  /** Undefined: the query ends here. */
  readonly next: QueryCursor | undefined;
}

/** A key that matches, with the positions of its siblings that are not behind the cursor. The first is its place. */
interface Found {
  readonly rowKey: RowKey;
  readonly key: ReadKey;
  readonly positions: readonly Uint8Array[];
}

/** The work of a page, if most entries are stale, or belong to keys that it has already. */
const STEPS_MAX = 16;
const KEYS_MAX = 2_000;
const READ_BYTES_MAX = 8 * PAGE_BYTES_MAX;
/** Keys that are read at a time. The first ones show how large they are. */
const WAVE_KEYS = { first: 8, max: 64 };
/** Keeps a cursor small enough for a URL. A key that it has forgotten can come a second time. */
const RETURNED_MAX = 256;
/** For the same reason, a longer edge keeps only the bytes that tell the positions on its two sides apart. */
const LONG_EDGE_BYTES = 512;

/**
 * Makes one page of a query. Entries only say which keys to look at. Its values decide whether a key is returned,
 * and where. The rules:
 *
 * 1. A page covers positions only up to the last one that it has handled. A short page is not the end.
 * 2. A value has one place: that of its first term in the range of the whole query. Its other entries are passed over.
 * 3. A key with siblings has the place of the first one that is not behind the cursor. The earlier pages may not have
 *    seen the others, so only the cursor can tell that the key was returned.
 * 4. A page has each key that it has read and whose place it covers, even if it has met no entry at that place.
 */
export class QueryPage {
  /** The keys that were read, and their bytes. */
  readonly cost = { keys: 0, bytes: 0 };
  readonly #request: PageRequest;
  readonly #order: ReturnType<typeof orderOf>;
  readonly #returned: ReadonlySet<number>;
  /** By row. Undefined: the key needs no further look. */
  readonly #read = new Map<string, Found | Failure | undefined>();
  /** The keys whose place the page has reached. */
  readonly #found: Found[] = [];
  #foundBytes = 0;
  #handled: Uint8Array | undefined;

  constructor(request: PageRequest) {
    this.#request = request;
    this.#order = orderOf(request.reverse);
    this.#returned = new Set(request.cursor?.returned);
  }

  /** A failure after the first key only ends the page early. The next page then meets it. */
  async fill(): Promise<Page | Failure> {
    const { limit, cursor, readRows } = this.#request;
    let edge = cursor?.edge;
    for (let steps = 1, wanted = limit; ; steps++, wanted = Math.min(2 * wanted, KEYS_MAX)) {
      const entries = await readRows(this.#rangeFrom(edge), wanted);
      if (isFailure(entries)) return this.#handled ? this.#page(false) : entries;
      const { rows, bound } = entries;
      const names = rows.map(({ rowKey }) => toHex(rowKey));
      for (const [at, { position }] of rows.entries()) {
        const name = names[at]!;
        if (this.#isFull() || (!this.#read.has(name) && this.#isSpent()))
          return this.#page(false, position);
        if (!this.#read.has(name)) await this.#readWave(rows.slice(at), names.slice(at));
        const read = this.#read.get(name);
        if (read !== undefined && isFailure(read))
          return this.#handled ? this.#page(false, position) : read;
        if (read !== undefined && this.#order(read.positions[0]!, position) <= 0) {
          this.#found.push(read);
          this.#foundBytes += read.key.bytes;
          this.#read.set(name, undefined);
        }
        this.#handled = position;
      }
      if (bound === undefined) return this.#page(true);
      this.#handled = bound;
      // A long edge needs the position after it.
      const mayEnd = this.#isFull() && !this.#isLong(bound);
      if (mayEnd || steps === STEPS_MAX || this.#isLate()) return this.#page(false);
      edge = this.#edgeAfter(bound);
    }
  }

  #isFull(): boolean {
    return this.#found.length >= this.#request.limit || this.#foundBytes >= PAGE_BYTES_MAX;
  }

  #isSpent(): boolean {
    const { keys, bytes } = this.cost;
    return keys >= KEYS_MAX || bytes >= READ_BYTES_MAX || this.#isLate();
  }

  /** A page does not hurry until it has got somewhere. */
  #isLate(): boolean {
    return this.#handled !== undefined && this.#request.isLate();
  }

  /** Reads the next keys that are not read yet: as many as may still be needed, and as fit. */
  async #readWave(rows: readonly NamedRow[], names: readonly string[]): Promise<void> {
    const { limit, keyBytes, readKey } = this.#request;
    const { cost } = this;
    const meanBytes = cost.keys === 0 ? keyBytes : cost.bytes / cost.keys;
    const fitting = meanBytes === 0 ? WAVE_KEYS.first : Math.ceil(PAGE_BYTES_MAX / meanBytes);
    const needed = Math.max(limit - this.#found.length, cost.keys - this.#found.length, 1);
    const count = Math.min(needed, fitting, WAVE_KEYS.max);
    const reads: Promise<void>[] = [];
    for (let at = 0; at < rows.length && reads.length < count; at++) {
      const [name, rowKey] = [names[at]!, rows[at]!.rowKey];
      if (this.#read.has(name)) continue;
      this.#read.set(name, undefined);
      if (this.#returned.size > 0 && this.#returned.has(fingerprintOf(rowKey))) continue;
      const note = (key: ReadKey | Failure): void => {
        cost.keys++;
        if (!isFailure(key)) cost.bytes += key.bytes;
        this.#read.set(name, isFailure(key) ? key : this.#placed(rowKey, key));
      };
      reads.push(readKey(rows[at]!).then(note));
    }
    await Promise.all(reads);
  }

  /** Undefined if the key has no place in what is left of the query. */
  #placed(rowKey: RowKey, key: ReadKey): Found | undefined {
    const { edge, cutEdge } = this.#request.cursor ?? {};
    const positions = key.terms
      .filter((term) => !cutEdge || this.#isAhead(positionOf(cutTerm(term), rowKey), cutEdge))
      .sort(this.#order)
      .map((term) => positionOf(term, rowKey))
      .filter((position) => edge === undefined || this.#isAhead(position, edge));
    return positions.length === 0 ? undefined : { rowKey, key, positions };
  }

  /** `following` is the first position that the page has not handled, if that is known. */
  #page(isAtEnd: boolean, following?: Uint8Array): Page {
    const { limit, cursor } = this.#request;
    const order = this.#order;
    const byPlace = (a: Found, b: Found): number => order(a.positions[0]!, b.positions[0]!);
    const last = isAtEnd ? undefined : this.#handled;
    const moved = [...this.#read.values()].filter(
      (read): read is Found => read !== undefined && !isFailure(read),
    );
    const all = [...this.#found, ...moved];
    const covered = all.filter(({ positions }) => !last || order(positions[0]!, last) <= 0);
    covered.sort(byPlace);
    let bytes = 0;
    const taken = covered.filter(({ key }, i) => {
      bytes += key.bytes;
      return i === 0 || (i < limit && bytes <= 2 * PAGE_BYTES_MAX);
    });
    const matches = taken.map(({ key }) => key.match);
    const waiting = covered[taken.length];
    const left = moved.map(({ positions }) => positions[0]!);
    const [next] = following
      ? [following, ...left.filter((each) => order(each, last!) > 0)].sort(order)
      : [];
    const edge = waiting
      ? (this.#shortEdge(taken.at(-1)!.positions[0]!, waiting.positions[0]) ??
        this.#edgeBefore(waiting.positions[0]!))
      : last && (this.#shortEdge(last, next) ?? this.#edgeAfter(last));
    if (edge === undefined) return { matches, next: undefined };
    const again = taken.filter(({ positions }) => this.#isAhead(positions.at(-1)!, edge));
    const returned = [
      ...(cursor?.returned ?? []),
      ...again.map(({ rowKey }) => fingerprintOf(rowKey)),
    ];
    return {
      matches,
      next: { edge, returned: returned.slice(-RETURNED_MAX), cutEdge: cursor?.cutEdge },
    };
  }

  #rangeFrom(edge: Uint8Array | undefined): TermRange {
    const { range, reverse } = this.#request;
    if (edge === undefined) return range;
    // The edge of a cursor that comes from the first format can lie before the range.
    if (this.#order(edge, reverse ? range.to : range.from) < 0) return range;
    return reverse ? { from: range.from, to: edge } : { from: edge, to: range.to };
  }

  #isLong(position: Uint8Array): boolean {
    const { range } = this.#request;
    return position.length - sharedLength(position, range.from) > LONG_EDGE_BYTES;
  }

  /** The shortest edge between two positions that follow each other, if one of them is long. */
  #shortEdge(last: Uint8Array, next: Uint8Array | undefined): Uint8Array | undefined {
    if (next === undefined || !(this.#isLong(last) || this.#isLong(next))) return undefined;
    return (this.#request.reverse ? last : next).subarray(0, sharedLength(last, next) + 1);
  }

  #isAhead(position: Uint8Array, edge: Uint8Array): boolean {
    return compareBytes(position, edge) < 0 === this.#request.reverse;
  }

  #edgeBefore(position: Uint8Array): Uint8Array {
    return this.#request.reverse ? successor(position) : position;
  }

  #edgeAfter(position: Uint8Array): Uint8Array {
    return this.#request.reverse ? position : successor(position);
  }
}

function positionOf(term: Uint8Array, rowKey: RowKey): Uint8Array {
  const position = new Uint8Array(term.length + 1 + rowKey.length);
  position.set(term);
  position.set(rowKey, term.length + 1);
  return position;
}
