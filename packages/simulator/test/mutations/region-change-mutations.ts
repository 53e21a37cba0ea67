import { edit, type Mutation, mutationShownBy } from "./mutation.ts";

const file = "regions-changes.test.ts";
const DUTIES = "rebalance/scan-duties.js";
const STEP = "rebalance/next-step.js";

/** Bugs in ring changes and recoveries of a cluster with regions. */
export const REGION_CHANGE_MUTATIONS: readonly Mutation[] = [
  mutationShownBy(
    { file, title: "a new region copies" },
    "regions: a new region copies nothing",
    edit(DUTIES, 'source.region ?? ""', "region"),
  ),
  mutationShownBy(
    { file, title: "a new region serves" },
    "regions: a new region serves before the old ones know of it",
    edit(STEP, "moves || regionsChange", "moves"),
  ),
  mutationShownBy(
    { file, title: "a region leaves only" },
    "regions: nobody scans a leaving region",
    edit(DUTIES, "[region, ...handingOver]", "[region]"),
  ),
  mutationShownBy(
    { file, title: "a leaving region gets writes" },
    "regions: a region has left before it knows of the switch",
    edit(STEP, 'regionsOf(side === "old" ? owners : next)', "regionsOf(next)"),
  ),
  mutationShownBy(
    { file, title: "a lost disk recovers" },
    "regions: a lost disk recovers from another region",
    edit("node/cluster/recovery-sources.js", "each.includes(self)", "true"),
  ),
];
