import type { Timer } from "@coterie/core";
import type { Machine } from "./machine.ts";
/** Ends jobs that would run for ever. After `stop`, each of their waits throws the reason. */
export class Stop {
  readonly #timers: Machine["timers"];
  readonly #waiting = new Set<(reason: unknown) => void>();
  #stopped: { readonly reason: unknown } | undefined;

  constructor(timers: Machine["timers"]) {
    this.#timers = timers;
  }

  /** Only the first reason counts. */
  stop(reason: unknown): void {
    this.#stopped ??= { reason };
    for (const reject of this.#waiting) reject(this.#stopped.reason);
  }

  throwIfStopped(): void {
    if (this.#stopped !== undefined) throw this.#stopped.reason;
  }

  /** A node may take minutes for an answer, and a stop does not wait for that. */
  race<T>(work: Promise<T>): Promise<T> {
    return new Promise<T>((resolve, reject) => {
      this.#waiting.add(reject);
      void work.then(resolve, reject).then(() => this.#waiting.delete(reject));
      this.throwIfStopped();
    });
  }

  async pause(ms: number): Promise<void> {
    let timer: Timer | undefined;
    const over = new Promise<void>((resolve) => {
      timer = this.#timers.after(ms, resolve);
    });
    await this.race(over).finally(() => timer?.cancel());
  }
}
