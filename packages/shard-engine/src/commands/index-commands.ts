import type { RowKey } from "@coterie/core";

/** An index is identified by its bucket and its fields. So nodes need not agree on its name, or on when it began. */
export interface IndexDefinition {
  readonly bucket: string;
  readonly generation: number;
  readonly linearizable: boolean;
  /** Paths such as "address.city". Without any, it is the order of the keys. */
  readonly fields: readonly string[];
}

/** Names the indexes of all buckets. The shard begins to build the new ones, and drops those that are not named. */
interface SetIndexesCommand {
  readonly type: "setIndexes";
  readonly indexes: readonly IndexDefinition[];
}

/** Gives the next rows their entries in the indexes that are not built yet, and begins damaged indexes anew. */
interface BuildIndexesCommand {
  readonly type: "buildIndexes";
  readonly rowsMax: number;
}

/** Deletes the next entries of indexes that were dropped or begun anew. */
interface RemoveEntriesCommand {
  readonly type: "removeEntries";
  readonly entriesMax: number;
}

/** Names linearizable keys whose delete with this version was chosen. The order of the keys then forgets them. */
interface SettleDeletesCommand {
  readonly type: "settleDeletes";
  readonly deletes: readonly { readonly rowKey: RowKey; readonly version: number }[];
}

export type IndexCommand =
  SetIndexesCommand | BuildIndexesCommand | RemoveEntriesCommand | SettleDeletesCommand;

/** Reads the entries of an index that belong to some partitions, in the order of their positions. */
export interface IndexScan {
  readonly epoch: number;
  readonly index: IndexDefinition;
  /** The N of the bucket. */
  readonly n: number;
  /** Those of other shards are ignored. A typed array is much cheaper to send to a shard's thread. */
  readonly partitions: readonly number[] | Uint32Array;
  /** Positions: `from` is inclusive, and `to` exclusive. */
  readonly from: Uint8Array;
  readonly to: Uint8Array;
  readonly reverse: boolean;
  readonly limit: number;
  readonly withSize?: boolean;
  /** The `View` of the query. The entries of other views are passed over. */
  readonly view?: number;
  /** So are those of values that have expired by this time. */
  readonly expiredByMs?: number;
  /** Asks for the marks of the rows. It has a 1 for each partition of which the answer also has the bodies. */
  readonly tells?: Uint8Array | undefined;
  /** The bodies need no values. */
  readonly withoutValues?: boolean;
  /** Only for the order of the keys, like the next field: the keys that count in each group. `to` may be empty. */
  readonly keys?: { readonly from: Uint8Array; readonly to: Uint8Array } | undefined;
  /** After a key of a group, the answer goes on with the next group. */
  readonly oneOfEachGroup?: boolean;
}

/** What a shard holds of an index, in all its partitions. */
export interface IndexSize {
  readonly entries: number;
  /** Rows with a list that is longer than clients may write. */
  readonly longLists: number;
}

/** Why a replica cannot answer for a partition. An index that it does not know yet, or builds again, is `building`. */
export type WhyUnanswered = "building" | "recovering" | "notPrimary";

export interface ScannedEntries {
  readonly type: "entries";
  /** The positions in the order of the scan, each as a `ByteWriter.block`. */
  readonly positions: Uint8Array;
  /** For each position, the mark and the body of its row as blocks. See `FoundEntries`. */
  readonly rows: Uint8Array;
  /** The answer is complete up to this position, which is included. Undefined: to the end of the range. */
  readonly bound: Uint8Array | undefined;
  /** The range begins among more long texts with the same beginning than a scan can sort. The answer is void. */
  readonly tooManyAlike?: boolean;
  /** A row whose lists have too many combinations to be indexed. The answer is void. */
  readonly unindexed?: Uint8Array | undefined;
  /** The partitions about which the answer says nothing. */
  readonly unanswered: readonly { readonly partition: number; readonly why: WhyUnanswered }[];
  /** Only if the scan asks for it, and the shard has the index. */
  readonly size?: IndexSize;
}

export interface IndexStats extends IndexDefinition {
  /** About how much of the shard's rows has been read. It is 1 only when the index is built. */
  readonly builtShare: number;
  /** After a crash, these two may be a little off until the scrub has read the index. */
  readonly entries: number;
  readonly bytes: number;
}
