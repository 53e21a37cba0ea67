import type { Clock, NodeId, NodeIdList, Random, RowKey, Timers } from "@coterie/core";
import type { Era, Minted, RowRead, MintCommand as ShardMintCommand } from "@coterie/versions";
import type { Bucket } from "./bucket.ts";
import type { Lateness } from "./lateness.ts";
import type { Listener } from "./replica-calls.ts";
import type { ReplicaFailure } from "./replica-failure.ts";

/** The nodes of one row under one epoch of the ring. During a ring change there are two write groups. */
export interface Placement {
  readonly epoch: number;
  /** Lists of primaries. A write needs W of each. */
  readonly writeGroups: readonly (readonly NodeId[])[];
  /** A read needs R of each of these lists. There is one for each region that it asks. */
  readonly readGroups: readonly (readonly NodeId[])[];
  /**
   * The nodes that may take the place of primaries, in order. If there are none, a sloppy request is like a strict one.
   */
  readonly fallbacks: readonly NodeId[];
  /** All regions, that of the coordinator first. Undefined if the owners have none. */
  readonly regions?: readonly RegionPlacement[] | undefined;
}

/** The nodes of one row in one region. */
export interface RegionPlacement extends Pick<Placement, "writeGroups" | "fallbacks"> {
  readonly name: string;
  /** The members of its write groups. */
  readonly primaries: readonly NodeId[];
  /** Whether a write waits for this region. It gets a copy in any case. */
  readonly mustConfirm: boolean;
}

/** The quorum that a `Relay` is to reach in its region. */
export interface RelayOrder {
  readonly required: number;
  readonly strict: boolean;
}

/** What a `Relay` has achieved. */
interface Relayed {
  /** The nodes that have the copy on disk. */
  readonly confirmed: readonly NodeId[];
  /** Undefined if they are a quorum. */
  readonly whyTooFew: string | undefined;
  /** One of them that has answered with `outdone`. */
  readonly outdoneAt: NodeId | undefined;
}

/** A write that this node's own shard mints. The coordinator passes it on unchanged. */
export interface LocalMint extends ShardMintCommand {
  readonly bucket: Bucket;
}

/** The write in the shard's open transaction. It is not durable yet. */
export type MintStaged =
  Omit<Minted, "dot" | "recovering"> | Exclude<ReplicaFailure, { readonly type: "notSent" }>;

/** The result of a write at one replica. */
export type ReplicaWrite =
  | {
      readonly type: "durable";
      /** In `lww`: a version that the coordinator did not know has won over the write, because some clock is wrong. */
      readonly outdone?: true;
      /**
       * The replica has lost data, and no majority has told it the newest ring since. Strict writes do not count it.
       */
      readonly ringMayBeOld?: true;
      /** The answer is that of a relay, and speaks only for the nodes that it names. */
      readonly relayed?: Relayed;
    }
  | ReplicaFailure;

/** What one replica has of a row. */
export type ReplicaRead = Omit<RowRead, "epoch"> | ReplicaFailure;

/** Which part of a row a read needs. */
export type Want = "versions" | "causality";

/** Options of a merge. */
export interface MergeOptions {
  readonly epoch: number;
  /** On the monotonic clock, in milliseconds. The port answers by then. */
  readonly deadlineMs: number;
  /** The versions come from a repair or a hint, not from a client's write. */
  readonly repair: boolean;
  /** The receiver keeps the versions as a durable hint for these primaries, and does not merge them into its row. */
  readonly hintFor?: NodeIdList;
  /** The receiver passes the versions on to the replicas of its region. */
  readonly relay?: RelayOrder | undefined;
  /** The sender is a `Relay`, so the coordinator may never hear the receiver's answer. */
  readonly fromRelay?: boolean | undefined;
  /**
   * The era in which the versions were read. The replica refuses them if that was before the sweep of its last closed
   * round. Undefined: the first era.
   */
  readonly era?: Era | undefined;
  /** The span that this call belongs to, for other nodes (W3C Trace Context). */
  readonly traceparent?: string | undefined;
  /** Whether the write has reached its quorum without this copy. If so, the port may give the copy up as `notSent`. */
  readonly isSpare?: (() => boolean) | undefined;
}

/** Options of a read. */
export interface ReadOptions {
  readonly epoch: number;
  /** On the monotonic clock, in milliseconds. The port answers by then. */
  readonly deadlineMs: number;
  /** The node is asked as a fallback: it answers with its hint of the row. */
  readonly asFallback?: boolean;
  /** The span that this call belongs to, for other nodes (W3C Trace Context). */
  readonly traceparent?: string | undefined;
}

/**
 * A coordinator's access to the replicas: this node's own shard and the peers. In a node this is `ClusterReplicas`, in
 * a test a script. Errors are results (`notSent` or `lost`).
 */
export interface Replicas {
  readonly self: NodeId;
  /** Without it, no replica is ever late, and only hedges pass a slow one. */
  readonly lateness?: Lateness | undefined;
  /** The nodes of the row under the newest ring that this node has made durable. `eachRegion`: see `Consistency`. */
  placement(rowKey: RowKey, bucket: Bucket, eachRegion?: boolean): Placement;
  /** `onDurable` follows `onStaged` if the write was minted. A refusal may come before this method has returned. */
  mintFor(
    command: LocalMint,
    onStaged: Listener<MintStaged>,
    onDurable: Listener<ReplicaWrite>,
  ): void;
  /**
   * Merges a version set into the row of a node, this one included, and makes it durable. With `hintFor`, the node
   * keeps the set as a hint instead. `onReply` is called after this method has returned.
   */
  mergeFor(
    to: NodeId,
    rowKey: RowKey,
    versions: Uint8Array,
    bucket: Bucket,
    options: MergeOptions,
    onReply: Listener<ReplicaWrite>,
  ): void;
  /** Reads the committed row of a node, this one included. Returns it if it is in memory. If not, `onRead` gets it. */
  readFor(
    from: NodeId,
    rowKey: RowKey,
    want: Want,
    bucket: Bucket,
    options: ReadOptions,
    onRead: Listener<ReplicaRead>,
  ): ReplicaRead | undefined;
  /** Sorts the nodes by lateness, latency and phi, the best first. The place of this node among them means nothing. */
  rank(nodes: readonly NodeId[]): readonly NodeId[];
  /** The recent p95 of a node's answers, in milliseconds. */
  expectedLatencyMs(node: NodeId): number;
  /**
   * Whether it is already known that the node cannot be reached. False when unsure. So a write that can reach too few
   * nodes is refused before anything is sent, and does not end in doubt.
   */
  isDown(node: NodeId): boolean;
  /** Makes this node and `node` install the newer of their two rings. Settles in bounded time, also if that fails. */
  agreeOnEpoch(node: NodeId, theirEpoch: number): Promise<void>;
  /**
   * Stores a hint on this node for a primary that did not confirm a write. The write may have reached the primary
   * anyway. That does no harm, because merging is idempotent. For another region, `node` lists its primaries.
   */
  onMissed(
    node: NodeId,
    rowKey: RowKey,
    versions: Uint8Array,
    era: Era | undefined,
  ): void | Promise<void>;
}

/** Everything that a write or a read needs from outside. */
export interface Ports {
  readonly replicas: Replicas;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
}
