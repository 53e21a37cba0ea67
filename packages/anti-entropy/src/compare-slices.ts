import { compareBytes, type NodeId } from "@coterie/core";
import { type KeyDifference, leafSum } from "@coterie/merkle-tree";
import type { TreeId } from "@coterie/merkle-tree/internal";
import { ascend, itemDifferences, type Slice } from "@coterie/merkle-tree/internal";
import type { SlicePorts } from "./compare-ports.ts";
import { NOT_READ } from "./run-exchange.ts";

/**
 * Compares a large leaf, such as that of a large group of keys, a slice at a time. This node reads its next rows, and
 * sends their bounds and their sum. The peer answers that it has the same, or lists its rows between these bounds.
 * Each slice is repaired before the next is read, so neither a shard's pause nor the memory grows with the leaf.
 *
 * Returns why the comparison has ended early, if it has.
 */
export async function compareSlices(
  slices: SlicePorts,
  peer: NodeId,
  of: TreeId,
  leaf: number,
  repair: (differences: readonly KeyDifference[], isPeerRecovering: boolean) => Promise<void>,
): Promise<string | undefined> {
  let from: Uint8Array | undefined;
  do {
    const ours: Slice | undefined = await slices.read(of, leaf, { from });
    if (ours === undefined) return NOT_READ;
    const request = { from, to: ours.next, sum: leafSum(ours.items) };
    const theirs = await slices.ask(peer, of, leaf, request);
    if (theirs.type === "unavailable") return theirs.reason;
    // A peer with more rows between the bounds stops earlier. The slice then ends where the peer has stopped.
    const end = theirs.next ?? ours.next;
    if (!ascend(theirs.items) || (from && end && compareBytes(end, from) <= 0)) {
      return "the other side's keys are out of order";
    }
    const covered = ours.items.filter(({ key }) => end === undefined || compareBytes(key, end) < 0);
    await repair(
      theirs.same ? [] : itemDifferences(covered, theirs.items),
      theirs.recovering === true,
    );
    from = end;
  } while (from !== undefined);
  return undefined;
}
