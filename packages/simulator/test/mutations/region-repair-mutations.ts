import { edit, type Mutation, mutationShownBy } from "./mutation.ts";

const file = "regions/regions-repair.test.ts";
const RETURNS = { file, title: "a region that returns" };
const COMPARISON = "node/upkeep/repair/region-comparison.js";
const LEADER = "node/upkeep/collection/collection-leader.js";

export const REGION_REPAIR_MUTATIONS: readonly Mutation[] = [
  mutationShownBy(
    RETURNS,
    "regions: repair waits for its schedule after a cut",
    edit(COMPARISON, "this.#dueMs.delete(region);", ""),
  ),
  mutationShownBy(
    RETURNS,
    "regions: repair asks a first primary that is down",
    edit(COMPARISON, "id === self || peers.isUp(id)", "true"),
  ),
  mutationShownBy(
    RETURNS,
    "regions: repair reaches only one replica of a region",
    edit(COMPARISON, "result.pulled > 0", "false"),
  ),
  mutationShownBy(
    { file, title: "a tombstone stays" },
    "regions: collection asks only its own region",
    edit(
      LEADER,
      "cluster.ring.allPrimaries(",
      "cluster.ring.inRegion(cluster.ring.regionOf(this.#parts.self)).allPrimaries(",
    ),
    edit(
      LEADER,
      "owners: record.owners.map(({ id }) => id)",
      "owners: record.owners.map(({ id }) => id).filter((id) => id[0] === this.#parts.self[0] && id !== 'eu1')",
    ),
  ),
];
