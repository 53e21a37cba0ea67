import type { Timer, Timers } from "@coterie/core";
import { StoreFailure } from "../storage/store-failure.ts";

export interface PassLoopParts {
  readonly timers: Pick<Timers, "after">;
  readonly pass: () => Promise<void>;
  /** The pause before the next pass, in milliseconds. Undefined if none is due until `start` or `passNow` is called. */
  readonly pauseMs: () => number | undefined;
  /** Called when a pass has ended with a `StoreFailure`. It can tell an operator who waits for the work. */
  readonly onStoreFailure?: (failure: StoreFailure) => void;
}

/**
 * Makes one pass of background work after the other, with pauses between them.
 *
 * 1. Passes never overlap. A pause begins when a pass has ended.
 * 2. `passNow` asks for a pass without a pause. If one is running, the next follows it at once.
 * 3. After `stop`, no pass begins any more, whoever asks for one. A long pass looks at `isStopped`, and ends early.
 * 4. A `StoreFailure` ends only its pass, and the next one tries again. Either the ring has changed meanwhile, or the
 *    disk has failed, which `DiskWatch` reports.
 * 5. Any other error is a bug. It is not caught, so it ends the process.
 */
export class PassLoop {
  readonly #parts: PassLoopParts;
  /** Set during a pause. */
  #timer: Timer | undefined;
  #isPassing = false;
  /** Somebody has called `passNow` during the running pass. */
  #mustPassAgain = false;
  #isStopped = false;

  constructor(parts: PassLoopParts) {
    this.#parts = parts;
  }

  get isStopped(): boolean {
    return this.#isStopped;
  }

  /** Begins with a pause. Does nothing if the loop is on already. */
  start(): void {
    if (this.#isStopped || this.#isPassing || this.#timer !== undefined) return;
    const pauseMs = this.#parts.pauseMs();
    if (pauseMs === undefined) return;
    this.#timer = this.#parts.timers.after(pauseMs, () => this.passNow());
  }

  passNow(): void {
    if (this.#isStopped) return;
    if (this.#isPassing) this.#mustPassAgain = true;
    else void this.#pass();
  }

  stop(): void {
    this.#isStopped = true;
    this.#timer?.cancel();
  }

  async #pass(): Promise<void> {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#mustPassAgain = false;
    this.#isPassing = true;
    try {
      await this.#parts.pass();
    } catch (error) {
      if (!(error instanceof StoreFailure)) throw error;
      this.#parts.onStoreFailure?.(error);
    } finally {
      this.#isPassing = false;
      if (this.#mustPassAgain) this.passNow();
      else this.start();
    }
  }
}
