import type { Timers } from "@coterie/core";
import { joinContextTokens } from "@coterie/versions";
import type {
  CallOptions,
  PutOptions,
  ReadOptions,
  TouchOptions,
  WriteOptions,
} from "../call-options.ts";
import { CoterieError } from "../coterie-error.ts";
import type { OptionGate } from "../option-table.ts";
import { contextOf } from "../requests/key-messages.ts";
import type { KvClient } from "../requests/kv-client.ts";
import type { Basis, Read, Written } from "../result.ts";
import { type FullKey, groupBytes, idOfKey, type Key, ownKey } from "../values/key.ts";
import type { RawRead, RawValue } from "../values/raw-value.ts";
import type { ValueCodec } from "../values/value-codec.ts";
import type { Readiness } from "./bucket-guard.ts";
import { clearBucket } from "./clear-bucket.ts";
import type { Feed } from "./feed.ts";
import { type KeyWithRead, type RangeOptions, type RangePage, readRange } from "./group-range.ts";
import type { ClearOptions, EntriesOptions, KeysOptions } from "./key-range.ts";
import { lastingBasis } from "./last-seen.ts";
import { type LiveKey, liveEntries, liveKeys, type ScanParts } from "./live-keys.ts";
import type { OwnWrites } from "./own-writes.ts";
import { asFirst, expiryAfter, type UpdateDecision, type UpdateOptions } from "./updates.ts";
import { KEY, PAGE, type WatchOptions, watch } from "./watch.ts";

export interface BucketWithCodecParts<T> {
  readonly bucket: string;
  readonly kvClient: KvClient;
  readonly gate: OptionGate;
  readonly codec: ValueCodec<T>;
  /**
   * Waits until the bucket exists with the mode that the caller expects, which takes no time after the first call.
   * Returns the options of the call, with the time that is left.
   */
  readonly ready: Readiness;
  readonly scan: ScanParts;
  readonly feed: Feed;
  /**
   * Only for buckets that merge. If a read has missed this client's last write, it gets that write as one more sibling.
   */
  readonly ownWrites?: OwnWrites;
}

/**
 * Encodes and decodes the values of one bucket, and passes the calls on to `KvClient`. `SiblingBucket` and
 * `MergedBucket` are built on it. They pass it copies of keys, bases and options, which their callers cannot change.
 */
export class BucketWithCodec<T> {
  readonly #parts: BucketWithCodecParts<T>;

  constructor(parts: BucketWithCodecParts<T>) {
    this.#parts = parts;
  }

  get name(): string {
    return this.#parts.bucket;
  }

  /** Undefined for the bucket itself. */
  get group(): Uint8Array | undefined {
    return this.#parts.scan.group;
  }

  inGroup(name: Key): BucketWithCodec<T> {
    const scan = { ...this.#parts.scan, group: groupBytes(name, this.group) };
    return new BucketWithCodec({ ...this.#parts, scan });
  }

  /** A copy of the caller's key, with the group. The other methods take this. */
  ownKey(key: Key): FullKey {
    return ownKey(key, this.group);
  }

  get gate(): OptionGate {
    return this.#parts.gate;
  }

  get codec(): ValueCodec<T> {
    return this.#parts.codec;
  }

  get timers(): Timers {
    return this.#parts.kvClient.timers;
  }

  /** For a call that begins now. Returns a function that gives its options, with the time that is left of it. */
  timeLeft<Options extends CallOptions>(options: Options): () => Options & { timeoutMs: number } {
    return this.#parts.kvClient.timeLeft(options);
  }

  async get(key: FullKey, options: ReadOptions): Promise<Read<T>> {
    const read = await this.#read(key, options);
    return read.behind ? { behind: true, ...(await this.decoded(read)) } : this.decoded(read);
  }

  async #read(key: FullKey, options: ReadOptions): Promise<RawRead> {
    const { bucket, kvClient, ready } = this.#parts;
    kvClient.throwIfRefused(options);
    const optionsLeft = await ready(options);
    return this.#withOwnWrite(key, await kvClient.get(bucket, key, optionsLeft), options);
  }

  /** The first half of an update: reads the key, and asks `change` for its new value. */
  async decide(
    key: FullKey,
    options: UpdateOptions,
    change: (read: Read<T>) => Promise<RawValue | undefined>,
  ): Promise<UpdateDecision> {
    const read = await this.#read(key, options);
    const hasBucketTtl = this.#parts.kvClient.expiryOf(this.name, {}) !== undefined;
    return {
      basis: lastingBasis(read),
      expiry: expiryAfter(read.siblings, options, hasBucketTtl),
      value: await change(await this.decoded(read)),
    };
  }

  /** The second half of an update. */
  carryOut(
    key: FullKey,
    { basis, value, expiry }: UpdateDecision,
    options: UpdateOptions,
  ): Promise<Written> {
    return value === undefined
      ? this.delete(key, basis, asFirst(options))
      : this.put(key, value, basis, { ...asFirst(options), ...expiry });
  }

  /**
   * Runs a call that writes. If it is a retry and fails, its error says whether an earlier attempt may have written.
   */
  trackOperation<R>(key: FullKey, options: WriteOptions, work: () => Promise<R>): Promise<R> {
    return this.#parts.kvClient.trackOperation({ bucket: this.name, key }, options, work);
  }

  /** Encodes the value of a put at once. A put that would be refused does not pay for that. */
  encode(key: FullKey, value: T, options: PutOptions): Promise<RawValue> {
    return this.trackOperation(key, options, () => {
      this.#parts.kvClient.throwIfRefused(options);
      return this.#parts.codec.encode(value);
    });
  }

  put(key: FullKey, value: RawValue, basis: Basis, options: PutOptions): Promise<Written> {
    return this.trackOperation(key, options, () => this.#put(key, value, basis, options));
  }

  /** Sends the value. A bucket that merges also remembers the write, for this client's next read. */
  async #put(key: FullKey, raw: RawValue, basis: Basis, options: PutOptions): Promise<Written> {
    const { bucket, kvClient, ready, ownWrites } = this.#parts;
    const optionsLeft = await ready(options);
    const { written, isSuperseded, generation } = await kvClient.put(
      bucket,
      key,
      raw,
      basis,
      optionsLeft,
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

  delete(key: FullKey, basis: Basis, options: WriteOptions): Promise<Written> {
    return this.trackOperation(key, options, async () => {
      this.#parts.kvClient.throwIfRefused(options);
      const optionsLeft = await this.#parts.ready(options);
      return this.#delete(key, basis, optionsLeft);
    });
  }

  async #delete(key: FullKey, basis: Basis, options: WriteOptions): Promise<Written> {
    const { bucket, kvClient, ownWrites } = this.#parts;
    // A read that finds nothing meanwhile is right, and must not bring the value back.
    const restore = ownWrites?.forget(idOfKey(key), contextOf(basis));
    try {
      return await kvClient.delete(bucket, key, basis, options);
    } catch (error) {
      if (error instanceof CoterieError && !error.inDoubt) restore?.();
      throw error;
    }
  }

  async touch(key: FullKey, options: TouchOptions): Promise<boolean> {
    const { bucket, kvClient, ready } = this.#parts;
    kvClient.throwIfRefused(options);
    return kvClient.touch(bucket, key, await ready(options));
  }

  /** One page of a group. `settle` gives each read the form that the bucket's `get` returns. */
  async range<R>(
    given: RangeOptions,
    settle: (read: Read<T>) => R,
  ): Promise<RangePage<LiveKey & R>> {
    const { scan, gate, ready } = this.#parts;
    const page = await readRange(scan, this.name, await ready(gate.take("range", given)));
    return this.decodedPage(page, settle);
  }

  watch<R>(
    key: Key,
    given: ReadOptions & WatchOptions,
    settle: (read: Read<T>, key: FullKey) => R,
  ): AsyncGenerator<R, void, undefined> {
    const { bucket, kvClient, gate, ready } = this.#parts;
    return gate.list("watch", given, (taken) => {
      const own = this.ownKey(key);
      return watch(taken, {
        sender: kvClient.sender,
        subject: KEY,
        read: async (options, sender) => kvClient.get(bucket, own, await ready(options), sender),
        show: async (read) => settle(await this.decoded(read), own),
      });
    });
  }

  watchRange<R>(
    given: RangeOptions & WatchOptions,
    settle: (read: Read<T>) => R,
  ): AsyncGenerator<RangePage<LiveKey & R>, void, undefined> {
    const { bucket, kvClient, scan, gate, ready } = this.#parts;
    return gate.list("watchRange", given, (taken) =>
      watch(taken, {
        sender: kvClient.sender,
        subject: PAGE,
        read: async (options, sender) => readRange(scan, bucket, await ready(options), sender),
        show: (page) => this.decodedPage(page, settle),
      }),
    );
  }

  async decodedPage<R>(
    page: RangePage<KeyWithRead>,
    settle: (read: Read<T>) => R,
  ): Promise<RangePage<LiveKey & R>> {
    const entries: (LiveKey & R)[] = [];
    for (const { key, keyBytes, read } of page.entries) {
      const { siblings, context, receipt } = read;
      // The usual entry needs no promise.
      const value =
        siblings.length === 1 ? this.#parts.codec.decodeAtOnce(siblings[0]!) : undefined;
      const decoded: Read<T> =
        value === undefined ? await this.decoded(read) : { kind: "value", value, context, receipt };
      entries.push({ key, keyBytes, ...settle(decoded) });
    }
    return { entries, next: page.next };
  }

  /** Every live key once, with its read. */
  async *entries(
    options: EntriesOptions,
  ): AsyncGenerator<LiveKey & { readonly read: Read<T> }, void, undefined> {
    await this.#parts.ready(options);
    for await (const { read, ...names } of liveEntries(this.#parts.scan, this.name, options)) {
      yield { read: await this.decoded(read), ...names };
    }
  }

  /** Every live key once. The values are not decoded. */
  async *keys(options: KeysOptions): AsyncGenerator<LiveKey, void, undefined> {
    await this.#parts.ready(options);
    yield* liveKeys(this.#parts.scan, this.name, options);
  }

  async clear(options: ClearOptions): Promise<number> {
    await this.#parts.ready(options);
    const remove = (...of: [FullKey, RawRead, WriteOptions]): Promise<Written> =>
      this.#delete(...of);
    return clearBucket(this.#parts.scan, this.name, remove, options);
  }

  get feed(): Feed {
    return this.#parts.feed;
  }

  #withOwnWrite(key: FullKey, read: RawRead, { bookmark }: ReadOptions): RawRead {
    const { bucket, ownWrites, kvClient, scan } = this.#parts;
    ownWrites?.enter(scan.view.generationOf(bucket).generation);
    const missing = ownWrites?.missingFrom(idOfKey(key), read);
    if (missing === undefined) return read;
    const { value, context, expiresAtMs } = missing;
    if (bookmark) kvClient.bookmarks.noteSeen(bookmark, { bucket, key }, context);
    const sibling = { ...value, writtenAtMs: kvClient.wallMs, expiresAtMs };
    // A write that is based on this read replaces the own one, too.
    return {
      ...read,
      siblings: [...read.siblings, sibling],
      context: joinContextTokens(read.context, context),
    };
  }

  async decoded({ siblings, context, receipt }: RawRead): Promise<Read<T>> {
    const { codec } = this.#parts;
    const [only] = siblings;
    if (only === undefined) return { kind: "absent", context, receipt };
    if (siblings.length === 1) {
      return { kind: "value", value: await codec.decode(only), context, receipt };
    }
    const values = await Promise.all(siblings.map((sibling) => codec.decode(sibling)));
    return { kind: "siblings", siblings: values, context, receipt };
  }
}
