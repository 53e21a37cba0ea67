import type { RingRecord } from "@coterie/hash-ring";

export type Feed = NonNullable<RingRecord["feeds"]>[number];

/** Journals count their age in ticks of this length, so only running time counts, and no clock can shorten it. */
export const JOURNAL_TICK_MS = 1_000;

/** Does one bounded step of refilling, trimming and removing journals. */
export interface MaintainJournalsCommand {
  readonly type: "maintainJournals";
  /** At least `JOURNAL_TICK_MS` have passed since the last tick. */
  readonly tick: boolean;
}

/** A follower has one journal of all rows and hints, and one of all linearizable keys. */
export interface LeaseName {
  readonly follower: string;
  readonly linearizable: boolean;
}

/** Begins or ends a leased journal, with the commit. */
export interface LeaseJournalCommand extends LeaseName {
  readonly type: "leaseJournal";
  /** 0 ends the journal. */
  readonly leaseMs: number;
  /** A journal begins only in place of one of these. 0 stands for none. */
  readonly inPlaceOf: readonly number[];
  /** Whether the rows that are there get entries. If not, only a cursor that was made afterwards can read it. */
  readonly refill: boolean;
}

/** Reads a leased journal, and renews its lease. */
export interface LeasedJournalQuestion
  extends LeaseName,
    Omit<JournalQuestion, "feed" | "cursorEpoch"> {
  readonly leaseMs: number;
  /** For each of the journals: the entries up to this position may be deleted. */
  readonly stored: readonly number[];
}

/** If the shard has no such journal, the page has the id 0 and a gap. */
export interface LeasedJournalPage extends Omit<JournalPage, "witnessed" | "covered"> {
  /** The position of the journal's last entry. Undefined while it is refilled. */
  readonly end: number | undefined;
  readonly hasHints: boolean;
}

export interface JournalQuestion {
  readonly epoch: number;
  /** The feed's `firstEpoch`. */
  readonly feed: number;
  /** The ids of the journals that the cursor knows, and its position in each. */
  readonly journals: readonly number[];
  readonly positions: readonly number[];
  readonly cursorEpoch: number;
  /** The page ends with the block that reaches one of these limits. 0 entries: it begins at the journal's end. */
  readonly limit: number;
  readonly bytesMax: number;
}

/** Entries with consecutive positions. */
export interface JournalRun {
  readonly first: number;
  readonly writtenAtMs: number;
  /** The mean size of these rows when they were entered. It tells how many can be read at a time. */
  readonly meanRowBytes: number;
  /** Row keys, each as a `ByteWriter.block`. */
  readonly rows: Uint8Array;
}

export interface JournalPage {
  readonly type: "journalPage";
  readonly journal: number;
  /** The position before the first entry. */
  readonly after: number;
  readonly runs: JournalRun[];
  readonly more: boolean;
  readonly recovering: boolean;
  /** Why entries after the position are missing. Empty if none are. */
  readonly gap: string;
  /** The partitions of which the shard was a primary in the cursor's epoch. None if that is the present epoch. */
  readonly witnessed: number[];
  /** For each of them: the journal names all deletes that were collected before this epoch. */
  readonly covered: number[];
}

export interface JournalStats {
  /** Whether `maintainJournals` has work left. */
  readonly isBehind: boolean;
  readonly bytes: number;
  /** The running time since the oldest entry. */
  readonly ageMs: number;
}
