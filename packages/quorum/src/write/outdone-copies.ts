import { CLOCK_DIFFERENCE_MS_MAX, type NodeId } from "@coterie/core";
import type { HlcStamp } from "@coterie/hybrid-clock";
import { decodeVersions, highestStamp } from "@coterie/versions";
import type { RowTarget } from "./renew-copy.ts";
import type { WriteFanOut } from "./write-fan-out.ts";

/** The write that `OutdoneCopies` sees to. */
export interface OutdoneWrite {
  /** Whether the caller still waits for its answer. */
  readonly isCallerWaiting: boolean;
  /** `superseded`: a later write had replaced this one when it was minted. */
  readonly minted: { readonly stamp: HlcStamp; readonly superseded?: true | undefined };
  /** False if another fan-out has replaced this one. */
  isCurrent(fanOut: WriteFanOut): boolean;
  /** Mints the write again with a higher stamp than `above`. A new fan-out sends it to all nodes. */
  restamp(above: HlcStamp): void;
}

/**
 * The copies of one write that have lost to a version which the coordinator did not know. This happens only in `lww`
 * and if some clock is wrong: a version from a clock that ran ahead would win over every write that does not know it.
 * The reason is in docs/decisions/0023.
 */
export class OutdoneCopies {
  readonly #write: OutdoneWrite;
  /** Nodes where another version had won over the write, which has got a higher stamp since. */
  #restampedFor: readonly NodeId[] = [];
  #settling: Promise<void> | undefined;

  constructor(write: OutdoneWrite) {
    this.#write = write;
  }

  /**
   * Another version won at this node. Three cases:
   * 1. What wins there now has come after this write: the write was already minted again above what had won there, or a
   *    later write had replaced it from the start. That later write sees to its own copies, and this copy counts.
   * 2. This write can be minted again, with a higher stamp. A new fan-out sends it to all nodes.
   * 3. The other version stays. While the caller waits, it would hide a write that the answer promises, so the copy
   *    does not count. After the answer, only much later versions are overwritten. So this one is probably a write that
   *    has come since, and has rightly replaced this one: the copy counts.
   *
   * Nodes are handled one after the other, because the first to answer usually has the highest stamp.
   */
  settle(fanOut: WriteFanOut, node: NodeId, resume: (counts: boolean) => void): void {
    const before = this.#settling;
    const restampOrCount = async (): Promise<void> => {
      await before;
      if (!this.#write.isCurrent(fanOut)) return;
      const hasComeAfter = this.#restampedFor.includes(node) || this.#write.minted.superseded;
      if (hasComeAfter) return resume(true); // case 1
      const isRestamped = await this.#restampAbove(fanOut, node); // case 2
      if (!isRestamped) resume(!this.#write.isCallerWaiting); // case 3
    };
    this.#settling = restampOrCount();
  }

  /** Returns false if the write must not get a higher stamp than the version of this node, or cannot. */
  async #restampAbove(fanOut: WriteFanOut, node: NodeId): Promise<boolean> {
    const above = await highestStampAt(fanOut.target, node);
    const { isCallerWaiting, minted } = this.#write;
    // After the answer, others may have written, with similar stamps. Their writes are later ones.
    const afterMs = isCallerWaiting ? 0 : minted.stamp.wallMs + CLOCK_DIFFERENCE_MS_MAX;
    if (above === undefined || above.wallMs <= afterMs) return false;
    this.#restampedFor = [...this.#restampedFor, node];
    this.#write.restamp(above);
    return true;
  }
}

/** Returns the highest stamp in another replica's row. Undefined if it cannot be read. Never rejects. */
async function highestStampAt(
  { replicas, row, bucket, placement: { epoch }, deadlineMs }: RowTarget,
  node: NodeId,
): Promise<HlcStamp | undefined> {
  try {
    const held = await replicas.read(node, row, "versions", bucket, { epoch, deadlineMs });
    const isRow = held.type === "row" && held.versions !== undefined;
    return isRow ? highestStamp(decodeVersions(held.versions!)) : undefined;
  } catch {
    return undefined;
  }
}
