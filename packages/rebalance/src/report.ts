import type { NodeId } from "@coterie/core";
import type { QuorumRules } from "./quorum-rules.ts";

/**
 * What one node reports about a ring change. Its epoch and its scans are durable there, and only grow while the change
 * runs. Hints and leftovers are counted under that epoch. So an old report may delay a step, but never causes one too
 * early.
 */
export interface NodeRingReport {
  /** The epoch of the ring under which the node serves. */
  readonly epoch: number;
  /** One for each different (N, rMin, wMin) among the buckets that the node knows. */
  readonly rules: readonly QuorumRules[];
  /** What the node has scanned for the running change. Undefined if it knows of none. */
  readonly scans: ScanReport | undefined;
  /** Rows that the node still has of partitions of which it is no primary. */
  readonly leftovers: LeftoverReport;
  /** The hints that the node keeps. Undefined if it runs an older version, which does not report them. */
  readonly hints?: HintReport | undefined;
  /** Undefined if the node runs a release before 0.4.0. */
  readonly handover?: HandoverReport | undefined;
}

/** The owners before or after a change. */
export type Side = "old" | "new";

/**
 * Why a change must not end with one side, which has too few whole primaries for some linearizable keys. `copying`:
 * the node is bringing the keys there. `lastCopy`: it has keys for which no primary of that side answers.
 */
export type HandoverReport = { [side in Side]?: "copying" | "lastCopy" };

/** What a node has scanned for one ring change. */
export interface ScanReport {
  /** `RecordedChange.id`. Scans for another change prove nothing about this one. */
  readonly change: string;
  /**
   * The partitions that the node has scanned completely, by source. All their rows are durable at the node. Each scan
   * began when both nodes served under a ring of this change, and the source was not recovering.
   */
  readonly whole: ReadonlyMap<NodeId, ReadonlySet<number>>;
  /** The same for sources that were recovering. These scans count only for a change that accepts loss. */
  readonly partial: ReadonlyMap<NodeId, ReadonlySet<number>>;
  /**
   * Like `whole`, but the node has adopted only the era of the source, because it has no room for the rows. It has
   * marked these partitions as recovering.
   */
  readonly skipped?: ReadonlyMap<NodeId, ReadonlySet<number>>;
  /**
   * Sources that cannot be read at present, and why, as half a sentence: "it does not answer". The node names itself
   * while it is recovering.
   */
  readonly obstacles: ReadonlyMap<NodeId, string>;
}

/** Rows of partitions that the node gave up and has not deleted yet. */
export interface LeftoverReport {
  /** Number of partitions with such rows. At least 1 until the node has checked its rows under the present ring. */
  readonly partitions: number;
  /** Owners with which the node cannot compare these rows at present, and why. */
  readonly obstacles: ReadonlyMap<NodeId, string>;
}

/** The hints that the node keeps. They were counted after the report's epoch was in force at the node. */
export interface HintReport {
  readonly kept: number;
  /** How many of them each primary lacks, according to the last attempt to deliver them. */
  readonly lacking: ReadonlyMap<NodeId, number>;
}
