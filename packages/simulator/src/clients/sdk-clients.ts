import { CoterieError, type Leadership, type Lock, type Store } from "@coterie/client/core";
import { below, pick, type SeededRandom } from "@coterie/core";
import type { Bucket } from "@coterie/quorum";
import { checkLocks, type Tenure } from "../checkers/locks.ts";
import type { Violation } from "../checkers/violation.ts";
import type { SimulatedCluster } from "../cluster/simulated-cluster.ts";
import type { History } from "../history/history.ts";
import { COUNTERS_BUCKET, CounterLoad } from "./counter-load.ts";
import { createBucket } from "./create-bucket.ts";
import { ExpiringKeys } from "./expiring-keys.ts";
import { RecordedClient } from "./recorded-client.ts";
import { SdkProcess } from "./sdk-process.ts";
import { orError, SingleWrites, type SingleWritesOptions } from "./single-writes.ts";

export interface SdkClientsOptions extends SingleWritesOptions {
  readonly cluster: SimulatedCluster;
  readonly random: SeededRandom;
  /** The bucket of the other clients, and their history. */
  readonly bucket: Bucket;
  readonly history: History;
  /** Whether the processes also share counters, and keys whose entries expire. */
  readonly expiry: boolean;
}

const BUCKETS = [
  ["sdk-siblings", "siblings"],
  ["sdk-lww", "lww"],
  ["sdk-types", "types"],
  ["locks", "linearizable"],
  ["elections", "linearizable"],
] as const;
const THINK_MS = 300;
/** Each client stops after this many turns, so that runs of many virtual minutes stay cheap. */
const TURNS_MAX = 40;
const LEASE_MS = 3_000;
const END_MS = 3_600_000;

/** Two processes that use every kind of bucket, a lock and an election through the SDK, over unreliable connections. */
export class SdkClients {
  readonly #options: SdkClientsOptions;
  readonly #stores: readonly Store[];
  readonly #writes: SingleWrites;
  readonly #expiring: ExpiringKeys | undefined;
  readonly #counters: CounterLoad | undefined;
  readonly #tenures: Tenure[] = [];
  readonly #working: Promise<unknown>;
  #isOver = false;

  private constructor(options: SdkClientsOptions, processes: readonly SdkProcess[]) {
    const { world, random, keepsDeletes } = options;
    this.#options = options;
    this.#stores = processes.map(({ store }) => store);
    this.#writes = new SingleWrites(options);
    const turns = this.#stores.flatMap((store, i) => {
      const write = (): Promise<void> => this.#writes.writeOne(store, this.#stores[1 - i]!);
      const ports = { store, log: world.log, clock: world.time };
      const client = new RecordedClient({ ...options, ...ports, name: `sdk${i + 1}` });
      const share = (): Promise<void> => client.act(`k${below(random, 2)}`);
      return [write, write, write, () => this.#lead(store), ...(keepsDeletes ? [share] : [])];
    });
    if (options.expiry) {
      const expiring = new ExpiringKeys(options);
      const stores = this.#stores;
      for (const store of [...stores, ...stores]) turns.push(() => expiring.act(store));
      this.#expiring = expiring;
      const ports = { stores, random, log: world.log, timers: world.time };
      this.#counters = new CounterLoad({ ...ports, timeoutMs: 3_000, turnsMax: TURNS_MAX });
    }
    this.#working = Promise.all([
      ...turns.map((turn) => this.#repeat(turn)),
      ...processes.map((each) => each.disturbUntil(() => this.#isOver)),
    ]);
  }

  static async begin(options: SdkClientsOptions): Promise<SdkClients> {
    const { world, cluster } = options;
    const counters = options.expiry ? [[COUNTERS_BUCKET, "types"] as const] : [];
    for (const [name, mode] of [...BUCKETS, ...counters]) {
      await createBucket(world, cluster, { name, mode, n: 3, r: 2, w: 2, rMin: 2, wMin: 2 });
    }
    const { regions } = world.geography;
    const first = await SdkProcess.start({ ...options, name: "sdk1", region: regions[0] });
    const second = await SdkProcess.start({ ...options, name: "sdk2", region: regions.at(-1) });
    const farStore = regions.length > 0 ? second.store : undefined;
    return new SdkClients({ ...options, farStore }, [first, second]);
  }

  async #repeat(turn: () => Promise<void>): Promise<void> {
    const { world, random } = this.#options;
    for (let turns = 0; turns < TURNS_MAX && !this.#isOver; turns++) {
      await world.sleep(below(random, THINK_MS));
      await turn();
    }
  }

  /** Takes the lock or leads the election for a while. */
  async #lead(store: Store): Promise<void> {
    const { world, random } = this.#options;
    const key = pick(random, ["lock", "election"]);
    const held = await orError<Lock | Leadership>(
      key === "lock"
        ? store.lock(key, { ttlMs: LEASE_MS, waitMs: 2 * LEASE_MS })
        : store.election(key, { ttlMs: LEASE_MS }).campaign("", { waitMs: 2 * LEASE_MS }),
    );
    if (held instanceof CoterieError || held.signal.aborted) return;
    const fromMs = world.time.monotonicMs();
    const tenure: Tenure = { key, token: held.token, fromMs, untilMs: Number.POSITIVE_INFINITY };
    this.#tenures.push(tenure);
    world.log.add("sdk", `holds token ${held.token}`, key);
    held.signal.addEventListener("abort", () => {
      tenure.untilMs = world.time.monotonicMs();
    });
    await world.sleep(below(random, pick(random, [THINK_MS, 2 * LEASE_MS])));
    await held[Symbol.asyncDispose]();
  }

  /** Lets time pass until all calls have ended and all copies have arrived. */
  async stop(): Promise<void> {
    this.#isOver = true;
    if (this.#counters) await this.#options.world.until(this.#counters.stop(), END_MS);
    await this.#options.world.until(this.#working, END_MS);
  }

  /** Call this when everything has healed. */
  async judge(): Promise<Violation[]> {
    const wrong = await this.#options.world.until(this.#writes.judge(this.#stores[0]!), END_MS);
    if (this.#counters && this.#expiring) {
      const { world } = this.#options;
      await world.until(this.#expiring.readAll(this.#stores[0]!), END_MS);
      wrong.push(
        ...this.#expiring.violations,
        ...(await world.until(this.#counters.judge(), END_MS)),
      );
    }
    for (const store of this.#stores) store.close();
    return [...wrong, ...checkLocks(this.#tenures)];
  }
}
