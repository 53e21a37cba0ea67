import { edit, type Mutation, mutationShownBy } from "./mutation.ts";

const CATALOG = "buckets/large-catalog.test.ts";
const FORGOTTEN = "cluster/forgotten-nodes.test.ts";
const MEMBERSHIP = "node/cluster/peers/membership.js";

/** Bugs in what a cluster keeps of its past: the catalog of buckets, and nodes that have left. */
export const AGE_OF_CLUSTER_MUTATIONS: readonly Mutation[] = [
  mutationShownBy(
    { file: CATALOG, title: "before it serves" },
    "catalog: a new node serves with a part of it",
    edit("node/cluster/start/ask-to-join.js", "(await fetchFrom(", "[await fetchFrom("),
    edit("node/cluster/start/ask-to-join.js", "parts.buckets, parts)))", "parts.buckets, parts)])"),
  ),
  mutationShownBy(
    { file: CATALOG, title: "only what has changed" },
    "catalog: a digest misses the drop of a known bucket",
    edit("node/cluster/buckets/catalog-slices.js", "const step = ", "const step = before ? 0 : "),
  ),
  mutationShownBy(
    { file: CATALOG, title: "only the last drops" },
    "catalog: a backup's cursor has no drops",
    edit("node/features/backup/follow/ordinary-changes.js", "+ CURSOR_MARKS", "|| -Infinity"),
  ),
  mutationShownBy(
    { file: FORGOTTEN, title: "neither a dead owner" },
    "members: a dead owner is forgotten",
    edit(MEMBERSHIP, " || ring?.isOldOrNewOwner(id)", ""),
  ),
  mutationShownBy(
    { file: FORGOTTEN, title: "is cut off" },
    "members: a node that is cut off forgets the others",
    edit(MEMBERSHIP, " || isCutOff", ""),
  ),
  mutationShownBy(
    { file: FORGOTTEN, title: "after an hour" },
    "members: a forgotten node stays a seed",
    edit(MEMBERSHIP, "!addresses.includes(seed)", "true"),
  ),
];
