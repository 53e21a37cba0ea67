import { CoterieError } from "@coterie/client/core";
import { below, CLOCK_DIFFERENCE_MS_MAX, type SeededRandom } from "@coterie/core";
import type { Bucket } from "@coterie/quorum";
import type { Violation } from "../checkers/violation.ts";
import type { SimulatedCluster } from "../cluster/simulated-cluster.ts";
import type { World } from "../world/world.ts";
import { createBucket } from "./create-bucket.ts";
import { SdkProcess, type SdkProcessOptions } from "./sdk-process.ts";
import { orError } from "./single-writes.ts";

export type HarnessParts = Pick<Harness, "world" | "cluster" | "random">;

export const QUORUMS = { n: 3, r: 2, w: 2, rMin: 2, wMin: 2 } as const;
const CLOCKS_NOTICED_MS = 8_000;
/** Work that takes longer than this is stuck. */
const PATIENCE_MS = 3_600_000;
/** Pauses grow by their first length with this many calls, so that a run of minutes stays cheap. */
const SLOWING_CALLS = 300;

/** Runs the loops of one workload, ends them, and keeps what they count and find. */
export class Harness {
  readonly name: string;
  readonly world: World;
  readonly cluster: SimulatedCluster;
  readonly random: SeededRandom;
  /** The calls that no other clients make, by kind and outcome. */
  readonly tally: Record<string, number> = {};
  /** The acknowledged operations. No fault takes the last disk that has one of them. */
  readonly promised = new Set<string>();
  readonly #work: Promise<unknown>[] = [];
  readonly #clients: { close(): void }[] = [];
  #end = (): void => {};
  /** Resolves when `stop` is called. */
  readonly ended = new Promise<void>((resolve) => {
    this.#end = resolve;
  });
  violations: Violation[] = [];
  calls = 0;
  isOver = false;

  constructor(name: string, { world, cluster, random }: HarnessParts) {
    this.name = name;
    this.world = world;
    this.cluster = cluster;
    this.random = random;
  }

  createBucket(
    name: string,
    mode: Bucket["mode"] | "linearizable",
    settings: Partial<Bucket> = {},
    home?: string,
  ): Promise<void> {
    return createBucket(this.world, this.cluster, { ...QUORUMS, ...settings, name, mode }, home);
  }

  /** Starts an application with the shipped SDK. */
  async startProcess(name: string, options: Partial<SdkProcessOptions> = {}): Promise<SdkProcess> {
    const { world, cluster, random } = this;
    const process = await SdkProcess.start({ name, world, cluster, random, ...options });
    this.own(process.store);
    return process;
  }

  /** Makes the connections of a process unreliable until the workload ends. */
  disturb(process: SdkProcess): void {
    this.run(process.disturbUntil(() => this.isOver));
  }

  /** The client is closed with the harness. */
  own<Client extends { close(): void }>(client: Client): Client {
    this.#clients.push(client);
    return client;
  }

  /** `stop` waits for this work, which must end soon after `isOver`. */
  run(work: Promise<unknown>): void {
    this.#work.push(work);
  }

  /** Takes one step after the other until the workload ends. Each step must let time pass. */
  loop(step: () => Promise<unknown>): void {
    const steps = async (): Promise<void> => {
      while (!this.isOver) await step();
    };
    this.run(steps());
  }

  /** Like `loop`, with a pause after each step. */
  repeat(pauseMsMax: number, step: () => Promise<unknown>): void {
    this.loop(async () => {
      await step();
      await this.world.sleep(below(this.random, pauseMsMax) * (1 + this.calls / SLOWING_CALLS));
    });
  }

  /** Logs a call of the SDK and its outcome. An error is returned, not thrown. */
  async call<T>(what: string, call: Promise<T>, key?: string): Promise<T | CoterieError> {
    const number = ++this.calls;
    this.world.log.add(this.name, `begins call ${number}: ${what}`, key);
    const result = await orError(call);
    const outcome = result instanceof CoterieError ? `${result.code}: ${result.message}` : "ok";
    this.world.log.add(this.name, `call ${number} is ${outcome}`, key);
    return result;
  }

  /** Repeats an attempt after all has healed, until it has a result. If it never has, `fault` is a violation. */
  async insist<T>(
    key: string | undefined,
    fault: string,
    attempt: () => Promise<T | false | undefined>,
    { tries = 20, pauseMs = 500 } = {},
  ): Promise<T | undefined> {
    for (let left = tries; left > 0; left--) {
      const result = await attempt();
      if (result !== false && result !== undefined) return result;
      await this.world.sleep(pauseMs);
    }
    this.blame("answers", key, `${fault}, though all has healed`);
    return undefined;
  }

  count(kind: string, outcome: string): void {
    const name = `${kind} ${outcome}`;
    this.tally[name] = (this.tally[name] ?? 0) + 1;
  }

  /** Records a violation, if there is a `detail`. */
  blame(checker: string, key: string | undefined, detail: string | undefined): void {
    if (detail === undefined) return;
    this.world.log.add(this.name, `finds that ${detail}`, key);
    this.violations.push({ checker, key, detail });
  }

  /** Lets virtual time pass until the work is done. */
  until<T>(work: Promise<T>): Promise<T> {
    return this.world.until(work, PATIENCE_MS);
  }

  async stop(): Promise<void> {
    this.isOver = true;
    this.#end();
    await this.until(Promise.all(this.#work));
  }

  close(): void {
    for (const client of this.#clients.splice(0)) client.close();
  }

  /** Sets all clocks right if they are further apart than this. Their jumps add up, and outlast the faults. */
  async correctClocks(apartMs: number = CLOCK_DIFFERENCE_MS_MAX): Promise<void> {
    const timesMs = this.cluster.nodes.map(({ clock }) => clock.nowMs());
    if (Math.max(...timesMs) - Math.min(...timesMs) <= apartMs) return;
    for (const { clock } of this.cluster.nodes) clock.offsetMs = 0;
    await this.world.sleep(CLOCKS_NOTICED_MS);
  }
}
