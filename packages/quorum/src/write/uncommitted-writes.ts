import { type RowKey, toHex } from "@coterie/core";
import { TransientMap } from "@coterie/core/internal";
import type { ReplicaWrite } from "../replicas.ts";

/**
 * The writes of this node between staging and commit. A write sees the uncommitted rows of its batch, and it replicates
 * the complete version set, which includes earlier writes of that batch. If their commit then fails, an earlier write
 * may be stored on other nodes although each of its own copies was refused. Such a write is in doubt, not failed.
 */
export class UncommittedWrites {
  /** For each row: how many writes are open, and the number of the last one. */
  readonly #rows = new TransientMap<string, { open: number; last: number }>();

  /**
   * Waits for the commit of a write that was just minted, and returns its result as the reply of a replica. Never
   * rejects. `refused` means "certainly not stored". So a failed commit counts as `lost` if an earlier attempt has
   * stored the write, or a later write has carried it to other nodes.
   */
  track(
    row: RowKey,
    isStoredBefore: boolean,
    durable: Promise<ReplicaWrite>,
  ): Promise<ReplicaWrite> {
    const hexKey = toHex(row);
    const writes = this.#rows.get(hexKey) ?? { open: 0, last: 0 };
    this.#rows.set(hexKey, writes);
    writes.open++;
    const number = ++writes.last;
    const onReply = (reply: ReplicaWrite): ReplicaWrite => {
      if (--writes.open === 0) this.#rows.delete(hexKey);
      const isInLaterWrite = writes.last > number;
      if (reply.type !== "refused" || !(isStoredBefore || isInLaterWrite)) return reply;
      return { type: "lost", reason: reply.detail };
    };
    return durable.then(onReply, (error) => onReply({ type: "lost", reason: String(error) }));
  }
}
