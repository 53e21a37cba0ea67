// Who coordinates the requests for a linearizable key.
import type { NodeId } from "@coterie/core";
import type { LinearizableKey } from "@coterie/quorum";
import { partitionOfRow } from "@coterie/shard-engine";
import { homeRingOf } from "@coterie/shard-engine/internal";
import type { Cluster } from "../cluster/cluster.ts";
import type { Peers } from "../cluster/peers.ts";

interface Parts {
  readonly self: NodeId;
  readonly cluster: Pick<Cluster, "ring">;
  readonly peers: Pick<Peers, "refuses">;
}

export function primariesOf({ cluster }: Parts, { row, n }: LinearizableKey): readonly NodeId[] {
  const ring = homeRingOf(cluster.ring, row);
  return ring.readGroups(partitionOfRow(row, ring.record.partitions), n)[0]!;
}

/** The primaries, the first one first. Those that are known to be down come last. */
export function coordinatorsOf(parts: Parts, key: LinearizableKey): readonly NodeId[] {
  const primaries = primariesOf(parts, key);
  const isDown = (id: NodeId): boolean => id !== parts.self && parts.peers.refuses(id);
  return [...primaries.filter((id) => !isDown(id)), ...primaries.filter(isDown)];
}
