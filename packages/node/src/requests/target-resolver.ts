import type { RowKey } from "@coterie/core";
import type { LinearizableBucket } from "@coterie/hash-ring";
import type { Bucket, LinearizableKey } from "@coterie/quorum";
import type { Era } from "@coterie/versions";
import {
  BucketMode,
  BucketSchema,
  create,
  Error_Code,
  type GetRangeRequest,
  type GetRequest,
  type UpdateRequest,
} from "@coterie/wire";
import { isLeaseBucket } from "@coterie/wire/internal";
import { partsLeftOut } from "../buckets/bucket-definition.ts";
import { type BucketIdentity, rowOf } from "../buckets/bucket-of-row.ts";
import { whyNoGroups } from "../cluster/feature-levels.ts";
import type { CoreWith } from "../core/core.ts";
import type { LinearizableBuckets } from "../linearizable/linearizable-buckets.ts";
import type { Span } from "../observation/spans.ts";
import { bucketToWire, droppedBucket } from "../wire/bucket.ts";
import { type Failure, failure, isFailure } from "../wire/failure.ts";
import { keyOf } from "../wire/request-key.ts";
import {
  type AnswerOf,
  isRead,
  isSloppy,
  type RequestKind,
  type RequestOf,
} from "../wire/request-kinds.ts";
import { absentAnswer } from "./absent-answer.ts";
import type { KeyOperation, NewBucket } from "./key-operation.ts";
import { partitionUnder, type RequestTarget } from "./routing/routed-request.ts";

export interface TargetResolverParts
  extends CoreWith<"cluster" | "readiness" | "store" | "buckets" | "bucketFinder"> {
  readonly linearizableBuckets: Pick<LinearizableBuckets, "get">;
  /** Whether this node knows which collection rounds were closed. */
  readonly knowsEras: () => boolean;
  /**
   * Whether a read may create a bucket (see `#findForRead`). False in a cluster with users, because a user who may only
   * read must change nothing.
   */
  readonly readsMayCreateBuckets: boolean;
}

/** Facts that come with a request that another node has forwarded. */
export interface ForwardingFacts {
  /** The era of the key's partition at that node, when it received the request from the client. */
  readonly receivedInEra: Era | undefined;
  /** That node could reach no primary, so this node may coordinate although it is a fallback. */
  readonly asFallback: boolean;
  /** The span of that node, if it records a trace. */
  readonly traceparent: string | undefined;
}

/** A request on the `RequestPath`. */
export interface Served<Kind extends RequestKind> {
  readonly operation: KeyOperation<Kind>;
  readonly request: RequestOf<Kind>;
  /** On the monotonic clock, in milliseconds. */
  readonly deadlineMs: number;
  /** Set if the request comes from another node. */
  readonly forwarded: ForwardingFacts | undefined;
  readonly span: Span | undefined;
}

/** What `TargetResolver` has found. The type says how the request goes on. */
export type Destination =
  | { readonly type: "ordinary"; readonly target: RequestTarget }
  | { readonly type: "linearizable"; readonly key: LinearizableKey }
  /** The request reads a bucket that does not exist. It is answered at once. */
  | { readonly type: "absentBucket"; readonly answer: AnswerOf<RequestKind> }
  | { readonly type: "refused"; readonly failure: Failure };

/**
 * Finds the target of a request: its row, its bucket and the era of its partition. The first write to a bucket that
 * does not exist creates it, unless a bucket of that name was dropped.
 */
export class TargetResolver {
  readonly #parts: TargetResolverParts;

  constructor(parts: TargetResolverParts) {
    this.#parts = parts;
  }

  /** Synchronous if this node knows the bucket. */
  resolve<Kind extends RequestKind>(served: Served<Kind>): Destination | Promise<Destination> {
    const { request, deadlineMs, forwarded, span } = served;
    const { cluster, readiness, store, knowsEras, buckets, linearizableBuckets } = this.#parts;
    const whyNotReady = readiness.whyNotReady;
    if (whyNotReady !== undefined) return failWith(Error_Code.NOT_READY, whyNotReady);
    const whyTooEarly = keyOf(request).group && whyNoGroups(cluster.ring.record, false);
    if (whyTooEarly !== undefined) {
      // A node that forwards such a request has checked it, so it has a newer ring.
      return failWith(forwarded ? Error_Code.NOT_PRIMARY : Error_Code.INVALID, whyTooEarly);
    }
    const ordinaryBucket = buckets.getForClients(request.bucket);
    const linearizableBucket = ordinaryBucket ? undefined : linearizableBuckets.get(request.bucket);
    const known = ordinaryBucket ?? linearizableBucket;
    // The partition is the same in every generation.
    const row = rowFor(known ?? { name: request.bucket }, request);
    const partition = partitionUnder(row, cluster.ring);
    span?.tell({ partition });
    // A request gets the era in which the first node received it. If this node does not know the current era yet, `era`
    // stays undefined, and `RequestRouter` asks the primaries for it.
    const mayUseOwnEra = forwarded !== undefined || knowsEras();
    const era = forwarded?.receivedInEra ?? (mayUseOwnEra ? store.eraOf(partition) : undefined);
    const partialTarget = { request, deadlineMs, era, span };
    if (known === undefined || (request.generation ?? 0) > (known.generation ?? 0)) {
      return this.#resolveUnknown(partialTarget, served.operation.newBucket(request));
    }
    return ordinaryBucket === undefined
      ? linearizable(known, partialTarget, row)
      : ordinary(ordinaryBucket, partialTarget, row);
  }

  /** Finds or creates the bucket, which this node does not know, or only in an earlier generation. */
  async #resolveUnknown(partialTarget: PartialTarget, newBucket: NewBucket): Promise<Destination> {
    const { buckets, linearizableBuckets } = this.#parts;
    const { bucket: name, generation = 0 } = partialTarget.request;
    const followsDrop = generation > 0 || buckets.isDroppedName(name);
    const found = await (followsDrop
      ? this.#findAfterDrop(name, partialTarget)
      : this.#findBucket(partialTarget, newBucket));
    // This node may have heard of a linearizable bucket, or of a drop, while it was looking for an ordinary one.
    const linearizableBucket = linearizableBuckets.get(name);
    if (linearizableBucket !== undefined) return linearizable(linearizableBucket, partialTarget);
    return !followsDrop && buckets.isDroppedName(name) ? this.#dropped(name) : found;
  }

  /** Asks whether the name has a bucket again, and creates none. */
  async #findAfterDrop(name: string, partialTarget: PartialTarget): Promise<Destination> {
    const { buckets, bucketFinder } = this.#parts;
    const isCertain = await bucketFinder.refresh(name);
    const bucket = buckets.getForClients(name);
    if (bucket !== undefined) return ordinary(bucket, partialTarget);
    if (isCertain && buckets.isDroppedName(name)) return this.#dropped(name);
    const why = "no majority of the owners says that it was created again: nothing was done";
    return failWith(Error_Code.UNAVAILABLE, `bucket "${name}" was dropped, and ${why}`);
  }

  #dropped(name: string): Destination {
    return {
      type: "refused",
      failure: droppedBucket(name, this.#parts.buckets.generationOf(name)),
    };
  }

  async #findBucket(partialTarget: PartialTarget, newBucket: NewBucket): Promise<Destination> {
    const { request } = partialTarget;
    if (typeof newBucket !== "string")
      return this.#findForCondition(partialTarget, newBucket.needs);
    const read = isRead(request) ? await this.#findForRead(request, partialTarget) : undefined;
    if (read !== undefined) return read;
    // In any other mode, such a bucket would end locks or elections for all programs.
    if (isLeaseBucket(request.bucket)) return this.#findForCondition(partialTarget, "linearizable");
    return this.#findOrCreate(partialTarget, newBucket);
  }

  /** Finds the bucket of a conditional write: a compare-and-set or a touch. Such a write never creates a bucket. */
  async #findForCondition(partialTarget: PartialTarget, mode: string): Promise<Destination> {
    const { bucket: name } = partialTarget.request;
    const found = await this.#parts.bucketFinder.findForCondition(name);
    if (found === "none") {
      const advice = `create it first, with "coterie bucket create ${name} --mode ${mode}"`;
      return failWith(Error_Code.BUCKET_UNKNOWN, `there is no bucket "${name}": ${advice}`);
    }
    if (found !== "unknown") return ordinary(found, partialTarget);
    const why =
      "no majority of the owners can say whether it exists: nothing was written, so try again";
    return failWith(Error_Code.UNAVAILABLE, `this node does not know bucket "${name}", and ${why}`);
  }

  /**
   * Finds the bucket of a read. Normally a read does not create it. The mode of a bucket never changes, so a read would
   * otherwise decide that the name can never be used for locks or data types.
   *
   * There is one exception, for which this returns undefined: no majority of the owners can say whether the bucket
   * exists. The caller then creates it, because replicas answer only for buckets that they know.
   *
   * `fromAll`: wait for the answer of every owner that can be reached.
   */
  async #findForRead(
    request: GetRequest | GetRangeRequest | UpdateRequest,
    partialTarget: PartialTarget,
    fromAll = false,
  ): Promise<Destination | undefined> {
    const { bucketFinder, cluster, readsMayCreateBuckets } = this.#parts;
    const found = await bucketFinder.findForRead(request.bucket, !isSloppy(request), fromAll);
    switch (found.type) {
      case "found":
        return ordinary(found.bucket, partialTarget);
      case "linearizable":
        return unknownBucket(request);
      case "unclear":
        return readsMayCreateBuckets ? undefined : unknownBucket(request);
      case "absent": {
        const answer = absentAnswer(request, rowFor(found.wouldBe, request), found, cluster);
        if (!isFailure(answer)) return { type: "absentBucket", answer };
        const needsMoreAnswers = answer.code === Error_Code.UNAVAILABLE;
        if (needsMoreAnswers && !fromAll) return this.#findForRead(request, partialTarget, true);
        return { type: "refused", failure: answer };
      }
    }
  }

  async #findOrCreate(
    partialTarget: PartialTarget,
    wanted: Extract<NewBucket, string>,
  ): Promise<Destination> {
    const { request } = partialTarget;
    const { buckets, bucketFinder } = this.#parts;
    const { bucket: name } = request;
    if (wanted === "types") {
      const asked = create(BucketSchema, { name, mode: BucketMode.TYPES });
      const defined = await bucketFinder.define(asked, partsLeftOut(asked), true);
      // `define` also fails if the bucket exists with other settings. In that case, use the existing bucket.
      if (isFailure(defined) && buckets.get(name) === undefined)
        return { type: "refused", failure: defined };
    }
    const bucket = await bucketFinder.findOrCreate(name, wanted === "any" ? "any" : "ordinary");
    return bucket === undefined ? unknownBucket(request) : ordinary(bucket, partialTarget);
  }
}

/** What is known of a request's target before its bucket. */
interface PartialTarget extends Omit<RequestTarget, "bucket" | "row"> {
  readonly request: RequestOf<RequestKind>;
}

export function rowFor(bucket: BucketIdentity, request: RequestOf<RequestKind>): RowKey {
  const { key, group } = keyOf(request);
  return rowOf(bucket, key, group);
}

function ordinary(
  bucket: Bucket,
  { request, deadlineMs, era, span }: PartialTarget,
  row = rowFor(bucket, request),
): Destination {
  const target = { bucket, row, deadlineMs, era, span };
  return bindToGeneration(request, bucket) ?? { type: "ordinary", target };
}

function linearizable(
  bucket: LinearizableBucket,
  { request }: PartialTarget,
  row = rowFor(bucket, request),
): Destination {
  const key = { row, n: bucket.n };
  return bindToGeneration(request, bucket) ?? { type: "linearizable", key };
}

/**
 * Gives a request the bucket's generation, or refuses it if it has another one. A second attempt of a write may arrive
 * long after the first was acknowledged. It must not bring the value into a new bucket of the same name.
 */
export function bindToGeneration(
  request: Pick<GetRequest, "generation">,
  bucket: Bucket | LinearizableBucket,
): Extract<Destination, { type: "refused" }> | undefined {
  const { name, generation = 0 } = bucket;
  request.generation ??= generation;
  if (request.generation === generation) return undefined;
  const sentence = `the request is for generation ${request.generation} of bucket "${name}", and this node has generation ${generation}: nothing was done. Each drop begins a new generation`;
  const mode = "mode" in bucket ? bucketToWire(bucket).mode : BucketMode.LINEARIZABLE;
  return {
    type: "refused",
    failure: { ...failure(Error_Code.UNAVAILABLE, sentence), generation, mode },
  };
}

function unknownBucket(request: RequestOf<RequestKind>): Destination {
  const what = `this node does not know bucket "${request.bucket}"`;
  const why =
    isRead(request) && !isSloppy(request)
      ? "too few owners answer to be sure that it does not exist: try again, create it, or read without strict and monotonic"
      : "no majority of the owners can say whether it is linearizable: nothing was done. To use it as an ordinary one now, create it, or name a level";
  return failWith(Error_Code.UNAVAILABLE, `${what}, and ${why}`);
}

function failWith(code: Error_Code, message: string): Destination {
  return { type: "refused", failure: failure(code, message) };
}
