import { itemHash, LeafSpace, MerkleTree } from "@coterie/merkle-tree";
import {
  leafShape,
  type MemorySnapshot,
  partitionOfRow,
  rowsOnDisk,
  tokenOf,
} from "@coterie/shard-engine";
import { causalityOf, encodeVersions } from "@coterie/versions";
import { digestText } from "../world/event-log.ts";

/** A node of a Merkle tree that has rows below it. */
interface TreeNode {
  readonly index: number;
  /** The checksum of the rows below this node. Replicas with the same rows there have the same checksum. */
  readonly digest: string;
}

/** The Merkle tree of a partition as far as it is filled, from the root to the leaves. */
export interface StoredTree {
  readonly fanOut: number;
  readonly levels: readonly (readonly TreeNode[])[];
}

/** The tree that a node keeps of the rows on its disk. It is the one that it compares with those of other replicas. */
export function storedTree(
  disk: MemorySnapshot,
  partition: number,
  partitions: number,
): StoredTree {
  const shape = leafShape(partitions);
  const space = new LeafSpace(partitions, shape.leaves);
  const tree = new MerkleTree(shape);
  for (const { rowKey, versions, hintFor } of rowsOnDisk(disk)) {
    if (versions === undefined || hintFor.length > 0) continue;
    if (partitionOfRow(rowKey, partitions) !== partition) continue;
    const hash = itemHash(rowKey, causalityOf(encodeVersions(versions)));
    tree.add(space.leafOf(tokenOf(rowKey)), hash);
  }
  const levels = Array.from({ length: tree.depth + 1 }, (_, level) =>
    Array.from({ length: tree.width(level) }, (_, index) => {
      return { index, digest: digestText(tree.digest(level, index)) };
    }).filter(({ digest }) => digest !== EMPTY),
  );
  return { fanOut: shape.fanOut, levels };
}

const EMPTY = "0".repeat(16);
