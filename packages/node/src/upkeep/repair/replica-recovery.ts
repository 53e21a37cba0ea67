import {
  type ComparePorts,
  Recovery,
  type RecoveryPass,
  type SourceDemand,
} from "@coterie/anti-entropy";
import type { Stuck } from "@coterie/anti-entropy/internal";
import { layoutsOf } from "@coterie/hash-ring/internal";
import { countToOverlapEveryQuorum, lastHintBlockers, type QuorumRules } from "@coterie/rebalance";
import { EPOCH_OF_SKIP } from "@coterie/shard-engine";
import { rulesOf } from "../../cluster/buckets/bucket-rules.ts";
import type { CoreWith } from "../../cluster/core/core.ts";
import { recoverySources } from "../../cluster/peers/recovery-sources.ts";
import type { LinearizableCopier } from "../../linearizable/linearizable-copier.ts";
import type { RecoveringPartition } from "../../local/storage/node-store.ts";
import { StoreFailure } from "../../local/storage/store-failure.ts";
import { RecoveryEpochs } from "./recovery-epochs.ts";
import type { UnrecordedStart } from "./unrecorded-start.ts";

export interface ReplicaRecoveryParts
  extends CoreWith<
    | "installedRing"
    | "ringRegister"
    | "store"
    | "cluster"
    | "peers"
    | "buckets"
    | "copyPace"
    | "emptyPartitions"
    | "reportPoller"
  > {
  readonly peerComparison: ComparePorts;
  readonly linearizableCopier: Pick<LinearizableCopier, "recover">;
  readonly unrecordedStart: Pick<UnrecordedStart, "check">;
  /**
   * How long a damaged row may wait for a comparison to replace it, in milliseconds. A comparison costs less than a
   * recovery.
   */
  readonly damagedMs: number;
}

/** How many buckets one event names. */
const NAMED_MAX = 20;

/**
 * Fills the partitions that may lack data, from other primaries. A damaged row that no other replica has, such as a
 * collected tombstone, would never be replaced. So it is deleted after some time, and its partition recovers when the
 * other replicas can be read.
 */
export class ReplicaRecovery {
  readonly #parts: ReplicaRecoveryParts;
  readonly #recovery: Recovery;
  readonly #epochs: RecoveryEpochs;
  /** The nodes or reasons for which the last pass waited. */
  #waiting: Pick<RecoveryPass, "blockers"> & Stuck = { blockers: [] };
  /** By partition, the mark when its recovery began: see `NodeStore.endRecovery`. */
  #marks: ReadonlyMap<number, number> = new Map();
  /** The recovering partitions that were skipped in a join, and of which nothing was lost. */
  #skipped: ReadonlySet<number> = new Set();
  /** Partitions with damaged rows, and when they were first seen. */
  #suspects: ReadonlyMap<number, number> = new Map();
  /** Partitions for which an operator accepts the loss. */
  readonly #accepted = new Set<number>();
  /** Why those must still wait for hints, as the last poll found. */
  #hintObstacle: string | undefined;
  /** Each N with which this pass ended recoveries although writes may be lost: see `#demands`. */
  readonly #inPart = new Set<number>();

  constructor(parts: ReplicaRecoveryParts) {
    const { timers, onEvent } = parts;
    this.#parts = parts;
    this.#epochs = new RecoveryEpochs(parts);
    this.#recovery = new Recovery(
      {
        timers,
        recovering: () => this.#recovering(),
        demands: (partition) => this.#demands(partition),
        // A partition that only has damaged rows needs no epoch, whatever an earlier recovery of it has waited for.
        obstacle: (partition) =>
          this.#marks.has(partition) ? this.#epochs.obstacle(partition) : undefined,
        acceptsLoss: (partition) => this.#accepted.has(partition),
        compare: parts.peerComparison,
        askEmpty: (source, partitions) =>
          parts.emptyPartitions.at(source, parts.cluster.ring.record.epoch, partitions),
        recovered: (partition) => this.#recovered(partition),
      },
      {
        lanesFactor: () => parts.copyPace.lanesFactor,
        onRound: ({ stuck, ...pass }: RecoveryPass & Stuck) => {
          this.#waiting = { blockers: pass.blockers, stuck };
          onEvent({ type: "recoveryRound", ...pass });
          this.#reportInPart();
        },
      },
    );
  }

  start(): void {
    const { store, unrecordedStart } = this.#parts;
    store.writeGate.hold(unrecordedStart.check().then(() => this.#epochs.catchUp()));
    this.#recovery.start();
  }

  stop(): void {
    this.#recovery.stop();
    this.#epochs.stop();
  }

  /** What the recovery waits for, as a sentence. Empty if it does not wait. */
  get waitsFor(): string {
    const waitsFor = this.#waiting.blockers.join("; ");
    if (this.#waiting.stuck !== "sourceRecovers") return waitsFor;
    return `${waitsFor}; if replicas wait for each other, see \`coterie repair --accept-loss\``;
  }

  /** Whether the recovery may need `acceptLoss` to end. */
  get isStuck(): boolean {
    return this.#waiting.stuck !== undefined;
  }

  /**
   * Lets recoveries end although writes may be lost that only lost disks had. An operator decides this, for one
   * partition or for all. Running recoveries then also read from replicas that are recovering themselves. A restart
   * forgets it.
   */
  async acceptLoss(partition: number | undefined): Promise<void> {
    await this.#pollHints();
    for (const { partition: each } of await this.#parts.store.recoveringPartitions()) {
      if (partition === undefined || partition === each) this.#accepted.add(each);
    }
  }

  async #pollHints(): Promise<void> {
    const [keeper] = lastHintBlockers(await this.#parts.reportPoller.poll());
    this.#hintObstacle = keeper && `${keeper.node}: ${keeper.reason}`;
  }

  /**
   * The replicas that must be read, for each bucket. N - wMin + 1 of the others have, together, every acknowledged
   * write.
   *
   * With wMin = 1 this node may have been the only one that had a write. Nobody can bring that write back, and all
   * buckets would wait for it. So the definition of such a bucket accepts the loss: the node reads all others, and goes
   * on with what they have. Linearizable keys never go back to an older value without an operator.
   *
   * A skipped partition needs fewer sources once reads ask this node for it. The ring has switched only after a
   * majority of the new primaries had copied every write (`dutiesAround`), so it is enough to read one of them.
   */
  #demands(partition: number): SourceDemand[] {
    const { self, cluster, buckets } = this.#parts;
    const demands: SourceDemand[] = [];
    const add = (
      { n, wMin }: Pick<QuorumRules, "n" | "wMin">,
      acceptsLoss: boolean,
      ring = cluster.ring,
    ): void => {
      if (!ring.isPrimary(self, partition, n)) return;
      const isSkipped = this.#skipped.has(partition);
      const { isLossAccepted, ...sources } = recoverySources(
        ring,
        { self, partition, n },
        cluster.givenUp,
        (group) =>
          isSkipped && group.includes(self)
            ? countToOverlapEveryQuorum(group.length, Math.floor(n / 2) + 1) - 1
            : countToOverlapEveryQuorum(group.length, wMin),
      );
      demands.push({
        n,
        ...sources,
        evenRecovering: (acceptsLoss && !isSkipped) || isLossAccepted,
      });
    };
    for (const rules of rulesOf(buckets.list())) add(rules, rules.wMin === 1);
    for (const { n, home } of layoutsOf(cluster.ring.record)) {
      add({ n, wMin: Math.floor(n / 2) + 1 }, false, cluster.ring.atHome(home));
    }
    return demands;
  }

  async #recovering(): Promise<readonly number[]> {
    const { store, clock } = this.#parts;
    const partitions = await this.#prepared();
    if (partitions.length === 0) this.#waiting = { blockers: [] };
    if (this.#hintObstacle !== undefined) await this.#pollHints();
    this.#marks = new Map(partitions.map(({ partition, mark }) => [partition, mark]));
    const skipped = partitions.filter(({ epoch }) => epoch === EPOCH_OF_SKIP);
    this.#skipped = new Set(skipped.map(({ partition }) => partition));
    const monotonicMs = clock.monotonicMs();
    const suspects = await store.suspectPartitions();
    this.#suspects = new Map(
      suspects.map((each) => [each, this.#suspects.get(each) ?? monotonicMs]),
    );
    const damaged = suspects.filter((partition) => this.#isGivenUp(partition));
    return [...new Set([...this.#marks.keys(), ...damaged])];
  }

  async #prepared(): Promise<readonly RecoveringPartition[]> {
    const { store, peers, buckets } = this.#parts;
    const recovering = await store.recoveringPartitions();
    if (recovering.length === 0) return recovering;
    // The recovery needs all buckets, or it would not ask for their rows. The member that let this node in may not know
    // all of them.
    await Promise.all(peers.up().map((id) => buckets.exchangeWith(id)));
    try {
      return await this.#epochs.prepare((partition) => this.#demands(partition).length > 0);
    } catch (error) {
      if (error instanceof StoreFailure) return store.recoveringPartitions();
      throw error;
    }
  }

  #isGivenUp(partition: number): boolean {
    const sinceMs = this.#suspects.get(partition) ?? Number.POSITIVE_INFINITY;
    return this.#parts.clock.monotonicMs() - sinceMs >= this.#parts.damagedMs;
  }

  /** Ends the partition's recovery. Returns undefined, or a sentence that says why it goes on. */
  async #recovered(partition: number): Promise<string | undefined> {
    try {
      if (this.#isGivenUp(partition)) {
        await this.#parts.store.dropDamaged(partition);
        return `damaged rows of partition ${partition} were dropped: it has to recover anew`;
      }
      if (this.#accepted.has(partition) && this.#hintObstacle) return this.#hintObstacle;
      // After a skip, no vote is forgotten, and a majority of the primaries has each linearizable key.
      const isLoss = !this.#skipped.has(partition);
      const missing = isLoss ? await this.#linearizableObstacle(partition) : undefined;
      if (missing !== undefined) return missing;
      await this.#parts.store.endRecovery(partition, this.#marks.get(partition) ?? 0);
      this.#accepted.delete(partition);
      if (isLoss) this.#noteInPart(partition);
      return undefined;
    } catch (error) {
      if (error instanceof StoreFailure) return error.message;
      throw error;
    }
  }

  /** Remembers for which buckets the partition may lack writes that only this node had. */
  #noteInPart(partition: number): void {
    const {
      self,
      buckets,
      cluster: { ring },
    } = this.#parts;
    for (const { n, wMin } of rulesOf(buckets.list())) {
      const wasCounted =
        ring.ownersRing(n).isPrimary(self, partition) ||
        ring.readGroups(partition, n).flat().includes(self);
      if (wMin === 1 && wasCounted) this.#inPart.add(n);
    }
  }

  #reportInPart(): void {
    const { buckets, onEvent } = this.#parts;
    const found = buckets.list().filter(({ n, wMin }) => wMin === 1 && this.#inPart.has(n));
    this.#inPart.clear();
    if (found.length === 0) return;
    const names = found.slice(0, NAMED_MAX).map(({ name }) => name);
    onEvent({ type: "recoveredInPart", buckets: names, count: found.length });
  }

  /**
   * Recovers the linearizable keys of a partition, or says why that is not possible yet. An operator can accept that
   * values were lost, but not that this replica votes in an epoch whose votes it has forgotten: a key could then get
   * two values at once.
   */
  async #linearizableObstacle(partition: number): Promise<string | undefined> {
    const { cluster, linearizableCopier } = this.#parts;
    if (cluster.ring.record.linearizable === undefined) return undefined;
    const acceptsLoss = this.#accepted.has(partition);
    return (
      this.#epochs.obstacle(partition) ?? (await linearizableCopier.recover(partition, acceptsLoss))
    );
  }
}
