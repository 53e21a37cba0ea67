import type { Token } from "@coterie/core";
import type { TreeShape } from "@coterie/merkle-tree";
import type { Slice, SliceRequest, TreeId } from "@coterie/merkle-tree/internal";
import type { Refused } from "./refusal.ts";

/** What a comparison of replicas asks a shard about its leaves. */
export type MerkleQuestion =
  /** The roots of these trees, in this order. */
  | { readonly type: "roots"; readonly epoch: number; readonly of: readonly TreeId[] }
  /** All leaves of one tree, to compare them with those of another replica. */
  | { readonly type: "leaves"; readonly epoch: number; readonly of: TreeId }
  /** The other side of an exchange. `request`: see `encodeExchangeRequest`. */
  | {
      readonly type: "exchange";
      readonly epoch: number;
      readonly of: TreeId;
      readonly request: Uint8Array;
      /** A list that would read more than one slice is answered with empty leaves and `tooLarge`. */
      readonly bounded?: boolean;
    }
  /** The rows of one leaf as the exchange needs them, by key. */
  | {
      readonly type: "items";
      readonly epoch: number;
      readonly of: TreeId;
      readonly leaf: number;
      /** Absent: the whole leaf, however large it is. */
      readonly slice?: SliceRequest;
    }
  /** Which of these partitions are empty. Not about leaves, but it saves copying partitions one by one. */
  | { readonly type: "empty"; readonly epoch: number; readonly partitions: readonly number[] };

export type MerkleAnswer =
  /** A root is undefined while the rows of its partition are still being read. */
  | { readonly type: "roots"; readonly roots: readonly (Token | undefined)[] }
  /** `leaves`: see `MerkleTree.encodeLeaves`. */
  | { readonly type: "leaves"; readonly shape: TreeShape; readonly leaves: Uint8Array }
  /** `reply`: see `encodeExchangeReply`. `recovering`: this replica may lack rows of the partition. */
  | {
      readonly type: "reply";
      readonly reply: Uint8Array;
      readonly recovering: boolean;
      readonly tooLarge?: boolean;
    }
  | ({ readonly type: "items" } & Slice)
  /** The partitions without rows, linearizable keys and hints, that had no collection round and are not recovering. */
  | { readonly type: "empty"; readonly partitions: readonly number[] }
  /** The rows of the partition are still being read. Ask again in a moment. */
  | { readonly type: "unread" }
  | Refused;
