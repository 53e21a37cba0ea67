import { edit, type Mutation, mutationShownBy } from "./mutation.ts";

const STEP = "node/requests/queries/index-step.js";
const PAGE = "node/requests/queries/query-page.js";
const file = "indexes/index-queries.test.ts";

/** Bugs in queries, and in the definitions of indexes. */
export const QUERY_MUTATIONS: readonly Mutation[] = [
  mutationShownBy(
    { file, title: "is not built" },
    "query: a replica counts where it has not built the index",
    edit(STEP, "[...unbuilt, ...recovering]", "recovering"),
  ),
  mutationShownBy(
    { file, title: "has lost its disk" },
    "query: a recovering replica counts",
    edit(STEP, "[...unbuilt, ...recovering]", "unbuilt"),
  ),
  mutationShownBy(
    { file, title: "a single partition" },
    "query: it returns what too few replicas have",
    edit(STEP, "this.#failure(hopeless ?? open[0])", "this.#entries()"),
  ),
  mutationShownBy(
    { file, title: "every answer is complete" },
    "query: a page goes beyond the nearest bound",
    edit("node/local/wire/index-entries.js", "const [bound] =", "const [, bound] ="),
  ),
  mutationShownBy(
    { file, title: "among entries of keys" },
    "query: a short page ends the query",
    edit(PAGE, "const last = isAtEnd ?", "const last = isAtEnd || this.#found.length === 0 ?"),
  ),
  mutationShownBy(
    { file, title: "it has siblings" },
    "query: the cursor forgets the keys that were returned",
    edit(PAGE, "new Set(request.cursor?.returned)", "new Set()"),
  ),
  mutationShownBy(
    { file: "indexes/index-definitions.test.ts", title: "does not come back" },
    "query: the mark of a dropped index is not kept",
    edit("node/cluster/buckets/bucket-definition.js", ", ...wire.droppedIndexes]", "]"),
  ),
  mutationShownBy(
    { file, title: "a key that is edited" },
    "query: a page forgets a key that has moved beyond its last entry",
    edit(PAGE, "[...this.#found, ...moved]", "this.#found"),
  ),
  mutationShownBy(
    { file, title: "a stored cursor of the first format" },
    "query: a cursor of the first format forgets which keys it has passed",
    edit(PAGE, "!cutEdge || ", "true || "),
  ),
];
