import type { KeyCallRecord, Sender } from "../attempts/call.ts";
import { READ } from "../attempts/call-queue.ts";
import { CoterieError } from "../coterie-error.ts";
import {
  type ConsumeHandler,
  type ConsumeOptions,
  Consumer,
  type ConsumerParts,
} from "../feed/consumer.ts";
import type { EnableFeedOptions, Feed, FeedOptions, FeedPage } from "../feed/feed.ts";
import { BucketIndex, type IndexParts } from "../indexes/bucket-index.ts";
import { mergeHasNoIndexes } from "../indexes/declared-indexes.ts";
import type { ManyOptions } from "../map-concurrently.ts";
import type { ReadOptions } from "../options/call-options.ts";
import type { IndexQuery } from "../options/index-types.ts";
import { checkIdentifier } from "../options/option-checks.ts";
import { type RangeOptions, type RangePage, readRange } from "../ranges/group-range.ts";
import type {
  ClearOptions,
  CountOptions,
  EntriesOptions,
  GroupsOptions,
  KeysOptions,
  KeysSize,
  LiveGroup,
} from "../ranges/key-range.ts";
import { type LiveKey, liveEntries, liveGroups, liveKeys, sizeOf } from "../ranges/live-keys.ts";
import { getMany } from "../ranges/many.ts";
import type { KeyWithRead } from "../ranges/pages.ts";
import type { CallLimits } from "../time/call-time.ts";
import { fullKey, type Key, ownKey } from "../values/key.ts";
import { printedBriefly, printedWithValues } from "../values/printed.ts";
import type { RawRead } from "../values/raw-value.ts";
import { andThen, type ListOptions, shown, shownInList } from "../values/shown.ts";
import type { ValueCodec } from "../values/value-codec.ts";
import { clearBucket, type Remove } from "./clear-bucket.ts";
import { KEY, PAGE, type WatchOptions, watch } from "./watch.ts";

/** A bucket or one of its groups, as one program has opened it. */
export type Scope = ConsumerParts & IndexParts;

type Without<Options, No extends string> = Options & { readonly [Name in No]?: never };

type QueryOf<Queries, Name extends keyof Queries> = unknown extends Queries
  ? IndexQuery
  : Queries[Name];

/** How the reads of one kind of bucket differ from those of the others. */
interface Reader<R> {
  /** A watch passes its `sender`. */
  readonly read: (call: KeyCallRecord<ReadOptions>, sender?: Sender) => Promise<RawRead>;
  /** Gives a read the form that callers get. */
  readonly show: (read: RawRead) => R | Promise<R>;
  /** Undefined if `show` runs no schema. */
  readonly codec?: Pick<ValueCodec<unknown>, "inTime" | "mayHaveDates">;
  readonly remove: Remove;
  /** Whether `show` makes one value of siblings, with a function of the caller. */
  readonly mergesSiblings?: boolean;
}

/**
 * The reading half of every kind of bucket. `R` is the result of `get`, and `E` a live key with its read. `No` names
 * the options that this kind lacks. `Queries` has the type of the queries of each index.
 */
export abstract class ReadableBucket<
  R,
  E,
  No extends string = never,
  Queries = Record<string, IndexQuery>,
> {
  readonly #scope: Scope;
  readonly #reader: Reader<R>;

  static {
    // For programs without types. Linearizable buckets have their own.
    for (const name of ["atomic", "transact"]) {
      function value(this: { readonly name: string }): never {
        const advice = 'open a bucket with { mode: "linearizable" }';
        throw new CoterieError(
          "INVALID",
          `bucket "${this.name}" was not opened for transactions: ${advice}`,
        );
      }
      Object.defineProperty(ReadableBucket.prototype, name, {
        value,
        writable: true,
        configurable: true,
      });
    }
  }

  constructor(scope: Scope, reader: Reader<R>) {
    this.#scope = scope;
    this.#reader = reader;
  }

  get name(): string {
    return this.#scope.bucket;
  }

  /** Reads a key. An absent key is a result, and no error. */
  async get(key: Key, options: Without<ReadOptions, No> = {} as never): Promise<R> {
    const { bucket, gate, group, kvClient } = this.#scope;
    const { read, show } = this.#reader;
    const taken = gate.take("get", options);
    const call = kvClient.sender.begin(bucket, ownKey(key, group), taken);
    const found = shown(show, await read(call), bucket, call.key);
    return andThen(
      this.#inTime(found, () => call),
      printedBriefly,
    );
  }

  /**
   * Yields what `get` returns now, and then each new state. It may skip states, but not the latest one. It goes on
   * while nodes fail, and ends with `signal`, `break` or `store.close()`.
   */
  watch(
    key: Key,
    options: Without<ReadOptions, No> & WatchOptions = {} as never,
  ): AsyncGenerator<R, void, undefined> {
    const { bucket, gate, group, kvClient } = this.#scope;
    const { read, show } = this.#reader;
    return gate.list("watch", options, (taken) => {
      const own = ownKey(key, group);
      return watch(taken, {
        sender: kvClient.sender,
        subject: KEY,
        read: (each, sender) => read(kvClient.sender.begin(bucket, own, each), sender),
        show: (state) => andThen(shown(show, state, bucket, own), printedBriefly),
      });
    });
  }

  /**
   * Every live key once, without its values, in the order of the keys' bytes. In a whole bucket, the keys without a
   * group come first, and then each group. It is no snapshot: a key that is written or deleted meanwhile may be
   * included or not.
   */
  keys(options: Without<KeysOptions, No> = {} as never): AsyncGenerator<LiveKey, void, undefined> {
    return this.#scope.gate.list("keys", options, (taken) => liveKeys(this.#scope, taken));
  }

  /** The number of keys that `keys` would yield. The nodes count them, and send no keys. */
  async count(options: Without<CountOptions, No> = {} as never): Promise<number> {
    const taken = this.#scope.gate.take("count", options);
    return (await sizeOf(this.#scope, { keysOnly: true, ...taken })).keys;
  }

  /** Like `count`, with the bytes of the keys and their values. */
  async size(options: Without<CountOptions, No> = {} as never): Promise<KeysSize> {
    return sizeOf(this.#scope, this.#scope.gate.take("size", options));
  }

  /** Every group that has a live key, in the order of the names. A group costs the same, however large it is. */
  groups(
    options: Without<GroupsOptions, No> = {} as never,
  ): AsyncGenerator<LiveGroup, void, undefined> {
    return this.#scope.gate.list("groups", options, (taken) => liveGroups(this.#scope, taken));
  }

  /** Reads many keys, a limited number at the same time. The first failure is thrown. */
  async getMany<K extends Key>(
    keys: Iterable<K>,
    options: Without<ReadOptions, No> & ManyOptions = {} as never,
  ): Promise<Map<K, R>> {
    const { bucket, gate, group, kvClient, newQueue } = this.#scope;
    const { read, show } = this.#reader;
    const { concurrency, ...each } = gate.take("getMany", options);
    const queue = newQueue(each);
    return getMany(keys, { concurrency }, queue, async (key) => {
      const own = ownKey(key, group);
      const get = () => read(kvClient.sender.begin(bucket, own, each));
      const found = shown(show, await queue.run(get, READ), bucket, own);
      return andThen(this.#inTime(found, kvClient.sender.timeLeft(each)), printedBriefly);
    });
  }

  /**
   * Reads one page of keys with their values, in the order of `keys`. In a group, it takes a `bookmark`. The page then
   * includes the writes and deletes that it has noted, or the call fails with `BEHIND`.
   */
  async range(
    options: Without<RangeOptions, No> & Pick<ReadOptions, "bookmark"> = {} as never,
  ): Promise<RangePage<E>> {
    const taken = this.#scope.gate.take("range", options);
    const left = this.#scope.kvClient.sender.timeLeft(taken);
    return this.#inTime(this.#shownPage(await readRange(this.#scope, taken), taken), left);
  }

  /** Like `watch`, for what `range` returns in a group: yields the whole page whenever it has changed. */
  watchRange(
    options: Without<RangeOptions, No> & WatchOptions = {} as never,
  ): AsyncGenerator<RangePage<E>, void, undefined> {
    return this.#scope.gate.list("watchRange", options, (taken) =>
      watch(taken, {
        sender: this.#scope.kvClient.sender,
        subject: PAGE,
        read: (each, sender) => readRange(this.#scope, each, sender),
        show: (page) => this.#shownPage(page, taken),
      }),
    );
  }

  #inTime<Shown>(result: Shown | Promise<Shown>, left: () => CallLimits): Shown | Promise<Shown> {
    const { codec } = this.#reader;
    return codec === undefined ? result : codec.inTime(result, left);
  }

  async #shownPage(page: RangePage<KeyWithRead>, options: ListOptions): Promise<RangePage<E>> {
    const entries: E[] = [];
    for (const { read, ...names } of page.entries) {
      const found = this.#shownEntry(read, names, options);
      // The usual entry needs no promise.
      const entry = found instanceof Promise ? await found : found;
      if (entry !== undefined) entries.push(printedBriefly({ ...names, ...entry } as E));
    }
    return printedWithValues({ entries, next: page.next });
  }

  #shownEntry(
    read: RawRead,
    names: LiveKey,
    options: ListOptions,
  ): R | undefined | Promise<R | undefined> {
    const { bucket, group } = this.#scope;
    const key = fullKey(names.keyBytes, names.groupBytes ?? group);
    return shownInList(() => shown(this.#reader.show, read, bucket, key), names, options);
  }

  /** Like `keys`, with the values. It reads only as fast as the caller takes the entries. */
  entries(options: Without<EntriesOptions, No> = {} as never): AsyncGenerator<E, void, undefined> {
    return this.#scope.gate.list("entries", options, (taken) => this.#entries(taken));
  }

  async *#entries(options: EntriesOptions): AsyncGenerator<E, void, undefined> {
    const { sender } = this.#scope.kvClient;
    for await (const { read, ...names } of liveEntries(this.#scope, options)) {
      const entry = await sender.unlessEnded(
        this.#shownEntry(read, names, options),
        options.signal,
      );
      if (entry !== undefined) yield printedBriefly({ ...entry, ...names } as E);
    }
  }

  /**
   * An index of the bucket, which finds keys by fields of their values. If the bucket was opened with `indexes`, it
   * must be one of them. This call sends nothing.
   */
  index<Name extends keyof Queries & string>(
    name: Name,
  ): BucketIndex<E, QueryOf<Queries, Name>, No> {
    checkIdentifier("the name of an index", name);
    if (!this.#scope.gate.has("index.range"))
      throw new CoterieError(
        "INVALID",
        `bucket "${this.name}" has data types, and so no indexes: keep such values as JSON in a bucket of another mode`,
      );
    if (this.#reader.mergesSiblings) throw mergeHasNoIndexes(this.name);
    this.#scope.indexes.checkName(name);
    if (this.#scope.group !== undefined)
      throw new CoterieError(
        "INVALID",
        "an index belongs to the whole bucket: call this on the bucket, and look at `group` of each entry",
      );
    return new BucketIndex(this.#scope, name, {
      mayHaveDates: this.#reader.codec?.mayHaveDates ?? false,
      entryOf: (read, names, options) =>
        andThen(
          this.#shownEntry(read, names, options),
          (entry) => entry && printedBriefly({ ...names, ...entry } as E),
        ),
    });
  }

  /**
   * Deletes every live key and returns their number. The bucket stays, with its definition. Concurrent writes may stay.
   * After a failure, another call continues. A bound that is empty or undefined is refused.
   */
  async clear(options: Without<ClearOptions, No> = {} as never): Promise<number> {
    const taken = this.#scope.gate.take("clear", options);
    return clearBucket(this.#scope, this.#reader.remove, taken);
  }

  /** Begins to record which keys change, or changes for how long. It needs the admin permission. */
  async enableFeed(options: EnableFeedOptions = {}): Promise<void> {
    return this.#feed.set("enableFeed", options);
  }

  /** Ends the feed. All its cursors expire. */
  async disableFeed(options: CallLimits = {}): Promise<void> {
    return this.#feed.set("disableFeed", options);
  }

  /** A cursor for the changes from now on. */
  async feedCursor(options: CallLimits = {}): Promise<string> {
    return this.#feed.cursor(options);
  }

  /**
   * The keys that have changed since the cursor, each at least once and never backwards. The loop waits for more, and
   * outlasts failing nodes. If changes could be missing, it throws `CURSOR_EXPIRED`.
   */
  feed(options: FeedOptions): AsyncGenerator<FeedPage<R>, void, undefined> {
    return this.#feed.pages(options, this.#reader.show);
  }

  /**
   * Calls `handler` for each existing key, and then for each change, at least once and one after the other. Of all
   * processes that use this name, one runs at a time, and goes on where the last one has stopped. A handler that throws
   * is called again after a pause. Resolves after `signal` or `store.close()`. Rejects with `CURSOR_EXPIRED` if it has
   * missed changes, unless it has `onBegin`.
   *
   * @example
   * await orders.consume("mailer", async ({ key, read }) => {
   *   if (read.kind === "value") await sendMail(key, read.value);
   * });
   */
  async consume(
    name: string,
    handler: ConsumeHandler<R>,
    options: ConsumeOptions = {},
  ): Promise<void> {
    const taken = this.#scope.gate.take("consume", options);
    return new Consumer(this.#scope, name, handler, this.#reader.show, taken).run();
  }

  get #feed(): Feed {
    if (this.#scope.group === undefined) return this.#scope.feed;
    throw new CoterieError(
      "INVALID",
      "a feed belongs to the whole bucket: call this on the bucket, and look at `group` of each entry",
    );
  }
}
