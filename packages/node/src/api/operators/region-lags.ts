import { create } from "@bufbuild/protobuf";
import { nodeIdsIn } from "@coterie/core";
import { type RegionLag, RegionLagSchema } from "@coterie/wire";
import type { Core } from "../../cluster/core/core.ts";
import type { Handoff } from "../../upkeep/hints/handoff.ts";
import type { RegionComparison } from "../../upkeep/repair/region-comparison.ts";

export interface RegionLagsParts extends Pick<Core, "self" | "clock" | "cluster"> {
  readonly handoff: Pick<Handoff, "waiting">;
  readonly regionComparison: Pick<RegionComparison, "ageMs">;
}

/** What this node owes to each other region, and when it last fetched from there what it lacked. */
export function regionLags({
  self,
  clock,
  cluster,
  handoff,
  regionComparison,
}: RegionLagsParts): RegionLag[] {
  if (!cluster.hasRing || cluster.ring.regions.length === 1) return [];
  const { ring } = cluster;
  const others = ring.regions.filter((region) => region !== ring.regionOf(self));
  return others.map((region) => {
    const lag = create(RegionLagSchema, { region, comparedAgoMs: regionComparison.ageMs(region) });
    for (const [lacking, { hints, sinceMs }] of handoff.waiting) {
      if (!nodeIdsIn(lacking).some((id) => ring.regionOf(id) === region)) continue;
      lag.hints += hints;
      lag.oldestHintMs = Math.max(lag.oldestHintMs, clock.nowMs() - sinceMs);
    }
    return lag;
  });
}
