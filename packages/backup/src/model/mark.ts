/** A state of the cluster that a backup can restore. */
export interface Mark {
  /** Where the log has this state. */
  readonly step: number;
  /** The state has every write that was acknowledged before this time, by the cluster's clock. */
  readonly firstMs: number;
  /** It has no write that began after this time. */
  readonly secondMs: number;
  /** Of the ring. */
  readonly epoch: number;
  /** The buckets that the mark does not vouch for. */
  readonly incompleteBuckets: readonly string[];
}

/** The time between two marks that follow each other, which the backup cannot restore. */
export interface Gap {
  readonly after: Mark;
  readonly before: Mark;
  readonly cause: "compared" | "files" | "apart";
}

/** A point in time that a user has named. */
export interface Moment {
  /** As it was typed. */
  readonly text: string;
  /** Milliseconds since the Unix epoch. */
  readonly ms: number;
  /** If the text names a whole second, minute or day, which begins at `ms`: its last millisecond. */
  readonly lastMs?: number;
}

/** What a moment is named for: a state to read, or one of the two ends of an undo's window. */
export type MomentRole = "at" | "from" | "to";

/** Whether a mark vouches for all buckets. */
export function isWhole({ incompleteBuckets }: Mark): boolean {
  return incompleteBuckets.length === 0;
}
