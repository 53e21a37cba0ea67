import { bytesEqual } from "@coterie/core";
import { joinContextTokens, readContextToken } from "@coterie/versions";
import { CoterieError } from "../coterie-error.ts";
import type {
  CallOptions,
  PutOptions,
  ReadOptions,
  WriteOptions,
} from "../options/call-options.ts";
import { checkBound } from "../options/option-checks.ts";
import type { OptionGate } from "../options/option-table.ts";
import { contextOf } from "../requests/key-messages.ts";
import type { Operation } from "../requests/operation.ts";
import type { Sender } from "../requests/waiting-sender.ts";
import type { Basis, Read, Written } from "../result.ts";
import { TIME_MS_MIN } from "../time/call-time.ts";
import { type FullKey, groupBytes, idOfKey, type Key, ownKey } from "../values/key.ts";
import type { RawRead, RawValue } from "../values/raw-value.ts";
import { shown } from "../values/shown.ts";
import type { ValueCodec } from "../values/value-codec.ts";
import { copyOf, lastingBasis } from "../writes/last-seen.ts";
import type { OwnWrites } from "../writes/own-writes.ts";
import { expiryAfter, type UpdateOptions } from "../writes/updates.ts";
import type { Scope } from "./readable-bucket.ts";

/** How far a client's idea of the nodes' time may be ahead of the node that stamps a write. */
const CLOCK_ERROR_MS = 250;

/**
 * Encodes and decodes the values of one bucket, and passes the calls on to `KvClient`. `SiblingBucket` and
 * `MergedBucket` are built on it. They pass it copies of keys, bases and options, which their callers cannot change.
 */
export class BucketWithCodec<T> {
  readonly scope: Scope;
  readonly gate: OptionGate;
  readonly codec: ValueCodec<T>;
  /**
   * Only for buckets that merge. If a read has missed this client's last write, it gets that write as one more sibling.
   */
  readonly #ownWrites: OwnWrites | undefined;

  constructor(scope: Scope, codec: ValueCodec<T>, ownWrites?: OwnWrites) {
    this.scope = scope;
    this.gate = scope.gate;
    this.codec = codec;
    this.#ownWrites = ownWrites;
  }

  inGroup(name: Key): BucketWithCodec<T> {
    const scope = { ...this.scope, group: groupBytes(name, this.scope.group) };
    return new BucketWithCodec(scope, this.codec, this.#ownWrites);
  }

  /** A copy of the caller's key, with the group. The other methods take this. An entry of a list may name a `group`. */
  ownKey(key: Key, group?: Key): FullKey {
    const own = this.scope.group;
    const named = group === undefined ? own : groupBytes(group);
    if (own !== undefined && own !== named && !bytesEqual(own, named!))
      this.gate.warn(
        "a call of a group ignores the other groups that its entries name: to keep them apart, call the bucket itself",
      );
    return ownKey(key, own ?? named);
  }

  /** For a call that begins now. Returns a function that gives its options, with the time that is left of it. */
  timeLeft<Options extends CallOptions>(options: Options): () => Options & { timeoutMs: number } {
    return this.scope.kvClient.timeLeft(options);
  }

  /** A watch, which has a `sender`, counts for no limit and shows only what nodes have. */
  async read(key: FullKey, options: ReadOptions, sender?: Sender): Promise<RawRead> {
    const { bucket, kvClient, ready } = this.scope;
    if (sender === undefined) kvClient.throwIfRefused(bucket, options);
    const read = await ready(options, (left) => kvClient.get(bucket, key, left, sender));
    return sender === undefined ? this.#withOwnWrite(key, read, options) : read;
  }

  /**
   * Reads a key for a write that replaces what it has. An operation that this store does not know may be there already,
   * and must not replace anything again. Throws if a later write may have taken its place.
   */
  async readToReplace(
    operation: Operation,
    key: FullKey,
    options: ReadOptions,
  ): Promise<{ read: RawRead; isDone: boolean }> {
    if (!operation.mayBeDone) return { read: await this.read(key, options), isDone: false };
    this.scope.kvClient.lookFor({ bucket: this.scope.bucket, key }, operation);
    const read = await this.read(key, options);
    const seen = readContextToken(read.context);
    const isDone = seen?.follows.includes(operation.id) ?? false;
    const sinceMs = (operation.unknownSinceMs ?? Number.POSITIVE_INFINITY) - CLOCK_ERROR_MS;
    if (!isDone && seen !== undefined && seen.stamp.wallMs >= sinceMs)
      throw operation.cannotTell(
        "the key may have been written since, so read it and decide again",
      );
    return { read, isDone };
  }

  /**
   * Reads a key and writes what `change` makes of it, again if nothing was written. A write in doubt is never decided
   * anew: the change would be applied to its own result. `basisOf` may add to what the write replaces.
   */
  async update(
    operation: Operation,
    key: FullKey,
    options: UpdateOptions,
    change: (read: Read<T>) => Promise<RawValue | undefined>,
    basisOf: (read: Basis) => Basis = (read) => read,
  ): Promise<Written> {
    const { bucket, view } = this.scope;
    const { retries = 3 } = options;
    checkBound("retries", retries, 0);
    const left = this.timeLeft(options);
    const decide = async () => {
      const leftToRead = this.timeLeft(options);
      const { read, isDone } = await this.readToReplace(operation, key, options);
      const terms = expiryAfter(read.siblings, options, view.ttlOf(bucket) > 0);
      if (isDone && read.siblings.length > 1)
        throw operation.cannotTell(
          "the key has several values, so read it and decide again",
          false,
        );
      const decode = () => shown((raw) => this.codec.decodeRead(raw), read, bucket, key);
      // The nodes recognise the operation. They only have to confirm that enough of them have it.
      const value = isDone
        ? read.siblings[0] && { ...read.siblings[0], bytes: copyOf(read.siblings[0].bytes) }
        : await change(await this.codec.inTime(decode(), leftToRead));
      operation.bytesHeld = value?.bytes.length ?? 0;
      const basis: Basis = isDone ? "unseen" : basisOf(lastingBasis(read));
      return operation.choose("update", { value, basis, terms });
    };
    for (let again = operation.isIdFromCaller ? 0 : retries; ; again--) {
      const { value, basis, terms } = operation.recall("update") ?? (await decide());
      try {
        return await (value === undefined
          ? this.delete(operation, key, basis, options)
          : this.put(operation, key, value, basis, Object.assign({}, options, terms)));
      } catch (error) {
        const isRefused = error instanceof CoterieError && error.code === "UNAVAILABLE";
        if (!isRefused || again <= 0 || left().timeoutMs <= TIME_MS_MIN) throw error;
      }
    }
  }

  /** Runs a call that writes the key. See `Operations.run`. */
  write<Options extends WriteOptions, R>(
    key: FullKey,
    options: Options,
    work: (operation: Operation, options: Options) => Promise<R>,
    isOrdered = false,
  ): Promise<R> {
    const { bucket, operations } = this.scope;
    return operations.run({ bucket, key, isOrdered }, options, work);
  }

  /** Sends the value. A bucket that merges also remembers the write, for this client's next read. */
  async put(
    operation: Operation,
    key: FullKey,
    raw: RawValue,
    basis: Basis,
    options: PutOptions,
  ): Promise<Written> {
    const { bucket, kvClient, ready } = this.scope;
    const ownWrites = this.#ownWrites;
    const { written, isSuperseded, generation } = await ready(options, (left) =>
      kvClient.put(operation, bucket, key, raw, basis, left),
    );
    if (!ownWrites?.enter(generation)) return written;
    const name = idOfKey(key);
    const isRetry = operation.isIdFromCaller;
    if (isSuperseded) ownWrites.forget(name, written.context);
    // An operation that is sent again can be older than this client's last write.
    else if (!isRetry || ownWrites.isSeenBy(name, written.context)) {
      ownWrites.keep(name, raw, written, kvClient.expiryOf(bucket, options));
    }
    return written;
  }

  async delete(
    operation: Operation,
    key: FullKey,
    basis: Basis,
    options: WriteOptions,
  ): Promise<Written> {
    const { bucket, kvClient, ready } = this.scope;
    kvClient.throwIfRefused(bucket, options);
    // A read that finds nothing meanwhile is right, and must not bring the value back.
    const restore = this.#ownWrites?.forget(idOfKey(key), contextOf(basis));
    try {
      return await ready(options, (left) => kvClient.delete(operation, bucket, key, basis, left));
    } catch (error) {
      if (error instanceof CoterieError && !error.inDoubt) restore?.();
      throw error;
    }
  }

  #withOwnWrite(key: FullKey, read: RawRead, { bookmark }: ReadOptions): RawRead {
    const { bucket, kvClient, view } = this.scope;
    this.#ownWrites?.enter(view.generationOf(bucket).generation);
    const missing = this.#ownWrites?.missingFrom(idOfKey(key), read);
    if (missing === undefined) return read;
    const { value, context, expiresAtMs } = missing;
    if (bookmark) kvClient.bookmarks.noteSeen(bookmark, { bucket, key }, context);
    const sibling = { ...value, writtenAtMs: view.nodesClock.likeliestMs, expiresAtMs };
    // A write that is based on this read replaces the own one, too.
    return {
      ...read,
      siblings: [...read.siblings, sibling],
      context: joinContextTokens(read.context, context),
    };
  }
}
