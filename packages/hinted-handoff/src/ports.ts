import type { Clock, NodeId, NodeIdList, RowKey, Timers } from "@coterie/core";
import type { Era } from "@coterie/versions";

/** A write that a primary has missed. It is kept until all primaries have it. */
export interface Hint {
  /** The row's key. */
  readonly rowKey: RowKey;
  /** The version set for the primaries, encoded. */
  readonly versions: Uint8Array;
  /** The primaries that missed it. When one of them is back, the hint is sent to all that lack it. */
  readonly intendedFor: NodeIdList;
  /** When the first of its writes was kept, in milliseconds since the Unix epoch. */
  readonly sinceMs: number;
  /** The era of the row's partition here when the hint was read. Undefined: the first. */
  readonly era?: Era | undefined;
}

/** Some of the hints that this node keeps, in the order of their rows. */
export interface HintSlice {
  readonly hints: readonly Hint[];
  /** Where the next slice starts. Undefined if this was the last. */
  readonly next: Uint8Array | undefined;
}

/** The result of sending one hint to one primary. */
export type Delivery =
  /** The primary has these versions on disk, or newer ones that replace them. */
  | "durable"
  /** The primary cannot be reached or has refused the hint. It is tried again later. */
  | "later";

/** What the drainer needs of the node. No promise of it rejects. */
export interface HandoffPorts {
  readonly clock: Clock;
  readonly timers: Timers;
  /** Returns the next hints on disk, from the row `from` on. */
  readonly slice: (from: Uint8Array | undefined, limit: number) => Promise<HintSlice>;
  /**
   * Deletes the hint, or keeps it only for the primaries in `stillFor` (`listNodeIds`). It stays as it is if it has
   * grown since it was read.
   */
  readonly drop: (hint: Hint, stillFor?: string) => Promise<void>;
  /** The primaries of the row under the present ring. Empty if the bucket is not known yet. */
  readonly primaries: (rowKey: RowKey) => readonly NodeId[];
  /**
   * For a node that is leaving the ring, or has left it: the other nodes that may keep a hint of the row, in order.
   * Undefined if this node stays and keeps its hints until they are delivered.
   */
  readonly otherKeepers: (rowKey: RowKey) => readonly NodeId[] | undefined;
  /** Lets `keeper` keep the hint for a primary that lacks it, and waits until it is durable there. */
  readonly handOver: (keeper: NodeId, hint: Hint, primary: NodeId) => Promise<Delivery>;
  /** Whether it makes sense to send anything to the node. */
  readonly isReachable: (node: NodeId) => boolean;
  /** Sends the versions to a primary that lacks them, and waits until they are durable there. */
  readonly deliver: (to: NodeId, hint: Hint) => Promise<Delivery>;
}
