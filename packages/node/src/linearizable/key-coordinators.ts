// Who coordinates the requests for a linearizable key.
import type { NodeId } from "@coterie/core";
import { STATUS } from "@coterie/peer-session";
import type { LinearizableKey } from "@coterie/quorum";
import { homeRingOf, partitionOfRow, tokenOf } from "@coterie/shard-engine";
import type { Cluster } from "../cluster/peers/cluster.ts";
import type { Peers } from "../cluster/peers/peers.ts";

interface Parts {
  readonly self: NodeId;
  readonly cluster: Pick<Cluster, "ring">;
  readonly peers: Pick<Peers, "refuses" | "isThin" | "lateness">;
}

export function primariesOf({ cluster }: Parts, { rowKey, n }: LinearizableKey): readonly NodeId[] {
  const ring = homeRingOf(cluster.ring, rowKey);
  return ring.readGroups(partitionOfRow(rowKey, ring.record.partitions), n)[0]!;
}

/**
 * The primaries, the first one first. Those that are avoided or behind a thin link come after the others, and those
 * that are down last.
 */
export function coordinatorsOf(parts: Parts, key: LinearizableKey): readonly NodeId[] {
  const { self, peers } = parts;
  const lot = tokenOf(key.rowKey).high;
  const rankOf = (id: NodeId): number => {
    if (id !== self && peers.refuses(id)) return STATUS.down;
    return peers.isThin(id) ? STATUS.late : peers.lateness.status(id, lot);
  };
  const primaries = primariesOf(parts, key);
  if (primaries.every((id) => rankOf(id) === STATUS.healthy)) return primaries;
  return [...primaries].sort((a, b) => rankOf(a) - rankOf(b));
}
