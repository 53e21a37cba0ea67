import type {
  CallDefaults,
  LinearizableCallOptions,
  LinearizablePutOptions,
  LinearizableWriteOptions,
} from "../call-options.ts";
import { CoterieError } from "../coterie-error.ts";
import type {
  LinearizableKvClient,
  RawVersionedRead,
  VersionedWrite,
} from "../requests/linearizable-kv-client.ts";
import { withoutOperationId } from "../requests/repeated-call.ts";
import type { Sender } from "../requests/waiting-sender.ts";
import type { Receipt } from "../result.ts";
import { Atomic } from "../transactions/atomic.ts";
import type { Commits } from "../transactions/commits.ts";
import { makeJoinable } from "../transactions/members.ts";
import type { Transaction, TransactOptions, Transactor } from "../transactions/transact.ts";
import {
  type FullKey,
  groupBytes,
  idOfKey,
  type Key,
  ownKey as keyInGroup,
} from "../values/key.ts";
import type { RawRead, RawValue } from "../values/raw-value.ts";
import { andThen, shown } from "../values/shown.ts";
import type { ValueCodec } from "../values/value-codec.ts";
import type { WritesInDoubt } from "../writes-in-doubt.ts";
import type { BucketDefinition, BucketOptions } from "./bucket-options.ts";
import type { KeysOptions } from "./key-range.ts";
import type { LiveKey } from "./live-keys.ts";
import { ReadableBucket, type Scope } from "./readable-bucket.ts";
import { refuseTouch } from "./refuse-touch.ts";
import type { Turns } from "./turns.ts";
import { expiryAfter, type UpdateOptions } from "./updates.ts";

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
      /** The stored digits of numbers that JavaScript cannot hold. The value has them rounded. */
      readonly roundedNumbers?: readonly string[];
    }
  | { readonly kind: "absent"; readonly version: 0; readonly receipt: Receipt };

/** A live key of a linearizable bucket, with its value and its version. */
export type VersionedEntry<T> = Extract<VersionedRead<T>, { kind: "value" }> & LiveKey;

/** Options of `keys` in a linearizable bucket. */
export interface LinearizableKeysOptions
  extends LinearizableCallOptions,
    Pick<KeysOptions, "prefix" | "after" | "limit" | "concurrency"> {}

/** The write that an update has decided on. Without a value, it is a delete. */
interface Decision {
  readonly value: RawValue | undefined;
  readonly terms: Pick<LinearizablePutOptions, "ifVersion" | "fence" | "ttlMs" | "expiresAtMs">;
}

export interface LinearizableBucketParts<T> extends Scope {
  readonly linearizableKvClient: LinearizableKvClient;
  readonly codec: ValueCodec<T>;
  readonly commits: Commits;
  readonly transactor: Transactor;
  /** Of the updates of each key. */
  readonly turns: Turns;
  /** An update in doubt is never decided anew, because it could count twice. */
  readonly updatesInDoubt: WritesInDoubt<Decision>;
}

/**
 * A bucket in which everyone sees the same value of a key at the same time. Each call needs a majority of the key's
 * replicas, and fails without one. All calls reject with a `CoterieError`.
 */
export class LinearizableBucket<T> extends ReadableBucket<
  VersionedRead<T>,
  VersionedEntry<T>,
  "r" | "w" | "level" | "mode" | "regions" | "monotonic"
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
      read: (key, options, sender) => this.#read(key, options, sender),
      show: (read) => this.#decoded(read),
      remove: (key, { version }, options) =>
        parts.linearizableKvClient.deleteVersion(parts.bucket, key, version, options),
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
    // A repeat is refused by its commit, whose error says that the first call is still in doubt.
    if (taken.operationId === undefined) linearizableKvClient.throwIfRefused(bucket, taken);
    return transactor.run(this.#parts, work, taken);
  }

  /** The usual value, without a schema, needs no promise. */
  #decoded(read: RawRead): VersionedRead<T> | Promise<VersionedRead<T>> {
    const { version = 0, receipt, ageMs } = read;
    return andThen(this.#parts.codec.decodeRead(read), (decoded): VersionedRead<T> => {
      if (decoded.kind !== "value") return { kind: "absent", version: 0, receipt };
      const { kind, value, expiresAtMs, roundedNumbers } = decoded;
      const found =
        expiresAtMs === undefined
          ? { kind, value, version, receipt }
          : { kind, value, version, receipt, expiresAtMs };
      if (ageMs !== undefined) Object.assign(found, { ageMs });
      return roundedNumbers === undefined ? found : { ...found, roundedNumbers };
    });
  }

  async #read(
    key: FullKey,
    options: LinearizableCallOptions,
    sender?: Sender,
  ): Promise<RawVersionedRead> {
    const { bucket, linearizableKvClient, ready } = this.#parts;
    if (sender === undefined) linearizableKvClient.throwIfRefused(bucket, options);
    return ready(options, (left) => linearizableKvClient.get(bucket, key, left, sender));
  }

  /**
   * Writes a value. With `ifVersion`, only if the key has this version: otherwise the call fails with
   * `VERSION_MISMATCH`, and the error has the present `version`.
   */
  async put(
    key: Key,
    value: T,
    options: LinearizablePutOptions = {},
    ...surplus: []
  ): Promise<VersionedWrite> {
    const { bucket, linearizableKvClient, codec, ready } = this.#parts;
    const taken = this.#parts.gate.take("put", options, surplus);
    const ownKey = keyInGroup(key, this.#parts.group);
    return linearizableKvClient.trackOperation({ bucket, key: ownKey }, taken, async () => {
      linearizableKvClient.throwIfRefused(bucket, taken);
      const raw = await codec.encode(value, ownKey);
      return ready(taken, (left) => linearizableKvClient.write(bucket, ownKey, raw, left));
    });
  }

  /** Deletes the key. With `ifVersion`, only if it has this version. */
  async delete(
    key: Key,
    options: LinearizableWriteOptions = {},
    ...surplus: []
  ): Promise<VersionedWrite> {
    const { bucket, linearizableKvClient, ready } = this.#parts;
    const taken = this.#parts.gate.take("delete", options, surplus);
    const ownKey = keyInGroup(key, this.#parts.group);
    return linearizableKvClient.trackOperation({ bucket, key: ownKey }, taken, async () => {
      linearizableKvClient.throwIfRefused(bucket, taken);
      return ready(taken, (left) => linearizableKvClient.write(bucket, ownKey, undefined, left));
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
    const { bucket, linearizableKvClient, codec } = this.#parts;
    const { operationId, ...taken } = this.#parts.gate.take("update", options);
    const ownKey = keyInGroup(key, this.#parts.group);
    const timeLeft = linearizableKvClient.timeLeft(taken);
    if (operationId !== undefined) {
      const written = await this.#repeatUpdate(ownKey, operationId, timeLeft());
      if (written !== undefined) return written;
    }
    const name = idOfKey(ownKey);
    const decide = async (left: () => LinearizableCallOptions) => {
      const read = await this.#read(ownKey, left());
      const { siblings, version } = read;
      const rounded: string[] = [];
      const before =
        siblings[0] &&
        (await shown(() => codec.decode(siblings[0]!, rounded), read, bucket, ownKey));
      const value = await this.#parts.turns.run(name, () =>
        codec.encodeChange(change(before), ownKey, rounded),
      );
      const expiry = expiryAfter(siblings, taken, false);
      const terms = { fence: taken.fence, ifVersion: version, ...expiry };
      const conditions = { ...taken, ...left(), ...terms };
      return () =>
        linearizableKvClient.write(bucket, ownKey, value, conditions).catch((error) => {
          this.#parts.updatesInDoubt.keep(ownKey, error, () => ({ value, terms }));
          throw error instanceof CoterieError ? withoutOperationId(error) : error;
        });
    };
    return this.#parts.turns.take(
      name,
      () => linearizableKvClient.untilFirst(ownKey, timeLeft(), decide),
      timeLeft(),
    );
  }

  /** Sends the write of an update in doubt again. Undefined if it was not carried out, and never will be. */
  async #repeatUpdate(
    key: FullKey,
    operationId: string,
    limits: LinearizableCallOptions,
  ): Promise<VersionedWrite | undefined> {
    const { bucket, linearizableKvClient: keys, updatesInDoubt } = this.#parts;
    const decision = (): Decision => {
      const known = updatesInDoubt.get(key, operationId);
      if (known !== undefined) return known;
      throw new CoterieError(
        "INVALID",
        `this store has no update with operationId "${operationId}" in doubt. A repeated call would write again: read the key to see what became of it`,
      );
    };
    const { value, terms } = decision();
    const options = { ...limits, ...terms, operationId };
    try {
      return await keys.trackOperation({ bucket, key }, options, () =>
        keys.write(bucket, key, value, options),
      );
    } catch (error) {
      if (!(error instanceof CoterieError) || error.code !== "VERSION_MISMATCH") throw error;
      // Of several repeats at the same time, only the first decides anew.
      decision();
      updatesInDoubt.forget(key, operationId);
      return undefined;
    }
  }
}
