import type { Harness } from "../harness.ts";

/** How far nodes with right clocks may differ about the time of an expiry. */
const RIGHT_CLOCKS_ERROR_MS = 500;
/** How well a node knows a clock that differs from its own. Amid faults, its readings are slow or old, and drift. */
const READING_ERROR_MS = { healed: 1_000, "amid faults": 60_000 };

/** Between which times a value expires, by docs/reference/failure-model.md. The results are in wall time. */
export class ExpiryTimes {
  readonly #harness: Harness;
  readonly #areClocksRight: boolean;
  #fewestOwners: number;

  constructor(harness: Harness, areClocksRight: boolean) {
    this.#harness = harness;
    this.#areClocksRight = areClocksRight;
    this.#fewestOwners = harness.cluster.ring.record.owners.length;
  }

  /** No later expiry can have come yet, because that takes the clocks of at least half of the owners. */
  reachedMs(state: keyof typeof READING_ERROR_MS): number {
    const { world, cluster } = this.#harness;
    if (this.#areClocksRight) return world.time.nowMs();
    const { owners, next } = cluster.ring.record;
    this.#fewestOwners = Math.min(this.#fewestOwners, owners.length, next.length || Infinity);
    const leadsMs = [...cluster.nodes, ...cluster.gone]
      .map(({ clock }) => Math.max(...clock.offsetsMs))
      .sort((a, b) => b - a);
    const leadMs = leadsMs[Math.ceil(this.#fewestOwners / 2) - 1]!;
    return world.time.nowMs() + leadMs + READING_ERROR_MS[state];
  }

  /** A read that began at this monotonic time hides all earlier expiries. A wrong clock may delay every one. */
  passedMs(beganMs: number): number {
    const { time } = this.#harness.world;
    if (!this.#areClocksRight) return -Infinity;
    return time.nowMs() - (time.monotonicMs() - beganMs) - RIGHT_CLOCKS_ERROR_MS;
  }
}
