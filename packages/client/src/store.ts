import {
  type Clock,
  systemClock,
  systemRandom,
  systemTimers,
  TRAFFIC,
  toHex,
  warnOnce,
} from "@coterie/core";
import { LINK_LIMITS as ALL_LINK_LIMITS, type LinkLimits } from "@coterie/peer-session";
import { LEASE_BUCKETS } from "@coterie/wire";
import type { CallQueue } from "./attempts/call-queue.ts";
import { RequestSender } from "./attempts/request-sender.ts";
import { type Bookmark, BookmarkEntries } from "./bookmarks/bookmark.ts";
import { BucketOpener, type TypeOptions } from "./bucket-opener.ts";
import type { LinearizableBucket, LinearizableOptions } from "./buckets/linearizable-bucket.ts";
import type { MergedBucket } from "./buckets/merged-bucket.ts";
import type { RawBucket } from "./buckets/raw-bucket.ts";
import type { SiblingBucket } from "./buckets/sibling-bucket.ts";
import { CoterieError } from "./coterie-error.ts";
import {
  BucketAdmin,
  type BucketChanged,
  bucketInfoOf,
  type DropBucketOptions,
} from "./definitions/bucket-admin.ts";
import { ClusterView } from "./links/cluster-view.ts";
import { Election, type ElectionOptions } from "./locks/election.ts";
import { Lease } from "./locks/lease.ts";
import { type Lock, type LockOptions, type LockPorts, takeLock } from "./locks/lock.ts";
import type { LockRecord } from "./locks/lock-claim.ts";
import { VersionWatch } from "./locks/version-watch.ts";
import { KvClient } from "./messages/kv-client.ts";
import { LinearizableKvClient } from "./messages/linearizable-kv-client.ts";
import type {
  AlterBucketOptions,
  BucketInfo,
  BucketOptions,
  Merge,
} from "./options/bucket-options.ts";
import { joinDefaults } from "./options/call-defaults.ts";
import type { Indexes, IndexQuery } from "./options/index-types.ts";
import { checkCallOptions } from "./options/option-checks.ts";
import { OptionGate } from "./options/option-table.ts";
import { REMEMBERED_MAX } from "./recent.ts";
import { checkStoreOptions, type StoreOptions, type StorePorts } from "./store-options.ts";
import type { CallLimits } from "./time/call-time.ts";
import type { LossIn, NameOfUnstorable, Unstorable } from "./values/storable.ts";
import { RunningFunctions } from "./writes/running-functions.ts";

/** How a bucket that resolves conflicts is opened. `{ mode: "lww" }` and `{ merge: "lww" }` are the same. */
type Merging<T> =
  { merge: Merge<T>; mode?: "siblings" | "lww" | undefined } | { mode: "lww"; merge?: undefined };

/** No value has this type. It makes the compiler's message helpful when a merge fits no form of `bucket`. */
type MergeAdvice =
  "A merge is 'lww' (the last write wins) or a function that makes one value of two. A function allows no indexes";

/**
 * No value has this type either. The compiler explains a mistake by the last form of `bucket`. With this in that form,
 * it names the wrong field of an index, and not the mode.
 */
type IndexAdvice<T> = {
  mode?: "siblings" | "lww" | "linearizable" | undefined;
  indexes: "Write `as const` after indexes in a variable" | Indexes<T>;
  "indexes need a fixed mode, and no merge function": never;
};

/** How a bucket with indexes is opened. */
type Indexed<I> = {
  /** The fields of each index, by its name. The bucket's first use adds those that it lacks, and drops none. */
  readonly indexes: I;
  readonly encoding?: "json";
};

/** The type of the queries of each index. If a caller names `T` but not `I`, the compiler does not infer `I`. */
type QueriesOf<T, I> = string extends keyof I
  ? Record<string, IndexQuery<T>>
  : { [Name in keyof I]: IndexQuery<T, I[Name]> };

const CONNECT_TIMEOUT_MS = 5_000;
/** A client gives up on a silent node sooner than nodes do, because it can ask another one. */
const LINK_LIMITS: Partial<LinkLimits> = {
  silenceMs: TRAFFIC.sdk.silenceMs,
  connectTimeoutMs: 1_000,
};

/**
 * Connects to a cluster over any transport. `addresses` are those of some nodes. The client learns the others from
 * them. Rejects with a `CoterieError` if none of them answers in time.
 */
export async function openStore(
  addresses: readonly string[],
  ports: StorePorts,
  options: StoreOptions = {},
): Promise<Store> {
  if (addresses.length === 0) {
    throw new CoterieError(
      "INVALID",
      "no address of a node is given: pass host:port, or several with commas",
    );
  }
  const store = new Store(addresses, ports, options);
  try {
    await store.ready(options.connectTimeoutMs ?? CONNECT_TIMEOUT_MS);
  } catch (error) {
    store.close();
    throw error;
  }
  return store;
}

/** A connection to a cluster. It gives access to buckets, and has one session to each node until `close`. */
export class Store implements AsyncDisposable {
  readonly #view: ClusterView;
  readonly #sender: RequestSender;
  readonly #opener: BucketOpener;
  readonly #admin: BucketAdmin;
  readonly #gate: OptionGate;
  readonly #ports: LockPorts;
  /** What waits for longer than a call. */
  readonly #whenClosed = new Set<() => void>();
  readonly #kvClient: KvClient;

  /** Use `openStore` or `connect`. */
  constructor(
    seeds: readonly string[],
    {
      dialer,
      clock = systemClock,
      timers = systemTimers,
      lockTime,
      random = systemRandom,
      asyncStorage,
      keystream,
      aboutProcess,
      tableSize = REMEMBERED_MAX,
    }: StorePorts,
    options: StoreOptions,
  ) {
    checkStoreOptions(options);
    const defaults = joinDefaults(options.defaults);
    const timeoutMs = defaults?.timeoutMs ?? options.timeoutMs ?? TRAFFIC.sdk.timeoutMs;
    const { callsMax = TRAFFIC.sdk.callsMax, name = "client", limits = {} } = options;
    const ports = { dialer, clock, timers, random };
    const { onWarning = () => {} } = options;
    this.#gate = new OptionGate("store", warnOnce(onWarning));
    this.#gate.take("connect", options);
    for (const limit of Object.keys(limits)) {
      if (!(limit in ALL_LINK_LIMITS))
        throw new CoterieError("INVALID", `connect has no limit "${limit}"`);
    }
    const { discover = true, failFast = false, connectTimeoutMs = CONNECT_TIMEOUT_MS } = options;
    // With `failFast` there is only one attempt to connect, so it may take all the time.
    const patience = failFast && Number.isFinite(connectTimeoutMs) ? { connectTimeoutMs } : {};
    const linkLimits = { ...LINK_LIMITS, ...patience, ...limits };
    this.#view = new ClusterView({
      ...ports,
      seeds: [...seeds],
      name,
      limits: linkLimits,
      discover,
      region: options.region,
      zone: options.zone,
      failover: options.failover,
      onWarning,
      failFast,
      tableSize,
    });
    const view = this.#view;
    const { tracer } = options;
    const sender = new RequestSender({
      ...ports,
      view,
      callsMax,
      failFast,
      tableSize,
      timeoutMs,
      tracer,
    });
    this.#sender = sender;
    const urgentKvClient = new LinearizableKvClient(sender, view, true);
    const versions = new VersionWatch(this.#sender, urgentKvClient, lockTime ?? timers);
    // No promise may depend on the wall clock of this machine.
    const clusterClock: Clock = {
      nowMs: () => this.#view.nodesClock.likeliestMs,
      monotonicMs: () => (lockTime ?? clock).monotonicMs(),
    };
    this.#ports = {
      ...ports,
      clock: clusterClock,
      timers: lockTime ?? timers,
      timeoutMs,
      timeLeft: (limits) => sender.timeLeft(limits),
      whenClosed: this.#whenClosed,
      versions,
    };
    this.#admin = new BucketAdmin({ sender, view });
    this.#kvClient = new KvClient(sender, view, keystream);
    this.#opener = new BucketOpener({
      sender,
      view,
      failFast,
      onWarning,
      defaults,
      kvClient: this.#kvClient,
      urgentKvClient,
      running: new RunningFunctions(this.#sender, asyncStorage),
      admin: this.#admin,
      storeGate: this.#gate,
      clock: clusterClock,
      lock: (key, options) =>
        this.lock(key, { ...options, about: options.about ?? aboutProcess?.() ?? name }),
    });
  }

  /** Resolves when a node has said where keys are. `openStore` has waited for this. */
  ready(timeoutMs: number): Promise<void> {
    return this.#view.open(timeoutMs);
  }

  /**
   * A bucket whose values merge by themselves: counters, sets, registers, flags, or maps of them. They are changed
   * without a read first. The bucket's first use creates it if it does not exist.
   *
   * @example
   * const carts = store.bucket("carts", { type: set<string>() });
   * await carts.add("alice", "milk");
   */
  bucket<Value, Bucket>(name: string, options: TypeOptions<Bucket, Value>): Bucket;
  /** A bucket of bytes that merges conflicts, or keeps the last write with `"lww"`. */
  bucket(
    name: string,
    options: BucketOptions<Uint8Array> & { encoding: "bytes" } & Merging<Uint8Array>,
  ): MergedBucket<Uint8Array>;
  /** A bucket of bytes that shows conflicts as siblings. */
  bucket(
    name: string,
    options: BucketOptions<Uint8Array> & {
      encoding: "bytes";
      merge?: undefined;
      mode?: "siblings" | undefined;
    },
  ): SiblingBucket<Uint8Array>;
  /** A bucket of text that merges conflicts, or keeps the last write with `"lww"`. */
  bucket(
    name: string,
    options: BucketOptions<string> & { encoding: "utf8" } & Merging<string>,
  ): MergedBucket<string>;
  /** A bucket of text that shows conflicts as siblings. */
  bucket(
    name: string,
    options: BucketOptions<string> & {
      encoding: "utf8";
      merge?: undefined;
      mode?: "siblings" | undefined;
    },
  ): SiblingBucket<string>;
  /** A bucket of bytes that merges conflicts, with the type given. */
  bucket<_ extends Uint8Array>(
    name: string,
    options: BucketOptions<Uint8Array> & { encoding: "bytes" } & Merging<Uint8Array>,
  ): MergedBucket<Uint8Array>;
  /** A bucket of bytes that shows conflicts as siblings, with the type given. */
  bucket<_ extends Uint8Array>(
    name: string,
    options: BucketOptions<Uint8Array> & {
      encoding: "bytes";
      merge?: undefined;
      mode?: "siblings" | undefined;
    },
  ): SiblingBucket<Uint8Array>;
  /** A bucket of certain texts, such as ids with their own type, that merges conflicts. */
  bucket<T extends string>(
    name: string,
    options: BucketOptions<T> & { encoding: "utf8" } & Merging<T>,
  ): MergedBucket<T>;
  /** A bucket of certain texts that shows conflicts as siblings. */
  bucket<T extends string>(
    name: string,
    options: BucketOptions<T> & {
      encoding: "utf8";
      merge?: undefined;
      mode?: "siblings" | undefined;
    },
  ): SiblingBucket<T>;
  /**
   * Returns no bucket, because JSON would lose a part of such values. `reason` says which part, and what to do. A
   * `schema` that restores it also helps.
   */
  bucket<T>(
    name: NameOfUnstorable<T>,
    options?: BucketOptions<T> & {
      encoding?: "json";
      schema?: undefined;
      indexes?: Indexes;
      merge?: Merge<T> | undefined;
      mode?: "siblings" | "lww" | undefined;
    },
  ): Unstorable<LossIn<T>>;
  /** A bucket that keeps the last write, with indexes. A bucket with a merge function has none. */
  bucket<T, const I extends Indexes<T> = Indexes<T>>(
    name: string,
    options: BucketOptions<T> & Indexed<I> & Merging<T> & { merge?: "lww" | undefined },
  ): MergedBucket<T, QueriesOf<T, I>>;
  /**
   * A bucket of JSON values that resolves conflicts by itself. A function merges two values when they are read. With
   * `"lww"` the nodes keep the last write and lose the other one. This call sends nothing to the cluster. The bucket's
   * first use creates it if it does not exist. It fails with `MODE_MISMATCH` if the bucket exists with another way to
   * resolve conflicts.
   *
   * @example
   * const carts = store.bucket("carts", { merge: union<string>() });
   * await carts.update("alice", (cart = []) => [...cart, "milk"]);
   */
  bucket<T>(
    name: string,
    options: BucketOptions<T> & { encoding?: "json" } & Merging<T>,
  ): MergedBucket<T>;
  /** A linearizable bucket of bytes. */
  bucket(
    name: string,
    options: LinearizableOptions<Uint8Array> & { encoding: "bytes" },
  ): LinearizableBucket<Uint8Array>;
  /** A linearizable bucket of text. */
  bucket<T extends string = string>(
    name: string,
    options: LinearizableOptions<T> & { encoding: "utf8" },
  ): LinearizableBucket<T>;
  /** Returns no bucket, because JSON would lose a part of such values. */
  bucket<T>(
    name: NameOfUnstorable<T>,
    options: LinearizableOptions<T> & {
      encoding?: "json";
      schema?: undefined;
      indexes?: Indexes;
    },
  ): Unstorable<LossIn<T>>;
  /** A linearizable bucket with indexes. */
  bucket<T, const I extends Indexes<T> = Indexes<T>>(
    name: string,
    options: LinearizableOptions<T> & Indexed<I>,
  ): LinearizableBucket<T, QueriesOf<T, I>>;
  /** A bucket with siblings and indexes. */
  bucket<T, const I extends Indexes<T> = Indexes<T>>(
    name: string,
    options: BucketOptions<T> & Indexed<I> & { merge?: undefined; mode?: "siblings" | undefined },
  ): SiblingBucket<T, QueriesOf<T, I>>;
  /**
   * A bucket of JSON values for data that must not have two answers: balances, unique names, who does a job. Each key
   * is linearizable, and writes can depend on its version (compare-and-set). Calls need a majority of the key's
   * replicas. This call sends nothing to the cluster. The bucket's first use creates it if it does not exist.
   *
   * @example
   * const accounts = store.bucket<number>("accounts", { mode: "linearizable" });
   * await accounts.update("alice", (balance = 0) => balance + 10);
   */
  bucket<T>(
    name: string,
    options: LinearizableOptions<T> & { encoding?: "json" },
  ): LinearizableBucket<T>;
  /**
   * A bucket of JSON values that returns concurrent writes as siblings, which the caller resolves. This call sends
   * nothing to the cluster. The bucket's first use creates it if it does not exist. It fails with `MODE_MISMATCH` if
   * the bucket exists with another way to resolve conflicts.
   *
   * @example
   * const notes = store.bucket<{ text: string }>("notes");
   * const read = await notes.get("n1");
   * await notes.put("n1", { text: "milk" }, read); // replaces what the read has seen
   */
  bucket<T, _ = never>(
    name: string,
    options?: BucketOptions<T> & { encoding?: "json"; merge?: MergeAdvice | undefined } & (
        | { mode?: "siblings" | undefined; indexes?: undefined }
        | IndexAdvice<T>
      ),
  ): SiblingBucket<T>;
  bucket(name: string, options: object = {}): unknown {
    return this.#opener.open(name, options);
  }

  /**
   * Waits until this process alone has the lock, and keeps it until `release` or the end of an `await using` block. The
   * lock is the key `name` of the linearizable bucket "locks", so `coterie get locks NAME` shows who holds it.
   *
   * @example
   * await using lock = await store.lock("nightly-report", { ttlMs: 10_000 });
   * await reports.put("today", report, { fence: lock.token, signal: lock.signal });
   */
  lock(name: string, options: LockOptions = {}): Promise<Lock> {
    return takeLock(
      this.#opener.leases(LEASE_BUCKETS.locks),
      name,
      this.#gate.take("lock", options),
      this.#ports,
    );
  }

  /** The lock `name`, for a holder that renews it by itself, perhaps from another process. This call sends nothing. */
  lease(name: string): Lease {
    return new Lease(this.#opener.leases(LEASE_BUCKETS.locks), name, this.#gate, this.#ports);
  }

  /**
   * An election, in which one process at a time leads. This call sends nothing to the cluster. The leader is in the
   * linearizable bucket "elections".
   *
   * @example
   * await using lead = await store.election("scheduler").campaign("10.0.0.5:8080");
   */
  election(name: string, options: ElectionOptions = {}): Election {
    const bucket = this.bucket<LockRecord>(LEASE_BUCKETS.elections, { mode: "linearizable" });
    return new Election(
      { bucket, leases: this.#opener.leases(bucket.name), gate: this.#gate },
      name,
      this.#gate.take("election", options),
      this.#ports,
    );
  }

  /** A bucket's stored bytes. Its first write creates it, with the defaults, if it does not exist. */
  rawBucket(name: string, options: Pick<BucketOptions<unknown>, "defaults"> = {}): RawBucket {
    // As the argument of `map`, this gets an index after the name.
    return this.#opener.openRaw(name, typeof options === "number" ? {} : options);
  }

  /**
   * Makes a queue that paces your own bulk work in a bucket, as `getMany` and `putMany` do theirs. Pass the limits that
   * its calls have.
   *
   * @example
   * const queue = store.callQueue("files");
   * const putOne = ({ name, bytes }) => queue.run(() => files.put(name, bytes), { sentBytes: bytes.length });
   * await Promise.all(uploads.map(putOne));
   */
  callQueue(bucket: string, options: CallLimits = {}): CallQueue {
    if (typeof bucket !== "string")
      throw new CoterieError("INVALID", "callQueue takes the name of a bucket");
    const limits = this.#gate.take("callQueue", options);
    checkCallOptions(limits);
    return this.#kvClient.newQueue(bucket, limits);
  }

  /** The buckets that exist, asked for now. Throws `UNAVAILABLE` if no node answers. */
  async buckets(): Promise<BucketInfo[]> {
    if (!(await this.#view.refreshWithin(this.#ports.timeoutMs))) {
      const { whyForbidden } = this.#view.links;
      if (whyForbidden !== undefined) throw new CoterieError("FORBIDDEN", whyForbidden);
      throw new CoterieError("UNAVAILABLE", "no node has answered which buckets there are");
    }
    return [...this.#view.topology.buckets.values()].map(bucketInfoOf);
  }

  /**
   * The definition of one bucket, or undefined if there is none. Rejects with `FORBIDDEN` if the user has no permission
   * for this name. `buckets` only leaves such a bucket out.
   */
  async bucketInfo(name: string): Promise<BucketInfo | undefined> {
    const listed = (await this.buckets()).find((bucket) => bucket.name === name);
    return listed ?? this.#admin.findUnlisted(name);
  }

  /**
   * Drops a bucket with all its keys, which only a backup can bring back. Nodes free the space in the background.
   * Needs a majority of the nodes, and the permission `admin`. Calls of open buckets of this name fail until it is
   * created again.
   */
  async dropBucket(name: string, options: DropBucketOptions = {}): Promise<BucketChanged> {
    return this.#admin.drop(name, this.#gate.take("dropBucket", options));
  }

  /**
   * Changes r, w, the time to live or the indexes of a bucket. Needs a majority of the nodes, and the permission
   * `admin`.
   *
   * @example
   * await store.alterBucket("sessions", { ttlMs: 3_600_000 });
   */
  async alterBucket(name: string, options: AlterBucketOptions): Promise<BucketChanged> {
    return this.#admin.alter(name, this.#gate.take("alterBucket", options));
  }

  /**
   * The bookmark of this text, or an empty one. Its text stays within `bytesMax`: by default 1,024, about 20 keys.
   * Throws `INVALID` if the text is damaged or from another cluster. This call sends nothing.
   *
   * @example
   * const bookmark = store.bookmark(request.cookies.seen);
   * await profiles.put("ada", profile, { bookmark });
   * response.cookie("seen", bookmark.toString());
   */
  bookmark(text?: string | null, options: { readonly bytesMax?: number } = {}): Bookmark {
    const { bytesMax } = this.#gate.take("bookmark", options);
    const bookmark = new BookmarkEntries(
      this.#view.topology.clusterId,
      this.#view.nodesClock,
      bytesMax,
    );
    bookmark.merge(text ?? "");
    return bookmark;
  }

  /** Which cluster this is: 32 hexadecimal digits. */
  get clusterId(): string {
    return toHex(this.#view.topology.clusterId);
  }

  /**
   * Ends every session at once. Calls under way are rejected as `CLOSED`, and signals of locks abort. Locks that were
   * not released are free after their `ttlMs`. Idempotent.
   */
  close(): void {
    this.#sender.close();
    this.#view.close();
    for (const end of this.#whenClosed) end();
  }

  /** Closes the store at the end of an `await using` block. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.close();
  }
}
