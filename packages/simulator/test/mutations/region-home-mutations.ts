import { edit, type Mutation, mutationShownBy } from "./mutation.ts";

const HOMES = "regions/regions-homes.test.ts";
const FEED = "regions/regions-feed.test.ts";

/** Bugs in linearizable buckets, feeds, watches and backups of a cluster with regions. */
export const REGION_HOME_MUTATIONS: readonly Mutation[] = [
  mutationShownBy(
    { file: HOMES, title: "a home has all" },
    "regions: a linearizable key has replicas in every region",
    edit("shard-engine/linearizable/home-of-row.js", "ring.atHome(homeOf(ring, rowKey))", "ring"),
  ),
  mutationShownBy(
    { file: HOMES, title: "the default home is all" },
    "regions: a bucket without a home lives in one region",
    edit(
      "node/linearizable/linearizable-buckets.js",
      "regions[0] : ALL_REGIONS",
      "regions[0] : regions[0]",
    ),
  ),
  mutationShownBy(
    { file: HOMES, title: "the home all spreads" },
    "regions: the home all has no scans of its own",
    edit("rebalance/scan-duties.js", "of homeRules(ring)", "of []"),
  ),
  mutationShownBy(
    { file: HOMES, title: "a lost disk gets" },
    "regions: the home all recovers within one region",
    edit("node/linearizable/linearizable-copier.js", "ring.atHome(layout.home)", "ring"),
  ),
  mutationShownBy(
    { file: HOMES, title: "upkeep repairs" },
    "regions: upkeep ignores homes",
    edit("node/linearizable/linearizable-upkeep.js", "ring.atHome(layout.home)", "ring"),
  ),
  mutationShownBy(
    { file: HOMES, title: "a client in eu" },
    "regions: a watch waits outside the home",
    edit("node/requests/watches/watches.js", "ring.atHome(linearizable.home)", "ring"),
  ),
  mutationShownBy(
    { file: HOMES, title: "a backup has" },
    "regions: a restore writes to one region",
    edit("node/features/backup/restore/restored-rows.js", "bucket, true)", "bucket)"),
  ),
  mutationShownBy(
    { file: FEED, title: "a consumer goes on" },
    "regions: a cursor is served on both sides of a cut",
    edit("node/features/feed/feed-reader.js", "cursor.aloneIn === region", "true"),
  ),
  mutationShownBy(
    { file: FEED, title: "stops within a page" },
    "regions: a cursor is tied only after the first keys of one side",
    edit("node/features/feed/feed-reader.js", "aloneIn !== cursor.aloneIn", "false"),
  ),
  mutationShownBy(
    { file: FEED, title: "disks are wiped" },
    "regions: a cursor outlives the region that served it alone",
    edit("node/features/feed/journal-round.js", "&& region === aloneIn", ""),
  ),
  mutationShownBy(
    { file: FEED, title: "when the region is added again" },
    "regions: a cursor takes a new region for the lost one of the same name",
    edit("node/features/feed/journal-round.js", "id === node &&", ""),
    edit("node/features/feed/feed-reader.js", "cursor.aloneAt?.length", "false"),
  ),
  mutationShownBy(
    { file: FEED, title: "takes the lost name" },
    "regions: a cursor knows its region only by the name",
    edit("node/features/feed/feed-reader.js", "cursor.aloneAt?.length", "false"),
  ),
  mutationShownBy(
    { file: FEED, title: "disks are wiped" },
    "regions: a cursor passes the loss of its region with the witnesses of another",
    edit(
      "node/features/feed/journal-round.js",
      "#witnesses.filter(isRead)",
      "#sources.filter(isRead)",
    ),
  ),
];
