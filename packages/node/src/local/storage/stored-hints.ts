import { compareBytes, type RowKey } from "@coterie/core";
import type { ShardMailbox } from "@coterie/shard-engine";
import { type HintScanResult, type KeptHint, partitionRange } from "@coterie/shard-engine";

/** A hint that cannot be delivered, and the shard that keeps it. */
export interface DamagedHint {
  readonly rowKey: RowKey;
  readonly shard: number;
}

/** Reads the hints that this node keeps in its shards, page by page. */
export class StoredHints {
  readonly #shards: readonly ShardMailbox[];
  readonly #partitions: () => number;

  /** `partitions` returns the number of partitions of the ring. */
  constructor(shards: readonly ShardMailbox[], partitions: () => number) {
    this.#shards = shards;
    this.#partitions = partitions;
  }

  /** Returns hints of all shards, one shard after the other. `next` continues where a slice ended. */
  async list(
    from: Uint8Array | undefined,
    limit: number,
  ): Promise<{
    hints: readonly KeptHint[];
    damaged: readonly DamagedHint[];
    next: Uint8Array | undefined;
  }> {
    // The first byte of the cursor is the number of the shard. The rest is the shard's own cursor.
    const shard = from?.[0] ?? 0;
    const inner = from === undefined || from.length === 1 ? undefined : from.subarray(1);
    const isLast = shard + 1 === this.#shards.length;
    const nextShard = isLast ? undefined : Uint8Array.of(shard + 1);
    const result = await this.#shards[shard]!.ask("hints", { from: inner, limit });
    if (result.type === "refused") return { hints: [], damaged: [], next: nextShard };
    const { hints } = result;
    const damaged = (result.damaged ?? []).map((rowKey) => ({ rowKey, shard }));
    return { hints, damaged, next: result.next ? Uint8Array.of(shard, ...result.next) : nextShard };
  }

  /** Drops a damaged hint. Its key may be damaged, too, and then does not say in which shard it is. */
  dropDamaged({ rowKey, shard }: DamagedHint): void {
    const drop = { type: "dropHint", rowKey, versions: new Uint8Array() } as const;
    this.#shards[shard]!.writeFor(drop, { onCommitted: () => {} });
  }

  /** Returns hints of one partition in the order of their rows. `from` is a row, or undefined to begin. */
  async inPartition(
    partition: number,
    from: Uint8Array | undefined,
    limit: number,
  ): Promise<HintScanResult> {
    const range = partitionRange(partition, this.#partitions());
    const result = await this.#shards[partition % this.#shards.length]!.ask("hints", {
      from: from ?? range.from,
      limit,
    });
    if (result.type === "refused") return result;
    const { to } = range;
    const isWithin = (rowKey: RowKey): boolean => to === undefined || compareBytes(rowKey, to) < 0;
    const { damaged = [], next } = result;
    return {
      type: "hints",
      hints: result.hints.filter(({ rowKey }) => isWithin(rowKey)),
      damaged: damaged.filter(isWithin),
      next: next !== undefined && isWithin(next) ? next : undefined,
    };
  }
}
