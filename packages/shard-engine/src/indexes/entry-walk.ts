// Reads the entries of an index in the order of their whole terms.
//
// A stored term has only the beginning of a long field, and a hash of the whole. So the entries with one long text lie
// together, in the order of their later fields. Only different texts with the same beginning are in no order: they are
// a *tie*. The walk reads each text of a tie from one of its rows, sorts the texts, and goes through them one by one.
import { bytesEqual, compareBytes, encodeUtf8, SORTABLE_END } from "@coterie/core";
import { prefixEnd, successor } from "@coterie/versions";
import type { IndexScan, ScannedEntries } from "../commands/index-commands.ts";
import { LOOKED_AT_MAX } from "../ranges/read-range.ts";
import { decodeFoundRow } from "../row-format/row-codec.ts";
import type { AnySpace, Entry, OrderedTransaction } from "../store/ordered-store.ts";
import {
  audienceOf,
  ID_BYTES,
  keyAtPosition,
  NO_BYTES,
  PART_BYTES_MAX,
  shortened,
  valuesOf,
} from "./entry-format.ts";
import { type FoundEntries, READ_ENTRIES_MAX } from "./found-entries.ts";
import type { Index } from "./index-catalog.ts";
import { joined, rowOfPosition, sharedLength } from "./positions.ts";
import { type TermRange, VIEW } from "./terms.ts";

/** The shard's writes wait meanwhile. So a tie has at most this many texts, and their rows this many bytes. */
const TIE_MAX = { texts: 10_000, bytes: 128 << 20 };
/** To read this many bytes of a row takes about as long as to read an entry. */
const ROW_BYTES_PER_ENTRY = 512;
/** Fewer hidden entries are read about as fast as they are skipped. */
const SPAN_ENTRIES_MIN = 64;
const END = SORTABLE_END.charCodeAt(0);
/** No byte of UTF-8 is 0xff. */
const BEYOND = Uint8Array.of(0xff);

/** The first fields of some entries: how their keys begin, and how their positions do. */
interface Branch {
  readonly stored: Uint8Array;
  readonly whole: Uint8Array;
}

/** Why a walk ends before its range does. */
type Stop = "full" | "tooManyAlike" | "damaged";

/** Hidden entries that follow one another. */
interface Run {
  /** The edge at which the walk has entered it. */
  readonly start: Uint8Array;
  last: Uint8Array;
  entries: number;
  sinceMs: number;
}

export class EntryWalk {
  readonly #transaction: OrderedTransaction<AnySpace>;
  readonly #scan: IndexScan;
  readonly #index: Index;
  readonly #found: FoundEntries;
  /** The answer is complete up to the position that these two make together. */
  #lastHead = NO_BYTES;
  #lastTail: Uint8Array | undefined;
  #run: Run | undefined;

  constructor(
    transaction: OrderedTransaction<AnySpace>,
    scan: IndexScan,
    index: Index,
    found: FoundEntries,
  ) {
    this.#transaction = transaction;
    this.#scan = scan;
    this.#index = index;
    this.#found = found;
  }

  /** Undefined if an entry has no row with its text. The index is damaged then. */
  read(): Pick<ScannedEntries, "bound" | "tooManyAlike"> | undefined {
    const stop = this.#walk({ stored: keyAtPosition(this.#index.id), whole: NO_BYTES });
    this.#endRun();
    if (stop === "damaged") return undefined;
    const bound = stop === "full" ? joined(this.#lastHead, this.#lastTail!) : undefined;
    return { bound, tooManyAlike: stop === "tooManyAlike" };
  }

  get #isFull(): boolean {
    return this.#lastTail !== undefined && this.#found.isFull;
  }

  #walk(branch: Branch): Stop | undefined {
    const { reverse, limit } = this.#scan;
    let { from, to } = this.#keysOf(branch);
    // One entry beyond the limit shows whether more follow. The reads double if they fall short.
    let count = Math.min(Math.max(1, limit + 1 - this.#found.count), READ_ENTRIES_MAX);
    while (compareBytes(from, to) < 0) {
      const entries = reverse
        ? this.#transaction.rangeDescending("indexEntries", from, to, count)
        : this.#transaction.range("indexEntries", from, to, count);
      let passed: TermRange | Stop | undefined;
      for (let at = 0; at < entries.length && passed === undefined; at++)
        passed = this.#visit(branch, entries[at]!, at > 0 ? undefined : reverse ? to : from);
      if (typeof passed === "string") return passed;
      if (passed === undefined && entries.length < count) break;
      if (reverse) to = passed?.from ?? entries.at(-1)!.key;
      else from = passed?.to ?? successor(entries.at(-1)!.key);
      count = passed ? 1 : Math.min(2 * count, READ_ENTRIES_MAX);
    }
    this.#endRun();
    return undefined;
  }

  /** The keys of a branch that may be in the range of the scan. A bound within a tie includes the whole tie. */
  #keysOf({ stored, whole }: Branch): TermRange {
    const keyOf = (side: keyof TermRange, outside: Uint8Array): Uint8Array => {
      const bound = this.#scan[side];
      const rest = beginsWith(bound, whole) ? bound.subarray(whole.length) : outside;
      const cut = cutIn(rest);
      return joined(stored, cut === undefined ? rest : tieAt(rest.subarray(0, cut))[side]);
    };
    return { from: keyOf("from", NO_BYTES), to: keyOf("to", BEYOND) };
  }

  /** Returns the keys that it has handled, if they are more than this one. `edge` is where the entry's read began. */
  #visit(branch: Branch, entry: Entry, edge: Uint8Array | undefined): TermRange | Stop | undefined {
    if (this.#isFull) return "full";
    this.#found.lookedAt++;
    const hidden = this.#noteIfHidden(entry, edge);
    if (typeof hidden === "object") return hidden;
    const tail = entry.key.subarray(branch.stored.length);
    const cut = cutIn(tail);
    if (cut !== undefined) {
      // A hidden entry needs its place only if the answer must end at it.
      if (hidden && this.#found.lookedAt < LOOKED_AT_MAX) return undefined;
      this.#endRun();
      const beginning = tail.subarray(0, cut);
      const tie = {
        stored: joined(branch.stored, beginning),
        whole: joined(branch.whole, beginning),
      };
      return this.#walkTie(tie) ?? tieAt(tie.stored);
    }
    this.#lastHead = branch.whole;
    this.#lastTail = tail;
    const rowKey = rowOfPosition(tail);
    if (!hidden && this.#found.wants(rowKey))
      this.#found.add(branch.whole.length === 0 ? tail : joined(branch.whole, tail), rowKey);
    return undefined;
  }

  /** Whether the entry has expired or is for other views. If it lies in a known span of such entries, that span. */
  #noteIfHidden({ key, value }: Entry, edge: Uint8Array | undefined): TermRange | boolean {
    const { view = VIEW.moments, expiredByMs = 0, reverse } = this.#scan;
    const { views, expiresAtMs } = audienceOf(value);
    const sinceMs = views & (1 << view) ? expiresAtMs : 0;
    if (sinceMs > expiredByMs) {
      this.#endRun();
      return false;
    }
    this.#run ??= {
      start: edge ?? (reverse ? successor(key) : key),
      last: key,
      entries: 0,
      sinceMs,
    };
    this.#run.last = key;
    this.#run.entries++;
    this.#run.sinceMs = Math.max(this.#run.sinceMs, sinceMs);
    const span = this.#index.hiddenSpans.around(key, view, expiredByMs);
    if (span !== undefined) this.#endRun();
    return span ?? true;
  }

  #endRun(): void {
    if (this.#run === undefined) return;
    const { start, last, entries, sinceMs } = this.#run;
    this.#run = undefined;
    if (entries < SPAN_ENTRIES_MIN) return;
    const { view = VIEW.moments, reverse } = this.#scan;
    const from = new Uint8Array(reverse ? last : start);
    const to = reverse ? new Uint8Array(start) : successor(last);
    this.#index.hiddenSpans.add({ from, to, view, sinceMs });
  }

  /** `tie` ends where its texts are cut. */
  #walkTie(tie: Branch): Stop | undefined {
    const { from, to, reverse } = this.#scan;
    const branches = this.#askedBranch(tie) ?? this.#branchesOf(tie);
    if (branches === "tooManyAlike" && !beginsWith(reverse ? to : from, tie.whole)) {
      // The entries before the tie may be all that the query needs.
      this.#lastHead = tie.whole;
      this.#lastTail = reverse ? BEYOND : Uint8Array.of(END + 1);
      return "full";
    }
    if (typeof branches === "string") return branches;
    branches.sort((a, b) => compareBytes(a.whole, b.whole) * (reverse ? -1 : 1));
    for (const branch of branches) {
      const isBefore = compareBytes(branch.whole, from) < 0 && !beginsWith(from, branch.whole);
      const stop = isBefore || compareBytes(branch.whole, to) >= 0 ? undefined : this.#walk(branch);
      if (stop !== undefined) return stop;
    }
    return undefined;
  }

  /** If the scan asks for one text of a tie, its bounds have that text, and no row needs to be read. */
  #askedBranch(tie: Branch): Branch[] | undefined {
    const { from, to } = this.#scan;
    const whole = from.subarray(0, from.indexOf(END, tie.whole.length) + 1);
    if (!beginsWith(whole, tie.whole) || compareBytes(to, prefixEnd(whole)) > 0) return undefined;
    return [branchOf(tie, whole.subarray(tie.whole.length - PART_BYTES_MAX))];
  }

  #branchesOf(tie: Branch): Branch[] | Stop {
    const { space, definition } = this.#index;
    const branches: Branch[] = [];
    /** A row with a list or with siblings can have many texts of the tie. It is read once. */
    const known = new Map<string, Branch>();
    const hashOf = (key: Uint8Array): string =>
      key.subarray(tie.stored.length, key.indexOf(END, tie.stored.length)).join();
    const beginning = tie.whole.subarray(-PART_BYTES_MAX);
    let { from, to } = tieAt(tie.stored);
    for (let bytes = 0; ; from = prefixEnd(branches.at(-1)!.stored)) {
      const key = this.#transaction.range("indexEntries", from, to, 1)[0]?.key;
      if (key === undefined) return branches;
      if (branches.length >= TIE_MAX.texts || bytes >= TIE_MAX.bytes) return "tooManyAlike";
      const rowKey = rowOfPosition(key.subarray(ID_BYTES));
      const value = known.has(hashOf(key)) ? undefined : this.#transaction.get(space, rowKey);
      for (const { fields } of valuesOf(space, value && decodeFoundRow(rowKey, value))) {
        for (const part of fields.parts(definition.fields).map(encodeUtf8)) {
          if (!bytesEqual(part.subarray(0, PART_BYTES_MAX), beginning)) continue;
          const branch = branchOf(tie, part);
          known.set(hashOf(branch.stored), branch);
        }
      }
      const branch = known.get(hashOf(key));
      if (branch === undefined) return "damaged";
      bytes += Math.max(value?.length ?? 0, branch.whole.length);
      // Only the first row counts. An answer that has paid for a large tie should not end at its first entry.
      if (branches.push(branch) === 1) this.#found.lookedAt += bytes / ROW_BYTES_PER_ENTRY;
    }
  }
}

function branchOf({ stored, whole }: Branch, part: Uint8Array): Branch {
  return {
    stored: joined(stored, shortened(part).subarray(PART_BYTES_MAX)),
    whole: joined(whole, part.subarray(PART_BYTES_MAX)),
  };
}

/** Where the first long field of a position is cut. Undefined if it has none. */
function cutIn(position: Uint8Array): number | undefined {
  if (position.length <= PART_BYTES_MAX) return undefined;
  for (let at = 0, start = 0; at < position.length && position[at] !== 0; at++) {
    if (position[at] === END) start = at + 1;
    else if (at - start === PART_BYTES_MAX) return at;
  }
  return undefined;
}

/** All that goes on after these bytes, within the same field. */
function tieAt(beginning: Uint8Array): TermRange {
  return { from: joined(beginning, [END + 1]), to: joined(beginning, BEYOND) };
}

function beginsWith(bytes: Uint8Array, beginning: Uint8Array): boolean {
  return sharedLength(beginning, bytes) === beginning.length;
}
