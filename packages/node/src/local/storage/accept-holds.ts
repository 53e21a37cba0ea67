import { bucketIdOf } from "@coterie/shard-engine";
import type { RowCommand } from "./quorum-write-gate.ts";

/**
 * Lets a linearizable bucket stand still on this node, for the cut of a backup. Whatever would change the accepted
 * state of one of its keys waits, also a copy from another replica. Promises and reads go on.
 */
export class AcceptHolds {
  /** By `bucketIdOf`: what goes on when the bucket is released. */
  readonly #waiting = new Map<string, (() => void)[]>();

  /** The queue in which the command has to wait. Undefined if it may go to its shard. */
  queueOf(command: RowCommand): (() => void)[] | undefined {
    const mayWait =
      this.#waiting.size > 0 && command.type === "linearizable" && command.step !== "prepare";
    return mayWait ? this.#waiting.get(bucketIdOf(command.rowKey)) : undefined;
  }

  /**
   * Holds the buckets with these `bucketIdOf`. Returns the function that ends the hold, and must be called once.
   * Undefined if one of them is held already: holds that overlap could keep a writer waiting for ever.
   */
  hold(ids: readonly string[]): (() => void) | undefined {
    if (ids.some((id) => this.#waiting.has(id))) return undefined;
    const waiting: (() => void)[] = [];
    for (const id of ids) this.#waiting.set(id, waiting);
    return () => {
      for (const id of ids) this.#waiting.delete(id);
      for (const goOn of waiting) goOn();
    };
  }
}
