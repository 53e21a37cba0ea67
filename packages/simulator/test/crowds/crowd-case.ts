// Three nodes with processors, a crowd, and the goals that the cluster must meet when the crowd asks for too much.
import { Crowd } from "../../src/clients/crowds/crowd.ts";
import type { Outcomes } from "../../src/clients/crowds/outcomes.ts";
import { Scenario, type ScenarioOptions } from "../../src/scenario/scenario.ts";
import { MIXES, type MixName, type PreparedCall } from "./calls.ts";

export interface CrowdCaseOptions extends ScenarioOptions {
  readonly calls: MixName;
  readonly clients: number;
  /** The timeout of each call. */
  readonly timeoutMs: number;
  /** See `ProcessorSpeed`. */
  readonly slowdown: number;
  /** See `SdkProcessOptions`. */
  readonly ignoresWindow?: boolean;
}

/** What the crowd got while it asked for too much, and afterwards. */
export interface Overload {
  readonly outcomes: Outcomes;
  /** The lowest rate of successes in a period of `PERIOD_SECONDS`, as a share of the capacity. */
  readonly worstShare: number;
  readonly recoveryMs: number;
}

export const GOALS = {
  share: 0.8,
  shareInDoubt: 0.001,
  recoveryMs: 15_000,
} as const;
/** Successes are counted in periods of this length, which begin after `ONSET_SECONDS` of overload. */
const PERIOD_SECONDS = 5;
const ONSET_SECONDS = 2;
/** The load before and after an overload, and around a pause, as a share of the capacity. */
const USUAL_LOAD = 0.6;
const PAUSE_MS = 2_000;
const PATIENCE_MS = 600_000;

export class CrowdCase {
  readonly scenario: Scenario;
  readonly crowd: Crowd;
  readonly mix: readonly PreparedCall[];
  /** Successes a second. */
  readonly capacity: number;

  private constructor(parts: Pick<CrowdCase, "scenario" | "crowd" | "mix" | "capacity">) {
    this.scenario = parts.scenario;
    this.crowd = parts.crowd;
    this.mix = parts.mix;
    this.capacity = parts.capacity;
  }

  /** Connects the crowd and measures the capacity. */
  static async begin(options: CrowdCaseOptions): Promise<CrowdCase> {
    const { calls, clients, timeoutMs, slowdown, ignoresWindow = false, ...layout } = options;
    const scenario = await Scenario.begin({ nodes: 3, timeoutMs, ...layout });
    const { world, cluster } = scenario;
    const random = world.random.fork();
    // Empty limits give the shipped heartbeats.
    const storeOptions = { timeoutMs, limits: {} };
    const parts = { name: "app", world, cluster, random, storeOptions };
    const crowd = await Crowd.start({ ...parts, clients, ignoresWindow });
    const mix: readonly PreparedCall[] = MIXES[calls];
    for (const call of new Set(mix)) {
      if (call.fill) await world.until(call.fill(crowd.stores[0]!), PATIENCE_MS);
      // The first call of a client also learns of the bucket.
      for (const store of crowd.stores) await world.until(call.make(store, random), PATIENCE_MS);
    }
    for (const node of cluster.nodes) node.useProcessor({ slowdown });
    const capacity = await world.until(crowd.measureCapacity(mix, 3), PATIENCE_MS);
    return new CrowdCase({ scenario, crowd, mix, capacity });
  }

  /** Offers a multiple of the capacity for so many periods, with the usual load before and after. */
  async overload(multiple: number, periods: number): Promise<Overload> {
    const before = await this.#offer(USUAL_LOAD, 3);
    await this.#until(this.crowd.drain());
    const outcomes = await this.#offer(multiple, ONSET_SECONDS + periods * PERIOD_SECONDS);
    const after = await this.#offer(USUAL_LOAD, 16);
    await this.#until(this.crowd.drain());
    const rates = Array.from({ length: periods }, (_, i) => {
      const from = ONSET_SECONDS + i * PERIOD_SECONDS;
      return outcomes.successRate(from, from + PERIOD_SECONDS);
    });
    const worstShare = Math.min(...rates) / this.capacity;
    return { outcomes, worstShare, recoveryMs: after.recoveryMs(before) };
  }

  /** Pauses all nodes under the usual load, which goes on until they have had time to catch up. */
  async pause(): Promise<Outcomes> {
    this.scenario.world.time.after(2_000, () => void this.crowd.pauseNodes(PAUSE_MS));
    const outcomes = await this.#offer(USUAL_LOAD, 12);
    await this.#until(this.crowd.drain());
    return outcomes;
  }

  close(): void {
    this.crowd.close();
    this.scenario.close();
  }

  #offer(multiple: number, seconds: number): Promise<Outcomes> {
    return this.#until(this.crowd.openLoop(this.mix, multiple * this.capacity, seconds));
  }

  #until<T>(work: Promise<T>): Promise<T> {
    return this.scenario.world.until(work, PATIENCE_MS);
  }
}
