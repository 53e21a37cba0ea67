import type { NodeId, NodeIdList, RowKey } from "@coterie/core";
import type { BucketRules, Era, MintCommand, Minted, RowRead } from "@coterie/versions";
import type { StorageErrorKind } from "../store/ordered-store.ts";
import type {
  AdoptEraCommand,
  Collected,
  RemoveExpiredValuesCommand,
  RoundCommand,
} from "./collection-commands.ts";
import type { IndexCommand } from "./index-commands.ts";
import type { LeaseJournalCommand, MaintainJournalsCommand } from "./journal-commands.ts";
import type {
  ClearLinearizableCommand,
  NoteDroppedKeysCommand,
  Voted,
  WriteLinearizableCommand,
} from "./linearizable-commands.ts";
import type { Refused } from "./refusal.ts";

export type {
  BucketRules,
  MintCommand,
  Minted,
  RowRead,
  Update,
  UpdateResult,
} from "@coterie/versions";
export type { ShardStats } from "./shard-stats.ts";

/** Merges a complete version set from another replica. */
export interface MergeCommand {
  readonly type: "merge";
  readonly epoch: number;
  readonly rowKey: RowKey;
  readonly bucket: BucketRules;
  /** `encodeVersions` of the set. */
  readonly versions: Uint8Array;
  /**
   * The era in which the set was read or minted. Undefined means `FIRST_ERA`, which is refused as soon as any round is
   * closed.
   */
  readonly era?: Era | undefined;
  /**
   * In `lww`: if a write loses in the merge only because the other timestamp is from the future, it is minted again
   * here. The node sets this when no coordinator sees to the write any more, and only while its own clock is right.
   */
  readonly mayRestamp?: boolean | undefined;
}

/** Installs a ring of a higher epoch. The ring is in force when it is durable. */
export interface InstallRingCommand {
  readonly type: "installRing";
  /** The id of this node. It is stored with the ring, and a store never belongs to another node. */
  readonly self: NodeId;
  /** See `encodeRingRecord`. */
  readonly record: Uint8Array;
}

/** Stores a value that the node needs at its next start. Undefined deletes it. */
interface PutMetaCommand {
  readonly type: "putMeta";
  /** Printable ASCII, short. */
  readonly key: string;
  readonly value: Uint8Array | undefined;
}

/**
 * Keeps a version set as a hint for primaries that missed it. This node is a fallback that takes the place of a
 * primary, or a coordinator whose copy was not confirmed. It need not own the partition.
 */
export interface KeepHintCommand {
  readonly type: "keepHint";
  readonly epoch: number;
  readonly rowKey: RowKey;
  readonly bucket: BucketRules;
  /** `encodeVersions` of the set. */
  readonly versions: Uint8Array;
  /** The primaries that missed the versions. They are added to those of an earlier hint of the row. */
  readonly intendedFor: NodeIdList;
  /** The era in which the set was read or minted. Undefined: the first. */
  readonly era?: Era | undefined;
}

/** Removes a hint that all primaries have durable, unless it has grown since it was read. */
export interface DropHintCommand {
  readonly type: "dropHint";
  readonly rowKey: RowKey;
  /** The versions that were delivered. */
  readonly versions: Uint8Array;
  /** The primaries that still miss it. The hint then stays, for them only. */
  readonly stillFor?: NodeIdList | undefined;
}

/** Deletes a leftover: a row that this node no longer owns after a ring change. */
export interface DropRowCommand {
  readonly type: "dropRow";
  readonly epoch: number;
  readonly rowKey: RowKey;
  /** The N of its bucket now. It may have grown since the row was written. */
  readonly n: number;
  /** The row is no leftover: its bucket was dropped. It is deleted whoever its primaries are, and `n` is not used. */
  readonly ofDroppedBucket?: boolean;
}

/**
 * Merges or drops neighbouring rows of one partition, with one answer and one commit. If a row is refused, that is the
 * answer, and the other rows may be written all the same. Otherwise it is `Merged`, without versions.
 */
export interface PageCommand {
  readonly type: "page";
  readonly writes: readonly (MergeCommand | DropRowCommand)[];
}

export type WriteCommand =
  | PageCommand
  | MintCommand
  | MergeCommand
  | KeepHintCommand
  | DropHintCommand
  | DropRowCommand
  | InstallRingCommand
  | PutMetaCommand
  | RecoveryCommand
  | RoundCommand
  | RemoveExpiredValuesCommand
  | AdoptEraCommand
  | LeaseJournalCommand
  | MaintainJournalsCommand
  | WriteLinearizableCommand
  | IndexCommand
  | ClearLinearizableCommand
  | NoteDroppedKeysCommand;

/** Reads one row. */
export interface ReadCommand {
  readonly epoch: number;
  readonly rowKey: RowKey;
  readonly bucket: BucketRules;
  /** `causality`: only the context and the dots (`causalityOf`), without values. */
  readonly want: "versions" | "causality";
  /** This node stands in for a primary, as a fallback: it answers with its hint of the row. */
  readonly asFallback?: boolean | undefined;
}

/** Reads hints in the order of their rows. */
export interface HintScan {
  /** The `next` of the previous slice. Undefined: from the start. */
  readonly from: Uint8Array | undefined;
  /** The highest number of hints. A slice also ends after 1 MiB. */
  readonly limit: number;
}

export interface KeptHint {
  readonly rowKey: RowKey;
  readonly versions: Uint8Array;
  /** The primaries that missed the versions. */
  readonly intendedFor: NodeIdList;
  /** Milliseconds since the Unix epoch. */
  readonly sinceMs: number;
  /** The era of the partition here. Undefined: the first. */
  readonly era?: Era | undefined;
}

export type HintScanResult =
  | {
      readonly type: "hints";
      readonly hints: readonly KeptHint[];
      /** Rows whose hints are damaged. All that can be done with them is to drop them. */
      readonly damaged?: readonly Uint8Array[];
      /** Where the next slice starts. Undefined if this was the last. */
      readonly next: Uint8Array | undefined;
    }
  | Refused;

/** Reads rows of one partition in key order, to copy, list or repair them. */
export interface ScanCommand {
  readonly epoch: number;
  readonly partition: number;
  /** The `next` of the previous slice. Undefined: from the start. */
  readonly from: Uint8Array | undefined;
  /** The highest number of rows. A slice also ends after 1 MiB. */
  readonly limit: number;
  readonly want: "versions" | "causality";
  /** Only the rows of this N in the leaves `from` … `to` - 1 of the partition's tree. */
  readonly leaves?: { readonly n: number; readonly from: number; readonly to: number };
}

export interface Merged {
  readonly type: "merged";
  /** The version set of the row now. */
  readonly versions: Uint8Array;
  readonly recovering: boolean;
  /**
   * In `lww`: the row's clock already covered the version that was sent, because it had arrived before or was replaced.
   */
  readonly wasAlreadySeen?: true | undefined;
  /** The era of the row's partition now. Undefined: the first. */
  readonly era?: Era | undefined;
}

/** The result of a write in the open transaction. The write is durable when `CommitResult` says so, not before. */
export type Staged =
  | Minted
  | Merged
  /** The command was carried out, and has no result. */
  | { readonly type: "accepted" }
  | Collected
  | Voted
  | Refused;

/**
 * The result of a batch, which is committed as a whole or not at all. `refused`: the command was refused when it was
 * staged, and nothing of it was written. `closed`: the shard ended before it answered, and the write may be durable.
 * `inDoubt`: the disk failed while the commit was written, and the next start may find the write.
 */
export type CommitResult =
  | { readonly type: "committed" }
  | {
      readonly type: "failed";
      readonly kind: StorageErrorKind | "refused" | "closed";
      /** A sentence. */
      readonly detail: string;
      readonly inDoubt?: true;
    };

export type ReadResult = RowRead | Refused;

/** The result has no field `era` before the first sweep of the partition. */
export function rowRead(
  versions: Uint8Array | undefined,
  recovering: boolean,
  epoch: number,
  era: Era | undefined,
): RowRead {
  if (era === undefined) return { type: "row", versions, recovering, epoch };
  return { type: "row", versions, recovering, epoch, era };
}

export interface ScannedRow {
  readonly rowKey: RowKey;
  readonly versions: Uint8Array;
}

export type ScanResult =
  | {
      readonly type: "rows";
      readonly rows: readonly ScannedRow[];
      /** Number of damaged rows, which are left out. */
      readonly suspects: number;
      /** Where the next slice starts. Undefined if this was the last. */
      readonly next: Uint8Array | undefined;
      readonly recovering: boolean;
      readonly epoch: number;
      /** The era of the partition here. Undefined: the first. */
      readonly era?: Era | undefined;
    }
  | Refused;

export interface MetaEntry {
  readonly key: string;
  readonly value: Uint8Array;
}

export type MetaResult =
  { readonly type: "meta"; readonly entries: readonly MetaEntry[] } | Refused;

/** Marks a partition, or all of the shard, as recovering, or ends the recovery. */
export interface SetRecoveringCommand {
  readonly type: "setRecovering";
  readonly partition: number | "all";
  readonly recovering: boolean;
  /**
   * The value of `ShardStats.recoveryMark` when the recovery of the partition began. If damage was found since then,
   * the recovery does not end.
   */
  readonly mark?: number;
  /** Nothing was lost: the node gains this one partition, and has no room to copy it. */
  readonly isSkipped?: true;
}

/**
 * Sets the epoch for partitions that were marked up to now and have none yet. Their recovery ends in this ring epoch or
 * a later one. This node must never have served under the epoch before the loss.
 */
interface SetRecoveryEpochCommand {
  readonly type: "setRecoveryEpoch";
  readonly epoch: number;
  /**
   * The value of `ShardStats.recoveryMark` before the epoch was chosen. Partitions that were marked since then need a
   * later epoch.
   */
  readonly mark: number;
}

/**
 * Deletes the damaged rows of a partition that nobody has overwritten. What they held is lost, so the partition
 * recovers.
 */
export interface DropDamagedCommand {
  readonly type: "dropDamaged";
  readonly partition: number;
}

type RecoveryCommand = SetRecoveringCommand | SetRecoveryEpochCommand | DropDamagedCommand;
