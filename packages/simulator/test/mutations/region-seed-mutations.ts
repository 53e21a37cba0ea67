import { edit, type Mutation, mutationIn } from "./mutation.ts";

const CUTS = { regions: true, nodes: 3, operations: 200, faults: ["partition", "oneWay"] } as const;
const DISASTERS = { disasters: true, nodes: 3, operations: 20, faults: [] } as const;

/** Bugs that show whether seeds with regions reach their checkers. Scenarios show those of the single rules. */
export const REGION_SEED_MUTATIONS: readonly Mutation[] = [
  mutationIn(
    CUTS,
    "regions: under load, an each read asks only its own region",
    edit("node/cluster/replicas/placements.js", "eachRegion ? ring :", "false ? ring :"),
  ),
  mutationIn(
    CUTS,
    "regions: under load, every node serves from the first region",
    edit("node/cluster/peers/request-region.js", "serving.includes(own)", "false"),
  ),
  mutationIn(
    DISASTERS,
    "disasters: the successors of a region copy nothing from the others",
    edit("rebalance/scan-duties.js", "looksElsewhere ?", "false ?"),
  ),
  mutationIn(
    DISASTERS,
    "disasters: removed nodes admit each other and serve on",
    edit("node/connect-callbacks.js", "notice !== undefined", "false"),
  ),
  mutationIn(
    DISASTERS,
    "disasters: neither a repair nor the end of an outage compares linearizable keys",
    edit(
      "node/upkeep/repair/replica-comparison.js",
      "await this.#repairLinearizableKeys(ofKeys);",
      "",
    ),
    edit(
      "node/upkeep/repair/region-comparison.js",
      "await this.#pullLinearizableKeys(region)",
      "true",
    ),
  ),
  mutationIn(
    DISASTERS,
    "disasters: a change waits for lost nodes that it does not remove",
    edit("rebalance/blockers.js", ", ...givenUp]", "]"),
  ),
];
