/** What an actor knows of its own last write of a key. */
export interface LastOwnCounter {
  /**
   * The counter of the last dot that the actor minted for this key, if the row has held that dot ever since. Undefined
   * after a restart, a dropped row or a failed commit. It keeps the clock short, and is never sent to other nodes.
   */
  readonly lastOwnCounter?: number | undefined;
  /** @deprecated Use `lastOwnCounter`. */
  readonly ownedTo?: number | undefined;
}

/** Reads the counter, also from a program of release 0.1.0. */
export function lastOwnCounterOf({ lastOwnCounter, ownedTo }: LastOwnCounter): number | undefined {
  return lastOwnCounter ?? ownedTo;
}
