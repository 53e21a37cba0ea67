/** The facts behind an answer. */
export interface Receipt {
  /** The epoch of the ring that the request ran under. */
  readonly epoch: number;
  /** Ids of the nodes whose answers counted. */
  readonly acknowledged: readonly string[];
  /** How many of them are primaries of the key. */
  readonly primaries: number;
  /** The r or w that was reached. */
  readonly required: number;
  /** Whether R + W > N holds for primaries alone. */
  readonly intersects: boolean;
  /** The node that coordinated the request. */
  readonly coordinator: string;
  /** The regions whose quorum was met. `intersects` speaks of these only. Absent in a cluster without regions. */
  readonly regions?: readonly string[];
}

/** Everything that was read or written can stand for what its reader or writer has seen of the key. */
export interface Seen {
  /** Opaque. It goes back to the nodes with the next write of the same key. */
  readonly context: Uint8Array;
}

/**
 * What a write is based on. The write replaces exactly what `Seen` has seen. `"unseen"` replaces nothing: if the key
 * has a value, the write becomes its sibling.
 */
export type Basis = Seen | "unseen";

interface Answered extends Seen {
  readonly receipt: Receipt;
}

interface AnsweredRead extends Answered {
  /** Only with `ifBehind: "return"`: the read lacks something that its bookmark has seen. */
  readonly behind?: true;
}

interface LiveRead extends AnsweredRead {
  /** When the key's last value expires, in milliseconds since the Unix epoch. Absent: never. */
  readonly expiresAtMs?: number;
  /**
   * When each of the `siblings` expires, if there are several and any of them does. Undefined: never. A value that was
   * merged from them can change at these times.
   */
  readonly siblingsExpireAtMs?: readonly (number | undefined)[];
}

/** The key has one value. */
export interface ValueRead<T> extends LiveRead {
  readonly kind: "value";
  readonly value: T;
}

/** The key has no value, or it was deleted or has expired. */
export interface AbsentRead extends AnsweredRead {
  readonly kind: "absent";
}

/** The key has concurrent writes. There is no `value`, because the caller decides which one is right. */
export interface SiblingsRead<T> extends LiveRead {
  readonly kind: "siblings";
  /** Two or more, in no particular order. */
  readonly siblings: readonly T[];
}

/** The result of a read in a bucket that merges. */
export type SettledRead<T> = ValueRead<T> | AbsentRead;

/** The result of a read in a bucket that does not merge. */
export type Read<T> = SettledRead<T> | SiblingsRead<T>;

/** A write that is durable on as many nodes as requested. Its context covers the write and its basis. */
export interface Written extends Answered {
  readonly kind: "written";
  /** 32 hexadecimal digits. */
  readonly operationId: string;
  /**
   * What a write with your own `operationId` has changed. `unchanged`: an earlier call was carried out.
   * `superseded`: an earlier call was carried out, and its value has since been deleted or replaced, or has
   * expired. In `lww` buckets also: another write began later and has won already. Absent if the nodes cannot tell.
   */
  readonly effect?: "written" | "unchanged" | "superseded";
  /** The version that the write has made, if a `RawBucket` has written to a linearizable bucket. */
  readonly version?: number;
}
