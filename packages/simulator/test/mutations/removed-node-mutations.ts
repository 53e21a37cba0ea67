import { edit, type Mutation, mutationShownBy } from "./mutation.ts";

const file = "start/removed-nodes.test.ts";
const CALLBACKS = "node/connect-callbacks.js";
const START = "node/cluster/start/node-start.js";
/** The question whether the disk has gone back would bring the same news first. */
const NO_EARLY_HELLOS = edit(START, "!lives.isReplacement", "false");

/** Bugs that let a removed node serve, or stop one that must go on. */
export const REMOVED_NODE_MUTATIONS: readonly Mutation[] = [
  mutationShownBy(
    { file, title: "stops when the cut heals" },
    "removed nodes: a refusal does not count while other nodes admit the node",
    edit(CALLBACKS, "notice !== undefined", "notice !== undefined && peers.up().length === 0"),
  ),
  mutationShownBy(
    { file, title: "learn its end from the ring" },
    "removed nodes: a node serves under a ring that has removed it",
    edit(CALLBACKS, "state.value.record.removed.includes(cluster.self)", "false"),
  ),
  mutationShownBy(
    { file, title: "remember their removal" },
    "removed nodes: a restart forgets the removal",
    edit("node/storage-node.js", 'notice === "certain"', "false"),
  ),
  mutationShownBy(
    { file, title: "never begins to serve" },
    "removed nodes: a node serves before the owners have answered",
    edit(START, 'role !== "member"', "true"),
    NO_EARLY_HELLOS,
  ),
  mutationShownBy(
    { file, title: "under the forced ring" },
    "removed nodes: a node that was given up begins under its old ring",
    edit(START, "ringGossip.agreeWith(id)", "id"),
    NO_EARLY_HELLOS,
  ),
  mutationShownBy(
    { file, title: "have removed each other" },
    "removed nodes: the word of a removed node counts",
    edit(
      "node/cluster/peers/removed-node.js",
      "cluster.ring.record.removed.includes(sender)",
      "false",
    ),
  ),
];
