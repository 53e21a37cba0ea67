import type { RingView } from "@coterie/hash-ring";
import { type Layout, layoutName, layoutsOf } from "@coterie/hash-ring/internal";
import type { LinearizableCoordinator, LinearizableReplicas } from "@coterie/quorum";
import type { Intents } from "@coterie/quorum/internal";
import { summaryOfLinearizableState } from "@coterie/quorum/internal";
import { LINEARIZABLE_RULES, type ScannedLinearizableKey } from "@coterie/shard-engine";
import { create, LinearizableCallSchema, LinearizableStep } from "@coterie/wire";
import type { CoreWith } from "../cluster/core/core.ts";
import { PassLoop } from "../local/background/pass-loop.ts";
import { type EndedLeases, isLeaseRow } from "./ended-leases.ts";
import type { LinearizableComparison } from "./linearizable-comparison.ts";
import type { LinearizableKeyService } from "./linearizable-key-service.ts";
import { ballotToWire } from "./linearizable-messages.ts";
import { digestOf, keyOf, scanWholePartition } from "./partition-keys.ts";
import { RemovalJobs } from "./removal-jobs.ts";

export interface LinearizableUpkeepParts
  extends CoreWith<"clockCheck" | "cluster" | "peers" | "store"> {
  readonly linearizableKeyService: LinearizableKeyService;
  readonly linearizableReplicas: Pick<LinearizableReplicas, "requestEpoch">;
  readonly linearizableComparison: Pick<LinearizableComparison, "compareKeys" | "onRing">;
  readonly linearizableCoordinator: Pick<LinearizableCoordinator, "read">;
  readonly endedLeases: Pick<EndedLeases, "see" | "removeIfEnded">;
  readonly intents: Pick<Intents, "cleanUp">;
  /** Every partition is looked at once in this time, in milliseconds. */
  readonly intervalMs: number;
  /** How long a few rows without a value wait for an epoch, in milliseconds. Their keys may have to be erased. */
  readonly graceMs: number;
}

/** The deleted keys that a pass has left in a partition. */
interface DeletedKeys {
  readonly count: number;
  /** The `fingerprintOf` each key whose primaries all held the same ballot. Eight bytes a key need no limit. */
  readonly agreed: BigUint64Array;
  readonly agreedIn: number;
  readonly primaries: string;
}

type Keys = readonly ScannedLinearizableKey[];

const CALL_TIMEOUT_MS = 3_000;
/** Rows without a value wait for a later epoch. If none comes by itself, this many are worth one at once. */
const WORTH_AN_EPOCH = 10_000;

/**
 * Looks after the linearizable keys of this node, one partition after the other. It finds damaged ones, deletes those
 * that the node does not own any more, takes what other replicas have accepted since, deletes values whose time is
 * over and locks that have ended, finishes the transactions of leaders that have died, and drops the rows of deleted
 * keys. `RemovalJobs` does the work for each key, so the next partition does not wait for it.
 *
 * A deleted key is dropped in two steps. First, all its primaries hold exactly the same last ballot, in one epoch. In a
 * later epoch with the same primaries, each of them drops the row, unless it has changed (rule 9 of
 * `LINEARIZABLE_RULES`).
 */
export class LinearizableUpkeep {
  readonly #parts: LinearizableUpkeepParts;
  readonly #loop: PassLoop;
  readonly #jobs = new RemovalJobs();
  /** By partition and layout, for those of which this node is the first primary. */
  readonly #deleted = new Map<string, DeletedKeys>();
  /**
   * By partition and layout, how many rows have only a promise: of keys that were deleted or compared although they
   * were absent. They can go in the next epoch.
   */
  readonly #promisedOnly = new Map<string, { readonly epoch: number; readonly keys: number }>();
  /** Since when rows wait for the end of this epoch. */
  #waiting: { readonly epoch: number; readonly sinceMs: number } | undefined;
  /** The number of the next pass, which looks after one partition. */
  #next = 0;
  #layouts: readonly Layout[] = [];
  #isStarted = false;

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
    this.#jobs.stop();
  }

  /** The deleted and expired keys that this node has yet to remove. Fenced keys stay, and do not count. */
  get backlog(): number {
    let keys = this.#jobs.queued;
    for (const { count } of this.#deleted.values()) keys += count;
    for (const promised of this.#promisedOnly.values()) keys += promised.keys;
    return keys;
  }

  /** To be called when the ring has changed. Without linearizable buckets there is nothing to do. */
  onRing(): void {
    if (!this.#isStarted) return;
    this.#parts.linearizableComparison.onRing();
    this.#forgetDroppedLayouts();
    this.#loop.start();
  }

  #forgetDroppedLayouts(): void {
    const { cluster, endedLeases } = this.#parts;
    if (!cluster.hasRing) return;
    const { record } = cluster.ring;
    const before = this.#layouts;
    this.#layouts = layoutsOf(record);
    const names = this.#layouts.map(layoutName);
    for (const layout of before.filter((each) => !names.includes(layoutName(each)))) {
      for (let partition = 0; partition < record.partitions; partition++) {
        const place = placeOf(partition, layout);
        this.#deleted.delete(place);
        this.#promisedOnly.delete(place);
        endedLeases.see(place, []);
      }
    }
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
  }

  /** Compares the keys with those of the other primaries, and takes what is newer there. */
  async #compare(ring: RingView, partition: number, layout: Layout): Promise<void> {
    const { n } = layout;
    const { self, store, peers, endedLeases, linearizableComparison } = this.#parts;
    const { epoch, phase } = ring.record;
    const primaries = ring.readGroups(partition, n)[0]!;
    const place = placeOf(partition, layout);
    if (primaries[0] !== self) this.#deleted.delete(place);
    if (!primaries.includes(self)) return void endedLeases.see(place, []);
    const isFirst = primaries.find((id) => id === self || peers.isUp(id)) === self;
    const want = isFirst ? "head" : "ballot";
    const found = await scanWholePartition(store, { epoch, partition, want, ...layout }, (key) => {
      const summary = summaryOfLinearizableState(key.state);
      if (summary === undefined) return false;
      return (
        summary.isDeleted || summary.isUnfinished || this.#isExpired(key) || isLeaseRow(key.rowKey)
      );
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
    if (primaries[0] === self)
      this.#noteDeleted(ring, partition, layout, ours, isComplete ? alike : new Set());
    if (isFirst) this.#promisedOnly.set(place, { epoch, keys: promisedOnly });
    this.#requestEpochIfWorth(epoch);
    this.#beginRemovals(place, n, isFirst ? ours : []);
  }

  #beginRemovals(place: string, n: number, keys: Keys): void {
    const { clock, intents, endedLeases, linearizableCoordinator } = this.#parts;
    const unfinished = keys.filter(({ state }) => summaryOfLinearizableState(state)?.isUnfinished);
    this.#jobs.begin(`unfinished ${place}`, unfinished, async ({ rowKey }) => {
      await intents.cleanUp({ rowKey, n });
      return true;
    });
    // A read deletes an expired value in a round. So all replicas agree, and the row goes as that of any deleted key.
    const expired = keys.filter((key) => this.#isExpired(key));
    this.#jobs.begin(`expired ${place}`, expired, async ({ rowKey }) => {
      const deadlineMs = clock.monotonicMs() + CALL_TIMEOUT_MS;
      return (await linearizableCoordinator.read({ rowKey, n }, deadlineMs)).type !== "failed";
    });
    this.#jobs.begin(`leases ${place}`, endedLeases.see(place, keys), (write) =>
      endedLeases.removeIfEnded(place, write, n),
    );
  }

  /** Whether the time of the value is over, by the same clock as in the round that deletes it. */
  #isExpired({ state }: ScannedLinearizableKey): boolean {
    const expiresAtMs = summaryOfLinearizableState(state)?.expiresAtMs;
    return expiresAtMs !== undefined && expiresAtMs <= this.#parts.clockCheck.clusterMs;
  }

  /** Remembers the deleted keys that all primaries hold alike, and drops those that were so in an earlier epoch. */
  #noteDeleted(
    ring: RingView,
    partition: number,
    layout: Layout,
    ours: Keys,
    alike: ReadonlySet<string>,
  ): void {
    const place = placeOf(partition, layout);
    if (this.#jobs.isRunning(`deleted ${place}`)) return;
    const { epoch } = ring.record;
    const primaries = ring.allPrimaries(partition, layout.n).join();
    const before = this.#deleted.get(place);
    const mayDrop = before?.primaries === primaries && before.agreedIn < epoch;
    const agreedBefore = new Set(mayDrop ? before.agreed : []);
    const due: ScannedLinearizableKey[] = [];
    const agreed: bigint[] = [];
    let count = 0;
    for (const each of ours) {
      if (!isRemovable(each, epoch)) continue;
      const fingerprint = alike.has(nameOf(each)) ? fingerprintOf(each) : undefined;
      if (fingerprint !== undefined && agreedBefore.has(fingerprint)) due.push(each);
      else {
        count++;
        if (fingerprint !== undefined) agreed.push(fingerprint);
      }
    }
    const deleted = { count, agreed: BigUint64Array.from(agreed), agreedIn: epoch, primaries };
    if (count > 0) this.#deleted.set(place, deleted);
    else this.#deleted.delete(place);
    if (!mayDrop) return;
    const { agreedIn } = before;
    this.#jobs.begin(`deleted ${place}`, due, (key) =>
      this.#drop(key, partition, layout, { agreedIn, primaries }),
    );
  }

  /** Asks for a new epoch of the ring if many rows wait for one to be dropped, or any for the grace period. */
  #requestEpochIfWorth(epoch: number): void {
    let waiting = 0;
    for (const { agreedIn, agreed } of this.#deleted.values())
      if (agreedIn === epoch) waiting += agreed.length;
    for (const [name, promised] of this.#promisedOnly) {
      if (promised.epoch === epoch) waiting += promised.keys;
      else this.#promisedOnly.delete(name);
    }
    const { clock, graceMs, linearizableReplicas } = this.#parts;
    if (waiting === 0 || this.#waiting?.epoch !== epoch) this.#waiting = undefined;
    if (waiting === 0) return;
    this.#waiting ??= { epoch, sinceMs: clock.monotonicMs() };
    if (waiting >= WORTH_AN_EPOCH || clock.monotonicMs() - this.#waiting.sinceMs >= graceMs)
      linearizableReplicas.requestEpoch();
  }

  /** Lets all primaries drop a deleted key. False if the primaries have changed, or one is down. */
  async #drop(
    { rowKey, ballot }: ScannedLinearizableKey,
    partition: number,
    { n, home }: Layout,
    { agreedIn, primaries }: Pick<DeletedKeys, "agreedIn" | "primaries">,
  ): Promise<boolean> {
    const { self, cluster, linearizableKeyService, peers } = this.#parts;
    const { epoch, phase } = cluster.ring.record;
    const present = cluster.ring.atHome(home).allPrimaries(partition, n);
    if (phase !== "stable" || present.join() !== primaries) return false;
    if (present.some((id) => id !== self && !peers.isUp(id))) return false;
    const drop = {
      epoch,
      rowKey,
      step: LinearizableStep.DROP,
      ballot: ballotToWire(ballot),
      agreedIn,
    };
    const value = create(LinearizableCallSchema, drop);
    await Promise.all(
      present.map((primary) =>
        primary === self
          ? linearizableKeyService.drop({ rowKey, n }, ballot, agreedIn, epoch)
          : peers.call(primary, { case: "linearizableKey", value }, CALL_TIMEOUT_MS),
      ),
    );
    return true;
  }
}

/** Whether the key is deleted, and nothing in its row must be kept. */
function isRemovable(key: ScannedLinearizableKey, epoch: number): boolean {
  const state = summaryOfLinearizableState(key.state);
  // A key that was written with a fence keeps it for good. Otherwise a paused holder of a lock could write again.
  if (!state?.isDeleted || state.fence > 0) return false;
  if (state.isUnfinished || (state.closedIn ?? 0) > epoch) return false;
  // What remains of the dropped keys of a partition is an epoch whose versions are all higher: `droppedBefore`.
  // Keys of a backup that became a cluster of its own may have higher ones for long.
  return state.version < LINEARIZABLE_RULES.firstCounter(epoch + 1);
}

/** A hash of the key and its ballot. It has 64 bits, like the digest by which the primaries have agreed. */
function fingerprintOf(key: ScannedLinearizableKey): bigint {
  return new DataView(digestOf([key]).buffer).getBigUint64(0);
}

function placeOf(partition: number, layout: Layout): string {
  return `${partition}/${layoutName(layout)}`;
}

function nameOf(each: ScannedLinearizableKey): string {
  return `${keyOf(each)} ${each.ballot.counter} ${each.ballot.proposer}`;
}
