/** What an actor knows of its own last write of a key. */
export interface LastOwnCounter {
  /**
   * The counter of the last dot that the actor minted for this key, if the row has held that dot ever since. Undefined
   * after a restart, a dropped row or a failed commit. It keeps the clock short, and is never sent to other nodes.
   */
  readonly lastOwnCounter?: number | undefined;
}
