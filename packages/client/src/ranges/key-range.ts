import { compareBytes, compareTokens, encodeUtf8, isWellFormed, type Token } from "@coterie/core";
import { partitionOf } from "@coterie/hash-ring";
import { keyToken } from "@coterie/hash-ring/internal";
import { CoterieError } from "../coterie-error.ts";
import type { GroupBounds } from "../messages/range-messages.ts";
import type { CallOptions, ReadOptions, WriteOptions } from "../options/call-options.ts";
import { groupBytes, type Key, keyBytes } from "../values/key.ts";
import type { ListOptions } from "../values/shown.ts";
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
  /** In a whole bucket: the group of the key `after`, if it has one. */
  readonly afterGroup?: Key | undefined;
}

/** Options of `entries`. */
export interface EntriesOptions
  extends Omit<ReadOptions, "bookmark" | "ifBehind">,
    ManyOptions,
    KeyRange,
    GroupBounds,
    ListOptions {
  /** Only in a group: the highest key comes first. */
  readonly reverse?: boolean | undefined;
}

/** Options of `keys`. */
export interface KeysOptions extends Omit<EntriesOptions, "onUnreadable"> {
  /** The highest number of keys. Default: no limit. */
  readonly limit?: number | undefined;
}

/** Options of `clear`. */
export interface ClearOptions
  extends CallOptions,
    Pick<WriteOptions, "w">,
    ManyOptions,
    KeyRange,
    GroupBounds {
  /** Called after each deleted key, with the number of keys that are deleted so far. */
  readonly onProgress?: ((deleted: number) => void) | undefined;
}

/** What nodes list: a key that has no group, or a whole group. */
export interface Listed {
  readonly name: Uint8Array;
  readonly isGroup: boolean;
  readonly token: Token;
}

export function listedOf(bucket: string, name: Uint8Array, isGroup: boolean): Listed {
  return { name, isGroup, token: keyToken(bucket, name, isGroup ? name : undefined) };
}

/** The order in which a bucket is listed. */
export function compareListed(a: Listed, b: Listed): number {
  return (
    compareTokens(a.token, b.token) ||
    Number(a.isGroup) - Number(b.isGroup) ||
    compareBytes(a.name, b.name)
  );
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

/** Selects from the listing of a bucket. */
export class RangeOfKeys {
  readonly #prefix: Uint8Array;
  readonly #after: Uint8Array | undefined;
  /** That key, or its group. */
  readonly #start: Listed | undefined;

  constructor(bucket: string, { prefix = "", after, afterGroup }: KeyRange) {
    this.#prefix = prefixBytes(prefix);
    this.#after = after === undefined ? undefined : keyBytes(after);
    const group = afterGroup === undefined ? undefined : groupBytes(afterGroup);
    if (group !== undefined && after === undefined) {
      throw new CoterieError("INVALID", "afterGroup is the group of the key `after`: pass both");
    }
    this.#start = this.#after && listedOf(bucket, group ?? this.#after, group !== undefined);
  }

  /** The first partition that can have keys of the range. */
  firstPartition(partitions: number): number {
    return this.#start === undefined ? 0 : partitionOf(this.#start.token, partitions);
  }

  /** The keys of the range, and the groups that may have some. */
  async *among(listing: AsyncIterable<Listed>): AsyncGenerator<Listed, void, undefined> {
    for await (const listed of listing) {
      const order = this.#start === undefined ? 1 : compareListed(listed, this.#start);
      const hasPrefix = this.#prefix.every((byte, index) => listed.name[index] === byte);
      if (listed.isGroup ? order >= 0 : order > 0 && hasPrefix) yield listed;
    }
  }

  /** The key after which the range begins in this group. Undefined: at its first key. */
  afterIn(group: Listed): Uint8Array | undefined {
    return this.#start && compareListed(group, this.#start) === 0 ? this.#after : undefined;
  }
}
