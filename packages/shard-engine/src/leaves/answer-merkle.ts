import { CodecError, compareBytes, type RowKey, type Token } from "@coterie/core";
import {
  decodeExchangeRequest,
  encodeExchangeReply,
  type Item,
  itemHash,
  leafSum,
  MerkleTree,
  respond,
} from "@coterie/merkle-tree";
import type { TreeId } from "@coterie/merkle-tree/internal";
import { type Slice, type SliceRequest, sameDigest } from "@coterie/merkle-tree/internal";
import { causalityOf } from "@coterie/versions";
import type { MerkleAnswer, MerkleQuestion } from "../commands/merkle-question.ts";
import { refused } from "../commands/refusal.ts";
import { decodeFoundRow } from "../row-format/row-codec.ts";
import { writeUint32 } from "../row-format/uint32.ts";
import { entriesOf } from "../store/entries-of.ts";
import type { OrderedTransaction } from "../store/ordered-store.ts";
import type { MerkleLeaves } from "./merkle-leaves.ts";

const EMPTY: Token = { high: 0, low: 0 };

/** What one question reads at most. All requests of the shard wait meanwhile, and the keys must fit into a message. */
const SLICE = { rows: 1_024, keyBytes: 256 << 10, valueBytes: 4 << 20 };

/**
 * Answers a question from the leaves, and from the rows if it asks for keys. If rows do not add up to their leaf, the
 * sums of the whole partition are read again. Throws `CodecError` for a request that cannot be decoded.
 */
export function answerMerkle(
  transaction: OrderedTransaction,
  leaves: MerkleLeaves,
  question: Exclude<MerkleQuestion, { type: "empty" }>,
  noteDamaged: (rowKey: RowKey) => void,
  isRecovering: (partition: number) => boolean,
): MerkleAnswer {
  if (question.type === "roots") {
    return { type: "roots", roots: question.of.map((of) => rootOf(leaves, of)) };
  }
  const { of } = question;
  const tree = treeOf(leaves, of);
  if (tree === undefined) {
    const why = leaves.whyUnreadable(of.partition);
    return why === undefined ? { type: "unread" } : refused("storage", why);
  }
  if (question.type === "leaves") {
    return { type: "leaves", shape: tree.shape, leaves: tree.encodeLeaves() };
  }
  const isBounded = question.type === "items" ? question.slice !== undefined : question.bounded;
  const reader = new LeafReader(transaction, leaves, of, noteDamaged, isBounded === true);
  const answer =
    question.type === "items"
      ? answerItems(reader, tree, question.leaf, question.slice ?? {})
      : answerExchange(reader, tree, question.request);
  if (reader.hasMetWrongSum) leaves.compareAgain(of.partition);
  // If the rows are not what the leaves say, some may be damaged or lost. So this replica is not whole.
  return { ...answer, recovering: reader.hasMetWrongSum || isRecovering(of.partition) };
}

function answerItems(
  reader: LeafReader,
  tree: MerkleTree,
  leaf: number,
  request: SliceRequest,
): { type: "items" } & Slice {
  if (leaf >= tree.shape.leaves) throw new CodecError(`the tree has no leaf ${leaf}`);
  const { items, next } = reader.read(tree, leaf, request);
  const { sum } = request;
  const same = next === undefined && sum !== undefined && sameDigest(leafSum(items), sum);
  return { type: "items", items: same ? [] : items, next, same };
}

function answerExchange(
  reader: LeafReader,
  tree: MerkleTree,
  encoded: Uint8Array,
): { type: "reply"; reply: Uint8Array; tooLarge: boolean } {
  const request = decodeExchangeRequest(encoded);
  let tooLarge = false;
  const listed = respond(request, tree, (leaf) => {
    if (tooLarge) return [];
    const { items, next } = reader.read(tree, leaf, {});
    tooLarge = next !== undefined;
    return items;
  });
  const { reply } = tooLarge ? respond(request, tree, () => []) : listed;
  return { type: "reply", reply: encodeExchangeReply(reply), tooLarge };
}

function rootOf(leaves: MerkleLeaves, { partition, n }: TreeId): Token | undefined {
  const known = leaves.of(partition);
  if (known === undefined) leaves.readNext(partition);
  return known && (known.tree(n)?.root ?? EMPTY);
}

function treeOf(leaves: MerkleLeaves, { partition, n }: TreeId): MerkleTree | undefined {
  const known = leaves.of(partition);
  if (known === undefined) leaves.readNext(partition);
  return known && (known.tree(n) ?? new MerkleTree(known.shape));
}

/** Reads the rows of one tree for one question. If it is bounded, all its reads together are at most one slice. */
class LeafReader {
  /** Whether a leaf was read whole, and its rows did not add up. `Scrub` checks the leaves of several slices. */
  hasMetWrongSum = false;
  readonly #transaction: OrderedTransaction;
  readonly #leaves: MerkleLeaves;
  readonly #of: TreeId;
  readonly #noteDamaged: (rowKey: RowKey) => void;
  readonly #isBounded: boolean;
  readonly #left = { ...SLICE };

  constructor(
    transaction: OrderedTransaction,
    leaves: MerkleLeaves,
    of: TreeId,
    noteDamaged: (rowKey: RowKey) => void,
    isBounded: boolean,
  ) {
    this.#transaction = transaction;
    this.#leaves = leaves;
    this.#of = of;
    this.#noteDamaged = noteDamaged;
    this.#isBounded = isBounded;
  }

  /** Damaged rows and those of another N are left out, but count as read. */
  read(tree: MerkleTree, leaf: number, request: SliceRequest): Slice {
    const { partition, n } = this.#of;
    const whole = leafRange(this.#leaves, partition, leaf, leaf + 1);
    const { from = whole.from, to = whole.to } = request;
    if (compareBytes(from, whole.from) < 0 || (to && whole.to && compareBytes(to, whole.to) > 0)) {
      throw new CodecError(`the slice is not within leaf ${leaf}`);
    }
    const left = this.#left;
    const items: Item[] = [];
    for (const { key, value } of entriesOf(this.#transaction, "rows", from, to)) {
      if (this.#isBounded && Math.min(left.rows, left.keyBytes, left.valueBytes) <= 0) {
        return { items, next: key };
      }
      left.rows--;
      left.keyBytes -= key.length;
      left.valueBytes -= value.length;
      const stored = decodeFoundRow(key, value);
      if (stored === undefined) this.#noteDamaged(key);
      else if (stored.n === n)
        items.push({ key, hash: itemHash(key, causalityOf(stored.versions)) });
    }
    const isWhole = request.from === undefined && request.to === undefined;
    if (isWhole && !sameDigest(leafSum(items), tree.leaf(leaf))) this.hasMetWrongSum = true;
    return { items };
  }
}

/** The row keys of the leaves `from` … `to` - 1 of a partition. */
export function leafRange(
  { space }: MerkleLeaves,
  partition: number,
  from: number,
  to: number,
): { readonly from: Uint8Array; readonly to: Uint8Array | undefined } {
  const first = space!.firstToken(partition, from);
  const end = space!.firstToken(partition, to);
  return { from: tokenBytes(first!), to: end && tokenBytes(end) };
}

function tokenBytes({ high, low }: Token): Uint8Array {
  const bytes = new Uint8Array(8);
  writeUint32(bytes, 0, high);
  writeUint32(bytes, 4, low);
  return bytes;
}
