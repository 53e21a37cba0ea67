import { nodesInWords } from "@coterie/core";
import { oldAndNewOwners } from "@coterie/hash-ring/internal";
import { stepToEpoch } from "@coterie/rebalance";
import { Error_Code } from "@coterie/wire";
import type { CoreWith } from "../../../cluster/core/core.ts";
import { type Failure, failure } from "../../../local/wire/failure.ts";
import { type NotNow, notNow } from "./setback.ts";

export type EpochStepsParts = CoreWith<
  "peers" | "cluster" | "ringRegister" | "installedRing" | "reportPoller" | "ringGossip"
>;

/** A restore skips no epochs beyond this one. It leaves those up to `LAST_EPOCH` to the life of the cluster. */
const EPOCH_MAX = 2_000_000;

/** Brings the ring to a later epoch without a change of its owners. */
export class EpochSteps {
  readonly #parts: EpochStepsParts;

  constructor(parts: EpochStepsParts) {
    this.#parts = parts;
  }

  /**
   * A restore begins with this. It skips more epochs than a forced ring does. So a ring that is forced at an owner that
   * has missed the step would go back to lower tokens.
   */
  async reachEverywhere(epoch: number): Promise<Failure | undefined> {
    const refusal = (await this.#checkOwners(0)) ?? (await this.reach(epoch));
    if (refusal !== undefined) return refusal;
    await this.#parts.ringGossip.spread();
    return this.#checkOwners(epoch);
  }

  /** For a base that cannot read all primaries. Returns why the ring stays in this epoch, or undefined. */
  async leave(epoch: number): Promise<NotNow | undefined> {
    const { self, peers, ringRegister } = this.#parts;
    // The register would wait for the missing owners, and a base asks once for each partition.
    if (!(await ringRegister.hasMajority([self, ...peers.up()])))
      return notNow("a majority of the owners must agree to begin an epoch for the backup");
    const refusal = await this.reach(epoch + 1, "begin an epoch for the backup");
    if (refusal === undefined) await this.#parts.ringGossip.spread();
    return refusal && notNow(refusal.message);
  }

  /** Refuses unless every owner answers, and has reached this epoch. */
  async #checkOwners(epoch: number): Promise<Failure | undefined> {
    const { cluster, reportPoller } = this.#parts;
    const reports = await reportPoller.poll();
    const missing = oldAndNewOwners(cluster.ring.record).filter(
      (id) => (reports.get(id)?.epoch ?? -1) < epoch,
    );
    if (missing.length === 0) return undefined;
    const detail = `every owner must confirm that the tokens of locks rise: start or remove ${nodesInWords(missing)}, and try again`;
    return failure(Error_Code.UNAVAILABLE, detail);
  }

  /** The epoch leads each version. So one step of the ring raises the versions of all keys, also of absent ones. */
  async reach(epoch: number, purpose = "raise the tokens of locks"): Promise<Failure | undefined> {
    const { cluster, ringRegister, installedRing } = this.#parts;
    if (cluster.ring.record.epoch >= epoch) return undefined;
    if (epoch > Math.max(EPOCH_MAX, cluster.ring.record.epoch + 1)) {
      const detail = `tokens cannot rise to epoch ${epoch}, because ${EPOCH_MAX} is the most: move linearizable buckets with export and import`;
      return failure(Error_Code.INVALID, detail);
    }
    const step = await ringRegister.replaceRecord((record) => stepToEpoch(record, epoch));
    await installedRing.untilInstalled();
    if (step.type === "done" || cluster.ring.record.epoch >= epoch) return undefined;
    const detail = `a majority of the owners must agree to ${purpose}: ${step.reason}`;
    return failure(Error_Code.UNAVAILABLE, detail);
  }
}
