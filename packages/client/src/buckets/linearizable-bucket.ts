import type { KeyCallRecord, Sender } from "../attempts/call.ts";
import { type Operation, withoutOperationId } from "../attempts/operation.ts";
import { CoterieError, rejecting } from "../coterie-error.ts";
import {
  type LinearizableKvClient,
  outrun,
  type RawVersionedRead,
  type VersionedWrite,
} from "../messages/linearizable-kv-client.ts";
import { Write } from "../messages/write.ts";
import type { BucketDefinition, BucketOptions } from "../options/bucket-options.ts";
import type {
  CallDefaults,
  IncrementOptions,
  LinearizablePutOptions,
  LinearizableWriteOptions,
} from "../options/call-options.ts";
import { checkConditions, checkLinearizableOptions } from "../options/option-checks.ts";
import type { LiveKey } from "../ranges/live-keys.ts";
import { type KeyEntry, type List, type PutManyOptions, writeMany } from "../ranges/many.ts";
import type { Receipt } from "../result.ts";
import { Atomic } from "../transactions/atomic.ts";
import type { Commits } from "../transactions/commits.ts";
import { makeJoinable, replacedAt } from "../transactions/members.ts";
import { Slips } from "../transactions/slips.ts";
import type { Transaction, TransactOptions, Transactor } from "../transactions/transact.ts";
import {
  type FullKey,
  groupBytes,
  idOfKey,
  type Key,
  ownKey as keyInGroup,
} from "../values/key.ts";
import type { RawRead } from "../values/raw-value.ts";
import { andThen, shown } from "../values/shown.ts";
import type { ValueCodec } from "../values/value-codec.ts";
import type { KeyQueues } from "../writes/key-queues.ts";
import { expiryAfter, type UpdateOptions } from "../writes/updates.ts";
import type { Next } from "../writes/write-steps.ts";
import { type Incremented, increment } from "./increments.ts";
import { ReadableBucket, type Scope } from "./readable-bucket.ts";
import { refuseTouch } from "./refuse-touch.ts";

/** How a linearizable bucket is opened. A write never has a rival that survives, so there is nothing to merge. */
export interface LinearizableOptions<T>
  extends Omit<BucketOptions<T>, "definition" | "regions" | "defaults"> {
  readonly mode: "linearizable";
  /** Only the number of replicas and their home can be chosen. Each call needs a majority of them. */
  readonly definition?: Pick<BucketDefinition, "n" | "home">;
  /** Options for all calls of this object. */
  readonly defaults?: Pick<CallDefaults, "timeoutMs"> | undefined;
}

/** The value of a key with its version, or the fact that there is none. Version 0 stands for an absent key. */
export type VersionedRead<T> =
  | {
      readonly kind: "value";
      readonly value: T;
      readonly version: number;
      readonly receipt: Receipt;
      /** When the value expires, in milliseconds since the Unix epoch. Absent: never. */
      readonly expiresAtMs?: number;
      /** Only for a lock or an election: the value was written at least this many milliseconds ago. */
      readonly ageMs?: number;
    }
  | { readonly kind: "absent"; readonly version: 0; readonly receipt: Receipt };

/** A live key of a linearizable bucket, with its value and its version. */
export type VersionedEntry<T> = Extract<VersionedRead<T>, { kind: "value" }> & LiveKey;

/** A write of `putMany`. */
export interface VersionedPutEntry<T> extends LinearizablePutOptions, KeyEntry {
  readonly value: T;
}

type ManyOptions = PutManyOptions & Pick<LinearizableWriteOptions, "fence">;

export interface LinearizableBucketParts<T> extends Scope {
  readonly linearizableKvClient: LinearizableKvClient;
  readonly codec: ValueCodec<T>;
  readonly writes: Next<VersionedWrite>;
  readonly commits: Commits;
  readonly transactor: Transactor;
  /** Of the updates of each key. */
  readonly queues: KeyQueues;
}

/**
 * A bucket in which everyone sees the same value of a key at the same time. Each call needs a majority of the key's
 * replicas, and fails without one. All calls reject with a `CoterieError`.
 */
// biome-ignore lint/suspicious/noExplicitAny: only with `any` is a bucket with known indexes also one without
export class LinearizableBucket<T, Queries = any> extends ReadableBucket<
  VersionedRead<T>,
  VersionedEntry<T>,
  "r" | "w" | "level" | "strict" | "regions" | "monotonic",
  Queries
> {
  readonly #parts: LinearizableBucketParts<T>;

  static {
    refuseTouch(
      LinearizableBucket,
      "is linearizable: read the key, and put it with ifVersion and a new ttlMs",
    );
  }

  /** Use `Store.bucket`. */
  constructor(parts: LinearizableBucketParts<T>) {
    super(parts, {
      read: (call, sender) => this.#read(call, sender),
      show: (read) => this.#decoded(read),
      codec: parts.codec,
      remove: (write, { version }) => parts.linearizableKvClient.deleteVersion(write, version),
    });
    this.#parts = parts;
    makeJoinable(this, parts);
  }

  /**
   * The keys of one group, with the same calls. They lie at the same replicas and in order, so one request reads a
   * range of them. A group need not be created, and this call sends nothing.
   */
  group(name: Key): LinearizableBucket<T> {
    return new LinearizableBucket({ ...this.#parts, group: groupBytes(name, this.#parts.group) });
  }

  /**
   * Begins a transaction: checks, puts and deletes of up to 100 keys of this bucket, which `commit` carries out all
   * together or not at all.
   *
   * @example
   * await accounts.atomic()
   *   .put("alice", 90, { ifVersion: alice.version })
   *   .put("bob", 10, { ifVersion: 0 })
   *   .commit();
   */
  atomic(): Atomic<T> {
    return new Atomic(this.#parts);
  }

  /**
   * Runs `work` as one transaction, and returns its result. If a key that it has read changes before the commit, it
   * runs again, so it should have no other effect than its writes. What it throws ends the call, and nothing is
   * written.
   *
   * @example
   * await accounts.transact(async (tx) => {
   *   tx.put("alice", ((await tx.get("alice")) ?? 0) - 10);
   *   tx.put("bob", ((await tx.get("bob")) ?? 0) + 10);
   * });
   */
  async transact<R>(
    work: (transaction: Transaction<T>) => R | Promise<R>,
    options: TransactOptions = {},
  ): Promise<R> {
    const { bucket, gate, linearizableKvClient, transactor } = this.#parts;
    const taken = gate.take("transact", options);
    checkLinearizableOptions(taken);
    linearizableKvClient.sender.throwIfRefused(bucket, taken);
    return transactor.run<T, R>(this.#parts, work, taken);
  }

  /** The usual value, without a schema, needs no promise. */
  #decoded(read: RawRead): VersionedRead<T> | Promise<VersionedRead<T>> {
    const { version = 0, receipt, ageMs } = read;
    return andThen(this.#parts.codec.decodeRead(read), (decoded): VersionedRead<T> => {
      if (decoded.kind !== "value") return { kind: "absent", version: 0, receipt };
      const { kind, value, expiresAtMs } = decoded;
      const found =
        expiresAtMs === undefined
          ? { kind, value, version, receipt }
          : { kind, value, version, receipt, expiresAtMs };
      if (ageMs !== undefined) Object.assign(found, { ageMs });
      return found;
    });
  }

  #read(call: KeyCallRecord, sender?: Sender): Promise<RawVersionedRead> {
    const { linearizableKvClient, ready } = this.#parts;
    return ready(call, () => linearizableKvClient.get(call, sender));
  }

  /**
   * Writes a value. With `ifVersion`, only if the key has this version: otherwise the call fails with
   * `VERSION_MISMATCH`, and the error has the present `version`.
   */
  put(
    key: Key,
    value: T,
    options: LinearizablePutOptions = {},
    ...surplus: []
  ): Promise<VersionedWrite> {
    return rejecting(() =>
      this.#write(
        keyInGroup(key, this.#parts.group),
        { value },
        this.#parts.gate.take("put", options, surplus),
      ),
    );
  }

  /** Deletes the key. With `ifVersion`, only if it has this version. */
  delete(
    key: Key,
    options: LinearizableWriteOptions = {},
    ...surplus: []
  ): Promise<VersionedWrite> {
    return rejecting(() =>
      this.#write(
        keyInGroup(key, this.#parts.group),
        undefined,
        this.#parts.gate.take("delete", options, surplus),
      ),
    );
  }

  /**
   * Writes many entries, a page at a time, and each on its own. If some fail, the others are still written. Then throws
   * a `ManyError`. An entry that was read is written only if its key still has that version, unless it has `ifVersion`.
   *
   * @example
   * const { entries } = await users.range();
   * await users.putMany(entries.map((entry) => ({ ...entry, value: { ...entry.value, plan: "free" } })));
   */
  putMany(
    entries: List<VersionedPutEntry<T>>,
    options: ManyOptions = {},
  ): Promise<VersionedWrite[]> {
    return this.#writeMany("put", entries, options);
  }

  /** Deletes many keys, as `putMany` writes them. So an entry that was read stays if its key has changed since. */
  deleteMany(
    keys: List<Key | (KeyEntry & LinearizableWriteOptions)>,
    options: ManyOptions = {},
  ): Promise<VersionedWrite[]> {
    return this.#writeMany("delete", keys, options);
  }

  #writeMany(
    call: "put" | "delete",
    entries: List<Key | KeyEntry>,
    options: ManyOptions,
  ): Promise<VersionedWrite[]> {
    const { gate, queues } = this.#parts;
    type Fields = LinearizablePutOptions & { readonly value: T };
    return writeMany<Fields, VersionedWrite>(this.#parts, `${call}Many`, entries, options, {
      write: (key, { value, ...each }, source) => {
        const taken = gate.take(call, { ...each, ifVersion: each.ifVersion ?? source?.version });
        return this.#write(key, call === "put" ? { value } : undefined, taken);
      },
      // Of two entries for one key, the later one wins.
      announce: (key, _, begin) => () => queues.take(idOfKey(key), begin, {}),
    });
  }

  /** A put, or without `content` a delete. */
  #write(
    key: FullKey,
    content: { readonly value: T } | undefined,
    options: LinearizablePutOptions,
  ): Promise<VersionedWrite> {
    const { bucket, linearizableKvClient: keys, codec, writes } = this.#parts;
    const write = keys.beginWrite(bucket, key, options);
    const replaced = content && replacedAt(this.#parts, key, options.ifVersion, write);
    return writes(write.withValue(content && codec.encodePut(content.value, key, write, replaced)));
  }

  /**
   * Adds a whole number to the number of a key, and returns the exact new `value`. An absent key counts as 0. If that
   * value would be below `min` or above `max`, the call fails with `OUT_OF_RANGE`. But a number that is beyond a limit
   * may move towards it. After `IN_DOUBT`, call again through this store with the error's `operationId`: the increment
   * counts once.
   *
   * @example
   * const { value: left } = await stock.increment("apples", -3, { min: 0 });
   */
  increment(
    this: LinearizableBucket<number>,
    key: Key,
    by = 1,
    options: IncrementOptions = {},
    ...surplus: []
  ): Promise<Incremented> {
    return rejecting(() => {
      const { gate, group, codec } = this.#parts;
      const taken = gate.take("increment", options, surplus);
      codec.requirePlainJson();
      return increment(this.#parts, keyInGroup(key, group), by, taken);
    });
  }

  /**
   * Reads a key and writes the result of `change`, unless the key has changed meanwhile: then it begins again. `change`
   * gets `undefined` if the key is absent, and can return `undefined` to delete it. What it throws ends the update, and
   * nothing is written. It may run several times, but only the write of its last run is carried out. Updates of one key
   * through this object run one after the other, so `change` cannot update the same key itself. After `IN_DOUBT`,
   * call again through this store with the error's `operationId`. `change` then runs only if that write has failed.
   */
  async update(
    key: Key,
    change: (value: T | undefined) => T | undefined | Promise<T | undefined>,
    options: Omit<LinearizablePutOptions, "ifVersion" | "firstAttempt"> &
      Pick<UpdateOptions, "keepExpiry"> = {},
  ): Promise<VersionedWrite> {
    const { bucket, gate, linearizableKvClient: keys, codec, operations, queues } = this.#parts;
    const taken = gate.take("update", options);
    const ownKey = keyInGroup(key, this.#parts.group);
    const left = keys.sender.timeLeft({ signal: taken.signal, timeoutMs: taken.timeoutMs });
    const name = idOfKey(ownKey);
    const slips = new Slips("update", bucket, gate.warn);
    const decide = async (operation: Operation) => {
      if (operation.mayBeDone)
        throw operation.cannotTell(
          "read the key, and write only with the version of that read",
          false,
        );
      const read = await this.#read(keys.sender.begin(bucket, ownKey, left()));
      const { siblings, version } = read;
      const decode = () => codec.decode(siblings[0]!);
      const before = siblings[0] && (await codec.inTime(shown(decode, read, bucket, ownKey), left));
      const running = slips.begin((used) => idOfKey(used) === name);
      const work = () => codec.encodeChange(change(before), ownKey, siblings);
      const value = await queues.run(name, work, left(), running);
      const expiry = expiryAfter(siblings, taken);
      const terms = { fence: taken.fence, ifVersion: version, ...expiry };
      operation.bytesHeld = value?.bytes.length ?? 0;
      return operation.choose("update", { value, basis: "unseen", terms });
    };
    const untilFirst = async (operation: Operation): Promise<VersionedWrite> => {
      for (let outruns = 0; ; outruns++) {
        // A write in doubt is sent again as it was. Only if it has failed for good is the update decided anew.
        const { value, terms } = operation.recall("update") ?? (await decide(operation));
        // The function of the caller may write other keys. So only a mismatch of this write begins the update again.
        try {
          const write = new Write(
            keys.sender,
            bucket,
            ownKey,
            Object.assign(left(), terms),
            "unseen",
          );
          checkConditions(write.options);
          return await keys.send(write.partOf(operation).withValue(value));
        } catch (error) {
          if (!(error instanceof CoterieError && error.code === "VERSION_MISMATCH")) throw error;
          if (!(await keys.giveWay(outruns, left))) throw outrun(ownKey, error);
        }
      }
    };
    const update = (operation: Operation): Promise<VersionedWrite> =>
      queues.take(name, () => untilFirst(operation), left());
    return operations
      .run({ bucket, key: ownKey }, taken, (operation) =>
        update(operation).catch((error) => Promise.reject(withoutOperationId(error))),
      )
      .catch((error) => Promise.reject(slips.errorOf(error)));
  }
}
