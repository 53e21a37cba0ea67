import { edit, type Mutation, mutationShownBy } from "./mutation.ts";

const SHARD = "shard-engine/ranges/read-range.js";
const STEP = "quorum/range/range-step.js";
const PAGE = "quorum/range/read-page.js";
const COMPARE = "quorum/range/compare-answers.js";
const CACHE = "shard-engine/cache/range-cache.js";
const file = "requests/ranges.test.ts";
const DIFFERING = { file, title: "stop at different keys" };

/** Bugs in range reads, in the order of the rules of `readPage`. */
export const RANGE_MUTATIONS: readonly Mutation[] = [
  mutationShownBy(
    DIFFERING,
    "range: a step covers keys up to the farthest bound",
    edit(COMPARE, "sort(order).at(0)", "sort(order).at(-1)"),
  ),
  mutationShownBy(
    { file, title: "stops among expired keys" },
    "range: an answer with fewer rows than the limit counts as the end",
    edit(SHARD, "bound = new Uint8Array(", "bound = found < limit ? undefined : new Uint8Array("),
  ),
  mutationShownBy(
    DIFFERING,
    "range: a key that one replica lacks is shown without a get",
    edit(COMPARE, "copies.length === answers.length", "true"),
  ),
  mutationShownBy(
    DIFFERING,
    "range: a short page ends the range",
    edit(PAGE, "range = rangeAfter(range, bound);", "return pageUpTo(undefined);"),
  ),
  mutationShownBy(
    DIFFERING,
    "range: the cursor of a cut page is the bound",
    edit(PAGE, "pageUpTo(keys[at - 1].key)", "pageUpTo(bound)"),
  ),
  mutationShownBy(
    { file, title: "has lost its disk" },
    "range: a recovering replica counts",
    edit(STEP, "if (rows.recovering)", "if (false)"),
  ),
  mutationShownBy(
    { file, title: "meets a damaged row" },
    "range: a damaged row counts as absent",
    edit(SHARD, "damaged.length > 0", "false"),
  ),
  mutationShownBy(
    { file, title: "during a ring change" },
    "range: a shard answers under any ring",
    edit(SHARD, "isRefused(place)", "false"),
  ),
  mutationShownBy(
    { file, title: "never alone" },
    "range: fallbacks answer alone",
    edit(STEP, 'role === "primary"', "true"),
  ),
  mutationShownBy(
    { file, title: "a cached page" },
    "range: a write leaves a cached page as it is",
    edit(CACHE, "spans.drop(key)", "void spans"),
  ),
  mutationShownBy(
    { file, title: "has lost its disk" },
    "range: the page of a recovering replica is cached",
    edit(CACHE, "answer.recovering", "false"),
  ),
];
