import { edit, type Mutation, mutationIn, mutationShownBy } from "./mutation.ts";

const TERMS = "shard-engine/indexes/terms.js";
const scenario = (title: string) => ({ file: "indexes/index-entries.test.ts", title });
const lists = (title: string) => ({ file: "indexes/several-lists.test.ts", title });

/** The rules by which a replica keeps the entries of an index, broken one by one. */
export const INDEX_ENTRY_MUTATIONS: readonly Mutation[] = [
  mutationShownBy(
    scenario("long integers keep their digits"),
    "a term has a long integer as JavaScript rounds it",
    edit(TERMS, "numberOf(digits)", "item"),
  ),
  mutationShownBy(
    lists("names a key with too many combinations"),
    "lists: a query passes over a value that has too many terms",
    edit("shard-engine/indexes/several-lists.js", "if (longLists === 0)", "if (true)"),
  ),
  mutationShownBy(
    {
      folder: "packages/shard-engine/src/indexes",
      file: "shard-indexes.test.ts",
      title: "then gets them beside",
    },
    "lists: an index of feature level 9 counts as complete",
    edit("shard-engine/indexes/shard-indexes.js", "before.length < values.length", "false"),
  ),
  mutationShownBy(
    scenario("each sibling has its entries"),
    "only the first sibling has entries",
    edit(
      "shard-engine/indexes/entry-format.js",
      "(versions).siblings",
      "(versions).siblings.slice(0, 1)",
    ),
  ),
  mutationShownBy(
    scenario("an index answers only when it is built"),
    "a replica answers for partitions in which the index is not built",
    edit("shard-engine/indexes/scan-entries.js", "partition < built ?", "true ?"),
  ),
  mutationShownBy(
    scenario("a lost entry is not taken for an absent one"),
    "a gap among the entries is mended, and the index is not built again",
    edit("shard-engine/damage/damage-handler.js", "indexes.noteLoss(gap);", ""),
  ),
  mutationShownBy(
    { file: "indexes/index-queries.test.ts", title: "with a later expiry" },
    "an entry keeps its expiry when the same value is written again",
    edit("shard-engine/indexes/shard-indexes.js", "a.expiresAtMs === b.expiresAtMs && ", ""),
  ),
  mutationIn(
    { indexes: true },
    "long texts that begin alike come in the order of their hashes",
    edit(
      "shard-engine/indexes/entry-walk.js",
      "compareBytes(a.whole, b.whole)",
      "compareBytes(a.stored, b.stored)",
    ),
  ),
];
