import {
  CLOCK_DIFFERENCE_MS_MAX,
  type Clock,
  compareTokens,
  type Token,
  xxh64,
} from "@coterie/core";
import type { TreeId } from "@coterie/merkle-tree/internal";
import { type Candidate, type CollectableRow, isDeletable } from "@coterie/shard-engine";
import { bucketOfRow } from "../../cluster/buckets/bucket-of-row.ts";
import { replicationFactorsOf } from "../../cluster/buckets/bucket-rules.ts";
import type { Buckets } from "../../cluster/buckets/buckets.ts";
import type { ClockCheck } from "../../cluster/peers/clock-check.ts";
import type { Cluster } from "../../cluster/peers/cluster.ts";
import type { NodeStore } from "../../local/storage/node-store.ts";
import { FirstSeenTimes } from "./first-seen-times.ts";

export interface CollectableRowFinderParts {
  readonly clock: Clock;
  readonly clockCheck: Pick<ClockCheck, "whyUntrusted" | "clusterMs">;
  readonly store: Pick<NodeStore, "roots" | "ask">;
  readonly cluster: Pick<Cluster, "ring">;
  readonly buckets: Pick<Buckets, "get" | "list">;
}

/** Rows that are read at a time. All writes of the shard wait meanwhile. */
const PAGE_ROWS = 256;
/** Rows that one round collects at most. The leader keeps their clocks in memory. */
const ROUND_ROWS = 16_384;
/**
 * The grace period of a tombstone that is dated in the future begins when this node first sees it. The node remembers
 * that moment for at most this many tombstones (20 MB). Further ones wait.
 */
const FUTURE_TOMBSTONES_MAX = 262_144;
/** After its start, a node folds no busy key for this long. So a rolling restart ends in one fold, and not in many. */
const FIRST_FOLD_MS = 3_600_000;

/**
 * What one round covers: the rows of a partition whose buckets have the same N, and so the same primaries. These rows
 * have one Merkle tree, whose root shows whether any of them has changed.
 */
export type RoundScope = TreeId;

/** A scope whose rows must be read. `root` is its Merkle root before the reading, if that is known. */
export interface ChangedScope extends RoundScope {
  readonly root: Token | undefined;
  /** The row at which the reading goes on after a full round. */
  readonly from?: Uint8Array;
}

/** What could be collected in one scope. */
export interface DueRows {
  readonly due: readonly Candidate[];
  /** Number of deleted rows, due or not. */
  readonly tombstones: number;
  /** Number of deleted rows whose grace period has not ended. */
  readonly inGrace: number;
  /** The first due row for which the round has no room. The counts end before it. */
  readonly next?: Uint8Array;
}

/** The state of a scope in which the last pass found nothing. While it stays the same, the scope is skipped. */
interface IdleScope {
  readonly root: Token;
  /** The actors that were living. If one has ended since, clocks can be folded. */
  readonly actorsKey: string;
  /** The wall time at which the next version in the scope expires. */
  readonly expiryMs: number;
}

/**
 * Finds the rows that a collection round could take. A deleted row is due when it has not changed for the grace period.
 * The period protects clients that retry late; among nodes, safety does not need it.
 */
export class CollectableRowFinder {
  readonly #parts: CollectableRowFinderParts;
  readonly #graceMs: number;
  /** On the monotonic clock. */
  readonly #foldsBusyFromMs: number;
  readonly #idleScopes = new Map<string, IdleScope>();
  /** When this node first saw each tombstone that is dated in the future. */
  readonly #futureTombstones: FirstSeenTimes;

  constructor(parts: CollectableRowFinderParts, graceMs: number) {
    this.#parts = parts;
    this.#graceMs = graceMs;
    this.#foldsBusyFromMs = parts.clock.monotonicMs() + Math.min(graceMs, FIRST_FOLD_MS);
    this.#futureTombstones = new FirstSeenTimes(graceMs, FUTURE_TOMBSTONES_MAX);
  }

  /** Each pair of a partition and an N that some bucket has. */
  allScopes(): RoundScope[] {
    const { cluster, buckets } = this.#parts;
    const replicationFactors = replicationFactorsOf(buckets.list());
    const scopes: RoundScope[] = [];
    for (let partition = 0; partition < cluster.ring.record.partitions; partition++) {
      for (const n of replicationFactors) scopes.push({ partition, n });
    }
    return scopes;
  }

  /**
   * Returns the scopes that may have something to collect, in the same order. Scopes are skipped if nothing was found
   * last time and the root is the same. So a pass over data at rest reads no rows.
   */
  async changedScopes(
    scopes: readonly RoundScope[],
    livingActors: readonly string[] | undefined,
  ): Promise<readonly ChangedScope[]> {
    const { clockCheck, store, cluster } = this.#parts;
    const roots = await store.roots(cluster.ring.record.epoch, scopes);
    const nowMs = clockCheck.clusterMs;
    const actorsKey = keyOfActors(livingActors);
    return scopes.flatMap((scope, i) => {
      const root = roots[i];
      const idle = this.#idleScopes.get(scopeKey(scope));
      const hasSameRoot =
        root !== undefined && idle !== undefined && compareTokens(idle.root, root) === 0;
      const isIdle = hasSameRoot && idle.actorsKey === actorsKey && nowMs < idle.expiryMs;
      return isIdle ? [] : [{ ...scope, root }];
    });
  }

  /**
   * The rows of buckets with this N whose grace period has ended, as many as one round takes. If `livingActors` is
   * undefined, no clock is folded. Returns undefined if the shard refuses, for example because the ring has changed.
   */
  async findDue(
    { partition, n, root, from: first }: ChangedScope,
    livingActors: readonly string[] | undefined,
  ): Promise<DueRows | undefined> {
    const { store, cluster, buckets, clockCheck } = this.#parts;
    const { epoch } = cluster.ring.record;
    const key = scopeKey({ partition, n });
    const due: Candidate[] = [];
    const found = { candidates: 0, tombstones: 0, inGrace: 0 };
    let nextExpiresAtMs = Number.POSITIVE_INFINITY;
    let from = first;
    do {
      const question = { type: "candidates", epoch, partition, from, limit: PAGE_ROWS } as const;
      const page = await store.ask(question.partition, "collection", {
        ...question,
        living: livingActors,
        notesGraceMs: livingActors && this.#graceMs,
        clusterMs: clockCheck.clusterMs,
      });
      if (page.type !== "candidates") return undefined;
      for (const candidate of page.rows) {
        found.candidates++;
        if (bucketOfRow(buckets, candidate.rowKey)?.n !== n) continue;
        const isInGrace = this.graceLeftMs(candidate) > 0;
        if (!isInGrace && due.length === ROUND_ROWS) {
          this.#idleScopes.delete(key);
          return {
            due,
            tombstones: found.tombstones,
            inGrace: found.inGrace,
            next: candidate.rowKey,
          };
        }
        if (isDeletable(candidate)) {
          found.tombstones++;
          if (isInGrace) found.inGrace++;
        }
        if (!isInGrace) due.push(candidate);
      }
      nextExpiresAtMs = Math.min(nextExpiresAtMs, page.expiryMs ?? nextExpiresAtMs);
      from = page.next;
    } while (from !== undefined);
    // Skip the scope next time only if the partition has no candidate of any N. The bucket of a candidate may not be
    // known here yet. Learning of it does not change the Merkle root, so that row would be skipped for ever.
    const isIdle = root !== undefined && found.candidates === 0;
    if (isIdle)
      this.#idleScopes.set(key, {
        root,
        actorsKey: keyOfActors(livingActors),
        expiryMs: nextExpiresAtMs,
      });
    else this.#idleScopes.delete(key);
    const { tombstones, inGrace } = found;
    return { due, tombstones, inGrace };
  }

  /**
   * The rest of a row's grace period by the time of the cluster, in milliseconds. It does not shrink while that time
   * is not known, or this node's clock is not trusted.
   */
  graceLeftMs(candidate: Candidate): number {
    const { clock, clockCheck } = this.#parts;
    if (this.#graceMs === 0) return 0;
    const nowMs = clockCheck.clusterMs;
    if (nowMs === 0 || clockCheck.whyUntrusted !== undefined) return this.#graceMs;
    if (!isDeletable(candidate) && clock.monotonicMs() >= this.#foldsBusyFromMs) return 0;
    const { changedAtMs } = candidate;
    if (changedAtMs <= nowMs + CLOCK_DIFFERENCE_MS_MAX)
      return Math.max(0, changedAtMs + this.#graceMs - nowMs);
    // The timestamp is from the future, so it does not say when the row changed. Such a row may be folded at once,
    // because only deletes need the grace period. For a tombstone, the period begins when this node first sees it.
    if (!isDeletable(candidate)) return 0;
    const monotonicMs = clock.monotonicMs();
    const seenMs = this.#futureTombstones.see(fingerprintOf(candidate), monotonicMs) ?? monotonicMs;
    return Math.max(0, seenMs + this.#graceMs - monotonicMs);
  }
}

/** A number for this state of this row, from a hash: two changes get the same one practically never. */
function fingerprintOf({ rowKey, causality }: CollectableRow): number {
  const { high, low } = xxh64(new Uint8Array([...rowKey, ...causality]));
  return high * 2 ** 21 + (low >>> 11);
}

export function scopeKey({ partition, n }: RoundScope): string {
  return `${partition}/${n}`;
}

function keyOfActors(livingActors: readonly string[] | undefined): string {
  return `${livingActors?.toSorted()}`;
}
