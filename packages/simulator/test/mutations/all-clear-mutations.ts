import { edit, type Mutation, mutationShownBy } from "./mutation.ts";

/** Bugs with which an operator is told more than is true. */
export const ALL_CLEAR_MUTATIONS: readonly Mutation[] = [
  mutationShownBy(
    { file: "linearizable/linearizable-repair.test.ts", title: "a repair brings" },
    "all-clear: a repair leaves linearizable keys out",
    edit(
      "node/upkeep/repair/replica-comparison.js",
      "await this.#repairLinearizableKeys(ofKeys);",
      "",
    ),
  ),
  mutationShownBy(
    { file: "linearizable/linearizable-repair.test.ts", title: "a repair brings" },
    "all-clear: a repair of one node sends no linearizable keys",
    edit("node/upkeep/repair/replica-comparison.js", '"both"', '"pull"'),
  ),
  mutationShownBy(
    { file: "linearizable/linearizable-repair.test.ts", title: "a repair reaches" },
    "all-clear: an outvoted copy counts as stored",
    edit("node/linearizable/linearizable-comparison.js", 'reply.type !== "outvoted"', "true"),
  ),
  mutationShownBy(
    { file: "linearizable/linearizable-repair.test.ts", title: "the status counts" },
    "all-clear: the status ignores when linearizable keys were compared",
    edit("node/upkeep/repair/replica-comparison.js", "mostOverdue.ageMs", "0"),
  ),
  mutationShownBy(
    { file: "linearizable/linearizable-repair.test.ts", title: "a region that returns" },
    "all-clear: regions compare no linearizable keys",
    edit(
      "node/upkeep/repair/region-comparison.js",
      "await this.#pullLinearizableKeys(region)",
      "true",
    ),
  ),
  mutationShownBy(
    { file: "ring-changes/ring-orders.test.ts", title: "a throttle also limits" },
    "all-clear: the throttle ignores linearizable keys",
    edit("node/linearizable/linearizable-copier.js", "copyPace.spend(", "void ("),
  ),
  mutationShownBy(
    { file: "repair/damaged-disks.test.ts", title: "explain tells" },
    "all-clear: explain takes a refused read for a missing row",
    edit(
      "node/cluster/replicas/row-service.js",
      "failure(Error_Code.UNAVAILABLE, result.detail)",
      "create(ExplainRowResultSchema)",
    ),
  ),
  mutationShownBy(
    { file: "buckets/dropped-buckets.test.ts", title: "stays readable if no disk" },
    "all-clear: readers hear of a drop that no disk has",
    edit("node/api/operators/bucket-operations.js", "await buckets.storeDrop(entry)", "undefined"),
  ),
];
