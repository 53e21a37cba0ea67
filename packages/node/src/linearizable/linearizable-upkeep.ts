import type { RingView } from "@coterie/hash-ring";
import { type Layout, layoutName, layoutsOf } from "@coterie/hash-ring/internal";
import {
  type LinearizableKey,
  type LinearizableReplicas,
  summaryOfLinearizableState,
} from "@coterie/quorum";
import type { Intents } from "@coterie/quorum/internal";
import {
  LINEARIZABLE_RULES,
  type LinearizableProposal,
  type ScannedLinearizableKey,
} from "@coterie/shard-engine";
import { homeRingOf } from "@coterie/shard-engine/internal";
import { create, LinearizableCallSchema, LinearizableStep } from "@coterie/wire";
import { PassLoop } from "../background/pass-loop.ts";
import type { CoreWith } from "../core/core.ts";
import type { ExpiredKeyRemover } from "./expired-key-remover.ts";
import type { LinearizableComparison } from "./linearizable-comparison.ts";
import type { LinearizableKeyService } from "./linearizable-key-service.ts";
import { ballotToWire } from "./linearizable-messages.ts";
import { keyOf, scanWholePartition } from "./partition-keys.ts";

export interface LinearizableUpkeepParts extends CoreWith<"cluster" | "peers" | "store"> {
  readonly linearizableKeyService: LinearizableKeyService;
  readonly linearizableReplicas: Pick<LinearizableReplicas, "requestEpoch">;
  readonly linearizableComparison: Pick<LinearizableComparison, "compareKeys" | "onRing">;
  readonly expiredKeys: Pick<ExpiredKeyRemover, "isExpired" | "deleteExpired">;
  readonly intents: Pick<Intents, "cleanUp">;
  /** Every partition is looked at once in this time, in milliseconds. */
  readonly intervalMs: number;
}

/** A deleted key whose primaries all held the same ballot. */
interface DeletedKey {
  readonly key: LinearizableKey;
  readonly partition: number;
  readonly ballot: LinearizableProposal["ballot"];
  readonly agreedIn: number;
  readonly primaries: string;
}

const CALL_TIMEOUT_MS = 3_000;
/** Rows without a value wait for a later epoch. If none comes by itself, this many are worth one. */
const WORTH_AN_EPOCH = 10_000;
const DELETED_MAX = 100_000;
const EPOCH_PAUSE_MS = 3_600_000;
const CROWDED_PAUSE_MS = 600_000;

/**
 * Looks after the linearizable keys of this node, one partition after the other. It finds damaged ones, deletes those
 * that the node does not own any more, takes what other replicas have accepted since, deletes values whose time is
 * over, finishes the transactions of leaders that have died, and drops the rows of deleted keys.
 *
 * A deleted key is dropped in two steps. First, all its primaries hold exactly the same last ballot, in one epoch. In a
 * later epoch with the same primaries, each of them drops the row, unless it has changed (rule 9 of
 * `LINEARIZABLE_RULES`).
 */
export class LinearizableUpkeep {
  readonly #parts: LinearizableUpkeepParts;
  readonly #loop: PassLoop;
  readonly #deleted = new Map<string, DeletedKey>();
  /**
   * By partition and layout, how many rows have only a promise: of keys that were deleted or compared although they
   * were absent. They can go in the next epoch.
   */
  readonly #promisedOnly = new Map<string, { readonly epoch: number; readonly keys: number }>();
  /** The number of the next pass, which looks after one partition. */
  #next = 0;
  #isStarted = false;
  #epochAskedMs = Number.NEGATIVE_INFINITY;

  constructor(parts: LinearizableUpkeepParts) {
    this.#parts = parts;
    const { timers, cluster } = parts;
    this.#loop = new PassLoop({
      timers,
      pauseMs: () => this.#pauseMs(),
      pass: () => this.#lookAfter(this.#next++ % cluster.ring.record.partitions),
    });
  }

  start(): void {
    this.#isStarted = true;
    this.onRing();
  }

  stop(): void {
    this.#loop.stop();
  }

  /** To be called when the ring has changed. Without linearizable buckets there is nothing to do. */
  onRing(): void {
    if (!this.#isStarted) return;
    this.#parts.linearizableComparison.onRing();
    this.#loop.start();
  }

  #pauseMs(): number | undefined {
    const { cluster, intervalMs } = this.#parts;
    if (!cluster.hasRing) return undefined;
    const { linearizable, partitions } = cluster.ring.record;
    return linearizable === undefined ? undefined : intervalMs / partitions;
  }

  async #lookAfter(partition: number): Promise<void> {
    const { store, cluster } = this.#parts;
    const { ring } = cluster;
    const { epoch } = ring.record;
    await store.clearLinearizableKeys({ epoch, partition, which: "leftover" });
    for (const layout of layoutsOf(ring.record)) {
      await this.#compare(ring.atHome(layout.home), partition, layout);
    }
    await this.#dropDeleted(ring, partition);
  }

  /** Compares the keys with those of the other primaries, and takes what is newer there. */
  async #compare(ring: RingView, partition: number, layout: Layout): Promise<void> {
    const { n } = layout;
    const { self, store, peers, expiredKeys, linearizableComparison } = this.#parts;
    const { epoch, phase } = ring.record;
    const primaries = ring.readGroups(partition, n)[0]!;
    if (!primaries.includes(self)) return;
    const isFirst = primaries.find((id) => id === self || peers.isUp(id)) === self;
    const want = isFirst ? "head" : "ballot";
    const found = await scanWholePartition(store, { epoch, partition, want, ...layout }, (key) => {
      const summary = summaryOfLinearizableState(key.state);
      return expiredKeys.isExpired(key) || !!(summary?.isDeleted || summary?.isUnfinished);
    });
    if (found.type === "refused") {
      if (found.reason === "storage")
        await store.clearLinearizableKeys({ epoch, partition, which: "damaged" });
      return;
    }
    const { keys: ours, promisedOnly } = found;
    let alike: ReadonlySet<string> = new Set(ours.map(nameOf));
    let isComplete = phase === "stable" && primaries[0] === self;
    for (const peer of primaries) {
      if (peer === self) continue;
      const comparison = { ...layout, partition, peer };
      const { theirs } = await linearizableComparison.compareKeys(comparison, "pull", epoch, ours);
      if (theirs === undefined) isComplete = false;
      else if (theirs !== ours) {
        const held = new Set(theirs.map(nameOf));
        alike = new Set([...alike].filter((name) => held.has(name)));
      }
    }
    if (isComplete) this.#noteDeleted(ring, partition, n, ours, alike);
    if (isFirst)
      this.#promisedOnly.set(`${partition}/${layoutName(layout)}`, { epoch, keys: promisedOnly });
    this.#requestEpochIfWorth(epoch);
    if (!isFirst) return;
    for (const { row, state } of ours) {
      const isUnfinished = summaryOfLinearizableState(state)?.isUnfinished;
      if (isUnfinished && !this.#loop.isStopped) await this.#parts.intents.cleanUp({ row, n });
    }
    await expiredKeys.deleteExpired(ours, n, () => this.#loop.isStopped);
  }

  /** Remembers deleted keys that all primaries hold alike. */
  #noteDeleted(
    ring: RingView,
    partition: number,
    n: number,
    ours: readonly ScannedLinearizableKey[],
    alike: ReadonlySet<string>,
  ): void {
    const { epoch } = ring.record;
    const primaries = ring.allPrimaries(partition, n).join();
    for (const each of ours) {
      if (!alike.has(nameOf(each))) continue;
      if (this.#deleted.has(keyOf(each)) || this.#deleted.size >= DELETED_MAX) continue;
      const state = summaryOfLinearizableState(each.state);
      // A key that was written with a fence keeps it for good. Otherwise a paused holder of a lock could write again.
      if (!state?.isDeleted || state.fence > 0) continue;
      if (state.isUnfinished || (state.closedIn ?? 0) > epoch) continue;
      // What remains of the dropped keys of a partition is an epoch whose versions are all higher: `droppedBefore`.
      // Keys of a backup that became a cluster of its own may have higher ones for long.
      if (state.version >= LINEARIZABLE_RULES.firstCounter(epoch + 1)) continue;
      const { row, ballot } = each;
      this.#deleted.set(keyOf(each), {
        key: { row, n },
        partition,
        ballot,
        agreedIn: epoch,
        primaries,
      });
    }
  }

  /** Asks for a new epoch of the ring if enough rows wait for one to be dropped. */
  #requestEpochIfWorth(epoch: number): void {
    const { clock, linearizableReplicas } = this.#parts;
    let waiting = this.#deleted.size;
    for (const [name, promised] of this.#promisedOnly) {
      if (promised.epoch === epoch) waiting += promised.keys;
      else this.#promisedOnly.delete(name);
    }
    if (waiting < WORTH_AN_EPOCH) return;
    const monotonicMs = clock.monotonicMs();
    const pauseMs = waiting >= DELETED_MAX / 2 ? CROWDED_PAUSE_MS : EPOCH_PAUSE_MS;
    if (monotonicMs < this.#epochAskedMs + pauseMs) return;
    this.#epochAskedMs = monotonicMs;
    linearizableReplicas.requestEpoch();
  }

  /** Lets all primaries drop the deleted keys of a partition about which they agreed in an earlier epoch. */
  async #dropDeleted(ring: RingView, partition: number): Promise<void> {
    const { self, linearizableKeyService, peers } = this.#parts;
    const { epoch, phase } = ring.record;
    for (const [name, deleted] of this.#deleted) {
      if (deleted.partition !== partition || deleted.agreedIn >= epoch) continue;
      this.#deleted.delete(name);
      const { key, ballot, agreedIn } = deleted;
      const primaries = homeRingOf(ring, key.row).allPrimaries(partition, key.n);
      const isSame = phase === "stable" && primaries.join() === deleted.primaries;
      if (!isSame) continue;
      for (const primary of primaries) {
        if (primary === self) {
          await linearizableKeyService.drop(key, ballot, agreedIn, epoch);
          continue;
        }
        const step = LinearizableStep.DROP;
        const drop = { epoch, row: key.row, step, ballot: ballotToWire(ballot), agreedIn };
        const value = create(LinearizableCallSchema, drop);
        await peers.call(primary, { case: "linearizableKey", value }, CALL_TIMEOUT_MS);
      }
    }
  }
}

function nameOf(each: ScannedLinearizableKey): string {
  return `${keyOf(each)} ${each.ballot.counter} ${each.ballot.proposer}`;
}
