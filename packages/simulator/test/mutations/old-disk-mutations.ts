import { edit, type Mutation, mutationIn, mutationShownBy } from "./mutation.ts";

const file = "start/rolled-back-disks.test.ts";
const FORGOTTEN = "cluster/forgotten-nodes.test.ts";
const LIVES = "node/local/storage/lives.js";
const START = "node/cluster/start/node-start.js";
const GREETING = "node/cluster/peers/greeting.js";

/** Bugs that let a disk that has gone back, or a machine that has left, take part as if nothing had happened. */
export const OLD_DISK_MUTATIONS: readonly Mutation[] = [
  mutationIn(
    { faults: ["rollback"], nodes: 3, transactions: true, operations: 300 },
    "old disks: any disk at the known address is accepted",
    edit(LIVES, "known?.address !== address", "true"),
  ),
  mutationShownBy(
    { file, title: "lacks a beat" },
    "old disks: only lives are compared, and no beats",
    edit(LIVES, "life.beat < known.beat ? verdict", "false ? verdict"),
  ),
  mutationShownBy(
    { file, title: "although it answers last" },
    "old disks: a node votes while it asks the others",
    edit(
      "node/storage-node.js",
      "readiness.heldPeerCalls = []",
      "readiness.heldPeerCalls = undefined",
    ),
  ),
  mutationShownBy(
    { file, title: "although it answers last" },
    "old disks: the first answer is enough",
    edit(START, "(await Promise.all(asked))", "[await Promise.race(asked)]"),
  ),
  mutationShownBy(
    { file, title: "serves already" },
    "old disks: only a start can notice the loss",
    edit(GREETING, "this.#deniedBy.size === 0 &&", "false &&"),
  ),
  mutationShownBy(
    { file, title: "whose addresses its snapshot lacks" },
    "old disks: only an answer tells of the loss",
    edit(GREETING, 'this.#wentBack.get(meant ?? "")', "undefined"),
  ),
  mutationShownBy(
    { file, title: "earlier address" },
    "old disks: a copy that one node refuses makes itself a replacement",
    edit(START, "denial !== undefined", "false"),
  ),
  mutationShownBy(
    { file: FORGOTTEN, title: "no second cluster" },
    "former owners: nobody calls them",
    edit("node/cluster/peers/former-owners.js", "this.#former.size > 0", "false"),
  ),
  mutationShownBy(
    { file: FORGOTTEN, title: "loses its permissions" },
    "former owners: a node that has left keeps its permissions",
    edit("node/cluster/core/core-features.js", "hasLeft && ", "false && "),
  ),
];
