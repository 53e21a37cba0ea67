import { edit, type Mutation, mutationIn, mutationShownBy } from "./mutation.ts";

const QUEUE = "client/attempts/call-queue.js";
const file = "sdk/bulk-work.test.ts";

export const BULK_MUTATIONS: readonly Mutation[] = [
  mutationShownBy(
    { file, title: "leave no write in doubt" },
    "bulk work: the size of a write does not count",
    edit("client/ranges/many.js", "sentBytes: bytesOfEntry(fields)", "sentBytes: 0"),
  ),
  mutationShownBy(
    { file, title: "leave no write in doubt" },
    "bulk work: late answers that still arrive are no progress",
    edit(QUEUE, "Math.min(movesUntilMs(), monotonicMs(), this.#backlogUntilMs)", "0"),
  ),
  mutationShownBy(
    { file, title: "large writes after a few" },
    "bulk work: without a cluster, large writes fail one by one",
    edit(QUEUE, " || this.#underWay < this.#failuresInARow - 1", ""),
  ),
  mutationIn(
    { pages: true, operations: 100 },
    "pages: an entry that was read is written back without its version",
    edit("client/buckets/linearizable-bucket.js", " ?? source?.version", ""),
  ),
  mutationIn(
    { pages: true, operations: 100 },
    "pages: an entry loses its group",
    edit(
      "client/ranges/many.js",
      "keyOfEntry(taken.key, taken.group, ",
      "keyOfEntry(taken.key, undefined, ",
    ),
  ),
  mutationShownBy(
    { file: "sdk/many-writes.test.ts", title: "leaves room in its store" },
    "pages: a list takes all places of its store",
    edit(QUEUE, "Math.min(this.#pageCalls, room)", "this.#pageCalls"),
  ),
];
