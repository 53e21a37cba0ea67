import { LAST_EPOCH, nodesInWords, sleep, type Timers } from "@coterie/core";
import { oldAndNewOwners } from "@coterie/hash-ring/internal";
import {
  type NewestRecord,
  type ReplaceOutcome,
  type RingRegister,
  stepToEpoch,
} from "@coterie/rebalance";
import { EPOCH_OF_SKIP } from "@coterie/shard-engine";
import type { Core } from "../../cluster/core/core.ts";
import type { Cluster } from "../../cluster/peers/cluster.ts";
import type { Peers } from "../../cluster/peers/peers.ts";
import type { InstalledRing } from "../../cluster/ring/installed/installed-ring.ts";
import { PassLoop } from "../../local/background/pass-loop.ts";
import type { NodeStore, RecoveringPartition } from "../../local/storage/node-store.ts";

export interface RecoveryEpochsParts extends Pick<Core, "self" | "clock"> {
  readonly timers: Pick<Timers, "after">;
  readonly store: Pick<
    NodeStore,
    "recoveringPartitions" | "setRecoveryEpoch" | "endAllRecovery"
  > & { readonly writeGate: Pick<NodeStore["writeGate"], "isRingDistrusted" | "trustRing"> };
  readonly cluster: Pick<Cluster, "ring">;
  readonly peers: Pick<Peers, "isUp">;
  readonly installedRing: Pick<InstalledRing, "untilInstalled" | "isEpochOld">;
  readonly ringRegister: Pick<RingRegister, "newestRecord" | "replaceRecord">;
}

/**
 * The least time between two steps that one node asks for. Each step makes all running requests try again, and a
 * failing disk can lose one row after the other.
 */
const PAUSE_MS = 10_000;
/**
 * At that rate, one disk would use up all epochs within a year. So a node has this many steps to spare, and gets one
 * back each day. Without any, it waits until the epoch is old.
 */
const SPARE_STEPS = 100;
const DAY_MS = 86_400_000;

/** After a start: how often, and how many times, a node looks whether it has links to a majority of the owners. */
const LOOK_PAUSE_MS = 10;
const LOOKS = 50;
const ASK_AGAIN_MS = 1_000;

/**
 * Finds the ring epoch in which a recovery may end, and asks for a step to that epoch if no ring change brings it.
 *
 * Before this node lost its data, it may have confirmed a write that still counts. The coordinator waits for one more
 * confirmation, from a replica that did not have the write when this node read from it. So a recovery may end only with
 * rows that were read in an epoch in which this node never served before the loss. Confirmations count within one
 * epoch, and replicas take no copies of older epochs. So a write that was acknowledged with the lost confirmation is at
 * the other replicas by then. Any other write needs new confirmations.
 *
 * The newest epoch that a majority of the owners knows *after* the loss is at least as new as any in which this node
 * served. Any later epoch will do, whoever asked for it.
 *
 * A partition that this node does not own needs no later epoch, because no read asks this node for it. But only the
 * newest ring says what the node owns. An older ring may lack what the node has gained since.
 */
export class RecoveryEpochs {
  readonly #parts: RecoveryEpochsParts;
  /** No majority is asked for the newest ring before this time. */
  #pausedUntilMs = 0;
  /** When this node will have all its spare steps again. */
  #refilledAtMs = 0;
  /** From which epoch on each partition may end its recovery; 0: not known yet. */
  #epochs: ReadonlyMap<number, number> = new Map();
  /** Why this pass has not got a new epoch, as a sentence. */
  #failure: string | undefined;
  /**
   * Asks a majority again and again while strict writes do not count this node. `prepare` asks only once in each pass
   * of the recovery, and a pass may copy the whole disk.
   */
  readonly #asking: PassLoop;

  constructor(parts: RecoveryEpochsParts) {
    this.#parts = parts;
    this.#asking = new PassLoop({
      timers: parts.timers,
      pauseMs: () => (parts.store.writeGate.isRingDistrusted ? ASK_AGAIN_MS : undefined),
      pass: async () => {
        if (parts.store.writeGate.isRingDistrusted) await this.#installNewestRing();
      },
    });
  }

  stop(): void {
    this.#asking.stop();
  }

  /**
   * Asks a majority for the newest ring at a start. A node whose disk was lost or restored may know an older ring than
   * before. It would then confirm writes in a phase in which it no longer counts. If no majority can be reached, the
   * node takes writes under the ring that it has. But only sloppy writes count it, until a majority answers.
   *
   * Each new node asks, too, because the member that let it in may not know yet that it is an owner.
   */
  async catchUp(): Promise<void> {
    const { store, cluster } = this.#parts;
    const recovering = await store.recoveringPartitions();
    const { epoch: ours } = cluster.ring.record;
    if (recovering.every(({ epoch }) => epoch > 0 && epoch <= ours)) return;
    await this.#linked();
    const newest = await this.#installNewestRing();
    if (newest === undefined) this.#asking.start();
    else await this.#endWithoutOwnership(recovering, newest);
  }

  /** Returns the recovering partitions, after it has done what it can for their epochs. Throws `StoreFailure`. */
  async prepare(isOwned: (partition: number) => boolean): Promise<readonly RecoveringPartition[]> {
    const { store, clock, cluster } = this.#parts;
    let recovering = await store.recoveringPartitions();
    this.#failure = undefined;
    const unset = recovering.filter(({ epoch }) => epoch === 0);
    if (unset.length > 0 && clock.monotonicMs() >= this.#pausedUntilMs) {
      const newest = await this.#installNewestRing();
      if (newest !== undefined) {
        if (await this.#endWithoutOwnership(recovering, newest)) return [];
        // Durable before the step is requested, so that a crash in between does not cause a second step.
        await store.setRecoveryEpoch(newest + 1, unset);
        if (unset.some(({ partition }) => isOwned(partition))) {
          this.#pausedUntilMs = clock.monotonicMs() + PAUSE_MS;
        }
        recovering = await store.recoveringPartitions();
      }
    }
    const owned = recovering.filter(({ partition }) => isOwned(partition));
    const wanted = Math.max(0, ...owned.map(({ epoch }) => epoch));
    // The epoch that is set is the one after the newest ring.
    this.#epochs = new Map(
      recovering.map(({ partition, epoch }) => [
        partition,
        epoch === 0 || epoch === EPOCH_OF_SKIP || isOwned(partition) ? epoch : epoch - 1,
      ]),
    );
    if (wanted > cluster.ring.record.epoch) await this.#stepTo(wanted);
    return recovering;
  }

  /** Why the recovery of a partition cannot end with rows that are read now, as a sentence. Undefined if it can. */
  obstacle(partition: number): string | undefined {
    const epoch = this.#epochs.get(partition);
    if (epoch === undefined) return undefined;
    if (epoch > 0 && epoch <= this.#parts.cluster.ring.record.epoch) return undefined;
    return this.#failure ?? "it waits for a new epoch of the ring";
  }

  /**
   * Waits until there are links to a majority of the owners, but not for long. A question that is asked too early would
   * be repeated much later, and a new node may be needed as an owner soon.
   */
  async #linked(): Promise<void> {
    const { cluster, peers, timers, self } = this.#parts;
    for (let looks = 0; looks < LOOKS; looks++) {
      const { owners } = cluster.ring.record;
      const up = owners.filter(({ id }) => id !== self && peers.isUp(id));
      if (2 * up.length > owners.length) return;
      await sleep(timers, LOOK_PAUSE_MS);
    }
  }

  /**
   * Ends all recoveries if this node owns nothing in the newest ring or a later one. Partitions that it gains from then
   * on are copied. Returns false if the node is an owner, or if its ring is older.
   */
  async #endWithoutOwnership(
    recovering: readonly RecoveringPartition[],
    newest: number,
  ): Promise<boolean> {
    const { store, cluster, self } = this.#parts;
    if (cluster.ring.record.epoch < newest || cluster.ring.isOldOrNewOwner(self)) return false;
    await store.endAllRecovery(recovering);
    return true;
  }

  /** Asks a majority for the newest ring, and returns its epoch. Undefined if no majority has answered. */
  async #installNewestRing(): Promise<number | undefined> {
    const { store, ringRegister, installedRing } = this.#parts;
    const newest = await ringRegister.newestRecord();
    this.#note(newest);
    await installedRing.untilInstalled();
    if (newest.type !== "ok") return undefined;
    store.writeGate.trustRing();
    return newest.record.epoch;
  }

  async #stepTo(epoch: number): Promise<void> {
    const { clock, ringRegister, installedRing } = this.#parts;
    const owedMs = Math.max(0, this.#refilledAtMs - clock.monotonicMs());
    const hasSpare = owedMs <= (SPARE_STEPS - 1) * DAY_MS;
    if (!hasSpare && !installedRing.isEpochOld) {
      this.#failure =
        "it has lost data very often, so it waits up to 30 minutes for a new epoch of the ring: replace its disk";
      return;
    }
    const step = await ringRegister.replaceRecord((record) => stepToEpoch(record, epoch));
    if (step.type === "done" && hasSpare)
      this.#refilledAtMs = clock.monotonicMs() + owedMs + DAY_MS;
    this.#note(step);
    // Another node may have taken the step first, and this node's shards may not have the new ring yet.
    await installedRing.untilInstalled();
  }

  #note(outcome: NewestRecord | ReplaceOutcome): void {
    if (outcome.type !== "failed" && outcome.type !== "inDoubt") return;
    const { self, cluster, peers } = this.#parts;
    const silent = oldAndNewOwners(cluster.ring.record)
      .filter((id) => id !== self && !peers.isUp(id))
      .sort();
    const needs = "a new epoch of the ring needs a majority of the owners";
    if (cluster.ring.record.epoch >= LAST_EPOCH) this.#failure = outcome.reason;
    else if (silent.length === 0) this.#failure = `${needs}: ${outcome.reason}`;
    else this.#failure = `${needs}, and ${nodesInWords(silent)} cannot be reached`;
  }
}
