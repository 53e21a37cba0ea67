import { findEmptyPartitions } from "@coterie/anti-entropy";
import { type Clock, inLanes, type NodeId, type RowKey, sleep, type Timers } from "@coterie/core";
import type { Bucket, Replicas } from "@coterie/quorum";
import { type ScanDuty, scanDuties, weakestRules } from "@coterie/rebalance";
import { decodeCausality, subsumes } from "@coterie/versions";
import type { RowClock } from "@coterie/wire";
import { PassLoop } from "../../background/pass-loop.ts";
import { bucketOfRow } from "../../buckets/bucket-of-row.ts";
import { linearizableQuorumRules, rulesOf } from "../../buckets/bucket-rules.ts";
import type { Buckets } from "../../buckets/buckets.ts";
import type { Cluster } from "../../cluster/cluster.ts";
import type { Peers } from "../../cluster/peers.ts";
import type { LinearizableCopier } from "../../linearizable/linearizable-copier.ts";
import type { NodeEvent } from "../../node-event.ts";
import { yieldMs } from "../../overload/yield-ms.ts";
import type { EmptyPartitions } from "../../replicas/empty-partitions.ts";
import type { NodeStore } from "../../storage/node-store.ts";
import type { RingGossip } from "../installed/ring-gossip.ts";
import type { CopiedPartitions } from "./copied-partitions.ts";
import { CopyThrottle } from "./copy-throttle.ts";
import { type PartitionPage, readPartition } from "./read-partition.ts";

export interface PartitionCopierParts {
  readonly self: NodeId;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly cluster: Cluster;
  readonly ringGossip: RingGossip;
  readonly buckets: Buckets;
  readonly peers: Peers;
  readonly replicas: Pick<Replicas, "read" | "merge">;
  readonly copiedPartitions: CopiedPartitions;
  readonly emptyPartitions: Pick<EmptyPartitions, "at">;
  readonly linearizableCopier: Pick<LinearizableCopier, "copy">;
  readonly store: NodeStore;
  /** The longest recent stall of this node's event loop or disk, in milliseconds. */
  readonly slownessMs: () => number;
  /** Whether no client uses this node at present. */
  readonly isQuiet: () => boolean;
  readonly onEvent: (event: NodeEvent) => void;
}

/** Time between two passes over the partitions to copy. */
const PASS_PAUSE_MS = 500;
/** After a pass that completed nothing, the next one waits twice as long, but not longer than this. */
const PASS_PAUSE_MS_MAX = 4_000;
/** Buckets are spread when they are created. So the copier rarely has to ask for those that it has missed. */
const BUCKETS_INTERVAL_MS = 5_000;
/** Partitions that are copied in parallel. With more, copying waits less for the disk, but takes more from clients. */
const LANES = 4;
/** Partitions that are copied in parallel while no client is active. Small ones mostly wait for a commit. */
const LANES_IF_QUIET = 64;
/** Pause between two partitions of a lane. With a longer one, copying is slower, but disturbs clients less. */
const PARTITION_PAUSE_MS = 2;
/** Rows of a partition that are stored in parallel. */
const PARALLEL_MERGES = 16;
const FETCH_TIMEOUT_MS = 3_000;
/** The longest pause before checking again whether the copy should go on. */
const CHECK_INTERVAL_MS = 250;

/**
 * Copies what this node gains in a ring change. In the phase `joining`, it reads its new partitions from their old
 * primaries, and notes in `CopiedPartitions` which ones it has read completely from whom. Rows are durable before that
 * note, and the note before it is reported.
 */
export class PartitionCopier {
  readonly #parts: PartitionCopierParts;
  readonly #loop: PassLoop;
  readonly #copyThrottle: CopyThrottle;
  /** Sources that no client used when they were read last. */
  readonly #quiet = new Set<NodeId>();
  #pauseMs = PASS_PAUSE_MS;
  /** The epoch in which this node last asked the others for their buckets, and when. */
  #asked = { epoch: 0, atMs: 0 };

  constructor(parts: PartitionCopierParts) {
    this.#parts = parts;
    this.#copyThrottle = new CopyThrottle(parts.clock.monotonicMs());
    const { timers, onEvent } = parts;
    this.#loop = new PassLoop({
      timers,
      pauseMs: () => this.#pauseMs,
      pass: () => this.#pass(),
      onStoreFailure: ({ message: detail }) =>
        onEvent({ type: "fault", doing: "copying partitions", detail }),
    });
  }

  start(): void {
    this.#loop.start();
  }

  stop(): void {
    this.#loop.stop();
  }

  /** Makes the scans that this node still owes to the present change. Empty partitions are done first, all at once. */
  async #pass(): Promise<void> {
    const { cluster, copiedPartitions } = this.#parts;
    const { change } = cluster.ring.record;
    const lastPauseMs = this.#pauseMs;
    this.#pauseMs = PASS_PAUSE_MS;
    await copiedPartitions.begin(change?.id);
    copiedPartitions.obstacles.clear();
    copiedPartitions.recovering.clear();
    if (!this.#mayCopy(change?.id)) return;
    await this.#askForBuckets();
    const lanes = (): number => {
      return this.#quiet.size > 0 && this.#parts.isQuiet() ? LANES_IF_QUIET : LANES;
    };
    await this.#skipEmpty(change!.id);
    const duties = this.#openDuties();
    await inLanes(duties, lanes, async (duty) => {
      if (this.#mayCopy(change?.id)) await this.#carryOutDuty(duty);
    });
    // Perhaps a source is recovering, and would be read again and again.
    const madeNoProgress = duties.length > 0 && this.#openDuties().length === duties.length;
    this.#pauseMs = madeNoProgress ? Math.min(2 * lastPauseMs, PASS_PAUSE_MS_MAX) : PASS_PAUSE_MS;
  }

  /**
   * Exchanges buckets with all other nodes. A bucket that this node does not know may have an N that gives it more
   * to copy.
   */
  async #askForBuckets(): Promise<void> {
    const { cluster, buckets, peers, clock } = this.#parts;
    const { epoch } = cluster.ring.record;
    const atMs = clock.monotonicMs();
    if (this.#asked.epoch === epoch && atMs - this.#asked.atMs < BUCKETS_INTERVAL_MS) return;
    await Promise.all(peers.up().map((id) => buckets.exchangeWith(id)));
    this.#asked = { epoch, atMs };
  }

  #mayCopy(changeId: string | undefined): boolean {
    const { phase, change } = this.#parts.cluster.ring.record;
    const isOn =
      change !== undefined && change.id === changeId && !change.paused && !change.aborting;
    return isOn && phase === "joining" && !this.#loop.isStopped;
  }

  /** The scans that this node still has to make, for the buckets that it has just exchanged with the others. */
  #openDuties(): readonly ScanDuty[] {
    const { cluster, buckets, copiedPartitions, self } = this.#parts;
    const known = [...rulesOf(buckets.list()), ...linearizableQuorumRules(cluster.ring.record)];
    const rules = weakestRules(new Map([[self, { rules: known }]]));
    return scanDuties(cluster.ring, rules).filter(({ node, partition, sources, required }) => {
      const read = sources.filter((source) => copiedPartitions.has(source, partition, "whole"));
      return node === self && read.length < required;
    });
  }

  /** Records those partitions as copied that are empty at enough sources. */
  async #skipEmpty(changeId: string): Promise<void> {
    const { cluster, copiedPartitions, emptyPartitions } = this.#parts;
    const { epoch } = cluster.ring.record;
    const empty = await findEmptyPartitions(this.#openDuties(), (source, partitions) =>
      emptyPartitions.at(source, epoch, partitions),
    );
    if (this.#mayCopy(changeId)) await copiedPartitions.addMany(empty);
  }

  /**
   * Copies one partition from its old primaries, one after the other, until enough of them were read. Then it notes the
   * sources on disk, from where they get into this node's report.
   *
   * A source that is recovering may lack rows. It is read, but noted as `partial`, which counts only if an operator
   * accepts the loss. In a cluster with linearizable keys, it is not noted at all until then.
   */
  async #carryOutDuty({ partition, sources, required }: ScanDuty): Promise<void> {
    const { cluster, copiedPartitions, timers, linearizableCopier } = this.#parts;
    const { change, linearizable } = cluster.ring.record;
    const isLossAccepted = change?.acceptLoss === true;
    const isWhole = (source: NodeId): boolean => copiedPartitions.has(source, partition, "whole");
    let stillToRead = required - sources.filter(isWhole).length;
    const whole: NodeId[] = [];
    const partial: NodeId[] = [];
    for (const source of sources) {
      if (stillToRead <= 0 || this.#loop.isStopped) break;
      if (isWhole(source) || copiedPartitions.obstacles.has(source)) continue;
      const { recovering, ...rows } = await this.#copy(source, partition);
      // A recovering source may still have linearizable keys that the others have dropped, and a copy would bring them
      // back. So in a cluster with such keys, the gainer waits until the source has recovered, or the loss is accepted.
      const mustWaitForRecovery = recovering && linearizable !== undefined && !isLossAccepted;
      const copyKeys = () =>
        linearizableCopier.copy(source, partition, { acceptsLoss: recovering });
      const obstacle = rows.obstacle ?? (mustWaitForRecovery ? undefined : await copyKeys());
      if (obstacle !== undefined) copiedPartitions.obstacles.set(source, obstacle);
      else if (mustWaitForRecovery) copiedPartitions.recovering.add(source);
      else if (recovering) partial.push(source);
      else {
        whole.push(source);
        stillToRead--;
      }
      await sleep(timers, PARTITION_PAUSE_MS);
    }
    if (whole.length + partial.length > 0)
      await copiedPartitions.add(partition, { whole, partial });
  }

  /** Reads one partition from one source, page by page, and stores the rows that this node lacks. */
  async #copy(source: NodeId, partition: number): ReturnType<typeof readPartition> {
    const { cluster, copiedPartitions } = this.#parts;
    const changeId = cluster.ring.record.change?.id;
    // The first source gives whole rows. After that, most rows are here, and the clocks show which are not.
    const reading = { as: "gainer", versions: !copiedPartitions.hasAny(partition) } as const;
    return readPartition(this.#parts, source, partition, reading, async (page) => {
      if (page.quiet) this.#quiet.add(source);
      else this.#quiet.delete(source);
      if (page.rows.some(({ row }) => this.#bucketOf(row) === undefined)) {
        return "it has rows of a bucket that is not known here yet, or with damaged keys";
      }
      const wanted = page.rows.filter(({ row }) => this.#isWanted(row, source, partition));
      const missing = await this.#storePage(source, { ...page, rows: wanted });
      if (!this.#mayCopy(changeId)) return "the copying was interrupted";
      return missing === 0 ? undefined : `${missing} of its rows could not be fetched`;
    });
  }

  /**
   * Whether to copy the row: this node is an old or new primary of it, and the source an old one. That depends on the
   * N of the row's bucket, so it can differ between the rows of one partition.
   */
  #isWanted(row: RowKey, source: NodeId, partition: number): boolean {
    const { self } = this.#parts;
    const { n } = this.#bucketOf(row)!;
    const { ring } = this.#parts.cluster;
    return ring.isPrimary(self, partition, n) && ring.oldRing(n).isPrimary(source, partition);
  }

  /** Stores the rows of a page, and fetches those that came without values. Returns how many of them are missing. */
  async #storePage(source: NodeId, page: PartitionPage): Promise<number> {
    const { clock, cluster } = this.#parts;
    const changeId = cluster.ring.record.change?.id;
    let missing = 0;
    await inLanes(
      page.rows,
      () => PARALLEL_MERGES,
      async (row) => {
        // Copying has stopped. Count the row as missing, or the page would pass as complete after a quick resume.
        if (!this.#mayCopy(changeId)) {
          missing++;
          return;
        }
        const beganMs = clock.monotonicMs();
        const isStored =
          row.versions.length > 0
            ? await this.#storeRow(row, page)
            : await this.#fetchRow(source, row);
        if (!isStored) missing++;
        await this.#giveWay(source, clock.monotonicMs() - beganMs);
      },
    );
    return missing;
  }

  /**
   * Gives way to clients, if there are any. Pauses in short steps, because the throttle may change, and the ring change
   * may be paused or aborted.
   */
  async #giveWay(source: NodeId, tookMs: number): Promise<void> {
    const { clock, timers, cluster, peers, slownessMs } = this.#parts;
    const changeId = cluster.ring.record.change?.id;
    const slowMs = Math.max(slownessMs(), peers.averageLatencyMs(source));
    const isQuiet = this.#quiet.has(source) && this.#parts.isQuiet();
    const yieldUntilMs = clock.monotonicMs() + (isQuiet ? 0 : yieldMs(tookMs, slowMs));
    while (this.#mayCopy(changeId)) {
      const monotonicMs = clock.monotonicMs();
      const throttle = cluster.ring.record.change?.throttle;
      const leftMs =
        throttle === undefined
          ? yieldUntilMs - monotonicMs
          : this.#copyThrottle.debtMs(throttle, monotonicMs);
      if (leftMs <= 0) return;
      await new Promise<void>((resolve) =>
        timers.after(Math.min(leftMs, CHECK_INTERVAL_MS), resolve),
      );
    }
  }

  /** Stores a row that came with its page. Returns whether it is durable. */
  async #storeRow({ row, versions }: RowClock, { epoch, era }: PartitionPage): Promise<boolean> {
    const { self, replicas, cluster, clock } = this.#parts;
    const monotonicMs = clock.monotonicMs();
    this.#copyThrottle.spend(
      row.length + versions.length,
      cluster.ring.record.change?.throttle,
      monotonicMs,
    );
    const options = { epoch, deadlineMs: monotonicMs + FETCH_TIMEOUT_MS, repair: true, era };
    const bucket = this.#bucketOf(row)!;
    return (await replicas.merge(self, row, versions, bucket, options)).type === "durable";
  }

  /** Returns whether the row is durable here, at least as new as the source described it. */
  async #fetchRow(source: NodeId, { row, causality }: RowClock): Promise<boolean> {
    const { self, replicas, cluster, clock } = this.#parts;
    const bucket = this.#bucketOf(row)!;
    const { epoch } = cluster.ring.record;
    const options = { epoch, deadlineMs: clock.monotonicMs() + FETCH_TIMEOUT_MS };
    const held = await replicas.read(self, row, "causality", bucket, options);
    if (held.type !== "row") return false;
    if (held.versions !== undefined && !held.recovering) {
      if (subsumes(decodeCausality(held.versions), decodeCausality(causality))) return true;
    }
    const read = await replicas.read(source, row, "versions", bucket, options);
    if (read.type !== "row") return false;
    if (read.versions === undefined) return true;
    const bytes = row.length + causality.length + read.versions.length;
    this.#copyThrottle.spend(bytes, cluster.ring.record.change?.throttle, clock.monotonicMs());
    const repair = { ...options, repair: true, era: read.era };
    return (await replicas.merge(self, row, read.versions, bucket, repair)).type === "durable";
  }

  #bucketOf(row: RowKey): Bucket | undefined {
    return bucketOfRow(this.#parts.buckets, row);
  }
}
