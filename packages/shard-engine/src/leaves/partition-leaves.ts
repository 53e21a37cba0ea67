import { ByteReader, ByteWriter, type RowKey, type Token } from "@coterie/core";
import { itemHash, MerkleTree, type TreeShape } from "@coterie/merkle-tree";
import { causalityOfRow, type StoredRow } from "../row-format/row-codec.ts";

/** A row as it counts in the sums of its partition. */
export interface CountedRow {
  /** The N of its bucket, which selects the tree. */
  readonly n: number;
  readonly hash: Token;
  /** Size of the key and the stored value. */
  readonly bytes: number;
}

/**
 * The sums of one partition: its number of rows, and for each N a Merkle tree over their clocks. Each N has its own
 * tree, because buckets of different N have different primaries. So two replicas compare only the rows that both should
 * hold.
 */
export class PartitionLeaves {
  readonly shape: TreeShape;
  rows = 0;
  /** Size of all keys and stored values. */
  rowBytes = 0;
  readonly #trees = new Map<number, MerkleTree>();
  /** The tree that was changed last, and its N. Most partitions have rows of one N only. */
  #lastN = 0;
  #last: MerkleTree | undefined;
  /** The stored trees, until one is needed. */
  #undecoded: ByteReader | undefined;

  constructor(shape: TreeShape) {
    this.shape = shape;
  }

  /** Undefined if there are no rows of this N. */
  tree(n: number): MerkleTree | undefined {
    this.#decodeTrees();
    return this.#trees.get(n);
  }

  /** Called when a row was changed, added (`before` is undefined) or deleted (`after` is undefined). */
  replace(leaf: number, before: CountedRow | undefined, after: CountedRow | undefined): void {
    this.#decodeTrees();
    if (before !== undefined && before.n === after?.n) {
      this.#treeFor(after.n).replace(leaf, before.hash, after.hash);
    } else {
      if (before !== undefined) this.#treeFor(before.n).remove(leaf, before.hash);
      if (after !== undefined) this.#treeFor(after.n).add(leaf, after.hash);
    }
    this.rows += (after === undefined ? 0 : 1) - (before === undefined ? 0 : 1);
    this.rowBytes += (after?.bytes ?? 0) - (before?.bytes ?? 0);
  }

  /** Counts a row that cannot be read. It takes space, and is in no tree. */
  countDamaged(bytes: number): void {
    this.rows++;
    this.rowBytes += bytes;
  }

  equals(other: PartitionLeaves): boolean {
    if (this.rows !== other.rows || this.rowBytes !== other.rowBytes) return false;
    this.#decodeTrees();
    other.#decodeTrees();
    for (const n of new Set([...this.#trees.keys(), ...other.#trees.keys()])) {
      const ours = this.#treeFor(n).root;
      const theirs = other.#treeFor(n).root;
      if (ours.high !== theirs.high || ours.low !== theirs.low) return false;
    }
    return true;
  }

  encode(): Uint8Array {
    this.#decodeTrees();
    const writer = new ByteWriter(1024).varint(this.shape.leaves);
    writer.varint(this.rows).varint(this.rowBytes).varint(this.#trees.size);
    for (const [n, tree] of this.#trees) writer.varint(n).block(tree.encodeLeaves());
    return writer.finish();
  }

  /** Reads the counts now, and the trees when they are needed. Undefined if the trees have another shape. */
  static decode(shape: TreeShape, bytes: Uint8Array): PartitionLeaves | undefined {
    const reader = new ByteReader(bytes);
    if (reader.varint() !== shape.leaves) return undefined;
    const leaves = new PartitionLeaves(shape);
    leaves.rows = reader.varint();
    leaves.rowBytes = reader.varint();
    leaves.#undecoded = reader;
    return leaves;
  }

  #decodeTrees(): void {
    const reader = this.#undecoded;
    if (reader === undefined) return;
    this.#undecoded = undefined;
    for (let left = reader.varint(); left > 0; left--) {
      const n = reader.varint();
      this.#trees.set(n, MerkleTree.decodeLeaves(this.shape, reader.block()));
    }
  }

  #treeFor(n: number): MerkleTree {
    if (this.#last !== undefined && this.#lastN === n) return this.#last;
    let tree = this.#trees.get(n);
    if (tree === undefined) {
      tree = new MerkleTree(this.shape);
      this.#trees.set(n, tree);
    }
    this.#lastN = n;
    this.#last = tree;
    return tree;
  }
}

/**
 * Hashes only the clocks, in canonical form. So replicas with the same versions have the same hash, whatever else they
 * store with a row, and an expired version changes nothing.
 */
export function countedRow(rowKey: RowKey, stored: StoredRow, valueBytes: number): CountedRow {
  return {
    n: stored.n,
    hash: itemHash(rowKey, causalityOfRow(stored)),
    bytes: rowKey.length + valueBytes,
  };
}
