import { compareBytes, compareTokens, encodeUtf8, isWellFormed } from "@coterie/core";
import { keyToken, partitionOf } from "@coterie/hash-ring";
import type { CallOptions, ReadOptions } from "../call-options.ts";
import { CoterieError } from "../coterie-error.ts";
import type { GroupBounds } from "../requests/range-messages.ts";
import { type Key, keyBytes } from "../values/key.ts";
import type { ManyOptions } from "./many.ts";

/** Selects keys of a bucket. */
export interface KeyRange {
  /**
   * Only keys that begin with this prefix. Keys are spread by hash, so all partitions are searched anyway. But the
   * values of other keys are not read.
   */
  readonly prefix?: Key | undefined;
  /** Continues after this key, the last one of an earlier page. The key need not exist any more. */
  readonly after?: Key | undefined;
}

/** Options of `entries`. */
export interface EntriesOptions extends ReadOptions, ManyOptions, KeyRange, GroupBounds {
  /** Only in a group: the highest key comes first. */
  readonly reverse?: boolean | undefined;
}

/** Options of `keys`. */
export interface KeysOptions extends EntriesOptions {
  /** The highest number of keys. Default: no limit. */
  readonly limit?: number | undefined;
}

/** Options of `clear`. */
export interface ClearOptions extends CallOptions, ManyOptions, KeyRange, GroupBounds {
  /** Called after each deleted key, with the number of keys that are deleted so far. */
  readonly onProgress?: ((deleted: number) => void) | undefined;
}

/** The keys of a range, in the order in which a bucket is listed: by token, then by bytes. */
export class RangeOfKeys {
  readonly #bucket: string;
  readonly #prefix: Uint8Array;
  readonly #after: Uint8Array | undefined;

  constructor(bucket: string, { prefix = "", after }: KeyRange) {
    if (typeof prefix !== "string" && !ArrayBuffer.isView(prefix)) {
      throw new CoterieError("INVALID", `a prefix is text or a Uint8Array, not ${typeof prefix}`);
    }
    if (typeof prefix === "string" && !isWellFormed(prefix)) {
      throw new CoterieError(
        "INVALID",
        "the prefix has half of a character (a lone surrogate): it would select other keys",
      );
    }
    this.#bucket = bucket;
    this.#prefix = typeof prefix === "string" ? encodeUtf8(prefix) : prefix;
    this.#after = after === undefined ? undefined : keyBytes(after);
  }

  /** The first partition that can have keys of the range. */
  firstPartition(partitions: number): number {
    return this.#after === undefined
      ? 0
      : partitionOf(keyToken(this.#bucket, this.#after), partitions);
  }

  async *among(keys: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void, undefined> {
    let isAfter = this.#after === undefined;
    for await (const key of keys) {
      isAfter ||= this.#follows(key, this.#after!);
      if (isAfter && this.#prefix.every((byte, index) => key[index] === byte)) yield key;
    }
  }

  #follows(key: Uint8Array, before: Uint8Array): boolean {
    const tokens = compareTokens(keyToken(this.#bucket, key), keyToken(this.#bucket, before));
    return (tokens || compareBytes(key, before)) > 0;
  }
}
