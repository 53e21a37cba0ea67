import type { Operation } from "../attempts/operation.ts";
import { rejecting } from "../coterie-error.ts";
import { nameOfKey } from "../messages/key-messages.ts";
import type { Merge } from "../options/bucket-options.ts";
import type { PutOptions, TouchOptions, WriteOptions } from "../options/call-options.ts";
import type { LiveKey } from "../ranges/live-keys.ts";
import {
  type DeleteManyOptions,
  type KeyEntry,
  type List,
  type PutManyOptions,
  type Writer,
  writeMany,
} from "../ranges/many.ts";
import type { Basis, Read, SettledRead, ValueRead, Written } from "../result.ts";
import {
  type FullKey,
  groupBytes,
  idOfKey,
  type Key,
  ownKey as keyInGroup,
} from "../values/key.ts";
import { andThen } from "../values/shown.ts";
import type { Replaced } from "../values/value-codec.ts";
import type { KeyQueues } from "../writes/key-queues.ts";
import { readKey } from "../writes/own-reads.ts";
import {
  limitsOfChange,
  type UpdateOptions,
  type UpdateParts,
  updateKey,
} from "../writes/updates.ts";
import type { WriteOrder } from "../writes/write-order.ts";
import { beginWrite } from "../writes/write-steps.ts";
import { ReadableBucket, type Scope } from "./readable-bucket.ts";

/** One live key of a bucket with a merge. */
export interface SettledEntry<T> extends ValueRead<T>, LiveKey {}

/** A write of `putMany`. */
export interface SettledPutEntry<T> extends PutOptions, KeyEntry {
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

type Fields<T> = SettledPutOptions & Pick<ValueRead<T>, "value" | "siblingsExpireAtMs">;

interface MergedParts<T> extends Scope, UpdateParts<T> {
  readonly merge: Merge<T>;
  /** Only for `lww`. */
  readonly order: WriteOrder | undefined;
  readonly queues: KeyQueues;
}

/**
 * A bucket that resolves its own conflicts, so a read returns one value or none. Siblings are merged when they are
 * read. The next write that is based on this read replaces them with the merged value. With a merge function, `get`
 * also has this object's own last write, even if the nodes that have answered do not know it yet. All calls reject
 * with a `CoterieError`.
 */
// biome-ignore lint/suspicious/noExplicitAny: only with `any` is a bucket with known indexes also one without
export class MergedBucket<T, Queries = any> extends ReadableBucket<
  SettledRead<T>,
  SettledEntry<T>,
  never,
  Queries
> {
  readonly #parts: MergedParts<T>;

  /** Use `Store.bucket`. */
  constructor(parts: MergedParts<T>) {
    const merge = (read: Read<T>): SettledRead<T> => this.#mergeSiblings(read);
    super(parts, {
      read: (call, sender) => readKey(parts, call, sender),
      show: (read) => andThen(parts.codec.decodeRead(read), merge),
      remove: parts.writes.send,
      codec: parts.codec,
      mergesSiblings: parts.merge !== "lww",
    });
    this.#parts = parts;
  }

  /**
   * The keys of one group, with the same calls. They lie at the same replicas and in order, so one request reads a
   * range of them. A group need not be created, and this call sends nothing.
   */
  group(name: Key): MergedBucket<T> {
    return new MergedBucket({ ...this.#parts, group: groupBytes(name, this.#parts.group) });
  }

  /**
   * Replaces the value of the key. A concurrent write survives, and is merged with this one. With `latestBy`, `max` or
   * `min`, a stored value that wins the merge stays, unless you pass its read as the `basis`.
   */
  put(key: Key, value: T, options: SettledPutOptions = {}, ...surplus: []): Promise<Written> {
    return rejecting(() => {
      const taken = this.#parts.gate.take("put", options, surplus);
      return this.#replace(this.#keyOf(key), { value, basis: options.basis }, taken);
    });
  }

  /** Deletes the key. A concurrent write survives. */
  delete(key: Key, options: SettledDeleteOptions = {}, ...surplus: []): Promise<Written> {
    return rejecting(() => {
      const taken = this.#parts.gate.take("delete", options, surplus);
      return this.#replace(this.#keyOf(key), undefined, taken);
    });
  }

  /** A put, or without `content` a delete. Its `basis` is the caller's own object, of which the options have a copy. */
  #replace(
    key: FullKey,
    content: (Pick<SettledPutEntry<T>, "value"> & SettledDeleteOptions) | undefined,
    options: SettledPutOptions,
    isOfList = false,
  ): Promise<Written> {
    const { codec, writes } = this.#parts;
    const write = beginWrite(this.#parts, key, options, "unseen");
    write.hasPlace = isOfList;
    const value =
      content && codec.encodePut(content.value, key, write, codec.replacedBy(content.basis));
    return writes.write(write.withValue(value));
  }

  #keyOf(key: Key): FullKey {
    return keyInGroup(key, this.#parts.group);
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
    const { gate, kvClient, ready } = this.#parts;
    const call = beginWrite(this.#parts, this.#keyOf(key), gate.take("touch", options), "unseen");
    const touch = () => ready(call, () => kvClient.touch(call));
    return this.#parts.order?.take(call.name, touch, call.left()) ?? touch();
  }

  /**
   * Reads a key and writes the result of `change`. `change` gets `undefined` if the key is absent, and can return
   * `undefined` to delete it. Updates of one key through this object run one after the other. Concurrent updates
   * of others are merged. `change` may run more than once, but never again after a write that is in doubt. It cannot
   * update the same key itself. In an `lww` bucket, the call fails if too few primaries confirm that a key is absent.
   */
  async update(
    key: Key,
    change: (value: T | undefined) => T | undefined | Promise<T | undefined>,
    options: UpdateOptions = {},
  ): Promise<Written> {
    const { bucket, gate, codec, kvClient, operations, order, queues } = this.#parts;
    const taken = gate.take("update", options);
    const ownKey = this.#keyOf(key);
    const name = nameOfKey(bucket, ownKey);
    const limits = limitsOfChange(options, kvClient.sender.timeLeft(taken)());
    const patience = { signal: taken.signal, timeoutMs: options.timeoutMs, isPatient: true };
    const changed = (found: Read<T>, replaced: Replaced) => {
      const read = this.#mergeSiblings(found);
      const before = read.kind === "value" ? read.value : undefined;
      const work = () => codec.encodeChange(change(before), ownKey, replaced);
      return queues.run(name, work, limits);
    };
    const update = (operation: Operation): Promise<Written> => {
      const basisOf =
        order && ((read: Basis) => order.basisOf(operation, { bucket, id: idOfKey(ownKey) }, read));
      const work = () => updateKey(this.#parts, operation, ownKey, taken, changed, basisOf);
      return order?.update(name, work, patience) ?? queues.take(name, work, patience);
    };
    return operations.run({ bucket, key: ownKey, isOrdered: order !== undefined }, taken, update);
  }

  /**
   * Writes many entries, a page at a time. If some fail, the others are still written. Then throws a `ManyError`.
   * Entries that were read fit, and keep their group and expiry.
   */
  putMany(entries: List<SettledPutEntry<T>>, options: PutManyOptions = {}): Promise<Written[]> {
    const writer = this.#writer((key, { value, siblingsExpireAtMs: _, ...each }, _source, basis) =>
      this.#replace(key, { value, basis }, this.#parts.gate.take("put", each), true),
    );
    return writeMany(this.#parts, "putMany", entries, options, writer);
  }

  /**
   * Deletes many keys, a page at a time. If some fail, the others are still deleted. Then throws a `ManyError`. An
   * entry that was read with its value is the basis of its delete.
   */
  deleteMany(keys: List<Key | KeyEntry>, options: DeleteManyOptions = {}): Promise<Written[]> {
    const writer = this.#writer((key, each, source) => {
      const based = source?.context ? { basis: { context: source.context }, ...each } : each;
      return this.#replace(key, undefined, this.#parts.gate.take("delete", based), true);
    });
    return writeMany(this.#parts, "deleteMany", keys, options, writer);
  }

  /** With a merge function, a write reads its key first. */
  #writer(write: Writer<Fields<T>, Written>["write"]): Writer<Fields<T>, Written> {
    const { ownWrites } = this.#parts;
    const receivedBytes = ownWrites && (() => ownWrites.replacedBytes);
    return { write, receivedBytes, announce: (...entry) => this.#announce(...entry) };
  }

  /** Keeps the place of a list's entry among the writes of its key. */
  #announce(
    key: FullKey,
    { signal, timeoutMs, operationId, firstAttempt }: WriteOptions,
    begin: () => Promise<Written>,
  ): () => Promise<Written> {
    const { bucket, operations, order } = this.#parts;
    if (order === undefined) return begin;
    let hasBegun = false;
    const whenFirst = (): Promise<Written> => {
      hasBegun = true;
      return begin();
    };
    const name = nameOfKey(bucket, key);
    const outcome = order.announce(name, whenFirst, { signal, timeoutMs, isPatient: true });
    // If the entry repeats a write and gives up its wait, its error must tell what is known of that write.
    const fail = (error: unknown): Promise<never> =>
      operations.run({ bucket, key, isOrdered: true }, { operationId, firstAttempt }, () =>
        Promise.reject(error),
      );
    return () => outcome().catch((error) => (hasBegun ? Promise.reject(error) : fail(error)));
  }

  #mergeSiblings(read: Read<T>): SettledRead<T> {
    if (read.kind !== "siblings") return read;
    const { siblings, ...rest } = read;
    // For an `lww` key, the nodes keep only one version.
    const merge = this.#parts.merge === "lww" ? (a: T) => a : this.#parts.merge;
    return { value: siblings.reduce((a, b) => merge(a, b)), ...rest, kind: "value" };
  }
}
