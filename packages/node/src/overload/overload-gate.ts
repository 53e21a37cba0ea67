import type { Clock, Timers } from "@coterie/core";
import { BucketCounts, TRAFFIC } from "@coterie/core/internal";
import { SECOND_WRITE_MS } from "@coterie/versions/internal";
import { Error_Code } from "@coterie/wire";
import type { Busy } from "../cluster/peers.ts";
import { whyInvalidBucketName } from "../wire/bucket.ts";
import { type Failure, failure, isFailure } from "../wire/failure.ts";
import { ClientWindow } from "./client-window.ts";
import { FairQueue, type Origin, type Queued } from "./fair-queue.ts";
import { KEY_SLOTS } from "./key-slot.ts";
import { LOOP_TARGET_MS } from "./load-meter.ts";
import { nextLimit, PERMITS_SURE } from "./permits.ts";
import { SPELL_PAUSE_MS, Spell } from "./spell.ts";

/** A busy node begins a request only if this many times the average time of requests is left. */
const RESERVE = 2;
/** The weight of each permit of the latest request in the average time. */
const NEWEST = 1 / 16;
/** A request holds at most so many permits, so that small ones can run beside it. */
const HELD_MAX = TRAFFIC.gate.permitsMin / 2;
const UNSEEN_MAX = 8 * TRAFFIC.gate.permitsMin;
/** A request that joins the next batch of its key costs this share of a permit. */
const BATCHED_PERMITS = 1 / 8;
/** After this time without requests, other work need not give way to them. */
const QUIET_MS = 1_000;
/** Limits of the time after which a refused client should try again. */
const RETRY_MS = { min: 100, max: 5_000 };
/** The node is at its capacity once it has kept holding calls back for this time. */
const AT_CAPACITY_MS = 2_000;
/** `heldBack` names this many buckets at most, because each becomes a label of a metric. */
const NAMED_MAX = 20;

const THIS_NODE: Origin = { from: "" };

/** A message of the protocol: an answer or a failure. */
interface Reply {
  readonly $typeName: string;
}

/** What a request needs. */
export interface RequestCost {
  readonly bucket: string;
  /** Size of its key, and of the value that it brings or will return, roughly. */
  readonly bytes: number;
  /** The time left until its deadline. */
  readonly timeoutMs: number;
  /** `keySlotOf` its key. Undefined if it has none. */
  readonly keySlot?: number;
  /** Its work, in small requests: see `permitsFor`. */
  readonly permits: number;
  /** Undefined for a request that the node makes itself, such as the read of a watch. */
  readonly origin?: Origin | undefined;
  /** Another node has admitted it. If it waited again, two nodes could wait for each other. */
  readonly isForwarded?: boolean;
  /** Its key serves a backlog of such requests in batches. */
  readonly isBatched?: boolean;
}

interface Waiting extends Queued {
  readonly bucket: string;
  readonly sinceMs: number;
  readonly deadlineMs: number;
  readonly begin: (monotonicMs: number) => void;
  readonly refuse: () => void;
}

/** How many requests of a bucket had to wait for permits, and how many were refused. */
export type HeldBack = Record<"delayed" | "refused", number>;

/** What the gate needs to know of the node and its replicas. */
export interface Load {
  /** To be called for each request. */
  noteCall(): void;
  /** The busiest of all that requests need. `isFar`: they need other regions too. */
  busy(isFar: boolean): Busy | undefined;
  /** For how long a request that arrives now may have waited in its socket. */
  backlogMs(): number;
}

/** Clients want more than the node can do. */
export interface AtCapacity {
  readonly forMs: number;
  /** See `Busy`. */
  readonly busy: string;
  /** Of the buckets that were held back, the one that runs most work. In a tie, the one that was held back last. */
  readonly busiestBucket: string;
}

/**
 * Admission control. A request that has begun can no longer be refused without doubt, so the gate begins only as many
 * as keep the node busy (`nextLimit`). The others wait (`FairQueue`), and clients are told to hold their surplus back
 * (`ClientWindow`). A request is refused, with nothing done, if the node's memory is full, or if something is busy and
 * the request has waited for half of the time that it can spare.
 *
 * A bucket that runs much less than the others does not wait. Reads and merges that a coordinator asks of this replica
 * bypass the gate, because the coordinator has already admitted their request.
 */
export class OverloadGate {
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #load: Load;
  readonly #requestsMax: number;
  readonly #isFar: boolean;
  readonly #queue = new FairQueue<Waiting>();
  readonly #window = new ClientWindow();
  #limit = TRAFFIC.gate.permitsMin;
  /** The permits of the running requests, in all and by bucket. */
  #taken = 0;
  readonly #running = new BucketCounts();
  /** The work of large requests beyond their permits. The limit grows again when that has had the ticks to show. */
  #unseen = 0;
  /** The average time of recent requests, from their begin to their end. */
  #tookMs = 0;
  #requests = 0;
  #bytes = 0;
  readonly #keyRequests = new Uint32Array(KEY_SLOTS);
  readonly #keyBytes = new Uint32Array(KEY_SLOTS);
  #heldBack = new Map<string, HeldBack>();
  #forEachRegion: OverloadGate | undefined;
  #isTicking = false;
  /** When something was busy last, and what. */
  #wasBusy = { atMs: Number.NEGATIVE_INFINITY, what: "" };
  /** No waiting request runs out of time before this. */
  #expiresMs = Number.POSITIVE_INFINITY;
  /** When the last request came. */
  #lastMs = Number.NEGATIVE_INFINITY;
  /** Calls are held back while something is busy. */
  readonly #holding = new Spell();
  /** Requests are refused by `#wouldBeHedged`. */
  readonly #crowded = new Spell();

  constructor(
    clock: Clock,
    timers: Timers,
    load: Load,
    requestsMax = TRAFFIC.gate.requestsMax,
    isFar = false,
  ) {
    this.#clock = clock;
    this.#timers = timers;
    this.#load = load;
    this.#requestsMax = requestsMax;
    this.#isFar = isFar;
  }

  /** Requests that need other regions have limits of their own, so a slow region never holds up a local one. */
  get forEachRegion(): OverloadGate {
    this.#forEachRegion ??= new OverloadGate(
      this.#clock,
      this.#timers,
      this.#load,
      this.#requestsMax,
      true,
    );
    this.#forEachRegion.#heldBack = this.#heldBack;
    return this.#forEachRegion;
  }

  /** Requests that run or wait. */
  get requests(): number {
    return this.#requests + (this.#forEachRegion?.requests ?? 0);
  }

  /** Whether no request runs, and none began lately. */
  get isQuiet(): boolean {
    if (this.#forEachRegion?.isQuiet === false) return false;
    return this.#requests === 0 && this.#clock.monotonicMs() - this.#lastMs > QUIET_MS;
  }

  /** Undefined if the node has room, or lacks it only for a moment. */
  get atCapacity(): AtCapacity | undefined {
    const forMs = this.#holding.lengthMs(this.#clock.monotonicMs()) ?? 0;
    if (forMs < AT_CAPACITY_MS) return undefined;
    const byWork = [...this.#heldBack.keys()].sort(
      (a, b) => this.#running.of(a) - this.#running.of(b),
    );
    return { forMs, busy: this.#wasBusy.what, busiestBucket: byWork.at(-1) ?? "" };
  }

  /** By bucket. A new bucket replaces the one that was held back longest ago. */
  get heldBack(): ReadonlyMap<string, HeldBack> {
    return this.#heldBack;
  }

  /** How many calls the client at this address may have running. Undefined if this node is not busy. */
  windowOf(from: string): number | undefined {
    if (!this.#window.isLimiting) return undefined;
    return this.#window.of(from, this.#queue.isQuiet(from));
  }

  /** Does the work now or later, or returns why it is refused. */
  pass<T extends Reply>(cost: RequestCost, work: () => Promise<T>): Promise<T | Failure> {
    const monotonicMs = this.#clock.monotonicMs();
    this.#load.noteCall();
    if (!this.#isTicking && this.#taken >= PERMITS_SURE) this.#tick(0, monotonicMs);
    const hasRoom = this.#queue.length === 0 && this.#taken < this.#limit;
    // A slow node is full with fewer requests than `isLight` asks for.
    const isLight = hasRoom
      ? this.#running.isLight(cost.bucket)
      : this.#running.isMinor(cost.bucket, Number.POSITIVE_INFINITY);
    const whyFull = this.#whyFull(cost, isLight);
    if (whyFull !== undefined) return Promise.resolve(this.#refuse(cost, whyFull));
    const isBusy = monotonicMs < this.#wasBusy.atMs + TRAFFIC.gate.workMs;
    if (isBusy && !isLight && this.#wouldBeHedged(cost)) {
      // A repeat only adds to an overload that lasts. Released SDKs wait for at least half of what they are told.
      const forMs = this.#crowded.note(monotonicMs);
      const leastMs = forMs < SPELL_PAUSE_MS ? forMs : 2.5 * Math.min(cost.timeoutMs, RETRY_MS.max);
      // They send nothing else meanwhile. So a few are spared, or the node would have no work for seconds.
      const isSpared = this.#queue.isAmongOldest(cost.origin!.from, TRAFFIC.gate.crowdFrom - 1);
      const why = `requests of ${this.#queue.origins} clients waiting`;
      return Promise.resolve(this.#refuse(cost, why, isSpared ? 0 : leastMs));
    }
    // The client has been waiting while this process stood still.
    const timeoutMs = Math.max(0, cost.timeoutMs - this.#load.backlogMs());
    const spareMs = timeoutMs - RESERVE * this.#tookMs;
    // A later step or a lock's renewal must be refused rather than run out of time, so that its repeat gets more.
    const isTried = isLight && cost.origin?.goesFirst !== true;
    if (spareMs <= 0 && !isTried && isBusy) {
      const why = `too much work to end a request within ${Math.round(timeoutMs)} ms`;
      return Promise.resolve(this.#refuse(cost, why));
    }
    const joinsBatch = cost.isBatched && this.#keyRequests[cost.keySlot!]! > 0;
    const permits = Math.min(cost.permits, HELD_MAX) * (joinsBatch ? BATCHED_PERMITS : 1);
    this.#count(cost, 1);
    this.#lastMs = monotonicMs;
    if (hasRoom || isLight || cost.isForwarded) return this.#run(cost, permits, work, monotonicMs);
    return new Promise((resolve) => {
      const { bucket, origin = THIS_NODE } = cost;
      const untilMs = monotonicMs + TRAFFIC.gate.waitShare * spareMs;
      const refuse = (): void => {
        this.#count(cost, -1);
        const why = `more work than it can begin for a request that has ${Math.round(timeoutMs)} ms`;
        resolve(this.#refuse(cost, why));
      };
      const begin = (nowMs: number): void => resolve(this.#run(cost, permits, work, nowMs));
      const deadlineMs = monotonicMs + timeoutMs;
      const waiting = { origin, permits, bucket, sinceMs: monotonicMs, untilMs, deadlineMs };
      this.#queue.push({ ...waiting, begin, refuse }, monotonicMs);
      this.#expiresMs = Math.min(this.#expiresMs, untilMs);
      if (origin.knowsWindow) this.#window.noteWait(origin.from, monotonicMs);
    });
  }

  #run<T extends Reply>(
    cost: RequestCost,
    permits: number,
    work: () => Promise<T>,
    beganMs: number,
  ): Promise<T> {
    this.#taken += permits;
    if (cost.permits > HELD_MAX)
      this.#unseen = Math.min(UNSEEN_MAX, this.#unseen + cost.permits - HELD_MAX);
    this.#running.add(cost.bucket, permits);
    const leave = (isDone: boolean): void => {
      const monotonicMs = this.#clock.monotonicMs();
      this.#count(cost, -1);
      this.#taken -= permits;
      this.#running.add(cost.bucket, -permits);
      // A quick failure was no work. A slow one has probably run out of time.
      const tookMs = Math.min(monotonicMs - beganMs, TRAFFIC.gate.workMs);
      if (isDone || tookMs > this.#tookMs)
        this.#tookMs += Math.min(1 / 2, NEWEST * permits) * (tookMs - this.#tookMs);
      this.#beginWaiting(monotonicMs);
    };
    return rejectOnThrow(work).then(
      (result) => {
        leave(!isFailure(result));
        return result;
      },
      (error) => {
        leave(false);
        throw error;
      },
    );
  }

  #beginWaiting(monotonicMs: number): void {
    while (this.#queue.length > 0 && this.#taken < this.#limit) {
      const next = this.#queue.shift()!;
      // A request that has only waited for the next tick was not held back.
      const wasHeld = next.sinceMs <= this.#wasBusy.atMs;
      if (wasHeld) this.#noteHeldBack(next.bucket, "delayed");
      if (wasHeld && next.deadlineMs - monotonicMs < RESERVE * this.#tookMs) next.refuse();
      else next.begin(monotonicMs);
    }
  }

  /** The gate ticks only while it has enough work for a limit to matter. */
  #tick(sinceLastMs: number, monotonicMs: number): void {
    const running = this.#taken;
    const { queueMs = 0, what } = this.#load.busy(this.#isFar) ?? {};
    this.#unseen = Math.max(0, this.#unseen - TRAFFIC.gate.permitsMin);
    const isPrompt =
      this.#unseen === 0 && sinceLastMs > 0 && sinceLastMs < TRAFFIC.gate.tickMs + LOOP_TARGET_MS;
    const before = this.#isTicking ? this.#limit : 0;
    this.#limit = nextLimit(before, { sinceLastMs, running, queueMs, isPrompt });
    if (what !== undefined) {
      this.#wasBusy = { atMs: monotonicMs, what };
      if (this.#queue.length > 0 || this.#window.isLimiting) this.#holding.note(monotonicMs);
      if (monotonicMs >= this.#expiresMs) {
        const { expired, nextMs } = this.#queue.expire(monotonicMs);
        this.#expiresMs = nextMs;
        for (const each of expired) each.refuse();
      }
    }
    this.#isTicking = true;
    this.#beginWaiting(monotonicMs);
    const { windowedPermits, origins } = this.#queue;
    const waiting = what === undefined ? 0 : windowedPermits;
    const load = { limit: this.#limit, running: this.#taken, waiting, origins };
    this.#window.adapt({ ...load, tookMs: this.#tookMs }, monotonicMs);
    if (this.#taken >= PERMITS_SURE || this.#window.isLimiting) {
      this.#timers.after(TRAFFIC.gate.tickMs, () => {
        const nowMs = this.#clock.monotonicMs();
        this.#tick(nowMs - monotonicMs, nowMs);
      });
    } else [this.#isTicking, this.#unseen] = [false, 0];
  }

  #noteHeldBack(bucket: string, how: keyof HeldBack): void {
    const named = this.#heldBack;
    const counts = named.get(bucket) ?? { delayed: 0, refused: 0 };
    // The request has not been checked yet.
    if (!named.has(bucket) && whyInvalidBucketName(bucket) !== undefined) return;
    counts[how]++;
    named.delete(bucket);
    named.set(bucket, counts);
    if (named.size > NAMED_MAX) named.delete(named.keys().next().value!);
  }

  #count({ bytes, keySlot }: RequestCost, step: 1 | -1): void {
    this.#requests += step;
    this.#bytes += step * bytes;
    if (keySlot === undefined) return;
    this.#keyRequests[keySlot]! += step;
    this.#keyBytes[keySlot]! += step * bytes;
  }

  /** What must not wait for the others has a reserve beyond the limits. */
  #whyFull(
    { bytes, keySlot, origin, isForwarded }: RequestCost,
    isLight: boolean,
  ): string | undefined {
    const keyRequests = keySlot === undefined ? 0 : this.#keyRequests[keySlot]!;
    const keyBytes = keySlot === undefined ? 0 : this.#keyBytes[keySlot]!;
    const isKeyFull =
      keyRequests >= Math.max(TRAFFIC.gate.permitsMin, TRAFFIC.gate.keyShare * this.#requestsMax) ||
      (keyRequests > 0 && keyBytes + bytes > TRAFFIC.gate.keyShare * TRAFFIC.gate.bytesMax);
    if (isKeyFull) return `${keyRequests} requests of ${keyBytes} bytes under way for this key`;
    const reserve = isLight || isForwarded || origin?.goesFirst ? TRAFFIC.sdk.quietReserve : 1;
    const isFull =
      this.#requests >= reserve * this.#requestsMax ||
      this.#bytes + bytes > reserve * TRAFFIC.gate.bytesMax;
    return isFull ? `${this.#requests} requests of ${this.#bytes} bytes under way` : undefined;
  }

  /**
   * A client that knows no windows sends all its calls, and hedges those that wait. If a crowd does so, the copies
   * alone fill the node. So a request whose turn would come too late is refused at once.
   */
  #wouldBeHedged({ origin }: RequestCost): boolean {
    const { origins } = this.#queue;
    if (origins < TRAFFIC.gate.crowdFrom || origin === undefined || origin.knowsWindow)
      return false;
    const [limit, tookMs] = [this.#limit, this.#tookMs];
    const ahead = origins * this.#queue.lengthOf(origin.from) + Math.max(0, origins - limit);
    return (ahead * tookMs) / limit > SECOND_WRITE_MS;
  }

  #refuse({ bucket }: RequestCost, why: string, leastMs = 0): Failure {
    this.#noteHeldBack(bucket, "refused");
    // A quarter of the time that the waiting requests will take.
    const askedMs = (this.#queue.length * this.#tookMs) / this.#limit / 4;
    const retryAfterMs = Math.round(
      Math.max(RETRY_MS.min, Math.min(RETRY_MS.max, askedMs), leastMs),
    );
    return failure(
      Error_Code.OVERLOADED,
      `this node has ${why}, and takes no more at present: ask again in ${retryAfterMs} ms; nothing was done`,
      { retryAfterMs },
    );
  }
}

/** Turns a thrown error into a rejection, so that the request always leaves the gate. */
function rejectOnThrow<T>(work: () => Promise<T>): Promise<T> {
  try {
    return work();
  } catch (error) {
    return Promise.reject(error);
  }
}
