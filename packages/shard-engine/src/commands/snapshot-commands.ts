import type { Ballot } from "@coterie/caspaxos";
import type { RowKey } from "@coterie/core";

/** Begins a snapshot of linearizable buckets: the shard remembers what their keys are now, while they change. */
export interface BeginSnapshot {
  readonly id: string;
  readonly epoch: number;
  /** The `bucketIdOf` their rows. */
  readonly bucketIds: readonly string[];
}

export interface SnapshotBegun {
  readonly type: "snapshotBegun";
  /** The partitions of which the shard may have forgotten something. */
  readonly recovering: readonly number[];
}

export interface ReadSnapshot {
  readonly id: string;
  readonly rows: readonly RowKey[];
  readonly withStates: boolean;
}

/** What the shard had accepted for a key when the snapshot began. */
export interface SnapshotKey {
  /** Undefined: nothing. */
  readonly ballot: Ballot | undefined;
  /** Empty unless it was asked for. */
  readonly state: Uint8Array;
  readonly stateBytes: number;
  readonly isRecovering: boolean;
}

export interface SnapshotKeys {
  readonly type: "snapshotKeys";
  /** One for each row of the question. */
  readonly keys: readonly SnapshotKey[];
}
