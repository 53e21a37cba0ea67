import { type Clock, sleep, type Timers } from "@coterie/core";
import { LEVEL_OF } from "@coterie/core/internal";
import { featureLevelOf } from "../cluster/feature-levels.ts";
import type { InstalledRing } from "../ring/installed/installed-ring.ts";
import type { RingRegisterClient } from "../ring/register/ring-register-client.ts";

/** Pause before looking again whether a reservation has ended. */
const RESERVATION_PAUSE_MS = 20;

/** What the ring record says about the names of linearizable buckets. An ordinary bucket may have none of them. */
export class LinearizableNames {
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #installedRing: Pick<InstalledRing, "ring" | "untilInstalled">;
  readonly #ringRegisterClient: Pick<RingRegisterClient, "read" | "travelMs">;

  constructor(
    clock: Clock,
    timers: Timers,
    installedRing: Pick<InstalledRing, "ring" | "untilInstalled">,
    ringRegisterClient: Pick<RingRegisterClient, "read" | "travelMs">,
  ) {
    this.#clock = clock;
    this.#timers = timers;
    this.#installedRing = installedRing;
    this.#ringRegisterClient = ringRegisterClient;
  }

  /** Those that this node knows. */
  get known(): readonly string[] {
    return (this.#installedRing.ring?.record.linearizable ?? []).map(({ name }) => name);
  }

  has(name: string): boolean {
    return this.known.includes(name);
  }

  /** Whether somebody is creating a linearizable bucket of this name, as far as this node knows. */
  isReserved(name: string): boolean {
    return this.#installedRing.ring?.record.reserved?.includes(name) ?? false;
  }

  /** Whether the cluster has reached the feature level that linearizable buckets need. */
  get areSupported(): boolean {
    const { ring } = this.#installedRing;
    return ring !== undefined && featureLevelOf(ring.record) >= LEVEL_OF.linearizableBuckets;
  }

  /**
   * Reads the ring record from a majority of the owners, so that this node knows each linearizable bucket that exists
   * by now. Gossip is not enough: the owners may have chosen a record that none of them has installed yet. Returns
   * false if no majority answers in time.
   */
  async learn(timeoutMs: number): Promise<boolean> {
    const read = await Promise.race([
      this.#ringRegisterClient.read(timeoutMs),
      // Others may be using the register, and each waits for its turn.
      sleep(this.#timers, timeoutMs + this.#ringRegisterClient.travelMs),
    ]);
    if (read?.type !== "ok") return false;
    await this.#installedRing.untilInstalled();
    return (this.#installedRing.ring?.record.epoch ?? 0) >= read.value.record.epoch;
  }

  /**
   * Whether the newest ring has this name. While the name is reserved, this waits until it is clear which of the two
   * buckets exists. True if that is not clear after `untilMs`. Each look at the ring takes up to `learnMs`.
   */
  async hasNow(name: string, untilMs: number, learnMs: number): Promise<boolean> {
    for (;;) {
      await this.learn(learnMs);
      if (!this.isReserved(name)) return this.has(name);
      if (this.#clock.monotonicMs() >= untilMs + this.#ringRegisterClient.travelMs) return true;
      await sleep(this.#timers, RESERVATION_PAUSE_MS);
    }
  }
}
