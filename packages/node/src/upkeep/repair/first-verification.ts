import { LEVEL_OF } from "@coterie/core";
import type { RepairState } from "@coterie/wire";
import type { CoreWith } from "../../cluster/core/core.ts";
import { featureLevelOf } from "../../cluster/peers/feature-levels.ts";
import { PassLoop } from "../../local/background/pass-loop.ts";
import type { ReplicaComparison } from "./replica-comparison.ts";

export interface FirstVerificationParts extends CoreWith<"cluster" | "facts"> {
  readonly replicaComparison: Pick<ReplicaComparison, "begin">;
}

const PAUSE_MS = 1_000;

/**
 * Links between keys show only the damage that comes after them. So a node whose data is older than its links runs a
 * repair that verifies, as `coterie repair --verify` does. If that does not end well, the next start repeats it.
 */
export class FirstVerification {
  readonly loop: PassLoop;
  readonly #parts: FirstVerificationParts;
  #isDue = false;
  #repair: RepairState | undefined;

  constructor(parts: FirstVerificationParts) {
    this.#parts = parts;
    this.loop = new PassLoop({
      timers: parts.timers,
      pauseMs: () => (this.#isDue ? PAUSE_MS : undefined),
      pass: () => this.#pass(),
    });
  }

  /** Stores the duty before the ring is raised, because afterwards nothing shows how old the data is. */
  async load(): Promise<void> {
    const { cluster, facts } = this.#parts;
    if (!cluster.hasRing) return;
    if (featureLevelOf(cluster.ring.record) < LEVEL_OF.linkedKeys) await facts.keepUnverified(true);
    this.#isDue = await facts.isUnverified();
  }

  async #pass(): Promise<void> {
    const { replicaComparison, facts } = this.#parts;
    if (this.#repair === undefined) {
      // With all replicas, so that of two nodes the one that starts later compares them.
      const begun = replicaComparison.begin({ all: true }, true);
      if (begun.error === undefined) this.#repair = begun;
    } else if (!this.#repair.running) {
      const { failed, damage } = this.#repair;
      if (failed === 0 && damage === undefined) await facts.keepUnverified(false);
      this.#isDue = false;
    }
  }
}
