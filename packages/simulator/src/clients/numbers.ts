import { CoterieError, type LinearizableBucket } from "@coterie/client/core";
import { below, pick, randomBytes, toHex } from "@coterie/core";
import { checkLinearizable, type Operation } from "../linearizability/linearizable.ts";
import { type NumberInput, type NumberOutput, numberModel } from "../linearizability/number.ts";
import type { Harness } from "./harness.ts";
import type { OptionalWorkload } from "./workload.ts";

const BUCKET = "numbers";
const CLIENTS = 8;
/** A key is left after so many calls, or so many in doubt, so that its history can be checked quickly. */
const [CALLS_MAX, DOUBTS_MAX] = [60, 3];
const REPEATS_MAX = 4;
const FROZEN_MS_MAX = 800;
const STOCK = { min: 0, max: 6 };
/** Some calls have narrower limits, beyond which the stock may be already. */
const LIMITS = [STOCK, STOCK, { min: 0, max: 2 }, { min: 4, max: 6 }];
const SETTLING: readonly string[] = ["OUT_OF_RANGE", "VERSION_MISMATCH"];

type Numbers = LinearizableBucket<number>;
/** `failed`: the call did nothing, and never will. */
type Outcome = NumberOutput | "inDoubt" | "failed";

/** A key and its calls. A stock goes up and down within limits, and a ticket number only grows. */
interface NumberKey {
  readonly name: string;
  readonly isStock: boolean;
  readonly calls: Operation<NumberInput, NumberOutput>[];
  /** The last version that an increment has returned. */
  version: number;
}

/** Three processes change one hot number with increments, transactions, puts and deletes, and repeat their calls. */
export const numbers: OptionalWorkload = {
  help: "also increment linearizable numbers within limits, and check each answer",
  stream: 139 * 2 ** 46,
  endsWithFaults: true,
  async begin(harness, { mayCrash }) {
    const { world, cluster, random } = harness;
    const { regions } = world.geography;
    const home = regions.length > 0 ? pick(random, [...cluster.ring.regions, "all"]) : undefined;
    await harness.createBucket(BUCKET, "linearizable", {}, home);
    const buckets: Numbers[] = [];
    for (let i = 0; i < 3; i++) {
      const region = regions[i] ?? regions[0];
      const process = await harness.startProcess(`numbers${i + 1}`, { region });
      if (i === 0) harness.disturb(process);
      buckets.push(process.store.bucket<number>(BUCKET, { mode: "linearizable" }));
    }
    const clients = new NumberClients(harness, buckets, mayCrash);
    for (let i = 0; i < CLIENTS; i++)
      harness.repeat(150, () => clients.step(`client ${i + 1}`, buckets[i % 3]!));
    return { judge: () => harness.until(clients.judge()) };
  },
};

class NumberClients {
  readonly #harness: Harness;
  readonly #buckets: readonly Numbers[];
  readonly #mayFreeze: boolean;
  readonly #keys: NumberKey[] = [];

  constructor(harness: Harness, buckets: readonly Numbers[], mayFreeze: boolean) {
    this.#harness = harness;
    this.#buckets = buckets;
    this.#mayFreeze = mayFreeze;
  }

  step(client: string, bucket: Numbers): Promise<unknown> {
    const { random } = this.#harness;
    const key = this.#hotKey();
    const { name, isStock } = key;
    const drawn = below(random, 20);
    if (drawn === 0) return this.#read(client, bucket, key);
    if (drawn === 1) {
      const add = bucket.transact(async (tx) => {
        const value = ((await tx.get(name)) ?? 0) + 1;
        tx.put(pick(random, ["a receipt", "the receipt"]), value);
        tx.put(name, value);
        return value;
      });
      return this.#record(client, key, { type: "add", by: 1 }, this.#once("transact", key, add));
    }
    if (drawn === 2 && isStock) {
      const value = below(random, STOCK.max);
      const set = (value === 0 ? bucket.delete(name) : bucket.put(name, value)).then(() => value);
      return this.#record(client, key, { type: "set", value }, this.#once("set", key, set));
    }
    const terms = isStock
      ? { by: pick(random, [-3, -1, 2, 4]), ...pick(random, LIMITS) }
      : { by: 1 };
    const input = { type: "add", ...terms } as const;
    return this.#record(client, key, input, this.#increment(bucket, key, input));
  }

  /** Reads each key once more, so that a lost or late increment is noticed, and looks for an order of its calls. */
  async judge(): Promise<void> {
    const harness = this.#harness;
    for (const key of this.#keys) {
      const read = () => this.#read("reader", this.#buckets[1]!, key);
      await harness.insist(key.name, "it cannot be read", read);
      const verdict = checkLinearizable(numberModel, key.calls);
      if (verdict.type === "linearizable") continue;
      const detail =
        verdict.type === "unknown"
          ? `no order of its calls was found in ${verdict.steps} steps`
          : `no order of its calls explains every answer. ${verdict.longest.length} of them fit, and then this one does not: ${JSON.stringify(verdict.stuck)}`;
      harness.blame("numbers", key.name, detail);
    }
  }

  #hotKey(): NumberKey {
    const keys = this.#keys;
    const calls = keys.at(-1)?.calls;
    const doubts = calls?.filter(({ output }) => output === undefined).length ?? 0;
    if (calls === undefined || calls.length >= CALLS_MAX || doubts >= DOUBTS_MAX) {
      const isStock = keys.length % 3 !== 1;
      const name = `${isStock ? "stock" : "ticket"}${keys.length}`;
      keys.push({ name, isStock, calls: [], version: keys.at(-1)?.version ?? 0 });
    }
    return keys.at(-1)!;
  }

  /** Adds a call that has just begun to the history of its key. Returns whether it was answered. */
  async #record(
    client: string,
    { calls }: NumberKey,
    input: NumberInput,
    running: Promise<Outcome>,
  ): Promise<boolean> {
    const { time } = this.#harness.world;
    const startMs = time.monotonicMs();
    const outcome = await running;
    const output = typeof outcome === "object" ? outcome : undefined;
    const endMs = output === undefined ? Infinity : time.monotonicMs();
    if (outcome !== "failed") calls.push({ client, input, output, startMs, endMs });
    return output !== undefined;
  }

  #read(client: string, bucket: Numbers, key: NumberKey): Promise<boolean> {
    const value = bucket.get(key.name).then((read) => (read.kind === "value" ? read.value : 0));
    return this.#record(client, key, { type: "read" }, this.#once("get", key, value));
  }

  async #once(what: string, { name }: NumberKey, call: Promise<number>): Promise<Outcome> {
    const value = await this.#harness.call(what, call, name);
    if (!(value instanceof CoterieError)) return { value, isRefused: false };
    return value.inDoubt ? "inDoubt" : "failed";
  }

  /** Repeats the call while it is in doubt, and sometimes after its success, through any of the processes. */
  async #increment(
    own: Numbers,
    key: NumberKey,
    { by, min, max }: Extract<NumberInput, { type: "add" }>,
  ): Promise<Outcome> {
    const harness = this.#harness;
    const { random, world } = harness;
    const sinceVersion = below(random, 5) === 0 ? key.version : undefined;
    let operationId = sinceVersion === undefined ? undefined : toHex(randomBytes(random, 16));
    let outcome: Outcome = "failed";
    for (let repeats = 0; repeats <= REPEATS_MAX; repeats++) {
      const bucket = repeats > 0 && below(random, 3) === 0 ? pick(random, this.#buckets) : own;
      const timeoutMs = pick(random, [100, 1_000, 1_000]);
      const call = bucket.increment(key.name, by, {
        min,
        max,
        operationId,
        sinceVersion,
        timeoutMs,
      });
      const result = await harness.call(`add ${by}, repeat ${repeats}`, call, key.name);
      const isError = result instanceof CoterieError;
      harness.count("increment", isError ? result.code : "ok");
      const { value } = result;
      if (
        typeof outcome === "object" &&
        value !== undefined &&
        (isError || value !== outcome.value)
      )
        harness.blame("numbers", key.name, `a repeat is told ${value} after ${outcome.value}`);
      if (typeof outcome === "object") break;
      if (value !== undefined) outcome = { value, isRefused: isError };
      else if (isError && result.inDoubt) outcome = "inDoubt";
      else if (isError && SETTLING.includes(result.code)) return "failed";
      if (!isError) {
        key.version = result.version;
        this.#maybeFreeze(result.receipt.coordinator);
      }
      const isRepeated = isError ? outcome === "inDoubt" : below(random, 8) === 0;
      if (!isRepeated || harness.isOver) break;
      operationId ??= result.operationId;
      await world.sleep(below(random, 300));
    }
    return outcome;
  }

  /** The next increments then sleep at their coordinator, while their retries go elsewhere. */
  #maybeFreeze(coordinator: string): void {
    const harness = this.#harness;
    const { random, cluster, world } = harness;
    if (!this.#mayFreeze || harness.isOver || below(random, 40) > 0) return;
    const frozen = cluster.nodes.find(({ id }) => id === coordinator);
    frozen?.pause();
    harness.run(world.sleep(below(random, FROZEN_MS_MAX)).then(() => frozen?.resume()));
  }
}
