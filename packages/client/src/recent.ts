import { surplusKeys } from "@coterie/core";

export const REMEMBERED_MAX = 10_000;

/** Remembers at least this many values. The one that was kept longest ago is forgotten first. */
export class Recent<V> {
  readonly #values = new Map<string, V>();
  readonly #max: number;

  constructor(max: number = REMEMBERED_MAX) {
    this.#max = max;
  }

  get(name: string): V | undefined {
    return this.#values.get(name);
  }

  keep(name: string, value: V): void {
    this.#values.delete(name);
    this.#values.set(name, value);
    for (const oldest of surplusKeys(this.#values, this.#max)) this.#values.delete(oldest);
  }
}
