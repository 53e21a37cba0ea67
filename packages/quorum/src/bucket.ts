import type { Mode } from "@coterie/versions";

/** The settings of a bucket that its quorums and its conflicts depend on. */
export interface Bucket {
  readonly name: string;
  /** N: the number of replicas of each key. It stays the same when the ring has fewer owners. */
  readonly n: number;
  /** The default r of a read. */
  readonly r: number;
  /** The default w of a write. */
  readonly w: number;
  /** Strict reads with a lower r are refused. */
  readonly rMin: number;
  /** Strict writes with a lower w are refused. */
  readonly wMin: number;
  readonly mode: Mode;
  /** How long values live by default, in milliseconds. Undefined: for ever. */
  readonly ttlMs?: number;
  /** Tells this bucket from dropped ones of the same name. Undefined: 0. */
  readonly generation?: number;
  /** The lowest default r that the bucket ever had. Undefined if its settings were never changed. */
  readonly rLowest?: number;
  /** The same for w. A write of that time may still have so few copies. */
  readonly wLowest?: number;
}
