import type { NodeId } from "@coterie/core";
import type { RingView } from "@coterie/hash-ring";
import { type Layout, layoutsOf } from "@coterie/hash-ring/internal";
import type { HandoverReport, Side } from "@coterie/rebalance";
import { EPOCH_OF_SKIP, LINEARIZABLE_RULES } from "@coterie/shard-engine";
import type { Core } from "../../cluster/core/core.ts";
import type { LinearizableCopier } from "../../linearizable/linearizable-copier.ts";
import { scanWholePartition } from "../../linearizable/partition-keys.ts";
import { StoreFailure } from "../../local/storage/store-failure.ts";
import type { CopiedPartitions } from "./copied-partitions.ts";

export interface KeyHandoverParts extends Pick<Core, "cluster" | "peers" | "store"> {
  readonly linearizableCopier: Pick<LinearizableCopier, "copy">;
  readonly copiedPartitions: Pick<CopiedPartitions, "isSkipped">;
}

/** What this node must do before a change ends with the owners of `side`. */
interface Duty extends Layout {
  readonly side: Side;
  readonly partition: number;
  /** The node to copy from. Undefined: no primary of that side answers, so this node must have no keys. */
  readonly source: NodeId | undefined;
  readonly acceptsLoss: boolean;
}

/**
 * When a ring change ends, the primaries of one side erase their linearizable keys: the losers, or after an abort the
 * gainers. That is safe while the other side has enough whole primaries. If it has not, what is left of it first
 * copies those keys. Reports start this work, and the change waits for it.
 */
export class KeyHandover {
  readonly #parts: KeyHandoverParts;
  /** The outcomes of the present duties. One that comes again is done again, because keys may have changed since. */
  #outcomes = new Map<string, "done" | "lastCopy" | undefined>();
  #isWorking = false;

  constructor(parts: KeyHandoverParts) {
    this.#parts = parts;
  }

  async report(): Promise<HandoverReport> {
    const { cluster, store } = this.#parts;
    const { ring } = cluster;
    const { change, linearizable } = ring.record;
    if (change === undefined || linearizable === undefined) return {};
    // A replica that has only skipped a partition has forgotten no vote.
    const lost = (await store.recoveringPartitions()).filter(
      ({ epoch }) => epoch !== EPOCH_OF_SKIP,
    );
    const recovering = new Set(lost.map((each) => each.partition));
    const duties = new Map<string, Duty>();
    for (const layout of layoutsOf(ring.record)) {
      for (let partition = 0; partition < ring.record.partitions; partition++) {
        for (const duty of this.#duties(ring, layout, partition, recovering.has(partition)))
          duties.set(change.id + JSON.stringify(duty), duty);
      }
    }
    this.#outcomes = new Map([...duties.keys()].map((name) => [name, this.#outcomes.get(name)]));
    const report: HandoverReport = {};
    for (const [name, { side }] of duties) {
      const outcome = this.#outcomes.get(name) ?? "copying";
      if (outcome !== "done" && report[side] !== "lastCopy") report[side] = outcome;
    }
    if (!this.#isWorking && cluster.isRaised) void this.#work(duties);
    return report;
  }

  *#duties(ring: RingView, layout: Layout, partition: number, recovers: boolean): Iterable<Duty> {
    const { self, givenUp } = this.#parts.cluster;
    const { phase, change } = ring.record;
    const { n } = layout;
    const view = ring.atHome(layout.home);
    const isUp = (id: NodeId): boolean => id === self || this.#parts.peers.isUp(id);
    const sides: Side[] = phase === "switched" ? ["old", "new"] : ["old"];
    for (const side of sides) {
      const staying = (side === "old" ? view.ownersRing(n) : view.nextRing(n)!).primaries(
        partition,
      );
      const erasing = view.allPrimaries(partition, n).filter((id) => !staying.includes(id));
      const up = staying.filter(isUp);
      const areTooFew = up.length < LINEARIZABLE_RULES.sourcesNeeded(staying, n);
      // A recovering loser may have keys that were dropped. A gainer has discarded those when the change began.
      const acceptsLoss = change!.acceptLoss || givenUp.size > 0 || (areTooFew && side === "old");
      const duty = { ...layout, side, partition, acceptsLoss };
      if (up.length === 0 && erasing.includes(self)) yield { ...duty, source: undefined };
      // The other new primaries have copied all keys of a partition for which this node had no room.
      const isExcused =
        side === "new" && !areTooFew && this.#parts.copiedPartitions.isSkipped(partition);
      if (up.includes(self) && (areTooFew || recovers) && !isExcused)
        for (const source of erasing.filter(isUp)) yield { ...duty, source };
    }
  }

  /** What fails is tried again after the next report. */
  async #work(duties: ReadonlyMap<string, Duty>): Promise<void> {
    this.#isWorking = true;
    try {
      for (const [name, duty] of duties) {
        if (!this.#outcomes.has(name) || this.#outcomes.get(name) === "done") continue;
        const outcome = await this.#perform(duty);
        this.#outcomes.set(name, outcome);
      }
    } catch (error) {
      if (!(error instanceof StoreFailure)) throw error;
    } finally {
      this.#isWorking = false;
    }
  }

  async #perform(duty: Duty): Promise<"done" | "lastCopy" | undefined> {
    const { cluster, store, linearizableCopier } = this.#parts;
    const { source, partition, acceptsLoss, n, home } = duty;
    if (source !== undefined) {
      const obstacle = await linearizableCopier.copy(source, partition, { acceptsLoss });
      return obstacle === undefined ? "done" : undefined;
    }
    const { epoch } = cluster.ring.record;
    const scan = { epoch, partition, n, home, want: "ballot", evenRecovering: true } as const;
    const own = await scanWholePartition(store, scan);
    if (own.type === "refused") return undefined;
    return own.keys.length === 0 ? "done" : "lastCopy";
  }
}
