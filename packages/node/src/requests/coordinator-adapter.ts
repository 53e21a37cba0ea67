import { create } from "@bufbuild/protobuf";
import { type Token, toHex } from "@coterie/core";
import { encodeChanges } from "@coterie/data-types";
import type {
  Bucket,
  Coordinator,
  Failed,
  Receipt,
  Replicas,
  WriteOutcome,
  WriteRequest,
} from "@coterie/quorum";
import { tokenOf } from "@coterie/shard-engine";
import {
  decodeContextToken,
  decodeVersions,
  encodeContextToken,
  type VersionSet,
  type WriteContent,
} from "@coterie/versions";
import {
  type DeleteRequest,
  type DeleteResponse,
  Error_Code,
  type GetRequest,
  type GetResponse,
  Level,
  type PutRequest,
  type PutResponse,
  type UpdateRequest,
  type UpdateResponse,
  UpdateResponseSchema,
  WriteEffect,
} from "@coterie/wire";
import type { ClockCheck } from "../membership/clock-check.ts";
import { TracedReplicas } from "../replicas/traced-replicas.ts";
import type { Span } from "../spans.ts";
import { type Failure, failure, isFailure } from "../wire/failure.ts";
import { consistencyOf, encodingOf } from "../wire/request-checks.ts";
import { receiptToWire, type WriteResponse } from "../wire/write-response.ts";
import { lookUpRemovals, shardChangesOf, wasCarriedOut } from "./data-types/data-type-changes.ts";
import { typedAnswer } from "./data-types/typed-answer.ts";
import { answerPart, readAnswer } from "./read-answer.ts";
import type { RequestTarget } from "./routing/routed-request.ts";

/** An overloaded node asks its clients to wait this long, in milliseconds. */
const RETRY_AFTER_MS = 100;

const NOTHING = new Uint8Array(0);

type Content = Pick<WriteRequest, keyof WriteContent | "isUpdate">;

const EFFECTS = {
  written: WriteEffect.WRITTEN,
  unchanged: WriteEffect.UNCHANGED,
  superseded: WriteEffect.SUPERSEDED,
};

const TOMBSTONE: Content = {
  tombstone: true,
  encoding: "bytes",
  expiresAtMs: undefined,
  value: NOTHING,
};

/**
 * Connects `RequestRouter` and `DataTypeRequests` with the `Coordinator` of `@coterie/quorum`. It turns wire messages
 * into calls of the coordinator, and its outcomes into answers. `whyInvalidRequest` has accepted the messages.
 */
export class CoordinatorAdapter {
  readonly #coordinator: Coordinator;
  /** Tells when a value expires, and whether it has. */
  readonly #clockCheck: Pick<ClockCheck, "earliestMs" | "latestMs">;
  readonly #replicas: Replicas;

  constructor(
    coordinator: Coordinator,
    clockCheck: Pick<ClockCheck, "earliestMs" | "latestMs">,
    replicas: Replicas,
  ) {
    this.#coordinator = coordinator;
    this.#clockCheck = clockCheck;
    this.#replicas = replicas;
  }

  put(request: PutRequest, target: RequestTarget): Promise<PutResponse | Failure> {
    const { ttlMs, mode } = target.bucket;
    if (mode === "types") {
      return Promise.resolve(
        invalid(
          `bucket ${request.bucket} has data types, which merge: change the key with Update ("coterie add" and "coterie remove" do), not with Put`,
        ),
      );
    }
    const byBucket =
      ttlMs === undefined ? undefined : Math.floor(this.#clockCheck.latestMs) + ttlMs;
    const expiresAtMs = request.expiresAtMs === 0 ? byBucket : request.expiresAtMs;
    const { value } = request;
    const encoding = encodingOf(request.encoding)!; // `whyInvalidRequest` has checked it
    const content = { tombstone: false, encoding, expiresAtMs, value };
    return this.#write("coterie.v1.PutResponse", request, target, content);
  }

  delete(request: DeleteRequest, target: RequestTarget): Promise<DeleteResponse | Failure> {
    return this.#write("coterie.v1.DeleteResponse", request, target, TOMBSTONE);
  }

  /** Changes a key of a bucket with data types. Each removal must name its entries: `lookUp` finds them first. */
  async update(request: UpdateRequest, target: RequestTarget): Promise<UpdateResponse | Failure> {
    const changes = shardChangesOf(request, tokenOf(target.row));
    if ("fault" in changes) return invalid(changes.fault);
    const content: Content = {
      tombstone: false,
      encoding: "bytes",
      expiresAtMs: undefined,
      value: encodeChanges(changes),
      isUpdate: true,
    };
    const answer = await this.#write("coterie.v1.UpdateResponse", request, target, content);
    return isFailure(answer) ? answer : { ...answer, changes: [] };
  }

  /**
   * Reads the key of an update, and answers with the entries that its removals are to remove. Any node can do this.
   *
   * The replicas that carry out the removal may be behind the read. Example: "milk" was added as A:1, and again as A:2,
   * which replaced A:1. The read finds A:2. A replica that has only A:1 removes A:2, and still shows "milk". So a
   * strict request reads monotonically, if the quorums of its bucket intersect. That needs no more primaries than its
   * write. The repetition of a request that was carried out always reads so, because it also removes entries that were
   * only replaced (`removedBefore`).
   */
  async lookUp(request: UpdateRequest, target: RequestTarget): Promise<UpdateResponse | Failure> {
    const { strict, operationId } = request;
    const { n, wMin } = target.bucket;
    const r = lookUpCount(request, target.bucket);
    const monotonic = strict && (r ?? target.bucket.r) + wMin > n;
    let found = await this.#readEntries(target, r, strict, monotonic);
    if (!monotonic && "set" in found && wasCarriedOut(request, found.set)) {
      found = await this.#readEntries(target, undefined, true, true);
      if (!("set" in found && wasCarriedOut(request, found.set))) {
        const why =
          "an earlier attempt was carried out, but too few primaries confirm it: try again";
        return request.lookUp
          ? failure(Error_Code.UNAVAILABLE, why)
          : failure(Error_Code.IN_DOUBT, why, { operationId });
      }
    }
    if (!("set" in found)) return found;
    const changes = lookUpRemovals(request, found.set, tokenOf(target.row));
    if ("fault" in changes) return invalid(changes.fault);
    return create(UpdateResponseSchema, { changes, receipt: receiptToWire(found.receipt) });
  }

  async #readEntries(
    { row, bucket, deadlineMs, span }: RequestTarget,
    count: number | undefined,
    strict: boolean,
    monotonic: boolean,
  ): Promise<{ readonly set: VersionSet; readonly receipt: Receipt } | Failure> {
    const consistency = { count, level: undefined, strict };
    const read = { row, bucket, deadlineMs, consistency, monotonic };
    const outcome = await this.#coordinator.get(read, this.#watched(span));
    if (outcome.type === "invalid") return invalid(outcome.detail);
    if (outcome.type === "failed") return failed(outcome);
    return { set: decodeVersions(outcome.versions), receipt: outcome.receipt };
  }

  get(request: GetRequest, target: RequestTarget): Promise<GetResponse | Failure> {
    const consistency = consistencyOf(request.r, request.level, request.strict);
    const { row, bucket, deadlineMs, span } = target;
    const { monotonic } = request;
    const answer = bucket.mode === "types" ? typedAnswer : readAnswer;
    return this.#coordinator
      .get({ row, bucket, deadlineMs, consistency, monotonic }, this.#watched(span))
      .then((outcome) => {
        switch (outcome.type) {
          case "invalid":
            return invalid(outcome.detail);
          case "failed":
            return failed(outcome);
          case "ok":
            return answerPart(
              answer(
                outcome.versions,
                request.attemptedAgain,
                tokenOf(row),
                receiptToWire(outcome.receipt),
                this.#clockCheck.earliestMs,
              ),
              outcome.versions,
              request,
            );
        }
      });
  }

  /** The replicas for a request that is observed. Undefined for the others, which use those of the coordinator. */
  #watched(span: Span | undefined): Replicas | undefined {
    return span && new TracedReplicas(this.#replicas, span);
  }

  #write<Name extends string>(
    $typeName: Name,
    request: PutRequest | DeleteRequest | UpdateRequest,
    { row, bucket, deadlineMs, era, mayBeFallback, span }: RequestTarget,
    { tombstone, encoding, expiresAtMs, value, isUpdate }: Content,
  ): Promise<WriteResponse<Name> | Failure> {
    const consistency = consistencyOf(request.w, request.level, request.strict);
    const keyToken = tokenOf(row);
    const seen = seenBy(request.context, keyToken);
    if ("fault" in seen) return Promise.resolve(invalid(seen.fault));
    // Field by field, for speed (docs/decisions/0024).
    const write: WriteRequest = {
      row,
      bucket,
      deadlineMs,
      era,
      tombstone,
      encoding,
      expiresAtMs,
      value,
      isUpdate,
      context: seen.context,
      contextStamp: seen.contextStamp,
      follows: seen.follows,
      consistency,
      operationId: toHex(request.operationId),
      retry: request.retry,
      begunAtMs: request.begunAtMs === 0 ? undefined : request.begunAtMs,
      mayBeFallback,
    };
    return this.#coordinator
      .write(write, this.#watched(span))
      .then((outcome) => answerOf($typeName, request, keyToken, outcome));
  }
}

function answerOf<Name extends string>(
  $typeName: Name,
  request: PutRequest | DeleteRequest | UpdateRequest,
  keyToken: Token,
  outcome: WriteOutcome,
): WriteResponse<Name> | Failure {
  switch (outcome.type) {
    case "invalid":
      return failure(Error_Code.INVALID, outcome.detail, { byReplica: outcome.byReplica === true });
    case "failed":
      return failed(outcome);
    case "inDoubt":
      return failure(Error_Code.IN_DOUBT, outcome.detail, {
        required: outcome.required,
        received: outcome.received,
        operationId: request.operationId,
      });
    case "ok":
      return {
        $typeName,
        context: encodeContextToken(outcome, keyToken),
        receipt: receiptToWire(outcome.receipt),
        attemptedAgain: request.retry,
        effect: EFFECTS[outcome.effect],
      };
  }
}

/**
 * How many replicas a look-up reads, if that is more than the reads of its bucket do. A removal with the level `quorum`
 * must find what was added with that level, and one with `all` whatever was added with the bucket's W.
 */
function lookUpCount({ level }: UpdateRequest, { n, r, rMin, w }: Bucket): number | undefined {
  if (level !== Level.QUORUM && level !== Level.ALL) return undefined;
  return Math.max(r, rMin, Math.floor(n / 2) + 1, level === Level.ALL ? n - w + 1 : 1);
}

function seenBy(
  contextToken: Uint8Array,
  keyToken: Token,
): Pick<WriteRequest, "context" | "contextStamp" | "follows"> | { fault: string } {
  if (contextToken.length === 0) return { context: NOTHING, contextStamp: undefined, follows: [] };
  const decoded = decodeContextToken(contextToken, keyToken);
  if (decoded.type === "invalid") return { fault: decoded.reason };
  return { context: decoded.encoded, contextStamp: decoded.stamp, follows: decoded.follows };
}

function invalid(detail: string): Failure {
  return failure(Error_Code.INVALID, detail);
}

function failed({ reason, detail, required, received }: Failed): Failure {
  if (reason === "overloaded") {
    return failure(Error_Code.OVERLOADED, detail, {
      required,
      received,
      retryAfterMs: RETRY_AFTER_MS,
    });
  }
  const code = reason === "notOwner" ? Error_Code.NOT_PRIMARY : Error_Code.UNAVAILABLE;
  return failure(code, detail, { required, received });
}
