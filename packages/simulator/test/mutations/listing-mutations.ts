import { edit, type Mutation, mutationIn, mutationShownBy } from "./mutation.ts";

const READER = "node/requests/queries/page-reader.js";
const PAGE = "node/requests/queries/listing-page.js";
const INDEXES = "shard-engine/indexes/shard-indexes.js";
const file = "listings/replicas.test.ts";
const BEHIND = { file, title: "has missed puts and deletes" };
const SEEDS = { listings: true, operations: 150 };

/** Bugs in the order of the keys, and in the listings and counts that use it. */
export const LISTING_MUTATIONS: readonly Mutation[] = [
  mutationIn(
    SEEDS,
    "listing: a key that one replica lacks is shown without a get, also after its delete",
    edit(READER, "copies.length === count &&", ""),
  ),
  mutationIn(
    SEEDS,
    "listing: a page skips the keys between its last one and the bound",
    edit(
      PAGE,
      "let { bound } = step;",
      "let { bound } = step; step.rows.length = Math.min(step.rows.length, limit);",
    ),
  ),
  mutationIn(
    SEEDS,
    "listing: a key that comes as a copy gets no entry",
    edit(
      INDEXES,
      "order !== undefined && hasReached(order, rowKey))",
      'order !== undefined && hasReached(order, rowKey) && change.cause !== "merge")',
    ),
  ),
  mutationShownBy(
    BEHIND,
    "listing: a group counts as empty if its first key is deleted",
    edit(PAGE, "isCut = oneOfEachGroup &&", "isCut = false &&"),
  ),
  mutationShownBy(
    { file, title: "an earlier release has written" },
    "listing: the order of the keys is trusted after an earlier release has run",
    edit("shard-engine/indexes/index-catalog.js", "!hasKeptKeyOrder", "false"),
  ),
  mutationShownBy(
    { file, title: "only one replica has accepted" },
    "listing: a linearizable delete takes its entry before it is chosen",
    edit("shard-engine/indexes/key-order.js", "NO_BYTES : UNSETTLED", "NO_BYTES : undefined"),
  ),
];
