import { edit, type Mutation, mutationShownBy } from "./mutation.ts";

const QUEUE = "client/attempts/call-queue.js";
const file = "sdk/bulk-work.test.ts";

export const BULK_MUTATIONS: readonly Mutation[] = [
  mutationShownBy(
    { file, title: "leave no write in doubt" },
    "bulk work: the size of a write does not count",
    edit("client/ranges/many.js", "sentBytes: bytesOfEntry(entry)", "sentBytes: 0"),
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
];
