import type { Clock, NodeId, Random, RowKey, Timers, Token } from "@coterie/core";
import type { ExchangeReply, ExchangeRequest, Item, MerkleTree } from "@coterie/merkle-tree";
import type { Slice, SliceRequest, TreeId } from "@coterie/merkle-tree/internal";

/** Why something could not be done now, as a sentence. */
export interface Unavailable {
  readonly type: "unavailable";
  readonly reason: string;
}

/** The answer of the other side of an exchange. */
export interface PeerAnswer {
  readonly type: "reply";
  readonly reply: ExchangeReply;
  /** Whether the peer may lack rows of the partition. */
  readonly recovering: boolean;
  /** The leaves have too many rows for one list, and are empty in the reply. Only with `ComparePorts.slices`. */
  readonly tooLarge?: boolean;
}

/** Reads parts of a leaf. */
export interface SlicePorts {
  /** At this node. Undefined while its rows are still being read. */
  readonly read: (of: TreeId, leaf: number, request: SliceRequest) => Promise<Slice | undefined>;
  readonly ask: (
    peer: NodeId,
    of: TreeId,
    leaf: number,
    request: SliceRequest,
  ) => Promise<({ readonly type: "slice" } & Slice) | Unavailable>;
}

/** In which directions a row was copied. `failure` says why something could not be done, as a sentence. */
export interface RepairedRow {
  readonly pulled: boolean;
  readonly pushed: boolean;
  readonly failure: string | undefined;
}

/** Rows that were copied to the other replica or from it. */
export interface MovedRows {
  readonly rows: number;
  /** Why some rows were not copied, as a sentence. Undefined if all were. */
  readonly failure: string | undefined;
}

/** What the comparison of replicas needs from the node. No promise of it rejects. */
export interface ComparePorts {
  readonly clock: Clock;
  readonly timers: Timers;
  /** With it, differences are repaired in a random order. */
  readonly random?: Random;
  /** Whether no client uses this replica at present. Then repairs follow one another without a rest. */
  readonly isQuiet?: () => boolean;
  /** The roots of these trees on this node, in the same order. Undefined while rows are still being read. */
  readonly roots: (of: readonly TreeId[]) => Promise<readonly (Token | undefined)[]>;
  /** Asks the peer which of these trees differ. The answer has their indices. */
  readonly askRoots: (
    peer: NodeId,
    of: readonly TreeId[],
    roots: readonly Token[],
  ) => Promise<{ readonly type: "differing"; readonly indices: readonly number[] } | Unavailable>;
  /** This node's tree as it is now. Undefined while its rows are still being read. */
  readonly tree: (of: TreeId) => Promise<MerkleTree | undefined>;
  /** This node's rows in one leaf, by key. */
  readonly items: (of: TreeId, leaf: number) => Promise<readonly Item[] | undefined>;
  /** Without these, each leaf is read whole by `items`, however large it is. */
  readonly slices?: () => SlicePorts | undefined;
  readonly ask: (
    peer: NodeId,
    of: TreeId,
    request: ExchangeRequest,
  ) => Promise<PeerAnswer | Unavailable>;
  /**
   * Makes one row equal at both replicas. `pull` merges the peer's versions here, `push` merges this node's versions
   * there, and `both` does one and then, if necessary, the other. All results are durable.
   */
  readonly repairRow: (
    peer: NodeId,
    rowKey: RowKey,
    direction: "pull" | "push" | "both",
  ) => Promise<RepairedRow>;
  /** Copies all rows of the leaves `from` … `to` - 1, page by page. */
  readonly pullLeaves: (peer: NodeId, of: TreeId, from: number, to: number) => Promise<MovedRows>;
  readonly pushLeaves: (peer: NodeId, of: TreeId, from: number, to: number) => Promise<MovedRows>;
}
