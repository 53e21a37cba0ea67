import { edit, type Mutation, mutationIn } from "./mutation.ts";

const CUTS = { regions: true, nodes: 3, operations: 200, faults: ["partition", "oneWay"] } as const;

/** Bugs that show whether seeds with regions reach their checkers. Scenarios show those of the single rules. */
export const REGION_SEED_MUTATIONS: readonly Mutation[] = [
  mutationIn(
    CUTS,
    "regions: under load, an each read asks only its own region",
    edit("node/replicas/placements.js", "eachRegion ? ring :", "false ? ring :"),
  ),
  mutationIn(
    CUTS,
    "regions: under load, every node serves from the first region",
    edit("node/cluster/request-region.js", "serving.includes(own)", "false"),
  ),
];
