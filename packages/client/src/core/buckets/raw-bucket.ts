import { BucketMode } from "@coterie/wire";
import { CoterieError } from "../coterie-error.ts";
import { modeName } from "../definitions/bucket-guard.ts";
import type { BucketModeName } from "../options/bucket-options.ts";
import type { PutOptions, TouchOptions, WriteOptions } from "../options/call-options.ts";
import type { LiveKey } from "../ranges/live-keys.ts";
import { contextOf } from "../requests/key-messages.ts";
import type { LinearizableKvClient } from "../requests/linearizable-kv-client.ts";
import type { Operation } from "../requests/operation.ts";
import type { Basis, Seen, Written } from "../result.ts";
import { type CallLimits, waitInTime } from "../time/call-time.ts";
import { Atomic } from "../transactions/atomic.ts";
import type { Commits } from "../transactions/commits.ts";
import { type Member, makeJoinable } from "../transactions/members.ts";
import { type FullKey, groupBytes, type Key, ownKey } from "../values/key.ts";
import { printedBriefly } from "../values/printed.ts";
import type { RawRead, RawValue } from "../values/raw-value.ts";
import { snapshot } from "../values/snapshot.ts";
import type { WriteOrder } from "../writes/write-order.ts";
import { deleteTypedKey } from "./delete-typed-key.ts";
import { ReadableBucket, type Scope } from "./readable-bucket.ts";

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
  /** How many nodes store data. A higher `r` or `w` cannot be met until others join. */
  readonly owners?: number;
}

export interface RawBucketParts extends Scope {
  /** Undefined unless the bucket is `lww`, as far as this client knows. */
  readonly order: () => WriteOrder | undefined;
  readonly linearizableKvClient: LinearizableKvClient;
  readonly commits: Commits;
}

const AS_STORED: Member<RawValue>["codec"] = {
  encode: async (value) => ({ bytes: snapshot(value?.bytes), encoding: value?.encoding }),
  decode: async ({ bytes, encoding }) => ({ bytes, encoding }),
};

/**
 * The stored bytes of a bucket, in any mode and encoding. For tools that copy data without decoding it. All calls
 * reject with a `CoterieError`.
 */
export class RawBucket extends ReadableBucket<RawRead, RawEntry> {
  readonly #parts: RawBucketParts;

  /** Use `Store.rawBucket`. */
  constructor(parts: RawBucketParts) {
    const { bucket, kvClient, linearizableKvClient, ready } = parts;
    super(parts, {
      read: (key, options, sender) =>
        ready(options, (left) =>
          this.isLinearizable
            ? linearizableKvClient.get(bucket, key, left, sender)
            : kvClient.get(bucket, key, left, sender),
        ),
      show: (read) => read,
      remove: (operation, key, read, options) =>
        this.isLinearizable
          ? linearizableKvClient.deleteVersion(operation, bucket, key, read.version, options)
          : kvClient.delete(operation, bucket, key, read, options),
    });
    this.#parts = parts;
    makeJoinable(this, { ...parts, codec: AS_STORED });
  }

  /** Undefined if this client does not know the bucket. `Store.buckets` asks the nodes anew. */
  get mode(): BucketModeName | undefined {
    const known = this.#parts.view.topology.buckets.get(this.name);
    return known && modeName(known.mode);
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
    const { buckets, ownerCount: owners } = this.#parts.view.topology;
    const known = buckets.get(this.name);
    return known && { n: known.n, r: known.r, rMin: known.rMin, w: known.w, owners };
  }

  /**
   * The keys of one group, with the same calls. They lie at the same replicas and in order, so one request reads a
   * range of them. A group need not be created, and this call sends nothing.
   */
  group(name: Key): RawBucket {
    return new RawBucket({ ...this.#parts, group: groupBytes(name, this.#parts.group) });
  }

  /** Begins a transaction, if the bucket is linearizable. See `LinearizableBucket.atomic`. */
  atomic(): Atomic<RawValue> {
    return new Atomic({ ...this.#parts, codec: AS_STORED });
  }

  #ownKey(key: Key): FullKey {
    return ownKey(key, this.#parts.group);
  }

  /** Replaces exactly what `basis` has seen. In a linearizable bucket, `ifVersion` takes its place. */
  async put(
    key: Key,
    value: RawValue,
    basis: Basis,
    options: PutOptions & RawConditions = {},
  ): Promise<Written> {
    const taken = this.#parts.gate.take("put", options);
    this.#parts.gate.checkBasis("put", basis, taken);
    const ownValue = { bytes: snapshot(value.bytes), encoding: value.encoding };
    const ownBasis = basis === "unseen" ? basis : { context: snapshot(basis?.context) };
    return this.#inOrder(this.#ownKey(key), ownValue, ownBasis, taken);
  }

  /**
   * Deletes what `seen` has seen. Other writes stay. In a linearizable bucket, `ifVersion` takes its place. In a bucket
   * with data types, an empty context deletes what is there now.
   */
  async delete(key: Key, seen: Seen, options: WriteOptions & RawConditions = {}): Promise<Written> {
    const taken = this.#parts.gate.take("delete", options);
    this.#parts.gate.checkBasis("delete", seen, taken);
    const ownSeen = typeof seen === "object" ? { context: snapshot(seen?.context) } : seen;
    return this.#inOrder(this.#ownKey(key), undefined, ownSeen, taken);
  }

  /** Lets a value of an `lww` bucket expire later, and returns whether the key has one. See `MergedBucket.touch`. */
  async touch(key: Key, options: TouchOptions = {}): Promise<boolean> {
    const { kvClient, gate, order } = this.#parts;
    const ownKey = this.#ownKey(key);
    const left = kvClient.timeLeft(gate.take("touch", options));
    const touch = () => kvClient.touch(this.name, ownKey, left());
    return order()?.take(ownKey, touch, left()) ?? touch();
  }

  /** A put, or without `value` a delete. */
  #inOrder(
    key: FullKey,
    value: RawValue | undefined,
    given: Basis,
    options: PutOptions & RawConditions,
  ): Promise<Written> {
    const { bucket, kvClient, operations, ready } = this.#parts;
    const order = this.#parts.order();
    const subject = { bucket, key, isOrdered: order !== undefined };
    return operations.run(subject, options, (operation, inTurn) => {
      if (order === undefined)
        return ready(inTurn, (each) => this.#send(operation, key, value, given, each));
      // The first attempt may have been made in another process, with no more than the given basis.
      const basis = (): Basis =>
        operation.recall("basis") ??
        operation.choose(
          "basis",
          operation.isIdFromCaller ? given : order.basisOf(operation, key, given),
        );
      const send = async (limits: typeof options): Promise<Written> => {
        const written = await ready(limits, (each) =>
          this.#send(operation, key, value, basis(), each),
        );
        const read = () => kvClient.get(this.#parts.bucket, key, {});
        order.lastSeen.keepWritten(key, written.context, read);
        return written;
      };
      if (!order.isTaken(key)) return order.take(key, () => send(options), options);
      kvClient.throwIfRefused(this.#parts.bucket, options);
      const left = kvClient.timeLeft(options);
      const write = () => send(left());
      const isBlind =
        contextOf(given).length === 0 && (options.ifVersion ?? options.fence) === undefined;
      return isBlind ? order.replace(key, write, options, left) : order.take(key, write, left());
    });
  }

  async #send(
    operation: Operation,
    key: FullKey,
    value: RawValue | undefined,
    basis: Basis,
    options: PutOptions & RawConditions,
  ): Promise<Written> {
    const { bucket, kvClient } = this.#parts;
    if (this.isLinearizable) return this.#write(operation, key, value, basis, options);
    if (options.ifVersion !== undefined || options.fence !== undefined) {
      const left = kvClient.timeLeft(options);
      await this.#requireLinearizable(left());
      return this.#write(operation, key, value, basis, left());
    }
    if (value !== undefined)
      return (await kvClient.put(operation, bucket, key, value, basis, options)).written;
    return this.hasDataTypes && contextOf(basis).length === 0
      ? deleteTypedKey(operation, kvClient, bucket, key, options)
      : kvClient.delete(operation, bucket, key, basis, options);
  }

  async #write(
    operation: Operation,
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
      operation,
      this.name,
      key,
      value,
      options,
    );
    return printedBriefly({ ...written, context: new Uint8Array(0) });
  }

  /** Asks the nodes before it refuses, because the bucket may be newer than what this client knows. */
  async #requireLinearizable(limits: CallLimits): Promise<void> {
    const { view, kvClient } = this.#parts;
    const late = `no node has said in time whether bucket "${this.name}" is linearizable: nothing was done`;
    await waitInTime(view.refreshAnew(), limits, kvClient.sender, late);
    if (this.isLinearizable) return;
    throw new CoterieError(
      "INVALID",
      `a version or a fence as the condition of a write needs a linearizable bucket, and "${this.name}" is none: "coterie bucket create NAME --mode linearizable" makes one`,
    );
  }
}
