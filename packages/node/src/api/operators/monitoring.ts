import type { RingRecord } from "@coterie/hash-ring";
import type { Transactions } from "@coterie/quorum/internal";
import { copyProgress } from "@coterie/rebalance";
import type { ShardStats } from "@coterie/shard-engine";
import type { MemberState } from "@coterie/swim";
import type { ConsumerState, RegionLag } from "@coterie/wire";
import type { CoreWith } from "../../cluster/core/core.ts";
import type { HeldBack } from "../../cluster/overload/overload-gate.ts";
import type { AvoidedMember } from "../../cluster/peers/peer-lateness.ts";
import { lastBackupMs } from "../../features/backup/common/last-backup.ts";
import type { Followers } from "../../features/backup/journals/followers.ts";
import type { ConsumerSurvey } from "../../features/consumers/consumer-survey.ts";
import type { LinearizableUpkeep } from "../../linearizable/linearizable-upkeep.ts";
import type { CollectionLeader } from "../../upkeep/collection/collection-leader.ts";
import type { TombstoneWait } from "../../upkeep/collection/collection-status.ts";
import type { Handoff } from "../../upkeep/hints/handoff.ts";
import type { ReplicaComparison } from "../../upkeep/repair/replica-comparison.ts";
import type { RingChangeReporter } from "../../upkeep/ring-changes/ring-change-reporter.ts";
import { storedIn } from "./node-reporter.ts";
import { shownAsRecovering } from "./shown-as-recovering.ts";

/** What is wrong with a degraded node. A disk that is only slow counts as `slow`. */
type Trouble = "disk" | "clock" | "slow";

/** Another node, as this one sees it. */
export interface SeenNode {
  /** `unknown`: an owner that was not heard of since this node started. */
  readonly state: Exclude<MemberState, "forgotten"> | "unknown";
  /** Whether the ring gives data to it, or will when the change in progress is over. */
  readonly isOldOrNewOwner: boolean;
  /** Calls to it fail at once, because it did not answer lately. */
  readonly isCircuitOpen: boolean;
}

/** What this node can say at any moment, even if its disk hangs. */
export interface NodeCondition {
  /** Why each kind of trouble is there, as a phrase. Undefined if it is not. */
  readonly troubles: Readonly<Record<Trouble, string | undefined>>;
  readonly others: readonly SeenNode[];
  /** The members that this node has avoided for a second or more. */
  readonly avoided?: readonly AvoidedMember[];
  /** Undefined before the node has a ring. */
  readonly ring: Pick<RingRecord, "epoch" | "phase"> | undefined;
  /** Client requests that are running. */
  readonly requests: number;
  /** Requests that wait for a change. */
  readonly waiters?: number;
  /** The buckets whose requests had to wait for their turn or were refused. */
  readonly heldBack?: ReadonlyMap<string, HeldBack>;
  /** Whether clients have wanted more than this node can do, for some seconds. That is no trouble of the node. */
  readonly isAtCapacity?: boolean;
  /** How long the oldest hint has waited. */
  readonly oldestHintMs: number;
  /** The time since the comparison that is most overdue found both replicas equal. Up to a minute too long. */
  readonly comparisonAgeMs: number;
  readonly tombstones: Readonly<Record<TombstoneWait, number>>;
  readonly collectedRows: number;
  /** The deleted and expired linearizable keys that this node has yet to remove. */
  readonly removalBacklog?: number;
  /** The approximate size of this node's calls to other zones and regions, with their replies. */
  readonly crossedBytes?: { readonly zone: number; readonly region: number };
  /** The open transactions that this node has given up, and the keys that it has cleaned up after absent leaders. */
  readonly transactions?: { readonly closed: number; readonly cleanedUp: number };
  /** One for each other region. */
  readonly regionLags?: readonly RegionLag[];
  /** The backups that follow the cluster. One that was stopped on purpose has no lag. */
  readonly followers?: readonly { readonly id: string; readonly lagMs: number }[];
}

/** What the shards of this node say, added up. */
export interface StorageCondition {
  readonly rows: number;
  readonly rowBytes: number;
  readonly fileBytes: number;
  /** The part of the files that is free for later rows. */
  readonly reusableBytes: number;
  readonly walBytes: number;
  readonly commits: number;
  readonly commitMs: number;
  readonly failedCommits: number;
  readonly hints: number;
  readonly hintBytes: number;
  /** The size of the journals of all feeds and backups, and the running time since their oldest entry. */
  readonly journalBytes?: number;
  readonly journalAgeMs?: number;
  /** The entries of all indexes, and the share of rows that the least advanced index has read: 1 if all are built. */
  readonly indexEntries?: number;
  readonly indexBytes?: number;
  readonly indexBuiltShare?: number;
  readonly recoveringPartitions: number;
  readonly suspectRows: number;
  /** In how many places the shards have found lost or damaged data since the start. */
  readonly damageFound?: number;
  /** The longest time for which a shard has not verified all its data. */
  readonly scrubAgeMs?: number;
  /** When a backup of the whole cluster was last complete, in wall time. 0: this node knows of none. */
  readonly lastBackupMs?: number;
  /** What this node does for a ring change, in partitions. Undefined before it has a ring. */
  readonly ringWork:
    | {
        readonly toCopy: number;
        readonly copied: number;
        /** Partitions that it gave up and has not deleted yet. */
        readonly leftover: number;
      }
    | undefined;
}

export interface MonitoringParts
  extends CoreWith<
    | "store"
    | "installedRing"
    | "cluster"
    | "readiness"
    | "membership"
    | "peers"
    | "gate"
    | "comparisonIntervalMs"
  > {
  readonly followers: Followers;
  readonly consumers: ConsumerSurvey;
  readonly handoff: Handoff;
  readonly replicaComparison: ReplicaComparison;
  readonly collectionLeader: CollectionLeader;
  readonly linearizableUpkeep: Pick<LinearizableUpkeep, "backlog">;
  readonly changeReporter: RingChangeReporter;
  readonly transactions: Pick<Transactions, "intents">;
  readonly troubles: () => NodeCondition["troubles"];
  readonly requests: () => number;
  readonly waiters: () => number;
  readonly regionLags: () => RegionLag[];
  readonly avoided: () => readonly AvoidedMember[];
}

/**
 * The age of the comparisons is found by looking at each partition, which may take tens of milliseconds. So it is done
 * once a minute at most, or twice in the time in which everything is compared if that is shorter.
 */
const LOOK_MS_MAX = 60_000;
const LOOKS = 2;

/** Reports the condition of this node to monitoring, as numbers. Only `consumers` asks other nodes. */
export class Monitoring {
  readonly #parts: MonitoringParts;
  /** When the most overdue comparison was last good, and when that was found out. By the monotonic clock. */
  #compared = { sinceMs: 0, lookedMs: Number.NEGATIVE_INFINITY };

  constructor(parts: MonitoringParts) {
    this.#parts = parts;
  }

  /** Why clients' requests are refused at present, as a sentence. Undefined if they are accepted. */
  get whyNotReady(): string | undefined {
    return this.#parts.readiness.whyNotReady;
  }

  node(): NodeCondition {
    const { cluster, handoff, collectionLeader, troubles, requests } = this.#parts;
    return {
      troubles: troubles(),
      others: this.#others(),
      ring: cluster.hasRing ? cluster.ring.record : undefined,
      requests: requests(),
      waiters: this.#parts.waiters(),
      heldBack: this.#parts.gate.heldBack,
      isAtCapacity: this.#parts.gate.atCapacity !== undefined,
      oldestHintMs: handoff.oldestHintMs,
      comparisonAgeMs: this.#comparisonAgeMs(),
      tombstones: collectionLeader.waiting,
      collectedRows: collectionLeader.facts.collectedRows,
      removalBacklog: this.#parts.linearizableUpkeep.backlog,
      crossedBytes: { ...this.#parts.peers.crossedBytes },
      transactions: { ...this.#parts.transactions.intents.counts },
      regionLags: this.#parts.regionLags(),
      avoided: this.#parts.avoided(),
      followers: this.#parts.followers.list(),
    };
  }

  /** The named consumers of the whole cluster, if this node is one of those that report them. Takes up to a second. */
  consumers(): Promise<readonly ConsumerState[]> {
    return this.#parts.consumers.forMonitoring();
  }

  /** Waits for the threads of the shards, so it takes as long as a commit takes. */
  async storage(): Promise<StorageCondition> {
    const shards = await this.#parts.store.stats();
    const sum = (figure: (shard: ShardStats) => number | undefined): number =>
      shards.reduce((total, shard) => total + (figure(shard) ?? 0), 0);
    const indexes = shards.flatMap((shard) => shard.indexes ?? []);
    const ofFields = indexes.filter(({ fields }) => fields.length > 0);
    return {
      ...storedIn(shards),
      fileBytes: sum(({ storage }) => storage?.fileBytes),
      reusableBytes: sum(({ storage }) => storage?.reusableBytes),
      walBytes: sum(({ storage }) => storage?.walBytes),
      commits: sum(({ storage }) => storage?.commits),
      commitMs: sum(({ storage }) => storage?.commitMs),
      failedCommits: sum(({ failedBatches }) => failedBatches),
      hints: sum(({ hints }) => hints),
      hintBytes: sum(({ hintBytes }) => hintBytes),
      journalBytes: sum(({ journals }) => journals?.bytes),
      journalAgeMs: Math.max(...shards.map(({ journals }) => journals?.ageMs ?? 0)),
      indexEntries: ofFields.reduce((total, { entries }) => total + entries, 0),
      indexBytes: ofFields.reduce((total, { bytes }) => total + bytes, 0),
      indexBuiltShare: indexes.reduce((least, { builtShare }) => Math.min(least, builtShare), 1),
      recoveringPartitions: shownAsRecovering(this.#parts, shards).length,
      suspectRows: sum(({ suspectRows }) => suspectRows),
      damageFound: sum(({ damageFound }) => damageFound),
      scrubAgeMs: Math.max(...shards.map(({ scrubAgeMs = 0 }) => scrubAgeMs)),
      lastBackupMs: await lastBackupMs(this.#parts.store),
      ringWork: await this.#ringWork(),
    };
  }

  #comparisonAgeMs(): number {
    const { clock, replicaComparison, comparisonIntervalMs } = this.#parts;
    const monotonicMs = clock.monotonicMs();
    if (
      monotonicMs - this.#compared.lookedMs >=
      Math.min(LOOK_MS_MAX, comparisonIntervalMs / LOOKS)
    ) {
      this.#compared = {
        sinceMs: monotonicMs - replicaComparison.facts.unrepairedMs,
        lookedMs: monotonicMs,
      };
    }
    return monotonicMs - this.#compared.sinceMs;
  }

  #others(): SeenNode[] {
    const { self, cluster, membership, peers } = this.#parts;
    const ids = new Set(membership.others.map(({ id }) => id));
    if (cluster.hasRing) for (const { id } of cluster.ring.record.owners) ids.add(id);
    ids.delete(self);
    return [...ids].map((id) => {
      const state = membership.stateOf(id) ?? "unknown";
      return {
        state: state === "forgotten" ? "unknown" : state,
        isOldOrNewOwner: cluster.isOldOrNewOwner(id),
        isCircuitOpen: (peers.circuitOf(id) ?? "closed") !== "closed",
      };
    });
  }

  async #ringWork(): Promise<StorageCondition["ringWork"]> {
    const { self, cluster, changeReporter } = this.#parts;
    if (!cluster.hasRing) return undefined;
    const report = await changeReporter.report();
    const { ring } = cluster;
    const { partitions: leftover } = report.leftovers;
    if (ring.record.change === undefined) return { toCopy: 0, copied: 0, leftover };
    const { done, total } = copyProgress(ring, new Map([[self, report]]), self);
    return { toCopy: total, copied: done, leftover };
  }
}
