import type { Change } from "@coterie/wire";
import { ReadableBucket } from "../buckets/readable-bucket.ts";
import { refuseTouch } from "../buckets/refuse-touch.ts";
import { CoterieError } from "../coterie-error.ts";
import type { Updated } from "../messages/write.ts";
import type { WriteOptions } from "../options/call-options.ts";
import type { LiveKey } from "../ranges/live-keys.ts";
import { type DeleteManyOptions, type KeyEntry, type List, writeMany } from "../ranges/many.ts";
import type { Read, Receipt, Seen, Written } from "../result.ts";
import { type FullKey, groupBytes, type Key, ownKey } from "../values/key.ts";
import { printedBriefly } from "../values/printed.ts";
import { andThen } from "../values/shown.ts";
import { refuseRounded } from "../values/value-codec.ts";
import { readKey } from "../writes/own-reads.ts";
import { beginWrite, clearAll } from "../writes/write-steps.ts";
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
  type TypedParts,
} from "./data-type.ts";

export interface ChangeOptions extends WriteOptions {
  /**
   * Limits removals to what this read or write has seen. Default: they remove what is there when the call begins.
   * Either way, what is added at the same time stays.
   */
  readonly seen?: Seen | undefined;
}

/** The options of a call that adds something to a key with a data type. */
export interface TypedUpdateOptions extends ChangeOptions {
  /**
   * How long the items, flags and values of this call live, in milliseconds. Increments count in fixed windows of this
   * length. Default: as the bucket says.
   */
  readonly ttlMs?: number | undefined;
}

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
   * property throws a `CoterieError` if the user may not read the bucket.
   */
  readonly value: Value;
}

const NO_VALUE =
  "the write was done, but the node has not told the value: that needs the permission to read the bucket, and a node that can tell what has expired";

type AddOptions = Omit<TypedUpdateOptions, "seen">;

/** One live key of a bucket with a data type. */
export interface TypedEntry<Value> extends TypedRead<Value>, LiveKey {}

/** A bucket whose values merge by themselves, because it knows their type. All calls reject with a `CoterieError`. */
export class TypedBucket<Value, Changes> extends ReadableBucket<
  TypedRead<Value>,
  TypedEntry<Value>
> {
  readonly #parts: TypedParts;
  readonly #type: DataType<Value, Changes>;

  static {
    refuseTouch(TypedBucket, "has data types: add an entry again to renew it");
  }

  /** Use `Store.bucket`. */
  constructor({ parts }: TypedCalls, type: DataType<Value, Changes>) {
    super(parts, {
      read: (call, sender) => readKey(parts, call, sender),
      show: (raw) => andThen(parts.codec.decodeRead(raw), (read) => this.#typed(read)),
      remove: parts.remove,
    });
    this.#parts = parts;
    this.#type = type;
  }

  /**
   * The keys of one group, with the same calls. They lie at the same replicas and in order, so one request reads a
   * range of them. A group need not be created, and this call sends nothing.
   */
  group(name: Key): this {
    const group = groupBytes(name, this.#parts.group);
    return this.#type.open({ parts: { ...this.#parts, group } }) as this;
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
    const taken = this.#parts.gate.take("update", options, surplus);
    return this.#change(this.#keyOf(key), () => recordChanges(this.#type, change), taken);
  }

  /** Like `update`, and also returns the value of the whole key. That takes no further request. */
  async updateAndGet(
    key: Key,
    change: (value: Changes) => void,
    options: TypedUpdateOptions = {},
    ...surplus: []
  ): Promise<TypedWritten<Value>> {
    const taken = this.#parts.gate.take("update", options, surplus);
    const record = () => recordChanges(this.#type, change);
    const { json, ...written } = await this.#change(this.#keyOf(key), record, taken, true);
    try {
      if (json === undefined) throw new CoterieError("UNREADABLE", NO_VALUE);
      refuseRounded(json);
      const value = this.#type.read(json === "" ? undefined : JSON.parse(json), []);
      return printedBriefly({ value, ...written });
    } catch (error) {
      // The write was done, so the call must not fail. And a made-up value would let everything pass a rate limit.
      const get = (): never => {
        throw error;
      };
      return Object.defineProperty(printedBriefly(written), "value", {
        get,
      }) as TypedWritten<Value>;
    }
  }

  /** Deletes the key. What is added at the same time stays. */
  async delete(key: Key, options: ChangeOptions = {}, ...surplus: []): Promise<Written> {
    const taken = this.#parts.gate.take("delete", options, surplus);
    return this.#change(this.#keyOf(key), clearAll, taken);
  }

  /** Deletes many keys, a page at a time. If some fail, the others are still deleted. Then throws a `ManyError`. */
  deleteMany(keys: List<Key | KeyEntry>, options: DeleteManyOptions = {}): Promise<Written[]> {
    const write = (key: FullKey, each: ChangeOptions): Promise<Written> =>
      this.#change(key, clearAll, this.#parts.gate.take("delete", each));
    return writeMany(this.#parts, "deleteMany", keys, options, { write });
  }

  #keyOf(key: Key): FullKey {
    return ownKey(key, this.#parts.group);
  }

  async #change(
    key: FullKey,
    record: () => Change[],
    options: TypedUpdateOptions,
    wantsValue = false,
  ): Promise<Updated> {
    const write = beginWrite(this.#parts, key, options, "unseen");
    write.changes = record();
    write.wantsValue = wantsValue;
    if (
      options.operationId !== undefined &&
      write.changes.some(({ act }) => act.case === "increment")
    ) {
      const why = "an increment takes no operationId: if it were repeated, both would count";
      throw new CoterieError("INVALID", why);
    }
    return this.#parts.change(write);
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
