import type { KeyCallRecord } from "../attempts/call.ts";
import { bytesOfRead } from "../attempts/call-queue.ts";
import type { Operation } from "../attempts/operation.ts";
import { rejecting } from "../coterie-error.ts";
import { nameOfKey } from "../messages/key-messages.ts";
import type { Merge } from "../options/bucket-options.ts";
import type { PutOptions, TouchOptions, WriteOptions } from "../options/call-options.ts";
import type { LiveKey } from "../ranges/live-keys.ts";
import {
  type DeleteManyOptions,
  deleteMany,
  type ManyOptions,
  type Pacing,
  putMany,
} from "../ranges/many.ts";
import type { Basis, Read, SettledRead, ValueRead, Written } from "../result.ts";
import { type FullKey, idOfKey, type Key } from "../values/key.ts";
import { andThen } from "../values/shown.ts";
import type { KeyQueues } from "../writes/key-queues.ts";
import { lastingBasis } from "../writes/last-seen.ts";
import { limitsOfChange, type UpdateOptions } from "../writes/updates.ts";
import type { WriteOrder } from "../writes/write-order.ts";
import type { BucketWithCodec } from "./bucket-with-codec.ts";
import { ReadableBucket } from "./readable-bucket.ts";

/** One live key of a bucket with a merge. */
export interface SettledEntry<T> extends ValueRead<T>, LiveKey {}

/** A write of `putMany`. */
export interface SettledPutEntry<T> extends PutOptions {
  readonly key: Key;
  /** Default: none, or the group whose `putMany` is called. */
  readonly group?: Key | undefined;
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

/** What a bucket shares with its groups. */
interface MergedParts<T> {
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
  readonly #calls: BucketWithCodec<T>;
  readonly #parts: MergedParts<T>;
  /** The size of the values that a write has last read to replace them. */
  #lastBasisBytes = 0;

  /** Use `Store.bucket`. */
  constructor(calls: BucketWithCodec<T>, parts: MergedParts<T>) {
    const merge = (read: Read<T>): SettledRead<T> => this.#mergeSiblings(read);
    super(calls.scope, {
      read: (call, sender) => calls.read(call, sender),
      show: (read) => andThen(calls.codec.decodeRead(read), merge),
      remove: (operation, call, read) => calls.put(operation, call, undefined, read),
      codec: calls.codec,
      mergesSiblings: parts.merge !== "lww",
    });
    this.#calls = calls;
    this.#parts = parts;
  }

  /**
   * The keys of one group, with the same calls. They lie at the same replicas and in order, so one request reads a
   * range of them. A group need not be created, and this call sends nothing.
   */
  group(name: Key): MergedBucket<T> {
    return new MergedBucket(this.#calls.inGroup(name), this.#parts);
  }

  /** Replaces the value of the key. A concurrent write survives, and is merged with this one. */
  put(key: Key, value: T, options: SettledPutOptions = {}, ...surplus: []): Promise<Written> {
    return rejecting(() => {
      const taken = this.#calls.gate.take("put", options, surplus);
      return this.#replace(this.#calls.ownKey(key), { value }, taken, this.#parts.order);
    });
  }

  /** Deletes the key. A concurrent write survives. */
  delete(key: Key, options: SettledDeleteOptions = {}, ...surplus: []): Promise<Written> {
    return rejecting(() => {
      const taken = this.#calls.gate.take("delete", options, surplus);
      return this.#replace(this.#calls.ownKey(key), undefined, taken, this.#parts.order);
    });
  }

  /** A put, or without `content` a delete. An entry of a list has its place already, and passes no `order`. */
  #replace(
    key: FullKey,
    content: { readonly value: T } | undefined,
    options: SettledPutOptions,
    order?: WriteOrder,
  ): Promise<Written> {
    const calls = this.#calls;
    const call = calls.beginWrite(key, options);
    const encoded = content && calls.codec.encodePut(content.value, key, call);
    const work = (operation: Operation): Promise<Written> => {
      const write = (): Promise<Written> =>
        andThen(encoded, (raw) =>
          andThen(this.#basisOf(operation, call), (basis) =>
            calls.put(operation, call, raw, basis),
          ),
        );
      if (order === undefined) return write();
      if (!order.isTaken(call.name)) return order.take(call.name, write, options);
      // A bad value is refused, also if a later write takes its place.
      return Promise.all([order.replace(call, write), encoded]).then(([written]) => written);
    };
    return calls.write(key, options, work, this.#parts.order !== undefined);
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
    const { gate, kvClient, ready } = this.#calls.scope;
    const call = this.#calls.beginWrite(this.#calls.ownKey(key), gate.take("touch", options));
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
    const calls = this.#calls;
    const { order, queues } = this.#parts;
    const taken = calls.gate.take("update", options);
    const ownKey = calls.ownKey(key);
    const { bucket } = calls.scope;
    const name = nameOfKey(bucket, ownKey);
    const limits = limitsOfChange(options, calls.scope.kvClient.sender.timeLeft(taken)());
    const patience = { signal: taken.signal, timeoutMs: options.timeoutMs, isPatient: true };
    const changed = (found: Read<T>) => {
      const read = this.#mergeSiblings(found);
      const before = read.kind === "value" ? read.value : undefined;
      const work = () => calls.codec.encodeChange(change(before), ownKey);
      return queues.run(name, work, limits);
    };
    const update = (operation: Operation): Promise<Written> => {
      const basisOf =
        order && ((read: Basis) => order.basisOf(operation, { bucket, id: idOfKey(ownKey) }, read));
      const work = () => calls.update(operation, ownKey, taken, changed, basisOf);
      return order?.update(name, work, patience) ?? queues.take(name, work, patience);
    };
    return calls.write(ownKey, taken, update, order !== undefined);
  }

  /**
   * Writes many entries, a limited number at the same time. If some fail, the others are still written. Then throws a
   * `ManyError`. Entries that were read fit, and keep their group and expiry.
   */
  async putMany(
    entries: Iterable<SettledPutEntry<T>> | AsyncIterable<SettledPutEntry<T>>,
    options: ManyOptions & Pick<WriteOptions, "bookmark"> = {},
  ): Promise<Written[]> {
    const { concurrency, bookmark } = this.#calls.gate.take("putMany", options);
    const write = (
      entry: SettledPutEntry<T> & Pick<Partial<ValueRead<T>>, "context" | "siblingsExpireAtMs">,
    ): Promise<Written> => {
      const { key, group, value, siblingsExpireAtMs: _, ...each } = entry;
      // The context of an entry that was read belongs to its source. Any other one may be meant as a basis.
      if ("kind" in entry) delete each.context;
      const taken = this.#calls.gate.take("put", { ...each, bookmark: each.bookmark ?? bookmark });
      return this.#replace(this.#calls.ownKey(key, group), { value }, taken);
    };
    return putMany<SettledPutEntry<T>>(
      entries,
      { concurrency },
      {
        ...this.#pacing(this.#calls.gate.take("put", {})),
        write,
        announce: (entry, begin) =>
          this.#announce(this.#calls.ownKey(entry.key, entry.group), entry, begin),
      },
    );
  }

  /** Deletes many keys, each on its own. If some fail, the others are still deleted. Then throws a `ManyError`. */
  async deleteMany(
    keys: Iterable<Key> | AsyncIterable<Key>,
    options: DeleteManyOptions = {},
  ): Promise<Written[]> {
    const { concurrency, ...each } = this.#calls.gate.take("deleteMany", options);
    const { signal } = each;
    return deleteMany(
      keys,
      { concurrency, signal },
      {
        ...this.#pacing(each),
        write: ({ key }) => this.#replace(this.#calls.ownKey(key), undefined, each),
        announce: ({ key }, begin) =>
          this.#announce(this.#calls.ownKey(key), { signal, timeoutMs: options.timeoutMs }, begin),
      },
    );
  }

  /** With a merge function, a write reads its key first. */
  #pacing(limits: WriteOptions): Pacing {
    const { kvClient, newQueue } = this.#calls.scope;
    const receivedBytes = this.#parts.order ? undefined : () => this.#lastBasisBytes;
    return { waits: kvClient.sender, queue: newQueue(limits), receivedBytes };
  }

  /** Keeps the place of a list's entry among the writes of its key. */
  #announce(
    key: FullKey,
    { signal, timeoutMs, operationId, firstAttempt }: WriteOptions,
    begin: () => Promise<Written>,
  ): () => Promise<Written> {
    const { order } = this.#parts;
    if (order === undefined) return begin;
    let hasBegun = false;
    const whenFirst = (): Promise<Written> => {
      hasBegun = true;
      return begin();
    };
    const name = nameOfKey(this.#calls.scope.bucket, key);
    const outcome = order.announce(name, whenFirst, { signal, timeoutMs, isPatient: true });
    // If the entry repeats a write and gives up its wait, its error must tell what is known of that write.
    const fail = (error: unknown): Promise<never> =>
      this.#calls.write(key, { operationId, firstAttempt }, () => Promise.reject(error), true);
    return () => outcome().catch((error) => (hasBegun ? Promise.reject(error) : fail(error)));
  }

  #mergeSiblings(read: Read<T>): SettledRead<T> {
    if (read.kind !== "siblings") return read;
    const { siblings, ...rest } = read;
    // For an `lww` key, the nodes keep only one version.
    const merge = this.#parts.merge === "lww" ? (a: T) => a : this.#parts.merge;
    return { value: siblings.reduce((a, b) => merge(a, b)), ...rest, kind: "value" };
  }

  /** What a write replaces. In `lww` that takes no read, because the stamp decides. */
  #basisOf(operation: Operation, call: KeyCallRecord<SettledPutOptions>): Basis | Promise<Basis> {
    const { basis } = call.options;
    const order = basis !== undefined && operation.isIdFromCaller ? undefined : this.#parts.order;
    const known =
      operation.recall("basis") ?? order?.basisOf(operation, call, basis ?? "unseen") ?? basis;
    if (known !== undefined) return operation.choose("basis", known);
    // The values are not decoded, so a bad one can be replaced.
    return this.#calls.readToReplace(operation, call).then(({ read, isDone }) => {
      this.#lastBasisBytes = bytesOfRead(read);
      return operation.choose("basis", isDone ? "unseen" : lastingBasis(read));
    });
  }
}
