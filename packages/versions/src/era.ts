/** The number of a collection round of a partition. Later rounds have higher numbers, and 0 means none. */
export type RoundNumber = number;

/**
 * How far the collection rounds of a partition have come at one node. A version has no era of its own. A message with
 * versions has the era in which they were read or minted. So versions that were read before a collection round are
 * never merged after it.
 */
export interface Era {
  /**
   * The last round whose sweep this node has answered. What it reads and mints from then on belongs to that round. A
   * node that copies or discards the partition takes over the number without answering.
   */
  readonly swept: RoundNumber;
  /**
   * The last closed round that this node knows of. Rows may have been collected in it, so the node refuses anything
   * older.
   */
  readonly collected: RoundNumber;
}

/** The era of a partition in which nothing was ever collected, and of versions whose era is not known. */
export const FIRST_ERA: Era = { swept: 0, collected: 0 };

/** The era of a set that was merged from two eras. It is as old as the older part, and knows the later closed round. */
export function commonEra(a: Era, b: Era): Era {
  if (a.swept === b.swept && a.collected === b.collected) return a;
  return {
    swept: Math.min(a.swept, b.swept),
    collected: Math.max(a.collected, b.collected),
  };
}

/**
 * Whether versions of the era `theirs` may bring back rows that were collected: they were read before a round that is
 * closed by now. `ours` or `theirs` may be the first to know of that round.
 */
export function predatesClosedRound(theirs: Era, ours: Era): boolean {
  return theirs.swept < Math.max(ours.collected, theirs.collected);
}

/**
 * Whether a node with the era `ours` has missed the round `lastClosed`. Every owner answers the sweep before a round is
 * closed. So the rows of such a node are an old copy, or it became an owner later and has none.
 */
export function hasMissedRound(ours: Era, lastClosed: RoundNumber): boolean {
  return ours.swept < lastClosed;
}
