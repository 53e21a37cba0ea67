import type { RowKey, Token } from "@coterie/core";
import { type ShardWrite, tokenOf } from "@coterie/shard-engine";
import { contextOwnerOf } from "@coterie/shard-engine/internal";

/** Tells watches of this node's commits. Rows are known by a hash, so a listener may be called without cause. */
export class CommitListeners {
  readonly #byHash = new Map<number, Set<() => void>>();
  readonly #lastWrites: (ShardWrite | undefined)[] = [];
  readonly #shardOf: (row: RowKey) => number;

  constructor(shardOf: (row: RowKey) => number) {
    this.#shardOf = shardOf;
  }

  /** To be called for each write that goes to a shard. */
  note(row: RowKey, shard: number, write: ShardWrite): void {
    this.#lastWrites[shard] = write;
    if (this.#byHash.size === 0) return;
    const ofKey = slotOf(contextOwnerOf(row));
    const ofGroup = slotOf(tokenOf(row));
    this.#tellAfter(write, ofKey);
    if (ofGroup !== ofKey) this.#tellAfter(write, ofGroup);
  }

  /** Calls `listener` when a later write of the row or its group commits. Returns a function that ends this. */
  listen(row: RowKey, to: "key" | "group", listener: () => void): () => void {
    const slot = slotOf(to === "key" ? contextOwnerOf(row) : tokenOf(row));
    const listeners = this.#byHash.get(slot) ?? new Set();
    this.#byHash.set(slot, listeners.add(listener));
    return () => {
      listeners.delete(listener);
      if (listeners.size === 0) this.#byHash.delete(slot);
    };
  }

  /** Resolves when the row's shard has finished the writes that it has now. `listen` comes too late for those. */
  earlierWrites(row: RowKey): Promise<unknown> {
    return this.#lastWrites[this.#shardOf(row)]?.committed ?? Promise.resolve();
  }

  #tellAfter(write: ShardWrite, slot: number): void {
    if (!this.#byHash.has(slot)) return;
    void write.committed.then(() => {
      for (const listener of this.#byHash.get(slot) ?? []) listener();
    });
  }
}

/** A small integer, which V8 looks up without allocating. */
function slotOf({ low }: Token): number {
  return low >>> 2;
}
