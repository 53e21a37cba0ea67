/** What an owner says about itself. */
export interface EraKnowledge {
  /** The owner knows now which collection rounds were closed. */
  readonly knowsEras: boolean;
  /** The owner's directory has the mark that it once knew them. A new or wiped directory has no mark. */
  readonly hasEverKnownEras: boolean;
}

/** What this node knows after it has asked the other owners which rounds were closed. */
export interface EraAnswers {
  /** Whether this node's own directory has the mark. */
  readonly hasEverKnownEras: boolean;
  readonly heard: readonly EraKnowledge[];
  /** The number of other owners. */
  readonly others: number;
  /** The largest wMin of all buckets. Fewer disks than this are lost or restored at a time, this node's included. */
  readonly wMin: number;
}

/**
 * How many more owners must answer before this node can trust its eras. 0 if it can. One condition is enough:
 * - wMin − 1 other owners know the closed rounds now.
 * - wMin data directories, counting this node's, have the mark. This is for a start of the whole cluster, when no node
 *   knows the rounds yet. Fewer than wMin disks are lost at a time, so one of these directories is intact. It has
 *   missed no round, because a round needs every owner.
 * - All other owners have answered, so nobody knows more, and one directory has the mark. After a lost majority, it may
 *   be the only one.
 */
export function countOwnersToHear({ hasEverKnownEras, heard, others, wMin }: EraAnswers): number {
  const knowing = heard.filter(({ knowsEras }) => knowsEras).length;
  const marked = heard.filter((owner) => owner.hasEverKnownEras).length;
  if (heard.length === others && (hasEverKnownEras || marked > 0)) return 0;
  const missingKnowing = Math.min(wMin - 1, others) - knowing;
  const missingMarked = Math.min(hasEverKnownEras ? wMin - 1 : wMin, others) - marked;
  return Math.max(0, Math.min(missingKnowing, missingMarked));
}
