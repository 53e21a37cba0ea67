import { edit, type Mutation, mutationShownBy } from "./mutation.ts";

const file = "regions/regions-changes.test.ts";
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
    edit("node/cluster/peers/recovery-sources.js", "each.includes(self)", "true"),
  ),
  mutationShownBy(
    { file: "regions/regions-far.test.ts", title: "all nodes meet" },
    "far regions: a first message of SWIM has no time to connect",
    edit("node/cluster/peers/membership.js", "+ FAR_CONNECT_MS", ""),
  ),
  mutationShownBy(
    { file: "regions/regions-far.test.ts", title: "all nodes meet" },
    "far regions: a call has no time for its round trip",
    edit("node/cluster/peers/peers.js", "timeoutMs + tripMs", "timeoutMs"),
  ),
  mutationShownBy(
    { file: "regions/regions-founding.test.ts", title: "right after init" },
    "far regions: init does not wait for the votes of the owners",
    edit("node/cluster/start/node-start.js", "!this.#firstOwners.every(hasVote)", "false"),
  ),
  mutationShownBy(
    { file: "regions/regions-far.test.ts", title: "wait in a cut" },
    "far regions: calls for a far home fill a client's session",
    edit("node/api/dispatch/client-sessions.js", "parts.clients.goesFar(value)", "false"),
  ),
];
