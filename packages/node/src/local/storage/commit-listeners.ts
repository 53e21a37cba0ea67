import type { RowKey, Token } from "@coterie/core";
import {
  bucketIdOf,
  bucketIdsOf,
  contextOwnerOf,
  type EndedWrite,
  type Feed,
  tokenOf,
} from "@coterie/shard-engine";

/** The hash of a key or group, or the id of a bucket. */
type Slot = number | string;

/**
 * Tells watches and feeds of this node's commits. A listener may be called without cause.
 *
 * The listeners of a write are looked up when it has committed, so they include those that came while it was under way.
 * Nothing here depends on the order in which a shard finishes its writes.
 */
export class CommitListeners {
  readonly #bySlot = new Map<Slot, Set<() => void>>();

  /** Called for each batch of a shard. */
  onWrites(writes: readonly EndedWrite[]): void {
    if (this.#bySlot.size === 0) return;
    for (const { command } of writes) {
      if (command.type === "page") for (const { rowKey } of command.writes) this.#tellOf(rowKey);
      else if ("rowKey" in command) this.#tellOf(command.rowKey);
    }
  }

  /** Calls `listener` when a write of the row or its group commits. Returns a function that ends this. */
  listen(rowKey: RowKey, to: "key" | "group", listener: () => void): () => void {
    return this.#add(slotOf(to === "key" ? contextOwnerOf(rowKey) : tokenOf(rowKey)), listener);
  }

  /** The same for all rows of a bucket. */
  listenToBucket({ name, generation }: Feed, listener: () => void): () => void {
    const stops = bucketIdsOf(name, generation).map((id) => this.#add(id, listener));
    return () => {
      for (const stop of stops) stop();
    };
  }

  #add(slot: Slot, listener: () => void): () => void {
    const listeners = this.#bySlot.get(slot) ?? new Set();
    this.#bySlot.set(slot, listeners.add(listener));
    return () => {
      listeners.delete(listener);
      if (listeners.size === 0) this.#bySlot.delete(slot);
    };
  }

  #tellOf(rowKey: RowKey): void {
    const ofKey = slotOf(contextOwnerOf(rowKey));
    const ofGroup = slotOf(tokenOf(rowKey));
    this.#tell(ofKey);
    if (ofGroup !== ofKey) this.#tell(ofGroup);
    this.#tell(bucketIdOf(rowKey));
  }

  #tell(slot: Slot): void {
    const listeners = this.#bySlot.get(slot);
    if (listeners !== undefined) for (const listener of listeners) listener();
  }
}

/** A small integer, which V8 looks up without allocating. */
function slotOf({ low }: Token): number {
  return low >>> 2;
}
