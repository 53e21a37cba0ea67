import { edit, type Mutation, mutationIn, mutationShownBy } from "./mutation.ts";

const file = "requests/bookmarks.test.ts";
const USERS = { bookmarks: true, deletes: true, operations: 200 };
const ADAPTER = "node/requests/coordinator-adapter.js";
const UPDATE = "node/requests/update.js";
const WIDER = "quorum/read/wider-read.js";
const ENTRIES = "client/bookmarks/bookmark.js";
const CALLS = "client/messages/bookmarked-calls.js";

export const BOOKMARK_MUTATIONS: readonly Mutation[] = [
  mutationIn(
    USERS,
    "bookmarks: any quorum counts",
    edit(ADAPTER, "wanted.isCoveredBy(first.versions)", "true"),
  ),
  mutationShownBy(
    { file, title: "fetches what it would miss" },
    "bookmarks: other regions are not asked",
    edit(WIDER, "[near, far, fallbacks]", "[near, fallbacks]"),
  ),
  mutationShownBy(
    { file, title: "last dot of an actor" },
    "bookmarks: only the last dot of each actor counts",
    edit(
      "versions/covers.js",
      "state.context.descends(seen.context)",
      "seen.context.entries.every(({ actor }) => state.context.lastOf(actor) >= seen.context.lastOf(actor))",
    ),
  ),
  mutationShownBy(
    { file, title: "a blind put" },
    "bookmarks: a write replaces the entry",
    edit(ENTRIES, "joinContextTokens(a.context, b.context)", "b.context"),
  ),
  mutationShownBy(
    { file, title: "epoch of its delete" },
    "bookmarks: a collected key stays behind",
    edit(WIDER, "&& this.#isRestCollected", "&& false"),
  ),
  mutationShownBy(
    { file, title: "during a cut" },
    "bookmarks: some primaries speak for all",
    edit(WIDER, "this.#primaries.every(", "this.#primaries.some("),
  ),
  mutationShownBy(
    { file, title: "only in a hint" },
    "bookmarks: a write to fallbacks gets an epoch",
    edit(CALLS, "receipt.epoch : 0", "receipt.epoch : receipt.epoch"),
  ),
  mutationShownBy(
    { file, title: "epoch of its delete" },
    "bookmarks: primaries of another epoch decide",
    edit(WIDER, "epoch !== this.#everywhere.epoch && !isSweptSince", "false"),
  ),
  mutationShownBy(
    { file, title: "a blind put" },
    "bookmarks: the entry is the basis of a put",
    edit(CALLS, "(basis, timestampOnly)", "(basis, entry.context)"),
  ),
  mutationShownBy(
    { file, title: "faster clock" },
    "bookmarks: a write does not take the timestamp",
    edit(CALLS, "joinContextTokens(basis, timestampOnly)", "basis"),
  ),
  mutationShownBy(
    { file, title: "hides no entry" },
    "bookmarks: a stale replica mints a removal",
    edit(UPDATE, "request.changes.some(isRemoval)", "false"),
  ),
  mutationShownBy(
    { file, title: "hides no entry" },
    "bookmarks: a stale replica repeats the removal of a stranger",
    edit(UPDATE, "(change) => change.atLeast", "() => false"),
  ),
  mutationShownBy(
    { file, title: "drop of a bucket" },
    "bookmarks: an entry outlives its bucket",
    edit("node/requests/at-least.js", "|| generation < present", ""),
  ),
  mutationShownBy(
    { file, title: "does not bring back" },
    "bookmarks: an update leaves no request dot",
    edit(
      "shard-engine/rows/add-changes-to-row.js",
      "addsRequestDot: true",
      "addsRequestDot: false",
    ),
  ),
  mutationShownBy(
    { file, title: "does not bring back" },
    "bookmarks: a writer is not told its request dot",
    edit(UPDATE, "withRequestDots(context, outcome.versions)", "context"),
  ),
  mutationShownBy(
    { file, title: "a later lww write" },
    "bookmarks: a later timestamp does not cover a lost write",
    edit("versions/covers.js", "order !== 0", "order < 0"),
  ),
  mutationShownBy(
    { file, title: "a later lww write" },
    "bookmarks: an lww write keeps the dots that it has won over",
    edit(ENTRIES, "isLwwWrite &&", "false &&"),
  ),
  mutationShownBy(
    { file, title: "goes on writing" },
    "bookmarks: each write renews a lost one",
    edit(ENTRIES, "if (agesWith(part, { ...seen, atMs }))", "if (true)"),
  ),
];
