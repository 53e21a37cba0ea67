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
  /** How many owners could not be read, if any. They may have known more buckets. Release 0.6.0 does not tell it. */
  readonly unreadNodes?: number | undefined;
  /** Its time does not lead to it alone, so messages must name its step. Only `Timeline` sets this. */
  readonly sharesTime?: true;
}

/** The time between two marks that follow each other, which the backup cannot restore. */
export interface Gap {
  readonly after: Mark;
  readonly before: Mark;
  /**
   * - `compared`: the follower has lost its cursor, and has read all rows.
   * - `files`: a part of the log is lost.
   * - `apart`: a long time has no mark, or the clocks were set forward.
   * - `blurred`: the two times of the mark before it are far apart, because the follower lagged.
   * - `setBack`: the clocks were set back.
   */
  readonly cause: "compared" | "files" | "apart" | "blurred" | "setBack";
}

/** What a user has named. */
export type Moment = NamedTime | NamedStep;

/** A mark by its place in the log, which no clock can change. */
interface NamedStep {
  readonly text: string;
  readonly step: number;
  readonly ms?: never;
}

export interface NamedTime {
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
