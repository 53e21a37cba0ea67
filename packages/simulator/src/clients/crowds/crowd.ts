import { CoterieError, type Store } from "@coterie/client/core";
import { fraction, pick, type Random } from "@coterie/core";
import { SdkProcess, type SdkProcessOptions } from "../sdk-process.ts";
import { orError } from "../single-writes.ts";
import { Outcomes } from "./outcomes.ts";

export interface CrowdOptions extends SdkProcessOptions {
  /** The number of processes. Their names are `name` with a number. */
  readonly clients: number;
}

export interface CrowdCall {
  readonly isWrite: boolean;
  make(store: Store, random: Random): Promise<unknown>;
}

/** Each call of a crowd is drawn from such a list. */
export type CallMix = readonly CrowdCall[];

/** At the capacity, a call takes about this long. Longer queues would buy larger batches with time that calls lack. */
const LATENCY_AT_CAPACITY_MS = 400;
const IN_FLIGHT_FIRST = 32;
const SEARCH_STEPS = 4;
const GROWTH_MAX = 4;
/** A call can fail without any time passing. */
const LANE_PAUSE_MS = 0.01;
const DRAIN_POLL_MS = 50;

/**
 * Many processes with the shipped SDK. Each call comes from a random one of them. The clients need no CPU time, so
 * only nodes with a processor limit the rate. Except for `start`, the methods need someone else to let time pass:
 * `world.until(crowd.openLoop(…))`.
 */
export class Crowd {
  readonly stores: readonly Store[];
  readonly #options: CrowdOptions;
  #running = 0;

  private constructor(options: CrowdOptions) {
    this.#options = options;
    this.stores = Array.from(
      { length: options.clients },
      (_, i) => new SdkProcess({ ...options, name: `${options.name}${i + 1}` }).store,
    );
  }

  static async start(options: CrowdOptions): Promise<Crowd> {
    const crowd = new Crowd(options);
    await options.world.until(
      Promise.all(crowd.stores.map((store) => store.ready(10_000))),
      20_000,
    );
    return crowd;
  }

  /**
   * The successes a second when the clients hold back what the nodes cannot do. They are counted for so many seconds,
   * after a search for the number of calls in flight.
   */
  async measureCapacity(mix: CallMix, seconds: number): Promise<number> {
    let inFlight = IN_FLIGHT_FIRST;
    for (let step = 0; step < SEARCH_STEPS; step++) {
      const medianMs = (await this.closedLoop(mix, inFlight, 0.5)).latencyMs(0.5);
      const factor = Math.min(GROWTH_MAX, LATENCY_AT_CAPACITY_MS / medianMs);
      inFlight = Math.max(1, Math.round(factor * inFlight));
    }
    return (await this.closedLoop(mix, inFlight, 1 + seconds)).successRate(1);
  }

  /** Keeps so many calls running. Resolves when the last one has ended. */
  async closedLoop(mix: CallMix, inFlight: number, seconds: number): Promise<Outcomes> {
    const outcomes = new Outcomes(this.#monotonicMs, seconds);
    const endMs = this.#monotonicMs + 1_000 * seconds;
    const lane = async (): Promise<void> => {
      while (this.#monotonicMs < endMs) {
        await this.#call(mix, outcomes);
        await this.#options.world.sleep(LANE_PAUSE_MS);
      }
    };
    await Promise.all(Array.from({ length: inFlight }, lane));
    return outcomes;
  }

  /**
   * Begins `rate` calls a second at random moments, however many still run. Resolves at the end of the period, so that
   * the next one follows without a gap.
   */
  async openLoop(mix: CallMix, rate: number, seconds: number): Promise<Outcomes> {
    const { world, random } = this.#options;
    const outcomes = new Outcomes(this.#monotonicMs, seconds);
    const endMs = this.#monotonicMs + 1_000 * seconds;
    for (;;) {
      const gapMs = (-1_000 * Math.log(1 - fraction(random))) / rate;
      if (!(this.#monotonicMs + gapMs < endMs)) break;
      await world.sleep(gapMs);
      void this.#call(mix, outcomes);
    }
    await world.sleep(endMs - this.#monotonicMs);
    return outcomes;
  }

  /** Begins so many calls at once. Resolves when all have ended. */
  async burst(mix: CallMix, calls: number): Promise<Outcomes> {
    const outcomes = new Outcomes(this.#monotonicMs, 1);
    await Promise.all(Array.from({ length: calls }, () => this.#call(mix, outcomes)));
    return outcomes;
  }

  /** Stops all nodes for so long, as a frozen host does. */
  async pauseNodes(ms: number): Promise<void> {
    const { world, cluster } = this.#options;
    const paused = cluster.nodes.filter(({ isPaused }) => !isPaused);
    for (const node of paused) node.pause();
    await world.sleep(ms);
    for (const node of paused) node.resume();
  }

  /** Resolves when no call runs. */
  async drain(): Promise<void> {
    while (this.#running > 0) await this.#options.world.sleep(DRAIN_POLL_MS);
  }

  close(): void {
    for (const store of this.stores) store.close();
  }

  async #call(mix: CallMix, outcomes: Outcomes): Promise<void> {
    const { random } = this.#options;
    const call = pick(random, mix);
    const beganMs = this.#monotonicMs;
    this.#running++;
    const result = await orError(call.make(pick(random, this.stores), random)).finally(
      () => this.#running--,
    );
    const error =
      result instanceof CoterieError ? { code: result.code, inDoubt: result.inDoubt } : undefined;
    outcomes.add({ beganMs, endedMs: this.#monotonicMs, isWrite: call.isWrite, error });
  }

  get #monotonicMs(): number {
    return this.#options.world.time.monotonicMs();
  }
}
