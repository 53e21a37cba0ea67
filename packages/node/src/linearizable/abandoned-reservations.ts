import type { Timer } from "@coterie/core";
import type { CoreWith } from "../cluster/core/core.ts";
import { withoutReservation } from "./linearizable-buckets.ts";

export type AbandonedReservationsParts = CoreWith<"cluster" | "ringRegister">;

/** Whoever reserves a name creates the bucket within some seconds, or not at all. */
const ABANDONED_MS = 30_000;

/**
 * Frees names that were reserved for linearizable buckets and never used. The node that had reserved them has stopped
 * or lost its majority. Nobody could create an ordinary bucket of such a name.
 */
export class AbandonedReservations {
  readonly #parts: AbandonedReservationsParts;
  readonly #waits = new Map<string, Timer>();
  #isStopped = false;

  constructor(parts: AbandonedReservationsParts) {
    this.#parts = parts;
  }

  start(): void {
    this.onRing();
  }

  stop(): void {
    this.#isStopped = true;
    for (const timer of this.#waits.values()) timer.cancel();
  }

  /** To be called when the ring has changed. */
  onRing(): void {
    const { cluster, timers } = this.#parts;
    if (this.#isStopped || !cluster.hasRing) return;
    const { reserved = [] } = cluster.ring.record;
    for (const [name, timer] of this.#waits) {
      if (reserved.includes(name)) continue;
      timer.cancel();
      this.#waits.delete(name);
    }
    for (const name of reserved) {
      if (this.#waits.has(name)) continue;
      this.#waits.set(
        name,
        timers.after(ABANDONED_MS, () => void this.#free(name)),
      );
    }
  }

  /** Frees a name, unless another node has done so already. Without a majority, this node tries again later. */
  async #free(name: string): Promise<void> {
    await this.#parts.ringRegister.replaceRecord((record) => withoutReservation(record, name));
    this.#waits.delete(name);
    this.onRing();
  }
}
