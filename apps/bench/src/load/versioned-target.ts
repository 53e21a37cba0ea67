import type { BenchPlan } from "../plan.ts";
import { type LoadTarget, nameOf } from "./load-target.ts";

/** A store in which each key has one value, with a version that grows. Version 0: the key is absent. */
export interface VersionedKeys {
  /** Resolves to the version of the key. */
  read(name: string): Promise<number>;
  /** Writes whatever the key has. Resolves to the new version. */
  write(name: string, value: Uint8Array): Promise<number>;
  /** Writes if the key still has this version. Resolves to the version that the key has now. */
  replace(name: string, value: Uint8Array, version: number): Promise<Replaced>;
  close(): void;
}

export interface Replaced {
  readonly isWritten: boolean;
  readonly version: number;
}

/**
 * Versioned keys under load. If the plan's mode is `linearizable`, an update is a compare-and-set of the last version
 * that this process has seen. It counts when it has succeeded: if another process was faster, it goes on with the
 * version that it was told. Updates of one key take turns, because only one of them could succeed. The SDK's `update`
 * does the same.
 */
export class VersionedTarget implements LoadTarget {
  readsBeforeWrites = 0;
  conflicts = 0;
  readonly #keys: VersionedKeys;
  readonly #compares: boolean;
  readonly #timeoutMs: number;
  readonly #seen: Map<number, number>;
  /** The last update of each key that has one under way. */
  readonly #updates: Map<number, Promise<void>>;

  /** `close` also closes `keys`. The target shares the versions that it sees, and the turns, with `peer`. */
  constructor(
    keys: VersionedKeys,
    { mode, timeoutMs }: Pick<BenchPlan, "mode" | "timeoutMs">,
    peer?: VersionedTarget,
  ) {
    this.#seen = peer ? peer.#seen : new Map();
    this.#updates = peer ? peer.#updates : new Map();
    this.#keys = keys;
    this.#compares = mode === "linearizable";
    this.#timeoutMs = timeoutMs;
  }

  async read(key: number): Promise<number> {
    const version = await this.#keys.read(nameOf(key));
    this.#see(key, version);
    return version === 0 ? 0 : 1;
  }

  async insert(key: number, value: Uint8Array): Promise<void> {
    this.#see(key, await this.#keys.write(nameOf(key), value));
  }

  async update(key: number, value: Uint8Array): Promise<void> {
    if (!this.#compares) return this.insert(key, value);
    const replace = (): Promise<void> => this.#replace(key, value);
    const update = this.#updates.get(key)?.then(replace, replace) ?? replace();
    this.#updates.set(key, update);
    try {
      await update;
    } finally {
      if (this.#updates.get(key) === update) this.#updates.delete(key);
    }
  }

  close(): void {
    this.#keys.close();
  }

  async #replace(key: number, value: Uint8Array): Promise<void> {
    if (!this.#seen.has(key)) {
      this.readsBeforeWrites++;
      await this.read(key);
    }
    const endMs = performance.now() + this.#timeoutMs;
    do {
      const seen = this.#seen.get(key)!;
      const { isWritten, version } = await this.#keys.replace(nameOf(key), value, seen);
      this.#see(key, version);
      if (isWritten) return;
      this.conflicts++;
    } while (performance.now() < endMs);
    throw Object.assign(new Error(`others wrote ${nameOf(key)} first all the time`), {
      code: "OUTRUN",
    });
  }

  /** Answers can overtake each other. */
  #see(key: number, version: number): void {
    this.#seen.set(key, Math.max(version, this.#seen.get(key) ?? 0));
  }
}
