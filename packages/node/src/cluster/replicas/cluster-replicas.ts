import {
  type Clock,
  inLanes,
  type NodeId,
  nodeIdsIn,
  type Random,
  type RowKey,
  type Timers,
} from "@coterie/core";
import { setsRegister } from "@coterie/data-types";
import type { CallResult } from "@coterie/peer-session";
import type {
  Bucket,
  LocalMint,
  MergeOptions,
  MintStaged,
  Placement,
  Ports,
  ReadOptions,
  ReplicaFailure,
  ReplicaRead,
  Replicas,
  ReplicaWrite,
  Want,
} from "@coterie/quorum";
import { type Listener, listenTo, type OwnWrite, Relay } from "@coterie/quorum/internal";
import {
  type KeepHintCommand,
  type MergeCommand,
  promisedRead,
  type RangeQuestion,
  type RangeRows,
} from "@coterie/shard-engine";
import { IntervalClock } from "@coterie/vector-clock";
import { causalityOf, decodeCausality, partOfVersions } from "@coterie/versions";
import {
  create,
  MergePageSchema,
  type MergeRow,
  type PeerCall,
  type PeerReply,
  type ReadRow,
  Refusal as WireRefusal,
} from "@coterie/wire";
import type { NodeStore } from "../../local/storage/node-store.ts";
import type { RowCommit } from "../../local/storage/quorum-write-gate.ts";
import { eraField, eraFromWire, eraToWire } from "../../local/wire/era.ts";
import { ROOM_BYTES } from "../../local/wire/message-room.ts";
import { NO_EPOCH, refusalFromWire } from "../../local/wire/refusal.ts";
import { type BucketIdentity, bucketNameOf } from "../buckets/bucket-of-row.ts";
import type { Buckets } from "../buckets/buckets.ts";
import type { ClockCheck } from "../peers/clock-check.ts";
import type { Cluster } from "../peers/cluster.ts";
import type { Membership } from "../peers/membership.ts";
import type { Peers } from "../peers/peers.ts";
import { AS_TRANSFER, TRANSFER_WORK_MS } from "../peers/transfer-window.ts";
import type { RingGossip } from "../ring/installed/ring-gossip.ts";
import { isOutdone, mayRestamp } from "./outdone.ts";
import { Placements } from "./placements.ts";
import { type PartialRead, readInParts } from "./read-in-parts.ts";

export interface ClusterReplicasParts {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  readonly clockCheck: Pick<ClockCheck, "whyUntrusted" | "agreedMs">;
  readonly cluster: Cluster;
  readonly ringGossip: RingGossip;
  readonly buckets: Buckets;
  readonly store: NodeStore;
  readonly peers: Peers;
  readonly membership: Membership;
}

/** A row that is copied from another replica or from a backup. */
export interface CopiedRow {
  readonly rowKey: RowKey;
  readonly versions: Uint8Array;
  readonly bucket: Bucket;
}

/** Rows that are sent in parallel to a node that cannot take them as a page. */
const SINGLE_ROW_LANES = 64;

/**
 * Implements the coordinator's port to the replicas. It reaches this node's shards through their mailboxes, and other
 * nodes through peer links.
 */
export class ClusterReplicas implements Replicas {
  readonly self: NodeId;
  readonly lateness: Peers["lateness"];
  /** Keeps a hint for a primary that missed a write. `connectCallbacks` sets it to `Handoff.keepHint`. */
  onMissed!: Replicas["onMissed"];
  readonly #clock: Clock;
  readonly #clockCheck: Pick<ClockCheck, "whyUntrusted" | "agreedMs">;
  readonly #cluster: Cluster;
  readonly #ringGossip: RingGossip;
  readonly #buckets: Buckets;
  readonly #store: NodeStore;
  readonly #peers: Peers;
  readonly #membership: Membership;
  readonly #relayPorts: Ports;
  #lastPlacements: Placements | undefined;

  constructor({
    self,
    clock,
    timers,
    random,
    clockCheck,
    cluster,
    ringGossip,
    buckets,
    store,
    peers,
    membership,
  }: ClusterReplicasParts) {
    this.self = self;
    this.lateness = peers.lateness;
    this.#clock = clock;
    this.#relayPorts = { clock, timers, random, replicas: this };
    this.#clockCheck = clockCheck;
    this.#cluster = cluster;
    this.#ringGossip = ringGossip;
    this.#buckets = buckets;
    this.#store = store;
    this.#peers = peers;
    this.#membership = membership;
  }

  /** The nodes of the row under the ring in force. Placements are cached until the ring changes. */
  placement(rowKey: RowKey, bucket: Bucket, eachRegion = false): Placement {
    return this.#placements.of(rowKey, bucket.n, eachRegion);
  }

  get #placements(): Placements {
    const { ring } = this.#cluster;
    if (this.#lastPlacements?.ring !== ring) this.#lastPlacements = new Placements(ring, this.self);
    return this.#lastPlacements;
  }

  /**
   * Passes a write to this node's shard, which may run in another thread. `onStaged` is called when the shard has
   * carried it out, and `onDurable` when the commit is on disk.
   */
  mintFor(
    command: Omit<LocalMint, "nowMs"> & Pick<OwnWrite, "nowMs">,
    onStaged: Listener<MintStaged>,
    onDurable: Listener<ReplicaWrite>,
  ): void {
    const refusal = this.#isDropped(command.bucket) ? DROPPED : this.#clockRefusal(command);
    if (refusal !== undefined) {
      onStaged(refusal);
      onDurable(NOT_SENT);
      return;
    }
    if (command.bucket.mode !== "siblings") command.nowMs = this.#clockCheck.agreedMs;
    this.#store.writeFor(command, {
      onStaged: (staged) => {
        // The event loop caches the eras, and may have given the request an old one. Refresh the cache for the retry.
        if (staged.type === "refused" && staged.reason === "wrongEra")
          void this.#store.refreshEras();
        onStaged(staged.type === "minted" || staged.type === "refused" ? staged : NOT_A_MINT);
      },
      onCommitted: (commit) => onDurable(durabilityOf(commit)),
    });
  }

  /** Where the last write wins, its timestamp decides. So a node with a wrong clock must not mint such a write. */
  #clockRefusal(command: LocalMint): MintStaged | undefined {
    const why = isDecidedByTimestamp(command) ? this.#clockCheck.whyUntrusted : undefined;
    if (why === undefined) return undefined;
    const detail = `${why}, and timestamps decide in this bucket`;
    return { type: "refused", reason: "clock", epoch: NO_EPOCH, detail };
  }

  /** The usual copy fits into one call to another node. */
  mergeFor(
    to: NodeId,
    rowKey: RowKey,
    versions: Uint8Array,
    bucket: Bucket,
    options: MergeOptions,
    onReply: Listener<ReplicaWrite>,
  ): void {
    if (to === this.self || versions.length > ROOM_BYTES)
      listenTo(this.merge(to, rowKey, versions, bucket, options), onReply);
    else this.#mergeAtPeer(to, rowKey, versions, options, onReply);
  }

  /** Merges a version set at one replica: this node, or another one. */
  merge(
    to: NodeId,
    rowKey: RowKey,
    versions: Uint8Array,
    bucket: Bucket,
    options: MergeOptions,
  ): Promise<ReplicaWrite> {
    // The parts of a large set depend on what each replica has. So this node does the relay's work itself.
    if (options.relay !== undefined && (to === this.self || versions.length > ROOM_BYTES)) {
      return this.#relay(to, rowKey, versions, bucket, options);
    }
    if (to === this.self) {
      if (this.#isDropped(bucket)) return Promise.resolve(DROPPED);
      const { epoch, era, hintFor } = options;
      const versioned = { epoch, rowKey, bucket, versions, era };
      const restamps = mayRestamp(
        bucket,
        options.repair || options.fromRelay === true,
        this.#clockCheck,
      );
      return hintFor === undefined
        ? this.#writeToOwnShard({ type: "merge", ...versioned, mayRestamp: restamps })
        : this.#writeToOwnShard({ type: "keepHint", ...versioned, intendedFor: hintFor });
    }
    return versions.length > ROOM_BYTES
      ? this.#mergeInParts(to, rowKey, versions, bucket, options)
      : new Promise((resolve) => this.#mergeAtPeer(to, rowKey, versions, options, resolve));
  }

  /**
   * Merges rows of one partition at one replica, in one command and one commit. `era` is the one in which they were
   * read. It is a transfer. After a failure, some of the rows may be written.
   */
  async mergePage(
    to: NodeId,
    rows: readonly CopiedRow[],
    { epoch, era }: Pick<MergeOptions, "epoch" | "era">,
  ): Promise<ReplicaWrite> {
    if (rows.length === 0) return DURABLE;
    if (to === this.self) {
      if (rows.some(({ bucket }) => this.#isDropped(bucket))) return DROPPED;
      const writes = rows.map(({ rowKey, versions, bucket }): MergeCommand => {
        const restamps = mayRestamp(bucket, true, this.#clockCheck);
        return { type: "merge", epoch, era, rowKey, bucket, versions, mayRestamp: restamps };
      });
      const write = this.#store.write({ type: "page", writes });
      const staged = await write.staged;
      return staged.type === "refused" ? staged : durabilityOf(await write.committed);
    }
    // The other half of the message is more than enough for the framing of the rows.
    if (bytesOfRows(rows) <= ROOM_BYTES / 2) {
      const value = create(MergePageSchema, { epoch, rows: [...rows], ...eraField(era) });
      const result = await this.#peers.call(to, { case: "mergePage", value }, AS_TRANSFER);
      if (result.type !== "reply" || result.reply.body.case !== "error")
        return mergeResultOf(result);
    }
    // Single merges also work for huge rows, for a release without pages, and for a peer that must learn a bucket.
    let worst: ReplicaWrite = DURABLE;
    await inLanes(rows, SINGLE_ROW_LANES, async ({ rowKey, versions, bucket }) => {
      if (worst.type !== "durable") return;
      const reply = await this.merge(to, rowKey, versions, bucket, {
        epoch,
        era,
        deadlineMs: AS_TRANSFER,
        repair: true,
      });
      if (worst.type === "durable" && (reply.type !== "durable" || reply.ringMayBeOld))
        worst = reply;
    });
    return worst;
  }

  /** Spreads a version set over the replicas in the region of `to`. */
  #relay(
    to: NodeId,
    rowKey: RowKey,
    versions: Uint8Array,
    bucket: Bucket,
    { epoch, era, deadlineMs, repair, relay }: MergeOptions,
  ): Promise<ReplicaWrite> {
    const ours = this.#cluster.hasRing ? this.#cluster.ring.record.epoch : NO_EPOCH;
    if (ours !== epoch) {
      const detail = `the copy is for epoch ${epoch}, and the relay has epoch ${ours}`;
      return Promise.resolve({ type: "refused", reason: "epoch", epoch: ours, detail });
    }
    const placement = this.#placements.forRelay(to, rowKey, bucket.n, !repair);
    // A relay needs a deadline. If it misses a replica, that one gets the row directly.
    const untilMs =
      deadlineMs === AS_TRANSFER ? this.#clock.monotonicMs() + TRANSFER_WORK_MS : deadlineMs;
    const target = { replicas: this, rowKey, bucket, placement, deadlineMs: untilMs };
    return new Relay(this.#relayPorts, target, { repair, ...relay! }).spread({ versions, era });
  }

  /** Work that began before a drop must not read half-deleted data, or write behind the `DroppedRowRemover`. */
  #isDropped({ name, generation }: BucketIdentity): boolean {
    return this.#buckets.isDropped(name, generation);
  }

  #mergeAtPeer(
    to: NodeId,
    rowKey: RowKey,
    versions: Uint8Array,
    options: MergeOptions,
    onReply: Listener<ReplicaWrite>,
  ): void {
    const { epoch, repair, hintFor = "", era, relay, fromRelay } = options;
    // A literal is several times faster than `create`, and this runs for every copy.
    const value: MergeRow = {
      $typeName: "coterie.v1.MergeRow",
      epoch,
      rowKey,
      versions,
      repair,
      hintFor,
    };
    const wireEra = eraToWire(era);
    if (wireEra !== undefined) value.era = wireEra;
    if (fromRelay) value.fromRelay = true;
    if (relay !== undefined) {
      value.relay = relay.required;
      value.strict = relay.strict;
    }
    this.#callReplica(to, { case: "merge", value }, options, (result) =>
      onReply(mergeResultOf(result)),
    );
  }

  /**
   * Sends a version set that is too large for one message in parts, one after the other, because the last part says
   * which versions are gone. Versions that the other replica already has are left out, so a later attempt continues
   * where an earlier one ran out of time. Once a part may have arrived, a refusal no longer proves that nothing was
   * written.
   */
  async #mergeInParts(
    to: NodeId,
    rowKey: RowKey,
    versions: Uint8Array,
    bucket: Bucket,
    options: MergeOptions,
  ): Promise<ReplicaWrite> {
    const asFallback = options.hintFor !== undefined;
    const theirRow = await this.read(to, rowKey, "causality", bucket, { ...options, asFallback });
    if (theirRow.type !== "row") return theirRow;
    let have = seenDotsOf(theirRow.versions);
    for (let sent = 0; ; sent++) {
      const part = partOfVersions(versions, have, ROOM_BYTES);
      const merged = await new Promise<ReplicaWrite>((resolve) =>
        this.#mergeAtPeer(to, rowKey, part.versions, options, resolve),
      );
      if (merged.type === "refused" && sent > 0) return { type: "lost", reason: merged.detail };
      if (merged.type === "notSent" && sent > 0) return { type: "lost", reason: merged.reason };
      if (merged.type !== "durable" || !part.more) return merged;
      have = have.join(seenDotsOf(causalityOf(part.versions)));
    }
  }

  async #writeToOwnShard(command: MergeCommand | KeepHintCommand): Promise<ReplicaWrite> {
    const write = this.#store.write(command);
    const staged = await write.staged;
    if (staged.type === "refused") return staged;
    const reply = durabilityOf(await write.committed);
    // As a relay, this node may have a version that the coordinator does not know.
    const mayBeOutdone = command.bucket.mode === "lww" && this.#cluster.ring.regions.length > 1;
    return reply.type === "durable" &&
      mayBeOutdone &&
      isOutdone(command.versions, staged, this.#clockCheck)
      ? { outdone: true, ...reply }
      : reply;
  }

  readFor(
    from: NodeId,
    rowKey: RowKey,
    want: Want,
    bucket: Bucket,
    options: ReadOptions,
    onRead: Listener<ReplicaRead>,
  ): ReplicaRead | undefined {
    const { epoch, deadlineMs, asFallback = false } = options;
    if (from === this.self) {
      if (this.#isDropped(bucket)) return DROPPED;
      return this.#store.readFor({ epoch, rowKey, bucket, want, asFallback }, { onRead });
    }
    const value: ReadRow = {
      $typeName: "coterie.v1.ReadRow",
      epoch,
      rowKey,
      causalityOnly: want === "causality",
      asFallback,
    };
    if (want === "versions") value.have = NO_BYTES;
    this.#callReplica(from, { case: "read", value }, options, (result) => {
      if (!hasMore(result)) return onRead(readResultOf(result));
      const askRest = async (have: Uint8Array): Promise<PartialRead> => {
        const leftMs = deadlineMs - this.#clock.monotonicMs();
        const call = { case: "read", value: { ...value, have } } as const;
        return partOf(await this.#peers.call(from, call, leftMs, { isDeadline: true }));
      };
      listenTo(readInParts(partOf(result), askRest), onRead);
    });
    return undefined;
  }

  /** Like `readFor`, for background work. */
  read(
    from: NodeId,
    rowKey: RowKey,
    want: Want,
    bucket: Bucket,
    options: ReadOptions,
  ): ReplicaRead | Promise<ReplicaRead> {
    return promisedRead((listener) =>
      this.readFor(from, rowKey, want, bucket, options, (read) => listener.onRead(read)),
    );
  }

  /** Asks one replica for a step of a range read. */
  readRange(
    from: NodeId,
    question: RangeQuestion,
    bucket: Bucket,
    deadlineMs: number,
  ): Promise<RangeRows | ReplicaFailure> {
    if (from === this.self)
      return this.#isDropped(bucket)
        ? Promise.resolve(DROPPED)
        : this.lateness.followOwn(this.#store.readRange(question, bucket));
    const value = { $typeName: "coterie.v1.ReadRange" as const, ...question };
    return new Promise<CallResult<PeerReply>>((resolve) =>
      this.#callReplica(from, { case: "readRange", value }, { deadlineMs }, resolve),
    ).then(rangeResultOf);
  }

  rank(nodes: readonly NodeId[]): readonly NodeId[] {
    return this.#peers.rank(nodes);
  }

  expectedLatencyMs(node: NodeId): number {
    return this.#peers.expectedLatencyMs(node);
  }

  /**
   * A node is down if its circuit is open. It is also down if SWIM says that it is dead or has left, but only while
   * there is no session to it: gossip can lag behind a node that has come back.
   */
  isDown(node: NodeId): boolean {
    if (node === this.self) return false;
    if (this.#peers.refuses(node)) return true;
    const state = this.#membership.stateOf(node);
    return !this.#peers.isUp(node) && (state === "dead" || state === "left");
  }

  agreeOnEpoch(node: NodeId): Promise<void> {
    return this.#ringGossip.agreeWith(node);
  }

  /** Calls a replica. If it does not know the bucket, it is told the definition and asked once more. */
  #callReplica(
    to: NodeId,
    body: PeerCall["body"],
    {
      deadlineMs,
      traceparent,
      isSpare,
    }: Pick<MergeOptions, "deadlineMs" | "traceparent" | "isSpare">,
    listener: Listener<CallResult<PeerReply>>,
  ): void {
    const onResult = (result: CallResult<PeerReply>): void => {
      if (lacksBucket(result)) listenTo(this.#sendBucketAndRetry(to, body, deadlineMs), listener);
      else listener(result);
    };
    const beganMs = this.#clock.monotonicMs();
    this.#peers.send(to, body, deadlineMs - beganMs, beganMs, onResult, { traceparent, isSpare });
  }

  async #sendBucketAndRetry(
    to: NodeId,
    body: PeerCall["body"],
    deadlineMs: number,
  ): Promise<CallResult<PeerReply>> {
    const { value } = body;
    const rowKey = value !== undefined && "rowKey" in value ? value.rowKey : undefined;
    const name = rowKey === undefined ? undefined : bucketNameOf(rowKey);
    const names = name === undefined ? [] : [name];
    await this.#buckets.exchangeWith(to, deadlineMs - this.#clock.monotonicMs(), names);
    const leftMs = deadlineMs - this.#clock.monotonicMs();
    return this.#peers.call(to, body, leftMs, { isDeadline: true });
  }
}

export function bytesOfRows(rows: readonly Pick<CopiedRow, "rowKey" | "versions">[]): number {
  return rows.reduce((sum, { rowKey, versions }) => sum + rowKey.length + versions.length, 0);
}

/** Whether the last write wins, by its timestamp: in `lww` buckets, and for the data type that holds one value. */
function isDecidedByTimestamp({ bucket: { mode }, isUpdate, value }: LocalMint): boolean {
  return mode === "lww" || (mode === "types" && isUpdate === true && setsRegister(value));
}

/** The durability of a mint that never reached the shard: there is no commit to wait for. */
const NOT_SENT: ReplicaWrite = { type: "notSent", reason: "the write was refused" };
const NOT_A_MINT = {
  type: "lost",
  reason: "the shard answered a mint with something else",
} as const;
const DROPPED = {
  type: "refused",
  reason: "bucket",
  epoch: NO_EPOCH,
  detail: "the bucket was dropped",
} as const;
const NO_BYTES = new Uint8Array(0);

/** The clock in a replica's answer without values. Undefined means that the replica has no such row. */
function seenDotsOf(causality: Uint8Array | undefined): IntervalClock {
  return causality === undefined ? IntervalClock.EMPTY : decodeCausality(causality).context;
}

function lacksBucket(result: CallResult<PeerReply>): boolean {
  if (result.type !== "reply") return false;
  const { case: kind, value } = result.reply.body;
  const isOfRow = kind === "merge" || kind === "read" || kind === "readRange";
  return isOfRow && value.refusal === WireRefusal.BUCKET;
}

function partOf(result: CallResult<PeerReply>): PartialRead {
  return { read: readResultOf(result), hasMore: hasMore(result) };
}

function hasMore(result: CallResult<PeerReply>): boolean {
  return (
    result.type === "reply" && result.reply.body.case === "read" && result.reply.body.value.more
  );
}

// Translates the answers of shards and other nodes into the coordinator's types.

const DURABLE = { type: "durable" } as const;
const OUTDONE = { type: "durable", outdone: true } as const;

function mergeResultOf(result: CallResult<PeerReply>): ReplicaWrite {
  if (result.type !== "reply") return result;
  const { body } = result.reply;
  if (body.case !== "merge" && body.case !== "mergePage") return unexpected(body);
  const { outdone, ringMayBeOld, confirmed, outdoneAt, detail } = body.value;
  if (confirmed !== undefined) {
    const whyTooFew = detail || undefined;
    return { type: "durable", relayed: { confirmed: nodeIdsIn(confirmed), whyTooFew, outdoneAt } };
  }
  const durable = outdone ? OUTDONE : DURABLE;
  return refusalFromWire(body.value) ?? (ringMayBeOld ? { ...durable, ringMayBeOld } : durable);
}

function readResultOf(result: CallResult<PeerReply>): ReplicaRead {
  if (result.type !== "reply") return result;
  const { body } = result.reply;
  if (body.case !== "read") return unexpected(body);
  const { versions: bytes, recovering, era } = body.value;
  const versions = bytes.length === 0 ? undefined : bytes;
  return (
    refusalFromWire(body.value) ?? { type: "row", versions, recovering, era: eraFromWire(era) }
  );
}

function rangeResultOf(result: CallResult<PeerReply>): RangeRows | ReplicaFailure {
  if (result.type !== "reply") return result;
  const { body } = result.reply;
  if (body.case !== "readRange") return unexpected(body);
  const { index, versions, bound, lookedAt, recovering } = body.value;
  const era = eraFromWire(body.value.era);
  return (
    refusalFromWire(body.value) ?? {
      type: "range",
      index,
      versions,
      bound,
      lookedAt,
      recovering,
      era,
    }
  );
}

function durabilityOf(committed: RowCommit): ReplicaWrite {
  if (committed.type === "committed") {
    return committed.ringMayBeOld ? { ...DURABLE, ringMayBeOld: true } : DURABLE;
  }
  if (committed.kind === "closed" || committed.inDoubt) {
    return { type: "lost", reason: committed.detail };
  }
  return { type: "refused", reason: "storage", epoch: NO_EPOCH, detail: committed.detail };
}

/** The peer answered with an error or with another kind of message, so nothing tells whether it did anything. */
function unexpected(body: PeerReply["body"]): { type: "lost"; reason: string } {
  const reason = body.case === "error" ? body.value.message : `an answer of kind ${body.case}`;
  return { type: "lost", reason };
}
