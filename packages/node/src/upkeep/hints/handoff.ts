import { type NodeId, type NodeIdList, nodeIdsIn, type RowKey, sleep } from "@coterie/core";
import {
  type Delivery,
  type DrainReport,
  type Hint,
  HintDrainer,
  type HintSlice,
} from "@coterie/hinted-handoff";
import type { Bucket, MergeOptions, ReplicaWrite } from "@coterie/quorum";
import type { HintReport } from "@coterie/rebalance";
import { partitionOfRow, type Staged } from "@coterie/shard-engine";
import {
  decodeCausality,
  decodeCausalityOf,
  type Era,
  FIRST_ERA,
  predatesClosedRound,
  subsumes,
} from "@coterie/versions";
import { bucketOfRow, isDroppedRow } from "../../cluster/buckets/bucket-of-row.ts";
import type { CoreWith } from "../../cluster/core/core.ts";
import { areFarApart } from "../../cluster/peers/request-region.ts";
import { AS_TRANSFER } from "../../cluster/peers/transfer-window.ts";
import { guardDecoding } from "../../local/wire/guard-decoding.ts";

export type HandoffParts = CoreWith<
  "store" | "cluster" | "buckets" | "peers" | "replicas" | "slownessMs"
>;

/**
 * To a far node, every hint takes long round trips. Eight slices carry about 10,000 hints a second over a link of 80
 * ms. A node whose steps take longer than `BUSY_MS` leaves more room for its clients.
 */
const SLICES_AT_ONCE = { usual: 8, busy: 2 };
const BUSY_MS = 100;

/** During a long cut, every write may find the hint space full. That is logged once in this time. */
const FULL_LOG_PAUSE_MS = 60_000;

/** How long, and how often, a hint waits until this node has the ring that its shard already has. */
const RING_PAUSE_MS = 10;
const HINT_ATTEMPTS_MAX = 100;

/** Keeps hints for primaries that missed a write, and delivers them. */
export class Handoff {
  readonly #parts: HandoffParts;
  readonly #drainer: HintDrainer;
  /** For each hint that is being delivered, the answer of each region's relay. */
  readonly #relayed = new WeakMap<Hint, Map<string | undefined, Promise<ReplicaWrite>>>();
  #logsFullAtMs = 0;
  #isStarted = false;
  /** The pass that offers all hints to the gainers of a change that accepts loss. */
  #offer = { epoch: 0, isOver: true };

  constructor(parts: HandoffParts) {
    const { self, clock, timers, store, peers, onEvent } = parts;
    this.#parts = parts;
    this.#drainer = new HintDrainer(
      {
        clock,
        timers,
        slice: (from, limit) => this.#listHints(from, limit),
        drop: async ({ rowKey, versions }, stillFor) => {
          const drop = {
            type: "dropHint",
            rowKey,
            versions,
            ...(stillFor && { stillFor }),
          } as const;
          await store.write(drop).committed;
        },
        primaries: (rowKey) => this.#primaries(rowKey),
        otherKeepers: (rowKey) => this.#otherKeepers(rowKey),
        handOver: (keeper, hint, primary) => this.#handOver(keeper, hint, primary),
        isReachable: (node) => node === self || peers.isUp(node),
        deliver: (to, hint) =>
          guardDecoding(
            () => this.#deliver(to, hint),
            () => "later",
          ),
      },
      {
        slicesAtOnce: () => this.#slicesAtOnce,
        onPass: ({ drained, waiting }) => onEvent({ type: "hintsDrained", drained, waiting }),
      },
    );
  }

  get #slicesAtOnce(): number | undefined {
    const { cluster, peers, slownessMs } = this.#parts;
    if (!cluster.hasRing) return undefined;
    if (cluster.ring.regions.length === 1 && peers.longestRoundTripMs === 0) return undefined;
    return slownessMs() > BUSY_MS ? SLICES_AT_ONCE.busy : SLICES_AT_ONCE.usual;
  }

  start(): void {
    this.#isStarted = true;
    this.#drainer.start();
  }

  stop(): void {
    this.#drainer.stop();
  }

  /** Delivers hints now, because a member came back or the ring has changed. */
  passNow(): void {
    if (this.#isStarted) this.#drainer.passNow();
  }

  /** Resolves when every hint that was kept before this call was tried once. */
  drain(): Promise<DrainReport> {
    return this.#drainer.drain();
  }

  get waiting(): HintDrainer["waiting"] {
    return this.#drainer.waiting;
  }

  /** How long the oldest hint has waited, as the last pass over the hints found. 0 if it left none. */
  get oldestHintMs(): number {
    const nowMs = this.#parts.clock.nowMs();
    return Math.max(0, nowMs - (this.#drainer.oldestSinceMs ?? nowMs));
  }

  /** The number of hints, and the primaries that lack them. */
  async report(): Promise<HintReport> {
    const { store, cluster } = this.#parts;
    const shards = await store.stats();
    const kept = shards.reduce((sum, { hints }) => sum + hints, 0);
    if (kept === 0) return { kept, lacking: new Map() };
    const { epoch, phase, change, next } = cluster.ring.record;
    if (phase === "joining" && change?.acceptLoss && !this.#hasOffered(epoch)) {
      return { kept, lacking: new Map(next.map(({ id }) => [id, kept])) };
    }
    return { kept, lacking: this.#drainer.lacking };
  }

  /** Whether a whole pass has ended under this epoch. Until then, any new owner may lack any hint. */
  #hasOffered(epoch: number): boolean {
    if (this.#offer.epoch !== epoch) {
      const offer = { epoch, isOver: false };
      this.#offer = offer;
      void this.drain().then(() => {
        offer.isOver = true;
      });
    }
    return this.#offer.isOver;
  }

  /**
   * Stores a hint at the coordinator, for a primary that has missed a write, or for those of another region.
   *
   * This hint does not count for W. If it is lost, the comparison of replicas brings the write to the primary later. So
   * the method does not wait for the commit, and only logs a failure. A node that may not keep hints during a ring
   * change (`RingView.mayKeepHints`) skips this one.
   */
  async keepHint(
    node: NodeIdList,
    rowKey: RowKey,
    versions: Uint8Array,
    era: Era | undefined,
  ): Promise<void> {
    const { self, clock, cluster, store, timers, onEvent } = this.#parts;
    const bucket = this.#bucketOf(rowKey);
    if (bucket === undefined) return;
    const hint = { type: "keepHint", rowKey, bucket, versions, era, intendedFor: node } as const;
    const keepUnder = (epoch: number) => store.write({ ...hint, epoch }).staged;
    let staged = await keepUnder(cluster.ring.record.epoch);
    for (let tries = 0; tries < HINT_ATTEMPTS_MAX && isRefusedForEpoch(staged); tries++) {
      // The shard already has the next ring. This node will have it in a moment.
      await sleep(timers, RING_PAUSE_MS);
      staged = await keepUnder(cluster.ring.record.epoch);
    }
    if (staged.type === "refused" && staged.reason === "notPrimary") return;
    if (staged.type === "refused") {
      if (staged.reason === "overloaded" && areFarApart(cluster.ring, self, nodeIdsIn(node)[0]!)) {
        if (clock.monotonicMs() < this.#logsFullAtMs) return;
        this.#logsFullAtMs = clock.monotonicMs() + FULL_LOG_PAUSE_MS;
      }
      onEvent({ type: "fault", doing: `keeping a hint for ${node}`, detail: staged.detail });
    } else {
      this.onHintKept(node);
    }
  }

  /**
   * Called when this node has kept a hint for these primaries. If one of them can be reached, a delivery starts soon.
   */
  onHintKept(intendedFor: NodeIdList): void {
    const { peers } = this.#parts;
    if (nodeIdsIn(intendedFor).some((id) => !peers.refuses(id))) this.#drainer.passSoon();
  }

  async #listHints(from: Uint8Array | undefined, limit: number): Promise<HintSlice> {
    const { store, buckets, onEvent } = this.#parts;
    const { hints, damaged, next } = await store.hints.list(from, limit);
    // A damaged hint would block every ring change and collection round that waits until this node keeps no hints.
    for (const each of damaged) {
      store.hints.dropDamaged(each);
      const detail = "a hint is damaged, and was dropped: the write may lack a copy";
      onEvent({ type: "fault", doing: "delivering hints", detail });
    }
    // So would a hint of a dropped bucket, which no primary takes.
    const dropped = new Set(hints.filter(({ rowKey }) => isDroppedRow(buckets, rowKey)));
    if (dropped.size === 0) return { hints, next };
    await Promise.all(
      [...dropped].map(
        ({ rowKey, versions }) => store.write({ type: "dropHint", rowKey, versions }).committed,
      ),
    );
    return { hints: hints.filter((hint) => !dropped.has(hint)), next };
  }

  /** A node that leaves the ring delivers its hints to the new primaries only. */
  #primaries(rowKey: RowKey): readonly NodeId[] {
    const bucket = this.#bucketOf(rowKey);
    if (bucket === undefined) return [];
    const { self, cluster } = this.#parts;
    const { ring } = cluster;
    const partition = partitionOfRow(rowKey, ring.record.partitions);
    if (ring.mayKeepHints(self)) return ring.allPrimaries(partition, bucket.n);
    return ring.readGroups(partition, bucket.n).flat();
  }

  #otherKeepers(rowKey: RowKey): readonly NodeId[] | undefined {
    const { self, cluster } = this.#parts;
    const { ring } = cluster;
    const bucket = this.#bucketOf(rowKey);
    if (bucket === undefined) return undefined;
    // Where loss is accepted, a hint does not wait for the primary that it names: the gainers may have no other source.
    if (ring.mayKeepHints(self)) return ring.record.change?.acceptLoss ? [] : undefined;
    const primaries = this.#primaries(rowKey);
    const keepers = ring.hintKeepers(partitionOfRow(rowKey, ring.record.partitions), bucket.n);
    return keepers.filter((id) => !primaries.includes(id));
  }

  #handOver(keeper: NodeId, hint: Hint, primary: NodeId): Promise<Delivery> {
    const { epoch } = this.#parts.cluster.ring.record;
    return this.#send(keeper, hint, { epoch, deadlineMs: AS_TRANSFER, hintFor: primary });
  }

  #bucketOf(rowKey: RowKey): Bucket | undefined {
    return bucketOfRow(this.#parts.buckets, rowKey);
  }

  /** Asks for the causality first. Usually the primary already has the version, and its value need not be sent. */
  async #deliver(to: NodeId, hint: Hint): Promise<Delivery> {
    const { rowKey, versions, era } = hint;
    const { self, replicas, cluster } = this.#parts;
    const bucket = this.#bucketOf(rowKey);
    if (bucket === undefined) return "later";
    const { epoch } = cluster.ring.record;
    const isFar = areFarApart(cluster.ring, self, to);
    const relayed = isFar ? await this.#sendToRelay(to, hint, bucket) : undefined;
    if (relayed?.type === "durable" && relayed.relayed?.confirmed.includes(to)) return "durable";
    const deadlineMs = AS_TRANSFER;
    const theirRow = await replicas.read(to, rowKey, "causality", bucket, { epoch, deadlineMs });
    if (theirRow.type !== "row") return "later";
    if (theirRow.era !== undefined && predatesClosedRound(era ?? FIRST_ERA, theirRow.era)) {
      // A round was closed whose sweep this node has not answered. Every owner must answer the sweep, so this node must
      // run on an old copy of its disk. Adopting the round discards the hint.
      const partition = partitionOfRow(rowKey, cluster.ring.record.partitions);
      await this.#parts.store.adoptClosedRound(partition, theirRow.era.lastClosed);
      return "later";
    }
    // The hint is done if the primary has seen its dots, even if they lost to a higher timestamp in `lww`
    // (docs/decisions/0023).
    const hinted = decodeCausalityOf(versions);
    if (theirRow.versions !== undefined && subsumes(decodeCausality(theirRow.versions), hinted)) {
      return "durable";
    }
    return this.#send(to, hint, { epoch, deadlineMs });
  }

  /**
   * Sends a hint once to the region of `to`, if all primaries there have missed it. The deliveries to all of them
   * share the answer. A primary that the relay does not name gets the hint directly.
   */
  #sendToRelay(to: NodeId, hint: Hint, bucket: Bucket): Promise<ReplicaWrite> | undefined {
    const { replicas, cluster } = this.#parts;
    const { rowKey, versions, era, intendedFor } = hint;
    const { ring } = cluster;
    const region = ring.regionOf(to);
    if (nodeIdsIn(intendedFor).filter((id) => ring.regionOf(id) === region).length < bucket.n)
      return undefined;
    const sent = this.#relayed.get(hint) ?? new Map<string | undefined, Promise<ReplicaWrite>>();
    const reply =
      sent.get(region) ??
      replicas.merge(to, rowKey, versions, bucket, {
        epoch: ring.record.epoch,
        deadlineMs: AS_TRANSFER,
        repair: true,
        era,
        relay: { required: bucket.n, strict: false },
      });
    this.#relayed.set(hint, sent.set(region, reply));
    return reply;
  }

  /** Sends a hint to a primary, which merges it, or with `hintFor` to another node, which keeps it. */
  async #send(
    to: NodeId,
    { rowKey, versions, era }: Hint,
    options: Pick<MergeOptions, "epoch" | "deadlineMs" | "hintFor">,
  ): Promise<Delivery> {
    const bucket = this.#bucketOf(rowKey);
    if (bucket === undefined) return "later";
    const { replicas } = this.#parts;
    const merged = await replicas.merge(to, rowKey, versions, bucket, {
      ...options,
      repair: true,
      era,
    });
    return merged.type === "durable" ? "durable" : "later";
  }
}

function isRefusedForEpoch(staged: Staged): boolean {
  return staged.type === "refused" && staged.reason === "epoch";
}
