import type { PutOptions, ReadOptions, WriteOptions } from "../call-options.ts";
import type { Basis, Read, Seen, SiblingsRead, ValueRead, Written } from "../result.ts";
import type { Key } from "../values/key.ts";
import type { BucketWithCodec } from "./bucket-with-codec.ts";
import type { ClearOptions, EntriesOptions, KeysOptions } from "./key-range.ts";
import { lastingBasis } from "./last-seen.ts";
import type { LiveKey } from "./live-keys.ts";
import { getMany, type ManyOptions, putMany } from "./many.ts";
import { asFirst, type UpdateOptions, Updates } from "./updates.ts";

/** One live key of a bucket without a merge. */
export type Entry<T> = (ValueRead<T> | SiblingsRead<T>) & {
  readonly key: string;
  /** The exact key, also if it is not text. */
  readonly keyBytes: Uint8Array;
};

/** A write of `putMany`. */
export interface PutEntry<T> extends PutOptions {
  readonly key: Key;
  readonly value: T;
  readonly basis: Basis;
}

/**
 * A bucket whose conflicts the caller resolves. A read returns concurrent writes as siblings, which have no
 * `value`. Each write says what it has seen. All calls reject with a `CoterieError`.
 */
export class SiblingBucket<T> {
  readonly #calls: BucketWithCodec<T>;
  readonly #updates = new Updates<{ readonly basis: Basis; readonly value: T | undefined }>();

  /** Use `Store.bucket`. */
  constructor(calls: BucketWithCodec<T>) {
    this.#calls = calls;
  }

  get name(): string {
    return this.#calls.name;
  }

  /**
   * Reads a key. `kind` is `"value"`, with the `value`, `"absent"`, or `"siblings"`, with the concurrent writes. A put
   * that is based on this read replaces all of them.
   */
  get(key: Key, options: ReadOptions = {}): Promise<Read<T>> {
    return this.#calls.get(key, options);
  }

  /** Replaces exactly what `basis` has seen. */
  put(key: Key, value: T, basis: Basis, options: PutOptions = {}): Promise<Written> {
    return this.#calls.put(key, value, basis, options);
  }

  /** Deletes what `seen` has seen. Other writes stay. */
  delete(key: Key, seen: Seen, options: WriteOptions = {}): Promise<Written> {
    return this.#calls.delete(key, seen, options);
  }

  /**
   * Reads a key and writes the result of `change`, based on that read. `undefined` deletes the key. There is no
   * compare-and-set: two concurrent updates leave two siblings for the next reader. `change` may run more than once,
   * but never again after a write that is in doubt.
   */
  update(
    key: Key,
    change: (read: Read<T>) => T | undefined | Promise<T | undefined>,
    options: UpdateOptions = {},
  ): Promise<Written> {
    const decide = async () => {
      const read = await this.#calls.get(key, options);
      return { value: await change(read), basis: lastingBasis(read) };
    };
    return this.#calls.trackOperation(options, () =>
      this.#updates.run(key, options, this.#calls.timeLeft(options), decide, ({ basis, value }) =>
        value === undefined
          ? this.#calls.delete(key, basis, asFirst(options))
          : this.#calls.put(key, value, basis, asFirst(options)),
      ),
    );
  }

  /** Reads many keys, a limited number at the same time. The first failure is thrown. */
  getMany<K extends Key>(
    keys: Iterable<K>,
    options: ReadOptions & ManyOptions = {},
  ): Promise<Map<K, Read<T>>> {
    return getMany(keys, options, (key) => this.#calls.get(key, options));
  }

  /**
   * Writes many entries, a limited number at the same time. If some fail, the others are still written. Then throws a
   * `ManyError`.
   */
  putMany(
    entries: Iterable<PutEntry<T>> | AsyncIterable<PutEntry<T>>,
    options: ManyOptions = {},
  ): Promise<Written[]> {
    return putMany(entries, options, ({ key, value, basis, ...each }) =>
      this.#calls.put(key, value, basis, each),
    );
  }

  /** Every live key once, in no particular order. Reads ahead only as fast as the caller takes the entries. */
  async *entries(options: EntriesOptions = {}): AsyncGenerator<Entry<T>, void, undefined> {
    for await (const { key, keyBytes, read } of this.#calls.entries(options)) {
      if (read.kind !== "absent") yield { ...read, key, keyBytes };
    }
  }

  /**
   * Every live key once, without its values. The order stays the same, so the next page begins `after` the last key of
   * the one before. This costs about as much as `entries`: all partitions are searched, and each key is read with its
   * quorum.
   */
  keys(options: KeysOptions = {}): AsyncGenerator<LiveKey, void, undefined> {
    return this.#calls.keys(options);
  }

  /**
   * Deletes every live key and returns their number. The bucket stays, with its definition. Concurrent writes may stay.
   * After a failure, another call continues.
   */
  clear(options: ClearOptions = {}): Promise<number> {
    return this.#calls.clear(options);
  }
}
