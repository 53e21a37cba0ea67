import type { Dot, SiblingSet } from "@coterie/vector-clock";
import type { HlcTimestamp } from "./hlc-timestamp.ts";

/** How clients read a value that they have written. The store does not look into it. */
export type ValueEncoding = "bytes" | "utf8" | "json";

/**
 * The encoding of a version. `entry`: the version is a part of a value of a data type, and the store makes one value of
 * all of them (`@coterie/data-types`).
 */
export type Encoding = ValueEncoding | "entry";

/**
 * What happens to concurrent writes: all are kept as siblings, the last one wins, or values of data types merge. Fixed
 * for a bucket.
 */
export type Mode = "siblings" | "lww" | "types";

/** What a client writes: a value, or a tombstone. Each record of a write has these fields, from request to version. */
export interface WriteContent {
  /** Whether the write deletes the key. Then `value` is empty. */
  readonly tombstone: boolean;
  readonly encoding: Encoding;
  /** From this time on the value counts as a tombstone, in milliseconds since the Unix epoch. Undefined: never. */
  readonly expiresAtMs: number | undefined;
  /** May be a view of a larger buffer that never changes. */
  readonly value: Uint8Array;
}

/** One write of a key. Immutable. */
export interface Version extends WriteContent {
  readonly dot: Dot;
  readonly timestamp: HlcTimestamp;
  /** 32 lower-case hexadecimal digits, drawn by the client. A retry has the same id. */
  readonly operationId: string;
  /**
   * Versions of the same operation with higher dots, ascending. They arise when a retry was minted by a node that did
   * not know the first attempt. Absent if there are none. A twin has no twins. See `collapseTwins`.
   */
  readonly twins?: readonly Version[];
  /** The request said that an earlier attempt may have been carried out. So there may be a twin at any node. */
  readonly repeated?: true;
  /**
   * Ids of operations that the writer had seen, and that may arrive again under other dots. A version of such an
   * operation is already replaced, whether the context covers its dot or not. See `dropFollowed`.
   */
  readonly follows?: readonly string[];
  /**
   * When it was written, in milliseconds since the Unix epoch. Only present if the timestamp does not tell this,
   * because it had to be above one from the future (docs/decisions/0023). See `timeOfWrite`.
   */
  readonly writtenAtMs?: number;
  /** Only in `lww`: this version extends the life of the write with that dot. See `touch`. */
  readonly touchOf?: Dot;
}

export type Writable<T> = { -readonly [Field in keyof T]: T[Field] };

/** Minted and decoded versions come from this one literal, so that V8 sees one shape (docs/decisions/0024). */
export function newVersion(
  dot: Dot,
  timestamp: HlcTimestamp,
  operationId: string,
  { tombstone, encoding, expiresAtMs, value }: WriteContent,
): Writable<Version> {
  return { dot, timestamp, operationId, tombstone, encoding, expiresAtMs, value };
}

/** Everything that a replica stores for a key: its siblings, ascending by dot, one for each operation. */
export type VersionSet = SiblingSet<Version>;

/** When a version was written, by the clock of its coordinator. In milliseconds since the Unix epoch. */
export function timeOfWrite({ writtenAtMs, timestamp }: Version): number {
  return writtenAtMs ?? timestamp.wallMs;
}

/** The dot that the put or delete of this version was given. */
export function dotOfWrite({ touchOf, dot }: { dot: Dot; touchOf?: Dot | undefined }): Dot {
  return touchOf ?? dot;
}

/** Whether a reader sees a value at `nowMs`: it is neither deleted nor expired. */
export function isLive(
  version: Pick<Version, "tombstone" | "expiresAtMs">,
  nowMs: number,
): boolean {
  return !version.tombstone && (version.expiresAtMs === undefined || nowMs < version.expiresAtMs);
}

/** The siblings that a reader sees at `nowMs`, without tombstones and expired versions. */
export function live(set: VersionSet, nowMs: number): readonly Version[] {
  return set.siblings.filter((version) => isLive(version, nowMs));
}
