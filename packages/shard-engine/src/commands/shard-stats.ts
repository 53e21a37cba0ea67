import type { ActorId } from "@coterie/vector-clock";
import type { StoreStats } from "../store/ordered-store.ts";
import type { IndexStats } from "./index-commands.ts";
import type { JournalStats } from "./journal-commands.ts";

/** What a shard reports about itself. Counters begin when it is opened. */
export interface ShardStats {
  readonly shard: number;
  readonly shards: number;
  /** The epoch of the ring. 0 if none is installed. */
  readonly epoch: number;
  /** The actor that mints in this process. Undefined until a new one is durable. */
  readonly actor: ActorId | undefined;
  /** The actors of up to 32 of the last starts on this store, this one included. */
  readonly actors: readonly ActorId[];
  /**
   * Number of rows, and the size of their keys and values. Exact once `counted` is true. The background work counts
   * them.
   */
  readonly rows: number;
  readonly rowBytes: number;
  readonly counted: boolean;
  /** Number of linearizable keys, with deleted ones that are not dropped yet. */
  readonly linearizableKeys: number;
  /** Their size with their states. After a crash it is an estimate, until the background work has counted them. */
  readonly linearizableBytes?: number;
  /** Number of partitions whose rows were verified against checksums and leaves. */
  readonly scrubbedPartitions: number;
  /** Number of verified partitions whose leaves were wrong. They have been corrected. */
  readonly correctedPartitions: number;
  /** In how many places lost or damaged data of any kind was found. */
  readonly damageFound?: number;
  /** How long ago the scrub last ended a pass over all data, or else since when it has run on this store. */
  readonly scrubAgeMs?: number;
  /** Number of damaged rows that were found and not yet overwritten. */
  readonly suspectRows: number;
  /** Partitions with damaged rows, ascending. */
  readonly suspectPartitions: readonly number[];
  /** Partitions that are recovering, ascending. */
  readonly recoveringPartitions: readonly number[];
  /** For each recovering partition, the ring epoch from which on its recovery may end. 0 if none is set yet. */
  readonly recoveryEpochs: readonly number[];
  /** Number of times that partitions were marked as recovering. */
  readonly recoveryMark: number;
  /** Number of hints for other nodes, and the size of their keys and values. */
  readonly hints: number;
  readonly hintBytes: number;
  /** The eras of all partitions that were ever swept: [partition, swept, collected]. */
  readonly eras: readonly (readonly [number, number, number])[];
  /** Absent if the shard stores nothing for feeds. */
  readonly journals?: JournalStats;
  /** Both are absent if the shard stores nothing for indexes. The entries of dropped ones wait to be deleted. */
  readonly indexes?: readonly IndexStats[];
  readonly droppedIndexes?: number;
  readonly minted: number;
  readonly merged: number;
  readonly read: number;
  readonly refused: number;
  readonly batches: number;
  readonly failedBatches: number;
  /** The last error of the store, as a sentence. */
  readonly lastFault: string | undefined;
  /** Why the disk could not return something in the last two minutes, as a sentence. Undefined if it could. */
  readonly readFault: string | undefined;
  /** Undefined if the store has no statistics. */
  readonly storage: StoreStats | undefined;
}
