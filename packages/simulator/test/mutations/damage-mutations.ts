import { edit, type Mutation, mutationShownBy } from "./mutation.ts";

const HANDLER = "shard-engine/damage/damage-handler.js";
const scenario = (title: string) => ({ file: "repair/damaged-disks.test.ts", title });

/** What keeps a node with a damaged disk from vouching for what it has lost, taken away one by one. */
export const DAMAGE_MUTATIONS: readonly Mutation[] = [
  mutationShownBy(
    scenario("a row that one disk has lost"),
    "a gap among the rows is mended, and its partitions do not recover",
    edit(
      HANDLER,
      "dropper.recoverLost(transaction, partition);\n            else",
      ";\n            else",
    ),
  ),
  mutationShownBy(
    scenario("a linearizable key that one disk has lost"),
    "a gap among the linearizable keys is mended, and its partitions do not recover",
    edit(HANDLER, "meta.stageRecovering(transaction, partition, true);", ";"),
  ),
  mutationShownBy(
    scenario("a linearizable key that one disk has lost"),
    "only the first partition of a gap recovers",
    edit(HANDLER, "partition > last", "partition > first"),
  ),
  mutationShownBy(
    scenario("repair with verify"),
    "a verification does not check the linearizable keys",
    edit("shard-engine/damage/other-spaces.js", '["linearizableKeys", "hints",', '["hints",'),
  ),
];
