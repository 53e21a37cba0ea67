import { edit, type Mutation, mutationIn, mutationShownBy, type Setting } from "./mutation.ts";

const RACES: Setting = { lifecycle: true, operations: 200, faults: ["partition", "crash"] };
const INQUIRY = "node/cluster/buckets/owner-inquiry.js";
const CREATOR = "node/cluster/buckets/bucket-creator.js";
const VOTES = "node/cluster/buckets/bucket-votes.js";
const FINDER = "node/cluster/buckets/bucket-finder.js";
const file = "buckets/new-buckets.test.ts";

/** Bugs in the creation of buckets. */
export const BUCKET_CREATION_MUTATIONS: readonly Mutation[] = [
  mutationShownBy(
    { file, title: "a node behind a cut" },
    "creation: a minority creates a bucket",
    edit(FINDER, "!isCertain && !ownerInquiry.reachesMajority", "false"),
    edit(
      CREATOR,
      "isGranted = isMajority &&",
      "isGranted = (isMajority || !ownerInquiry.reachesMajority) &&",
    ),
  ),
  mutationShownBy(
    { file, title: "a node behind a cut" },
    "creation: a minority says that there is no bucket",
    edit(FINDER, "isMajority && (hasRing", "(hasRing"),
    edit("node/requests/absent-answer.js", "if (received < required)", "if (false)"),
  ),
  mutationIn(
    RACES,
    "creation: owners grant every vote",
    edit(INQUIRY, "answer.vote?.granted === true", "true"),
    edit(CREATOR, "lastAccepted(promises) ?? wanted", "wanted"),
  ),
  mutationShownBy(
    { file, title: "a definition that a majority has chosen stands" },
    "creation: a proposer ignores what was accepted",
    edit(CREATOR, "lastAccepted(promises) ?? wanted", "wanted"),
  ),
  mutationShownBy(
    { file, title: "a definition that a majority has chosen stands" },
    "creation: an owner with an open vote says that there is no bucket",
    edit(INQUIRY, "answer.vote?.accepted === undefined", "true"),
  ),
  mutationShownBy(
    { file, title: "a definition that a majority has chosen stands" },
    "creation: a restart forgets the votes",
    edit("node/cluster/core/core-features.js", "bucketVotes.load()", "undefined"),
  ),
  mutationShownBy(
    { file, title: "of a linearizable and an ordinary bucket" },
    "creation: a reserved name gets an ordinary bucket",
    edit(CREATOR, "reserved.includes(name)", "false"),
    edit(VOTES, "theirs.vote?.epoch === epoch && ", ""),
    edit(INQUIRY, "answer.epoch === epoch && ", ""),
  ),
  mutationShownBy(
    { file, title: "finishes a creation" },
    "creation: open votes stay open",
    edit(CREATOR, "abandoned.length > 0", "false"),
  ),
  mutationShownBy(
    { file, title: "does not let a ring change pass it" },
    "creation: a ring change passes an open vote",
    edit(
      "node/upkeep/ring-changes/ring-change-reporter.js",
      "(vote) => vote.epoch",
      "() => Infinity",
    ),
  ),
  mutationShownBy(
    { file, title: "has lost its disk" },
    "creation: an owner votes with a new disk",
    edit(INQUIRY, "if (answer.mayHaveForgotten)", "if (false)"),
  ),
];
