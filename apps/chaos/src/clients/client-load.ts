import { below, fraction, pick, type SeededRandom } from "@coterie/core";
import type { RecordedClient } from "@coterie/simulator";

/** With the default R and W of a bucket that nobody has defined. N is 3. */
export const CHAOS_BUCKET = { name: "chaos", r: 2, w: 2 } as const;

/** Number of keys in use at a time. It is small, so that clients meet. */
const KEYS = 24;
/** After this time a new set of keys is used, so that the history of a key does not grow without limit. */
const KEYS_CHANGE_MS = 5_000;
const THINK_MS = 100;

/** Clients that read, write what is based on a read, write blindly and delete, until they are stopped. */
export class ClientLoad {
  readonly #workers: Promise<void>[];
  readonly #beganMs = performance.now();
  readonly #keys = new Set<string>();
  #operations = 0;
  #stopped = false;

  constructor(clients: readonly RecordedClient[], random: SeededRandom) {
    this.#workers = clients.map((client) => this.#work(client, random.fork()));
  }

  /** Number of calls so far. */
  get operations(): number {
    return this.#operations;
  }

  /** Every key that was used so far. */
  get keys(): readonly string[] {
    return [...this.#keys];
  }

  /** Resolves when no call is in progress any more. */
  async stop(): Promise<void> {
    this.#stopped = true;
    await Promise.all(this.#workers);
  }

  async #work(client: RecordedClient, random: SeededRandom): Promise<void> {
    while (!this.#stopped) {
      await new Promise((resolve) => setTimeout(resolve, below(random, THINK_MS)));
      this.#operations++;
      await client.act(this.#key(random));
    }
  }

  /** Squared, so that some keys are used more than others. Sometimes a key of an earlier set. */
  #key(random: SeededRandom): string {
    if (fraction(random) < 0.02 && this.#keys.size > 0) return pick(random, this.keys);
    const set = Math.floor((performance.now() - this.#beganMs) / KEYS_CHANGE_MS);
    const key = `g${set}k${Math.floor(fraction(random) ** 2 * KEYS)}`;
    this.#keys.add(key);
    return key;
  }
}
