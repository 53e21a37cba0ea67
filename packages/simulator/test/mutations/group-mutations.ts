import { edit, type Mutation, mutationShownBy } from "./mutation.ts";

const ROW_KEY = "shard-engine/row-format/row-key.js";
const file = "requests/key-groups.test.ts";

/** Bugs that take one key of a group for another, or miss a group. */
export const GROUP_MUTATIONS: readonly Mutation[] = [
  mutationShownBy(
    { file, title: "context of its neighbour" },
    "key groups: a context belongs to the whole group",
    edit(ROW_KEY, "return rowKey[lengthAt] < GROUPED\n", "return true\n"),
  ),
  mutationShownBy(
    { file, title: "from before a drop" },
    "key groups: a context belongs to one generation",
    edit(ROW_KEY, "xxh64Between(rowKey, lengthAt, rowKey.length)", "rowHashOf(rowKey)"),
  ),
  mutationShownBy(
    { file, title: "flipped bit" },
    "key groups: the checksum of a row covers only its group",
    edit(ROW_KEY, "length !== 0 && length < GROUPED", "length !== 0"),
  ),
  mutationShownBy(
    { file, title: "namesakes" },
    "key groups: the SDK remembers a key without its group",
    edit("client/values/key.js", "idOfKey(key.group)", "0"),
  ),
];
