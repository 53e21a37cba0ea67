import { create } from "@bufbuild/protobuf";
import { encodeUtf8, jsonLosses, pathToText } from "@coterie/core";
import { type Change, ChangeSchema } from "@coterie/wire";
import type { Scope } from "../buckets/readable-bucket.ts";
import { CoterieError } from "../coterie-error.ts";
import type { ValueCodec } from "../values/value-codec.ts";
import type { ReadParts } from "../writes/own-reads.ts";
import type { Next } from "../writes/write-steps.ts";

/** Takes down one change of the value at a path. */
type Recorder = (path: readonly string[], act: Change["act"]) => void;

/** What a bucket with a data type needs to reach the cluster. */
export interface TypedCalls {
  readonly parts: TypedParts;
}

export interface TypedParts extends Scope, ReadParts {
  readonly codec: ValueCodec<unknown>;
  readonly change: Next;
  /** Deletes what a read has seen. */
  readonly remove: Next;
}

/**
 * What a key is: made by `counter`, `set`, `register`, `flag`, `map` or `record`. `Changes` is what `update` hands to
 * its callback.
 */
export interface DataType<Value, Changes, Bucket = unknown> {
  /** Makes the value of the JSON that nodes return. Undefined if there is none. */
  readonly read: (json: unknown, path: readonly string[]) => Value;
  readonly changes: (path: readonly string[], record: Recorder) => Changes;
  /** Opens a bucket whose keys have this type. */
  readonly open: (calls: TypedCalls) => Bucket;
}

/** Records changes of a counter. */
export interface CounterChanges {
  /** Adds a whole number. Default 1. Increments at the same time all count. */
  increment(by?: number): void;
  decrement(by?: number): void;
  /** Begins at 0 again. Increments at the same time count. */
  clear(): void;
}

/** Records changes of a set. */
export interface SetChanges<T> {
  /** Adding wins: if somebody removes the element at the same time, it stays. */
  add(...elements: readonly T[]): void;
  remove(...elements: readonly T[]): void;
  /** Removes all elements. */
  clear(): void;
}

/** Records changes of a register. */
export interface RegisterChanges<T> {
  /** If two clients set it at the same time, the later one wins. */
  set(value: T): void;
  clear(): void;
}

/** Records changes of a flag. */
export interface FlagChanges {
  /** Enabling wins: if somebody disables the flag at the same time, it stays enabled. */
  enable(): void;
  disable(): void;
}

/** Records changes of a map with any names. */
export interface RecordChanges<Changes> {
  /** The field of this name. Its first change creates it. */
  at(name: string): Changes;
  /** Removes fields. What somebody changes in them at the same time stays. */
  remove(...names: readonly string[]): void;
  /** Removes all fields. */
  clear(): void;
}

/** The types of the fields of a map. */
export type Fields = Readonly<Record<string, DataType<unknown, unknown>>>;

export type MapValue<F extends Fields> = {
  readonly [Name in keyof F]: F[Name] extends DataType<infer Value, unknown> ? Value : never;
};

export type MapChanges<F extends Fields> = {
  readonly [Name in keyof F]: F[Name] extends DataType<unknown, infer Changes> ? Changes : never;
};

/** Records the changes that `work` makes. */
export function recordChanges<Changes>(
  type: DataType<unknown, Changes>,
  work: (changes: Changes) => void,
): Change[] {
  const recorded: Change[] = [];
  let isOver = false;
  const changes = type.changes([], (path, act) => {
    if (isOver) throw invalid("an update takes no changes after its function has returned");
    recorded.push(create(ChangeSchema, { path: [...path], act }));
  });
  const result: unknown = work(changes);
  isOver = true;
  if (result instanceof Promise) {
    result.catch(() => {});
    throw invalid(
      "the function of an update records changes and must not be async: wait before it",
    );
  }
  if (recorded.length === 0) throw invalid("the function of this update has made no change");
  return recorded;
}

/** How deep an item or the value of a register may be nested. Nodes take nothing deeper. */
const DEPTH_MAX = 100;

export function jsonOf(value: unknown): Uint8Array {
  let why: string;
  try {
    const [loss] = jsonLosses(value, DEPTH_MAX);
    if (loss === undefined) return encodeUtf8(JSON.stringify(value));
    why = `${pathToText(loss.path)} ${loss.what}`;
  } catch (error) {
    // The getters and the `toJSON` of a value may throw.
    why = String(error);
  }
  throw invalid(`cannot store this value: ${why}`);
}

export function unreadable(path: readonly string[], kind: string): CoterieError {
  const where = path.length === 0 ? "the key" : pathToText(path);
  return new CoterieError(
    "UNREADABLE",
    `${where} is no ${kind}: the bucket was used with another type`,
  );
}

function invalid(message: string): CoterieError {
  return new CoterieError("INVALID", message);
}
