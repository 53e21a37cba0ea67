import { toHex } from "@coterie/core";
import type {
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
import type { Sender } from "../requests/waiting-sender.ts";
import type { Receipt } from "../result.ts";
import { type Key, keyBytes } from "../values/key.ts";
import type { RawRead } from "../values/raw-value.ts";
import { shown } from "../values/shown.ts";
import { snapshot } from "../values/snapshot.ts";
import type { ValueCodec } from "../values/value-codec.ts";
import type { BucketDefinition, BucketOptions } from "./bucket-options.ts";
import type { KeysOptions } from "./key-range.ts";
import { ReadableKeys, type Scope } from "./readable-bucket.ts";
import { refuseTouch } from "./refuse-touch.ts";
import { type RunningFunctions, Turns } from "./turns.ts";
import { expiryAfter, type UpdateOptions } from "./updates.ts";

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
      /** When the value expires, in milliseconds since the Unix epoch. Absent: never. */
      readonly expiresAtMs?: number;
    }
  | { readonly kind: "absent"; readonly version: 0; readonly receipt: Receipt };

/** Options of `keys` in a linearizable bucket. */
export interface LinearizableKeysOptions
  extends LinearizableCallOptions,
    Pick<KeysOptions, "prefix" | "after" | "limit" | "concurrency"> {}

export interface LinearizableBucketParts<T> extends Scope {
  readonly linearizableKvClient: LinearizableKvClient;
  readonly codec: ValueCodec<T>;
  readonly running: RunningFunctions;
}

/**
 * A bucket in which everyone sees the same value of a key at the same time. Each call needs a majority of the key's
 * replicas, and fails without one. All calls reject with a `CoterieError`.
 */
export class LinearizableBucket<T> extends ReadableKeys<
  VersionedRead<T>,
  LinearizableCallOptions,
  LinearizableKeysOptions
> {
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
    super(parts, {
      read: (key, options, sender) => this.#read(key as Key, options, sender),
      show: (read) => this.#decoded(read),
    });
    this.#parts = parts;
    this.#updates = new Turns(parts.linearizableKvClient.timers, parts.running);
  }

  async #decoded({ siblings, version = 0, receipt }: RawRead): Promise<VersionedRead<T>> {
    const { codec } = this.#parts;
    const [stored] = siblings;
    if (stored === undefined) return { kind: "absent", version: 0, receipt };
    const read = { kind: "value", value: await codec.decode(stored), version, receipt } as const;
    return stored.expiresAtMs === undefined ? read : { ...read, expiresAtMs: stored.expiresAtMs };
  }

  async #read(
    key: Key,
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
    const ownKey = snapshot(key);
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
    const ownKey = snapshot(key);
    return linearizableKvClient.trackOperation({ bucket, key: ownKey }, taken, async () => {
      linearizableKvClient.throwIfRefused(bucket, taken);
      return ready(taken, (left) => linearizableKvClient.write(bucket, ownKey, undefined, left));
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
      const read = await this.#read(ownKey, left());
      const { siblings, version } = read;
      const before =
        siblings[0] && (await shown(() => codec.decode(siblings[0]!), read, bucket, ownKey));
      const value = await this.#updates.run(name, () => codec.encodeChange(change(before), ownKey));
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
}

export function noGroups(bucket: string): CoterieError {
  return new CoterieError(
    "INVALID",
    `bucket "${bucket}" is linearizable, so its keys have no groups: use a bucket of mode siblings, lww or types`,
  );
}
