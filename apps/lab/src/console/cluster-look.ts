/** A real cluster at one moment, as `coterie console` tells it to its page. */
export interface ClusterLook {
  /** In the order of their ids. */
  readonly nodes: readonly NodeLook[];
  /** What the nodes that answered know of one another. */
  readonly links: readonly LinkLook[];
  readonly ring: RingLook;
  /** The comparison of replicas that somebody has asked for. Undefined: none is running. */
  readonly repair: { readonly comparisons: number; readonly compared: number } | undefined;
  readonly buckets: readonly string[];
}

export interface NodeLook {
  readonly id: string;
  readonly address: string;
  readonly isOwner: boolean;
  /** What most of the others say of it: alive, suspect, dead or unknown. */
  readonly state: string;
  /** Whether it reports about itself. What follows is 0 or empty if not. */
  readonly isAnswering: boolean;
  readonly version: string;
  readonly uptimeMs: number;
  /** The node's part of all replicas, from 0 to 1. */
  readonly share: number;
  readonly rows: number;
  readonly diskBytes: number;
  readonly hints: number;
  /** Some of the nodes that its hints are for. */
  readonly hintsFor: readonly string[];
  readonly recoveringPartitions: number;
  readonly recoveryWaitsFor: string;
  readonly degraded: string;
  /** Time since all its data was last known to equal that of the other replicas. */
  readonly unrepairedMs: number;
  readonly repairFailure: string;
  readonly suspectRows: number;
}

export interface LinkLook {
  readonly from: string;
  readonly to: string;
  readonly state: string;
  readonly phi: number;
  readonly latencyMs: number;
  readonly latencyP95Ms: number;
  /** Whether calls are sent: closed, open or half-open. */
  readonly circuit: string;
}

export interface RingLook {
  readonly epoch: number;
  readonly partitions: number;
  readonly phase: string;
  readonly change: ChangeLook | undefined;
  /** Nodes that the next step waits for, with clauses that say why. */
  readonly blockers: readonly { readonly node: string; readonly reason: string }[];
  readonly rivals: readonly string[];
}

export interface ChangeLook {
  readonly kind: string;
  readonly nodes: readonly string[];
  readonly copied: number;
  readonly toCopy: number;
  readonly isPaused: boolean;
  readonly isAborting: boolean;
}

/** Where a key is, and what each of its replicas has. */
export interface KeyLook {
  readonly bucket: string;
  readonly key: string;
  /** Absent or empty: the key has no group. */
  readonly group?: string;
  readonly partition: number;
  readonly primaries: readonly string[];
  readonly replicas: readonly ReplicaLook[];
}

export interface ReplicaLook {
  readonly node: string;
  /** Why it did not answer. Empty: it did. */
  readonly error: string;
  readonly isRecovering: boolean;
  readonly keptBecause: string;
  readonly versions: readonly VersionLook[];
}

export interface VersionLook {
  readonly operation: string;
  readonly isDeleted: boolean;
  readonly valueBytes: number;
  readonly writtenAtMs: number;
}
