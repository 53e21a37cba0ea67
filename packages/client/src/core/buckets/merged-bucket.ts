import type { PutOptions, ReadOptions, TouchOptions, WriteOptions } from "../call-options.ts";
import type { Basis, Read, SettledRead, ValueRead, Written } from "../result.ts";
import { type FullKey, idOfKey, type Key } from "../values/key.ts";
import { WritesInDoubt } from "../writes-in-doubt.ts";
import type { Merge } from "./bucket-options.ts";
import type { BucketWithCodec } from "./bucket-with-codec.ts";
import { BucketWithFeed } from "./bucket-with-feed.ts";
import type { RangeOptions, RangePage } from "./group-range.ts";
import type { ClearOptions, EntriesOptions, KeysOptions } from "./key-range.ts";
import { LastSeen, lastingBasis } from "./last-seen.ts";
import type { LiveKey } from "./live-keys.ts";
import { type DeleteManyOptions, deleteMany, getMany, type ManyOptions, putMany } from "./many.ts";
import { type RunningFunctions, Turns } from "./turns.ts";
import { type UpdateDecision, type UpdateOptions, Updates } from "./updates.ts";
import type { WatchOptions } from "./watch.ts";

/** One live key of a bucket with a merge. */
export interface SettledEntry<T> extends ValueRead<T>, LiveKey {}

/** A write of `putMany`. */
export interface SettledPutEntry<T> extends PutOptions {
  readonly key: Key;
  readonly value: T;
  /** Default: see `put`. */
  readonly basis?: Basis;
}

export interface SettledPutOptions extends PutOptions {
  /**
   * What the write replaces. Default: what the key has when the call begins. This costs a read, unless the bucket is
   * `lww`.
   */
  readonly basis?: Basis | undefined;
}

export interface SettledDeleteOptions extends WriteOptions {
  /** What the delete replaces. Default: see `put`. */
  readonly basis?: Basis | undefined;
}

/**
 * A bucket that resolves its own conflicts, so a read returns one value or none. Siblings are merged when they are
 * read. The next write that is based on this read replaces them with the merged value. All calls reject with a
 * `CoterieError`.
 */
export class MergedBucket<T> extends BucketWithFeed<SettledRead<T>> {
  readonly #calls: BucketWithCodec<T>;
  readonly #merge: Merge<T>;
  readonly #running: RunningFunctions;
  readonly #lastSeen: LastSeen;
  readonly #turns: Turns;
  readonly #updates: Updates<UpdateDecision>;
  /** The bases of writes in doubt. A retry is the same write, so it must replace no more than the first attempt. */
  readonly #bases: WritesInDoubt<Basis>;

  /** Use `Store.bucket`. A group shares the memories of its bucket, `whole`. */
  constructor(
    calls: BucketWithCodec<T>,
    merge: Merge<T>,
    running: RunningFunctions,
    whole?: MergedBucket<T>,
  ) {
    super(calls, async (read) => this.#mergeSiblings(await calls.decoded(read)));
    this.#calls = calls;
    this.#merge = merge;
    this.#running = running;
    this.#lastSeen = whole ? whole.#lastSeen : new LastSeen();
    this.#turns = whole ? whole.#turns : new Turns(calls.timers, running);
    this.#updates = whole ? whole.#updates : new Updates();
    this.#bases = whole ? whole.#bases : new WritesInDoubt();
  }

  get name(): string {
    return this.#calls.name;
  }

  /**
   * The keys of one group, with the same calls. They lie at the same replicas and in order, so one request reads a
   * range of them. A group need not be created, and this call sends nothing.
   */
  group(name: Key): MergedBucket<T> {
    return new MergedBucket(this.#calls.inGroup(name), this.#merge, this.#running, this);
  }

  /**
   * Reads a key: `kind` is `"value"`, with the `value`, or `"absent"`. The value also has this client's own last write,
   * even if the nodes that have answered do not know it yet.
   */
  async get(key: Key, options: ReadOptions = {}): Promise<SettledRead<T>> {
    const taken = this.#calls.gate.take("get", options);
    const ownKey = this.#calls.ownKey(key);
    const read = this.#mergeSiblings(await this.#calls.get(ownKey, taken));
    this.#remember(ownKey, read);
    return read;
  }

  /** Replaces the value of the key. A concurrent write survives, and is merged with this one. */
  async put(key: Key, value: T, options: SettledPutOptions = {}, ...surplus: []): Promise<Written> {
    const taken = this.#calls.gate.take("put", options, surplus);
    const ownKey = this.#calls.ownKey(key);
    const left = this.#calls.timeLeft(taken);
    const raw = await this.#calls.encode(ownKey, value, taken);
    const basis = taken.basis ?? (await this.#basis(ownKey, taken));
    return this.#write(ownKey, basis, () => this.#calls.put(ownKey, raw, basis, left()));
  }

  /** Deletes the key. A concurrent write survives. */
  async delete(key: Key, options: SettledDeleteOptions = {}, ...surplus: []): Promise<Written> {
    const taken = this.#calls.gate.take("delete", options, surplus);
    const ownKey = this.#calls.ownKey(key);
    const left = this.#calls.timeLeft(taken);
    const basis = taken.basis ?? (await this.#basis(ownKey, taken));
    return this.#write(ownKey, basis, () => this.#calls.delete(ownKey, basis, left()));
  }

  /**
   * Lets a value expire later, and returns whether the key has one. Unlike a put, this never undoes a delete or another
   * put. A value that expires later already, or never, stays so. A touch that has failed can always be repeated. Only
   * for `lww` buckets.
   *
   * @example
   * if (!(await sessions.touch(id, { ttlMs: 30 * 60_000 }))) askToSignIn();
   */
  async touch(key: Key, options: TouchOptions = {}): Promise<boolean> {
    return this.#calls.touch(this.#calls.ownKey(key), this.#calls.gate.take("touch", options));
  }

  /**
   * Reads a key and writes the result of `change`. `change` gets `undefined` if the key is absent, and can return
   * `undefined` to delete it. Updates of one key through this object run one after the other. Concurrent updates
   * of others are merged. `change` may run more than once, but never again after a write that is in doubt. It cannot
   * update the same key itself.
   */
  async update(
    key: Key,
    change: (value: T | undefined) => T | undefined | Promise<T | undefined>,
    options: UpdateOptions = {},
  ): Promise<Written> {
    const taken = this.#calls.gate.take("update", options);
    const ownKey = this.#calls.ownKey(key);
    return this.#calls.trackOperation(ownKey, taken, () => this.#update(ownKey, change, taken));
  }

  #update(
    key: FullKey,
    change: (value: T | undefined) => T | undefined | Promise<T | undefined>,
    options: UpdateOptions,
  ): Promise<Written> {
    const name = idOfKey(key);
    const decide = (): Promise<UpdateDecision> =>
      this.#calls.decide(key, options, (found) => {
        const read = this.#mergeSiblings(found);
        this.#remember(key, read);
        const before = read.kind === "value" ? read.value : undefined;
        return this.#turns.run(name, () => this.#calls.codec.encodeChange(change(before)));
      });
    return this.#turns.take(
      name,
      () =>
        this.#updates.run(key, options, this.#calls.timeLeft(options), decide, (decision) =>
          this.#write(key, decision.basis, () => this.#calls.carryOut(key, decision, options)),
        ),
      { signal: options.signal },
    );
  }

  /** Reads many keys, a limited number at the same time. The first failure is thrown. */
  async getMany<K extends Key>(
    keys: Iterable<K>,
    options: ReadOptions & ManyOptions = {},
  ): Promise<Map<K, SettledRead<T>>> {
    const { concurrency, ...each } = this.#calls.gate.take("getMany", options);
    return getMany(keys, { concurrency }, (key) => this.get(key, each));
  }

  /**
   * Writes many entries, a limited number at the same time. If some fail, the others are still written. Then throws a
   * `ManyError`.
   */
  async putMany(
    entries: Iterable<SettledPutEntry<T>> | AsyncIterable<SettledPutEntry<T>>,
    options: ManyOptions & Pick<WriteOptions, "bookmark"> = {},
  ): Promise<Written[]> {
    const { concurrency, bookmark } = this.#calls.gate.take("putMany", options);
    return putMany(entries, { concurrency }, ({ key, value, ...each }) =>
      this.put(key, value, { ...each, bookmark: each.bookmark ?? bookmark }),
    );
  }

  /** Deletes many keys, each on its own. If some fail, the others are still deleted. Then throws a `ManyError`. */
  async deleteMany(
    keys: Iterable<Key> | AsyncIterable<Key>,
    options: DeleteManyOptions = {},
  ): Promise<Written[]> {
    const { concurrency, ...each } = this.#calls.gate.take("deleteMany", options);
    return deleteMany(keys, { concurrency }, (key) => this.delete(key, each));
  }

  /** Every live key once, in no particular order. Reads ahead only as fast as the caller takes the entries. */
  entries(options: EntriesOptions = {}): AsyncGenerator<SettledEntry<T>, void, undefined> {
    return this.#calls.gate.list("entries", options, (taken) => this.#entries(taken));
  }

  /**
   * Yields what `get` returns now, and then each new state. It may skip states, but not the latest one. It goes on
   * while nodes fail, and ends with `signal`, `break` or `store.close()`.
   */
  watch(
    key: Key,
    options: ReadOptions & WatchOptions = {},
  ): AsyncGenerator<SettledRead<T>, void, undefined> {
    return this.#calls.watch(key, options, (found, ownKey) => {
      const read = this.#mergeSiblings(found);
      this.#remember(ownKey, read);
      return read;
    });
  }

  /** Like `watch`, for what `range` returns: yields the whole page whenever it has changed. */
  watchRange(
    options: RangeOptions & WatchOptions = {},
  ): AsyncGenerator<RangePage<SettledEntry<T>>, void, undefined> {
    return this.#calls.watchRange(options, (read) => this.#mergeSiblings(read) as ValueRead<T>);
  }

  /** Reads one page of a group's keys, in the order of their bytes. Only for the result of `group`. */
  range(options: RangeOptions = {}): Promise<RangePage<SettledEntry<T>>> {
    return this.#calls.range(options, (read) => this.#mergeSiblings(read) as ValueRead<T>);
  }

  async *#entries(options: EntriesOptions): AsyncGenerator<SettledEntry<T>, void, undefined> {
    for await (const { read, ...names } of this.#calls.entries(options)) {
      const settled = this.#mergeSiblings(read);
      if (settled.kind === "value") yield { ...settled, ...names };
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

  #mergeSiblings(read: Read<T>): SettledRead<T> {
    if (read.kind !== "siblings") return read;
    const { siblings, ...rest } = read;
    // For an `lww` key, the nodes keep only one version.
    const merge = this.#merge === "lww" ? (a: T) => a : this.#merge;
    return { value: siblings.reduce((a, b) => merge(a, b)), ...rest, kind: "value" };
  }

  async #write(key: FullKey, basis: Basis, write: () => Promise<Written>): Promise<Written> {
    try {
      const written = await write();
      this.#bases.forget(key, written.operationId);
      this.#remember(key, written);
      return written;
    } catch (error) {
      this.#bases.keep(key, error, () => lastingBasis(basis));
      throw error;
    }
  }

  /** In `lww` the stamp decides. The last stamp that this client has seen lets its next write win. */
  async #basis(key: FullKey, options: WriteOptions): Promise<Basis> {
    const first = this.#bases.get(key, options.operationId);
    if (first !== undefined) return first;
    if (this.#merge === "lww") return this.#lastSeen.of(key) ?? "unseen";
    const { signal, timeoutMs, mode, level, regions, bookmark } = options;
    return this.#calls.trackOperation(key, options, () =>
      this.#calls.get(key, { signal, timeoutMs, mode, level, regions, bookmark }),
    );
  }

  #remember(key: FullKey, { context }: { readonly context: Uint8Array }): void {
    if (this.#merge === "lww") this.#lastSeen.keep(key, context);
  }
}
