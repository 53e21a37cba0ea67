import { create } from "@bufbuild/protobuf";
import { compareBytes, type NodeId, type RowKey } from "@coterie/core";
import type { Era } from "@coterie/versions";
import { type RowClock, ScanRowsSchema } from "@coterie/wire";
import type { Obstacle } from "../background/obstacle.ts";
import type { Core } from "../core/core.ts";
import { pagesAt } from "../ring/installed/ask-in-epoch.ts";
import { eraFromWire } from "../wire/era.ts";
import { guardDecoding } from "../wire/guard-decoding.ts";

export type ReadPartitionParts = Pick<Core, "peers" | "ringGossip" | "cluster" | "store">;

/** How a partition is read. */
export interface ReadPartitionOptions {
  /**
   * The role of this node. Both roles adopt the peer's last closed collection round. A `gainer` adopts the peer's
   * whole era, because its rows will be copies of the peer's rows.
   */
  readonly as: "gainer" | "loser";
  /** Whether to read the values too, as far as they fit into a page. Otherwise only the clocks are read. */
  readonly withValues?: boolean;
  /** The first row to read. Default: the start of the partition. */
  readonly from?: RowKey | undefined;
  /** The reading ends with the page that reaches this row. Default: the end of the partition. */
  readonly to?: RowKey | undefined;
}

/** Rows that another node has, and the state in which it read them. */
export interface PartitionPage {
  readonly rows: readonly RowClock[];
  readonly epoch: number;
  readonly era: Era;
  /** No client uses that node at present. */
  readonly quiet: boolean;
}

/** The result of reading a partition at another node. */
export interface ReadPartitionResult {
  /** Why the partition could not be read to its end. Undefined if it was. */
  readonly obstacle: Obstacle | undefined;
  /** The other node may lack rows of the partition. */
  readonly recovering: boolean;
}

/**
 * Reads a partition from `peer`, page by page. Before a page is passed to `onPage`, this node adopts the era of
 * that page. If the two nodes have different rings, they agree on the newer one, and the reading ends with an obstacle,
 * so that the caller tries again later.
 */
export async function readPartition(
  parts: ReadPartitionParts,
  peer: NodeId,
  partition: number,
  { as, withValues = false, from: first, to }: ReadPartitionOptions,
  onPage: (page: PartitionPage) => Promise<Obstacle | undefined>,
): Promise<ReadPartitionResult> {
  const { cluster, store } = parts;
  let recovering = false;
  let epoch = 0;
  const pages = pagesAt(parts, peer, "scan", (next) => {
    const from = next.length === 0 ? (first ?? next) : next;
    epoch = cluster.ring.record.epoch;
    return create(ScanRowsSchema, { epoch, partition, from, versions: withValues });
  });
  for await (const asked of pages) {
    if (asked.type !== "answer") return { obstacle: asked.reason, recovering };
    const page = asked.value;
    recovering ||= page.recovering;
    const era = eraFromWire(page.era);
    const ours = store.eraOf(partition);
    const gainedIn = as === "gainer" ? epoch : undefined;
    if (era.collected > ours.collected || (gainedIn !== undefined && era.swept > ours.swept)) {
      const adopted = await store.adoptEra({ partition, ...era, gainedIn });
      if (adopted.type === "refused") return { obstacle: adopted.detail, recovering };
    }
    const read = { rows: page.rows, epoch, era, quiet: page.quiet };
    const obstacle = await guardDecoding(
      () => onPage(read),
      (reason) => reason,
    );
    if (obstacle !== undefined) return { obstacle, recovering };
    if (to !== undefined && compareBytes(page.next, to) >= 0) break;
  }
  return { obstacle: undefined, recovering };
}
