import { bytesEqual } from "@coterie/core";
import { joinContextTokens } from "@coterie/versions";
import type { CallOptions, PutOptions, ReadOptions, WriteOptions } from "../call-options.ts";
import { CoterieError } from "../coterie-error.ts";
import type { OptionGate } from "../option-table.ts";
import { contextOf } from "../requests/key-messages.ts";
import type { Sender } from "../requests/waiting-sender.ts";
import type { Basis, Read, Written } from "../result.ts";
import { type FullKey, groupBytes, idOfKey, type Key, ownKey } from "../values/key.ts";
import type { RawRead, RawValue } from "../values/raw-value.ts";
import { shown } from "../values/shown.ts";
import type { ValueCodec } from "../values/value-codec.ts";
import { lastingBasis } from "./last-seen.ts";
import type { OwnWrites } from "./own-writes.ts";
import type { Scope } from "./readable-bucket.ts";
import { asFirst, expiryAfter, type UpdateDecision, type UpdateOptions } from "./updates.ts";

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

  /** The first half of an update: reads the key, and asks `change` for its new value. */
  async decide(
    key: FullKey,
    options: UpdateOptions,
    change: (read: Read<T>) => Promise<RawValue | undefined>,
  ): Promise<UpdateDecision> {
    const { bucket, view } = this.scope;
    const read = await this.read(key, options);
    return {
      basis: lastingBasis(read),
      expiry: expiryAfter(read.siblings, options, view.ttlOf(bucket) > 0),
      value: await change(await shown((raw) => this.codec.decodeRead(raw), read, bucket, key)),
    };
  }

  /** The second half of an update. */
  carryOut(
    key: FullKey,
    { basis, value, expiry }: UpdateDecision,
    options: UpdateOptions,
  ): Promise<Written> {
    const first = asFirst(options);
    return this.trackOperation(key, first, () =>
      value === undefined
        ? this.delete(key, basis, first)
        : this.put(key, value, basis, { ...first, ...expiry }),
    );
  }

  /**
   * Runs a call that writes. If it is a retry and fails, its error says whether an earlier attempt may have written.
   */
  trackOperation<R>(key: FullKey, options: WriteOptions, work: () => Promise<R>): Promise<R> {
    return this.scope.kvClient.trackOperation({ bucket: this.scope.bucket, key }, options, work);
  }

  /** Sends the value. A bucket that merges also remembers the write, for this client's next read. */
  async put(key: FullKey, raw: RawValue, basis: Basis, options: PutOptions): Promise<Written> {
    const { bucket, kvClient, ready } = this.scope;
    const ownWrites = this.#ownWrites;
    const { written, isSuperseded, generation } = await ready(options, (left) =>
      kvClient.put(bucket, key, raw, basis, left),
    );
    if (!ownWrites?.enter(generation)) return written;
    const name = idOfKey(key);
    const isRetry = options.operationId !== undefined;
    if (isSuperseded) ownWrites.forget(name, written.context);
    // An operation that is sent again can be older than this client's last write.
    else if (!isRetry || ownWrites.isSeenBy(name, written.context)) {
      ownWrites.keep(name, raw, written, kvClient.expiryOf(bucket, options));
    }
    return written;
  }

  async delete(key: FullKey, basis: Basis, options: WriteOptions): Promise<Written> {
    const { bucket, kvClient, ready } = this.scope;
    kvClient.throwIfRefused(bucket, options);
    // A read that finds nothing meanwhile is right, and must not bring the value back.
    const restore = this.#ownWrites?.forget(idOfKey(key), contextOf(basis));
    try {
      return await ready(options, (left) => kvClient.delete(bucket, key, basis, left));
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
