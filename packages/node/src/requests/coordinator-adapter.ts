import { bytesEqual, listNodeIds, type Token, toHex } from "@coterie/core";
import { encodeChanges } from "@coterie/data-types";
import type {
  Coordinator,
  Failed,
  ReadRequest,
  Receipt,
  Replicas,
  WriteOutcome,
  WriteRequest,
} from "@coterie/quorum";
import type { Found } from "@coterie/quorum/internal";
import { NOT_PRIMARY } from "@coterie/shard-engine";
import { contextOwnerOf, rowInGroup } from "@coterie/shard-engine/internal";
import {
  commonEra,
  decodeContextToken,
  decodeVersions,
  FIRST_ERA,
  joinContextTokens,
  live,
  type VersionSet,
  type WriteContent,
} from "@coterie/versions";
import {
  type AtLeast,
  Error_Code,
  type GetRangeRequest,
  type GetRangeResponse,
  type GetRequest,
  type GetResponse,
  type PutRequest,
  type PutResponse,
  type TouchRequest,
  type TouchResponse,
  type UpdateRequest,
  type UpdateResponse,
  WriteEffect,
} from "@coterie/wire";
import type { Definition } from "../buckets/bucket-definition.ts";
import type { ClockCheck } from "../cluster/clock-check.ts";
import type { Span } from "../observation/spans.ts";
import type { ClusterReplicas } from "../replicas/cluster-replicas.ts";
import { TracedReplicas } from "../replicas/traced-replicas.ts";
import { contentOf } from "../wire/content.ts";
import { type Failure, failure, isFailure } from "../wire/failure.ts";
import { PAGE_ENTRIES, rangeOf } from "../wire/range.ts";
import { consistencyOf } from "../wire/request-checks.ts";
import {
  type AnswerOf,
  type AnyWrite,
  isPut,
  isTouch,
  isUpdate,
  type RequestKind,
} from "../wire/request-kinds.ts";
import { receiptToWire, type WriteResponse, writeResponseOf } from "../wire/write-response.ts";
import { behind, wantedBy, withWitnesses } from "./at-least.ts";
import { isRemoval, shardChangesOf } from "./data-types/data-type-changes.ts";
import { decodedRead, typedAnswer, valueAfter } from "./data-types/typed-answer.ts";
import { rangeEntryOf } from "./ranges.ts";
import { answerPart, contextOf, readAnswer } from "./read-answer.ts";
import type { AnyRoutedRequest, RequestTarget, RoutedRequest } from "./routing/routed-request.ts";
import { isToExtend } from "./touches.ts";

/** An overloaded node asks its clients to wait this long, in milliseconds. */
const RETRY_AFTER_MS = 100;

const NO_BYTES = new Uint8Array(0);

type ClusterTime = Pick<ClockCheck, "earliestMs" | "latestMs" | "clusterMs" | "startOfTtl">;
type Content = Pick<WriteRequest, keyof WriteContent | "isUpdate" | "isTouch">;

const TOMBSTONE: Content = {
  tombstone: true,
  encoding: "bytes",
  expiresAtMs: undefined,
  value: NO_BYTES,
};

/**
 * Turns the messages of clients into calls of the `Coordinator` of `@coterie/quorum`, and its outcomes into answers.
 * `ClientService` has checked the messages.
 */
export class CoordinatorAdapter {
  readonly #coordinator: Pick<Coordinator, "write" | "get">;
  /** Tells when a value expires, and whether it has. */
  readonly #clockCheck: ClusterTime;
  readonly #replicas: ClusterReplicas;
  readonly #unbatched: Pick<Coordinator, "getRange" | "widen">;

  constructor(
    coordinator: Pick<Coordinator, "write" | "get">,
    clockCheck: ClusterTime,
    replicas: ClusterReplicas,
    unbatched: Pick<Coordinator, "getRange" | "widen">,
  ) {
    this.#coordinator = coordinator;
    this.#clockCheck = clockCheck;
    this.#replicas = replicas;
    this.#unbatched = unbatched;
  }

  /** Carries out a request, with this node as its coordinator. */
  coordinate<Kind extends RequestKind>(
    routed: RoutedRequest<Kind>,
  ): Promise<AnswerOf<Kind> | Failure>;
  coordinate({
    kind,
    request,
    target,
  }: AnyRoutedRequest): Promise<AnswerOf<RequestKind> | Failure> {
    switch (kind) {
      case "put":
        return this.#put(request, target);
      case "delete":
        return this.#write("coterie.v1.DeleteResponse", request, target, TOMBSTONE);
      case "get":
        return this.#get(request, target);
      case "getRange":
        return this.#getRange(request, target);
      case "touch":
        return this.#touch(request, target);
      case "update":
        return this.#update(request, target);
    }
  }

  /** Writes a value. It expires when the request says so, or else when the bucket does. */
  #put(request: PutRequest, target: RequestTarget): Promise<PutResponse | Failure> {
    const { ttlMs, mode } = target.bucket;
    if (mode === "types") {
      return Promise.resolve(
        invalidRequest(
          `bucket ${request.bucket} has data types, which merge: change the key with Update ("coterie add" and "coterie remove" do), not with Put`,
        ),
      );
    }
    const bucketExpiryMs = ttlMs === undefined ? undefined : this.#expiryAfter(ttlMs, request);
    const content = contentOf(request, bucketExpiryMs);
    return this.#write("coterie.v1.PutResponse", request, target, content);
  }

  /** The time to live of a bucket counts from the arrival of a write. */
  #expiryAfter(ttlMs: number, { clientWallMs }: PutRequest | TouchRequest): number {
    return this.#clockCheck.startOfTtl(0, clientWallMs) + ttlMs;
  }

  /** Makes the `WriteRequest` of any write, and answers with its outcome. */
  #write<Name extends string>(
    $typeName: Name,
    request: AnyWrite,
    { row, bucket, deadlineMs, era, mayBeFallback, span }: RequestTarget,
    content: Content,
  ): Promise<WriteResponse<Name> | Failure> {
    const consistency = consistencyOf(request.w, request);
    const keyToken = contextOwnerOf(row);
    const seen = seenBy(isTouch(request) ? NO_BYTES : request.context, keyToken);
    if ("whyInvalid" in seen) return Promise.resolve(invalidRequest(seen.whyInvalid));
    // The spreads must not come first, or V8 makes a new shape for every write (docs/decisions/0024).
    const write: WriteRequest = {
      row,
      bucket,
      deadlineMs,
      era,
      ...content,
      ...seen,
      consistency,
      operationId: toHex(request.operationId),
      retry: request.retry,
      begunAtMs: request.begunAtMs === 0 ? undefined : request.begunAtMs,
      clusterMs: this.#clockCheck.clusterMs,
      mayBeFallback,
    };
    return this.#coordinator.write(write, this.#tracedReplicas(span)).then((outcome) => {
      let answer = writeAnswer($typeName, request, keyToken, outcome);
      if (outcome.type === "ok" && !isPut(request) && request.atLeast && !isFailure(answer)) {
        // A touch has no basis. Its client has seen the whole row.
        if (content.isTouch)
          return { ...answer, context: contextOf(decodeVersions(outcome.versions!), [], keyToken) };
        if (content.isUpdate)
          answer = { ...answer, context: withWitnesses(answer.context, outcome.versions!) };
      }
      if (outcome.type !== "ok" || !(isUpdate(request) && request.wantValue)) return answer;
      return { value: valueAfter(request, outcome, this.#clockCheck.earliestMs), ...answer };
    });
  }

  #get(request: GetRequest, target: RequestTarget): Promise<GetResponse | Failure> {
    const consistency = consistencyOf(request.r, request);
    const { row, bucket, deadlineMs, span } = target;
    const { monotonic, atLeast } = request;
    const asked = { row, bucket, deadlineMs, consistency, monotonic };
    return this.#coordinator.get(asked, this.#tracedReplicas(span)).then((outcome) => {
      if (outcome.type === "invalid") return invalidRequest(outcome.detail);
      if (outcome.type === "failed") return quorumFailure(outcome);
      const answer = this.#getAnswer(request, target, outcome);
      if (atLeast === undefined || isFailure(answer)) return answer;
      // Mostly the client has seen exactly this state, and nothing must be decoded.
      answer.covers = bytesEqual(answer.context, atLeast.context);
      if (answer.covers) return answer;
      return this.#cover(asked, outcome, atLeast, target).then((found) => {
        if (isFailure(found))
          return found.code === Error_Code.BEHIND && atLeast.returnIfBehind ? answer : found;
        const covering = found === outcome ? answer : this.#getAnswer(request, target, found);
        if (!isFailure(covering)) covering.covers = true;
        return covering;
      });
    });
  }

  #getAnswer(
    request: GetRequest,
    { row, bucket }: RequestTarget,
    found: Found,
  ): GetResponse | Failure {
    const { attemptedAgain } = request;
    const receipt = receiptToWire(found.receipt);
    const nowMs = this.#clockCheck.earliestMs;
    const whole =
      bucket.mode === "types"
        ? typedAnswer(found, attemptedAgain, contextOwnerOf(row), receipt, nowMs)
        : readAnswer(found.versions, attemptedAgain, contextOwnerOf(row), receipt, nowMs);
    const answer = answerPart(whole, found.versions, request);
    const { revision, generation, ttlMs = 0 }: Definition = bucket;
    if ((revision || generation) && !isFailure(answer)) answer.bucketTtlMs = ttlMs;
    return answer;
  }

  /** Returns `first` if it includes what the client has seen. Otherwise it asks more nodes. */
  async #cover(
    asked: ReadRequest,
    first: Found,
    atLeast: AtLeast,
    target: RequestTarget,
  ): Promise<Found | Failure> {
    const wanted = wantedBy(atLeast, target);
    if (isFailure(wanted)) return wanted;
    if (wanted.isCoveredBy(first.versions)) return first;
    const replicas = this.#tracedReplicas(target.span);
    return (await this.#unbatched.widen(asked, first, wanted, replicas)) ?? behind();
  }

  /**
   * Gives this node's replica what the client has seen, before it mints a removal. A repeated removal also takes
   * entries that were only replaced (`removedBefore`). A replica without their successors would show neither.
   */
  async #catchUp(atLeast: AtLeast, target: RequestTarget): Promise<Failure | undefined> {
    const { row, bucket, deadlineMs, span } = target;
    const { self } = this.#replicas;
    const consistency = { count: 1, level: undefined, strict: false, eachRegion: false };
    const asked = { row, bucket, deadlineMs, consistency, monotonic: false };
    const first = await this.#coordinator.get(asked, this.#tracedReplicas(span));
    if (first.type !== "ok") return failure(Error_Code.UNAVAILABLE, first.detail);
    const found = await this.#cover(asked, first, atLeast, target);
    if (isFailure(found)) return found;
    if (found === first && first.receipt.acknowledged.every((node) => node === self))
      return undefined;
    const { epoch, writeGroups } = this.#replicas.placement(row, bucket);
    const primaries = [...new Set(writeGroups.flat())];
    const asHint = primaries.includes(self) ? {} : { hintFor: listNodeIds(primaries) };
    const options = { epoch, deadlineMs, repair: true, era: found.era, ...asHint };
    const merged = await this.#replicas.merge(self, row, found.versions, bucket, options);
    if (merged.type === "durable") return undefined;
    return failure(
      Error_Code.UNAVAILABLE,
      `not written: ${self} could not store what the client has seen`,
    );
  }

  async #getRange(
    request: GetRangeRequest,
    { row, bucket, deadlineMs, span }: RequestTarget,
  ): Promise<GetRangeResponse | Failure> {
    const nowMs = this.#clockCheck.earliestMs;
    const asked = {
      row,
      bucket,
      deadlineMs,
      nowMs,
      consistency: consistencyOf(request.r, request),
      range: rangeOf(request),
      limit: request.limit ?? PAGE_ENTRIES.usual,
      replicas: this.#replicas,
      entryOf: (key: Uint8Array, versions: Uint8Array) =>
        rangeEntryOf(key, rowInGroup(row, key), versions, bucket.mode, nowMs, request.keysOnly),
    };
    const page = await this.#unbatched.getRange(asked, this.#tracedReplicas(span));
    if (page.type === "invalid") return invalidRequest(page.detail);
    if (page.type === "failed") return quorumFailure(page);
    const { entries, lookedAt, next = NO_BYTES } = page;
    const receipt = receiptToWire(page.receipt);
    const $typeName = "coterie.v1.GetRangeResponse";
    return { $typeName, entries, lookedAt, next, receipt, digest: NO_BYTES };
  }

  /** Reads the key, and writes what it has found with a later expiry. `whyNoTouch` has accepted the request. */
  async #touch(request: TouchRequest, target: RequestTarget): Promise<TouchResponse | Failure> {
    const $typeName = "coterie.v1.TouchResponse";
    const { row, bucket, deadlineMs, span } = target;
    const consistency = consistencyOf(0, request);
    const asked = { row, bucket, deadlineMs, consistency, monotonic: false };
    const first = await this.#coordinator.get(asked, this.#tracedReplicas(span));
    if (first.type === "invalid") return invalidRequest(first.detail);
    if (first.type === "failed") return quorumFailure(first);
    const { atLeast } = request;
    const read = atLeast ? await this.#cover(asked, first, atLeast, target) : first;
    if (isFailure(read)) return read;
    const context = atLeast && contextOf(decodeVersions(read.versions), [], contextOwnerOf(row));
    const { earliestMs, latestMs } = this.#clockCheck;
    const [version] = live(decodeVersions(read.versions), earliestMs);
    if (version === undefined || !isToExtend(version, request, latestMs))
      return {
        $typeName,
        found: version !== undefined,
        context,
        receipt: receiptToWire(read.receipt),
      };
    // The value may come from a replica or a hint that has missed a delete, whose tombstone is collected by now.
    const era = commonEra(target.era ?? FIRST_ERA, read.era ?? FIRST_ERA);
    const content: Content = {
      tombstone: false,
      encoding: "bytes",
      expiresAtMs: request.expiresAtMs || this.#expiryAfter(bucket.ttlMs!, request),
      value: read.versions,
      isTouch: true,
    };
    const written = await this.#write($typeName, request, { ...target, era }, content);
    if (isFailure(written)) return written;
    return {
      $typeName,
      found: written.effect !== WriteEffect.SUPERSEDED,
      receipt: written.receipt,
      context: context && joinContextTokens(context, written.context),
    };
  }

  /** Changes a key of a bucket with data types. Each removal must name its entries: `RemovalFinder` has found them. */
  async #update(request: UpdateRequest, target: RequestTarget): Promise<UpdateResponse | Failure> {
    const changes = shardChangesOf(request, contextOwnerOf(target.row));
    if ("whyInvalid" in changes) return invalidRequest(changes.whyInvalid);
    const atLeast = request.changes.find((change) => change.atLeast)?.atLeast ?? request.atLeast;
    if (atLeast?.context.length && request.changes.some(isRemoval)) {
      const refusal = await this.#catchUp(atLeast, target);
      if (refusal?.code === Error_Code.BEHIND && request.atLeast === undefined)
        return failure(
          Error_Code.UNAVAILABLE,
          "no replica with the earlier attempt answers: try again",
        );
      if (refusal !== undefined) return refusal;
    }
    const content: Content = {
      tombstone: false,
      encoding: "bytes",
      expiresAtMs: undefined,
      // What the write drops is gone for good, so clocks that are ahead must not decide what has expired.
      value: encodeChanges(changes, Math.max(0, Math.floor(this.#clockCheck.clusterMs))),
      isUpdate: true,
    };
    const answer = await this.#write("coterie.v1.UpdateResponse", request, target, content);
    return isFailure(answer) ? answer : { changes: [], ...answer };
  }

  /** Reads the whole version set of a key with data types, for `RemovalFinder`. */
  async readEntries(
    target: RequestTarget,
    count: number | undefined,
    strict: boolean,
    monotonic: boolean,
    eachRegion: boolean,
    atLeast: AtLeast | undefined,
  ): Promise<{ readonly set: VersionSet; readonly receipt: Receipt } | Failure> {
    const { row, bucket, deadlineMs, span } = target;
    const consistency = { count, level: undefined, strict, eachRegion };
    const read = { row, bucket, deadlineMs, consistency, monotonic };
    const outcome = await this.#coordinator.get(read, this.#tracedReplicas(span));
    if (outcome.type === "invalid") return invalidRequest(outcome.detail);
    if (outcome.type === "failed") return quorumFailure(outcome);
    const found = atLeast ? await this.#cover(read, outcome, atLeast, target) : outcome;
    return isFailure(found) ? found : { set: decodedRead(found).set, receipt: found.receipt };
  }

  /** The replicas for a request that is observed. Undefined for the others, which use those of the coordinator. */
  #tracedReplicas(span: Span | undefined): Replicas | undefined {
    return span && new TracedReplicas(this.#replicas, span);
  }
}

function writeAnswer<Name extends string>(
  $typeName: Name,
  request: AnyWrite,
  keyToken: Token,
  outcome: WriteOutcome,
): WriteResponse<Name> | Failure {
  switch (outcome.type) {
    case "invalid":
      return failure(Error_Code.INVALID, outcome.detail, { byReplica: outcome.byReplica === true });
    case "failed":
      return quorumFailure(outcome);
    case "inDoubt":
      return failure(Error_Code.IN_DOUBT, outcome.detail, {
        required: outcome.required,
        received: outcome.received,
        operationId: request.operationId,
      });
    case "ok":
      return writeResponseOf($typeName, outcome, keyToken, request.retry);
  }
}

/** What the client has seen of the key, decoded from the context in its request. */
function seenBy(
  contextToken: Uint8Array,
  keyToken: Token,
): Pick<WriteRequest, "context" | "contextStamp" | "follows"> | { whyInvalid: string } {
  if (contextToken.length === 0) return { context: NO_BYTES, contextStamp: undefined, follows: [] };
  const decoded = decodeContextToken(contextToken, keyToken);
  if (decoded.type === "invalid") return { whyInvalid: decoded.reason };
  return { context: decoded.encoded, contextStamp: decoded.stamp, follows: decoded.follows };
}

function invalidRequest(detail: string): Failure {
  return failure(Error_Code.INVALID, detail);
}

function quorumFailure({ reason, detail, required, received }: Failed): Failure {
  if (reason === "overloaded") {
    return failure(Error_Code.OVERLOADED, detail, {
      required,
      received,
      retryAfterMs: RETRY_AFTER_MS,
    });
  }
  const code = reason === NOT_PRIMARY ? Error_Code.NOT_PRIMARY : Error_Code.UNAVAILABLE;
  return failure(code, detail, { required, received });
}
