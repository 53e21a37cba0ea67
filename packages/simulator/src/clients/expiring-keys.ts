import { CoterieError, counter, flag, map, register, type Store, set } from "@coterie/client/core";
import { below, pick } from "@coterie/core";
import { type ExpiringWrite, faultOfExpiry } from "../checkers/expiry.ts";
import type { Violation } from "../checkers/violation.ts";
import { strictCallOf } from "./first-region.ts";
import { orError, type SingleWritesOptions } from "./single-writes.ts";

const TYPE = map({ items: set<string>(), on: flag(), note: register<string>(), count: counter() });
const DAY_MS = 86_400_000;
/** What can be written, and how long it lives. */
const TTLS_MS = { a: 1_500, b: 4_000, lasting: 1_000 * DAY_MS, on: 2_000, note: 2_500 };
const NAMES = ["a", "b", "lasting", "on", "note"] as const;
const WINDOW_MS = 1_500;
/** More than all clock faults of a run add up to. */
const CLOCK_ERROR_MS = 100 * DAY_MS;
/** Each increment of a key is another power of four, and the sum stays below 2^53. */
const WRITES_PER_KEY = 25;

/** Writes entries of every data type with a time to live, through the SDK, and checks what each read shows of them. */
export class ExpiringKeys {
  readonly violations: Violation[] = [];
  readonly #options: SingleWritesOptions;
  /** The writes of each key. Only the last key gets more. */
  readonly #keys: ExpiringWrite[][] = [[]];

  constructor(options: SingleWritesOptions) {
    this.#options = options;
  }

  async act(store: Store): Promise<void> {
    await this.#write(store);
    await this.#read(store, Math.max(0, this.#keys.length - 1 - below(this.#options.random, 2)));
  }

  /** Call this when everything has healed. */
  async readAll(store: Store): Promise<void> {
    for (const index of this.#keys.keys()) await this.#read(store, index);
  }

  async #write(store: Store): Promise<void> {
    const { world, random } = this.#options;
    if (this.#keys.at(-1)!.length === WRITES_PER_KEY) this.#keys.push([]);
    const key = `expiring${this.#keys.length - 1}`;
    const writes = this.#keys.at(-1)!;
    const by = 4 ** writes.length;
    const name = below(random, 2) === 0 ? pick(random, NAMES) : undefined;
    const ttlMs = name === undefined ? WINDOW_MS : TTLS_MS[name];
    const write: ExpiringWrite = {
      name: name ?? `+${by}`,
      ttlMs,
      isIncrement: name === undefined,
      beganMs: world.time.nowMs(),
      endMs: Number.POSITIVE_INFINITY,
      outcome: "pending",
    };
    writes.push(write);
    const updating = store.bucket("sdk-types", { type: TYPE }).update(
      key,
      ({ items, on, note, count }) => {
        if (name === undefined) count.increment(by);
        else if (name === "on") on.enable();
        else if (name === "note") note.set(name);
        else items.add(name);
      },
      { ttlMs, ...strictCallOf(store, this.#options.farStore) },
    );
    const result = await orError(updating);
    write.endMs = world.time.nowMs();
    if (result instanceof CoterieError) write.outcome = result.inDoubt ? "inDoubt" : "failed";
    else write.outcome = "ok";
    world.log.add("sdk", `writes ${write.name} for ${ttlMs} ms: ${write.outcome}`, key);
  }

  async #read(store: Store, index: number): Promise<void> {
    const { world, areClocksRight } = this.#options;
    const key = `expiring${index}`;
    const beganMs = world.time.nowMs();
    const bucket = store.bucket("sdk-types", { type: TYPE });
    const read = await orError(bucket.get(key, strictCallOf(store, this.#options.farStore)));
    if (read instanceof CoterieError) return;
    const { items, on, note, count } = read.value;
    const bits = [...count.toString(2)].reverse();
    const increments = bits.flatMap((bit, i) => (bit === "1" ? [`+${2 ** i}`] : []));
    const shown = [...items, ...(on ? ["on"] : []), ...(note ? [note] : []), ...increments];
    world.log.add("sdk", `reads ${shown.join(" ")}`, key);
    const found = { beganMs, endMs: world.time.nowMs(), shown };
    const detail = faultOfExpiry(this.#keys[index]!, found, areClocksRight ? 1 : CLOCK_ERROR_MS);
    if (detail !== undefined) this.violations.push({ checker: "expiry", key, detail });
  }
}
