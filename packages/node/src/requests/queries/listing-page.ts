import { bytesEqual } from "@coterie/core";
import {
  headOfPosition,
  type KeyRange,
  PAGE_BYTES_MAX,
  prefixEnd,
  rangeAfter,
} from "@coterie/shard-engine";
import { Error_Code, type IndexMatch } from "@coterie/wire";
import { type Failure, failure, isFailure } from "../../local/wire/failure.ts";
import { ABSENT, bytesOf, matchOf, type NamedRow, type PageReader } from "./page-reader.ts";

/** Whether the caller may know of a key of the bucket. */
export type KeyFilter = (key: Uint8Array, group: Uint8Array | undefined) => boolean;

interface ListingRequest {
  /** The positions that are left. */
  readonly range: KeyRange;
  /** The keys that count in each group. */
  readonly keys: KeyRange;
  readonly limit: number;
  readonly keysOnly: boolean;
  readonly groupsOnly: boolean;
  /** Undefined if the caller may know of all keys. */
  readonly isShown: KeyFilter | undefined;
}

interface Listed {
  readonly matches: IndexMatch[];
  /** The last position that the page covers. Undefined: the listing ends here. */
  readonly next: Uint8Array | undefined;
  readonly lookedAt: number;
}

const STEPS_MAX = 16;
/** Keys that are read with gets at a time. The first ones show how large they are. */
const WAVE_KEYS = { first: 8, max: 64 };

/**
 * Makes one page of a listing, by the rules of `readPage`. For every key from its start to its cursor, it shows what a
 * get could have shown during the call. Each key has one position, so it comes once.
 */
export class ListingPage {
  readonly #reader: PageReader;
  readonly #request: ListingRequest;
  readonly #matches: IndexMatch[] = [];
  #bytes = 0;
  #lookedAt = 0;
  #waveKeys = WAVE_KEYS.first;
  /** The last position that the page covers, and that the caller may know. */
  #covered: Uint8Array | undefined;
  /** For `groupsOnly`: the `headOfPosition` of the group that was found last. */
  #group: Uint8Array | undefined;

  constructor(reader: PageReader, request: ListingRequest) {
    this.#reader = reader;
    this.#request = request;
  }

  /** A failure after the first key only ends the page early. The next page then meets it. */
  async fill(): Promise<Listed | Failure> {
    const { keys, limit, keysOnly, groupsOnly, isShown } = this.#request;
    let { range } = this.#request;
    for (let steps = 1, oneOfEachGroup = groupsOnly; ; steps++) {
      const options = { rows: keysOnly ? "heads" : "whole", keys, oneOfEachGroup } as const;
      const step = await this.#reader.step(
        range,
        steps > 2 ? limit : limit - this.#matches.length,
        options,
      );
      if (isFailure(step)) return this.#endedBy(step);
      let { bound } = step;
      let isCut = false;
      for (const [at, row] of step.rows.entries()) {
        if (this.#isInFoundGroup(row.position)) continue;
        const isHidden = isShown?.(row.key, row.group) === false;
        const mustGet = !isHidden && row.agreed === undefined;
        if (this.#isFull || (mustGet && this.#covered && this.#reader.isLate))
          return this.#endedBy();
        const failed = mustGet ? await this.#getFrom(step.rows, at) : undefined;
        if (failed !== undefined) return this.#endedBy(failed);
        if (!isHidden && !this.#take(row)) return this.#endedBy();
        // The replicas have named no further key of this group, so the next step must.
        isCut = oneOfEachGroup && (isHidden || row.agreed === ABSENT);
        if (!isCut) continue;
        bound = row.position;
        break;
      }
      if (bound === undefined)
        return { matches: this.#matches, next: undefined, lookedAt: this.#lookedAt };
      if (this.#isInFoundGroup(bound)) bound = this.#covered!;
      else if (isShown === undefined) this.#covered = bound;
      const isSpent = steps >= STEPS_MAX && this.#covered !== undefined;
      if (this.#isFull || isSpent || this.#reader.isLate) return this.#endedBy();
      range = rangeAfter(range, bound);
      oneOfEachGroup = groupsOnly && !isCut;
    }
  }

  get #isFull(): boolean {
    return this.#matches.length >= this.#request.limit || this.#bytes >= PAGE_BYTES_MAX;
  }

  #isInFoundGroup(position: Uint8Array): boolean {
    return this.#group !== undefined && bytesEqual(this.#group, headOfPosition(position));
  }

  /** Reads the next keys on which the replicas differ. Returns the failure of the first one. */
  async #getFrom(rows: readonly NamedRow[], first: number): Promise<Failure | undefined> {
    const { limit, isShown } = this.#request;
    const wave = rows
      .slice(first, first + Math.max(limit - this.#matches.length, WAVE_KEYS.first))
      .filter(({ agreed, key, group }) => agreed === undefined && isShown?.(key, group) !== false)
      .slice(0, this.#waveKeys);
    const reads = await Promise.all(wave.map((row) => this.#reader.read(row)));
    let bytes = 0;
    for (const [at, read] of reads.entries()) {
      if (isFailure(read)) return at === 0 ? read : undefined;
      wave[at]!.agreed = read;
      bytes += bytesOf(wave[at]!, read);
    }
    this.#waveKeys = Math.min(WAVE_KEYS.max, Math.ceil((wave.length * PAGE_BYTES_MAX) / bytes));
    return undefined;
  }

  /** Returns false if the key is too large for what is left of the page. */
  #take(row: NamedRow): boolean {
    const { keysOnly, groupsOnly, range } = this.#request;
    if (row.agreed !== ABSENT) {
      const match = matchOf(row, row.agreed!, keysOnly);
      this.#bytes += bytesOf(row, match.entry!);
      if (this.#matches.length > 0 && this.#bytes > 2 * PAGE_BYTES_MAX) return false;
      this.#matches.push(match);
      if (groupsOnly) this.#group = headOfPosition(row.position);
    }
    this.#lookedAt++;
    this.#covered = this.#isInFoundGroup(row.position)
      ? edgeOfGroup(this.#group!, range.reverse)
      : row.position;
    return true;
  }

  #endedBy(failed?: Failure): Listed | Failure {
    if (this.#covered !== undefined)
      return { matches: this.#matches, next: this.#covered, lookedAt: this.#lookedAt };
    const late = "the time ran out before the listing reached a key that the caller may read";
    return failed ?? failure(Error_Code.UNAVAILABLE, late);
  }
}

/** A position between a group and the next one of the read, by its `headOfPosition`. No key has that position. */
export function edgeOfGroup(head: Uint8Array, reverse: boolean): Uint8Array {
  return reverse ? head : prefixEnd(head);
}
