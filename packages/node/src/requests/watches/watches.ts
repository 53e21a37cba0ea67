import { type NodeId, type RowKey, sleep } from "@coterie/core";
import { partitionOfRow } from "@coterie/shard-engine";
import {
  type AwaitChange,
  type AwaitChangeResult,
  Error_Code,
  Level,
  Regions,
  type Wait,
} from "@coterie/wire";
import { rowOf } from "../../cluster/buckets/bucket-of-row.ts";
import type { CoreWith } from "../../cluster/core/core.ts";
import type { LongPoll } from "../../cluster/overload/long-polls.ts";
import { askPeer } from "../../cluster/peers/ask-peer.ts";
import { requestRegion } from "../../cluster/peers/request-region.ts";
import type { LinearizableBuckets } from "../../linearizable/linearizable-buckets.ts";
import { type Failure, failure, isFailure } from "../../local/wire/failure.ts";
import { keyOf } from "../../local/wire/request-key.ts";
import { isGet } from "../../local/wire/request-kinds.ts";
import { KEY_OPERATIONS, whyInvalidRequest } from "../key-operations.ts";
import { type Reader, type WatchedRead, WatchReads } from "./watch-reads.ts";
import {
  asUnchanged,
  compare,
  digestOf,
  nextExpiryOf,
  type WatchedResult,
  whyInvalidWait,
} from "./watched-result.ts";

export interface WatchesParts
  extends CoreWith<"ports" | "clockCheck" | "cluster" | "peers" | "store" | "buckets"> {
  readonly linearizableBuckets: LinearizableBuckets;
}

const WAIT_MS = 30_000;
/** The pause between reads that find nothing new. */
const PAUSE_MS = 50;
/** So many reads need no pause: the first, and one for each of the two commits of a linearizable write. */
const PROMPT_READS = 3;
/** A quorum read may not show this node's own commit yet. So it is repeated after these pauses. */
const RECHECKS_MS = [50, 250, 1_000];
/** How often to read if no event will tell of the change. */
const POLL_MS = 1_000;
const UNSETTLED_MS = 250;
/** A primary that hangs must not hold up a watch for longer. */
const READ_OF_ALL_MS = 250;

/** One read that waits. */
interface Waiter {
  readonly request: WatchedRead;
  readonly wait: Wait;
  readonly rowKey: RowKey;
  readonly poll: LongPoll;
  readonly endMs: number;
  /** `asked`: a primary waits for this node. `never`: this node waits for another one. */
  relay: "none" | "asked" | "never";
  /** The bucket's generation and the primaries, to notice when they change. */
  place: string;
  /** The result may have changed since the last read began. */
  isStale: boolean;
  /** When the caller's state expires, if a read has found it. Then a clock that was pruned meanwhile hides nothing. */
  expiresAtMs?: number;
}

/**
 * Serves reads with a `wait`. A primary gets every write of its keys, so it needs no subscription at other replicas.
 *
 * 1. The waiter listens for commits, and then reads. The other order would lose a write in between.
 * 2. If the result differs from what the caller has, it answers.
 * 3. Otherwise it reads again after a commit, an expiry, or a change of the bucket or the primaries.
 * 4. When its time is over, it answers `unchanged`, and the caller asks again. So a write that this node has missed is
 *    late by one wait at most.
 */
export class Watches {
  readonly #parts: WatchesParts;
  readonly #reads: WatchReads;
  readonly #waiters = new Set<Waiter>();

  constructor(parts: WatchesParts, read: Reader) {
    this.#parts = parts;
    this.#reads = new WatchReads(parts.timers, read);
    // A value may have expired.
    parts.ports.sharedClock?.onJump(() => {
      for (const waiter of this.#waiters) wake(waiter);
    });
  }

  /** `leftMs` is what the caller's deadline allows. */
  async serve(
    request: WatchedRead,
    poll: LongPoll,
    leftMs = Number.POSITIVE_INFINITY,
    relay: Waiter["relay"] = "none",
  ): Promise<WatchedResult | Failure> {
    const { clock, store } = this.#parts;
    const wait = request.wait!;
    const node = { isForwarded: false, record: undefined };
    const why =
      (isGet(request)
        ? whyInvalidRequest(KEY_OPERATIONS.get, request, node)
        : whyInvalidRequest(KEY_OPERATIONS.getRange, request, node)) ?? whyInvalidWait(wait);
    if (why !== undefined) return failure(Error_Code.INVALID, why);
    const { key, group } = keyOf(request);
    const rowKey = rowOf({ name: request.bucket }, key, group);
    const endMs = clock.monotonicMs() + Math.min(wait.waitMs || WAIT_MS, leftMs);
    const waiter: Waiter = { request, wait, rowKey, poll, endMs, relay, place: "", isStale: false };
    waiter.place = this.#placeOf(waiter);
    this.#waiters.add(waiter);
    const stopListening = store.commits.listen(rowKey, isGet(request) ? "key" : "group", () =>
      wake(waiter),
    );
    try {
      return await this.#readUntilChanged(waiter);
    } finally {
      stopListening();
      this.#waiters.delete(waiter);
    }
  }

  /** Waits for a node that is no primary. */
  async awaitChange(
    { get, getRange }: AwaitChange,
    poll: LongPoll,
  ): Promise<AwaitChangeResult | Failure> {
    const request = get ?? getRange;
    if (request?.wait === undefined)
      return failure(Error_Code.INVALID, "the call has no read that waits");
    const result = await this.serve(request, poll, undefined, "never");
    return isFailure(result)
      ? result
      : { $typeName: "coterie.v1.AwaitChangeResult", changed: !result.unchanged };
  }

  /** To be called when the ring or a bucket has changed. */
  checkPlaces(): void {
    for (const waiter of this.#waiters) {
      const place = this.#placeOf(waiter);
      if (place !== waiter.place) wake(waiter);
      waiter.place = place;
    }
  }

  async #readUntilChanged(waiter: Waiter): Promise<WatchedResult | Failure> {
    const { clock } = this.#parts;
    const { poll, endMs } = waiter;
    let rechecks = RECHECKS_MS.length;
    for (let reads = 1; ; reads++) {
      const { answer, againMs, isOlder, skipsSelf } = await this.#look(waiter);
      if (againMs === undefined) return answer;
      // This node may have committed a write before the wait began. No event will tell when the others have it.
      if (reads === 1 && skipsSelf) rechecks = 0;
      const readMs = clock.monotonicMs();
      const untilMs = Math.min(
        endMs,
        readMs + Math.min(againMs, RECHECKS_MS[rechecks++] ?? againMs),
      );
      const earliestMs = Math.min(untilMs, reads < PROMPT_READS ? readMs : readMs + PAUSE_MS);
      const leftMs = (): number => (waiter.isStale ? earliestMs : untilMs) - clock.monotonicMs();
      while (!poll.isOver && leftMs() > 0) await poll.sleep(Math.ceil(leftMs()));
      if (poll.isOver || (clock.monotonicMs() >= endMs && !isOlder)) return answer;
      if (waiter.isStale) rechecks = 0;
    }
  }

  /** Reads once. With `againMs`, the wait goes on, and `answer` is for its end. It keeps no values in memory. */
  async #look(waiter: Waiter): Promise<{
    answer: WatchedResult | Failure;
    againMs?: number;
    isOlder?: boolean;
    skipsSelf?: boolean;
  }> {
    const { clock, clockCheck, cluster } = this.#parts;
    const result = await this.#readWhenFree(waiter);
    if (isFailure(result)) return { answer: result };
    const digest = digestOf(result);
    const found = compare(result, digest, waiter.wait);
    const expiresAtMs = nextExpiryOf(result);
    if (found === "same") waiter.expiresAtMs = expiresAtMs;
    const hasExpired = clockCheck.earliestMs >= (waiter.expiresAtMs ?? Number.POSITIVE_INFINITY);
    const isOlder = found === "older";
    // A state that stays older for a whole wait is the truth: the caller's writes were collected, dropped or lost.
    if (found === "changed" || (isOlder && (hasExpired || clock.monotonicMs() >= waiter.endMs)))
      return { answer: { ...result, digest, unchanged: false } };
    const confirmed = isOlder ? await this.#changeAtAllPrimaries(waiter) : undefined;
    if (confirmed !== undefined) return { answer: confirmed };
    const answer = asUnchanged(result, isOlder ? waiter.wait.digest : digest);
    const expiresInMs = expiresAtMs - clockCheck.earliestMs;
    // A value outlives its expiry if another clock decides, or another entry of its register.
    const againMs = expiresInMs < -POLL_MS ? POLL_MS : Math.max(expiresInMs, PAUSE_MS);
    const isTold = this.#hearOfWrites(waiter) && !isOlder;
    // A transaction commits in its first key. If its leader dies then, no event tells this one.
    const pollMs = result.unsettled ? UNSETTLED_MS : isTold ? Number.POSITIVE_INFINITY : POLL_MS;
    const skipsSelf =
      !result.receipt?.acknowledged.includes(cluster.self) &&
      this.#primariesOf(waiter).includes(cluster.self);
    return { answer, isOlder, skipsSelf, againMs: Math.min(againMs, pollMs) };
  }

  /**
   * A key that was collected, or whose clock was pruned, looks older, like that of a lagging replica. A read of all
   * primaries tells them apart. Undefined if it fails, or finds the caller's state.
   */
  async #changeAtAllPrimaries(waiter: Waiter): Promise<WatchedResult | undefined> {
    const leftMs = Math.ceil(waiter.endMs - this.#parts.clock.monotonicMs());
    const hasRegions = this.#parts.cluster.ring.regions.length > 1;
    // Replicas that differ are asked twice, and a monotonic read writes back.
    const tripsMs = 3 * this.#parts.peers.longestRoundTripMs;
    const timeoutMs = Math.max(1, Math.min(READ_OF_ALL_MS + tripsMs, leftMs));
    // The level alone would ask for N answers, also if there are fewer owners.
    const owners = this.#parts.cluster.ring.record.owners.length;
    const r = owners < (this.#parts.buckets.get(waiter.request.bucket)?.n ?? 0) ? owners : 0;
    const ofAll = { ...waiter.request, r, level: Level.ALL, strict: true, timeoutMs };
    // The caller may have its state from another region.
    if (hasRegions) ofAll.regions = Regions.EACH;
    const result = await this.#readWhenFree(waiter, ofAll);
    if (isFailure(result)) return undefined;
    const digest = digestOf(result);
    if (compare(result, digest, waiter.wait) === "same") return undefined;
    return { ...result, digest, unchanged: false };
  }

  #readWhenFree(waiter: Waiter, request = waiter.request): Promise<WatchedResult | Failure> {
    return this.#reads.read({ ...request, wait: undefined }, () => {
      waiter.isStale = false;
      return !waiter.poll.isOver;
    });
  }

  /** A node that is no primary gets no writes, so it lets a primary wait. Returns false if it may not. */
  #hearOfWrites(waiter: Waiter): boolean {
    const { cluster, peers } = this.#parts;
    const primaries = this.#primariesOf(waiter);
    if (primaries.length === 0 || primaries.includes(cluster.self)) return true;
    if (waiter.relay === "none") void this.#relay(waiter, peers.rank(primaries));
    return waiter.relay === "asked";
  }

  async #relay(waiter: Waiter, primaries: readonly NodeId[]): Promise<void> {
    const { clock, peers, timers } = this.#parts;
    const primary = primaries[0]!;
    const askedMs = clock.monotonicMs();
    const waitMs = Math.max(1, Math.floor(waiter.endMs - askedMs));
    const read = { ...waiter.request, wait: { ...waiter.wait, waitMs } };
    const call: AwaitChange = {
      $typeName: "coterie.v1.AwaitChange",
      ...(isGet(read) ? { get: read } : { getRange: read }),
    };
    waiter.relay = "asked";
    const asking = askPeer(peers, primary, "awaitChange", call, waitMs + POLL_MS);
    const asked = await peers.lateness.followPoll(
      primary,
      peers.lateness.unless(() => peers.canPass(primary, primaries), asking),
    );
    if (asked?.type === "answer" && asked.value.changed) wake(waiter);
    // A primary that is down or full answers at once. Then this becomes a poll.
    const pauseMs = asked === undefined ? PAUSE_MS : POLL_MS;
    await sleep(timers, Math.max(0, askedMs + pauseMs - clock.monotonicMs()));
    waiter.relay = "none";
    wake(waiter);
  }

  /** Those that answer the reads of this node. None if the bucket does not exist. */
  #primariesOf({ request, rowKey }: Waiter): readonly NodeId[] {
    const { cluster, buckets, linearizableBuckets } = this.#parts;
    if (!cluster.hasRing) return [];
    const { ring, self } = cluster;
    const linearizable = linearizableBuckets.get(request.bucket);
    const bucket = buckets.getForClients(request.bucket) ?? linearizable;
    const view = linearizable
      ? ring.atHome(linearizable.home)
      : ring.inRegion(requestRegion(ring, self));
    return bucket
      ? view.allPrimaries(partitionOfRow(rowKey, ring.record.partitions), bucket.n)
      : [];
  }

  #placeOf(waiter: Waiter): string {
    const { cluster, buckets, linearizableBuckets } = this.#parts;
    if (!cluster.hasRing) return "";
    const { bucket } = waiter.request;
    const generation = linearizableBuckets.get(bucket)?.generation ?? buckets.generationOf(bucket);
    return `${generation} ${this.#primariesOf(waiter)}`;
  }
}

function wake(waiter: Waiter): void {
  if (waiter.isStale) return;
  waiter.isStale = true;
  waiter.poll.wake();
}
