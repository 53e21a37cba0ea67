import { inLanes } from "@coterie/core";
import { StoreFailure } from "../local/storage/store-failure.ts";

/** Keys at a time, in one job and in all jobs of a node. */
const LANES = { job: 64, all: 512 };

/**
 * Runs the removals that the upkeep finds, beside the upkeep and beside each other. Between distant nodes or under a
 * high load, jobs take longer, so more of them overlap. In this way the number of calls at a time follows the need.
 */
export class RemovalJobs {
  /** For each running job, the number of keys that it has not begun. */
  readonly #left = new Map<string, number>();
  #isStopped = false;

  get queued(): number {
    return [...this.#left.values()].reduce((sum, keys) => sum + keys, 0);
  }

  isRunning(name: string): boolean {
    return this.#left.has(name);
  }

  /**
   * Does nothing if a job of this name still runs. If `remove` returns false, the job ends, because its other keys
   * would fail too. The next pass finds them again.
   */
  begin<Key>(name: string, keys: readonly Key[], remove: (key: Key) => Promise<boolean>): void {
    if (keys.length === 0 || this.isRunning(name)) return;
    this.#left.set(name, keys.length);
    let hasFailed = false;
    const lanes = (): number => Math.min(LANES.job, LANES.all / this.#left.size);
    void inLanes(keys, lanes, async (key) => {
      if (hasFailed || this.#isStopped) return;
      this.#left.set(name, this.#left.get(name)! - 1);
      if (!(await remove(key))) hasFailed = true;
    })
      .catch((error: unknown) => {
        if (!(error instanceof StoreFailure)) throw error;
      })
      .finally(() => this.#left.delete(name));
  }

  stop(): void {
    this.#isStopped = true;
  }
}
