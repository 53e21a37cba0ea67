import type { RowKey } from "@coterie/core";
import type { LinearizableBucket } from "@coterie/hash-ring";
import type { Bucket } from "@coterie/quorum";
import { partitionOfRow } from "@coterie/shard-engine";
import {
  BucketMode,
  BucketSchema,
  create,
  Error_Code,
  type GetRangeRequest,
  type GetRequest,
  isLeaseBucket,
  type UpdateRequest,
} from "@coterie/wire";
import { type BucketIdentity, rowOf } from "../cluster/buckets/bucket-of-row.ts";
import type { CoreWith } from "../cluster/core/core.ts";
import type { LinearizableBuckets } from "../linearizable/linearizable-buckets.ts";
import { bucketToWire, droppedBucket } from "../local/wire/bucket.ts";
import { type Failure, failure, isFailure } from "../local/wire/failure.ts";
import { keyOf } from "../local/wire/request-key.ts";
import {
  type AnswerOf,
  isRead,
  type RequestKind,
  type RequestOf,
} from "../local/wire/request-kinds.ts";
import { absentAnswer } from "./absent-answer.ts";
import { absentAtLeast } from "./at-least.ts";
import type { NewBucket } from "./key-operation.ts";
import { KEY_OPERATIONS } from "./key-operations.ts";
import type { KeyRequest } from "./key-request.ts";

export interface TargetResolverParts
  extends CoreWith<"cluster" | "readiness" | "store" | "buckets" | "bucketFinder"> {
  readonly linearizableBuckets: Pick<LinearizableBuckets, "get">;
  /** Whether this node knows which collection rounds were closed. */
  readonly knowsEras: () => boolean;
}

/** The bucket of a request, or the answer that ends it: a refusal, or that of a read in an absent bucket. */
export type Resolved<Kind extends RequestKind = RequestKind> =
  Bucket | LinearizableBucket | AnswerOf<Kind> | Failure;

type Unresolved<Kind extends RequestKind = RequestKind> = Pick<
  KeyRequest<Kind>,
  "kind" | "message" | "forwarded" | "span" | "rowKey" | "era"
>;

/**
 * Finds the target of a request: its row, its bucket and the era of its partition. The first write to a bucket that
 * does not exist creates it, unless a bucket of that name was dropped.
 */
export class TargetResolver {
  readonly #parts: TargetResolverParts;

  constructor(parts: TargetResolverParts) {
    this.#parts = parts;
  }

  /** Sets the row and the era of the request. Synchronous if this node knows the bucket. */
  resolve<Kind extends RequestKind>(
    request: Unresolved<Kind>,
  ): Resolved<Kind> | Promise<Resolved<Kind>> {
    const { message, forwarded, span } = request;
    const { cluster, readiness, store, knowsEras, buckets, linearizableBuckets } = this.#parts;
    const whyNotReady = readiness.whyNotReady;
    if (whyNotReady !== undefined) return failure(Error_Code.NOT_READY, whyNotReady);
    const { record } = cluster.ring;
    const known = buckets.getForClients(message.bucket) ?? linearizableBuckets.get(message.bucket);
    // The partition is the same in every generation.
    request.rowKey = rowFor(known ?? { name: message.bucket }, message);
    const partition = partitionOfRow(request.rowKey, record.partitions);
    span?.tell({ partition });
    // A request gets the era in which the first node received it. If this node does not know the current era yet, `era`
    // stays undefined, and `RequestRouter` asks the primaries for it.
    const mayUseOwnEra = forwarded !== undefined || knowsEras();
    request.era = forwarded?.receivedInEra ?? (mayUseOwnEra ? store.eraOf(partition) : undefined);
    if (known === undefined || (message.generation ?? 0) > (known.generation ?? 0))
      return this.#resolveUnknown(request) as Promise<Resolved<Kind>>;
    return bindToGeneration(message, known) ?? known;
  }

  /** Finds or creates the bucket, which this node does not know, or only in an earlier generation. */
  async #resolveUnknown<Kind extends RequestKind>(request: Unresolved<Kind>): Promise<Resolved> {
    const { buckets, linearizableBuckets } = this.#parts;
    const { kind, message, span } = request;
    const { bucket: name, generation = 0 } = message;
    const followsDrop = generation > 0 || buckets.isDroppedName(name);
    const answered = await (followsDrop
      ? this.#findAfterDrop(name)
      : this.#findBucket(message, KEY_OPERATIONS[kind].newBucket?.(message)));
    // This node may have heard of a linearizable bucket, or of a drop, while it was looking for an ordinary one.
    const wasDropped = !followsDrop && buckets.isDroppedName(name);
    const found = linearizableBuckets.get(name) ?? (wasDropped ? this.#dropped(name) : answered);
    if (!("$typeName" in found)) {
      request.rowKey = rowFor(found, message);
      return bindToGeneration(message, found) ?? found;
    }
    if (isFailure(found)) return found;
    span?.tell({ answeredAs: "absentBucket" });
    return absentAtLeast(found, message);
  }

  /** Asks whether the name has a bucket again, and creates none. */
  async #findAfterDrop(name: string): Promise<Resolved> {
    const { buckets, bucketFinder } = this.#parts;
    const isCertain = await bucketFinder.refresh(name);
    const bucket = buckets.getForClients(name);
    if (bucket !== undefined) return bucket;
    if (isCertain && buckets.isDroppedName(name)) return this.#dropped(name);
    const why = "no majority of the owners says that it was created again: nothing was done";
    return failure(Error_Code.UNAVAILABLE, `bucket "${name}" was dropped, and ${why}`);
  }

  #dropped(name: string): Failure {
    return droppedBucket(name, this.#parts.buckets.generationOf(name));
  }

  async #findBucket(
    request: RequestOf<RequestKind>,
    newBucket: NewBucket = "siblings",
  ): Promise<Resolved> {
    const { bucket: name } = request;
    if (isRead(request)) return this.#findForRead(request);
    if (typeof newBucket !== "string") return this.#findForCondition(name, newBucket.needs);
    // In any other mode, such a bucket would end locks or elections for all programs.
    if (isLeaseBucket(name)) return this.#findForCondition(name, "linearizable");
    const mode = newBucket === "types" ? BucketMode.TYPES : BucketMode.SIBLINGS;
    const made = await this.#parts.bucketFinder.define(create(BucketSchema, { name, mode }), true);
    if ("bucket" in made) return made.bucket;
    // Only the bucket is in doubt. The request has done nothing.
    return made.code === Error_Code.IN_DOUBT ? { ...made, code: Error_Code.UNAVAILABLE } : made;
  }

  /** Finds the bucket of a conditional write: a compare-and-set or a touch. Such a write never creates a bucket. */
  async #findForCondition(name: string, mode: string): Promise<Resolved> {
    const found = await this.#parts.bucketFinder.find(name);
    if (found.type !== "absent") return found.type === "found" ? found.bucket : found.failure;
    const advice = `create it first, with "coterie bucket create ${name} --mode ${mode}"`;
    return failure(Error_Code.BUCKET_UNKNOWN, `there is no bucket "${name}": ${advice}`);
  }

  /**
   * Finds the bucket of a read, and creates none. The mode of a bucket never changes, so a read would otherwise decide
   * that the name can never be used for locks or data types.
   *
   * `fromAll`: wait for the answer of every owner that can be reached.
   */
  async #findForRead(
    request: GetRequest | GetRangeRequest | UpdateRequest,
    fromAll = false,
  ): Promise<Resolved> {
    const { bucketFinder, cluster } = this.#parts;
    const found = await bucketFinder.find(request.bucket, fromAll);
    if (found.type !== "absent") return found.type === "found" ? found.bucket : found.failure;
    const answer = absentAnswer(request, rowFor(found.wouldBe, request), found, cluster);
    const needsMoreAnswers = isFailure(answer) && answer.code === Error_Code.UNAVAILABLE;
    return needsMoreAnswers && !fromAll ? this.#findForRead(request, true) : answer;
  }
}

export function rowFor(bucket: BucketIdentity, request: RequestOf<RequestKind>): RowKey {
  const { key, group } = keyOf(request);
  return rowOf(bucket, key, group);
}

/**
 * Gives a request the bucket's generation, or refuses it if it has another one. A second attempt of a write may arrive
 * long after the first was acknowledged. It must not bring the value into a new bucket of the same name.
 */
export function bindToGeneration(
  request: Pick<GetRequest, "generation">,
  bucket: Bucket | LinearizableBucket,
): Failure | undefined {
  const { name, generation = 0 } = bucket;
  request.generation ??= generation;
  if (request.generation === generation) return undefined;
  const sentence = `the request is for generation ${request.generation} of bucket "${name}", and this node has generation ${generation}: nothing was done. Each drop begins a new generation`;
  const mode = "mode" in bucket ? bucketToWire(bucket).mode : BucketMode.LINEARIZABLE;
  return { ...failure(Error_Code.UNAVAILABLE, sentence), generation, mode };
}
