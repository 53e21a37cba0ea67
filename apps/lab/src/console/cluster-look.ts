import type { BucketInfo } from "@coterie/client/core";

/** A real cluster at one moment, as `coterie console` tells it to its page. */
export interface ClusterLook {
  /** Which requests fail, the worst first, and what to do: the lines of `coterie status`. */
  readonly outages: readonly string[];
  readonly advice: readonly string[];
  /** A sentence for each part of this look that is missing or old, because its request has failed. */
  readonly gaps: readonly string[];
  /** In the order of their ids. */
  readonly nodes: readonly NodeLook[];
  /** What the nodes that answered know of one another. */
  readonly links: readonly LinkLook[];
  readonly ring: RingLook;
  /** The last repair that somebody has ordered, at each owner that tells. */
  readonly repairs: readonly RepairLook[];
  /** Those that the user may see. */
  readonly buckets: readonly BucketLook[];
  /** The table of `coterie status`. It has no rows unless there are several regions. */
  readonly regions?: TableLook;
  /** The table of `coterie consumer list`, and sentences about those that need attention. */
  readonly consumers?: (TableLook & { readonly problems: readonly string[] }) | undefined;
  /** Which nodes are at their capacity, and what to do, in sentences. Undefined: all have room. */
  readonly atCapacity?: string | undefined;
  /** The cells, and which further failure would cost a majority, in sentences. */
  readonly survival?: readonly string[];
  /** One for each region. */
  readonly placements?: readonly PlacementLook[] | undefined;
  /** A string says why it is not known. */
  readonly top?: TopLook | string;
}

/** The latest look, and how long ago the nodes have answered for it. */
export interface ClusterAnswer extends ClusterLook {
  readonly ageMs: number;
}

export interface NodeLook {
  readonly id: string;
  readonly address: string;
  readonly isOwner: boolean;
  readonly cell?: string | undefined;
  /** What most of the others say of it: alive, suspect, dead or unknown. */
  readonly state: string;
  /** Who avoids it because it answers late, and for how long, in sentences that follow its id. */
  readonly avoided?: string | undefined;
  readonly isAvoidedForLong?: boolean;
  /** Whether it reports about itself. What follows is 0 or empty if not. */
  readonly isAnswering: boolean;
  readonly version: string;
  readonly uptimeMs: number;
  /** The node's part of all replicas, from 0 to 1. */
  readonly share: number;
  readonly rows: number;
  readonly diskBytes: number;
  readonly diskFreeBytes?: number | undefined;
  readonly hints: number;
  /** Some of the nodes that its hints are for. */
  readonly hintsFor: readonly string[];
  readonly recoveringPartitions: number;
  readonly degraded: string;
  /** Time since all its data was last known to equal that of the other replicas. */
  readonly unrepairedMs: number;
  readonly repairFailure: string;
  /** What `coterie status` finds wrong with it, besides its state and its silence. */
  readonly problems: readonly string[];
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

export interface RepairLook {
  readonly node: string;
  readonly isRunning: boolean;
  /** 0 until they begin. Before that, the node may verify its data. */
  readonly comparisons: number;
  readonly compared: number;
  readonly failed: number;
}

export interface ChangeLook {
  readonly kind: string;
  readonly nodes: readonly string[];
  readonly copied: number;
  readonly toCopy: number;
  readonly isPaused: boolean;
  readonly isAborting: boolean;
}

/** Where a key is, what each of its primaries has, and its value. */
export interface KeyLook {
  readonly partition: number;
  readonly replicas: readonly ReplicaLook[];
  /** A string says why it is not known. */
  readonly value: ValueLook | string;
}

export interface ReplicaLook {
  readonly node: string;
  /** Why it did not answer. Empty: it did. */
  readonly error: string;
  readonly isRecovering: boolean;
  /** Another replica has a write that this one lacks. */
  readonly isBehind: boolean;
  /** What a read of this replica alone would return. Undefined: it is not known. */
  readonly values: readonly SiblingLook[] | undefined;
  /** What unfinished transactions have left in a linearizable key, in sentences. */
  readonly transactions: readonly string[];
  readonly versions: readonly VersionLook[];
}

export interface VersionLook {
  readonly operation: string;
  /** Only of a linearizable key, which names no operation. */
  readonly version?: number | undefined;
  readonly isDeleted: boolean;
}

/** A table of the command line. */
export interface TableLook {
  readonly aside?: string;
  readonly columns: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

/** Where the partitions are, for buckets with three replicas. */
export interface PlacementLook {
  /** Empty: the cluster has no regions. */
  readonly region: string;
  /** `fair` is the share that the owner's weight entitles it to. */
  readonly owners: readonly {
    readonly id: string;
    readonly zone: string;
    readonly share: number;
    readonly fair: number;
  }[];
  /** The first primary of each partition, or of evenly spaced ones in a large ring. */
  readonly slices: readonly string[];
}

export interface BucketLook extends BucketInfo {
  /** Without the copies. Undefined: no owner could tell. */
  readonly size:
    | { readonly keys: number; readonly bytes: number; readonly whyEstimated: string }
    | undefined;
}

/** What clients have asked for most, as in `coterie top`. */
export interface TopLook {
  readonly seconds: number;
  readonly reads: RankingLook;
  readonly writes: RankingLook;
  readonly uncounted: readonly { readonly id: string; readonly reason: string }[];
}

export interface RankingLook {
  readonly requests: number;
  /** Keys, then groups, then partitions. */
  readonly entries: readonly RankedLook[];
  readonly hidden: number;
  readonly undercountMax: number;
}

export interface RankedLook {
  readonly partition: number;
  readonly bucket?: string | undefined;
  readonly group: Name | undefined;
  readonly key: Name | undefined;
  readonly requests: number;
  readonly share: number;
  readonly hot: boolean;
}

/** One moment of the plots. What is absent was not measured. */
export interface Sample {
  readonly number: number;
  readonly atMs: number;
  /** Empty: nobody has answered. */
  readonly nodes: readonly NodeSample[];
  /** Of all nodes that have reported theirs. */
  readonly traffic?: Traffic | undefined;
}

export interface NodeSample {
  readonly id: string;
  readonly traffic?: Traffic | undefined;
  readonly hints?: number;
  readonly diskBytes?: number;
  /** Only in the first sample after a restart. */
  readonly restartedAtMs?: number;
}

/** Requests per second since the sample before, and their latencies if there were any. */
export interface Traffic {
  readonly reads: number;
  readonly writes: number;
  readonly failed: number;
  readonly rejected: number;
  readonly readMs: Readonly<Record<"p50" | "p95" | "p99", number>> | undefined;
  readonly writeMs: Traffic["readMs"];
}

/** A key or a group: as people read it, and its exact bytes if these are not that text. */
export interface Name {
  readonly text: string;
  readonly base64?: string;
}

export interface KeyPage {
  readonly rows: readonly KeyRow[];
  readonly hasMore: boolean;
  /** For a query: what to try if it has found nothing. */
  readonly advice?: string | undefined;
}

export type KeyRow =
  | { readonly type: "group"; readonly name: Name }
  | {
      readonly type: "key";
      readonly name: Name;
      /** Absent in the listing of one group. */
      readonly group?: Name;
      readonly preview: string;
      readonly siblings: number;
      readonly bytes: number;
    };

export interface ValueLook {
  /** Empty: the key is absent. */
  readonly siblings: readonly SiblingLook[];
  /** Only of a linearizable key. */
  readonly version?: number | undefined;
  /** The replica that has given the value. Only set if others are behind. */
  readonly replica?: string;
  /** An acknowledged write may be missing. */
  readonly isUnsure?: boolean;
}

export interface ValueText {
  readonly format: "text" | "JSON" | "binary";
  readonly text: string;
  /** The text is only the beginning of the value. */
  readonly isCut: boolean;
}

export interface SiblingLook extends ValueText {
  /** Names it for a download. */
  readonly digest: string;
  readonly bytes: number;
  readonly writtenAtMs: number;
  readonly expiresAtMs: number | undefined;
}
