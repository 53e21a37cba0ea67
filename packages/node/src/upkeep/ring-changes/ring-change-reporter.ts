import type { HintReport, NodeRingReport } from "@coterie/rebalance";
import { allRulesOf } from "../../cluster/buckets/bucket-rules.ts";
import type { Core } from "../../cluster/core/core.ts";
import type { CopiedPartitions } from "./copied-partitions.ts";
import { KeyHandover, type KeyHandoverParts } from "./key-handover.ts";
import type { LeftoverRemover } from "./leftover-remover.ts";

export interface RingChangeReporterParts
  extends KeyHandoverParts,
    Pick<Core, "cluster" | "buckets" | "bucketVotes"> {
  readonly copiedPartitions: CopiedPartitions;
  readonly leftoverRemover: LeftoverRemover;
  /** The hints that this node keeps. */
  readonly hints: () => Promise<HintReport>;
}

/** Reports how far this node is with a ring change. The driver of the change asks every node. */
export class RingChangeReporter {
  readonly #parts: RingChangeReporterParts;
  readonly #handover: KeyHandover;

  constructor(parts: RingChangeReporterParts) {
    this.#parts = parts;
    this.#handover = new KeyHandover(parts);
  }

  async report(): Promise<NodeRingReport> {
    const { cluster, buckets, copiedPartitions, leftoverRemover, hints } = this.#parts;
    // Read before the hints are counted, so that the count is from after this epoch came into force.
    const { record } = cluster.ring;
    // A bucket may have been chosen under an earlier ring. The change waits until the new owners can know of it.
    const epoch = Math.min(record.epoch, ...this.#parts.bucketVotes.open.map((vote) => vote.epoch));
    return {
      epoch,
      rules: allRulesOf(buckets.list(), record),
      scans: await copiedPartitions.report(cluster.self),
      leftovers: leftoverRemover.report(),
      hints: await hints(),
      handover: await this.#handover.report(),
    };
  }
}
