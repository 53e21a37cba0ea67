import type { NodeId } from "@coterie/core";
import type { Owner, RingRecord } from "@coterie/hash-ring";
import { stableRing, whyNoClusterRing, whyTooFewOwners } from "@coterie/hash-ring/internal";
import { withCells } from "@coterie/rebalance";
import { StartRefused } from "../../local/storage/node-facts.ts";

/** The first ring of a new cluster. Throws `StartRefused` if it cannot have these owners. */
export function foundingRing(
  self: NodeId,
  owners: readonly Owner[],
  partitions: number,
  defaultN = 3,
): RingRecord {
  const firstOwners = owners.length === 0 ? [{ id: self, weight: 1, zone: "" }] : [...owners];
  if (!firstOwners.some((owner) => owner.id === self)) {
    throw new StartRefused(
      `the first owners (${firstOwners.map(({ id }) => id).join(", ")}) do not include this node, ${self}: the node that founds a cluster owns a part of it`,
    );
  }
  firstOwners.sort((a, b) => (a.id < b.id ? -1 : 1));
  const why = whyNoClusterRing(firstOwners, partitions) ?? whyTooFewOwners(firstOwners, defaultN);
  if (why !== undefined) throw new StartRefused(`no ring can be built of these owners: ${why}`);
  return stableRing({ epoch: 1, partitions, owners: firstOwners });
}

/** The first ring with its feature level and its cells. Throws `StartRefused` if the named cells cannot be built. */
export function withFirstCells(
  ring: RingRecord,
  featureLevel: number,
  defaultN: number,
): RingRecord {
  const choice = ring.owners.some(({ cell }) => cell !== undefined) ? "named" : "chosen";
  const owners = withCells({ ...ring, owners: [] }, ring.owners, choice, defaultN);
  if (typeof owners !== "string") return { ...ring, featureLevel, owners };
  throw new StartRefused(`no ring can be built of these owners: ${owners}`);
}
