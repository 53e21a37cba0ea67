import { assert } from "@coterie/core";
import { type CommitLog, RECORD_BYTES_MAX } from "./commit-log.ts";
import { KeyIndex } from "./key-index.ts";
import {
  compareKeyAt,
  entryBytes,
  entryEnd,
  isDeleteAt,
  keyAt,
  largeIdAt,
  spaceAt,
  storedAt,
  writeEntry,
} from "./log-entry.ts";
import { SPACES, type Stored, type StoredEntry } from "./tree.ts";

const SEGMENT_BYTES = RECORD_BYTES_MAX;
/** One transaction deletes the records of at most this many segments. */
const TRIM_SEGMENTS = 4;

/** A piece of memory with consecutive records of the commit log. */
interface Segment {
  readonly bytes: Uint8Array;
  /** The entries between these two offsets belong to the open transaction. */
  committedEnd: number;
  currentEnd: number;
  /** The id of its last record, at the last commit and in the open transaction. */
  committedRecord: number;
  currentRecord: number;
  /** The size of its entries that an index points to. */
  liveBytes: number;
}

/**
 * The commit log in memory, with an ordered index for each space. An entry is *live* while an index points to it: it
 * is the newest write of its key, and the tree may not have it yet.
 *
 * A transaction changes the indexes at once, and undoes that if it does not commit. Returned keys and values are views,
 * which are valid until it ends.
 */
export class Overlay {
  readonly #log: CommitLog;
  /** By the ids of their spaces. */
  readonly #indexes: KeyIndex[] = [];
  /** The oldest first. The address of an entry is its offset in all segments that there have ever been. */
  readonly #segments: Segment[] = [];
  #droppedSegments = 0;
  /** The memory of dropped segments. The garbage collector would let tens of megabytes of it pile up. */
  #spare: Uint8Array[] = [];
  #liveBytes = 0;
  /** What the open transaction has done: its changes of the indexes, and the segments that it wrote and trimmed. */
  #undo: { readonly entry: number; readonly before: number | undefined }[] = [];
  #written: Segment[] = [];
  #trimmed = 0;

  /** Reads the log. Entries that were moved already become live again, and moving them twice does no harm. */
  constructor(log: CommitLog) {
    this.#log = log;
    const compareAt = (address: number, key: Uint8Array): number =>
      compareKeyAt(this.#segmentOf(address).bytes, offsetOf(address), key);
    for (const { id } of Object.values(SPACES)) this.#indexes[id] = new KeyIndex(compareAt);
    log.replay((id, record) => {
      const address = this.#reserve(record.length);
      const segment = this.#segmentOf(address);
      segment.bytes.set(record, offsetOf(address));
      segment.committedEnd = segment.currentEnd;
      segment.committedRecord = segment.currentRecord = id;
      for (let at = 0; at < record.length; at = entryEnd(record, at)) {
        this.#pointKeyOf(address + at, isDeleteAt(record, at) ? undefined : address + at);
      }
    });
  }

  get logBytes(): number {
    return this.#segments.length * SEGMENT_BYTES;
  }

  get liveBytes(): number {
    return this.#liveBytes;
  }

  get(space: number, key: Uint8Array): Stored | undefined {
    const address = this.#indexes[space]!.get(key);
    return address === undefined ? undefined : this.#read(address, storedAt);
  }

  range(space: number, from: Uint8Array, to: Uint8Array | undefined, limit: number): StoredEntry[] {
    return this.#entriesAt(this.#indexes[space]!.range(from, to, limit));
  }

  rangeDescending(
    space: number,
    from: Uint8Array,
    to: Uint8Array | undefined,
    limit: number,
  ): StoredEntry[] {
    return this.#entriesAt(this.#indexes[space]!.rangeDescending(from, to, limit));
  }

  #entriesAt(addresses: readonly number[]): StoredEntry[] {
    return addresses.map((address) => ({
      key: this.#read(address, keyAt),
      value: this.#read(address, storedAt),
    }));
  }

  /** Adds a put, or a delete if `value` is undefined. Returns the id of the large value that was live before. */
  write(space: number, key: Uint8Array, value: Stored | undefined): number | undefined {
    const entry = this.#reserve(entryBytes(key, value));
    const segment = this.#segmentOf(entry);
    if (this.#written.at(-1) !== segment) this.#written.push(segment);
    writeEntry(segment.bytes, offsetOf(entry), space, key, value);
    const before = this.#point(space, key, value === undefined ? undefined : entry);
    this.#undo.push({ entry, before });
    return before === undefined ? undefined : this.#read(before, largeIdAt);
  }

  /** Call this when the tree has got the live entry of the key. */
  release(space: number, key: Uint8Array): void {
    const entry = this.#point(space, key, undefined);
    assert(entry !== undefined, "only a live entry is moved");
    this.#undo.push({ entry, before: entry });
  }

  /** Deletes records without live entries. Only the oldest may go, or a replay would end with an outdated write. */
  trim(): void {
    const isDead = (segment: Segment | undefined): boolean =>
      segment?.liveBytes === 0 && segment.currentEnd === segment.committedEnd;
    while (this.#trimmed < TRIM_SEGMENTS && isDead(this.#segments[this.#trimmed])) this.#trimmed++;
    if (this.#trimmed > 0) this.#log.trim(this.#segments[this.#trimmed - 1]!.committedRecord);
  }

  /** Appends the writes of the open transaction to the log, and returns their size. */
  appendToLog(): number {
    let bytes = 0;
    for (const segment of this.#written) {
      const record = segment.bytes.subarray(segment.committedEnd, segment.currentEnd);
      segment.currentRecord = this.#log.append(record);
      bytes += record.length;
    }
    return bytes;
  }

  afterTransaction(committed: boolean): void {
    if (this.#undo.length === 0 && this.#trimmed === 0) return;
    this.#log.afterTransaction(committed);
    if (committed) this.#keepChanges();
    else this.#undoChanges();
    this.#undo = [];
    this.#written = [];
    this.#trimmed = 0;
  }

  #keepChanges(): void {
    for (const segment of this.#written) {
      assert(segment.currentRecord > segment.committedRecord, "a commit has logged its writes");
      segment.committedEnd = segment.currentEnd;
      segment.committedRecord = segment.currentRecord;
    }
    for (const { bytes, liveBytes } of this.#segments.splice(0, this.#trimmed)) {
      assert(liveBytes === 0, "a record leaves the log when the trees have all its live entries");
      this.#spare.push(bytes);
    }
    this.#droppedSegments += this.#trimmed;
    if (this.#segments.length === 0) this.#spare = this.#spare.slice(0, 1);
  }

  #undoChanges(): void {
    for (const { entry, before } of this.#undo.reverse()) this.#pointKeyOf(entry, before);
    for (const segment of this.#written) segment.currentEnd = segment.committedEnd;
    while (this.#segments.at(-1)?.currentEnd === 0) this.#spare.push(this.#segments.pop()!.bytes);
  }

  /** Returns the address of this many new bytes in one segment. */
  #reserve(bytes: number): number {
    let last = this.#segments.at(-1);
    if (last === undefined || last.currentEnd + bytes > SEGMENT_BYTES) {
      last = {
        bytes: this.#spare.pop() ?? new Uint8Array(SEGMENT_BYTES),
        committedEnd: 0,
        currentEnd: 0,
        committedRecord: 0,
        currentRecord: 0,
        liveBytes: 0,
      };
      this.#segments.push(last);
    }
    const start = (this.#droppedSegments + this.#segments.length - 1) * SEGMENT_BYTES;
    last.currentEnd += bytes;
    return start + last.currentEnd - bytes;
  }

  /** Makes the entry at `address` the live one of the key, or none. Returns the address of the one before. */
  #point(space: number, key: Uint8Array, address: number | undefined): number | undefined {
    const before = this.#indexes[space]!.set(key, address);
    if (before !== undefined) this.#countLive(before, -1);
    if (address !== undefined) this.#countLive(address, 1);
    return before;
  }

  #pointKeyOf(entry: number, address: number | undefined): void {
    this.#point(this.#read(entry, spaceAt), this.#read(entry, keyAt), address);
  }

  #countLive(address: number, sign: 1 | -1): void {
    const segment = this.#segmentOf(address);
    const at = offsetOf(address);
    const bytes = sign * (entryEnd(segment.bytes, at) - at);
    segment.liveBytes += bytes;
    this.#liveBytes += bytes;
  }

  #read<T>(address: number, part: (bytes: Uint8Array, at: number) => T): T {
    return part(this.#segmentOf(address).bytes, offsetOf(address));
  }

  #segmentOf(address: number): Segment {
    return this.#segments[Math.floor(address / SEGMENT_BYTES) - this.#droppedSegments]!;
  }
}

function offsetOf(address: number): number {
  return address & (SEGMENT_BYTES - 1);
}
