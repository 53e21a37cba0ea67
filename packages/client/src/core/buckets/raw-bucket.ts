import { BucketMode } from "@coterie/wire";
import type { PutOptions, ReadOptions, TouchOptions, WriteOptions } from "../call-options.ts";
import { CoterieError } from "../coterie-error.ts";
import { deleteTypedKey } from "../data-types/delete-typed-key.ts";
import type { OptionGate } from "../option-table.ts";
import type { LinearizableKvClient } from "../requests/linearizable-kv-client.ts";
import type { Basis, Seen, Written } from "../result.ts";
import { type FullKey, groupBytes, type Key, KeyInGroup, ownKey } from "../values/key.ts";
import type { RawRead, RawValue } from "../values/raw-value.ts";
import { snapshot } from "../values/snapshot.ts";
import { BucketWithFeed } from "./bucket-with-feed.ts";
import { clearBucket } from "./clear-bucket.ts";
import type { Feed } from "./feed.ts";
import { type KeyWithRead, type RangeOptions, type RangePage, readRange } from "./group-range.ts";
import type { ClearOptions, EntriesOptions, KeysOptions } from "./key-range.ts";
import { noGroups } from "./linearizable-bucket.ts";
import { type LiveKey, liveEntries, liveKeys, type ScanParts } from "./live-keys.ts";
import { KEY, PAGE, type WatchOptions, watch } from "./watch.ts";

/** One live key of a bucket, with values as bytes. */
export interface RawEntry extends RawRead, LiveKey {}

/** What only writes to a linearizable bucket can ask for. See `LinearizableBucket`. */
export interface RawConditions {
  readonly ifVersion?: number | undefined;
  readonly fence?: number | undefined;
}

/** From the definition of a bucket. */
export interface ReadNumbers {
  /** How many replicas a key has. */
  readonly n: number;
  /** How many of them a read waits for by default. */
  readonly r: number;
  /** A strict read that waits for fewer is refused. */
  readonly rMin: number;
  /** How many of them have a write on disk before it is acknowledged, by default. */
  readonly w: number;
}

export interface RawBucketParts extends ScanParts {
  readonly gate: OptionGate;
  readonly feed: Feed;
  readonly linearizableKvClient: LinearizableKvClient;
}

/**
 * The stored bytes of a bucket, in any mode and encoding. For tools that copy data without decoding it. All calls
 * reject with a `CoterieError`.
 */
export class RawBucket extends BucketWithFeed<RawRead> {
  readonly name: string;
  readonly #parts: RawBucketParts;

  /** Use `Store.rawBucket`. */
  constructor(name: string, parts: RawBucketParts) {
    super(parts, (read) => read);
    this.name = name;
    this.#parts = parts;
  }

  /** Whether the bucket exists and is linearizable, as far as this client knows. */
  get isLinearizable(): boolean {
    return this.#parts.view.topology.buckets.get(this.name)?.mode === BucketMode.LINEARIZABLE;
  }

  /** Whether the bucket exists and has data types, as far as this client knows. */
  get hasDataTypes(): boolean {
    return this.#parts.view.topology.buckets.get(this.name)?.mode === BucketMode.TYPES;
  }

  /** The numbers of replicas that matter for reads. Undefined if this client does not know the bucket. */
  get readNumbers(): ReadNumbers | undefined {
    const known = this.#parts.view.topology.buckets.get(this.name);
    return known && { n: known.n, r: known.r, rMin: known.rMin, w: known.w };
  }

  /**
   * The keys of one group, with the same calls. They lie at the same replicas and in order, so one request reads a
   * range of them. A group need not be created, and this call sends nothing.
   */
  group(name: Key): RawBucket {
    return new RawBucket(this.name, { ...this.#parts, group: groupBytes(name, this.#parts.group) });
  }

  #ownKey(key: Key): FullKey {
    return ownKey(key, this.#parts.group);
  }

  #plain(key: FullKey): Key {
    if (key instanceof KeyInGroup) throw noGroups(this.name);
    return key;
  }

  /** Reads a key. No siblings: the key is absent. */
  async get(key: Key, options: ReadOptions = {}): Promise<RawRead> {
    const { kvClient, linearizableKvClient } = this.#parts;
    const taken = this.#parts.gate.take("get", options);
    const ownKey = this.#ownKey(key);
    return this.isLinearizable
      ? linearizableKvClient.get(this.name, this.#plain(ownKey), taken)
      : kvClient.get(this.name, ownKey, taken);
  }

  /** Replaces exactly what `basis` has seen. In a linearizable bucket, `ifVersion` takes its place. */
  async put(
    key: Key,
    value: RawValue,
    basis: Basis,
    options: PutOptions & RawConditions = {},
  ): Promise<Written> {
    const { kvClient } = this.#parts;
    const taken = this.#parts.gate.take("put", options);
    this.#parts.gate.checkBasis("put", basis, taken);
    const ownKey = this.#ownKey(key);
    const ownValue = { bytes: snapshot(value.bytes), encoding: value.encoding };
    const ownBasis = basis === "unseen" ? basis : { context: snapshot(basis?.context) };
    return kvClient.trackOperation({ bucket: this.name, key: ownKey }, taken, async () => {
      if (this.isLinearizable) return this.#write(ownKey, ownValue, ownBasis, taken);
      this.#refuseConditions(taken);
      return (await kvClient.put(this.name, ownKey, ownValue, ownBasis, taken)).written;
    });
  }

  /**
   * Deletes what `seen` has seen. Other writes stay. In a linearizable bucket, `ifVersion` takes its place. In a bucket
   * with data types, an empty context deletes what is there now.
   */
  async delete(key: Key, seen: Seen, options: WriteOptions & RawConditions = {}): Promise<Written> {
    const { kvClient } = this.#parts;
    const taken = this.#parts.gate.take("delete", options);
    this.#parts.gate.checkBasis("delete", seen, taken);
    const ownKey = this.#ownKey(key);
    const ownSeen = typeof seen === "object" ? { context: snapshot(seen?.context) } : seen;
    return kvClient.trackOperation({ bucket: this.name, key: ownKey }, taken, async () => {
      if (this.isLinearizable) return this.#write(ownKey, undefined, ownSeen, taken);
      this.#refuseConditions(taken);
      return this.hasDataTypes && ownSeen.context.length === 0
        ? deleteTypedKey(kvClient, this.name, ownKey, taken)
        : kvClient.delete(this.name, ownKey, ownSeen, taken);
    });
  }

  /** Lets a value of an `lww` bucket expire later, and returns whether the key has one. See `MergedBucket.touch`. */
  async touch(key: Key, options: TouchOptions = {}): Promise<boolean> {
    const { kvClient, gate } = this.#parts;
    return kvClient.touch(this.name, this.#ownKey(key), gate.take("touch", options));
  }

  async #write(
    key: FullKey,
    value: RawValue | undefined,
    basis: Basis,
    options: PutOptions & RawConditions,
  ): Promise<Written> {
    if (basis !== "unseen" && basis?.context?.length > 0) {
      throw new CoterieError(
        "INVALID",
        `bucket "${this.name}" is linearizable: a write there names the version that it replaces, not a context`,
      );
    }
    const written = await this.#parts.linearizableKvClient.write(
      this.name,
      this.#plain(key),
      value,
      options,
    );
    return { ...written, context: new Uint8Array(0) };
  }

  #refuseConditions({ ifVersion, fence }: RawConditions): void {
    if (ifVersion === undefined && fence === undefined) return;
    throw new CoterieError(
      "INVALID",
      `a version or a fence as the condition of a write needs a linearizable bucket, and "${this.name}" is none: "coterie bucket create NAME --mode linearizable" makes one`,
    );
  }

  /** Every live key once. Reads ahead only as fast as the caller takes the entries. */
  entries(options: EntriesOptions = {}): AsyncGenerator<RawEntry, void, undefined> {
    return this.#parts.gate.list("entries", options, (taken) => this.#entries(taken));
  }

  /**
   * Yields what `get` returns now, and then each new state. It may skip states, but not the latest one. It goes on
   * while nodes fail, and ends with `signal`, `break` or `store.close()`.
   */
  watch(
    key: Key,
    options: ReadOptions & WatchOptions = {},
  ): AsyncGenerator<RawRead, void, undefined> {
    const { kvClient, linearizableKvClient, gate } = this.#parts;
    return gate.list("watch", options, (taken) => {
      const ownKey = this.#ownKey(key);
      return watch(taken, {
        sender: kvClient.sender,
        subject: KEY,
        read: (each, sender) =>
          this.isLinearizable
            ? linearizableKvClient.get(this.name, this.#plain(ownKey), each, sender)
            : kvClient.get(this.name, ownKey, each, sender),
        show: (read) => read,
      });
    });
  }

  /** Like `watch`, for what `range` returns: yields the whole page whenever it has changed. */
  watchRange(
    options: RangeOptions & WatchOptions = {},
  ): AsyncGenerator<RangePage<RawEntry>, void, undefined> {
    return this.#parts.gate.list("watchRange", options, (taken) =>
      watch(taken, {
        sender: this.#parts.kvClient.sender,
        subject: PAGE,
        read: (each, sender) => readRange(this.#parts, this.name, each, sender),
        show: rawPage,
      }),
    );
  }

  /** Reads one page of a group's keys, in the order of their bytes. Only for the result of `group`. */
  async range(options: RangeOptions = {}): Promise<RangePage<RawEntry>> {
    return rawPage(
      await readRange(this.#parts, this.name, this.#parts.gate.take("range", options)),
    );
  }

  async *#entries(options: EntriesOptions): AsyncGenerator<RawEntry, void, undefined> {
    for await (const { read, ...names } of liveEntries(this.#parts, this.name, options)) {
      yield { ...read, ...names };
    }
  }

  /**
   * Every live key once, without its values. The order stays the same, so the next page begins `after` the last key of
   * the one before. This costs about as much as `entries`: all partitions are searched, and each key is read with its
   * quorum.
   */
  keys(options: KeysOptions = {}): AsyncGenerator<LiveKey, void, undefined> {
    return this.#parts.gate.list("keys", options, (taken) =>
      liveKeys(this.#parts, this.name, taken),
    );
  }

  /**
   * Deletes every live key and returns their number. The bucket stays, with its definition. Concurrent writes may stay.
   * After a failure, another call continues.
   */
  async clear(options: ClearOptions = {}): Promise<number> {
    const remove = (key: FullKey, read: RawRead, each: WriteOptions): Promise<unknown> =>
      this.isLinearizable
        ? this.#deleteVersion(key, read, each)
        : this.#parts.kvClient.delete(this.name, key, read, each);
    return clearBucket(this.#parts, this.name, remove, this.#parts.gate.take("clear", options));
  }

  /** Returns false if the key was written since the read. */
  async #deleteVersion(
    key: FullKey,
    { version }: RawRead,
    options: WriteOptions,
  ): Promise<boolean> {
    const { linearizableKvClient } = this.#parts;
    try {
      await linearizableKvClient.write(this.name, this.#plain(key), undefined, {
        ...options,
        ifVersion: version,
      });
      return true;
    } catch (error) {
      if (error instanceof CoterieError && error.code === "VERSION_MISMATCH") return false;
      throw error;
    }
  }
}

function rawPage({ entries, next }: RangePage<KeyWithRead>): RangePage<RawEntry> {
  return { entries: entries.map(({ key, keyBytes, read }) => ({ key, keyBytes, ...read })), next };
}
