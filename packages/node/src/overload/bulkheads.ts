import type { Clock, Timer, Timers } from "@coterie/core";
import { TransientMap } from "@coterie/core/internal";

/** The node counts as shared for this long after it has worked for a second bucket. */
const SHARED_MS = 5_000;
/** A bucket that wants up to this many places gets them all. Turns cost it throughput, so usual loads take none. */
const BUSY_ABOVE = 128;
/** A busy bucket has at least this many places. With fewer, frames and commits get too small to be efficient. */
const PLACES_MIN = 64;
/** There are more places while requests take less than this. So a fast node is not left idle. */
const PROMPT_MS = 15;
/** After this time a request gives its places back. It probably waits for a silent node, which is no work. */
const HOLD_MS = 200;
/** How often a queue is checked while none of its bucket's requests ends. */
const CHECK_MS = 50;
/** One request takes at most this share of the places. So a single scan does not stop its own bucket. */
const REQUEST_SHARE = 0.75;
/** To pass over this many rows, or to carry this many bytes, costs about as much as one small request. */
const PLACE = { rows: 32, bytes: 16 * 1024 };

/** The places of a request that passes over these rows, tombstones too, and carries these bytes. */
export function placesFor(rows: number, bytes: number): number {
  return 1 + Math.floor(rows / PLACE.rows + bytes / PLACE.bytes);
}

/** A request that needs places. */
export interface Turn {
  readonly places: number;
  /** It is not begun after this time. */
  readonly untilMs: number;
  /** `leave` is to be called when the request has ended. */
  begin(leave: () => void): void;
  refuse(): void;
}

interface Compartment {
  readonly bucket: string;
  waiting: Turn[];
  /** When each running request began, and the places that it got. */
  readonly running: TransientMap<Turn, { readonly beganMs: number; readonly places: number }>;
  /** The places of the running requests. */
  taken: number;
  /** The places that running and waiting requests have asked for. */
  wanted: number;
  timer?: Timer | undefined;
}

/**
 * Shares a node among buckets. Links and shards work in order of arrival, so a request waits for all that began before
 * it. Therefore each busy bucket gets the same small number of places for running requests. Its other requests wait
 * here, where they are in nobody's way.
 */
export class Bulkheads {
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #compartments = new Map<string, Compartment>();
  #places = PLACES_MIN;
  #lastBucket = "";
  #lastUseMs = Number.NEGATIVE_INFINITY;
  #sharedUntilMs = Number.NEGATIVE_INFINITY;

  constructor(clock: Clock, timers: Timers) {
    this.#clock = clock;
    this.#timers = timers;
  }

  /** To be called when the node works for a bucket, as a coordinator or as a replica. */
  noteUse(bucket: string, monotonicMs: number = this.#clock.monotonicMs()): void {
    if (bucket !== this.#lastBucket) this.#sharedUntilMs = this.#lastUseMs + SHARED_MS;
    this.#lastBucket = bucket;
    this.#lastUseMs = monotonicMs;
  }

  /** If not, requests need no places, and one bucket has the whole node. */
  get isShared(): boolean {
    return this.#lastUseMs < this.#sharedUntilMs;
  }

  /** Begins the request when its bucket has a free place. Returns whether it has to wait. */
  enter(bucket: string, turn: Turn): boolean {
    let compartment = this.#compartments.get(bucket);
    if (compartment === undefined) {
      compartment = { bucket, waiting: [], running: new TransientMap(), taken: 0, wanted: 0 };
      this.#compartments.set(bucket, compartment);
    }
    compartment.waiting.push(turn);
    compartment.wanted += turn.places;
    this.#advance(compartment);
    return compartment.waiting.length > 0;
  }

  #hasRoom({ taken, wanted }: Compartment): boolean {
    return wanted <= BUSY_ABOVE || taken < this.#places || !this.isShared;
  }

  #advance(compartment: Compartment): void {
    const { bucket, waiting, running } = compartment;
    while (waiting.length > 0 && this.#hasRoom(compartment)) {
      const turn = waiting.shift()!;
      const monotonicMs = this.#clock.monotonicMs();
      if (turn.untilMs < monotonicMs) {
        refuse(compartment, turn);
        continue;
      }
      const places = Math.min(turn.places, Math.floor(REQUEST_SHARE * this.#places));
      running.set(turn, { beganMs: monotonicMs, places });
      compartment.taken += places;
      turn.begin(() => this.#leave(compartment, turn));
    }
    if (waiting.length > 0) {
      compartment.timer ??= this.#timers.after(CHECK_MS, () => this.#check(compartment));
    } else if (running.size === 0) {
      compartment.timer?.cancel();
      this.#compartments.delete(bucket);
    }
  }

  #leave(compartment: Compartment, turn: Turn): void {
    const held = compartment.running.get(turn);
    if (held === undefined) return;
    compartment.running.delete(turn);
    compartment.taken -= held.places;
    compartment.wanted -= turn.places;
    const isPrompt = this.#clock.monotonicMs() - held.beganMs < PROMPT_MS;
    if (!isPrompt) this.#places = Math.max(PLACES_MIN, this.#places - held.places);
    else if (compartment.waiting.length > 0) this.#places++;
    this.#advance(compartment);
  }

  #check(compartment: Compartment): void {
    const monotonicMs = this.#clock.monotonicMs();
    const { waiting, running } = compartment;
    compartment.timer = undefined;
    compartment.waiting = waiting.filter(({ untilMs }) => untilMs > monotonicMs);
    for (const turn of waiting) if (turn.untilMs <= monotonicMs) refuse(compartment, turn);
    for (const turn of running.keys())
      if (monotonicMs - running.get(turn)!.beganMs >= HOLD_MS) this.#leave(compartment, turn);
    this.#advance(compartment);
  }
}

function refuse(compartment: Compartment, turn: Turn): void {
  compartment.wanted -= turn.places;
  turn.refuse();
}
