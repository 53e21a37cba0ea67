import type { Load } from "./load.ts";
import type { Stores } from "./stores.ts";
import { middle, type Series } from "./table.ts";
import { alternate, type Store, type Turn, takeTurn } from "./turns.ts";

export interface Pace {
  readonly turns: number;
  /** The length of a usual turn. Other times are multiples of it. */
  readonly seconds: number;
  /** Fewer keys. */
  readonly isQuick: boolean;
}

export type Work = Omit<Load, "seconds">;
export type Turns = readonly (Turn | undefined)[];
/** One side of a comparison. Its stores are usually this build and the last release. */
export type Side = readonly [stores: readonly Store[], work: Work];

/**
 * These puts of 100 bytes fill the commit log of a large store. Only then do further puts pay for moving rows into the
 * tree.
 */
const LOG_PUTS = 130_000;
const FILL_SECONDS_MAX = 1_800;
/** Warm-up, in lengths of a turn. New nodes need the most, because V8 is still compiling. */
const WARM_UP = { forEachNewNode: 2, newCode: 3, node: 1, compiled: 0.5 };
/** V8 compiles a function after a number of calls. So on a slow machine, the time alone would leave new nodes cold. */
export const WARM_UP_REQUESTS_PER_NODE = 20_000;

/** A load program that has one core, and uses this much of it, may be the limit. */
export const LOAD_CORES_MAX = 0.9;
/** The stores that need no warm-up. Their load program can use all cores, unless it plays a crowd. */
const COMPILED = ["etcd", "Garage", "Redis"];

/** The buckets that each store has got. */
const filled = new WeakMap<Store, Set<string>>();
/** The kinds of requests that each store has had. */
const warm = new WeakMap<Store, Set<string>>();

/** The steps of which the measurement of one row consists. */
export class Run {
  readonly stores: Stores;
  readonly pace: Pace;
  readonly failures: string[] = [];
  /** For each load program that has one core: how much of it the program kept busy in each turn. */
  readonly #loadCores: Record<string, number[]> = {};

  constructor(stores: Stores, pace: Pace) {
    this.stores = stores;
    this.pace = pace;
  }

  /** The number of turns for faults and overload, where one turn is very long. */
  get longTurns(): number {
    return Math.ceil(0.4 * this.pace.turns);
  }

  /** A sentence for each store whose load program may have been the limit in its median turn. */
  get clientLimits(): string[] {
    return Object.entries(this.#loadCores)
      .filter(([, cores]) => middle(cores) >= LOAD_CORES_MAX)
      .map(
        ([name, cores]) =>
          `the clients of ${name} may have been the limit: they used ${middle(cores).toFixed(2)} cores`,
      );
  }

  /** Writes the keys to those stores that do not have them yet. */
  async fill(stores: readonly Store[], work: Work): Promise<void> {
    for (const store of stores) {
      const buckets = filled.get(store) ?? new Set();
      if (store.putsNewKeys || buckets.has(work.bucket)) continue;
      filled.set(store, buckets.add(work.bucket));
      await this.writeKeys(store, work).catch(this.fail);
    }
  }

  /** Writes each key once. It throws if its time runs out, because later figures count on all keys. */
  async writeKeys(store: Store, work: Work): Promise<Turn> {
    const fill: Work = { ...work, operation: "fill" };
    const turn = await this.turn(store, fill, FILL_SECONDS_MAX / this.pace.seconds);
    if (turn.seconds < FILL_SECONDS_MAX) return turn;
    throw new Error(
      `${store.name}: only ${turn.operations} of ${work.keys} keys were written in time`,
    );
  }

  async warmUp(stores: readonly Store[], work: Work, requestsMin = 1): Promise<void> {
    for (const store of stores) {
      const kind = `${work.operation} ${work.mode === "linearizable"}`;
      const kinds = warm.get(store) ?? new Set();
      const ofUsed = kinds.has(kind) ? WARM_UP.node : WARM_UP.newCode;
      const ofNodes = kinds.size > 0 ? ofUsed : WARM_UP.forEachNewNode * store.pids().length;
      const isCompiled = COMPILED.includes(store.name);
      const length = isCompiled ? WARM_UP.compiled : ofNodes;
      const isCounted = kinds.size === 0 && !isCompiled && !this.pace.isQuick && isCheap(work);
      warm.set(store, kinds.add(kind));
      const hasLongLog = work.operation === "put" && work.keys > LOG_PUTS;
      let missing = Math.max(
        requestsMin,
        isCounted ? WARM_UP_REQUESTS_PER_NODE * store.pids().length : 0,
        hasLongLog ? (LOG_PUTS * 200) / (100 + work.valueBytes) : 0,
      );
      await store.beforeTurn?.();
      for (let seconds = length * this.pace.seconds; missing > 0; seconds = this.pace.seconds) {
        const turn = await takeTurn(store, { ...work, seconds }).catch(this.fail);
        missing -= turn?.operations ?? missing;
      }
    }
  }

  async turn(store: Store, work: Work, length = 1): Promise<Turn> {
    await store.beforeTurn?.();
    const turn = await takeTurn(store, { ...work, seconds: length * this.pace.seconds });
    const { name } = store;
    if (turn.errors > 0) this.fail(`${name}: ${turn.errors} requests failed: ${turn.firstError}`);
    if (work.operation !== "fill" && (work.crowd !== undefined || !COMPILED.includes(name)))
      this.#loadCores[name] = [...(this.#loadCores[name] ?? []), turn.loadCores];
    const [rate, cpu] = [turn.perSecond, turn.cpuUs].map(Math.round);
    console.error(
      `  ${name}: ${work.operation} ${rate}/s, ${cpu} µs of CPU, load ${turn.loadCores.toFixed(2)} cores`,
    );
    return turn;
  }

  /** Resolves to the turns of each store. */
  alternate<S, T>(
    stores: readonly S[],
    take: (store: S) => Promise<T>,
    turns: number = this.pace.turns,
  ): Promise<(T | undefined)[][]> {
    return alternate(
      turns,
      stores.map((store) => () => take(store)),
      this.fail,
    );
  }

  /** Each store of each side takes turns with the work of its side. Resolves to the turns by side and store. */
  async compare(sides: readonly Side[], length = 1): Promise<Turns[][]> {
    const pairs = sides.flatMap(([stores, work]) => stores.map((store) => ({ store, work })));
    const turns = await this.alternate(pairs, ({ store, work }) => this.turn(store, work, length));
    return sides.map(([stores]) => turns.splice(0, stores.length));
  }

  readonly fail = (error: unknown): undefined => {
    this.failures.push(String(error));
    console.error(`  ${error}`);
  };
}

/** Whether a cluster serves thousands of these requests in a second. */
function isCheap({ operation, mode, valueBytes, clients }: Work): boolean {
  const isPlain = ["put", "get"].includes(operation) && mode !== "linearizable";
  return isPlain && valueBytes <= 1_024 && clients >= 64;
}

/** One figure of each turn, for each store. */
export function figures(
  all: readonly Turns[],
  name: Exclude<keyof Turn, "firstError" | "each" | "course" | "beside" | "jobs">,
): Series[] {
  return all.map((turns) => turns.map((turn) => turn?.[name] ?? null));
}
