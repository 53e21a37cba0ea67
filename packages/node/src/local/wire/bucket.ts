import { create } from "@bufbuild/protobuf";
import type { Bucket } from "@coterie/quorum";
import type { Mode } from "@coterie/versions";
import {
  BucketMode,
  BucketSchema,
  Error_Code,
  IndexSchema,
  type Bucket as WireBucket,
} from "@coterie/wire";
import { type Failure, failure } from "./failure.ts";

const NAME = /^[A-Za-z0-9._-]{1,64}$/;

/** Why `name` cannot be the name of a bucket, as a sentence. Undefined if it can. */
export function whyInvalidBucketName(name: string): string | undefined {
  if (name === lastFaultless) return undefined;
  if (name === "") return "a bucket needs a name of 1 to 64 characters of A-Z a-z 0-9 . _ -";
  if (!NAME.test(name)) {
    return `"${name.slice(0, 80)}" cannot name a bucket: use 1 to 64 characters of A-Z a-z 0-9 . _ -`;
  }
  lastFaultless = name;
  return undefined;
}

// Consecutive requests mostly use the same bucket, so the last valid name is remembered.
let lastFaultless: string | undefined;

/** The answer to a request for a name whose bucket was dropped. `generation` is the one after the drop. */
export function droppedBucket(name: string, generation: number): Failure {
  const sentence = `bucket "${name}" was dropped: to use the name again, run "coterie bucket create ${name}", with the --mode that its programs expect`;
  return { ...failure(Error_Code.BUCKET_UNKNOWN, sentence), generation };
}

/** An index, or without fields the mark of its drop. */
interface Index {
  readonly name: string;
  readonly fields: readonly string[];
  readonly revision?: number;
}

export function bucketToWire(bucket: Bucket & { readonly indexes?: readonly Index[] }): WireBucket {
  const mode = WIRE_MODES[bucket.mode];
  return create(BucketSchema, { ...bucket, ...indexesToWire(bucket.indexes), mode });
}

export function indexesToWire(
  known: readonly Index[] = [],
): Pick<WireBucket, "indexes" | "droppedIndexes"> {
  const all = known.map((each) => create(IndexSchema, { ...each, fields: [...each.fields] }));
  return {
    indexes: all.filter(({ fields }) => fields.length > 0),
    droppedIndexes: all.filter(({ fields }) => fields.length === 0),
  };
}

const WIRE_MODES = {
  siblings: BucketMode.SIBLINGS,
  lww: BucketMode.LWW,
  types: BucketMode.TYPES,
};

/** Undefined for the mode of linearizable buckets, and for one that this version does not know. */
export function modeFromWire(mode: BucketMode): Mode | undefined {
  switch (mode) {
    case BucketMode.UNSPECIFIED:
    case BucketMode.SIBLINGS:
      return "siblings";
    case BucketMode.LWW:
      return "lww";
    case BucketMode.TYPES:
      return "types";
    default:
      return undefined;
  }
}
