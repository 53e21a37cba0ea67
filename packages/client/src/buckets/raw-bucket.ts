import { BucketMode } from "@coterie/wire";
import { CoterieError } from "../coterie-error.ts";
import { modeName } from "../definitions/bucket-guard.ts";
import { contextOf } from "../messages/key-messages.ts";
import type { LinearizableKvClient } from "../messages/linearizable-kv-client.ts";
import { Write } from "../messages/write.ts";
import type { BucketModeName } from "../options/bucket-options.ts";
import type {
  IncrementOptions,
  PutOptions,
  ReadOptions,
  TouchOptions,
  WriteOptions,
} from "../options/call-options.ts";
import { checkConditions } from "../options/option-checks.ts";
import type { RangeOptions, RangePage, RawRangeOptions } from "../ranges/group-range.ts";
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
import { type Step, typedDeletes, type ValueWrites } from "../writes/write-steps.ts";
import { type Incremented, increment } from "./increments.ts";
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
  /** For a write with that order, and for one without. */
  readonly writes: { readonly ordered: ValueWrites; readonly plain: ValueWrites };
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
  /** Reads one page of keys, like the `range` of other buckets. It also takes `keysOnly`. */
  declare readonly range: (
    options?: RangeOptions & Pick<ReadOptions, "bookmark"> & RawRangeOptions,
  ) => Promise<RangePage<RawEntry>>;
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
      remove: (write, read) =>
        this.isLinearizable
          ? linearizableKvClient.deleteVersion(write, read.version)
          : parts.writes.plain.send(write),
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
    return this.#write(this.#ownKey(key), ownValue, ownBasis, taken);
  }

  /**
   * Deletes what `seen` has seen. Other writes stay. In a linearizable bucket, `ifVersion` takes its place. In a bucket
   * with data types, an empty context deletes what is there now.
   */
  async delete(key: Key, seen: Seen, options: WriteOptions & RawConditions = {}): Promise<Written> {
    const taken = this.#parts.gate.take("delete", options);
    this.#parts.gate.checkBasis("delete", seen, taken);
    const ownSeen = typeof seen === "object" ? { context: snapshot(seen?.context) } : seen;
    return this.#write(this.#ownKey(key), undefined, ownSeen, taken);
  }

  /** Lets a value of an `lww` bucket expire later, and returns whether the key has one. See `MergedBucket.touch`. */
  async touch(key: Key, options: TouchOptions = {}): Promise<boolean> {
    const { kvClient, gate, order } = this.#parts;
    const call = kvClient.sender.begin(this.name, this.#ownKey(key), gate.take("touch", options));
    const touch = () => kvClient.touch(call);
    return order()?.take(call.name, touch, call.left()) ?? touch();
  }

  /** Adds to the number of a key, if the bucket is linearizable. See `LinearizableBucket.increment`. */
  async increment(key: Key, by = 1, options: IncrementOptions = {}): Promise<Incremented> {
    const taken = this.#parts.gate.take("increment", options);
    return increment(this.#parts, this.#ownKey(key), by, taken);
  }

  /** A put, or without `value` a delete. */
  #write(
    key: FullKey,
    value: RawValue | undefined,
    given: Basis,
    options: PutOptions & RawConditions,
  ): Promise<Written> {
    const { bucket, kvClient, writes } = this.#parts;
    const write = new Write(kvClient.sender, bucket, key, options, given).withValue(value);
    const order = this.#parts.order();
    if (order?.isTaken(write.name)) kvClient.sender.throwIfRefused(bucket, options);
    return (order ? writes.ordered : writes.plain).write(write);
  }
}

/** The step of a raw write that looks at the mode which its bucket turns out to have. */
export function byMode(scope: Scope, keys: LinearizableKvClient): Step {
  const { bucket, view } = scope;
  const hasMode = (mode: BucketMode): boolean => view.topology.buckets.get(bucket)?.mode === mode;
  const deleteTyped = typedDeletes(scope);
  /** Asks the nodes before it refuses, because the bucket may be newer than what this client knows. */
  const requireLinearizable = async (limits: CallLimits): Promise<void> => {
    const late = `no node has said in time whether bucket "${bucket}" is linearizable: nothing was done`;
    await waitInTime(view.refreshAnew(), limits, keys.sender, late);
    if (hasMode(BucketMode.LINEARIZABLE)) return;
    throw new CoterieError(
      "INVALID",
      `a version or a fence as the condition of a write needs a linearizable bucket, and "${bucket}" is none: "coterie bucket create NAME --mode linearizable" makes one`,
    );
  };
  const writeLinearizable = async (write: Write): Promise<Written> => {
    if (!hasMode(BucketMode.LINEARIZABLE)) await requireLinearizable(write);
    if (write.basis !== "unseen" && write.basis?.context?.length > 0) {
      throw new CoterieError(
        "INVALID",
        `bucket "${bucket}" is linearizable: a write there names the version that it replaces, not a context`,
      );
    }
    checkConditions(write.options);
    return printedBriefly({ ...(await keys.send(write)), context: new Uint8Array(0) });
  };
  return (write, next) => {
    const { ifVersion, fence } = write.options;
    if (hasMode(BucketMode.LINEARIZABLE) || ifVersion !== undefined || fence !== undefined)
      return writeLinearizable(write);
    const isTypedDelete = write.value === undefined && hasMode(BucketMode.TYPES);
    return isTypedDelete && contextOf(write.basis).length === 0 ? deleteTyped(write) : next(write);
  };
}
