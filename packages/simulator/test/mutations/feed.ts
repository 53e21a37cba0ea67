// The rules of docs/internals/feed.md: the numbered rules.
import { edit, type Mutation, mutation, scenario } from "./mutation.ts";

export const FEED: readonly Mutation[] = [
  mutation(
    "rule 1: every change of a row appends an entry, and so does its collection",
    scenario("feed/feed-in-sdk", "an expiry comes as a delete"),
    edit("shard-engine/journal/shard-journals.js", ', "collected"]', "]"),
  ),
  mutation(
    "rule 2: the cursor forgets a journal only when all owners have answered",
    scenario("feed/feed", "keeps the position of an owner"),
    edit("node/features/feed/journal-round.js", "this.silent.length === 0 ?", "true ?"),
  ),
  mutation(
    "rule 3: the state comes from a strict, monotonic read",
    scenario("feed/feed", "takes no state from a replica"),
    edit("node/features/feed/state-reader.js", "&& this.#areEnough(nodes, placement)", ""),
  ),
  mutation(
    "rule 4: that read includes each primary that has named the key",
    scenario("feed/feed", "a write that only one replica has"),
    edit("node/features/feed/state-reader.js", "!isIncluded(replies[i], i)", "false"),
  ),
  mutation(
    "rule 5: an unknown journal is read from its start",
    scenario("feed/feed", "all keys of a restored disk"),
    edit("shard-engine/journal/journal.js", "(this.id)] ?? 0", "(this.id)] ?? end"),
  ),
  mutation(
    "rule 6: a position before trimmed entries has expired",
    scenario("feed/feed", "when unread entries are trimmed"),
    edit(
      "shard-engine/journal/journal.js",
      "(positions[journals.indexOf(this.id)] ?? 0)",
      "Math.max(floor, positions[journals.indexOf(this.id)] ?? 0)",
    ),
  ),
  mutation(
    "rule 7: a shard that was set back begins a new journal",
    scenario("feed/feed", "all witnesses were restored"),
    edit("shard-engine/offline-store.js", "deleteMetaUnder(transaction, JOURNAL);", ""),
  ),
  mutation(
    "rule 8: the cursor's epoch advances only with a witness of each partition",
    scenario("feed/feed", "witnesses of a collected delete have left"),
    edit("shard-engine/journal/witness-spans.js", "cursorEpoch < from ||", ""),
  ),
  mutation(
    "a page is not caught up while a write quorum is silent",
    scenario("feed/feed", "while a write quorum is silent"),
    edit(
      "node/features/feed/journal-round.js",
      "!this.mayHideWrite([...this.silent, ...new Set(recovering)], wMin)",
      "true",
    ),
  ),
];
