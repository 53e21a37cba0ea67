import { toHex } from "@coterie/core";
import type {
  LinearizableCallOptions,
  LinearizablePutOptions,
  LinearizableWriteOptions,
} from "../call-options.ts";
import { CoterieError } from "../coterie-error.ts";
import type { OptionGate } from "../option-table.ts";
import type {
  LinearizableKvClient,
  RawVersionedRead,
  VersionedWrite,
} from "../requests/linearizable-kv-client.ts";
import type { Receipt } from "../result.ts";
import { type Key, keyBytes } from "../values/key.ts";
import type { RawRead } from "../values/raw-value.ts";
import { snapshot } from "../values/snapshot.ts";
import type { ValueCodec } from "../values/value-codec.ts";
import type { Readiness } from "./bucket-guard.ts";
import type { BucketDefinition, BucketOptions } from "./bucket-options.ts";
import type { KeysOptions } from "./key-range.ts";
import { type LiveKey, liveKeys, type ScanParts } from "./live-keys.ts";
import { refuseTouch } from "./refuse-touch.ts";
import { type RunningFunctions, Turns } from "./turns.ts";
import { expiryAfter, type UpdateOptions } from "./updates.ts";
import { KEY, type WatchOptions, watch } from "./watch.ts";

/** How a linearizable bucket is opened. A write never has a rival that survives, so there is nothing to merge. */
export interface LinearizableOptions<T> extends Omit<BucketOptions<T>, "definition" | "regions"> {
  readonly mode: "linearizable";
  /** Only the number of replicas and their home can be chosen. Each call needs a majority of them. */
  readonly definition?: Pick<BucketDefinition, "n" | "home">;
}

/** The value of a key with its version, or the fact that there is none. Version 0 stands for an absent key. */
export type VersionedRead<T> =
  | {
      readonly kind: "value";
      readonly value: T;
      readonly version: number;
      readonly receipt: Receipt;
    }
  | { readonly kind: "absent"; readonly version: 0; readonly receipt: Receipt };

/** Options of `keys` in a linearizable bucket. */
export interface LinearizableKeysOptions
  extends LinearizableCallOptions,
    Pick<KeysOptions, "prefix" | "after" | "limit" | "concurrency"> {}

export interface LinearizableBucketParts<T> {
  readonly bucket: string;
  readonly linearizableKvClient: LinearizableKvClient;
  readonly gate: OptionGate;
  readonly codec: ValueCodec<T>;
  readonly scan: ScanParts;
  /** Resolves when the bucket exists and is linearizable. */
  readonly ready: Readiness;
  readonly running: RunningFunctions;
}

/**
 * A bucket in which everyone sees the same value of a key at the same time. Each call needs a majority of the key's
 * replicas, and fails without one. All calls reject with a `CoterieError`.
 */
export class LinearizableBucket<T> {
  readonly #parts: LinearizableBucketParts<T>;
  readonly #updates: Turns;

  static {
    // For programs without types.
    Object.defineProperty(LinearizableBucket.prototype, "group", {
      value(this: { readonly name: string }): never {
        throw noGroups(this.name);
      },
    });
    refuseTouch(
      LinearizableBucket,
      "is linearizable: read the key, and put it with ifVersion and a new ttlMs",
    );
  }

  /** Use `Store.bucket`. */
  constructor(parts: LinearizableBucketParts<T>) {
    this.#parts = parts;
    this.#updates = new Turns(parts.linearizableKvClient.timers, parts.running);
  }

  get name(): string {
    return this.#parts.bucket;
  }

  /** Reads a key: `kind` is `"value"`, with the `value`, or `"absent"`. Both have the `version`. */
  async get(key: Key, options: LinearizableCallOptions = {}): Promise<VersionedRead<T>> {
    return this.#decoded(await this.#read(snapshot(key), this.#parts.gate.take("get", options)));
  }

  /**
   * Yields what `get` returns now, and then each new state. It may skip states, but not the latest one. It goes on
   * while nodes fail, and ends with `signal`, `break` or `store.close()`.
   */
  watch(
    key: Key,
    options: LinearizableCallOptions & WatchOptions = {},
  ): AsyncGenerator<VersionedRead<T>, void, undefined> {
    const { bucket, linearizableKvClient, scan, gate, ready } = this.#parts;
    const ownKey = snapshot(key);
    return gate.list("watch", options, (taken) =>
      watch(taken, {
        sender: scan.kvClient.sender,
        subject: KEY,
        read: async (each, sender) =>
          linearizableKvClient.get(bucket, ownKey, await ready(each), sender),
        show: (read) => this.#decoded(read),
      }),
    );
  }

  async #decoded({ siblings, version = 0, receipt }: RawRead): Promise<VersionedRead<T>> {
    const { codec } = this.#parts;
    const [stored] = siblings;
    if (stored === undefined) return { kind: "absent", version: 0, receipt };
    return { kind: "value", value: await codec.decode(stored), version, receipt };
  }

  async #read(key: Key, options: LinearizableCallOptions): Promise<RawVersionedRead> {
    const { bucket, linearizableKvClient, ready } = this.#parts;
    linearizableKvClient.throwIfRefused(options);
    return linearizableKvClient.get(bucket, key, await ready(options));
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
    const ownKey = snapshot(key);
    return linearizableKvClient.trackOperation({ bucket, key: ownKey }, taken, async () => {
      linearizableKvClient.throwIfRefused(taken);
      const raw = await codec.encode(value);
      return linearizableKvClient.write(bucket, ownKey, raw, await ready(taken));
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
    const ownKey = snapshot(key);
    return linearizableKvClient.trackOperation({ bucket, key: ownKey }, taken, async () => {
      linearizableKvClient.throwIfRefused(taken);
      return linearizableKvClient.write(bucket, ownKey, undefined, await ready(taken));
    });
  }

  /**
   * Reads a key and writes the result of `change`, unless the key has changed meanwhile: then it begins again. `change`
   * gets `undefined` if the key is absent, and can return `undefined` to delete it. What it throws ends the update, and
   * nothing is written. It may run several times, but only the write of its last run is carried out. Updates of one key
   * through this object run one after the other, so `change` cannot update the same key itself.
   */
  async update(
    key: Key,
    change: (value: T | undefined) => T | undefined | Promise<T | undefined>,
    options: Omit<LinearizablePutOptions, "ifVersion" | "operationId" | "firstAttempt"> &
      Pick<UpdateOptions, "keepExpiry"> = {},
  ): Promise<VersionedWrite> {
    const { bucket, linearizableKvClient, codec } = this.#parts;
    const taken = this.#parts.gate.take("update", options);
    const ownKey = snapshot(key);
    const timeLeft = linearizableKvClient.timeLeft(taken);
    const name = toHex(keyBytes(ownKey));
    const decide = async (left: () => LinearizableCallOptions) => {
      const { siblings, version } = await this.#read(ownKey, left());
      const before = siblings[0] && (await codec.decode(siblings[0]));
      const value = await this.#updates.run(name, () => codec.encodeChange(change(before)));
      const expiry = expiryAfter(siblings, taken, false);
      const conditions = { ...taken, ...left(), ...expiry, ifVersion: version };
      return () => linearizableKvClient.write(bucket, ownKey, value, conditions);
    };
    return this.#updates.take(
      name,
      () => linearizableKvClient.untilFirst(ownKey, timeLeft(), decide),
      timeLeft(),
    );
  }

  /**
   * Every live key once, in an order that stays the same. All partitions are searched, and each key is read. It is no
   * snapshot: a key that is written or deleted meanwhile may be included or not.
   */
  keys(options: LinearizableKeysOptions = {}): AsyncGenerator<LiveKey, void, undefined> {
    return this.#parts.gate.list("keys", options, (taken) => this.#keys(taken));
  }

  async *#keys(options: LinearizableKeysOptions): AsyncGenerator<LiveKey, void, undefined> {
    const { bucket, scan, ready } = this.#parts;
    await ready(options);
    yield* liveKeys(scan, bucket, options);
  }
}

export function noGroups(bucket: string): CoterieError {
  return new CoterieError(
    "INVALID",
    `bucket "${bucket}" is linearizable, so its keys have no groups: use a bucket of mode siblings, lww or types`,
  );
}
