import type { RowKey } from "@coterie/core";
import type { Path, Tally } from "@coterie/data-types";
import type { Dot } from "@coterie/vector-clock";
import type { RangeQuestion, RangeRows, RoundNumber } from "@coterie/versions";
import type { CollectionAnswer, CollectionQuestion } from "./collection-commands.ts";
import type { IndexScan, ScannedEntries } from "./index-commands.ts";
import type {
  JournalPage,
  JournalQuestion,
  LeasedJournalPage,
  LeasedJournalQuestion,
} from "./journal-commands.ts";
import type { Lasting } from "./lasting.ts";
import type {
  LinearizableRange,
  LinearizableScan,
  LinearizableScanResult,
  ListedKeys,
} from "./linearizable-commands.ts";
import type { MerkleAnswer, MerkleQuestion } from "./merkle-question.ts";
import type { Refused } from "./refusal.ts";
import type { HintScan, HintScanResult, MetaResult } from "./shard-commands.ts";
import type {
  BeginSnapshot,
  ReadSnapshot,
  SnapshotBegun,
  SnapshotKeys,
} from "./snapshot-commands.ts";

/**
 * What a shard can be asked about its committed data: for each kind, the question and the answer. Both are plain data,
 * because they are cloned between threads. Reads and scans of rows are too frequent for that, and have a codec.
 */
interface ShardQuestions {
  range: [RangeQuestion & { readonly bucket: { readonly n: number } }, ShardRangeRows];
  hints: [HintScan, HintScanResult];
  journal: [JournalQuestion, JournalPage];
  leasedJournal: [LeasedJournalQuestion, LeasedJournalPage];
  namedRows: [NamedRowsQuestion, NamedRows];
  tallies: [TalliesQuestion, RowTallies];
  forgottenDots: [RowKey, ForgottenDots];
  merkle: [MerkleQuestion, MerkleAnswer];
  collection: [CollectionQuestion, CollectionAnswer];
  scanLinearizableKeys: [LinearizableScan, LinearizableScanResult];
  linearizableRange: [LinearizableRange, ListedKeys];
  index: [IndexScan, ScannedEntries];
  beginSnapshot: [BeginSnapshot, SnapshotBegun];
  readSnapshot: [ReadSnapshot, SnapshotKeys];
  endSnapshot: [id: string, { readonly type: "accepted" }];
  bucketCounts: [undefined, BucketCounts];
  meta: [prefix: string, MetaResult];
  /** The next entries of `meta` whose keys follow `after`. None if there are no more. */
  metaPage: [{ readonly prefix: string; readonly after: string }, MetaResult];
  /** Takes one step of a pass of the scrub, which reads all data. The first question begins the pass. */
  verify: [{ readonly begin: boolean }, Verified];
}

export interface ShardRangeRows extends RangeRows {
  /** Set if all rows that the shard has looked at are live and stay so for a while. A cache may keep such an answer. */
  readonly lasting?: Lasting | undefined;
}

/** Asks for rows or hints by their keys. The shard passes over the keys of other shards. */
export interface NamedRowsQuestion {
  readonly epoch: number;
  readonly hints: boolean;
  /** See `encodeNames`. */
  readonly names: Uint8Array;
  /** The shard stops when it has read this much. Of a larger row, it tells only the causality. */
  readonly bytesMax: number;
}

export interface NamedRows {
  readonly type: "namedRows";
  /** See `decodeNamedRows`. */
  readonly answer: Uint8Array;
  /** The answer is complete for this many of the first names. */
  readonly answered: number;
  readonly recovering: boolean;
}

/** Asks for tallies of some counters of a row. */
export interface TalliesQuestion {
  readonly rowKey: RowKey;
  readonly partition: number;
  /** A shard that has not come as far as this sweep finds nothing. */
  readonly swept: RoundNumber;
  readonly paths: readonly Path[];
  readonly series: readonly string[];
}

export interface RowTallies {
  readonly type: "tallies";
  readonly tallies: readonly {
    readonly path: Path;
    readonly tally: Tally;
    readonly operationId: string;
    /** Set if the shard has minted the tally, and is certain that it has minted no later one of that series. */
    readonly ownDot: Dot | undefined;
  }[];
}

/** Two encoded clocks of a row. */
export interface ForgottenDots {
  readonly type: "forgottenDots";
  /** What rounds have lately folded or collected. */
  readonly forgotten: Uint8Array;
  /** The clock that stands for these dots now. Empty if none were forgotten, or the row is gone. */
  readonly present: Uint8Array;
}

export interface Verified {
  readonly type: "verified";
  /** About how much of the data has been read. It is 1 only when the pass has ended. */
  readonly share: number;
}

export type QuestionKind = keyof ShardQuestions;
export type QuestionOf<K extends QuestionKind> = ShardQuestions[K][0];
export type AnswerTo<K extends QuestionKind> = ShardQuestions[K][1] | Refused;

/** What a shard stores of one generation of a bucket. */
export interface BucketCount {
  readonly bucket: string;
  readonly generation: number;
  readonly linearizable: boolean;
  keys: number;
  tombstones: number;
  /** Of the row keys and the encoded versions, also those of tombstones, or of the entries of an index. */
  bytes: number;
}

export interface BucketCounts {
  readonly type: "bucketCounts";
  readonly counts: readonly BucketCount[];
  /** Only a part of the rows has been read yet. The counts are extrapolated from it. */
  readonly estimated: boolean;
}
