import { Capacity, type Clock } from "@coterie/core";
import { BucketCounts, LIGHT_RESERVE } from "@coterie/core/internal";
import { Error_Code } from "@coterie/wire";
import { whyInvalidBucketName } from "../wire/bucket.ts";
import { type Failure, failure, isFailure } from "../wire/failure.ts";
import type { Bulkheads, Turn } from "./bulkheads.ts";
import { KEY_SLOTS } from "./key-slot.ts";
import { LARGE_PLACES, type LargeRequests } from "./large-requests.ts";

/** Default limit of requests that a node holds at once. Bounds memory, whatever their deadlines are. */
const REQUESTS_MAX = 8_192;
/** Limit of the bytes of their keys, values and answers, roughly. */
const BYTES_MAX = 128 * 1024 * 1024;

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
  /** Its work, in small requests: see `placesFor`. Default 1. */
  readonly places?: number;
  /** It has had its turn at another node. If it waited again, two nodes could wait for each other. */
  readonly isForwarded?: boolean;
  /** Its key serves a backlog of such requests in batches. So the backlog needs no places in `Bulkheads`. */
  readonly isBatched?: boolean;
  /** It writes linearizable keys, or reads several. If it is large, it waits its turn in `LargeRequests`. */
  readonly takesRounds?: boolean;
}

/** How many requests of a bucket had to wait for their turn, and how many were refused. */
export type HeldBack = Record<"delayed" | "refused", number>;

/** `heldBack` names this many buckets at most, because each becomes a label of a metric. */
const NAMED_MAX = 20;

/** The share of the limits on requests and bytes that one key may take. */
const KEY_SHARE = 0.5;
/** Requests of one key beyond this number are its backlog. Keys without a backlog are not refused for it. */
const BACKLOG_FROM = 32;

/** A node that takes longer than this for one step accepts fewer requests, in proportion. */
const HEALTHY_MS = 500;
/** This many are always accepted. They show when the node is fast again. */
const REQUESTS_MIN = 64;
/**
 * The share of a request's remaining time that it may wait for earlier requests. With more, the queue fills with
 * requests that are answered too late as soon as the node slows down. With less, the node refuses requests that it
 * could have served.
 */
const WAIT_SHARE = 0.5;
/** After this time without requests, other work need not give way to them. */
const QUIET_MS = 1_000;
/** Limits of the time after which a refused client should try again. */
const RETRY_MS_MIN = 100;
const RETRY_MS_MAX = 5_000;

/**
 * Limits the requests that a node works on for clients, and refuses the others before anything is done. A request is
 * accepted if the requests before it will end well within its deadline, at the recent rate. A queue of fixed length
 * would be too short on one machine and too long on another. Reads and merges that a coordinator asks of this replica
 * bypass the gate, because the coordinator has already accepted their request.
 *
 * An accepted request may wait for its turn in `Bulkheads`. So a light bucket is not refused for the load of others.
 */
export class OverloadGate {
  readonly #requestsMax: number;
  readonly #clock: Clock;
  readonly #slownessMs: () => number;
  readonly #capacity: Capacity;
  readonly #bulkheads: Bulkheads | undefined;
  readonly #newLargeRequests: (() => LargeRequests) | undefined;
  readonly #largeRequests: LargeRequests | undefined;
  readonly #buckets = new BucketCounts();
  #requests = 0;
  #bytes = 0;
  readonly #keyRequests = new Uint32Array(KEY_SLOTS);
  readonly #keyBytes = new Uint32Array(KEY_SLOTS);
  /** The backlogs of all keys. */
  #backlog = 0;
  #heldBack = new Map<string, HeldBack>();
  #forEachRegion: OverloadGate | undefined;
  /** When the last request began. */
  #lastMs = Number.NEGATIVE_INFINITY;

  /** `slownessMs`: the longest time that a step of the node took lately. */
  constructor(
    clock: Clock,
    slownessMs: () => number,
    requestsMax = REQUESTS_MAX,
    bulkheads?: Bulkheads,
    newLargeRequests?: () => LargeRequests,
  ) {
    this.#bulkheads = bulkheads;
    this.#requestsMax = requestsMax;
    this.#clock = clock;
    this.#newLargeRequests = newLargeRequests;
    this.#largeRequests = newLargeRequests?.();
    this.#slownessMs = slownessMs;
    this.#capacity = new Capacity(clock);
  }

  /**
   * Requests that need other regions have limits of their own, so a slow region never gets a local one refused. They
   * pass `Bulkheads`, because most of their time is travel.
   */
  get forEachRegion(): OverloadGate {
    this.#forEachRegion ??= new OverloadGate(
      this.#clock,
      this.#slownessMs,
      this.#requestsMax,
      undefined,
      this.#newLargeRequests,
    );
    this.#forEachRegion.#heldBack = this.#heldBack;
    return this.#forEachRegion;
  }

  /** Running requests. */
  get requests(): number {
    return this.#requests + (this.#forEachRegion?.requests ?? 0);
  }

  /** Whether no request runs, and none began lately. */
  get isQuiet(): boolean {
    if (this.#forEachRegion?.isQuiet === false) return false;
    return this.#requests === 0 && this.#clock.monotonicMs() - this.#lastMs > QUIET_MS;
  }

  /** By bucket. A new bucket replaces the one that was held back longest ago. */
  get heldBack(): ReadonlyMap<string, HeldBack> {
    return this.#heldBack;
  }

  /** Does the work, or returns why it is refused now. */
  pass<T extends Reply>(cost: RequestCost, work: () => Promise<T>): Promise<T | Failure> {
    const refusal = this.#refusal(cost);
    if (refusal !== undefined) return Promise.resolve(refusal);
    this.#count(cost, 1);
    this.#capacity.began(this.#requests);
    const beganMs = this.#clock.monotonicMs();
    this.#lastMs = beganMs;
    this.#bulkheads?.noteUse(cost.bucket, beganMs);
    const answer =
      isLarge(cost) || this.#needsTurn(cost) ? this.#inTurn(cost, work) : rejectOnThrow(work);
    return answer.then(
      (result) => {
        const isDone = !isFailure(result);
        this.#leave(cost, isDone ? this.#clock.monotonicMs() - beganMs : undefined);
        return result;
      },
      (error) => {
        this.#leave(cost, undefined);
        throw error;
      },
    );
  }

  #needsTurn({ isForwarded, isBatched, keySlot }: RequestCost): boolean {
    if (!this.#bulkheads?.isShared || isForwarded) return false;
    return !isBatched || backlogOf(this.#keyRequests[keySlot!]!) === 0;
  }

  #inTurn<T>(cost: RequestCost, work: () => Promise<T>): Promise<T | Failure> {
    const { bucket, places = 1, timeoutMs } = cost;
    const why = isLarge(cost)
      ? "more large requests for linearizable keys than it can serve in time"
      : `more work for bucket "${bucket}" than its share`;
    return new Promise((resolve, reject) => {
      const turn: Turn = {
        places,
        untilMs: this.#lastMs + WAIT_SHARE * timeoutMs,
        begin: (leave) => void rejectOnThrow(work).then(resolve, reject).then(leave),
        refuse: () => resolve(this.#refuse(bucket, why, RETRY_MS_MIN)),
      };
      const waits = isLarge(cost)
        ? this.#largeRequests!.enter(bucket, turn, this.#lastMs + timeoutMs)
        : this.#bulkheads!.enter(bucket, turn);
      if (waits) this.#noteHeldBack(bucket, "delayed");
    });
  }

  #noteHeldBack(bucket: string, how: keyof HeldBack): void {
    // The request has not been checked yet.
    if (whyInvalidBucketName(bucket) !== undefined) return;
    const named = this.#heldBack;
    const counts = named.get(bucket) ?? { delayed: 0, refused: 0 };
    counts[how]++;
    named.delete(bucket);
    named.set(bucket, counts);
    if (named.size > NAMED_MAX) named.delete(named.keys().next().value!);
  }

  #count({ bucket, bytes, keySlot }: RequestCost, step: 1 | -1): void {
    this.#buckets.add(bucket, step);
    this.#requests += step;
    this.#bytes += step * bytes;
    if (keySlot === undefined) return;
    const before = this.#keyRequests[keySlot]!;
    this.#keyRequests[keySlot] = before + step;
    this.#keyBytes[keySlot]! += step * bytes;
    this.#backlog += backlogOf(before + step) - backlogOf(before);
  }

  #leave(cost: RequestCost, tookMs: number | undefined): void {
    this.#count(cost, -1);
    this.#capacity.ended(this.#requests, tookMs);
  }

  #refusal({ bucket, bytes, timeoutMs, keySlot }: RequestCost): Failure | undefined {
    const requestsMax = this.#requestsMax;
    const keyRequests = keySlot === undefined ? 0 : this.#keyRequests[keySlot]!;
    const keyBytes = keySlot === undefined ? 0 : this.#keyBytes[keySlot]!;
    const isKeyFull =
      keyRequests >= Math.max(REQUESTS_MIN, KEY_SHARE * requestsMax) ||
      (keyRequests > 0 && keyBytes + bytes > KEY_SHARE * BYTES_MAX);
    const isLight = this.#buckets.isLight(bucket);
    const ofAll = keyRequests < BACKLOG_FROM ? this.#requests - this.#backlog : this.#requests;
    const ahead = isLight ? Math.min(ofAll, this.#buckets.of(bucket)) : ofAll;
    const reserve = isLight ? LIGHT_RESERVE : 1;
    const isFull =
      isKeyFull ||
      this.#requests >= reserve * requestsMax ||
      this.#bytes + bytes > reserve * BYTES_MAX;
    // A few are accepted however slow the node is. So the clock is read only when there are many.
    if (!isFull && ahead < REQUESTS_MIN) return undefined;
    const slownessMs = this.#slownessMs();
    const waitMs = this.#capacity.waitMs(ahead);
    const isLate = waitMs > WAIT_SHARE * timeoutMs;
    const share = Math.min(1, HEALTHY_MS / Math.max(1, slownessMs));
    const isSlow = ahead >= Math.max(REQUESTS_MIN, requestsMax * share);
    if (!isFull && !isLate && !isSlow) return undefined;
    const askedMs = Math.max(RETRY_MS_MIN, slownessMs / 2, waitMs / 4);
    const retryAfterMs = Math.round(Math.min(RETRY_MS_MAX, askedMs));
    const load = isKeyFull
      ? `${keyRequests} requests of ${keyBytes} bytes under way for this key`
      : `${this.#requests} requests of ${this.#bytes} bytes under way`;
    const why = isLate
      ? `about ${Math.round(waitMs)} ms of work before a request that has ${Math.round(timeoutMs)} ms left`
      : load;
    return this.#refuse(bucket, why, retryAfterMs);
  }

  #refuse(bucket: string, why: string, retryAfterMs: number): Failure {
    this.#noteHeldBack(bucket, "refused");
    return failure(
      Error_Code.OVERLOADED,
      `this node has ${why}, and takes no more at present: ask another, or this one in ${retryAfterMs} ms; nothing was done`,
      { retryAfterMs },
    );
  }
}

function isLarge({ takesRounds, isForwarded, places = 1 }: RequestCost): boolean {
  return takesRounds === true && !isForwarded && places >= LARGE_PLACES;
}

function backlogOf(keyRequests: number): number {
  return Math.max(0, keyRequests - BACKLOG_FROM);
}

/** Turns a thrown error into a rejection, so that the request always leaves the gate. */
function rejectOnThrow<T>(work: () => Promise<T>): Promise<T> {
  try {
    return work();
  } catch (error) {
    return Promise.reject(error);
  }
}
