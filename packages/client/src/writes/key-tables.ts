import { REMEMBERED_MAX } from "../recent.ts";

/** Half of the budget is divided among so many buckets, those that were used last. */
const SPARED_BUCKETS = 50;

interface Table<V> {
  /** The one that was kept longest ago comes first. */
  readonly values: Map<string, V>;
  weight: number;
}

/**
 * What a store remembers of keys. All its buckets share one budget, and those that were used longest ago give way
 * first. But each of the last ones keeps a share, so that a busy bucket does not push out the few keys of a quiet one.
 */
export class KeyTables<V> {
  readonly #max: number;
  readonly #weightOf: (value: V) => number;
  /** By bucket. The one that was used longest ago comes first. */
  readonly #tables = new Map<string, Table<V>>();
  #last: Table<V> | undefined;
  #weight = 0;

  /** `weightOf` says for how many keys a value counts. */
  constructor(max: number = REMEMBERED_MAX, weightOf: (value: V) => number = () => 1) {
    this.#max = max;
    this.#weightOf = weightOf;
  }

  get(bucket: string, key: string): V | undefined {
    return this.#tables.get(bucket)?.values.get(key);
  }

  keep(bucket: string, key: string, value: V): void {
    const table = this.#tables.get(bucket) ?? { values: new Map(), weight: 0 };
    if (table !== this.#last) {
      this.#tables.delete(bucket);
      this.#tables.set(bucket, table);
      this.#last = table;
    }
    this.#remove(table, key);
    table.values.set(key, value);
    this.#count(table, this.#weightOf(value));
    // Many keys go at once, for the reason that `surplusKeys` gives.
    if (this.#weight - this.#max > this.#max >> 4) this.#trim();
  }

  delete(bucket: string, key: string): void {
    const table = this.#tables.get(bucket);
    if (table === undefined) return;
    this.#remove(table, key);
    if (table.values.size === 0) this.#tables.delete(bucket);
  }

  #trim(): void {
    const share = this.#max / 2 / Math.min(this.#tables.size, SPARED_BUCKETS);
    let later = this.#tables.size;
    for (const [bucket, table] of this.#tables) {
      const spared = --later < SPARED_BUCKETS ? share : 0;
      for (const key of table.values.keys()) {
        if (this.#weight <= this.#max) return;
        if (table.weight <= spared) break;
        this.delete(bucket, key);
      }
    }
  }

  #remove(table: Table<V>, key: string): void {
    const value = table.values.get(key);
    if (value === undefined) return;
    table.values.delete(key);
    this.#count(table, -this.#weightOf(value));
  }

  #count(table: Table<V>, weight: number): void {
    table.weight += weight;
    this.#weight += weight;
  }
}
