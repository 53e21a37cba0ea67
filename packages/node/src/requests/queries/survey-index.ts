import { VIEW } from "@coterie/shard-engine";
import type { NamedIndex } from "../../cluster/buckets/index-definitions.ts";
import type { Core } from "../../cluster/core/core.ts";
import { IndexStep, type IndexStepParts, type Survey } from "./index-step.ts";
import { isOrdinary, type QueriedBucket, ringOfReads, storedIndexOf } from "./queried-bucket.ts";

const ASK_TIMEOUT_MS = 1_000;

/** Asks the owners of all regions how far they have built an index. */
export function surveyIndex(
  parts: IndexStepParts & Pick<Core, "cluster">,
  bucket: QueriedBucket,
  index: NamedIndex,
): Promise<Survey> {
  const read = {
    name: index.name,
    index: storedIndexOf(bucket, index),
    n: bucket.n,
    r: isOrdinary(bucket) ? bucket.r : undefined,
    reverse: false,
    view: VIEW.moments,
    expiredByMs: 0,
    deadlineMs: parts.clock.monotonicMs() + ASK_TIMEOUT_MS,
  };
  return new IndexStep(parts, read, ringOfReads(parts, bucket, true)).survey();
}
