import type { RowKey } from "@coterie/core";
import type { ReplicaWrite } from "../replicas.ts";

const SLOTS = 1 << 14;

/**
 * The writes of this node between staging and commit. A write sees the uncommitted rows of its batch, and it replicates
 * the complete version set, which includes earlier writes of that batch. If their commit then fails, an earlier write
 * may be stored on other nodes although each of its own copies was refused. Such a write is in doubt, not failed.
 */
export class UncommittedWrites {
  /** Counts the writes by the hash of their row. If two rows share a slot, a write is at worst in doubt. */
  readonly #counts = new Uint32Array(SLOTS);

  /**
   * To be called for a write that was just minted. Returns a function that turns the result of its commit into the
   * reply of a replica. `refused` means "certainly not stored". So a failed commit counts as `lost` if an earlier
   * attempt has stored the write, or a later write has carried it to other nodes.
   */
  track(rowKey: RowKey, isStoredBefore: boolean): (commit: ReplicaWrite) => ReplicaWrite {
    let hash = 0;
    for (let i = 0; i < rowKey.length; i++) hash = Math.imul(hash ^ rowKey[i]!, 0x01000193);
    const slot = (hash ^ (hash >>> 16)) & (SLOTS - 1);
    const count = ++this.#counts[slot]!;
    return (commit) =>
      commit.type === "refused" && (isStoredBefore || this.#counts[slot] !== count)
        ? { type: "lost", reason: commit.detail }
        : commit;
  }
}
