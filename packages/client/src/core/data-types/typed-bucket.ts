import type { BucketWithCodec } from "../buckets/bucket-with-codec.ts";
import { BucketWithFeed } from "../buckets/bucket-with-feed.ts";
import type { RangeOptions, RangePage } from "../buckets/group-range.ts";
import type { ClearOptions, EntriesOptions, KeysOptions } from "../buckets/key-range.ts";
import type { LiveKey } from "../buckets/live-keys.ts";
import { type DeleteManyOptions, deleteMany, getMany, type ManyOptions } from "../buckets/many.ts";
import { refuseTouch } from "../buckets/refuse-touch.ts";
import type { WatchOptions } from "../buckets/watch.ts";
import type { ReadOptions } from "../call-options.ts";
import { CoterieError } from "../coterie-error.ts";
import type { Read, Receipt, Seen, Written } from "../result.ts";
import type { Key } from "../values/key.ts";
import {
  type CounterChanges,
  type DataType,
  type Fields,
  type FlagChanges,
  type MapChanges,
  type MapValue,
  type RegisterChanges,
  recordChanges,
  type SetChanges,
  type TypedCalls,
} from "./data-type.ts";
import { clearAll } from "./delete-typed-key.ts";
import type { ChangeOptions, TypedUpdateOptions, TypeUpdates } from "./type-updates.ts";

/** The result of a read in a bucket with a data type. */
export interface TypedRead<Value> extends Seen {
  /** `absent`: nothing stands there. Then `value` is an empty set or map, `false` or `undefined`. */
  readonly kind: "value" | "absent";
  readonly value: Value;
  readonly receipt: Receipt;
  /** Only with `ifBehind: "return"`: the read lacks something that its bookmark has seen. */
  readonly behind?: true;
}

/** The result of a write that also tells the value of its key. */
export interface TypedWritten<Value> extends Written {
  /**
   * The value after the write, at the replica that made it. It may lack what other replicas have taken. Reading this
   * property throws a `CoterieError` if the user may not read the bucket, or if the node has release 0.2.0.
   */
  readonly value: Value;
}

const NO_VALUE =
  "the write was done, but the node has not told the value: that needs the permission to read the bucket, and nodes of release 0.3.0";

type AddOptions = Omit<TypedUpdateOptions, "seen">;

/** One live key of a bucket with a data type. */
export interface TypedEntry<Value> extends TypedRead<Value>, LiveKey {}

/** A bucket whose values merge by themselves, because it knows their type. All calls reject with a `CoterieError`. */
export class TypedBucket<Value, Changes> extends BucketWithFeed<TypedRead<Value>> {
  readonly #calls: BucketWithCodec<unknown>;
  readonly #updates: TypeUpdates;
  readonly #type: DataType<Value, Changes>;

  static {
    refuseTouch(TypedBucket, "has data types: add an entry again to renew it");
  }

  /** Use `Store.bucket`. */
  constructor({ calls, updates }: TypedCalls, type: DataType<Value, Changes>) {
    super(calls, async (read) => this.#typed(await calls.decoded(read)));
    this.#calls = calls;
    this.#updates = updates;
    this.#type = type;
  }

  get name(): string {
    return this.#calls.name;
  }

  /**
   * The keys of one group, with the same calls. They lie at the same replicas and in order, so one request reads a
   * range of them. A group need not be created, and this call sends nothing.
   */
  group(name: Key): this {
    return this.#type.open({ calls: this.#calls.inGroup(name), updates: this.#updates }) as this;
  }

  async get(key: Key, options: ReadOptions = {}): Promise<TypedRead<Value>> {
    const taken = this.#calls.gate.take("get", options);
    const ownKey = this.#calls.ownKey(key);
    const read = await this.#calls.get(ownKey, taken);
    this.#updates.remember(ownKey, read);
    return this.#typed(read);
  }

  /**
   * Changes a key. `change` records what to change, and reads nothing. The changes become visible together, and merge
   * with those that others make at the same time. Only removals need to know what is there, so they cost a read.
   */
  async update(
    key: Key,
    change: (value: Changes) => void,
    options: TypedUpdateOptions = {},
    ...surplus: []
  ): Promise<Written> {
    const taken = this.#calls.gate.take("update", options, surplus);
    return this.#updates.send(
      this.#calls.ownKey(key),
      () => recordChanges(this.#type, change),
      taken,
    );
  }

  /** Like `update`, and also returns the value of the whole key. That takes no further request. */
  async updateAndGet(
    key: Key,
    change: (value: Changes) => void,
    options: TypedUpdateOptions = {},
    ...surplus: []
  ): Promise<TypedWritten<Value>> {
    const taken = this.#calls.gate.take("update", options, surplus);
    const record = () => recordChanges(this.#type, change);
    const { json, ...written } = await this.#updates.send(
      this.#calls.ownKey(key),
      record,
      taken,
      true,
    );
    try {
      if (json === undefined) throw new CoterieError("UNREADABLE", NO_VALUE);
      return { value: this.#type.read(json === "" ? undefined : JSON.parse(json), []), ...written };
    } catch (error) {
      // The write was done, so the call must not fail. And a made-up value would let everything pass a rate limit.
      const get = (): never => {
        throw error;
      };
      return Object.defineProperty(written, "value", { get }) as TypedWritten<Value>;
    }
  }

  /** Deletes the key. What is added at the same time stays. */
  async delete(key: Key, options: ChangeOptions = {}, ...surplus: []): Promise<Written> {
    return this.#updates.send(
      this.#calls.ownKey(key),
      clearAll,
      this.#calls.gate.take("delete", options, surplus),
    );
  }

  /** Reads many keys, a limited number at the same time. The first failure is thrown. */
  async getMany<K extends Key>(
    keys: Iterable<K>,
    options: ReadOptions & ManyOptions = {},
  ): Promise<Map<K, TypedRead<Value>>> {
    const { concurrency, ...each } = this.#calls.gate.take("getMany", options);
    return getMany(keys, { concurrency }, (key) => this.get(key, each));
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
  entries(options: EntriesOptions = {}): AsyncGenerator<TypedEntry<Value>, void, undefined> {
    return this.#calls.gate.list("entries", options, (taken) => this.#entries(taken));
  }

  /**
   * Yields what `get` returns now, and then each new state. It may skip states, but not the latest one. It goes on
   * while nodes fail, and ends with `signal`, `break` or `store.close()`.
   */
  watch(
    key: Key,
    options: ReadOptions & WatchOptions = {},
  ): AsyncGenerator<TypedRead<Value>, void, undefined> {
    return this.#calls.watch(key, options, (read, ownKey) => {
      this.#updates.remember(ownKey, read);
      return this.#typed(read);
    });
  }

  /** Like `watch`, for what `range` returns: yields the whole page whenever it has changed. */
  watchRange(
    options: RangeOptions & WatchOptions = {},
  ): AsyncGenerator<RangePage<TypedEntry<Value>>, void, undefined> {
    return this.#calls.watchRange(options, (read) => this.#typed(read));
  }

  /** Reads one page of a group's keys, in the order of their bytes. Only for the result of `group`. */
  range(options: RangeOptions = {}): Promise<RangePage<TypedEntry<Value>>> {
    return this.#calls.range(options, (read) => this.#typed(read));
  }

  async *#entries(options: EntriesOptions): AsyncGenerator<TypedEntry<Value>, void, undefined> {
    for await (const { read, ...names } of this.#calls.entries(options)) {
      const typed = this.#typed(read);
      if (typed.kind === "value") yield { ...typed, ...names };
    }
  }

  /** Every live key once, without its value, in an order that stays the same. */
  keys(options: KeysOptions = {}): AsyncGenerator<LiveKey, void, undefined> {
    return this.#calls.gate.list("keys", options, (taken) => this.#calls.keys(taken));
  }

  /** Deletes every live key and returns their number. The bucket stays. After a failure, another call continues. */
  async clear(options: ClearOptions = {}): Promise<number> {
    return this.#calls.clear(this.#calls.gate.take("clear", options));
  }

  #typed(read: Read<unknown>): TypedRead<Value> {
    const { context, receipt } = read;
    // Nodes make one value of all that stands there.
    const json = read.kind === "value" ? read.value : undefined;
    const kind = read.kind === "value" ? "value" : "absent";
    const typed: TypedRead<Value> = { kind, value: this.#type.read(json, []), context, receipt };
    return read.behind ? { behind: true, ...typed } : typed;
  }
}

/** A bucket of counters. */
export class CounterBucket extends TypedBucket<number, CounterChanges> {
  /**
   * Adds a whole number, and returns the new value. If others do so at the same time, all count. Throws `IN_DOUBT` if
   * the node that took the call dies, or cannot confirm it in time.
   */
  increment(
    key: Key,
    by = 1,
    options: AddOptions = {},
    ...surplus: []
  ): Promise<TypedWritten<number>> {
    return this.updateAndGet(key, (value) => value.increment(by), options, ...surplus);
  }
}

/** A bucket of sets. */
export class SetBucket<T> extends TypedBucket<readonly T[], SetChanges<T>> {
  /** Adds an element. If somebody removes it at the same time, it stays. */
  add(key: Key, element: T, options: AddOptions = {}, ...surplus: []): Promise<Written> {
    return this.update(key, (elements) => elements.add(element), options, ...surplus);
  }

  /** Removes an element. If somebody adds it at the same time, it stays. */
  remove(key: Key, element: T, options: ChangeOptions = {}, ...surplus: []): Promise<Written> {
    return this.update(key, (elements) => elements.remove(element), options, ...surplus);
  }
}

/** A bucket of registers. */
export class RegisterBucket<T> extends TypedBucket<T | undefined, RegisterChanges<T>> {
  /** Sets the value. If others do so at the same time, the last write wins. */
  set(key: Key, value: T, options: AddOptions = {}, ...surplus: []): Promise<Written> {
    return this.update(key, (register) => register.set(value), options, ...surplus);
  }
}

/** A bucket of flags. */
export class FlagBucket extends TypedBucket<boolean, FlagChanges> {
  /** Enables the flag. If somebody disables it at the same time, it stays enabled. */
  enable(key: Key, options: AddOptions = {}, ...surplus: []): Promise<Written> {
    return this.update(key, (flag) => flag.enable(), options, ...surplus);
  }

  disable(key: Key, options: ChangeOptions = {}, ...surplus: []): Promise<Written> {
    return this.update(key, (flag) => flag.disable(), options, ...surplus);
  }
}

/** A bucket of maps. Change them with `update`. */
export class MapBucket<F extends Fields> extends TypedBucket<MapValue<F>, MapChanges<F>> {}
