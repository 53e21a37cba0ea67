// What regions add to the orders of operators. A region joins or leaves when one change names all its owners.

import type { Owner, RingRecord } from "@coterie/hash-ring";
import {
  ownersIn,
  regionsOf,
  whyBadRegionName,
  whyTooFewOwners,
} from "@coterie/hash-ring/internal";
import { type ChangeVerdict, changeInWords, refused } from "./change-orders.ts";

/** Names the only region of a cluster, which becomes the home of its linearizable buckets. Nothing moves. */
export function nameRegion(record: RingRecord, region: string): ChangeVerdict {
  const { epoch, owners, linearizable } = record;
  const why = whyBadRegionName(region);
  if (why !== undefined) return refused(why);
  if (record.phase !== "stable")
    return refused(`${changeInWords(record)} is in progress: wait for it`);
  const regions = regionsOf(owners);
  if (regions.length > 1) {
    return refused(
      `the cluster has several regions (${regions.join(", ")}), and their names cannot change`,
    );
  }
  const homed = linearizable?.map((each) =>
    each.home === "all" ? each : { ...each, home: region },
  );
  const named = owners.map((owner) => ({ ...owner, region }));
  return {
    type: "accepted",
    record: { ...record, epoch: epoch + 1, owners: named, ...(homed && { linearizable: homed }) },
  };
}

/** Either all owners have a region, or none has. */
export function whyRegionsMixed(
  { owners }: RingRecord,
  joining: readonly Owner[],
): string | undefined {
  const regions = regionsOf(owners);
  if (regions[0] !== "") {
    const without = joining.find(({ region }) => region === undefined);
    return (
      without &&
      `${without.id} needs a region: add --region with ${regions.join(", ")} or a new name`
    );
  }
  if (joining.every(({ region }) => region === undefined)) return undefined;
  return "the present owners have no region: name theirs first, with `coterie ring name-region NAME`";
}

/** The regions that have none of the `next` owners. */
export function leavingRegions({ owners, next }: Pick<RingRecord, "owners" | "next">): string[] {
  return regionsOf(owners).filter((region) => ownersIn(next, region).length === 0);
}

export function whyHomeLeaves(
  { owners, linearizable = [] }: RingRecord,
  next: readonly Owner[],
): string | undefined {
  for (const region of leavingRegions({ owners, next })) {
    const names = linearizable.filter(({ home }) => home === region).map(({ name }) => name);
    if (names.length === 0) continue;
    return `region ${region} is the home of linearizable buckets (${names.join(", ")}), and no other region has their keys: export them if it still runs, and drop them with \`coterie bucket drop\``;
  }
  return undefined;
}

/**
 * Each of several regions needs N owners. Only a change that adds a region or shrinks one is refused. A bucket may have
 * been created while its region shrank, and that must not keep a lost node from being replaced.
 */
export function whyRegionTooSmall(
  { owners, linearizable = [] }: RingRecord,
  next: readonly Owner[],
  largestN: number,
): string | undefined {
  const [before, after] = [regionsOf(owners), regionsOf(next)];
  for (const region of after) {
    const shrinks = ownersIn(next, region).length < ownersIn(owners, region).length;
    if (!shrinks && after.length <= before.length) continue;
    const atHome = linearizable.filter(({ home }) => home === region).map(({ n }) => n);
    const why = whyTooFewOwners(next, Math.max(largestN, ...atHome), [region]);
    if (why === undefined) continue;
    if (shrinks)
      return `after this change, ${why}: add or replace a node, or name the whole region with --region`;
    return before.includes(region)
      ? `${why}: add nodes to it first`
      : `${why}: name all nodes of a new region in one command. The cluster has ${before.join(", ")}`;
  }
  return undefined;
}
