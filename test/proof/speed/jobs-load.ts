import type { Store } from "@coterie/client";
import { FIRST_KEYS, type Job, type Load, NUMBER_ADDITIONS, type Outcome } from "./load.ts";

/** The part of Coterie's load program that does whole jobs. Each one must have the right result. */
export class JobsLoad {
  readonly #store: Store;
  readonly #connect: () => Promise<Store>;
  readonly #adders: Store[] = [];
  #groups = 0;

  /** Those who add to one number get clients of their own from `connect`. */
  constructor(store: Store, connect: () => Promise<Store>) {
    this.#store = store;
    this.#connect = connect;
  }

  async run({ bucket: name, mode, keys, valueBytes, clients, seconds }: Load): Promise<Outcome> {
    // Both modes have these calls.
    const bucket = this.#store.bucket(name, { encoding: "bytes", mode: mode as "lww" });
    const value = crypto.getRandomValues(new Uint8Array(valueBytes));
    const entries = Array.from({ length: keys }, (_, key) => ({ key: `user${key}`, value }));
    while (mode === "linearizable" && this.#adders.length < clients)
      this.#adders.push(await this.#connect());
    const jobs: { [job in Job]?: number[] } = {};
    const time = async (job: Job, expected: number, work: () => Promise<number>): Promise<void> => {
      const jobBeganMs = performance.now();
      const result = await work();
      if (result !== expected) throw new Error(`the job "${job}" gave ${result}, not ${expected}`);
      jobs[job] = [...(jobs[job] ?? []), performance.now() - jobBeganMs];
    };
    const lengthOf = async (items: AsyncIterable<unknown>): Promise<number> =>
      (await Array.fromAsync(items)).length;
    const beganMs = performance.now();
    let operations = 0;
    for (; performance.now() < beganMs + 1_000 * seconds; operations++) {
      // Each group is read once, so that no answer comes from a cache of ranges.
      const groups = [0, 1].map(() => bucket.group(`tenant${this.#groups++}`));
      for (const group of groups)
        await time("load", keys, async () => (await group.putMany(entries)).length);
      await time("first", FIRST_KEYS, () => lengthOf(bucket.entries({ limit: FIRST_KEYS })));
      await time("list", keys, () => lengthOf(groups[0]!.entries()));
      await time("count", keys, () => groups[1]!.count());
      for (const group of groups) await time("clear", keys, () => group.clear());
      if (mode === "linearizable")
        await time("number", NUMBER_ADDITIONS, () => this.#add(`${name}-numbers`));
    }
    const took = (performance.now() - beganMs) / 1_000;
    return { operations, seconds: took, errors: 0, firstError: "", p50: 0, p99: 0, p999: 0, jobs };
  }

  close(): void {
    for (const store of this.#adders) store.close();
  }

  /** Resolves to the number at the end. */
  async #add(name: string): Promise<number> {
    const key = `number${this.#groups}`;
    const numbersOf = (store: Store) => store.bucket<number>(name, { mode: "linearizable" });
    let left = NUMBER_ADDITIONS;
    await Promise.all(
      this.#adders.map(numbersOf).map(async (numbers) => {
        while (left-- > 0) await numbers.increment(key, 1);
      }),
    );
    const read = await numbersOf(this.#store).get(key);
    return read.kind === "value" ? read.value : 0;
  }
}
