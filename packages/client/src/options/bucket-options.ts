import type { EncodingName } from "../values/raw-value.ts";
import type { StandardSchema } from "../values/standard-schema.ts";
import type { CallDefaults, CallOptions } from "./call-options.ts";
import type { Indexes } from "./index-types.ts";

/**
 * Makes one value of two concurrent ones. It must be commutative, associative and idempotent. Otherwise clients that
 * merge in different orders get different values.
 */
export type MergeFunction<T> = (a: T, b: T) => T;

/**
 * How a bucket resolves concurrent writes. A function merges them in the client that reads. With `"lww"` the nodes keep
 * the last write, and the other one is lost.
 */
export type Merge<T> = MergeFunction<T> | "lww";

/** The definition of a new bucket. It applies if the bucket's first use creates it. Zero or absent: the default. */
export interface BucketDefinition {
  /** Replicas of each key. Default 3. */
  readonly n?: number;
  /** Answers that a read waits for. Default: a majority. */
  readonly r?: number;
  /** Durable copies that a write waits for. Default: a majority. */
  readonly w?: number;
  /** Time to live of values that are written without an expiry, in milliseconds. Default: for ever. */
  readonly ttlMs?: number;
  /** The region that has a linearizable bucket's replicas, or `"all"`. Two regions need it. More default to `"all"`. */
  readonly home?: string;
}

/**
 * What a bucket does with concurrent writes: it keeps all of them (`siblings`), it keeps the last one (`lww`), it
 * merges them by their data type (`types`), or it allows none (`linearizable`).
 */
export type BucketModeName = "siblings" | "lww" | "types" | "linearizable";

/** The definition of an existing bucket. */
export interface BucketInfo extends Required<Omit<BucketDefinition, "ttlMs" | "home">> {
  readonly name: string;
  readonly mode: BucketModeName;
  /** Time to live of values that are written without an expiry, in milliseconds. Undefined: for ever. */
  readonly ttlMs: number | undefined;
  /** Of a linearizable bucket in a cluster with regions. */
  readonly home?: string;
  /** Absent if it has none. */
  readonly indexes?: Indexes;
}

/** What `Store.alterBucket` changes. Absent settings stay as they are. */
export interface AlterBucketOptions extends Pick<CallOptions, "signal" | "timeoutMs"> {
  /** Answers that a read waits for, from 1 to N. */
  readonly r?: number;
  /** Durable copies that a write waits for, from 1 to N. */
  readonly w?: number;
  /** Time to live of later writes that name no expiry, in milliseconds. `null`: they stay for ever. */
  readonly ttlMs?: number | null;
  /** Nodes build them in the background: see `ready` of an index. */
  readonly addIndexes?: Indexes;
  /** Their names. They are dropped before others are added. */
  readonly dropIndexes?: readonly string[];
}

/** How the values of a bucket are checked and stored. */
export interface BucketOptions<T> {
  /** Any Standard Schema. It checks what is written and what is read, so it must accept its own output. */
  readonly schema?: StandardSchema<unknown, T>;
  /**
   * - `json` (default): any JSON value. Values that JSON would lose, such as a `Date` or a `Map`, are refused
   *   unless the schema restores them.
   * - `utf8`: text.
   * - `bytes`: a `Uint8Array`.
   */
  readonly encoding?: EncodingName;
  /** Options for all calls of this object, such as `{ strict: true }`. */
  readonly defaults?: CallDefaults | undefined;
  /** Short for `defaults: { regions }`. */
  readonly regions?: "local" | "each" | undefined;
  /** Applies when the bucket is created. Other settings are an error. Changed ones and another home are a warning. */
  readonly definition?: BucketDefinition;
}
