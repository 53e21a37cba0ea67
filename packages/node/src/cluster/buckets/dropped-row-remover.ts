import { ByteReader, ByteWriter, type Clock, sleep, type Timers } from "@coterie/core";
import { PassLoop } from "../../local/background/pass-loop.ts";
import type { NodeStore } from "../../local/storage/node-store.ts";
import { StoreFailure } from "../../local/storage/store-failure.ts";
import type { NodeEvent } from "../../node-event.ts";
import type { Cluster } from "../peers/cluster.ts";
import { isDroppedRow } from "./bucket-of-row.ts";
import type { Buckets } from "./buckets.ts";

export interface DroppedRowRemoverParts {
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly timers: Timers;
  readonly cluster: Pick<Cluster, "hasRing" | "ring">;
  readonly buckets: Pick<Buckets, "drops" | "isDropped">;
  readonly store: NodeStore;
  /** Whether no client uses this node at present. */
  readonly isQuiet: () => boolean;
  readonly onEvent: (event: NodeEvent) => void;
}

/** How far the removal has come. */
interface Progress {
  /** The count of drops for which it runs. */
  readonly drops: number;
  /** The partition that comes next, and how many are left. */
  readonly next: number;
  readonly left: number;
}

const PROGRESS = "drop-progress";
const PASS_PAUSE_MS = 1_000;
/** Progress is stored after this many partitions. */
const STEP_PARTITIONS = 16;
/** Rows that are read, and deleted in one commit. Writes of clients wait meanwhile. */
const PAGE_ROWS = 128;
/** While clients use the node, each piece of work is followed by a pause this many times as long. */
const REST_FACTOR = 3;
const REST_MS_MAX = 1_000;

/**
 * Deletes the rows and linearizable keys of dropped buckets. This only frees space: no request reaches them any more.
 *
 * The rows of all buckets are mixed by their tokens, so a drop takes one walk around all partitions. After another drop
 * the walk goes on from where it is, for a whole circle. So frequent drops do not keep it from the last partitions.
 */
export class DroppedRowRemover {
  readonly #parts: DroppedRowRemoverParts;
  /** Also to be started when a bucket may have been dropped. */
  readonly loop: PassLoop;
  /** The count of drops of which nothing is left. */
  #removedDrops = 0;

  constructor(parts: DroppedRowRemoverParts) {
    this.#parts = parts;
    this.loop = new PassLoop({
      timers: parts.timers,
      pauseMs: () => (this.#drops === this.#removedDrops ? undefined : PASS_PAUSE_MS),
      pass: () => this.#pass(),
    });
  }

  /** It follows from the catalog and the ring, which are durable. So no crash can separate a drop from its removal. */
  get #drops(): number {
    const { buckets, cluster } = this.#parts;
    return cluster.hasRing ? buckets.drops + (cluster.ring.record.nextGeneration ?? 0) : 0;
  }

  async #pass(): Promise<void> {
    const { cluster, store, onEvent } = this.#parts;
    const { partitions } = cluster.ring.record;
    let { drops, next, left } = await this.#loadProgress();
    while (left > 0 || drops !== this.#drops) {
      if (drops !== this.#drops) {
        drops = this.#drops;
        left = partitions;
        // Writes from before the drop must be committed, or the walk would miss them.
        await store.writeGate.untilReleased();
        await store.probe();
      }
      const length = Math.min(STEP_PARTITIONS, left);
      const step = Array.from({ length }, (_, at) => (next + at) % partitions);
      const empty = await store.emptyPartitions(cluster.ring.record.epoch, step);
      for (const partition of step) {
        if (!empty.includes(partition)) await this.#clear(partition);
        if (this.loop.isStopped) return;
      }
      // With `--durability normal`, the deletes of all shards must reach the disk before the progress does.
      if (empty.length < length) await store.probe();
      next = (next + length) % partitions;
      left -= length;
      await store.putMeta(
        PROGRESS,
        new ByteWriter().varint(drops).varint(next).varint(left).finish(),
      );
      if (left === 0 && drops === this.#drops) onEvent({ type: "droppedRowsRemoved" });
    }
    this.#removedDrops = drops;
  }

  async #loadProgress(): Promise<Progress> {
    const [stored] = await this.#parts.store.meta(PROGRESS);
    if (stored === undefined) return { drops: 0, next: 0, left: 0 };
    const reader = new ByteReader(stored.value);
    return { drops: reader.varint(), next: reader.varint(), left: reader.varint() };
  }

  async #clear(partition: number): Promise<void> {
    const { cluster, store, buckets } = this.#parts;
    const { epoch, nextGeneration } = cluster.ring.record;
    if (nextGeneration !== undefined) {
      await this.#throttled(() =>
        store.clearLinearizableKeys({ epoch, partition, which: "leftover" }),
      );
    }
    let from: Uint8Array | undefined;
    do {
      await this.#throttled(async () => {
        const page = await store.scan({
          epoch,
          partition,
          from,
          limit: PAGE_ROWS,
          want: "causality",
        });
        if (page.type === "refused") throw new StoreFailure(page.detail);
        const dropped = page.rows.filter(({ rowKey }) => isDroppedRow(buckets, rowKey));
        await store.dropRows(
          dropped.map(({ rowKey }) => ({
            type: "dropRow",
            epoch,
            rowKey,
            n: 0,
            ofDroppedBucket: true,
          })),
        );
        from = page.next;
      });
    } while (from !== undefined && !this.loop.isStopped);
  }

  async #throttled(work: () => Promise<void>): Promise<void> {
    const { clock, timers, isQuiet } = this.#parts;
    const beganMs = clock.monotonicMs();
    await work();
    const restMs = Math.min(REST_MS_MAX, REST_FACTOR * (clock.monotonicMs() - beganMs));
    if (!isQuiet()) await sleep(timers, restMs);
  }
}
