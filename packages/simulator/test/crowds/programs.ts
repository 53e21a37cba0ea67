// Three nodes at sites of their own or with slow processors, and groups of programs that call them.
import type { Store } from "@coterie/client/core";
import { onTestFinished } from "vitest";
import { type CallMix, Crowd, type CrowdOptions } from "../../src/clients/crowds/crowd.ts";
import type { Outcomes } from "../../src/clients/crowds/outcomes.ts";
import { SdkProcess } from "../../src/clients/sdk-process.ts";
import { Scenario, type ScenarioOptions } from "../../src/scenario/scenario.ts";

/** The shipped timeout and heartbeats. */
const STORE_OPTIONS = { timeoutMs: 5_000, limits: {} };

export class Programs {
  readonly scenario: Scenario;
  #groups = 0;

  private constructor(scenario: Scenario) {
    this.scenario = scenario;
  }

  /** `roundTripMs`: between the sites of two nodes. The programs are near every node, or at the site of `n1`. */
  static async begin(
    roundTripMs?: (a: string, b: string) => number,
    options: ScenarioOptions = {},
  ): Promise<Programs> {
    const scenario = await Scenario.begin({
      nodes: 3,
      timeoutMs: STORE_OPTIONS.timeoutMs,
      ...options,
    });
    onTestFinished(() => scenario.close());
    const siteOf = (end: string): string => /^n\d/.exec(end)?.[0] ?? "n1";
    const sites = roundTripMs ? scenario.cluster.nodes.map(({ id }) => id) : [];
    for (const [a, b] of sites.flatMap((a) => sites.map((b) => [a, b] as const))) {
      const isBetween = (from: string, to: string) => siteOf(from) === a && siteOf(to) === b;
      if (a !== b) scenario.world.network.lengthen(isBetween, roundTripMs!(a, b) / 2);
    }
    await scenario.run(3_000);
    return new Programs(scenario);
  }

  /** Starts so many programs. Each makes a first call, and so learns of its bucket. */
  async start(clients: number, mix: CallMix, more: Partial<CrowdOptions> = {}): Promise<Crowd> {
    const crowd = await Crowd.start({ ...this.#parts, clients, ...more });
    const call = (store: Store) => mix[0]!.make(store, this.scenario.world.random);
    await this.done(call(crowd.stores[0]!));
    await this.done(Promise.all(crowd.stores.map(call)));
    return crowd;
  }

  /** A store that has only begun to connect. */
  connect(): Store {
    return new SdkProcess(this.#parts).store;
  }

  slowNodes(slowdown: number, ids: readonly string[] = ["n1", "n2", "n3"]): void {
    for (const id of ids) this.scenario.machine(id).useProcessor({ slowdown });
  }

  /** Resolves when all the calls have ended. */
  async offer(crowd: Crowd, mix: CallMix, rate: number, seconds: number): Promise<Outcomes> {
    const outcomes = await crowd.openLoop(mix, rate, seconds);
    await crowd.drain();
    return outcomes;
  }

  done<T>(work: Promise<T>): Promise<T> {
    return this.scenario.world.until(work, 120_000);
  }

  get #parts() {
    const { world, cluster } = this.scenario;
    const name = `app${++this.#groups}-`;
    return { name, world, cluster, random: world.random.fork(), storeOptions: STORE_OPTIONS };
  }
}
