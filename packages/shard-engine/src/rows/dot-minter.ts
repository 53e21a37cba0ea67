import type { Random } from "@coterie/core";
import { type ActorId, type Dot, drawActor } from "@coterie/vector-clock";
import type { StoredRow } from "../row-format/row-codec.ts";

/**
 * Mints the dots of one actor. It also knows when a gap between its dots may be filled in a clock (`startOfGap`).
 *
 * Invariants:
 * 1. No counter is used twice, whatever happens to its write.
 * 2. `lastOwnCounter` returns a counter only if it is certain that this actor has minted no later dot for the key.
 */
export class DotMinter {
  readonly actor: ActorId;
  #last = 0;
  /** The first counter after the last failed commit. Gaps are not filled after dots below it. */
  #extendableFrom = 1;

  /** Draws a new actor. It must be durable before the first dot is used. */
  constructor(random: Random) {
    this.actor = drawActor(random);
  }

  /** The counter of the last dot. 0 before the first. */
  get last(): number {
    return this.#last;
  }

  next(): Dot {
    this.#last++;
    return { actor: this.actor, counter: this.#last };
  }

  /**
   * The counter from which the interval of this actor in the row may be extended. Undefined if the row's last dot is
   * from another start, or from before a failed commit.
   */
  lastOwnCounter({ ownDot }: StoredRow): number | undefined {
    if (ownDot === undefined || ownDot.actor !== this.actor) return undefined;
    return ownDot.counter >= this.#extendableFrom ? ownDot.counter : undefined;
  }

  /**
   * To be called after a failed commit. Its dots may be stored on other nodes, so intervals are no longer extended from
   * earlier dots. This applies to all rows, because nobody knows which ones were in the commit.
   */
  stopExtendingIntervals(): void {
    this.#extendableFrom = this.#last + 1;
  }
}
