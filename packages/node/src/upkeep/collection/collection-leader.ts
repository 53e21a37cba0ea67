import { inLanes, type NodeId, type RowKey, randomBytes, sleep, toHex } from "@coterie/core";
import { type CollectableRow, partitionOfRow } from "@coterie/shard-engine";
import { causalityOf, changedAtMs, decodeVersions, live } from "@coterie/versions";
import { type CollectionCall, type CollectionResult, Refusal } from "@coterie/wire";
import type { CoreWith } from "../../cluster/core/core.ts";
import { askPeer } from "../../cluster/peers/ask-peer.ts";
import { AS_TRANSFER } from "../../cluster/peers/transfer-window.ts";
import { PassLoop } from "../../local/background/pass-loop.ts";
import type { CollectionOptions } from "../../storage-node-config.ts";
import { GRACE_MS } from "../../storage-node-config.ts";
import {
  type ChangedScope,
  CollectableRowFinder,
  type RoundScope,
} from "./collectable-row-finder.ts";
import {
  type CollectionFacts,
  CollectionStatus,
  type RoundResult,
  TombstoneCount,
  type TombstoneWait,
} from "./collection-status.ts";
import type { EraSync } from "./era-sync.ts";
import { runRound } from "./run-round.ts";

export interface CollectionLeaderParts
  extends CollectionOptions,
    CoreWith<
      "clockCheck" | "store" | "cluster" | "readiness" | "ringGossip" | "buckets" | "peers"
    > {
  readonly eraSync: Pick<EraSync, "catchUp">;
}

export const INTERVAL_MS = 600_000;
/** How long a node may take for a step. A sweep takes longer, because hints may have to be delivered first. */
const SWEEP_TIMEOUT_MS = 10_000;
/** How long the list of living actors may be reused to find out that nothing is due. */
const LIVING_ACTORS_REUSE_MS = 1_000;
/** Pause between two partitions of a pass, which leaves time for clients. */
const PAUSE_MS = 5;
/** Rounds at a time if there are several regions. Each takes four long round trips. */
const REGION_LANES = 8;

/**
 * Decides when a collection round begins, and for which rows. Each node does this for the partitions of which it is the
 * first primary.
 *
 * `#pass` goes through these partitions. For each, `CollectableRowFinder` finds the rows whose grace period is over,
 * and `#leadRound` has `runRound` take them through the four steps. Rows that a pass cannot collect wait for the next
 * pass.
 *
 * A round also *folds* the clocks of live rows: it drops the dots of actors whose processes have ended. `livingActors`
 * are the others. They play no part in deleting tombstones.
 */
export class CollectionLeader {
  readonly #parts: CollectionLeaderParts;
  readonly loop: PassLoop;
  readonly #rowFinder: CollectableRowFinder;
  readonly #status = new CollectionStatus();
  /** For each partition, the highest round number that a node has reported when it refused a sweep. */
  readonly #highestKnownSweep = new Map<number, number>();
  /** The last answer of `EraSync.catchUp`, and until when it may be reused. */
  #lastLivingActors:
    | { readonly livingActors: readonly string[] | undefined; readonly untilMs: number }
    | undefined;

  constructor(parts: CollectionLeaderParts) {
    this.#parts = parts;
    this.#rowFinder = new CollectableRowFinder(parts, parts.graceMs ?? GRACE_MS);
    const { timers, intervalMs = INTERVAL_MS } = parts;
    this.loop = new PassLoop({ timers, pauseMs: () => intervalMs, pass: () => this.#pass() });
  }

  /** Learns which rounds were closed, and then leads a round for each of its partitions that has rows due. */
  async #pass(): Promise<void> {
    const { cluster, readiness, self, timers, clock, eraSync } = this.#parts;
    if (readiness.whyNotReady !== undefined || (await this.#hasNothingDue())) return;
    const { livingActors } = await eraSync.catchUp();
    this.#lastLivingActors = {
      livingActors,
      untilMs: clock.monotonicMs() + LIVING_ACTORS_REUSE_MS,
    };
    const count = new TombstoneCount();
    // The rounds of one partition must not overlap.
    const byPartition = new Map<number, ChangedScope[]>();
    for (const scope of await this.#rowFinder.changedScopes(this.#ownScopes(), livingActors)) {
      byPartition.set(scope.partition, [...(byPartition.get(scope.partition) ?? []), scope]);
    }
    const lanes = (): number => (cluster.ring.regions.length > 1 ? REGION_LANES : 1);
    await inLanes([...byPartition.values()], lanes, async (scopes) => {
      for (const scope of scopes) {
        if (this.loop.isStopped) return;
        if (cluster.ring.firstPrimary(scope.partition, scope.n) !== self) continue;
        await this.#collect(scope, livingActors, count);
        await sleep(timers, PAUSE_MS);
      }
    });
    this.#status.endPass(count);
  }

  /**
   * After a full round, the next begins at once at the following row. So a pass reads each row once, however many are
   * due. After a round that was blocked, the remaining tombstones are only counted.
   */
  async #collect(
    scope: ChangedScope,
    livingActors: readonly string[] | undefined,
    count: TombstoneCount,
  ): Promise<void> {
    let obstacle: TombstoneWait | undefined;
    for (let rest = scope; ;) {
      const found = await this.#rowFinder.findDue(rest, livingActors);
      const result: RoundResult = found?.due.length
        ? (obstacle ?? (await this.#leadRound(scope, found.due)))
        : { deleted: 0 };
      this.#status.countTombstones(count, scope, found, result, rest !== scope);
      if (found?.next === undefined || this.loop.isStopped) return;
      if (typeof result === "string" && result !== "unequal") obstacle = result;
      rest = { ...scope, root: undefined, from: found.next };
    }
  }

  /** Leads one round for these rows. */
  async #leadRound(scope: RoundScope, rows: readonly CollectableRow[]): Promise<RoundResult> {
    const { cluster, random, clock, onEvent } = this.#parts;
    const { partition, n } = scope;
    const { record } = cluster.ring;
    if (record.phase !== "stable") {
      this.#status.noteRingChange(scope);
      return "ring_change";
    }
    const outcome = await runRound({
      epoch: record.epoch,
      partition,
      roundId: toHex(randomBytes(random, 8)),
      primaries: cluster.ring.allPrimaries(partition, n),
      owners: record.owners.map(({ id }) => id),
      rows,
      sweptBefore: this.#highestKnownSweep.get(partition) ?? 0,
      ask: (to, call) => this.#ask(to, call),
      onSweepRefused: (swept) => {
        const before = this.#highestKnownSweep.get(partition) ?? 0;
        this.#highestKnownSweep.set(partition, Math.max(before, swept));
      },
      isStopped: () => this.loop.isStopped,
    });
    // The node has stopped before the round was over. So these rows still wait for a round.
    if (outcome.type === "pending") return "queued";
    const detail = this.#status.noteRound(scope, outcome, clock.nowMs());
    onEvent({ type: "collectionRound", partition, outcome: outcome.type, detail });
    return outcome.type === "collected" ? outcome : outcome.type;
  }

  /**
   * An optimisation for very short intervals between passes. If the list of living actors is recent and no row is due
   * according to it, the pass ends without asking all owners again.
   */
  async #hasNothingDue(): Promise<boolean> {
    const last = this.#lastLivingActors;
    if (last === undefined || this.#parts.clock.monotonicMs() >= last.untilMs) return false;
    for (const scope of await this.#rowFinder.changedScopes(this.#ownScopes(), last.livingActors)) {
      const found = await this.#rowFinder.findDue(scope, last.livingActors);
      if (found !== undefined && found.due.length > 0) return false;
    }
    return true;
  }

  /** The pairs of a partition and an N for which this node is the first primary. */
  #ownScopes(): RoundScope[] {
    const { cluster, self } = this.#parts;
    return this.#rowFinder
      .allScopes()
      .filter(({ partition, n }) => cluster.ring.firstPrimary(partition, n) === self);
  }

  /** Sends one step to a node, which may be this one. A string says why there is no answer. */
  async #ask(to: NodeId, call: CollectionCall): Promise<CollectionResult | string> {
    const { peers, ringGossip } = this.#parts;
    const timeoutMs = call.step.case === "sweep" ? SWEEP_TIMEOUT_MS : AS_TRANSFER;
    const asked = await askPeer(peers, to, "collection", call, timeoutMs);
    if (asked.type !== "answer") return `it did not answer: ${asked.reason}`;
    if (asked.value.refusal === Refusal.EPOCH) await ringGossip.agreeWith(to);
    return asked.value;
  }

  // For operators.

  get facts(): CollectionFacts {
    return this.#status.facts;
  }

  /** The tombstones that the last pass left in the partitions that this node leads, by the reason. */
  get waiting(): Readonly<Record<TombstoneWait, number>> {
    return this.#status.waiting;
  }

  /**
   * Why a deleted row is still kept, as a sentence. Undefined if it is not deleted, or if this node does not lead its
   * partition.
   */
  explain(rowKey: RowKey, n: number, versions: Uint8Array | undefined): string | undefined {
    const { cluster, self, clockCheck } = this.#parts;
    if (versions === undefined) return undefined;
    const set = decodeVersions(versions);
    if (live(set, clockCheck.earliestMs).length > 0) return undefined;
    const partition = partitionOfRow(rowKey, cluster.ring.record.partitions);
    if (cluster.ring.firstPrimary(partition, n) !== self) return undefined;
    const graceLeftMs = this.#rowFinder.graceLeftMs({
      rowKey,
      causality: causalityOf(versions),
      folded: undefined,
      changedAtMs: changedAtMs(set, clockCheck.earliestMs),
    });
    return this.#status.whyKept({ partition, n }, graceLeftMs);
  }
}
