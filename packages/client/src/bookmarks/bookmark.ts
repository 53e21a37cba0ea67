import {
  ByteReader,
  ByteWriter,
  bytesEqual,
  CLOCK_DIFFERENCE_MS_MAX,
  type Token,
} from "@coterie/core";
import { hasLaterTimestamp, joinContextTokens, readContextToken } from "@coterie/versions";
import { CoterieError } from "../coterie-error.ts";
import type { ClusterTime } from "../time/nodes-clock.ts";
import {
  bookmarkFromText,
  bookmarkToText,
  type Entry,
  FRAME_BYTES,
  invalidBookmark,
  TEXT_BYTES_MAX,
  writeEntry,
} from "./bookmark-text.ts";

/**
 * What its holders have lately written and read. Calls with the option `bookmark` advance it. A read with it returns
 * nothing older, in any process and region, or fails with `BEHIND`.
 */
export interface Bookmark {
  /** How often it has forgotten writes of a key: for lack of room, or after 15 minutes. That ends its promise. */
  readonly dropped: number;
  /** Adds what another bookmark, or its text, has seen. */
  merge(other: Bookmark | string): void;
  /** Text for a cookie or a message, which `Store.bookmark` takes. It shows neither keys nor values. */
  toString(): string;
  /** The same text. */
  toJSON(): string;
}

/** Ends the failures of reads that wait for a write which is lost for good. */
const KEEP_MS = 15 * 60_000;
/** The answers for a key within one such period share a part. So a key has at most four parts. */
const PERIOD_MS = 5 * 60_000;
const TEXT_BYTES_MIN = 128;

interface Kept {
  /** Each part ages by itself. Otherwise a holder who goes on writing would wait for a lost write for ever. */
  readonly parts: readonly Entry[];
  /** All parts, joined. */
  readonly entry: Entry;
  readonly bytes: number;
}

/** The entries of a bookmark. They age by the time of the cluster, whatever the clocks of their holders show. */
export class BookmarkEntries implements Bookmark {
  dropped = 0;
  readonly #cluster: number;
  readonly #time: ClusterTime;
  readonly #roomBytes: number;
  /** In both, the entry whose last answer is oldest comes first. */
  readonly #read = new Map<string, Kept>();
  readonly #written = new Map<string, Kept>();
  #bytes = 0;

  constructor(clusterId: Uint8Array, time: ClusterTime, bytesMax = 1_024) {
    if (!Number.isInteger(bytesMax) || bytesMax < TEXT_BYTES_MIN || bytesMax > TEXT_BYTES_MAX) {
      const allowed = `a whole number from ${TEXT_BYTES_MIN} to ${TEXT_BYTES_MAX}`;
      throw new CoterieError("INVALID", `bytesMax is ${bytesMax}; it must be ${allowed}`);
    }
    this.#cluster = new ByteReader(clusterId).uint32();
    this.#time = time;
    this.#roomBytes = Math.floor((bytesMax * 3) / 4) - FRAME_BYTES;
  }

  /** Checks the option of a call. */
  static of(option: Bookmark, clusterId: Uint8Array): BookmarkEntries {
    if (!(option instanceof BookmarkEntries))
      throw new CoterieError(
        "INVALID",
        "the option bookmark takes the result of store.bookmark(text)",
      );
    if (option.#cluster !== new ByteReader(clusterId).uint32())
      throw invalidBookmark("belongs to another cluster");
    return option;
  }

  merge(other: Bookmark | string): void {
    const text = other instanceof BookmarkEntries ? other.toString() : (other as string);
    const entries = [...bookmarkFromText(this.#cluster, text), ...this.#entries()];
    this.#read.clear();
    this.#written.clear();
    this.#bytes = 0;
    for (const entry of entries) entry.atMs = this.#dateOf(entry);
    for (const entry of entries.sort((a, b) => a.atMs - b.atMs)) {
      if (this.#isOld(entry)) this.dropped++;
      else this.join(entry);
    }
  }

  toString(): string {
    return bookmarkToText(this.#cluster, this.#entries());
  }

  toJSON(): string {
    return this.toString();
  }

  /** The entries of the keys that were written. */
  writes(): Entry[] {
    return [...this.#written.values()].flatMap(({ entry }) => this.entryOf(entry.key) ?? []);
  }

  entryOf(key: Token): Entry | undefined {
    return this.#current(key)?.entry;
  }

  /** Adds what was seen to the entry of its key. In `lww`, a write stands for all that it has won over. */
  join(seen: Entry, isLwwWrite = false): void {
    if (isBlank(seen)) return;
    const atMs = this.#dateOf(seen);
    // The context may be a view of a large message.
    let newest: Entry = { ...seen, context: new Uint8Array(seen.context), atMs };
    const others: Entry[] = [];
    for (const part of this.#current(seen.key)?.parts ?? []) {
      const isRival = isLwwWrite && part.generation === seen.generation;
      if (isRival && hasLaterTimestamp(seen.context, part.context)) continue;
      if (agesWith(part, { ...seen, atMs })) newest = joined(part, newest);
      else others.push(part);
    }
    this.#keep([...others, newest]);
  }

  /** For a read that counts. It replaces the entry that it was sent with, which may have collected dots. */
  replace(sent: Entry | undefined, read: Entry): void {
    const name = nameOf(read.key);
    const kept = this.#kept(name);
    if (kept === undefined || kept.entry !== sent) {
      this.join(read);
      return;
    }
    this.#remove(name);
    const isSame = sent.epoch === read.epoch && bytesEqual(sent.context, read.context);
    if (isSame && kept.parts.length === 1) {
      sent.atMs = read.atMs;
      this.#add(name, kept);
    } else this.join({ ...read, isWritten: sent.isWritten, keyInGroup: sent.keyInGroup });
  }

  #keep(parts: readonly Entry[]): void {
    const entry = parts.reduce(joined);
    const name = nameOf(entry.key);
    const bytes = parts.reduce(writeEntry, new ByteWriter()).length;
    this.#remove(name);
    if (bytes > this.#roomBytes) this.dropped++;
    else this.#add(name, { parts, entry, bytes });
    // Without its long key, the entry still serves a get.
    if (bytes > this.#roomBytes && entry.keyInGroup)
      this.#keep(parts.map((part) => ({ ...part, keyInGroup: undefined })));
    while (this.#bytes > this.#roomBytes) {
      const [oldestWrite] = this.#written.values();
      const takesRead = this.#read.size > 0 && !(oldestWrite && this.#isOld(oldestWrite.entry));
      this.#remove((takesRead ? this.#read : this.#written).keys().next().value!);
      this.dropped++;
    }
  }

  #entries(): Entry[] {
    const all = [...this.#read.values(), ...this.#written.values()];
    return all.flatMap(({ entry }) => this.#current(entry.key)?.parts ?? []);
  }

  /** Forgets the old parts of a key, and returns the rest. */
  #current(key: Token): Kept | undefined {
    const name = nameOf(key);
    const kept = this.#kept(name);
    if (kept === undefined) return undefined;
    // This client may have learned the time better since.
    if (kept.entry.atMs > this.#time.latestMs || kept.parts.some((part) => this.#isOld(part)))
      for (const each of [kept.entry, ...kept.parts]) each.atMs = this.#dateOf(each);
    if (!kept.parts.some((part) => this.#isOld(part))) return kept;
    const recent = kept.parts.filter((part) => !this.#isOld(part));
    this.dropped++;
    if (recent.length > 0) this.#keep(recent);
    else this.#remove(name);
    return this.#kept(name);
  }

  /**
   * Corrects the time of an entry. Earlier releases date it by the clock of the client, which may be wrong. But no
   * write was seen before the nodes stamped it. And a time from the future would keep the entry for too long.
   */
  #dateOf({ atMs, context }: Entry): number {
    const { latestMs } = this.#time;
    const timestampMs = readContextToken(context)!.timestamp.wallMs;
    const isTimestampRight = timestampMs <= latestMs + CLOCK_DIFFERENCE_MS_MAX;
    return Math.min(Math.max(atMs, isTimestampRight ? timestampMs : 0), latestMs);
  }

  #isOld({ atMs }: Entry): boolean {
    return this.#time.earliestMs - atMs >= KEEP_MS;
  }

  #kept(name: string): Kept | undefined {
    return this.#written.get(name) ?? this.#read.get(name);
  }

  #add(name: string, kept: Kept): void {
    (kept.entry.isWritten ? this.#written : this.#read).set(name, kept);
    this.#bytes += kept.bytes;
  }

  #remove(name: string): void {
    this.#bytes -= this.#kept(name)?.bytes ?? 0;
    if (!this.#written.delete(name)) this.#read.delete(name);
  }
}

/** Whether a part may take the time of an answer. */
function agesWith(part: Entry, seen: Entry): boolean {
  return (
    Math.ceil(part.atMs / PERIOD_MS) === Math.ceil(seen.atMs / PERIOD_MS) ||
    part.generation !== seen.generation ||
    readContextToken(seen.context)!.context.descends(readContextToken(part.context)!.context)
  );
}

function joined(a: Entry, b: Entry): Entry {
  if (a.generation !== b.generation) return a.generation > b.generation ? a : b;
  return {
    key: a.key,
    keyInGroup: a.keyInGroup ?? b.keyInGroup,
    context: joinContextTokens(a.context, b.context),
    epoch: a.epoch === b.epoch ? a.epoch : 0,
    generation: a.generation,
    isWritten: a.isWritten || b.isWritten,
    atMs: Math.max(a.atMs, b.atMs),
  };
}

/** Whether it has seen no write. */
function isBlank({ context }: Entry): boolean {
  const seen = readContextToken(context);
  return seen === undefined || (seen.context.isEmpty && seen.timestamp.wallMs === 0);
}

function nameOf({ high, low }: Token): string {
  return String.fromCharCode(high >>> 16, high & 0xffff, low >>> 16, low & 0xffff);
}
