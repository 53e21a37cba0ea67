import { encodeUtf8, isWellFormed } from "@coterie/core";
import { CoterieError } from "../coterie-error.ts";
import type { ManyOptions } from "../map-concurrently.ts";
import type { KeyBounds } from "../messages/range-messages.ts";
import type { CallOptions, ReadOptions, WriteOptions } from "../options/call-options.ts";
import type { Key } from "../values/key.ts";
import type { ListOptions } from "../values/shown.ts";

/** Selects keys of a bucket or a group. `prefix`, `from` and `to` apply to the keys within each group. */
export interface KeyRange extends KeyBounds {
  /** Only keys that begin with this prefix. */
  readonly prefix?: Key | undefined;
  /** In a whole bucket: only the keys of the groups that begin with this. It may not be undefined or empty. */
  readonly groupPrefix?: Key;
}

/** Where a listing begins. */
export interface ListingStart {
  /** Continues after this key, in the direction of the read. The key need not exist. */
  readonly after?: Key | undefined;
  /** In a whole bucket: the group of the key `after`, if it has one. Without it, `after` is a key without a group. */
  readonly afterGroup?: Key | undefined;
}

type ScanReadOptions = Omit<ReadOptions, "bookmark" | "ifBehind">;

/** Options of `entries`. */
export interface EntriesOptions
  extends ScanReadOptions,
    ManyOptions,
    KeyRange,
    ListingStart,
    ListOptions {
  /** The highest key comes first. */
  readonly reverse?: boolean | undefined;
  /** The highest number of keys. Default: no limit. */
  readonly limit?: number | undefined;
}

/** Options of `keys`. */
export type KeysOptions = Omit<EntriesOptions, "onUnreadable">;

/** Options of `groups`. `after` is the name of a group. */
export interface GroupsOptions
  extends ScanReadOptions,
    Pick<EntriesOptions, "after" | "reverse" | "limit"> {
  /** Only the groups that begin with this. It may not be undefined or empty. */
  readonly prefix?: Key;
}

/** A group that has at least one key. */
export interface LiveGroup {
  /** Its name as text. Bytes that are not valid UTF-8 appear as U+FFFD. `groupBytes` is exact. */
  readonly group: string;
  readonly groupBytes: Uint8Array;
}

/** Options of `count` and `size`. */
export interface CountOptions extends ScanReadOptions, KeyRange {
  /** Called after each page, with the number of keys that are counted so far. */
  readonly onProgress?: ((keys: number) => void) | undefined;
}

/** The result of `size`. */
export interface KeysSize {
  readonly keys: number;
  /** Of the keys and their values, with all siblings. Replicas and what the store adds do not count. */
  readonly bytes: number;
}

/** Options of `clear`. */
export interface ClearOptions extends CallOptions, Pick<WriteOptions, "w">, ManyOptions, KeyRange {
  /** Called after each deleted key, with the number of keys that are deleted so far. */
  readonly onProgress?: ((deleted: number) => void) | undefined;
}

export function prefixBytes(prefix: Key): Uint8Array {
  if (typeof prefix !== "string" && !ArrayBuffer.isView(prefix)) {
    throw new CoterieError("INVALID", `a prefix is text or a Uint8Array, not ${typeof prefix}`);
  }
  if (typeof prefix === "string" && !isWellFormed(prefix)) {
    throw new CoterieError(
      "INVALID",
      "the prefix has half of a character (a lone surrogate): it would select other keys",
    );
  }
  return typeof prefix === "string" ? encodeUtf8(prefix) : prefix;
}
