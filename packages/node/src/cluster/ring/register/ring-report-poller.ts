import { create } from "@bufbuild/protobuf";
import type { NodeId } from "@coterie/core";
import { oldAndNewOwners } from "@coterie/hash-ring/internal";
import type { NodeRingReport, RingReports } from "@coterie/rebalance";
import { RingReportRequestSchema } from "@coterie/wire";
import { reportFromWire } from "../../../local/wire/ring-report.ts";
import { askPeer } from "../../peers/ask-peer.ts";
import type { Cluster } from "../../peers/cluster.ts";
import type { Membership } from "../../peers/membership.ts";
import type { Peers } from "../../peers/peers.ts";

export interface RingReportPollerParts {
  readonly self: NodeId;
  readonly cluster: Pick<Cluster, "ring">;
  readonly membership: Pick<Membership, "others">;
  readonly peers: Pick<Peers, "call">;
}

const REPORT_TIMEOUT_MS = 1_000;

/** Asks the nodes how far they are with a ring change. `RingChangeReporter` answers for each of them. */
export class RingReportPoller {
  readonly #parts: RingReportPollerParts;
  /** The result of the last poll. During a change, the driver of every owner polls now and then. */
  latest: RingReports = new Map();

  constructor(parts: RingReportPollerParts) {
    this.#parts = parts;
  }

  /**
   * Asks all owners, old and new. It also asks the other members unless they are dead, because they may still have rows
   * or hints. Nodes that do not answer are absent from the result.
   */
  async poll(): Promise<RingReports> {
    const { self, peers, cluster, membership } = this.#parts;
    const ids = new Set(oldAndNewOwners(cluster.ring.record));
    for (const { id, state } of membership.others) if (state !== "dead") ids.add(id);
    const reports = new Map<NodeId, NodeRingReport>();
    const request = create(RingReportRequestSchema);
    const asked = [...ids.add(self)].sort().map(async (id) => {
      const report = await askPeer(peers, id, "ringReport", request, REPORT_TIMEOUT_MS);
      if (report.type === "answer") reports.set(id, reportFromWire(report.value));
    });
    await Promise.all(asked);
    this.latest = reports;
    return reports;
  }
}
