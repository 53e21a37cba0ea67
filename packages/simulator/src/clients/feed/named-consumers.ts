import { type ConsumeHandler, CoterieError, type Store } from "@coterie/client/core";
import { below, pick, randomBytes, sleep, toHex } from "@coterie/core";
import type { Harness } from "../harness.ts";
import { SdkProcess } from "../sdk-process.ts";
import { orError } from "../single-writes.ts";
import type { Load, OptionalWorkload } from "../workload.ts";

const BUCKET = "consumed";
const PREFIX = "mail";
const KEYS_PER_RUN_MAX = 8;
const RUN_MS = 6_000;
/** After the faults, this many keys wait for short runs. */
const LAST_KEYS = 20;

/** The shipped `consume`, in processes that are stopped or killed after any number of keys. */
export const consumers: OptionalWorkload = {
  help: "a named consumer runs in processes that are stopped and killed after a few keys",
  stream: 89 * 2 ** 46,
  async begin(harness) {
    await harness.createBucket(BUCKET, "lww");
    const [region] = harness.world.geography.regions;
    if (region !== undefined) await harness.createBucket("locks", "linearizable");
    const { store } = await harness.startProcess("sender", { region });
    return new ShortRuns(harness, store).start();
  },
};

class ShortRuns implements Load {
  readonly #harness: Harness;
  readonly #store: Store;
  /** Each key is written once, so no later write hides a loss. */
  readonly #acknowledged: string[] = [];
  readonly #handled = new Set<string>();
  #keys = 0;
  #runs = 0;

  constructor(harness: Harness, store: Store) {
    this.#harness = harness;
    this.#store = store;
  }

  start(): Load {
    const harness = this.#harness;
    harness.repeat(300, () => this.#write(pick(harness.random, [PREFIX, PREFIX, "other"])));
    for (let i = 0; i < 2; i++)
      harness.repeat(500, () => this.#run(below(harness.random, KEYS_PER_RUN_MAX)));
    return this;
  }

  judge(): Promise<void> {
    return this.#harness.until(this.#finish());
  }

  async #finish(): Promise<void> {
    const harness = this.#harness;
    const missing = (): string | undefined =>
      this.#acknowledged.find((key) => !this.#handled.has(key));
    for (let runs = 0; runs < 2 || (runs < 20 && missing()); runs++) await this.#run(Infinity);
    harness.blame("feed", missing(), missing() && "the consumer never gets this key");
    if (missing()) return;
    for (let i = 0; i < LAST_KEYS; i++) await this.#write(PREFIX);
    for (let runs = 0; runs < 2 * LAST_KEYS && missing(); runs++)
      await this.#run(1 + below(harness.random, KEYS_PER_RUN_MAX));
    harness.blame(
      "feed",
      missing(),
      missing() && "short runs of the consumer never reach this key",
    );
  }

  async #write(prefix: string): Promise<void> {
    const harness = this.#harness;
    const key = `${prefix}${this.#keys++}`;
    const operationId = toHex(randomBytes(harness.random, 16));
    const bucket = this.#store.bucket<number>(BUCKET, { mode: "lww" });
    const target = pick(harness.random, [bucket, bucket, bucket.group("g")]);
    const put = target.put(key, 1, { operationId, firstAttempt: true, strict: true });
    if ((await harness.call("put", put, key)) instanceof CoterieError) return;
    harness.promised.add(operationId);
    if (prefix === PREFIX) this.#acknowledged.push(key);
  }

  /** A new process handles up to this many keys, and ends in the call for the next one. */
  async #run(keys: number): Promise<void> {
    const harness = this.#harness;
    const { world, cluster, random } = harness;
    const name = `consumer${++this.#runs}`;
    const [region] = world.geography.regions;
    const { store, process } = new SdkProcess({ name, world, cluster, random, region });
    const stop = new AbortController();
    const ending = keys === Infinity ? "stopped" : pick(random, ["stopped", "killed"]);
    let noteDeath = (): void => {};
    const died = new Promise<void>((resolve) => {
      noteDeath = resolve;
    });
    const end = (): void => {
      world.log.add(name, `is ${ending}`);
      if (ending === "killed") process.die();
      if (ending === "killed") noteDeath();
      else stop.abort();
    };
    let left = keys;
    const handler: ConsumeHandler<unknown> = async ({ key }, { signal }) => {
      if (!key.startsWith(PREFIX)) harness.blame("feed", key, "it lacks the consumer's prefix");
      if (left-- === 0) end();
      // A process that has died never wakes up.
      await sleep(process, 1 + below(random, 10));
      if (signal.aborted) return;
      world.log.add(name, "handles the key", key);
      this.#handled.add(key);
      harness.count("consume", "ok");
    };
    if (!((await orError(store.ready(RUN_MS))) instanceof CoterieError)) {
      const timer = world.time.after(keys === Infinity ? 3 * RUN_MS : RUN_MS, end);
      const options = { prefix: PREFIX, ttlMs: 2_000, signal: stop.signal, onBegin: () => {} };
      const consuming = store.rawBucket(BUCKET).consume("mailer", handler, options);
      await Promise.race([harness.call("consume", consuming), died]);
      timer.cancel();
    }
    store.close();
  }
}
