import type { Clock } from "@coterie/core";
import { BucketMode, type ConsumerPosition, LEASE_BUCKETS } from "@coterie/wire";
import { LinearizableBucket } from "./buckets/linearizable-bucket.ts";
import { MergedBucket } from "./buckets/merged-bucket.ts";
import { byMode, RawBucket } from "./buckets/raw-bucket.ts";
import type { Scope } from "./buckets/readable-bucket.ts";
import { SiblingBucket } from "./buckets/sibling-bucket.ts";
import { CoterieError } from "./coterie-error.ts";
import type { DataType } from "./data-types/data-type.ts";
import type { BucketAdmin } from "./definitions/bucket-admin.ts";
import { BucketGuard, type BucketGuardParts } from "./definitions/bucket-guard.ts";
import type { ConsumerRecords } from "./feed/consumer.ts";
import { Feed } from "./feed/feed.ts";
import { DeclaredIndexes, mergeHasNoIndexes } from "./indexes/declared-indexes.ts";
import type { LockRecord } from "./locks/lock-claim.ts";
import type { KvClient } from "./messages/kv-client.ts";
import { LinearizableKvClient } from "./messages/linearizable-kv-client.ts";
import type { BucketDefinition, BucketModeName, BucketOptions } from "./options/bucket-options.ts";
import {
  checkIndexes,
  checkLinearizableDefinition,
  type Settings,
} from "./options/bucket-settings.ts";
import { joinDefaults } from "./options/call-defaults.ts";
import type { CallDefaults } from "./options/call-options.ts";
import { checkEncoding, checkLinearizableBucket, mergeOf } from "./options/option-checks.ts";
import { type Kind, OptionGate } from "./options/option-table.ts";
import { Commits } from "./transactions/commits.ts";
import { Transactor } from "./transactions/transact.ts";
import { ValueCodec } from "./values/value-codec.ts";
import { winnerUnder } from "./writes/kept-winner.ts";
import { KeyQueues } from "./writes/key-queues.ts";
import { Operations } from "./writes/operations.ts";
import { type OwnWrites, ownWritesOfStore } from "./writes/own-writes.ts";
import type { RunningFunctions } from "./writes/running-functions.ts";
import { WriteOrder } from "./writes/write-order.ts";
import { linearizableWrites, rawWrites, typedWrites, valueWrites } from "./writes/write-steps.ts";

/** Options of a bucket with a data type. */
export interface TypeOptions<Bucket, Value = unknown> {
  /** What each key is: `counter`, `set`, `register`, `flag` or `map`. */
  readonly type: DataType<Value, unknown, Bucket>;
  /** Options for all calls of this object, such as `{ strict: true }`. */
  readonly defaults?: CallDefaults | undefined;
  /** Short for `defaults: { regions }`. */
  readonly regions?: "local" | "each" | undefined;
  /** Applies when the bucket is created. Other settings are an error. Changed ones and another home are a warning. */
  readonly definition?: BucketDefinition;
  /** With `false`, calls fail on a dropped bucket. A bucket that never existed then gets the default settings. */
  readonly recreate?: boolean | undefined;
}

export interface BucketOpenerParts extends BucketGuardParts {
  readonly defaults: CallDefaults | undefined;
  readonly kvClient: KvClient;
  /** For locks and elections. A holder must not lose its lock because its own work fills the store with calls. */
  readonly urgentKvClient: LinearizableKvClient;
  readonly running: RunningFunctions;
  readonly admin: BucketAdmin;
  readonly storeGate: OptionGate;
  /** Its wall time is that of the cluster. */
  readonly clock: Clock;
  readonly lock: ConsumerRecords["lock"];
}

/** Makes the bucket objects of one store from the options of its caller, and has what these objects share. */
export class BucketOpener {
  readonly #parts: BucketOpenerParts;
  readonly #warnOnce: (sentence: string) => void;
  readonly #guard: BucketGuard;
  readonly #operations: Operations;
  readonly #linearizableKvClient: LinearizableKvClient;
  readonly #transactions: { readonly commits: Commits; readonly transactor: Transactor };
  readonly #order: WriteOrder;
  readonly #ownWritesOf: (bucket: string) => OwnWrites;

  constructor(parts: BucketOpenerParts) {
    const { sender, view, running, clock } = parts;
    this.#parts = parts;
    this.#warnOnce = parts.storeGate.warn;
    this.#guard = new BucketGuard(parts);
    this.#operations = new Operations(sender, running);
    this.#order = new WriteOrder(sender, running);
    this.#ownWritesOf = ownWritesOfStore(
      clock,
      () => view.topology.collectGraceMs,
      sender.tableSize,
    );
    this.#linearizableKvClient = new LinearizableKvClient(sender, view);
    this.#transactions = {
      commits: new Commits({ sender, view, running }, this.#linearizableKvClient),
      transactor: new Transactor(running, this.#queues()),
    };
  }

  /** The signatures of `Store.bucket` say which options give which class. */
  open(name: string, options: BucketOptions<unknown> & Pick<Settings, "indexes">): unknown {
    const kind = kindOf(options);
    if (kind === "linearizable") {
      checkLinearizableBucket(options);
      checkLinearizableDefinition(options.definition);
    }
    const {
      encoding = "json",
      schema,
      definition: given = {},
      regions,
      defaults: own,
      indexes,
    } = this.#gate(kind).take("bucket", options);
    const defaults = joinDefaults(own, joinDefaults({ regions }, this.#parts.defaults));
    const gate = new OptionGate(kind, this.#warnOnce, () => defaults);
    const definition = { indexes, ...this.#parts.storeGate.take("definition", given) };
    if (kind === "typed")
      return this.#typed(name, options as TypeOptions<unknown>, definition, gate);
    checkEncoding(encoding, indexes !== undefined);
    if (indexes !== undefined) checkIndexes("indexes", indexes);
    const codec = new ValueCodec(name, encoding, schema, this.#parts.sender);
    if (kind === "linearizable")
      return this.#linearizable(
        this.#scope(name, gate, kind, definition),
        codec,
        this.#linearizableKvClient,
      );
    const merge = mergeOf(options as { merge?: unknown; mode?: unknown });
    if (typeof merge === "function" && indexes !== undefined) throw mergeHasNoIndexes(name);
    const scope = this.#scope(name, gate, merge === "lww" ? "lww" : "siblings", definition);
    if (merge === undefined)
      return new SiblingBucket({ codec, writes: valueWrites(scope), ...scope });
    const order = merge === "lww" ? this.#order : undefined;
    const ownWrites = order ? undefined : this.#ownWritesOf(name);
    const winnerOf = merge === "lww" ? undefined : winnerUnder(merge, codec);
    const parts = { order, lastSeen: order?.lastSeen, ownWrites, winnerOf, ...scope };
    const queues = order?.queues ?? this.#queues();
    return new MergedBucket({ merge, queues, codec, writes: valueWrites(parts), ...parts });
  }

  openRaw(name: string, options: Pick<BucketOptions<unknown>, "defaults">): RawBucket {
    const { defaults: own } = this.#gate("raw").take("bucket", options);
    const defaults = joinDefaults(own, this.#parts.defaults);
    const ofLinearizable = joinDefaults({ timeoutMs: defaults?.timeoutMs });
    const hasMode = (mode: BucketMode): boolean =>
      this.#parts.view.generationOf(name).mode === mode;
    const gate = new OptionGate(
      "raw",
      this.#warnOnce,
      defaults && (() => (hasMode(BucketMode.LINEARIZABLE) ? ofLinearizable : defaults)),
    );
    const scope = this.#scope(name, gate);
    const ordered = { order: this.#order, lastSeen: this.#order.lastSeen, ...scope };
    const step = byMode(scope, this.#linearizableKvClient);
    return new RawBucket({
      ...scope,
      writes: { ordered: rawWrites(ordered, step), plain: rawWrites(scope, step) },
      order: () => (hasMode(BucketMode.LWW) ? this.#order : undefined),
      linearizableKvClient: this.#linearizableKvClient,
      commits: this.#transactions.commits,
    });
  }

  /** The bucket of the locks or of the elections, as their holders use it. */
  leases<T = LockRecord>(bucket: string): LinearizableBucket<T> {
    const scope = this.#scope(bucket, this.#gate("linearizable"), "linearizable");
    return this.#linearizable(scope, new ValueCodec(bucket, "json"), this.#parts.urgentKvClient);
  }

  #typed<Bucket>(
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
    const parts = { lastSeen: this.#order.lastSeen, ...scope };
    const codec = new ValueCodec<unknown>(name, "json");
    const remove = valueWrites(scope).send;
    return type.open({ parts: { codec, change: typedWrites(parts), remove, ...parts } });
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
      writes: linearizableWrites(scope, linearizableKvClient),
      codec,
      queues: this.#queues(),
    });
  }

  #scope(
    bucket: string,
    gate: OptionGate,
    mode?: BucketModeName,
    definition: Settings = {},
    creates = true,
  ): Scope {
    const { admin, view, kvClient, sender, lock, onWarning } = this.#parts;
    const declaring = { bucket, admin, view, warn: this.#warnOnce };
    const indexes = new DeclaredIndexes(declaring, definition.indexes);
    const onChecked = (): void => indexes.addInBackground();
    const ready = this.#guard.readinessOf(bucket, mode, definition, creates, onChecked);
    const parts = { bucket, gate, ready, kvClient, view };
    return {
      feed: new Feed({ sender, admin, ...parts }),
      consumerRecords: () => ({
        lock,
        positions: this.leases<ConsumerPosition>(LEASE_BUCKETS.locks),
      }),
      indexes,
      onWarning,
      operations: this.#operations,
      newQueue: (limits) => this.#parts.kvClient.newQueue(bucket, limits),
      ...parts,
    };
  }

  #gate(kind: Kind): OptionGate {
    return new OptionGate(kind, this.#warnOnce);
  }

  #queues(): KeyQueues {
    return new KeyQueues(this.#parts.sender, this.#parts.running);
  }
}

/** The kind of bucket that these options open. */
function kindOf(options: object): Kind {
  const { type, mode, merge }: Record<string, unknown> = Object(options);
  if (type !== undefined) return "typed";
  if (mode === "linearizable") return "linearizable";
  return merge === undefined && mode !== "lww" ? "siblings" : "merged";
}
