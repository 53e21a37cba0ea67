import {
  assert,
  ByteReader,
  ByteWriter,
  decodeUtf8,
  encodeUtf8,
  isNodeId,
  type NodeId,
} from "@coterie/core";
import { RingView } from "@coterie/hash-ring";
import { decodeRingRecord, FEATURE_LEVEL } from "@coterie/hash-ring/internal";
import type { ActorId } from "@coterie/vector-clock";
import { type Refused, refused } from "../commands/refusal.ts";
import type { MetaEntry, SetRecoveringCommand } from "../commands/shard-commands.ts";
import { type OrderedTransaction, StorageError } from "../store/ordered-store.ts";
import {
  ACTOR,
  BUCKET_COUNTS,
  DROPPED_KEYS,
  damagedMeta,
  decodeMeta,
  deleteMeta,
  getMeta,
  KEY_ORDER_KEPT,
  LAYOUT,
  LINEARIZABLE_KEYS,
  listMeta,
  NODE,
  pageOfMeta,
  putMeta,
  RING,
} from "./meta-space.ts";
import { PrimaryPartitions } from "./primary-partitions.ts";
import { RecoveryMarks } from "./recovery-marks.ts";

/**
 * The format of a new store, by which a version recognises what it cannot read. It covers everything in the store: meta
 * values, and the envelopes of rows and hints, which never leave the node. (The version sets in them do, and have a
 * number of their own.)
 */
const FORMAT = 2;
/** Each feature level has brought one format. */
const formatOf = (level: number): number => FORMAT + level - 1;
const FORMAT_MAX = formatOf(FEATURE_LEVEL);
/** The list of actors begins anew when it has this many. No write depends on an earlier actor. */
const ACTORS_MAX = 32;

/** The ring that is in force, and who this node is in it. */
export interface ShardRing {
  readonly self: NodeId;
  readonly ring: RingView;
  /** The partitions of which `self` is a primary in it. */
  readonly primaryOf: PrimaryPartitions;
  readonly record: Uint8Array;
}

/**
 * What a shard stores about itself. A change is staged in a transaction, and in force when that has committed. So a
 * node never serves under a ring that it could forget.
 *
 * In names, `committed` is the state at the last commit, and `current` that in the open transaction. Reads need the
 * first, and writes the second, because they see the earlier writes of their batch.
 */
export class ShardMeta {
  readonly shard: number;
  readonly shards: number;
  readonly actors: ActorId[] = [];
  /** False if a release that does not know the order of the keys has run last. Every start adds an actor. */
  readonly hasKeptKeyOrder: boolean;
  #shardRing: ShardRing | undefined;
  #stagedRing: ShardRing | undefined;
  readonly #marks: RecoveryMarks;
  #linearizableKeys: number;
  /** The number of linearizable keys in the open transaction. */
  #currentLinearizableKeys: number;
  /** See `droppedBefore`, which the first round of each new key asks for. By partition, in the open transaction. */
  readonly #droppedBefore = new Map<number, number>();
  /** Changes of the open transaction: a new actor, a new ring. */
  #staged: (() => void)[] = [];

  /**
   * Reads the meta space, or writes the layout of a new store. Throws `StorageError` if the store belongs to another
   * shard.
   */
  constructor(transaction: OrderedTransaction, shard: number, shards: number) {
    this.shard = shard;
    this.shards = shards;
    checkLayout(transaction, shard, shards);
    const record = getMeta(transaction, RING);
    if (record !== undefined) this.#shardRing = decodeInstalled(record);
    for (const { key } of listMeta(transaction, ACTOR)) this.actors.push(key.slice(ACTOR.length));
    const sealed = transaction.get("meta", encodeUtf8(KEY_ORDER_KEPT));
    const kept = sealed && decodeMeta(sealed);
    this.hasKeptKeyOrder = this.actors.some(
      (actor) => kept && decodeUtf8(kept) === `${actor} ${this.actors.length}`,
    );
    this.#marks = new RecoveryMarks(transaction, () => this.#ours());
    const count = getMeta(transaction, LINEARIZABLE_KEYS);
    this.#linearizableKeys = count === undefined ? 0 : new ByteReader(count).varint();
    this.#currentLinearizableKeys = this.#linearizableKeys;
  }

  get shardRing(): ShardRing | undefined {
    return this.#shardRing;
  }

  /** The ring that will be in force if the open transaction commits. */
  get currentRing(): ShardRing | undefined {
    return this.#stagedRing ?? this.#shardRing;
  }

  /** The epoch of the ring. 0 if none is installed. */
  get epoch(): number {
    return this.#shardRing?.ring.record.epoch ?? 0;
  }

  /** The number of partitions. 0 without a ring. */
  get partitions(): number {
    return this.#shardRing?.ring.record.partitions ?? 0;
  }

  /** Number of linearizable keys, with deleted ones that are not dropped yet. */
  get linearizableKeys(): number {
    return this.#linearizableKeys;
  }

  /** Notes that a linearizable key was added to the store (1) or deleted from it (-1). */
  countLinearizableKey(change: 1 | -1): void {
    this.#currentLinearizableKeys += change;
  }

  /**
   * All versions that the dropped linearizable keys of the partition ever had are lower than those of this epoch. 0:
   * none was dropped.
   *
   * When the row of a deleted key is dropped, nobody knows any more which versions the key had. A write that is sent
   * again may have made one of them. So each partition keeps the epoch up to which this is possible. A replica that
   * copies a partition takes over this epoch as well.
   */
  droppedBefore(transaction: OrderedTransaction, partition: number): number {
    let epoch = this.#droppedBefore.get(partition);
    if (epoch === undefined) {
      const value = getMeta(transaction, DROPPED_KEYS + partition);
      epoch = value === undefined ? 0 : new ByteReader(value).varint();
      this.#droppedBefore.set(partition, epoch);
    }
    return epoch;
  }

  /** Notes that keys were dropped here, or at a replica from which this one copies. */
  noteDropped(transaction: OrderedTransaction, partition: number, before: number): void {
    if (before <= this.droppedBefore(transaction, partition)) return;
    putMeta(transaction, DROPPED_KEYS + partition, new ByteWriter(8).varint(before).finish());
    this.#droppedBefore.set(partition, before);
  }

  /** Whether the partition was recovering at the last commit. */
  isCommittedAsRecovering(partition: number): boolean {
    return this.#marks.hasCommitted(partition);
  }

  /**
   * Whether the partition is recovering in the open transaction. A later write of the same batch must report damage,
   * too.
   */
  isCurrentlyRecovering(partition: number): boolean {
    return this.#marks.hasCurrent(partition);
  }

  /**
   * From which epoch on the partition may end its recovery, in the open transaction. 0 if that is not known yet,
   * undefined if the partition is whole.
   */
  currentRecoveryEpoch(partition: number): number | undefined {
    return this.#marks.currentEpoch(partition);
  }

  /** See `RecoveryMarks`. */
  get recoveryMarks(): Pick<RecoveryMarks, "list" | "lastMark" | "setEpoch"> {
    return this.#marks;
  }

  /** Marks partitions as recovering, or ends their recovery unless they were marked again meanwhile. */
  setRecovering(
    transaction: OrderedTransaction,
    { partition, recovering, mark, isSkipped }: SetRecoveringCommand,
  ): Refused | undefined {
    assert(
      partition === "all" || partition % this.shards === this.shard,
      `partition ${partition} is not kept by shard ${this.shard} of ${this.shards}`,
    );
    const marked = partition === "all" ? this.#marks.lastMark : this.#marks.lastMarkOf(partition);
    if (!recovering && mark !== undefined && marked > mark) {
      const found = partition === "all" ? "a partition" : `partition ${partition}`;
      return refused(
        "invalid",
        `${found} was found damaged again while it recovered: it has to recover anew`,
      );
    }
    if (recovering && isSkipped && partition !== "all")
      this.#marks.markSkipped(transaction, partition);
    else this.stageRecovering(transaction, partition, recovering);
    return undefined;
  }

  stageActor(transaction: OrderedTransaction, actor: ActorId, nowMs: number): void {
    if (this.actors.length >= ACTORS_MAX) {
      // Saved counts are valid for one number of actors, and that number will come again.
      for (const key of [BUCKET_COUNTS, ...this.actors.map((each) => ACTOR + each)])
        deleteMeta(transaction, key);
      this.#staged.push(() => this.actors.splice(0));
    }
    const startedMs = new ByteWriter(8).varint(Math.max(0, Math.floor(nowMs))).finish();
    putMeta(transaction, ACTOR + actor, startedMs);
    const count = this.actors.length >= ACTORS_MAX ? 1 : this.actors.length + 1;
    putMeta(transaction, KEY_ORDER_KEPT, encodeUtf8(`${actor} ${count}`));
    this.#staged.push(() => this.actors.push(actor));
  }

  /**
   * Keeps a copy of `bytes`, so the caller may use them again. A ring of a higher feature level also turns on the
   * formats of that level here. Merkle leaves are compared between nodes, so a new way to sum them up must begin here,
   * too.
   */
  stageRing(transaction: OrderedTransaction, self: NodeId, bytes: Uint8Array): void {
    const record = bytes.slice();
    const installed = ringOf(self, record);
    if (featureLevelOf(installed) > featureLevelOf(this.#shardRing)) {
      writeLayout(transaction, formatOf(featureLevelOf(installed)), this.shard, this.shards);
    }
    const value = new ByteWriter(record.length + 80);
    value.block(encodeUtf8(self)).raw(record);
    putMeta(transaction, RING, value.finish());
    this.#stagedRing = installed;
    this.#staged.push(() => {
      this.#shardRing = installed;
    });
  }

  stageRecovering(
    transaction: OrderedTransaction,
    partition: number | "all",
    recovering: boolean,
  ): void {
    if (recovering) this.#marks.mark(transaction, partition);
    else this.#marks.clear(transaction, partition);
  }

  stageNodeEntry(
    transaction: OrderedTransaction,
    key: string,
    value: Uint8Array | undefined,
  ): void {
    if (value === undefined) deleteMeta(transaction, NODE + key);
    else putMeta(transaction, NODE + key, value);
  }

  /** The entries of the node whose keys begin with this prefix. With `after`, one page of those behind that key. */
  nodeEntries(transaction: OrderedTransaction, prefix: string, after?: string): MetaEntry[] {
    const entries =
      after === undefined
        ? listMeta(transaction, NODE + prefix)
        : pageOfMeta(transaction, NODE + prefix, NODE + after);
    return entries.map(({ key, value }) => ({
      key: key.slice(NODE.length),
      value,
    }));
  }

  beforeCommit(transaction: OrderedTransaction): void {
    const count = this.#currentLinearizableKeys;
    if (count === this.#linearizableKeys) return;
    putMeta(transaction, LINEARIZABLE_KEYS, new ByteWriter(8).varint(count).finish());
  }

  afterTransaction(committed: boolean): void {
    if (!committed) this.#droppedBefore.clear();
    if (committed) for (const apply of this.#staged) apply();
    this.#staged = [];
    this.#stagedRing = undefined;
    if (committed) this.#linearizableKeys = this.#currentLinearizableKeys;
    else this.#currentLinearizableKeys = this.#linearizableKeys;
    this.#marks.afterTransaction(committed);
  }

  /** The partitions that this shard keeps. */
  #ours(): number[] {
    const ours: number[] = [];
    for (let p = this.shard; p < this.partitions; p += this.shards) ours.push(p);
    return ours;
  }
}

function checkLayout(transaction: OrderedTransaction, shard: number, shards: number): void {
  const layout = getMeta(transaction, LAYOUT);
  if (layout === undefined) {
    writeLayout(transaction, FORMAT, shard, shards);
    return;
  }
  const reader = new ByteReader(layout);
  const format = reader.varint();
  if (format < FORMAT || format > FORMAT_MAX) {
    throw new StorageError(
      "foreign",
      `the store has format ${format}, and this version reads formats ${FORMAT} to ${FORMAT_MAX}: ${format > FORMAT_MAX ? "it was written by a newer version, " : ""}start the release that ran here last`,
    );
  }
  const wasShard = reader.varint();
  const wasShards = reader.varint();
  if (wasShard === shard && wasShards === shards) return;
  throw new StorageError(
    "foreign",
    `the store is shard ${wasShard} of ${wasShards}; it cannot be opened as ${shard} of ${shards}`,
  );
}

function writeLayout(
  transaction: OrderedTransaction,
  format: number,
  shard: number,
  shards: number,
): void {
  const layout = new ByteWriter(8).varint(format).varint(shard).varint(shards);
  putMeta(transaction, LAYOUT, layout.finish());
}

function featureLevelOf(shardRing: ShardRing | undefined): number {
  return shardRing?.ring.record.featureLevel ?? 1;
}

function decodeInstalled(value: Uint8Array): ShardRing {
  const reader = new ByteReader(value);
  const self = decodeUtf8(reader.block());
  const record = reader.raw(reader.remaining);
  if (!isNodeId(self)) throw damagedMeta("the ring record names no node");
  return ringOf(self, record);
}

function ringOf(self: NodeId, record: Uint8Array): ShardRing {
  const ring = new RingView(decodeRingRecord(record));
  return { self, ring, primaryOf: new PrimaryPartitions(self, ring), record };
}
