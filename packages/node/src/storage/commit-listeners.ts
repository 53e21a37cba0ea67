import type { RowKey, Token } from "@coterie/core";
import { type ShardWrite, tokenOf } from "@coterie/shard-engine";
import { bucketIdOf, bucketIdsOf, contextOwnerOf, type Feed } from "@coterie/shard-engine/internal";

/** The hash of a key or group, or the id of a bucket. */
type Slot = number | string;

/** Tells watches and feeds of this node's commits. A listener may be called without cause. */
export class CommitListeners {
  readonly #bySlot = new Map<Slot, Set<() => void>>();
  readonly #lastWrites: (ShardWrite | undefined)[] = [];
  readonly #shardOf: (row: RowKey) => number;

  constructor(shardOf: (row: RowKey) => number) {
    this.#shardOf = shardOf;
  }

  /** To be called for each write that goes to a shard. */
  note(row: RowKey, shard: number, write: ShardWrite): void {
    this.#lastWrites[shard] = write;
    if (this.#bySlot.size === 0) return;
    const ofKey = slotOf(contextOwnerOf(row));
    const ofGroup = slotOf(tokenOf(row));
    this.#tellAfter(write, ofKey);
    if (ofGroup !== ofKey) this.#tellAfter(write, ofGroup);
    this.#tellAfter(write, bucketIdOf(row));
  }

  /** Calls `listener` when a later write of the row or its group commits. Returns a function that ends this. */
  listen(row: RowKey, to: "key" | "group", listener: () => void): () => void {
    return this.#add(slotOf(to === "key" ? contextOwnerOf(row) : tokenOf(row)), listener);
  }

  /** The same for all rows of a bucket. It also calls `listener` when each shard has finished its present writes. */
  listenToBucket({ name, generation }: Feed, listener: () => void): () => void {
    for (const write of this.#lastWrites) void write?.committed.then(listener);
    const stops = bucketIdsOf(name, generation).map((id) => this.#add(id, listener));
    return () => {
      for (const stop of stops) stop();
    };
  }

  /** Resolves when the row's shard has finished the writes that it has now. `listen` comes too late for those. */
  earlierWrites(row: RowKey): Promise<unknown> {
    return this.#lastWrites[this.#shardOf(row)]?.committed ?? Promise.resolve();
  }

  #add(slot: Slot, listener: () => void): () => void {
    const listeners = this.#bySlot.get(slot) ?? new Set();
    this.#bySlot.set(slot, listeners.add(listener));
    return () => {
      listeners.delete(listener);
      if (listeners.size === 0) this.#bySlot.delete(slot);
    };
  }

  #tellAfter(write: ShardWrite, slot: Slot): void {
    if (!this.#bySlot.has(slot)) return;
    void write.committed.then(() => {
      for (const listener of this.#bySlot.get(slot) ?? []) listener();
    });
  }
}

/** A small integer, which V8 looks up without allocating. */
function slotOf({ low }: Token): number {
  return low >>> 2;
}
