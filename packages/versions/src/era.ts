/** The number of a collection round of a partition. Later rounds have higher numbers, and 0 means none. */
export type RoundNumber = number;

/** How many rounds of one partition fit into one epoch of the ring: one each second for 136 years. */
export const ROUNDS_PER_EPOCH: number = 2 ** 32;

/**
 * How far the collection rounds of one partition have come at one node (docs/internals/deletes.md).
 *
 * Eras are not stored with versions. Instead, every message with versions carries the era that its sender had when it
 * read them. So the receiver can refuse versions that were read before a round which may have deleted them.
 */
export interface Era {
  /**
   * The last round whose sweep this node has answered. (A node that copies or discards the partition takes the number
   * over without a sweep.)
   */
  readonly swept: RoundNumber;
  /** The last *closed* round that this node knows of, whether or not that round has deleted anything. */
  readonly lastClosed: RoundNumber;
}

/** The era of a partition in which nothing was ever collected, and of versions whose era is not known. */
export const FIRST_ERA: Era = { swept: 0, lastClosed: 0 };

/** The era of versions that were merged from two replicas: the lower `swept`, and the higher closed round. */
export function commonEra(a: Era, b: Era): Era {
  if (a.swept === b.swept && a.lastClosed === b.lastClosed) return a;
  return {
    swept: Math.min(a.swept, b.swept),
    lastClosed: Math.max(a.lastClosed, b.lastClosed),
  };
}

/**
 * Whether versions that came with the era `theirs` are too old: their sender read them before it had answered the sweep
 * of the last closed round.
 */
export function predatesClosedRound(theirs: Era, ours: Era): boolean {
  // `theirs.lastClosed` is only a safeguard. A correct node never sends a `swept` below its own `lastClosed`.
  return theirs.swept < Math.max(ours.lastClosed, theirs.lastClosed);
}

/**
 * Whether a node with the era `ours` has missed the closed round `lastClosed`. A round closes only after every owner
 * has answered its sweep. So this node was not an owner then, or it runs on a lost or restored disk.
 */
export function hasMissedRound(ours: Era, lastClosed: RoundNumber): boolean {
  return ours.swept < lastClosed;
}
