// Several processes read and write a few keys, while stores fail, hang, answer late, or write and lose their answer.
// Every value is written once, so each answer can be checked against what its writers had seen.
import { below, fraction, pick, SeededRandom, sleep } from "@coterie/core";
import { VirtualTime } from "@coterie/core/testing";
import { expect, test } from "vitest";
import { MapStore } from "../../test/map-store.ts";
import { QuorumError, type WriteResult } from "./quorum-error.ts";
import { ReplicatedStores } from "./replicated.ts";

const SEEDS = 60;
const KEYS = ["x", "y"];
const TIMEOUT_MS = 100;

interface Write {
  readonly key: string;
  /** Undefined for a delete. */
  readonly value: number | undefined;
  /** The values that its writer has seen. Undefined: it has no context, and replaces what its own read finds. */
  readonly seen: readonly number[] | undefined;
  readonly beganAt: number;
  endedAt?: number;
  outcome?: "ok" | "failed" | "inDoubt";
}

interface Read {
  readonly key: string;
  readonly beganAt: number;
  readonly endedAt: number;
  readonly siblings: readonly number[];
  /** Whether it must see every write that was confirmed before it began. */
  readonly isExact: boolean;
}

class Run {
  readonly #time = new VirtualTime();
  readonly #random: SeededRandom;
  readonly stores: Record<string, MapStore> = {};
  readonly options: { n: number; r: number; w: number; strict: boolean; timeoutMs: number };
  readonly writes: Write[] = [];
  readonly reads: Read[] = [];
  /** Orders the beginnings and ends of requests. */
  #step = 0;

  constructor(seed: number) {
    const random = new SeededRandom(seed);
    this.#random = random;
    const n = 1 + below(random, 4);
    const [r, w] = [1 + below(random, n), 1 + below(random, n)];
    this.options = { n, r, w, strict: below(random, 2) === 0, timeoutMs: TIMEOUT_MS };
    for (let count = n + below(random, 3); count > 0; count--)
      this.stores[`s${count}`] = this.#faultyStore();
  }

  /** Runs the clients. Then all stores work again, and a new process repairs and reads them. */
  async run(): Promise<void> {
    const shared = this.#open();
    const clients = [shared, shared, shared, this.#open()].map((db) => this.#client(db));
    await this.#finish(Promise.all([...clients, this.#repairs()]));
    for (const store of Object.values(this.stores))
      store.around = (call) => sleep(this.#time, 1).then(call);
    const db = this.#open();
    expect((await this.#finish(db.repair())).failures).toEqual([]);
    for (const key of KEYS) {
      const records = Object.values(this.stores).flatMap((store) => store.records.get(key) ?? []);
      if (records.length > 0) expect(records).toEqual(Array(this.options.n).fill(records[0]));
      await this.#finish(this.#read(db, key, true));
    }
  }

  /** Lets time pass until nothing is under way, so a request that never ends fails the test. */
  async #finish<T>(work: Promise<T>): Promise<T> {
    const ended = work.then(
      () => true,
      () => true,
    );
    await this.#time.run(1e6);
    expect(await Promise.race([ended, false])).toBe(true);
    return work;
  }

  #open(): ReplicatedStores<number> {
    const system = { clock: this.#time, timers: this.#time, random: this.#random };
    return new ReplicatedStores(this.stores, this.options, system);
  }

  #faultyStore(): MapStore {
    const random = this.#random;
    const store = new MapStore();
    const faults = pick(random, [0, 0.05, 0.3]);
    const downFromMs = below(random, 1500);
    const downUntilMs = downFromMs + below(random, 600);
    const happens = (): boolean => fraction(random) < faults;
    const travel = async (): Promise<void> => {
      await sleep(this.#time, below(random, happens() ? 3 * TIMEOUT_MS : 10));
      if (happens()) await (happens() ? new Promise(() => {}) : Promise.reject(new Error("lost")));
    };
    store.around = async (call) => {
      const nowMs = this.#time.monotonicMs();
      if (downFromMs <= nowMs && nowMs < downUntilMs) throw new Error("down");
      await travel();
      // Some client libraries send a call again after they have reconnected.
      if (happens()) call();
      const result = call();
      await travel();
      return result;
    };
    return store;
  }

  async #client(db: ReplicatedStores<number>): Promise<void> {
    const random = this.#random;
    const known = new Map<string, { context: string; seen: readonly number[] }>();
    const { n, r, w, strict } = this.options;
    const isExact = r + w > n && (strict || Object.keys(this.stores).length === n);
    for (let turn = 0; turn < 20; turn++) {
      await sleep(this.#time, below(random, 60));
      const key = pick(random, KEYS);
      const basis = below(random, 8) === 0 ? undefined : known.get(key);
      if (basis === undefined ? below(random, 4) > 0 : below(random, 2) === 0) {
        const found = await this.#read(db, key, isExact).catch(asQuorumError);
        if (!(found instanceof QuorumError))
          known.set(key, { context: found.context, seen: found.siblings });
        continue;
      }
      const value = below(random, 5) === 0 ? undefined : this.writes.length;
      const result = await this.#write(
        db,
        { key, value, seen: basis?.seen, beganAt: this.#step++ },
        basis?.context,
      );
      // Half of the time, the next write has the same old context.
      if (result !== undefined && basis !== undefined && below(random, 2) === 0)
        known.set(key, {
          context: result.context,
          seen: [...basis.seen, ...(value === undefined ? [] : [value])],
        });
    }
  }

  async #write(
    db: ReplicatedStores<number>,
    write: Write,
    context: string | undefined,
  ): Promise<WriteResult | undefined> {
    const { key, value } = write;
    this.writes.push(write);
    const first =
      value === undefined ? db.delete(key, { context }) : db.put(key, value, { context });
    let result = await first.catch(asQuorumError);
    while (
      result instanceof QuorumError &&
      result.retry !== undefined &&
      below(this.#random, 2) === 0
    )
      result = await result.retry().catch(asQuorumError);
    write.endedAt = this.#step++;
    write.outcome = result instanceof QuorumError ? result.outcome : "ok";
    return result instanceof QuorumError ? undefined : result;
  }

  async #read(db: ReplicatedStores<number>, key: string, isExact: boolean) {
    const beganAt = this.#step++;
    const found = await db.get(key);
    this.reads.push({ key, beganAt, endedAt: this.#step++, siblings: found.siblings, isExact });
    return found;
  }

  async #repairs(): Promise<void> {
    for (let turn = 0; turn < 3; turn++) {
      await sleep(this.#time, below(this.#random, 600));
      await this.#open().repair();
    }
  }
}

function asQuorumError(error: unknown): QuorumError {
  if (error instanceof QuorumError) return error;
  throw error;
}

function faultsOf(read: Read, all: readonly Write[]): string[] {
  const { siblings } = read;
  const writes = all.filter(
    ({ key, beganAt, outcome }) =>
      key === read.key && beganAt < read.endedAt && outcome !== "failed",
  );
  const faults = siblings
    .filter(
      (value, at) => siblings.indexOf(value) < at || !writes.some((write) => write.value === value),
    )
    .map((value) => `${value} is there twice, has failed, or was never written`);
  for (const { value, seen = [], outcome, endedAt, beganAt } of writes) {
    const isShown = value !== undefined && siblings.includes(value);
    const isDue = read.isExact && outcome === "ok" && endedAt! < read.beganAt;
    if (isShown || isDue)
      for (const old of seen)
        if (siblings.includes(old)) faults.push(`${old} was replaced, and is back`);
    if (!isDue || isShown || value === undefined) continue;
    const mayReplace = (other: Write): boolean =>
      other.seen?.includes(value) ?? (other.value !== value && other.endedAt! > beganAt);
    if (!writes.some(mayReplace)) faults.push(`${value} is lost, and no writer has seen it`);
  }
  return faults;
}

test("with failing and slow stores, no confirmed write is lost, and no failed or replaced one appears", async () => {
  const met = { ok: 0, failed: 0, inDoubt: 0, exactReads: 0, siblings: 0 };
  for (let seed = 1; seed <= SEEDS; seed++) {
    const run = new Run(seed);
    await run.run();
    expect(
      run.reads.flatMap((read) => faultsOf(read, run.writes)),
      `seed ${seed}`,
    ).toEqual([]);
    for (const { outcome } of run.writes) met[outcome!]++;
    met.exactReads += run.reads.filter(({ isExact }) => isExact).length;
    met.siblings += run.reads.filter(({ siblings }) => siblings.length > 1).length;
  }
  for (const [what, count] of Object.entries(met)) expect(count, what).toBeGreaterThan(SEEDS);
});
