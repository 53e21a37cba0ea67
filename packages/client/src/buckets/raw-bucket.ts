import { BucketMode } from "@coterie/wire";
import type { KeyCallRecord } from "../attempts/call.ts";
import type { Operation } from "../attempts/operation.ts";
import { CoterieError } from "../coterie-error.ts";
import { modeName } from "../definitions/bucket-guard.ts";
import { contextOf } from "../messages/key-messages.ts";
import type { LinearizableKvClient } from "../messages/linearizable-kv-client.ts";
import type { BucketModeName } from "../options/bucket-options.ts";
import type { PutOptions, TouchOptions, WriteOptions } from "../options/call-options.ts";
import { checkConditions } from "../options/option-checks.ts";
import type { LiveKey } from "../ranges/live-keys.ts";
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
    const { kvClient, linearizableKvClient, ready } = parts;
    super(parts, {
      read: (call, sender) =>
        ready(call, () => {
          if (!this.isLinearizable) return kvClient.read(call, sender);
          checkConditions(call.options);
          return linearizableKvClient.get(call, sender);
        }),
      show: (read) => read,
      remove: (operation, call, read) =>
        this.isLinearizable
          ? linearizableKvClient.deleteVersion(operation, call, read.version)
          : kvClient.put(operation, call, undefined, read),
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

  /** The time to live of the bucket in milliseconds, as of this client's last read of it. Undefined: it has none. */
  get ttlMs(): number | undefined {
    return this.#parts.view.ttlOf(this.name) || undefined;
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
    const call = kvClient.sender.begin(this.name, this.#ownKey(key), gate.take("touch", options));
    const touch = () => kvClient.touch(call);
    return order()?.take(call.name, touch, call.left()) ?? touch();
  }

  /** A put, or without `value` a delete. */
  #inOrder(
    key: FullKey,
    value: RawValue | undefined,
    given: Basis,
    options: PutOptions & RawConditions,
  ): Promise<Written> {
    const { bucket, kvClient, operations, ready } = this.#parts;
    const call = kvClient.sender.begin(bucket, key, options);
    const order = this.#parts.order();
    const subject = { bucket, key, isOrdered: order !== undefined };
    return operations.run(subject, options, (operation) => {
      if (order === undefined) return ready(call, () => this.#send(operation, call, value, given));
      // The first attempt may have been made in another process, with no more than the given basis.
      const basis = (): Basis =>
        operation.recall("basis") ??
        operation.choose(
          "basis",
          operation.isIdFromCaller ? given : order.basisOf(operation, call, given),
        );
      const remember = ({ context }: Written): void =>
        order.lastSeen.keepWritten(call, context, () => kvClient.get(bucket, key, {}));
      const write = () => ready(call, () => this.#send(operation, call, value, basis(), remember));
      if (!order.isTaken(call.name)) return order.take(call.name, write, options);
      kvClient.sender.throwIfRefused(bucket, options);
      const isBlind =
        contextOf(given).length === 0 && (options.ifVersion ?? options.fence) === undefined;
      return isBlind ? order.replace(call, write) : order.take(call.name, write, call.left());
    });
  }

  #send(
    operation: Operation,
    call: KeyCallRecord<PutOptions & RawConditions>,
    value: RawValue | undefined,
    basis: Basis,
    onWritten?: (written: Written) => void,
  ): Promise<Written> {
    const { kvClient } = this.#parts;
    const { ifVersion, fence } = call.options;
    if (this.isLinearizable || ifVersion !== undefined || fence !== undefined)
      return this.#write(operation, call, value, basis);
    return value === undefined && this.hasDataTypes && contextOf(basis).length === 0
      ? deleteTypedKey(operation, kvClient, call)
      : kvClient.put(operation, call, value, basis, onWritten);
  }

  async #write(
    operation: Operation,
    call: KeyCallRecord<PutOptions & RawConditions>,
    value: RawValue | undefined,
    basis: Basis,
  ): Promise<Written> {
    if (!this.isLinearizable) await this.#requireLinearizable(call);
    if (basis !== "unseen" && basis?.context?.length > 0) {
      throw new CoterieError(
        "INVALID",
        `bucket "${this.name}" is linearizable: a write there names the version that it replaces, not a context`,
      );
    }
    checkConditions(call.options);
    const written = await this.#parts.linearizableKvClient.write(operation, call, value);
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
