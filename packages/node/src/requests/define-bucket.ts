// Creates buckets of any mode, and gives them the indexes that a program declares.

import { BucketMode, Error_Code, type Bucket as WireBucket } from "@coterie/wire";
import {
  type IndexChange,
  indexesOf,
  missingIndexes,
  whyInvalidIndexes,
  withIndexChange,
} from "../cluster/buckets/index-definitions.ts";
import type { Core } from "../cluster/core/core.ts";
import type { LinearizableBuckets } from "../linearizable/linearizable-buckets.ts";
import { bucketToWire } from "../local/wire/bucket.ts";
import { type Failure, failure, isFailure } from "../local/wire/failure.ts";

export interface DefineBucketParts extends Pick<Core, "cluster" | "buckets" | "bucketFinder"> {
  readonly linearizableBuckets: Pick<LinearizableBuckets, "define" | "changeIndexes">;
}

/** Says why the caller may not change a bucket that exists. Undefined if it may. */
export type ChangeGuard = () => Failure | undefined;

/**
 * Creates a bucket, or finds it with the same definition. One that exists gets the indexes that it lacks, and keeps all
 * that it has: programs of different versions open the same bucket.
 */
export async function defineBucket(
  parts: DefineBucketParts,
  asked: WireBucket,
  guard?: ChangeGuard,
): Promise<{ bucket: WireBucket; existed: boolean } | Failure> {
  const change = { add: asked.indexes, drop: [] };
  const why = whyNoIndexChange(parts, asked, change);
  if (why !== undefined) return failure(Error_Code.INVALID, why);
  const isLinearizable = asked.mode === BucketMode.LINEARIZABLE;
  const made = await (isLinearizable
    ? parts.linearizableBuckets.define(asked)
    : defineOrdinary(parts, asked));
  if (!("bucket" in made)) return made;
  const [missing] = missingIndexes(made.bucket.indexes, change.add);
  if (missing === undefined) return made;
  const refusal = guard?.();
  if (refusal !== undefined) {
    const command = `coterie index add ${asked.name} ${missing.name} ${missing.fields.join(" ")}`;
    const advice = `It lacks an index: an administrator can run "${command}"`;
    return { ...refusal, message: `${refusal.message}. ${advice}` };
  }
  const bucket = await (isLinearizable
    ? parts.linearizableBuckets.changeIndexes(made.bucket, change)
    : addToOrdinary(parts, asked.name, change));
  return isFailure(bucket) ? bucket : { bucket, existed: made.existed };
}

/** Why the bucket cannot have such a change now, apart from the limits of one bucket. Undefined if it can. */
export function whyNoIndexChange(
  { buckets }: Pick<Core, "buckets">,
  { name, mode }: Pick<WireBucket, "name" | "mode">,
  { add }: IndexChange,
): string | undefined {
  if (add.length === 0) return undefined;
  if (mode === BucketMode.TYPES)
    return `bucket "${name}" has data types, and only JSON values that are put as a whole can be indexed: use the mode siblings, lww or linearizable`;
  const alone = whyInvalidIndexes(add) ?? withIndexChange([], { add, drop: [] });
  if (typeof alone === "string") return alone;
  const known = buckets.getKnown(name);
  const grows = known !== undefined && missingIndexes(indexesOf(known), add).length > 0;
  return grows ? buckets.whyNoRoom(name) : undefined;
}

async function defineOrdinary(
  { bucketFinder }: DefineBucketParts,
  asked: WireBucket,
): Promise<{ bucket: WireBucket; existed: boolean } | Failure> {
  const made = await bucketFinder.define(asked);
  return "bucket" in made ? { bucket: bucketToWire(made.bucket), existed: made.existed } : made;
}

/** Needs no majority, so that a program can start on either side of a cut. */
async function addToOrdinary(
  { buckets, bucketFinder }: DefineBucketParts,
  name: string,
  change: IndexChange,
): Promise<WireBucket | Failure> {
  // An addition must follow the last drop under its name, or that drop would undo it.
  await bucketFinder.refresh(name);
  const known = buckets.getKnown(name);
  if (known !== undefined) {
    const indexes = withIndexChange(known.indexes ?? [], change);
    if (typeof indexes === "string") return failure(Error_Code.INVALID, indexes);
    const obstacle = await buckets.define({ ...known, indexes });
    if (obstacle !== undefined) {
      const sentence = `this node cannot keep the indexes of bucket "${name}" now: ${obstacle}`;
      return failure(Error_Code.IN_DOUBT, sentence);
    }
  }
  const stands = buckets.getKnown(name);
  if (stands !== undefined && missingIndexes(indexesOf(stands), change.add).length === 0)
    return bucketToWire(stands);
  const sentence = `somebody else has changed bucket "${name}" at the same time: try again`;
  return failure(Error_Code.UNAVAILABLE, sentence);
}
