/** What a cache must know to keep a shard's answer about a range. */
export interface Lasting {
  /** No row of the answer expires until this time. */
  readonly untilMs: number;
  /** The key of the row after the answer's `bound`, if there is a bound. */
  readonly following: Uint8Array | undefined;
}
