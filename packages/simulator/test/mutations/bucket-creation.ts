// The rules of docs/internals/bucket-creation.md: the steps of the first use, and both tables of rules.
import { edit, type Mutation, mutation, scenario } from "./mutation.ts";

export const BUCKET_CREATION: readonly Mutation[] = [
  mutation(
    "only a majority creates a bucket",
    scenario("buckets/new-buckets", "a node behind a cut"),
    edit(
      "node/cluster/buckets/bucket-finder.js",
      "!isCertain && !ownerInquiry.reachesMajority",
      "false",
    ),
    edit(
      "node/cluster/buckets/bucket-creator.js",
      "isGranted = isMajority &&",
      "isGranted = (isMajority || !ownerInquiry.reachesMajority) &&",
    ),
  ),
  mutation(
    "a proposer takes over a definition that was accepted",
    scenario("buckets/new-buckets", "a definition that a majority has chosen stands"),
    edit("node/cluster/buckets/bucket-creator.js", "lastAccepted(promises) ?? wanted", "wanted"),
  ),
  mutation(
    "an owner with an open vote does not say that there is no bucket",
    scenario("buckets/new-buckets", "a definition that a majority has chosen stands"),
    edit("node/cluster/buckets/owner-inquiry.js", "answer.vote?.accepted === undefined", "true"),
  ),
  mutation(
    "an owner proposes a definition that stays open",
    scenario("buckets/new-buckets", "finishes a creation"),
    edit("node/cluster/buckets/bucket-creator.js", "abandoned.length > 0", "false"),
  ),
  mutation(
    "a ring change waits for an open vote",
    scenario("buckets/new-buckets", "does not let a ring change pass it"),
    edit(
      "node/upkeep/ring-changes/ring-change-reporter.js",
      "(vote) => vote.epoch",
      "() => Infinity",
    ),
  ),
  mutation(
    "an owner that has lost its disk counts only after it has reached a majority",
    scenario("buckets/new-buckets", "has lost its disk"),
    edit("node/cluster/buckets/owner-inquiry.js", "if (answer.mayHaveForgotten)", "if (false)"),
  ),
  mutation(
    "a reserved name gets no ordinary bucket",
    scenario("buckets/new-buckets", "of a linearizable and an ordinary bucket"),
    edit("node/cluster/buckets/bucket-creator.js", "reserved.includes(name)", "false"),
    edit("node/cluster/buckets/bucket-votes.js", "theirs.vote?.epoch === epoch && ", ""),
    edit("node/cluster/buckets/owner-inquiry.js", "answer.epoch === epoch && ", ""),
  ),
  mutation(
    "the higher revision wins",
    scenario("buckets/dropped-buckets", "reach a node that was down"),
    edit(
      "node/cluster/buckets/bucket-definition.js",
      "(a.revision ?? 0) - (b.revision ?? 0)",
      "(b.revision ?? 0) - (a.revision ?? 0)",
    ),
  ),
  mutation(
    "the key of a row includes the generation",
    scenario("buckets/dropped-buckets", "holds when a node returns with an old copy"),
    edit(
      "node/cluster/buckets/bucket-of-row.js",
      "encodeRowKey(name, key, generation,",
      "encodeRowKey(name, key, 0,",
    ),
    edit(
      "node/cluster/buckets/bucket-of-row.js",
      "(bucket?.generation ?? 0) === (parts?.generation ?? 0)",
      "true",
    ),
    edit(
      "node/cluster/buckets/bucket-of-row.js",
      "buckets.isDropped(parts.bucket, parts.generation)",
      "buckets.isDroppedName(parts.bucket)",
    ),
  ),
  mutation(
    "a replica refuses rows of another generation",
    scenario("buckets/dropped-buckets", "refuses copies that were on their way"),
    edit(
      "node/cluster/buckets/bucket-of-row.js",
      "(bucket?.generation ?? 0) === (parts?.generation ?? 0)",
      "true",
    ),
  ),
  mutation(
    "a ring change skips the rows of a dropped bucket",
    scenario("buckets/dropped-buckets", "does not hold up a new owner"),
    edit("node/cluster/replicas/row-copier.js", "isDroppedRow(buckets, rowKey)", "false"),
  ),
  mutation(
    "a request names its generation",
    scenario("buckets/dropped-buckets", "keeps late copies of an acknowledged write out"),
    edit(
      "node/requests/target-resolver.js",
      "request.generation ??= generation",
      "request.generation = generation",
    ),
  ),
  mutation(
    "a put does not create a dropped bucket again",
    scenario("buckets/dropped-buckets", "no request creates it again"),
    edit(
      "node/requests/target-resolver.js",
      "const isCertain = await bucketFinder.refresh(name);",
      "const first = create(BucketSchema, { name }); const isCertain = await bucketFinder.define(first);",
    ),
  ),
  mutation(
    "a drop drops only the generation that it names",
    scenario("buckets/dropped-buckets", "the only one that a repeated request drops"),
    edit(
      "node/api/operators/bucket-operations.js",
      "const { generation = present } = request",
      "const generation = present",
    ),
  ),
  mutation(
    "a drop waits until a majority has stored it",
    scenario("buckets/dropped-buckets", "is in doubt until a majority"),
    edit("node/api/operators/bucket-operations.js", "if (isStored)", "if (true)"),
  ),
];
