import type { Clock, Timers } from "@coterie/core";
import { TRAFFIC } from "@coterie/core";
import { neededMs } from "@coterie/peer-session";
import { SECOND_WRITE_MS } from "@coterie/versions";
import { Error_Code } from "@coterie/wire";
import { whyInvalidBucketName } from "../../local/wire/bucket.ts";
import { type Failure, failure, isFailure } from "../../local/wire/failure.ts";
import type { Busy } from "../peers/peer-load.ts";
import { BucketCredits, UNLIMITED } from "./credits.ts";
import { FairQueue, type Origin, type Queued } from "./fair-queue.ts";
import { KEY_SLOTS } from "./key-slot.ts";
import { LOOP_TARGET_MS } from "./load-meter.ts";
import { Permits } from "./permits.ts";

/** The weight of each permit of the latest request in the average time. */
const NEWEST = 1 / 16;
/** After this time without requests, other work need not give way to them. */
const QUIET_MS = 1_000;
/**
 * For this time after a peer was busy, the permits grow no faster than the replicas can report their load. A node that
 * is about as busy itself needs no such caution, because its own queues stop the growth in time.
 */
const CAUTION_MS = 4 * TRAFFIC.gate.workMs;
/**
 * Limits of the time after which a refused client should try again. A client that knows credits sends nothing of the
 * bucket meanwhile. Its credits already slow it down, and a longer pause would leave the node idle.
 */
const RETRY_MS = { min: 100, withCredits: TRAFFIC.gate.workMs, max: TRAFFIC.sdk.pauseMsMax };
/** A crowd without credits is asked to pause for this many times as long as the overload has lasted. */
const RETRY_FACTOR = 8;
/** The node is at its capacity once it has held calls back for `after`, without a pause of `pause`. */
const AT_CAPACITY_MS = { after: 2_000, pause: 1_000 };
/** `heldBack` names this many buckets at most, because each becomes a label of a metric. */
const NAMED_MAX = 20;

const THIS_NODE: Origin = { from: "" };

/** A message of the protocol: an answer or a failure. */
interface Reply {
  readonly $typeName: string;
}

/** What a request needs. */
export interface RequestCost {
  readonly bucketName: string;
  /** Size of its key, and of the value that it brings or will return, roughly. */
  readonly bytes: number;
  /** On the monotonic clock, in milliseconds. */
  readonly deadlineMs: number;
  /** `keySlotOf` its key. Undefined if it has none. */
  readonly keySlot?: number;
  /** Its work, in small requests: see `permitsFor`. */
  readonly permits: number;
  /** The same at a later time. While a page waits, earlier pages of its group show how much work it is. */
  readonly permitsNow?: (() => number) | undefined;
  /** Undefined for a request that the node makes itself, such as the read of a watch. */
  readonly origin?: Origin | undefined;
  /** Its key serves a backlog of such requests in batches. */
  readonly isBatched?: boolean;
}

/** A request at the gate. The gate calls either `begin` or `finish`, now or later. Neither may throw. */
export interface Ticket extends RequestCost {
  /** The request may run. It must `leave` when it has ended. */
  begin(): void;
  finish(refusal: Failure): void;
  /** The permits that it holds while it runs, and since when. Only the gate sets these two. */
  held: number;
  beganMs: number;
}

interface Waiting extends Queued {
  readonly ticket: Ticket;
  readonly sinceMs: number;
  readonly deadlineMs: number;
  /** It is refused at this time, if something is busy then. */
  readonly untilMs: number;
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
  backlogMs(monotonicMs: number): number;
}

/** Clients want more than the node can do. */
interface AtCapacity {
  readonly forMs: number;
  /** See `Busy`. */
  readonly busy: string;
  /** Of the buckets that were held back, the one that runs most work. In a tie, the one that was held back last. */
  readonly busiestBucket: string;
}

/**
 * Admission control. A request that has begun can no longer be refused without doubt, so the gate begins only as many
 * as keep the node busy (`Permits`). The others wait (`FairQueue`), and clients are told to hold their surplus back
 * (`BucketCredits`). A request is refused, with nothing done, if the node's memory is full, or if something is busy and
 * the request cannot begin in time.
 *
 * Reads and merges that a coordinator asks of this replica bypass the gate, because the coordinator has already
 * admitted their request.
 */
export class OverloadGate {
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #load: Load;
  readonly #requestsMax: number;
  readonly #isFar: boolean;
  readonly #permits = new Permits();
  readonly #queue = new FairQueue<Waiting>();
  /** The buckets that have had requests since the last tick, or whose credits are limited. */
  readonly #buckets = new Map<string, BucketCredits>();
  #leastCredits = UNLIMITED;
  /** The average time of recent requests, from their begin to their end. */
  #tookMs = 0;
  /** When a queue of this node itself last stood. */
  #ownBusyMs = Number.NEGATIVE_INFINITY;
  #requests = 0;
  #bytes = 0;
  readonly #keyRequests = new Uint32Array(KEY_SLOTS);
  readonly #keyBytes = new Uint32Array(KEY_SLOTS);
  #heldBack = new Map<string, HeldBack>();
  #forEachRegion: OverloadGate | undefined;
  #isTicking = false;
  #isDraining = false;
  /** From this time on, the next tick is late. Infinite if none is to come. */
  #lateMs = Number.POSITIVE_INFINITY;
  /**
   * A request has begun and ended while the tick was late, so it needed only this event loop. Permits do not limit such
   * work, which could fill one turn for seconds. So nothing more begins before the tick.
   */
  #isTurnFull = false;
  /** The permits that were given back since the last tick. */
  #endedPermits = 0;
  /** No waiting request runs out of time before this. */
  #expiresMs = Number.POSITIVE_INFINITY;
  /** When the last request came, and when something was busy last. */
  #lastMs = Number.NEGATIVE_INFINITY;
  #busyMs = Number.NEGATIVE_INFINITY;
  /** The latest time in which calls were held back, and for what. */
  #holding = { firstMs: 0, lastMs: Number.NEGATIVE_INFINITY, busy: "" };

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
    const max = this.#requestsMax;
    this.#forEachRegion ??= new OverloadGate(this.#clock, this.#timers, this.#load, max, true);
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
    const { firstMs, lastMs, busy } = this.#holding;
    const isOver = this.#clock.monotonicMs() - lastMs > AT_CAPACITY_MS.pause;
    if (isOver || lastMs - firstMs < AT_CAPACITY_MS.after) return this.#forEachRegion?.atCapacity;
    const workOf = (bucket: string): number => this.#buckets.get(bucket)?.running ?? 0;
    const byWork = [...this.#heldBack.keys()].sort((a, b) => workOf(a) - workOf(b));
    return { forMs: lastMs - firstMs, busy, busiestBucket: byWork.at(-1) ?? "" };
  }

  /** By bucket. A new bucket replaces the one that was held back longest ago. */
  get heldBack(): ReadonlyMap<string, HeldBack> {
    return this.#heldBack;
  }

  /** The credits of a bucket, or the least of all buckets. Undefined if this node limits no bucket. */
  creditsOf(bucket: string | undefined): number | undefined {
    if (this.#leastCredits === UNLIMITED) return undefined;
    if (bucket === undefined) return this.#leastCredits;
    return this.#buckets.get(bucket)?.credits ?? UNLIMITED;
  }

  /** Lets the request begin now or later, or refuses it. */
  admit(ticket: Ticket, monotonicMs: number): void {
    const { bucketName: bucket, keySlot, origin = THIS_NODE } = ticket;
    this.#load.noteCall();
    if (!this.#isTicking && this.#permits.needsTicks) this.#tick(0, monotonicMs);
    // The client has been waiting while this process stood still.
    const deadlineMs = ticket.deadlineMs - this.#load.backlogMs(monotonicMs);
    const spareMs = deadlineMs - monotonicMs - neededMs(this.#tookMs);
    const isBusy = monotonicMs < this.#busyMs + TRAFFIC.gate.workMs;
    const why =
      (isBusy && this.#whyTooBusy(ticket, origin, spareMs)) || this.#whyFull(ticket, origin);
    if (why) {
      this.#refuse(ticket, why);
      return;
    }
    const joinsBatch = ticket.isBatched === true && this.#keyRequests[keySlot!]! > 0;
    const permits = Permits.heldFor(ticket.permits, joinsBatch);
    this.#count(ticket, 1);
    this.#lastMs = monotonicMs;
    if ((this.#queue.length === 0 && this.#hasRoom) || origin.priority === "forwarded") {
      this.#begin(ticket, permits, monotonicMs);
      return;
    }
    const [sinceMs, untilMs] = [monotonicMs, monotonicMs + TRAFFIC.gate.waitShare * spareMs];
    this.#queue.push({ bucket, origin, permits, ticket, sinceMs, deadlineMs, untilMs });
    this.#expiresMs = Math.min(this.#expiresMs, untilMs);
    if (origin.knowsCredits) this.#creditsIn(bucket).waiting += permits;
  }

  /** Takes back the permits of a request that has ended, if it holds any. `isDone`: it has not failed. */
  leave(ticket: Ticket, isDone: boolean, monotonicMs: number): void {
    const { held } = ticket;
    if (held === 0) return;
    ticket.held = 0;
    this.#count(ticket, -1);
    this.#creditsIn(ticket.bucketName).running -= held;
    this.#permits.giveBack(held);
    this.#endedPermits += held;
    if (ticket.beganMs >= this.#lateMs) this.#isTurnFull = true;
    // A quick failure was no work. A slow one has probably run out of time.
    const tookMs = Math.min(monotonicMs - ticket.beganMs, TRAFFIC.gate.workMs);
    if (isDone || tookMs > this.#tookMs)
      this.#tookMs += Math.min(1 / 2, NEWEST * held) * (tookMs - this.#tookMs);
    this.#beginWaiting(monotonicMs);
  }

  /** `admit` and `leave` for work that returns a promise. */
  pass<T extends Reply>(cost: RequestCost, work: () => Promise<T>): Promise<T | Failure> {
    return new Promise((finish, fail) => {
      const run = async (): Promise<T> => {
        let answer: T | undefined;
        try {
          answer = await work();
          return answer;
        } finally {
          this.leave(ticket, answer !== undefined && !isFailure(answer), this.#clock.monotonicMs());
        }
      };
      const ticket = {
        held: 0,
        beganMs: 0,
        begin: () => run().then(finish, fail),
        finish,
        ...cost,
      };
      this.admit(ticket, this.#clock.monotonicMs());
    });
  }

  get #hasRoom(): boolean {
    return this.#permits.hasRoom && !this.#isTurnFull;
  }

  #begin(ticket: Ticket, permits: number, monotonicMs: number): void {
    ticket.held = permits;
    ticket.beganMs = monotonicMs;
    this.#creditsIn(ticket.bucketName).running += permits;
    this.#permits.take(permits, ticket.permits);
    ticket.begin();
  }

  /** A request may end, and leave, before `begin` returns. Thousands of them in a row must not fill the stack. */
  #beginWaiting(monotonicMs: number): void {
    if (this.#isDraining) return;
    this.#isDraining = true;
    while (this.#queue.length > 0 && this.#hasRoom) {
      const next = this.#queue.shift();
      // A request that has only waited for the next tick was not held back.
      const wasHeld = next.sinceMs <= this.#busyMs;
      if (wasHeld && next.deadlineMs - monotonicMs < neededMs(this.#tookMs)) this.#shed(next);
      else {
        this.#endWait(next, wasHeld);
        const work = next.ticket.permitsNow?.();
        const permits = work === undefined ? next.permits : Permits.heldFor(work, false);
        this.#begin(next.ticket, permits, monotonicMs);
      }
    }
    this.#isDraining = false;
  }

  #endWait({ bucket, origin, permits }: Waiting, wasHeld: boolean): void {
    if (origin.knowsCredits) this.#creditsIn(bucket).waiting -= permits;
    if (wasHeld) this.#noteHeldBack(bucket, "delayed");
  }

  #shed(waiting: Waiting, why = tooMuchFor(waiting.ticket, waiting.sinceMs)): void {
    this.#endWait(waiting, true);
    this.#count(waiting.ticket, -1);
    this.#refuse(waiting.ticket, why);
  }

  /** The gate ticks only while it has enough work for a limit to matter. */
  #tick(sinceLastMs: number, monotonicMs: number): void {
    const busy = this.#load.busy(this.#isFar);
    this.#isTicking = true;
    // With credits for less than the work of a full turn, the node would run dry.
    const turnPermits = this.#isTurnFull ? this.#endedPermits : 0;
    this.#isTurnFull = false;
    this.#endedPermits = 0;
    this.#lateMs = Number.POSITIVE_INFINITY;
    if (busy?.isOwn) this.#ownBusyMs = monotonicMs;
    const cautionFromMs = monotonicMs - CAUTION_MS;
    const wasBusy = this.#busyMs > cautionFromMs && this.#ownBusyMs <= cautionFromMs;
    this.#permits.tick(sinceLastMs, busy?.queueMs ?? 0, wasBusy ? this.#tookMs : 0);
    if (busy !== undefined) this.#noteBusy(busy, monotonicMs);
    this.#beginWaiting(monotonicMs);
    // While permits grow slowly, the surplus belongs in the clients too. Calls for other regions take no credits.
    this.#adaptCredits((busy !== undefined || wasBusy) && !this.#isFar, turnPermits, monotonicMs);
    this.#isTicking = this.#permits.needsTicks || this.#leastCredits < UNLIMITED;
    if (!this.#isTicking) return;
    this.#lateMs = this.#clock.monotonicMs() + TRAFFIC.gate.tickMs + LOOP_TARGET_MS;
    this.#timers.after(TRAFFIC.gate.tickMs, () => {
      const nowMs = this.#clock.monotonicMs();
      this.#tick(nowMs - monotonicMs, nowMs);
    });
  }

  #noteBusy({ what }: Busy, monotonicMs: number): void {
    this.#busyMs = monotonicMs;
    if (this.#queue.length > 0 || this.#leastCredits < UNLIMITED) {
      const { firstMs, lastMs } = this.#holding;
      const isNew = monotonicMs - lastMs > AT_CAPACITY_MS.pause;
      this.#holding = { firstMs: isNew ? monotonicMs : firstMs, lastMs: monotonicMs, busy: what };
    }
    if (monotonicMs < this.#expiresMs) return;
    this.#expiresMs = Number.POSITIVE_INFINITY;
    const expired = this.#queue.remove(({ untilMs }) => {
      if (untilMs > monotonicMs) this.#expiresMs = Math.min(this.#expiresMs, untilMs);
      return untilMs <= monotonicMs;
    });
    for (const each of expired) this.#shed(each);
  }

  #adaptCredits(isBusy: boolean, turnPermits: number, monotonicMs: number): void {
    this.#forgetIdleBuckets();
    const share = Math.max(this.#permits.limit, turnPermits) / this.#buckets.size;
    this.#leastCredits = UNLIMITED;
    for (const [name, bucket] of this.#buckets) {
      const connections = this.#queue.connectionsIn(name);
      bucket.tick({ isBusy, share, connections, tookMs: this.#tookMs }, monotonicMs);
      this.#leastCredits = Math.min(this.#leastCredits, bucket.credits);
    }
  }

  #creditsIn(name: string): BucketCredits {
    const known = this.#buckets.get(name);
    if (known !== undefined) return known;
    if (!this.#isTicking && this.#buckets.size > NAMED_MAX) this.#forgetIdleBuckets();
    const bucket = new BucketCredits();
    this.#buckets.set(name, bucket);
    return bucket;
  }

  #forgetIdleBuckets(): void {
    for (const [name, { running, waiting, credits }] of this.#buckets)
      if (running + waiting === 0 && credits === UNLIMITED) this.#buckets.delete(name);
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

  /**
   * A client that knows no credits sends all its calls, and hedges those that wait. If a crowd does so, the copies
   * alone fill the node. So the gate holds such a connection to the calls that can begin before they are hedged.
   */
  #whyTooBusy(cost: RequestCost, origin: Origin, spareMs: number): string | undefined {
    if (spareMs <= 0) return tooMuchFor(cost, this.#clock.monotonicMs());
    if (origin.knowsCredits || !this.#isCrowded(cost)) return undefined;
    return this.#waitMs(cost) > SECOND_WRITE_MS
      ? "the requests of many clients waiting"
      : undefined;
  }

  #isCrowded({ bucketName }: RequestCost): boolean {
    return this.#queue.connectionsIn(bucketName) >= TRAFFIC.gate.crowdFrom;
  }

  /** About how long a further request of this connection would wait. */
  #waitMs({ bucketName: bucket, origin = THIS_NODE }: RequestCost): number {
    const ahead = this.#queue.lengthOf(bucket, origin.from) * this.#queue.connectionsIn(bucket);
    return (ahead * this.#tookMs) / this.#permits.limit;
  }

  /** At the limits of the whole gate, it first sheds requests that wait beyond the share of their bucket. */
  #whyFull(
    { bucketName: bucket, bytes, keySlot }: RequestCost,
    origin: Origin,
  ): string | undefined {
    const keyRequests = keySlot === undefined ? 0 : this.#keyRequests[keySlot]!;
    const keyBytes = keySlot === undefined ? 0 : this.#keyBytes[keySlot]!;
    const isKeyFull =
      keyRequests >= Math.max(TRAFFIC.gate.permitsMin, TRAFFIC.gate.keyShare * this.#requestsMax) ||
      (keyRequests > 0 && keyBytes + bytes > TRAFFIC.gate.keyShare * TRAFFIC.gate.bytesMax);
    if (isKeyFull) return `${keyRequests} requests of ${keyBytes} bytes under way for this key`;
    while (this.#requests >= this.#requestsMax || this.#bytes + bytes > TRAFFIC.gate.bytesMax) {
      const why = `${this.#requests} requests of ${this.#bytes} bytes under way`;
      const surplus = this.#queue.shedFor({ bucket, origin });
      if (surplus === undefined) return why;
      this.#shed(surplus, why);
    }
    return undefined;
  }

  #refuse(ticket: Ticket, why: string): void {
    this.#noteHeldBack(ticket.bucketName, "refused");
    // Only this time slows down a crowd without credits. An overload that has lasted is likely to go on.
    const isCrowd = !ticket.origin?.knowsCredits && this.#isCrowded(ticket);
    const lastedMs = isCrowd ? this.#holding.lastMs - this.#holding.firstMs : 0;
    const askedMs = Math.max(this.#waitMs(ticket) / 4, RETRY_FACTOR * lastedMs);
    const mostMs = ticket.origin?.knowsCredits ? RETRY_MS.withCredits : RETRY_MS.max;
    const retryAfterMs = Math.round(Math.max(RETRY_MS.min, Math.min(mostMs, askedMs)));
    const sentence = `this node has ${why}, and takes no more at present: ask again in ${retryAfterMs} ms; nothing was done`;
    ticket.finish(failure(Error_Code.OVERLOADED, sentence, { retryAfterMs }));
  }
}

function tooMuchFor({ deadlineMs }: RequestCost, arrivedMs: number): string {
  return `more work than it can begin for a request that has ${Math.round(deadlineMs - arrivedMs)} ms`;
}
