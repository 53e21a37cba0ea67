import { create } from "@bufbuild/protobuf";
import { compareBytes, type NodeId, type RowKey } from "@coterie/core";
import type { ScanCommand } from "@coterie/shard-engine";
import { type Era, FIRST_ERA } from "@coterie/versions";
import { type RowClock, ScanRowsSchema } from "@coterie/wire";
import type { Obstacle } from "../../local/background/obstacle.ts";
import type { NodeStore } from "../../local/storage/node-store.ts";
import { eraFromWire } from "../../local/wire/era.ts";
import { guardDecoding } from "../../local/wire/guard-decoding.ts";
import type { Cluster } from "../peers/cluster.ts";
import type { Peers } from "../peers/peers.ts";
import { AS_TRANSFER } from "../peers/transfer-window.ts";
import { askInEpoch } from "../ring/installed/ask-in-epoch.ts";
import type { RingGossip } from "../ring/installed/ring-gossip.ts";

export interface ReadPartitionParts {
  readonly self: NodeId;
  readonly peers: Peers;
  readonly ringGossip: RingGossip;
  readonly cluster: Cluster;
  readonly store: NodeStore;
}

/** Rows that a shard reads or writes in one step. All its other requests wait meanwhile. */
export const PAGE_ROWS = 256;
const NO_BYTES = new Uint8Array();

/** A row with its `versions`, or else with its `causality`. The other field is empty. */
export type PageRow = Pick<RowClock, "rowKey" | "versions" | "causality">;

/** How a partition is read. */
export interface ReadPartitionOptions {
  /**
   * Every reader adopts the peer's last closed collection round. A `gainer` adopts the peer's
   * whole era, because its rows will be copies of the peer's rows.
   */
  readonly as?: "gainer";
  readonly leaves?: ScanCommand["leaves"];
  /** Whether to read the values too, as far as they fit into a page. Otherwise only the clocks are read. */
  readonly withValues?: boolean;
  /** Asked before each page. Default: `PAGE_ROWS`. */
  readonly pageRows?: (() => number) | undefined;
  /** The first row to read. Default: the start of the partition. */
  readonly from?: RowKey | undefined;
  /** The reading ends with the page that passes this row. Default: the end of the partition. */
  readonly to?: RowKey | undefined;
  /** Tells the node that the rows have a replica too few: see `CopyPace`. */
  readonly isLostCopy?: boolean;
}

/** Rows that a node has, and the state in which it read them. */
export interface PartitionPage {
  readonly rows: readonly PageRow[];
  /** Where the next page begins. Empty after the last one. */
  readonly next: RowKey;
  /** The node may lack rows of this page or of an earlier one. */
  readonly recovering: boolean;
  readonly epoch: number;
  readonly era: Era;
  /** No client uses that node at present. */
  readonly quiet: boolean;
  /** That node has fetched or served a page of a lost copy just now. */
  readonly busyWithLostCopy?: boolean | undefined;
}

/** The result of reading a partition at another node. */
export interface ReadPartitionResult {
  /** Why the partition could not be read to its end. Undefined if it was. */
  readonly obstacle: Obstacle | undefined;
  /** The other node may lack rows of the partition. */
  readonly recovering: boolean;
}

/**
 * Reads a partition at any node, in key order. Before a page is passed to `onPage`, this node adopts the era of
 * that page. If the two nodes have different rings, they agree on the newer one, and the reading ends with an obstacle,
 * so that the caller tries again later.
 */
export async function readPartition(
  parts: ReadPartitionParts,
  peer: NodeId,
  partition: number,
  options: ReadPartitionOptions,
  onPage: (page: PartitionPage) => Promise<Obstacle | undefined>,
): Promise<ReadPartitionResult> {
  const { store } = parts;
  const { as, to } = options;
  let { from } = options;
  let recovering = false;
  do {
    const page = await readPage(parts, peer, partition, { ...options, from });
    if (typeof page === "string") return { obstacle: page, recovering };
    recovering ||= page.recovering;
    const { epoch, era } = page;
    const ours = store.eraOf(partition);
    const gainedIn = as === "gainer" ? epoch : undefined;
    if (era.lastClosed > ours.lastClosed || (gainedIn !== undefined && era.swept > ours.swept)) {
      const adopted = await store.adoptEra({ partition, ...era, gainedIn });
      if (adopted.type === "refused") return { obstacle: adopted.detail, recovering };
    }
    const obstacle = await guardDecoding(
      () => onPage({ ...page, recovering }),
      (reason) => reason,
    );
    if (obstacle !== undefined) return { obstacle, recovering };
    from = page.next.slice();
  } while (from.length > 0 && (to === undefined || compareBytes(from, to) <= 0));
  return { obstacle: undefined, recovering };
}

/** The own shard is asked directly, so its pages have the values of rows of any size. */
async function readPage(
  parts: ReadPartitionParts,
  node: NodeId,
  partition: number,
  { withValues = false, from, leaves, pageRows, isLostCopy }: ReadPartitionOptions,
): Promise<PartitionPage | Obstacle> {
  const { epoch } = parts.cluster.ring.record;
  const scan = { epoch, partition, limit: pageRows?.() ?? PAGE_ROWS, ...(leaves && { leaves }) };
  if (node !== parts.self) {
    const request = create(ScanRowsSchema, {
      ...scan,
      from: from ?? NO_BYTES,
      versions: withValues,
      ...(isLostCopy && { isLostCopy }),
    });
    const asked = await askInEpoch(parts, node, "scan", request, AS_TRANSFER);
    if (asked.type !== "answer") return asked.reason;
    return { ...asked.value, epoch, era: eraFromWire(asked.value.era) };
  }
  const page = await parts.store.scan({
    ...scan,
    from,
    want: withValues ? "versions" : "causality",
  });
  if (page.type === "refused") return page.detail;
  const rows = page.rows.map(({ rowKey, versions }) =>
    withValues
      ? { rowKey, versions, causality: NO_BYTES }
      : { rowKey, versions: NO_BYTES, causality: versions },
  );
  return { ...page, rows, next: page.next ?? NO_BYTES, era: page.era ?? FIRST_ERA, quiet: true };
}
