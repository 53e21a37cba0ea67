import type { PutOptions, ReadOptions, WriteOptions } from "../call-options.ts";
import { CoterieError } from "../coterie-error.ts";
import type { Basis, Read, Seen, SiblingsRead, ValueRead, Written } from "../result.ts";
import type { Key } from "../values/key.ts";
import type { BucketWithCodec } from "./bucket-with-codec.ts";
import { BucketWithFeed } from "./bucket-with-feed.ts";
import type { RangeOptions, RangePage } from "./group-range.ts";
import type { ClearOptions, EntriesOptions, KeysOptions } from "./key-range.ts";
import { lastingBasis } from "./last-seen.ts";
import type { LiveKey } from "./live-keys.ts";
import { type DeleteManyOptions, getMany, type ManyOptions, putMany } from "./many.ts";
import { refuseTouch } from "./refuse-touch.ts";
import { type UpdateDecision, type UpdateOptions, Updates } from "./updates.ts";
import type { WatchOptions } from "./watch.ts";

/** One live key of a bucket without a merge. */
export type Entry<T> = (ValueRead<T> | SiblingsRead<T>) & LiveKey;

/** A write of `putMany`. */
export interface PutEntry<T> extends PutOptions {
  readonly key: Key;
  readonly value: T;
  readonly basis: Basis;
}

type SeenKey = Seen & { readonly key: Key; readonly keyBytes?: Key };

/**
 * A bucket whose conflicts the caller resolves. A read returns concurrent writes as siblings, which have no
 * `value`. Each write says what it has seen. All calls reject with a `CoterieError`.
 */
export class SiblingBucket<T> extends BucketWithFeed<Read<T>> {
  readonly #calls: BucketWithCodec<T>;
  readonly #updates: Updates<UpdateDecision>;

  static {
    refuseTouch(
      SiblingBucket,
      'was opened with siblings: keep such values in a bucket with { merge: "lww" }',
    );
  }

  /** Use `Store.bucket`. */
  constructor(calls: BucketWithCodec<T>, updates: Updates<UpdateDecision> = new Updates()) {
    super(calls, (read) => calls.decoded(read));
    this.#calls = calls;
    this.#updates = updates;
  }

  get name(): string {
    return this.#calls.name;
  }

  /**
   * The keys of one group, with the same calls. They lie at the same replicas and in order, so one request reads a
   * range of them. A group need not be created, and this call sends nothing.
   */
  group(name: Key): SiblingBucket<T> {
    return new SiblingBucket(this.#calls.inGroup(name), this.#updates);
  }

  /**
   * Reads a key. `kind` is `"value"`, with the `value`, `"absent"`, or `"siblings"`, with the concurrent writes. A put
   * that is based on this read replaces all of them.
   */
  async get(key: Key, options: ReadOptions = {}): Promise<Read<T>> {
    return this.#calls.get(this.#calls.ownKey(key), this.#calls.gate.take("get", options));
  }

  /** Replaces exactly what `basis` has seen. */
  async put(key: Key, value: T, basis: Basis, options: PutOptions = {}): Promise<Written> {
    const taken = this.#calls.gate.take("put", options);
    this.#calls.gate.checkBasis("put", basis, taken);
    const ownKey = this.#calls.ownKey(key);
    const ownBasis = lastingBasis(basis);
    return this.#calls.put(ownKey, await this.#calls.encode(ownKey, value, taken), ownBasis, taken);
  }

  /** Deletes what `seen` has seen. Other writes stay. */
  async delete(key: Key, seen: Seen, options: WriteOptions = {}): Promise<Written> {
    const taken = this.#calls.gate.take("delete", options);
    return this.#calls.delete(this.#calls.ownKey(key), lastingBasis(seen), taken);
  }

  /**
   * Reads a key and writes the result of `change`, based on that read. `undefined` deletes the key. There is no
   * compare-and-set: two concurrent updates leave two siblings for the next reader. `change` may run more than once,
   * but never again after a write that is in doubt.
   */
  async update(
    key: Key,
    change: (read: Read<T>) => T | undefined | Promise<T | undefined>,
    options: UpdateOptions = {},
  ): Promise<Written> {
    const calls = this.#calls;
    const taken = calls.gate.take("update", options);
    const ownKey = this.#calls.ownKey(key);
    return calls.trackOperation(ownKey, taken, () =>
      this.#updates.run(
        ownKey,
        taken,
        calls.timeLeft(taken),
        () => calls.decide(ownKey, taken, (read) => calls.codec.encodeChange(change(read))),
        (decision) => calls.carryOut(ownKey, decision, taken),
      ),
    );
  }

  /** Reads many keys, a limited number at the same time. The first failure is thrown. */
  async getMany<K extends Key>(
    keys: Iterable<K>,
    options: ReadOptions & ManyOptions = {},
  ): Promise<Map<K, Read<T>>> {
    const { concurrency, ...each } = this.#calls.gate.take("getMany", options);
    return getMany(keys, { concurrency }, (key) => this.get(key, each));
  }

  /**
   * Writes many entries, a limited number at the same time. If some fail, the others are still written. Then throws a
   * `ManyError`.
   */
  async putMany(
    entries: Iterable<PutEntry<T>> | AsyncIterable<PutEntry<T>>,
    options: ManyOptions & Pick<WriteOptions, "bookmark"> = {},
  ): Promise<Written[]> {
    const { concurrency, bookmark } = this.#calls.gate.take("putMany", options);
    return putMany(entries, { concurrency }, ({ key, value, basis, ...each }) =>
      this.put(key, value, basis, { ...each, bookmark: each.bookmark ?? bookmark }),
    );
  }

  /**
   * Deletes what each entry has seen of its key. Entries of a range fit. If some deletes fail, the others are still
   * done. Then throws a `ManyError`.
   */
  async deleteMany(
    entries: Iterable<SeenKey> | AsyncIterable<SeenKey>,
    options: DeleteManyOptions = {},
  ): Promise<Written[]> {
    const { concurrency, ...each } = this.#calls.gate.take("deleteMany", options);
    return putMany(entries, { concurrency }, ({ key, keyBytes = key, context }) => {
      if (context !== undefined) return this.delete(keyBytes, { context }, each);
      throw new CoterieError(
        "INVALID",
        "a bucket with siblings deletes what was read: pass { key, context } for each key",
      );
    });
  }

  /** Every live key once, in no particular order. Reads ahead only as fast as the caller takes the entries. */
  entries(options: EntriesOptions = {}): AsyncGenerator<Entry<T>, void, undefined> {
    return this.#calls.gate.list("entries", options, (taken) => this.#entries(taken));
  }

  /**
   * Yields what `get` returns now, and then each new state. It may skip states, but not the latest one. It goes on
   * while nodes fail, and ends with `signal`, `break` or `store.close()`.
   */
  watch(
    key: Key,
    options: ReadOptions & WatchOptions = {},
  ): AsyncGenerator<Read<T>, void, undefined> {
    return this.#calls.watch(key, options, (read) => read);
  }

  /** Like `watch`, for what `range` returns: yields the whole page whenever it has changed. */
  watchRange(
    options: RangeOptions & WatchOptions = {},
  ): AsyncGenerator<RangePage<Entry<T>>, void, undefined> {
    return this.#calls.watchRange(options, (read) => read as ValueRead<T> | SiblingsRead<T>);
  }

  /** Reads one page of a group's keys, in the order of their bytes. Only for the result of `group`. */
  range(options: RangeOptions = {}): Promise<RangePage<Entry<T>>> {
    return this.#calls.range(options, (read) => read as ValueRead<T> | SiblingsRead<T>);
  }

  async *#entries(options: EntriesOptions): AsyncGenerator<Entry<T>, void, undefined> {
    for await (const { read, ...names } of this.#calls.entries(options)) {
      if (read.kind !== "absent") yield { ...read, ...names };
    }
  }

  /**
   * Every live key once, without its values. The order stays the same, so the next page begins `after` the last key of
   * the one before. This costs about as much as `entries`: all partitions are searched, and each key is read with its
   * quorum.
   */
  keys(options: KeysOptions = {}): AsyncGenerator<LiveKey, void, undefined> {
    return this.#calls.gate.list("keys", options, (taken) => this.#calls.keys(taken));
  }

  /**
   * Deletes every live key and returns their number. The bucket stays, with its definition. Concurrent writes may stay.
   * After a failure, another call continues.
   */
  async clear(options: ClearOptions = {}): Promise<number> {
    return this.#calls.clear(this.#calls.gate.take("clear", options));
  }
}
