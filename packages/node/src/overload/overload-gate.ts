import type { Clock, Timer, Timers } from "@coterie/core";
import { BucketCounts, TRAFFIC } from "@coterie/core/internal";
import { SECOND_WRITE_MS } from "@coterie/versions/internal";
import { Error_Code } from "@coterie/wire";
import { whyInvalidBucketName } from "../wire/bucket.ts";
import { type Failure, failure, isFailure } from "../wire/failure.ts";
import { ClientWindow } from "./client-window.ts";
import { FairQueue, type Origin, type Queued } from "./fair-queue.ts";
import { KEY_SLOTS } from "./key-slot.ts";
import { Permits, type Slowness } from "./permits.ts";
import { SPELL_PAUSE_MS, Spell } from "./spell.ts";

/** A busy node begins a request only if this many times the present time of its kind is left. */
const RESERVE = 2;
/** Requests for other regions spend most of their time on the way, so many more of them run at once. */
const FAR_PERMITS_MIN = 8 * TRAFFIC.gate.permitsMin;
/** A request that joins the next batch of its key costs this share of a permit. */
const BATCHED_PERMITS = 1 / 8;
/** The pauses between two looks at the waiting requests. */
const LOOK_MS = { min: 10, max: 100 };
/** After this time without requests, other work need not give way to them. */
const QUIET_MS = 1_000;
/** Limits of the time after which a refused client should try again. */
const RETRY_MS = { min: 100, max: 5_000 };
/**
 * The node is at its capacity once requests have kept waiting for `after`. It stays so until none has waited for
 * `lingers`, because the queue runs dry now and then while clients hold their calls back.
 */
const AT_CAPACITY_MS = { after: 2_000, lingers: 5_000 };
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
  /** Requests of one kind take about the same time on an idle node. */
  readonly kind: string;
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
  readonly kind: string;
  readonly deadlineMs: number;
  readonly begin: (monotonicMs: number) => void;
  readonly refuse: () => void;
}

/** How many requests of a bucket had to wait for permits, and how many were refused. */
export type HeldBack = Record<"delayed" | "refused", number>;

/**
 * Admits the requests of clients. A request that has begun can no longer be refused without doubt, so the gate begins
 * only as many as keep the node busy (`Permits`). The others wait (`FairQueue`), and clients are told to hold their
 * surplus back (`ClientWindow`). A request is refused, with nothing done, if it has waited for half of the time that it
 * can spare, or the node's memory is full.
 *
 * A bucket that runs much less than the others does not wait. Reads and merges that a coordinator asks of this replica
 * bypass the gate, because the coordinator has already admitted their request.
 */
export class OverloadGate {
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #requestsMax: number;
  readonly #slowness: Slowness;
  readonly #permits: Permits;
  readonly #queue = new FairQueue<Waiting>();
  readonly #window = new ClientWindow();
  /** The permits of the running requests. */
  readonly #running = new BucketCounts();
  #requests = 0;
  #bytes = 0;
  readonly #keyRequests = new Uint32Array(KEY_SLOTS);
  readonly #keyBytes = new Uint32Array(KEY_SLOTS);
  #heldBack = new Map<string, HeldBack>();
  #forEachRegion: OverloadGate | undefined;
  #look: { readonly timer: Timer; readonly dueMs: number } | undefined;
  /** When the last request came. */
  #lastMs = Number.NEGATIVE_INFINITY;
  /** The same for a bucket that runs much less than the others. */
  #lightMs = Number.NEGATIVE_INFINITY;
  /** Requests have to wait. */
  readonly #waits = new Spell();
  readonly #atCapacity = new Spell(AT_CAPACITY_MS.lingers);
  /** Requests are refused by `#wouldBeHedged`. */
  readonly #crowded = new Spell();

  constructor(
    clock: Clock,
    timers: Timers,
    requestsMax = TRAFFIC.gate.requestsMax,
    slowness: Slowness = { slownessMs: 0, backlogMs: 0 },
    permitsMin = TRAFFIC.gate.permitsMin,
  ) {
    this.#clock = clock;
    this.#timers = timers;
    this.#requestsMax = requestsMax;
    this.#slowness = slowness;
    this.#permits = new Permits(permitsMin, slowness);
  }

  /** Requests that need other regions have limits of their own, so a slow region never holds up a local one. */
  get forEachRegion(): OverloadGate {
    this.#forEachRegion ??= new OverloadGate(
      this.#clock,
      this.#timers,
      this.#requestsMax,
      undefined,
      FAR_PERMITS_MIN,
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

  /** For how long clients have wanted more than this node can do. 0 if they do not, or only for a moment. */
  get atCapacityMs(): number {
    const forMs = this.#atCapacity.lengthMs(this.#clock.monotonicMs());
    return forMs === undefined ? 0 : AT_CAPACITY_MS.after + forMs;
  }

  /** Of the buckets that were held back, the one that runs most work. In a tie, the one that was held back last. */
  get busiestBucket(): string | undefined {
    const byWork = [...this.#heldBack.keys()];
    return byWork.sort((a, b) => this.#running.of(a) - this.#running.of(b)).at(-1);
  }

  /** By bucket. A new bucket replaces the one that was held back longest ago. */
  get heldBack(): ReadonlyMap<string, HeldBack> {
    return this.#heldBack;
  }

  /** How many calls the client at this address may have running. Undefined if this node is not busy. */
  windowOf(from: string): number | undefined {
    const monotonicMs = this.#clock.monotonicMs();
    const hasWaited = this.#waits.lengthMs(monotonicMs) !== undefined;
    if (!hasWaited && !this.#window.isLimiting) return undefined;
    this.#adaptWindow(monotonicMs);
    return this.#window.of(from, this.#queue.isQuiet(from));
  }

  /** Does the work now or later, or returns why it is refused. */
  pass<T extends Reply>(cost: RequestCost, work: () => Promise<T>): Promise<T | Failure> {
    const monotonicMs = this.#clock.monotonicMs();
    const hasRoom = this.#queue.length === 0 && this.#permits.hasRoom(monotonicMs);
    // A slow node is full with fewer requests than `isLight` asks for.
    const isLight = hasRoom
      ? this.#running.isLight(cost.bucket)
      : this.#running.isMinor(cost.bucket, Number.POSITIVE_INFINITY);
    const whyFull = this.#whyFull(cost, isLight);
    if (whyFull !== undefined) return Promise.resolve(this.#refuse(cost, whyFull));
    if (!isLight && this.#wouldBeHedged(cost)) {
      // A repeat only adds to an overload that lasts. Released SDKs wait for at least half of what they are told.
      const forMs = this.#crowded.note(monotonicMs);
      const leastMs = forMs < SPELL_PAUSE_MS ? forMs : 2.5 * Math.min(cost.timeoutMs, RETRY_MS.max);
      // They send nothing else meanwhile. So a few are spared, or the node would have no work for seconds.
      const isSpared = this.#queue.isAmongOldest(cost.origin!.from, TRAFFIC.gate.crowdFrom - 1);
      const why = `requests of ${this.#queue.origins} clients waiting`;
      return Promise.resolve(this.#refuse(cost, why, isSpared ? 0 : leastMs));
    }
    // The client has been waiting while this process stood still.
    const timeoutMs = Math.max(0, cost.timeoutMs - this.#slowness.backlogMs);
    const spareMs = timeoutMs - RESERVE * this.#permits.tookMsOf(cost.kind, monotonicMs);
    // An idle node tries every request. That also keeps the times of its kinds up to date.
    // A later step or a lock's renewal must be refused rather than run out of time, so that its repeat gets more.
    const isTried = isLight && cost.origin?.goesFirst !== true;
    if (spareMs <= 0 && !isTried && !this.#permits.isIdle(monotonicMs)) {
      const why = `too much work to end a request within ${Math.round(timeoutMs)} ms`;
      return Promise.resolve(this.#refuse(cost, why));
    }
    const joinsBatch = cost.isBatched && this.#keyRequests[cost.keySlot!]! > 0;
    const permits = this.#permits.capped(cost.permits) * (joinsBatch ? BATCHED_PERMITS : 1);
    this.#count(cost, 1);
    this.#lastMs = monotonicMs;
    if (isLight) this.#lightMs = monotonicMs;
    if (hasRoom || isLight || cost.isForwarded) return this.#run(cost, permits, work, monotonicMs);
    return new Promise((resolve) => {
      const { bucket, kind, origin = THIS_NODE } = cost;
      const untilMs = monotonicMs + TRAFFIC.gate.waitShare * spareMs;
      const refuse = (): void => {
        this.#count(cost, -1);
        const why = `more work than it can begin for a request that has ${Math.round(timeoutMs)} ms`;
        resolve(this.#refuse(cost, why));
      };
      const begin = (nowMs: number): void => resolve(this.#run(cost, permits, work, nowMs));
      const deadlineMs = monotonicMs + timeoutMs;
      this.#queue.push({ origin, permits, untilMs, kind, deadlineMs, begin, refuse }, monotonicMs);
      this.#noteHeldBack(bucket, "delayed");
      if (origin.knowsWindow) this.#window.noteWait(origin.from, monotonicMs);
      if (this.#waits.note(monotonicMs) >= AT_CAPACITY_MS.after || this.atCapacityMs > 0)
        this.#atCapacity.note(monotonicMs);
      this.#lookBy(untilMs, monotonicMs);
    });
  }

  #run<T extends Reply>(
    cost: RequestCost,
    permits: number,
    work: () => Promise<T>,
    beganMs: number,
  ): Promise<T> {
    const taken = this.#permits.take(permits, beganMs);
    this.#running.add(cost.bucket, permits);
    const leave = (isDone: boolean): void => {
      const monotonicMs = this.#clock.monotonicMs();
      this.#count(cost, -1);
      this.#running.add(cost.bucket, -permits);
      this.#permits.giveBack(taken, monotonicMs);
      // A quick failure was no work. A slow one has probably run out of time.
      if (isDone || monotonicMs - beganMs > this.#permits.tookMs)
        this.#permits.learn(
          taken,
          cost,
          { isWanted: this.#queue.length > 0, isShared: monotonicMs - this.#lightMs < QUIET_MS },
          monotonicMs,
        );
      if (this.#queue.length > 0) this.#beginWaiting(monotonicMs);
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
    while (this.#queue.length > 0 && this.#permits.hasRoom(monotonicMs)) {
      const next = this.#queue.shift()!;
      const isTooLate =
        next.deadlineMs - monotonicMs < RESERVE * this.#permits.tookMsOf(next.kind, monotonicMs);
      if (next.untilMs <= monotonicMs || isTooLate) next.refuse();
      else next.begin(monotonicMs);
    }
    this.#adaptWindow(monotonicMs);
  }

  #adaptWindow(monotonicMs: number): void {
    const { limit, tookMs } = this.#permits;
    const { windowedPermits: waiting, origins } = this.#queue;
    const running = this.#permits.taken(monotonicMs);
    this.#window.adapt({ limit, running, waiting, origins, tookMs }, monotonicMs);
  }

  /** Permits also come back with time, so the gate looks at its queue even if no request ends. */
  #lookBy(wantedMs: number, monotonicMs: number): void {
    const delayMs = Math.min(LOOK_MS.max, Math.max(LOOK_MS.min, wantedMs - monotonicMs));
    if (this.#look !== undefined && this.#look.dueMs <= monotonicMs + delayMs) return;
    this.#look?.timer.cancel();
    const timer = this.#timers.after(delayMs, () => {
      const nowMs = this.#clock.monotonicMs();
      const { expired, nextMs } = this.#queue.expire(nowMs);
      this.#look = undefined;
      for (const each of expired) each.refuse();
      this.#beginWaiting(nowMs);
      if (this.#queue.length > 0) this.#lookBy(nextMs, nowMs);
    });
    this.#look = { timer, dueMs: monotonicMs + delayMs };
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
    const { limit, tookMs } = this.#permits;
    const ahead = origins * this.#queue.lengthOf(origin.from) + Math.max(0, origins - limit);
    return (ahead * tookMs) / limit > SECOND_WRITE_MS;
  }

  #refuse({ bucket }: RequestCost, why: string, leastMs = 0): Failure {
    this.#noteHeldBack(bucket, "refused");
    // A quarter of the time that the waiting requests will take.
    const askedMs = (this.#queue.length * this.#permits.tookMs) / this.#permits.limit / 4;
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
