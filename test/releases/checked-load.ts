import type { MergedBucket, Read, SiblingBucket, Store } from "@coterie/client";
import { type Counter, count, counter, total } from "@coterie/client/merge";
import { eventually } from "../support/eventually.ts";

const DEFINITION = { n: 3, r: 2, w: 2 } as const;
const FAR_MS = 4_102_444_800_000;

type Mode = "strict" | "sloppy";

/** Buckets that were created at the same time, as one store sees them. */
interface Buckets {
  readonly notes: SiblingBucket<string>;
  readonly flags: MergedBucket<string>;
  readonly visits: MergedBucket<Counter>;
}

/** A key that only one caller writes, and what it must hold according to the acknowledged writes. */
interface Kept {
  readonly bucket: "notes" | "flags";
  readonly age: number;
  readonly key: string;
  /** Sorted. Empty if the key was deleted or has expired. */
  values: readonly string[];
}

/**
 * Callers of the SDK, each with its own keys. After every write they check that a read returns exactly what was
 * acknowledged: values, siblings, deletes, expiry, `lww` and counters.
 */
export class CheckedLoad {
  /** Calls that were rejected. */
  readonly failures: string[] = [];
  /** Reads that did not return what was acknowledged. */
  readonly misses: string[] = [];
  /** Number of calls that succeeded. */
  calls = 0;
  readonly #stores: readonly Store[];
  readonly #modes: readonly Mode[];
  /** By age, then by store. */
  readonly #buckets: Buckets[][] = [];
  readonly #kept: Kept[][] = [];
  /** Number of acknowledged visits, by age. */
  readonly #visits: number[] = [];
  #callers: readonly Promise<void>[] = [];
  #stopped = false;

  /**
   * The callers use the stores in turns, which may come from different builds. Sloppy writes can be checked only if
   * every node is a primary of every key. Without fallbacks, their quorums intersect as well.
   */
  static begin(stores: readonly Store[], modes: readonly Mode[], callers = 6): CheckedLoad {
    const load = new CheckedLoad(stores, modes);
    load.addBuckets();
    load.#callers = Array.from({ length: callers }, (_, caller) => load.#work(caller));
    return load;
  }

  private constructor(stores: readonly Store[], modes: readonly Mode[]) {
    this.#stores = stores;
    this.#modes = modes;
  }

  /** From then on, half of the work uses new buckets. */
  addBuckets(): void {
    const age = this.#buckets.length;
    this.#visits.push(0);
    this.#buckets.push(this.#stores.map((store) => bucketsOf(store, age)));
  }

  /**
   * From then on, each store moves amounts between the same two accounts. Each transaction also reads a key that
   * nobody writes, and counts itself. The stores begin each turn together, so they conflict, and the winner waits for
   * the others. If it went on, it could defeat them until their time is over, because transactions are optimistic.
   */
  async addTransactions(): Promise<void> {
    const opening = accountsOf(this.#stores[0]!).atomic().put("fee", 1);
    await opening.put("from", 0).put("to", 0).commit();
    const turns = async (): Promise<void> => {
      for (let turn = 0; !this.#stopped; turn++) {
        const transfers = this.#stores.map((store, i) => this.#transfer(store, `by ${i}`, turn));
        await Promise.all(transfers.map((transfer) => this.#attempt(transfer)));
        await new Promise((resolve) => setTimeout(resolve, 80));
      }
    };
    this.#callers = [...this.#callers, turns()];
  }

  /** Resolves when this many more calls have succeeded. */
  goesOn(calls: number): Promise<void> {
    const goal = this.calls + calls;
    return eventually(() => {
      if (this.calls < goal) throw new Error(`${goal - this.calls} of ${calls} calls are missing`);
    });
  }

  /** Ends the callers, and then reads everything once more through every store. */
  async stop(): Promise<void> {
    this.#stopped = true;
    await Promise.all(this.#callers);
    for (const store of this.#stores.keys()) {
      const queue = this.#kept.flat();
      const reader = async (): Promise<void> => {
        for (let kept = queue.pop(); kept !== undefined; kept = queue.pop()) {
          await this.#attempt(this.#readBack(kept, store));
        }
      };
      await Promise.all(Array.from({ length: 16 }, reader));
      for (const age of this.#visits.keys()) await this.#attempt(this.#countBack(age, store));
    }
  }

  async #work(caller: number): Promise<void> {
    const store = caller % this.#stores.length;
    const kept: Kept[] = [];
    this.#kept.push(kept);
    for (let turn = 0; !this.#stopped; turn++) {
      const age = turn % 2 === 0 ? this.#buckets.length - 1 : below(this.#buckets.length);
      const strict = this.#modes[below(this.#modes.length)] === "strict";
      const key = `${caller}-${turn}`;
      if (turn % 8 === 7) {
        await this.#attempt(this.#visit(age, store, `caller ${caller}`));
      } else if (turn % 3 === 0) {
        const flag: Kept = { bucket: "flags", age, key, values: [] };
        if (await this.#attempt(this.#writeFlag(flag, store, strict))) kept.push(flag);
      } else {
        const note: Kept = { bucket: "notes", age, key, values: [] };
        if (await this.#attempt(this.#writeNote(note, store, strict))) kept.push(note);
      }
      const earlier = kept[below(kept.length)];
      if (earlier !== undefined) await this.#attempt(this.#readBack(earlier));
      // Leaves some CPU to nodes that start.
      await new Promise((resolve) => setTimeout(resolve, 80));
    }
  }

  async #transfer(store: Store, countKey: string, turn: number): Promise<void> {
    const [sum, count] = await accountsOf(store).transact(async (tx) => {
      const keys = ["fee", "from", "to", countKey];
      const [fee, from, to, count = 0] = await Promise.all(keys.map((key) => tx.get(key)));
      tx.put("from", from! - fee!);
      tx.put("to", to! + fee!);
      tx.put(countKey, turn + 1);
      return [from! + to!, count];
    });
    if (sum !== 0 || count !== turn)
      this.misses.push(`transfer ${turn} ${countKey}: it finds ${count}, and the sum ${sum}`);
  }

  /** Writes siblings, resolves them, deletes the key and writes it again. Stops after any of these steps. */
  async #writeNote(kept: Kept, store: number, strict: boolean): Promise<void> {
    const { notes } = this.#buckets[kept.age]![store]!;
    const { key } = kept;
    const steps = [
      () => notes.put(key, "left", "unseen", { strict }),
      () => notes.put(key, "right", "unseen", { strict }),
      async () => notes.put(key, "both", await notes.get(key, { strict }), { strict }),
      async () => notes.delete(key, await notes.get(key, { strict }), { strict }),
      async () => notes.put(key, "again", await notes.get(key, { strict }), { strict }),
    ];
    const held = [["left"], ["left", "right"], ["both"], [], ["again"]];
    for (const [index, step] of steps.slice(0, 1 + below(steps.length)).entries()) {
      await this.#counted(step());
      kept.values = held[index]!;
      await this.#readBack(kept);
    }
  }

  /** Writes a value, and then replaces it, deletes it or lets it expire. */
  async #writeFlag(kept: Kept, store: number, strict: boolean): Promise<void> {
    const { flags } = this.#buckets[kept.age]![store]!;
    const { key } = kept;
    await this.#counted(flags.put(key, "on", { strict }));
    kept.values = ["on"];
    await this.#readBack(kept);
    const last = below(4);
    if (last === 0) return;
    if (last === 1) await this.#counted(flags.put(key, "off", { strict, expiresAtMs: FAR_MS }));
    if (last === 2) await this.#counted(flags.delete(key, { strict }));
    if (last === 3) {
      await this.#counted(flags.put(key, "brief", { strict, expiresAtMs: Date.now() + 1 }));
      await new Promise((resolve) => setTimeout(resolve, 5));
    }
    kept.values = last === 1 ? ["off"] : [];
    await this.#readBack(kept);
  }

  /** Changes a key that all callers change at the same time. */
  async #visit(age: number, store: number, caller: string): Promise<void> {
    const { visits } = this.#buckets[age]![store]!;
    await this.#counted(visits.update("home", (seen) => count(seen, caller, 1), { strict: true }));
    this.#visits[age]!++;
  }

  async #readBack({ bucket, age, key, values }: Kept, store = below(this.#stores.length)) {
    const read = await this.#counted(
      this.#buckets[age]![store]![bucket].get(key, { r: 2, strict: true }),
    );
    const found = valuesOf(read);
    if (found.join() === values.join()) return;
    this.misses.push(`${bucket}-${age}/${key}: [${found}] instead of [${values}]`);
  }

  async #countBack(age: number, store: number): Promise<void> {
    const read = await this.#counted(
      this.#buckets[age]![store]!.visits.get("home", { strict: true }),
    );
    const found = total(read.kind === "value" ? read.value : undefined);
    if (found === this.#visits[age]) return;
    this.misses.push(`visits-${age}: ${found} instead of ${this.#visits[age]}`);
  }

  async #counted<T>(call: Promise<T>): Promise<T> {
    const result = await call;
    this.calls++;
    return result;
  }

  async #attempt(work: Promise<void>): Promise<boolean> {
    try {
      await work;
      return true;
    } catch (error) {
      this.failures.push(String(error));
      return false;
    }
  }
}

function bucketsOf(store: Store, age: number): Buckets {
  return {
    notes: store.bucket<string>(`notes-${age}`, { definition: DEFINITION }),
    flags: store.bucket(`flags-${age}`, { encoding: "utf8", mode: "lww" }),
    visits: store.bucket<Counter>(`visits-${age}`, { merge: counter }),
  };
}

function accountsOf(store: Store) {
  return store.bucket<number>("accounts", { mode: "linearizable" });
}

function below(bound: number): number {
  return Math.floor(Math.random() * bound);
}

function valuesOf(read: Read<string>): string[] {
  if (read.kind === "absent") return [];
  return read.kind === "value" ? [read.value] : [...read.siblings].sort();
}
