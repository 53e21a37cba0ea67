import { setTimeout as sleep } from "node:timers/promises";
import type { ClusterLook } from "@coterie/lab/console";
import type { ClusterWatcher } from "./cluster-watcher.ts";
import { History } from "./history.ts";

const PAUSE_MS = 2_000;

/** Looks at the cluster at a steady pace, however many pages are open. So the history outlives a page. */
export class ClusterRecorder {
  readonly history = new History();
  readonly #watcher: ClusterWatcher;
  #latest: ClusterLook | Error = new Error("the nodes were not asked yet");

  constructor(watcher: ClusterWatcher) {
    this.#watcher = watcher;
  }

  /** Throws the error of the last look, if that has failed. */
  latest(): ClusterLook {
    if (this.#latest instanceof Error) throw this.#latest;
    return this.#latest;
  }

  async record(): Promise<void> {
    try {
      const { look, reports } = await this.#watcher.look();
      this.history.add(Date.now(), performance.now(), reports);
      this.#latest = look;
    } catch (error) {
      this.history.add(Date.now(), performance.now(), []);
      this.#latest = error as Error;
    }
  }

  async recordUntil(signal: AbortSignal): Promise<void> {
    while (await sleep(PAUSE_MS, true, { signal }).catch(() => false)) await this.record();
  }
}
