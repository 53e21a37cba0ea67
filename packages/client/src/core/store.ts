import { type Clock, systemClock, systemRandom, systemTimers, toHex } from "@coterie/core";
import { warnOnce } from "@coterie/core/internal";
import { LINK_LIMITS as ALL_LINK_LIMITS, type LinkLimits } from "@coterie/peer-session";
import { BucketMode } from "@coterie/wire";
import { LEASE_BUCKETS } from "@coterie/wire/internal";
import { type Bookmark, BookmarkEntries } from "./bookmarks/bookmark.ts";
import {
  type AlterBucketOptions,
  BucketAdmin,
  type BucketChanged,
  bucketInfoOf,
  type DropBucketOptions,
} from "./buckets/bucket-admin.ts";
import { BucketGuard } from "./buckets/bucket-guard.ts";
import type {
  BucketDefinition,
  BucketInfo,
  BucketModeName,
  BucketOptions,
  Merge,
} from "./buckets/bucket-options.ts";
import {
  checkIndexes,
  checkLinearizableDefinition,
  type Settings,
} from "./buckets/bucket-settings.ts";
import { BucketWithCodec } from "./buckets/bucket-with-codec.ts";
import type { ConsumerRecords, Place } from "./buckets/consumer.ts";
import { Feed } from "./buckets/feed.ts";
import { LinearizableBucket, type LinearizableOptions } from "./buckets/linearizable-bucket.ts";
import { MergedBucket } from "./buckets/merged-bucket.ts";
import { OwnWrites } from "./buckets/own-writes.ts";
import { RawBucket } from "./buckets/raw-bucket.ts";
import type { Scope } from "./buckets/readable-bucket.ts";
import { RunningFunctions } from "./buckets/running-functions.ts";
import { SiblingBucket } from "./buckets/sibling-bucket.ts";
import { Turns } from "./buckets/turns.ts";
import { WriteOrder } from "./buckets/write-order.ts";
import { joinDefaults } from "./call-defaults.ts";
import type { CallDefaults } from "./call-options.ts";
import { CoterieError } from "./coterie-error.ts";
import type { DataType } from "./data-types/data-type.ts";
import { TypeUpdates } from "./data-types/type-updates.ts";
import { DeclaredIndexes } from "./indexes/declared-indexes.ts";
import type { IndexDefinitions, Indexes, TermsOf } from "./indexes/index-types.ts";
import { Election, type ElectionOptions } from "./locks/election.ts";
import { Lease } from "./locks/lease.ts";
import { type Lock, type LockOptions, type LockPorts, takeLock } from "./locks/lock.ts";
import type { LockRecord } from "./locks/lock-claim.ts";
import { VersionWatch } from "./locks/version-watch.ts";
import { Operations } from "./operations.ts";
import {
  checkEncoding,
  checkLinearizableBucket,
  checkStoreOptions,
  mergeOf,
} from "./option-checks.ts";
import { type Kind, OptionGate } from "./option-table.ts";
import { REMEMBERED_MAX } from "./recent.ts";
import { ClusterView } from "./requests/cluster-view.ts";
import { KvClient } from "./requests/kv-client.ts";
import { LinearizableKvClient } from "./requests/linearizable-kv-client.ts";
import { RequestSender } from "./requests/request-sender.ts";
import { TracedRequestSender } from "./requests/traced-request-sender.ts";
import type { StoreOptions, StorePorts } from "./store-options.ts";
import { Commits } from "./transactions/commits.ts";
import { Transactor } from "./transactions/transact.ts";
import type { LossIn, NameOfUnstorable, Unstorable } from "./values/storable.ts";
import { ValueCodec } from "./values/value-codec.ts";

/** Options of a bucket with a data type. */
export interface TypeOptions<Bucket, Value = unknown> {
  /** What each key is: `counter`, `set`, `register`, `flag` or `map`. */
  readonly type: DataType<Value, unknown, Bucket>;
  /** Options for all calls of this object, such as `{ strict: true }`. */
  readonly defaults?: CallDefaults | undefined;
  /** Short for `defaults: { regions }`. */
  readonly regions?: "local" | "each" | undefined;
  /** Applies when the bucket is created. Other settings are an error, or a warning if somebody has changed them. */
  readonly definition?: BucketDefinition;
  /** With `false`, calls fail on a dropped bucket. A bucket that never existed then gets the default settings. */
  readonly recreate?: boolean | undefined;
}

/** How a bucket that resolves conflicts is opened. `{ mode: "lww" }` and `{ merge: "lww" }` are the same. */
type Merging<T> =
  | { merge: Merge<T>; mode?: "siblings" | "lww" | undefined }
  | { mode: "lww"; merge?: undefined };

/** No value has this type. It makes the compiler's message helpful when a merge fits no form of `bucket`. */
type MergeAdvice =
  "A merge is 'lww' (the last write wins) or a function that makes one value of two";

/** How a bucket with indexes is opened. */
type Indexed<I> = {
  /** The fields of each index, by its name. The bucket's first use adds those that it lacks, and drops none. */
  readonly indexes: I;
  readonly encoding?: "json";
};

const CONNECT_TIMEOUT_MS = 5_000;
/** A client gives up on a silent node sooner than nodes do, because it can ask another one. */
const LINK_LIMITS: Partial<LinkLimits> = { silenceMs: 2_500, connectTimeoutMs: 1_000 };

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
  readonly #kvClient: KvClient;
  readonly #linearizableKvClient: LinearizableKvClient;
  /** For locks and elections. A holder must not lose its lock because its own work fills the store with calls. */
  readonly #urgentKvClient: LinearizableKvClient;
  readonly #transactions: { readonly commits: Commits; readonly transactor: Transactor };
  readonly #guard: BucketGuard;
  readonly #admin: BucketAdmin;
  readonly #ports: LockPorts;
  /** What waits for longer than a call. */
  readonly #whenClosed = new Set<() => void>();
  readonly #running: RunningFunctions;
  /** For each `lww` bucket that was opened. */
  readonly #orders = new Map<string, WriteOrder>();
  readonly #operations: Operations;
  readonly #onWarning: (sentence: string) => void;
  readonly #warnOnce: (sentence: string) => void;
  readonly #defaults: CallDefaults | undefined;

  /** Use `openStore` or `connect`. */
  constructor(
    seeds: readonly string[],
    {
      dialer,
      clock = systemClock,
      timers = systemTimers,
      random = systemRandom,
      asyncStorage,
      keystream,
      tableSize = REMEMBERED_MAX,
    }: StorePorts,
    options: StoreOptions,
  ) {
    checkStoreOptions(options);
    this.#defaults = joinDefaults(options.defaults);
    const timeoutMs = this.#defaults?.timeoutMs ?? options.timeoutMs ?? 5_000;
    const { callsMax = 4_096, name = "client", limits = {} } = options;
    const ports = { dialer, clock, timers, random };
    const { onWarning = () => {} } = options;
    this.#onWarning = onWarning;
    this.#warnOnce = warnOnce(onWarning);
    this.#gate("store").take("connect", options);
    for (const limit of Object.keys(limits)) {
      if (!(limit in ALL_LINK_LIMITS)) onWarning(`connect has no limit "${limit}", and ignores it`);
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
    });
    const senderOptions = { ...ports, view: this.#view, callsMax, failFast, tableSize };
    const { tracer } = options;
    this.#sender =
      tracer === undefined
        ? new RequestSender(senderOptions)
        : new TracedRequestSender(senderOptions, tracer);
    this.#kvClient = new KvClient(this.#sender, this.#view, timeoutMs, keystream);
    this.#running = new RunningFunctions(this.#sender, asyncStorage);
    this.#operations = new Operations(this.#sender, this.#running, timeoutMs);
    const parts = { sender: this.#sender, view: this.#view, timeoutMs };
    this.#linearizableKvClient = new LinearizableKvClient({ ...parts, isUrgent: false });
    this.#urgentKvClient = new LinearizableKvClient({ ...parts, isUrgent: true });
    this.#transactions = {
      commits: new Commits(
        { ...parts, running: this.#running, isUrgent: false },
        this.#linearizableKvClient,
      ),
      transactor: new Transactor(this.#running, this.#turns()),
    };
    const versions = new VersionWatch(this.#sender, this.#urgentKvClient);
    // No promise may depend on the wall clock of this machine.
    const clusterClock: Clock = {
      nowMs: () => this.#view.nodesClock.likeliestMs,
      monotonicMs: () => clock.monotonicMs(),
    };
    this.#ports = {
      ...ports,
      clock: clusterClock,
      timeoutMs,
      whenClosed: this.#whenClosed,
      versions,
    };
    this.#admin = new BucketAdmin(parts);
    this.#guard = new BucketGuard({ ...parts, failFast, onWarning });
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
      indexes?: IndexDefinitions;
      merge?: Merge<T> | undefined;
      mode?: "siblings" | "lww" | undefined;
    },
  ): Unstorable<LossIn<T>>;
  /** A bucket that resolves conflicts by itself, with indexes. */
  bucket<T, const I extends Indexes<T> = Indexes<T>>(
    name: string,
    options: BucketOptions<T> & Indexed<I> & Merging<T>,
  ): MergedBucket<T, TermsOf<T, I>>;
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
      indexes?: IndexDefinitions;
    },
  ): Unstorable<LossIn<T>>;
  /** A linearizable bucket with indexes. */
  bucket<T, const I extends Indexes<T> = Indexes<T>>(
    name: string,
    options: LinearizableOptions<T> & Indexed<I>,
  ): LinearizableBucket<T, TermsOf<T, I>>;
  /** A bucket with siblings and indexes. */
  bucket<T, const I extends Indexes<T> = Indexes<T>>(
    name: string,
    options: BucketOptions<T> & Indexed<I> & { merge?: undefined; mode?: "siblings" | undefined },
  ): SiblingBucket<T, TermsOf<T, I>>;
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
  bucket<T>(
    name: string,
    options?: BucketOptions<T> & {
      encoding?: "json";
      merge?: MergeAdvice | undefined;
      mode?: "siblings" | undefined;
    },
  ): SiblingBucket<T>;
  bucket<T>(
    name: string,
    options:
      | LinearizableOptions<T>
      | TypeOptions<unknown>
      | (BucketOptions<T> & {
          merge?: Merge<T> | MergeAdvice | undefined;
          mode?: "siblings" | "lww" | undefined;
          type?: undefined;
        }) = {},
  ): unknown {
    const kind = kindOf(options);
    if (kind === "linearizable") {
      checkLinearizableBucket(options as LinearizableOptions<T>);
      checkLinearizableDefinition(options.definition);
    }
    const {
      encoding = "json",
      schema,
      definition: given = {},
      regions,
      defaults: own,
      indexes,
    } = this.#gate(kind).take("bucket", options as BucketOptions<T> & Pick<Settings, "indexes">);
    const defaults = joinDefaults(own, joinDefaults({ regions }, this.#defaults));
    const gate = new OptionGate(kind, this.#warnOnce, () => defaults);
    const definition = { indexes, ...this.#gate("store").take("definition", given) };
    if (kind === "typed")
      return this.#typedBucket(name, options as TypeOptions<unknown>, definition, gate);
    checkEncoding(encoding, indexes !== undefined);
    if (indexes !== undefined) checkIndexes("indexes", indexes);
    const codec = new ValueCodec(name, encoding, schema, this.#warnOnce, this.#sender);
    if (kind === "linearizable")
      return this.#linearizable(
        this.#scope(name, gate, kind, definition),
        codec,
        this.#linearizableKvClient,
      );
    const merge = mergeOf<T>(options as { merge?: unknown; mode?: unknown });
    const scope = this.#scope(name, gate, merge === "lww" ? "lww" : "siblings", definition);
    if (merge === undefined) return new SiblingBucket(new BucketWithCodec(scope, codec));
    const order = merge === "lww" ? this.#orderOf(name) : undefined;
    const calls = new BucketWithCodec(scope, codec, order ? undefined : this.#ownWrites());
    return new MergedBucket(calls, { merge, order, turns: order?.turns ?? this.#turns() });
  }

  #turns(): Turns {
    return new Turns(this.#sender, this.#running);
  }

  #gate(kind: Kind): OptionGate {
    return new OptionGate(kind, this.#warnOnce);
  }

  #scope(
    bucket: string,
    gate: OptionGate,
    mode?: BucketModeName,
    definition: Settings = {},
    creates = true,
  ): Scope {
    const declaring = { bucket, admin: this.#admin, view: this.#view, warn: this.#warnOnce };
    const indexes = new DeclaredIndexes(declaring, definition.indexes);
    const onChecked = (): void => indexes.addInBackground();
    const ready = this.#guard.readinessOf(bucket, mode, definition, creates, onChecked);
    const parts = { bucket, gate, ready, kvClient: this.#kvClient, view: this.#view };
    const shared = { sender: this.#sender, admin: this.#admin, timeoutMs: this.#ports.timeoutMs };
    const feed = new Feed({ ...parts, ...shared });
    const consumerRecords = (): ConsumerRecords => ({
      lock: (name, options) => this.lock(name, options),
      places: this.#leases<Place>(LEASE_BUCKETS.locks),
    });
    return {
      feed,
      consumerRecords,
      indexes,
      onWarning: this.#onWarning,
      operations: this.#operations,
      ...parts,
    };
  }

  #orderOf(bucket: string): WriteOrder {
    const order = this.#orders.get(bucket) ?? new WriteOrder(bucket, this.#sender, this.#running);
    this.#orders.set(bucket, order);
    return order;
  }

  #ownWrites(): OwnWrites {
    const deletesKeptMs = (): number => this.#view.topology.collectGraceMs;
    return new OwnWrites(this.#ports.clock, deletesKeptMs, this.#sender.tableSize);
  }

  #typedBucket<Bucket>(
    name: string,
    { type, recreate }: TypeOptions<Bucket>,
    definition: BucketDefinition,
    gate: OptionGate,
  ): Bucket {
    if (typeof type?.open !== "function") {
      throw new CoterieError(
        "INVALID",
        "type must be the result of counter(), set(), register(), flag(), map({ … }) or record(…): write { type: set() }, with the parentheses",
      );
    }
    const scope = this.#scope(name, gate, "types", definition, recreate);
    const calls = new BucketWithCodec(
      scope,
      new ValueCodec<unknown>(name, "json", undefined, this.#warnOnce),
    );
    return type.open({ calls, updates: new TypeUpdates(scope) });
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
      this.#leases(LEASE_BUCKETS.locks),
      name,
      this.#gate("store").take("lock", options),
      this.#ports,
    );
  }

  /** The lock `name`, for a holder that renews it by itself, perhaps from another process. This call sends nothing. */
  lease(name: string): Lease {
    return new Lease(this.#leases(LEASE_BUCKETS.locks), name, this.#gate("store"), this.#ports);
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
      { bucket, leases: this.#leases(bucket.name), gate: this.#gate("store") },
      name,
      this.#gate("store").take("election", options),
      this.#ports,
    );
  }

  #leases<T = LockRecord>(bucket: string): LinearizableBucket<T> {
    const scope = this.#scope(bucket, this.#gate("linearizable"), "linearizable");
    return this.#linearizable(scope, new ValueCodec(bucket, "json"), this.#urgentKvClient);
  }

  #linearizable<T>(
    scope: Scope,
    codec: ValueCodec<T>,
    linearizableKvClient: LinearizableKvClient,
  ): LinearizableBucket<T> {
    return new LinearizableBucket({
      ...scope,
      ...this.#transactions,
      linearizableKvClient,
      codec,
      turns: this.#turns(),
    });
  }

  /** A bucket's stored bytes. Its first write creates it, with the defaults, if it does not exist. */
  rawBucket(name: string, options: Pick<BucketOptions<unknown>, "defaults"> = {}): RawBucket {
    // As the argument of `map`, this gets an index after the name.
    const { defaults: own } =
      typeof options === "number" ? {} : this.#gate("raw").take("bucket", options);
    const defaults = joinDefaults(own, this.#defaults);
    const ofLinearizable = joinDefaults({ timeoutMs: defaults?.timeoutMs });
    const isLinearizable = (): boolean =>
      this.#view.generationOf(name).mode === BucketMode.LINEARIZABLE;
    const gate = new OptionGate(
      "raw",
      this.#warnOnce,
      defaults && (() => (isLinearizable() ? ofLinearizable : defaults)),
    );
    return new RawBucket({
      ...this.#scope(name, gate),
      order: () =>
        this.#view.generationOf(name).mode === BucketMode.LWW ? this.#orderOf(name) : undefined,
      linearizableKvClient: this.#linearizableKvClient,
      commits: this.#transactions.commits,
    });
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
   * Drops a bucket with all its keys, which cannot be undone. Nodes free the space in the background. Needs a majority
   * of the nodes, and the right `admin`. Calls of open buckets of this name fail until it is created again.
   */
  async dropBucket(name: string, options: DropBucketOptions = {}): Promise<BucketChanged> {
    return this.#admin.drop(name, this.#gate("store").take("dropBucket", options));
  }

  /**
   * Changes r, w, the time to live or the indexes of a bucket. Needs a majority of the nodes, and the right `admin`.
   *
   * @example
   * await store.alterBucket("sessions", { ttlMs: 3_600_000 });
   */
  async alterBucket(name: string, options: AlterBucketOptions): Promise<BucketChanged> {
    return this.#admin.alter(name, this.#gate("store").take("alterBucket", options));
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
    const { bytesMax } = this.#gate("store").take("bookmark", options);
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

/** The kind of bucket that these options open. */
function kindOf(options: object): Kind {
  const { type, mode, merge }: Record<string, unknown> = Object(options);
  if (type !== undefined) return "typed";
  if (mode === "linearizable") return "linearizable";
  return merge === undefined && mode !== "lww" ? "siblings" : "merged";
}
