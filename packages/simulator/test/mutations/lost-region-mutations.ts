import { edit, type Mutation, mutationShownBy } from "./mutation.ts";

const shownBy = (title: string, name: string, ...change: Parameters<typeof edit>): Mutation =>
  mutationShownBy(
    { file: "regions/lost-regions.test.ts", title },
    `lost region: ${name}`,
    edit(...change),
  );

/** Bugs that give up what a survivor has, or leave a cluster without a way out. */
export const LOST_REGION_MUTATIONS: readonly Mutation[] = [
  shownBy(
    "the successors of a whole region",
    "a change waits for no copy from another region",
    "rebalance/scan-progress.js",
    "[...sources, ...elsewhere]",
    "sources",
  ),
  shownBy(
    "disks recovers only when",
    "a recovery that accepts loss reads only its own region",
    "node/cluster/peers/recovery-sources.js",
    "required, survivors,",
    "required, survivors: others,",
  ),
  shownBy(
    "four lost disks of five",
    "recovering sources take the place of a complete one",
    "anti-entropy/recovery.js",
    "required: survivors.length",
    "required",
  ),
  shownBy(
    "a region that is lost after its switch",
    "old primaries erase the last linearizable keys",
    "rebalance/next-step.js",
    "...switchBlockers(ring, reports),",
    "",
  ),
  shownBy(
    "an abort keeps the linearizable writes",
    "an abort erases the last linearizable keys",
    "node/upkeep/ring-changes/key-handover.js",
    "(areTooFew || recovers)",
    "false",
  ),
  shownBy(
    "a leaving region stays",
    "a change ends with only lost owners",
    "rebalance/next-step.js",
    'after.phase === "stable" &&',
    "false &&",
  ),
  shownBy(
    "a region and one more node",
    "a change accepts only the loss of the nodes that it removes",
    "rebalance/blockers.js",
    ", ...givenUp]",
    "]",
  ),
  shownBy(
    "the advice leads through",
    "the advice forgets the buckets of a lost home",
    "rebalance/way-out.js",
    "homed === undefined",
    "true",
  ),
  shownBy(
    "owners that were given up get no vote",
    "a lost owner gets its vote back",
    "node/cluster/ring/register/cluster-ring-register.js",
    "!givenUp.has(id)",
    "true",
  ),
];
