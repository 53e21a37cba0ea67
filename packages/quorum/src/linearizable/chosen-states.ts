import type { LinearizableState } from "./linearizable-state.ts";
import type { ChosenProposal } from "./round.ts";

/** What a coordinator remembers of a key after its proposal was chosen. */
export interface ChosenState extends ChosenProposal {
  readonly state: LinearizableState;
  /** Approximate size in memory. */
  readonly bytes: number;
}

/** What stays when the memory is full. Many states go at once, because a `Map` is slow to find its oldest key. */
const KEPT_SHARE = 0.99;

/**
 * The states that this coordinator has brought to be chosen, up to a number of bytes. What was used last stays. A state
 * may have been replaced by another coordinator since. The next proposal finds that out.
 */
export class ChosenStates {
  readonly #bytesMax: number;
  readonly #states = new Map<string, ChosenState>();
  #bytes = 0;

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /** Takes the state out. Whoever proposes the next one puts that back when it is chosen. */
  take(key: string): ChosenState | undefined {
    const chosen = this.#states.get(key);
    if (chosen !== undefined) {
      this.#states.delete(key);
      this.#bytes -= chosen.bytes;
    }
    return chosen;
  }

  put(key: string, chosen: ChosenState): void {
    this.take(key);
    if (chosen.bytes > this.#bytesMax) return;
    this.#states.set(key, chosen);
    this.#bytes += chosen.bytes;
    if (this.#bytes <= this.#bytesMax) return;
    for (const oldest of this.#states.keys()) {
      if (this.#bytes <= KEPT_SHARE * this.#bytesMax || oldest === key) return;
      this.take(oldest);
    }
  }
}
