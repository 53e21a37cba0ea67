import type { NodeId } from "@coterie/core";
import type { RingRecord } from "@coterie/hash-ring";
import type { ChangeRequest } from "../src/index.ts";

/** What is explored, and how far. There is one partition with one key, N=3 and R=W=2. */
export interface Setting {
  /** The ring under which all nodes serve at first. */
  readonly ring: RingRecord;
  readonly nodes: readonly NodeId[];
  /** The ring changes that an operator begins. Each begins at any moment after the one before is over. */
  readonly changes: readonly ChangeRequest[];
  /** How often an operator may abort a change, at any moment. */
  readonly aborts: number;
  /** How many disks may be lost, at any moment. Default: none. */
  readonly losses?: number;
  /** The only node whose disk may be lost. Default: it can be any node. */
  readonly lossAt?: NodeId;
  /** Orders that an operator has given before the run begins, and that no node has heard of yet. */
  readonly already?: readonly ("begins" | "aborts")[];
  /**
   * What clients do, one after the other, before they read: a write, or a write and a delete. `collected`: both were
   * done long ago, and the tombstone was collected since. Only the node `ghostAt` still has the old value, and no read
   * may return it.
   */
  readonly history: "write" | "write, delete" | "collected";
  readonly ghostAt?: NodeId;
  /** A gainer that has no room: its scans copy no row. */
  readonly fullAt?: NodeId;
  /** Two nodes with the same role. Worlds that differ only by their names then count as one. */
  readonly alike?: readonly [NodeId, NodeId] | undefined;
  /** A condition that is taken away, to show that it is needed. */
  readonly without?: Condition;
}

/** The conditions that the safety of a ring change rests on. */
export type Condition =
  | "writes reach the new owners while joining"
  | "writes reach the old owners while switched"
  | "reads ask the old owners while joining"
  | "every gainer scans, whether the change names it or not"
  | "N - wMin + 1 sources are scanned"
  | "owners that stay scan when there are fewer than N"
  | "owners that stay scan when a gainer has no room"
  | "a source is scanned in joining"
  | "a gainer scans in joining"
  | "scans for another change do not count"
  | "a gainer is told of collections as it copies"
  | "N - rMin + 1 old owners know that the ring has switched"
  | "N - rMin + 1 new owners know that the change was aborted"
  | "the epoch is compared when the row is written"
  | "the epoch is compared at all"
  | "answers under another epoch do not count"
  | "a phase is durable before a node serves under it"
  | "losers keep their rows until the ring is stable"
  | "the record is one register"
  | "a recovery waits for a new epoch"
  | "a node that lost its disk hears of the newest ring before it confirms writes"
  | "the new epoch is later than any that a majority knows";
