import type { RowKey, Token } from "@coterie/core";
import {
  decodeExchangeRequest,
  encodeExchangeReply,
  type Item,
  itemHash,
  leafSum,
  MerkleTree,
  respond,
  type TreeId,
} from "@coterie/merkle-tree";
import { causalityOf } from "@coterie/versions";
import type { MerkleAnswer, MerkleQuestion } from "../commands/merkle-question.ts";
import { decodeFoundRow } from "../row-format/row-codec.ts";
import { writeUint32 } from "../row-format/uint32.ts";
import { entriesOf } from "../store/entries-of.ts";
import type { OrderedTransaction } from "../store/ordered-store.ts";
import type { MerkleLeaves } from "./merkle-leaves.ts";

const EMPTY: Token = { high: 0, low: 0 };

/**
 * Answers a question from the leaves, and from the rows if it asks for keys. If rows do not add up to their leaf, the
 * sums of the whole partition are read again. Throws `CodecError` for a request that cannot be decoded.
 */
export function answerMerkle(
  transaction: OrderedTransaction,
  leaves: MerkleLeaves,
  question: Exclude<MerkleQuestion, { type: "empty" }>,
  noteDamaged: (row: RowKey) => void,
  isRecovering: (partition: number) => boolean,
): MerkleAnswer {
  if (question.type === "roots") {
    return { type: "roots", roots: question.of.map((of) => rootOf(leaves, of)) };
  }
  const { of } = question;
  const tree = treeOf(leaves, of);
  if (tree === undefined) return { type: "unread" };
  const scan = (leaf: number): Item[] => itemsOf(transaction, leaves, of, leaf, noteDamaged);
  if (question.type === "leaves") {
    return { type: "leaves", shape: tree.shape, leaves: tree.encodeLeaves() };
  }
  if (question.type === "items") {
    const items = scan(question.leaf);
    const sum = leafSum(items);
    const leaf = tree.leaf(question.leaf);
    if (sum.high !== leaf.high || sum.low !== leaf.low) leaves.compareAgain(of.partition);
    return { type: "items", items };
  }
  const { reply, rebuild } = respond(decodeExchangeRequest(question.request), tree, scan);
  if (rebuild.length > 0) leaves.compareAgain(of.partition);
  // The rows are fewer than the leaves say. They may be damaged or lost, so this replica is not whole.
  const recovering = rebuild.length > 0 || isRecovering(of.partition);
  return { type: "reply", reply: encodeExchangeReply(reply), recovering };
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

/** The rows of one tree in one leaf, by key. Damaged rows are left out, and `noteDamaged` is called for them. */
function itemsOf(
  transaction: OrderedTransaction,
  leaves: MerkleLeaves,
  { partition, n }: TreeId,
  leaf: number,
  noteDamaged: (row: RowKey) => void,
): Item[] {
  const { from, to } = leafRange(leaves, partition, leaf, leaf + 1);
  const items: Item[] = [];
  for (const { key, value } of entriesOf(transaction, "rows", from, to)) {
    const stored = decodeFoundRow(key, value);
    if (stored === undefined) noteDamaged(key);
    else if (stored.n === n) items.push({ key, hash: itemHash(key, causalityOf(stored.versions)) });
  }
  return items;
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
