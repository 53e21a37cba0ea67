import { setTimeout as sleep } from "node:timers/promises";
import type { ClusterAnswer, ClusterLook } from "@coterie/lab/console";
import type { ClusterWatcher } from "./cluster-watcher.ts";
import { History } from "./history.ts";

const PAUSE_MS = 2_000;

/** Looks at the cluster at a steady pace, however many pages are open. So the history outlives a page. */
export class ClusterRecorder {
  readonly history = new History();
  readonly #watcher: ClusterWatcher;
  #latest: ClusterLook | Error = new Error("the nodes were not asked yet");
  /** Wall time, because the monotonic clock stands still while this machine sleeps. */
  #seenAtMs = 0;

  constructor(watcher: ClusterWatcher) {
    this.#watcher = watcher;
  }

  /** Throws the error of the last look, if that has failed. */
  latest(): ClusterAnswer {
    if (this.#latest instanceof Error) throw this.#latest;
    return { ...this.#latest, ageMs: Date.now() - this.#seenAtMs };
  }

  async record(): Promise<void> {
    try {
      const { look, reports, seenAtMs } = await this.#watcher.look();
      this.history.add(Date.now(), performance.now(), reports);
      this.#latest = look;
      this.#seenAtMs = seenAtMs;
    } catch (error) {
      this.history.add(Date.now(), performance.now(), []);
      this.#latest = error as Error;
    }
  }

  async recordUntil(signal: AbortSignal): Promise<void> {
    while (await sleep(PAUSE_MS, true, { signal }).catch(() => false)) await this.record();
  }
}
