import type { NodeId } from "@coterie/core";
import { itemHash, LeafSpace, MerkleTree } from "@coterie/merkle-tree";
import { type ScannedRow, type ShardMailbox, tokenOf } from "@coterie/shard-engine";

const ROWS_MAX = 100_000;

/**
 * Returns sentences about partitions of a node whose Merkle tree for this N does not match their rows. The tree of the
 * shard is compared with one that is built here from the rows alone.
 */
export async function leafFaults(
  node: NodeId,
  mailbox: ShardMailbox,
  partitions: number,
  n: number,
): Promise<string[]> {
  const { epoch } = await mailbox.stats();
  const trees = Array.from({ length: partitions }, (_, partition) => ({ partition, n }));
  const told = await mailbox.ask("merkle", { type: "roots", epoch, of: trees });
  const any = await mailbox.ask("merkle", { type: "leaves", epoch, of: trees[0]! });
  if (told.type !== "roots" || any.type !== "leaves") return [`${node} is reading its rows still`];
  const { shape } = any;
  const space = new LeafSpace(partitions, shape.leaves);
  const leaves = { n, from: 0, to: shape.leaves };
  const sentences: string[] = [];
  for (const [partition, root] of told.roots.entries()) {
    const scan = await scanWhole(mailbox, { epoch, partition, leaves });
    if (scan === undefined) continue;
    const built = new MerkleTree(shape);
    for (const { rowKey, versions } of scan.rows) {
      built.add(space.leafOf(tokenOf(rowKey)), itemHash(rowKey, versions));
    }
    const where = `partition ${partition} at ${node}`;
    const { high, low } = built.root;
    if (scan.suspects > 0) sentences.push(`${where} has ${scan.suspects} damaged rows`);
    if (root?.high !== high || root.low !== low) {
      sentences.push(`${where} has leaves that its ${scan.rows.length} rows do not add up to`);
    }
  }
  return sentences;
}

/** Reads all slices, because a few large values already fill one. Returns undefined if the shard refuses. */
async function scanWhole(
  mailbox: ShardMailbox,
  range: { epoch: number; partition: number; leaves: { n: number; from: number; to: number } },
): Promise<{ rows: ScannedRow[]; suspects: number } | undefined> {
  const whole = { rows: [] as ScannedRow[], suspects: 0 };
  let from: Uint8Array | undefined;
  do {
    const slice = await mailbox.scan({ ...range, from, limit: ROWS_MAX, want: "causality" });
    if (slice.type === "refused") return undefined;
    whole.rows.push(...slice.rows);
    whole.suspects += slice.suspects;
    from = slice.next;
  } while (from !== undefined);
  return whole;
}
