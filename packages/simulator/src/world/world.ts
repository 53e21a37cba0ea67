import { SeededRandom } from "@coterie/core";
import { VirtualTime } from "@coterie/core/testing";
import { type CarriedFrame, MemoryNetwork } from "@coterie/peer-session/testing";
import { EventLog } from "./event-log.ts";
import { nextTurn } from "./event-loop.ts";
import { Geography } from "./geography.ts";
import { copyWithinLimits } from "./through-wire.ts";

/** A run with more events than this does not end by itself. Something goes round in circles for ever. */
const EVENTS_MAX = 20_000_000;

/** Most virtual events that are set at a time. */
const TURN = 64;

export interface WorldOptions {
  readonly copy?: <T>(frame: T) => T;
  readonly onFrame?: (frame: CarriedFrame) => void;
  /** Called when all that could happen at a moment has happened, before the next timer fires. */
  readonly onRest?: () => void;
  readonly eventsMax?: number;
}

/**
 * One simulated universe: its time, its randomness, its network, and the log of what happened. Everything is drawn from
 * the seed, so the same seed gives the same run, event for event.
 */
export class World {
  readonly seed: number;
  readonly time = new VirtualTime();
  /** Each part forks its own stream from this one, so that one fault less does not change what the others draw. */
  readonly random: SeededRandom;
  readonly log: EventLog;
  readonly network: MemoryNetwork;
  readonly geography: Geography;
  /** Addresses of all ends of connections, of nodes and clients. */
  readonly endpoints = new Set<string>();
  readonly #onRest: (() => void) | undefined;
  readonly #eventsMax: number;
  #events = 0;

  constructor(seed: number, options: WorldOptions = {}) {
    this.seed = seed;
    this.random = new SeededRandom(seed);
    this.log = new EventLog(this.time);
    this.#onRest = options.onRest;
    this.#eventsMax = options.eventsMax ?? EVENTS_MAX;
    this.geography = new Geography(this.log, () => this.network.deliverDue());
    const { longLink } = this.geography;
    this.network = new MemoryNetwork({
      time: this.time,
      longLink,
      copy: copyWithinLimits,
      ...options,
    });
  }

  /** Timers fired so far: the unit of the simulator's speed. */
  get events(): number {
    return this.#events;
  }

  /** Called by participants of a run, while the others go on. The driver of the run calls `run`. */
  sleep(ms: number): Promise<undefined> {
    return new Promise((resolve) => this.time.after(ms, () => resolve(undefined)));
  }

  /** Lets `byMs` of virtual time pass. */
  async run(byMs: number): Promise<void> {
    const untilMs = this.time.monotonicMs() + byMs;
    await this.#play(() => this.time.nextMs > untilMs);
    this.time.advance(untilMs - this.time.monotonicMs());
  }

  /** Runs until the promise settles. Throws if there is nothing left to do, or if it takes longer than `limitMs`. */
  async until<T>(promise: Promise<T>, limitMs: number): Promise<T> {
    let over = false;
    const done = (): void => {
      over = true;
    };
    promise.then(done, done);
    const untilMs = this.time.monotonicMs() + limitMs;
    await this.#play(() => over || this.time.nextMs > untilMs);
    if (!over) {
      throw new Error(`still waiting after ${limitMs} virtual milliseconds (seed ${this.seed})`);
    }
    return promise;
  }

  /**
   * Fires timers one by one. Each has a turn of its own in the event loop, so that before the next one every promise
   * settles that can. That also holds for callbacks that were set together. More and more are set at once, because that
   * takes less time.
   */
  #play(isOver: () => boolean): Promise<void> {
    return new Promise((resolve, reject) => {
      let ended = false;
      let together = 1;
      const step = (): void => {
        if (ended) return;
        try {
          ended = isOver();
          if (ended) resolve();
          else this.#step();
        } catch (error) {
          ended = true;
          reject(error);
        }
      };
      const turn = (): void => {
        for (let i = 1; i < together; i++) nextTurn(step);
        nextTurn(() => {
          step();
          together = Math.min(TURN, 2 * together);
          if (!ended) turn();
        });
      };
      turn();
    });
  }

  #step(): void {
    if (++this.#events > this.#eventsMax) throw new Error(`a livelock (seed ${this.seed})`);
    this.#onRest?.();
    this.time.step();
  }
}
