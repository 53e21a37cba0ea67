import { create } from "@bufbuild/protobuf";
import type { NodeId } from "@coterie/core";
import type { Era } from "@coterie/versions";
import { Refusal, type RowClock, ScanRowsSchema } from "@coterie/wire";
import type { Obstacle } from "../../background/obstacle.ts";
import type { Cluster } from "../../cluster/cluster.ts";
import type { Peers } from "../../cluster/peers.ts";
import type { NodeStore } from "../../storage/node-store.ts";
import { eraFromWire } from "../../wire/era.ts";
import { guardDecoding } from "../../wire/guard-decoding.ts";
import type { RingGossip } from "../installed/ring-gossip.ts";

export interface ReadPartitionParts {
  readonly cluster: Cluster;
  readonly ringGossip: RingGossip;
  readonly peers: Peers;
  readonly store: NodeStore;
}

/** How long another node may take for one page. */
const PAGE_TIMEOUT_MS = 3_000;

/** How a partition is read. */
export interface ReadPartitionOptions {
  /**
   * The role of this node. Both roles adopt the peer's last closed collection round. A `gainer` adopts the peer's
   * whole era, because its rows will be copies of the peer's rows.
   */
  readonly as: "gainer" | "loser";
  /** Whether to read the values too, as far as they fit into a page. Otherwise only the clocks are read. */
  readonly withValues?: boolean;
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
 * Reads a whole partition from `peer`, page by page. Before a page is passed to `onPage`, this node adopts the era of
 * that page. If the two nodes have different rings, they agree on the newer one, and the reading ends with an obstacle,
 * so that the caller tries again later.
 */
export async function readPartition(
  { cluster, ringGossip, peers, store }: ReadPartitionParts,
  peer: NodeId,
  partition: number,
  { as, withValues = false }: ReadPartitionOptions,
  onPage: (page: PartitionPage) => Promise<Obstacle | undefined>,
): Promise<ReadPartitionResult> {
  let recovering = false;
  let from = new Uint8Array();
  do {
    const { epoch } = cluster.ring.record;
    const body = {
      case: "scan" as const,
      value: create(ScanRowsSchema, { epoch, partition, from, versions: withValues }),
    };
    const result = await peers.call(peer, body, PAGE_TIMEOUT_MS);
    if (result.type !== "reply") return { obstacle: "it does not answer", recovering };
    if (result.reply.body.case !== "scan") return { obstacle: "it cannot answer", recovering };
    const page = result.reply.body.value;
    if (page.refusal === Refusal.EPOCH) await ringGossip.agreeWith(peer);
    if (page.refusal !== Refusal.UNSPECIFIED) return { obstacle: page.detail, recovering };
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
    from = page.next.slice();
  } while (from.length > 0);
  return { obstacle: undefined, recovering };
}
