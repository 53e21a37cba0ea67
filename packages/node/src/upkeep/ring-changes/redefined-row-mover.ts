import type { CoreWith } from "../../cluster/core/core.ts";
import { PassLoop } from "../../local/background/pass-loop.ts";

export interface RedefinedRowMoverParts extends CoreWith<"cluster" | "buckets" | "rowCopier"> {
  /** Called when rows were moved. Some may not belong to this node any more. */
  readonly onMoved: () => void;
}

const PASS_PAUSE_MS = 1_000;
/** Requests that began under the old N have ended by then, because their deadlines are shorter. */
const LATE_MS = 60_000;

/**
 * Moves the rows of a bucket whose N has changed. Up to release 0.9.0, two nodes could give one bucket different N. One
 * becomes valid. Rows that were written under the other one then belong to other trees and other primaries. Each node
 * merges its own such rows into themselves. This moves them to the tree of the new N, and the comparison of replicas
 * brings them to all primaries. Rows that no longer belong to the node are leftovers. The mark of the bucket is
 * durable. It is removed after a pass that has included every row and began late enough.
 */
export class RedefinedRowMover {
  readonly #parts: RedefinedRowMoverParts;
  readonly loop: PassLoop;
  readonly #since = new Map<string, { readonly n: number | undefined; readonly atMs: number }>();
  /** Buckets of which a pass has included every row, but began too early to be the last one. */
  readonly #done = new Set<string>();

  constructor(parts: RedefinedRowMoverParts) {
    this.#parts = parts;
    const { timers } = parts;
    this.loop = new PassLoop({ timers, pauseMs: () => PASS_PAUSE_MS, pass: () => this.#pass() });
  }

  async #pass(): Promise<void> {
    const { buckets, clock, cluster, onMoved } = this.#parts;
    const monotonicMs = clock.monotonicMs();
    for (const name of buckets.redefined) {
      const n = buckets.get(name)?.n;
      const since = this.#since.get(name);
      if (since !== undefined && since.n === n) continue;
      // N may change once more before the rows have been moved.
      this.#since.set(name, { n, atMs: monotonicMs });
      this.#done.delete(name);
    }
    const isLate = (name: string): boolean => monotonicMs - this.#since.get(name)!.atMs >= LATE_MS;
    const due = [...buckets.redefined].filter((name) => isLate(name) || !this.#done.has(name));
    if (due.length === 0) return;
    const { partitions } = cluster.ring.record;
    for (let partition = 0; partition < partitions; partition++) {
      if (this.loop.isStopped || !(await this.#moveRows(partition, new Set(due)))) return;
    }
    onMoved();
    for (const name of due) {
      this.#done.add(name);
      if (!isLate(name) || buckets.get(name)?.n !== this.#since.get(name)!.n) continue;
      await buckets.unmarkRedefined(name);
      this.#since.delete(name);
      this.#done.delete(name);
    }
  }

  /** Returns false if a row could not be read or written. */
  async #moveRows(partition: number, names: ReadonlySet<string>): Promise<boolean> {
    const { self, cluster, rowCopier } = this.#parts;
    const { obstacle } = await rowCopier.copy(self, self, partition, {
      purpose: "other",
      withValues: true,
      wants: (_, { name, n }) => names.has(name) && cluster.ring.isPrimary(self, partition, n),
    });
    return obstacle === undefined;
  }
}
