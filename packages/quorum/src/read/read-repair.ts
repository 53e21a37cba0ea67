import {
  CLOCK_DIFFERENCE_MS_MAX,
  type NodeId,
  type RowKey,
  type Timer,
  toHex,
} from "@coterie/core";
import { decodeVersions, type Era, highestTimestamp } from "@coterie/versions";
import type { Bucket } from "../bucket.ts";
import type { Ports, Replicas } from "../replicas.ts";

/** How fast stale replicas are repaired after reads. */
export interface ReadRepairOptions {
  /**
   * Time for a write that is still on its way to arrive by itself. A lower value repairs sooner; a higher one sends
   * fewer merges that change nothing.
   */
  readonly delayMs: number;
  /** Repairs that run at the same time. More of them finish sooner and slow down other requests more. */
  readonly concurrency: number;
  /** Repairs that may wait. Further ones are dropped, and the comparison of replicas repairs those later. */
  readonly queueMax: number;
  /** How long one repair may take. */
  readonly timeoutMs: number;
}

/** A primary that lacks a part of a row's version set. */
export interface Repair {
  readonly node: NodeId;
  readonly rowKey: RowKey;
  readonly bucket: Bucket;
  /** The result of the read, encoded. */
  readonly versions: Uint8Array;
  /** The era of the result. */
  readonly era: Era | undefined;
  /** The access to the replicas that the read had. Default: that of the coordinator. */
  readonly replicas?: Replicas;
}

/**
 * Repairs stale replicas in the background (read repair, Dynamo §5). A stale reply may only mean that a write is still
 * in flight, so each repair waits a little. No second check is needed after the wait: merging is idempotent, and a
 * replica that has caught up writes nothing. A row has at most one repair waiting for each node.
 */
export class ReadRepair {
  readonly #ports: Ports;
  readonly #options: ReadRepairOptions;
  /** The repairs that wait, in the order of `dueMs`, because the delay is the same for all. */
  readonly #waiting = new Map<string, Repair & { readonly dueMs: number }>();
  #timer: Timer | undefined;
  #underWay = 0;
  #sent = 0;
  #dropped = 0;

  constructor(ports: Ports, options: ReadRepairOptions) {
    this.#ports = ports;
    this.#options = options;
  }

  /** Number of repairs that were sent, and that were dropped because too many waited. */
  get counts(): { readonly sent: number; readonly dropped: number } {
    return { sent: this.#sent, dropped: this.#dropped };
  }

  add(repair: Repair): void {
    if (this.#isFromTheFuture(repair)) return;
    const key = `${repair.node} ${toHex(repair.rowKey)}`;
    const waiting = this.#waiting.get(key);
    if (waiting === undefined && this.#waiting.size >= this.#options.queueMax) {
      this.#dropped++;
      return;
    }
    const dueMs = waiting?.dueMs ?? this.#ports.clock.monotonicMs() + this.#options.delayMs;
    const { node, rowKey, bucket, versions, era, replicas = this.#ports.replicas } = repair;
    this.#waiting.set(key, { node, rowKey, bucket, versions, era, replicas, dueMs });
    this.#pump();
  }

  /**
   * The result of a read has seen all versions that lost in it. A later write that lost only to a timestamp from the
   * future would then count as replaced, and not be minted again when its hint arrives (docs/decisions/0023).
   */
  #isFromTheFuture({ bucket, versions }: Repair): boolean {
    if (bucket.mode !== "lww") return false;
    const { wallMs } = highestTimestamp(decodeVersions(versions));
    return wallMs > this.#ports.clock.nowMs() + CLOCK_DIFFERENCE_MS_MAX;
  }

  #pump(): void {
    const monotonicMs = this.#ports.clock.monotonicMs();
    for (const [key, repair] of this.#waiting) {
      if (this.#underWay >= this.#options.concurrency) return;
      if (repair.dueMs > monotonicMs) {
        this.#wakeIn(repair.dueMs - monotonicMs);
        return;
      }
      this.#waiting.delete(key);
      this.#send(repair);
    }
  }

  #wakeIn(delayMs: number): void {
    this.#timer ??= this.#ports.timers.after(delayMs, () => {
      this.#timer = undefined;
      this.#pump();
    });
  }

  #send({ node, rowKey, bucket, versions, era, replicas = this.#ports.replicas }: Repair): void {
    const { epoch, writeGroups } = replicas.placement(rowKey, bucket, true);
    if (!writeGroups.some((group) => group.includes(node))) return;
    this.#underWay++;
    this.#sent++;
    const done = (): void => {
      this.#underWay--;
      this.#pump();
    };
    const deadlineMs = this.#ports.clock.monotonicMs() + this.#options.timeoutMs;
    const options = { epoch, deadlineMs, repair: true, ...(era === undefined ? {} : { era }) };
    replicas.mergeFor(node, rowKey, versions, bucket, options, done);
  }
}
