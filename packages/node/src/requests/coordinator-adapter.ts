import { listNodeIds, type Token, toHex } from "@coterie/core";
import type {
  Consistency,
  Coordinator,
  Failed,
  ReadRequest,
  Replicas,
  WriteOutcome,
  WriteRequest,
} from "@coterie/quorum";
import type { Found } from "@coterie/quorum/internal";
import { NOT_PRIMARY } from "@coterie/shard-engine";
import { contextOwnerOf } from "@coterie/shard-engine/internal";
import { decodeContextToken, type WriteContent } from "@coterie/versions";
import { type AtLeast, Error_Code } from "@coterie/wire";
import type { ClockCheck } from "../cluster/clock-check.ts";
import type { ClusterReplicas } from "../replicas/cluster-replicas.ts";
import { TracedReplicas } from "../replicas/traced-replicas.ts";
import { type Failure, failure, isFailure } from "../wire/failure.ts";
import { consistencyOf } from "../wire/request-checks.ts";
import type { AnyWrite } from "../wire/request-kinds.ts";
import { type WriteResponse, writeResponseOf } from "../wire/write-response.ts";
import { behind, wantedBy } from "./at-least.ts";
import type { RequestTarget } from "./routing/routed-request.ts";

/** An overloaded node asks its clients to wait this long, in milliseconds. */
const RETRY_AFTER_MS = 100;

const NO_BYTES = new Uint8Array(0);

export type ClusterTime = Pick<ClockCheck, "earliestMs" | "agreedMs" | "clusterMs" | "startOfTtl">;
export type Content = Pick<WriteRequest, keyof WriteContent | "isUpdate" | "isTouch">;

/**
 * The reads and writes of rows, of which each `KeyOperation` makes its `coordinate`. It turns the messages of clients
 * into calls of the `Coordinator` of `@coterie/quorum`, and its outcomes into answers.
 */
export class CoordinatorAdapter {
  /** Tells when a value expires, and whether it has. */
  readonly time: ClusterTime;
  readonly replicas: ClusterReplicas;
  /** Without the batches of `BatchingCoordinator`. */
  readonly unbatched: Pick<Coordinator, "getRange" | "widen">;
  readonly #coordinator: Pick<Coordinator, "write" | "get">;

  constructor(
    coordinator: Pick<Coordinator, "write" | "get">,
    time: ClusterTime,
    replicas: ClusterReplicas,
    unbatched: Pick<Coordinator, "getRange" | "widen">,
  ) {
    this.#coordinator = coordinator;
    this.time = time;
    this.replicas = replicas;
    this.unbatched = unbatched;
  }

  /** Writes what replaces the context `basis`. `amend` gives further fields of the answer to a write that is done. */
  write<Name extends string, More extends object = object>(
    $typeName: Name,
    request: AnyWrite,
    target: RequestTarget,
    content: Content,
    basis: Uint8Array,
    amend?: (answer: WriteResponse<Name>, outcome: Extract<WriteOutcome, { type: "ok" }>) => More,
  ): Promise<(WriteResponse<Name> & Partial<More>) | Failure>;
  write(
    $typeName: string,
    request: AnyWrite,
    target: RequestTarget,
    content: Content,
    basis: Uint8Array,
    amend?: (
      answer: WriteResponse<string>,
      outcome: Extract<WriteOutcome, { type: "ok" }>,
    ) => object,
  ): Promise<WriteResponse<string> | Failure> {
    const { row, bucket, deadlineMs, era, mayBeFallback } = target;
    const consistency = consistencyOf(request.w, request);
    const keyToken = contextOwnerOf(row);
    const seen = seenBy(basis, keyToken);
    if ("whyInvalid" in seen) return Promise.resolve(failure(Error_Code.INVALID, seen.whyInvalid));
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
      clusterMs: this.time.clusterMs,
      mayBeFallback,
    };
    return this.#coordinator.write(write, this.tracedReplicas(target)).then((outcome) => {
      if (outcome.type !== "ok") return failureOfWrite(outcome, request);
      const answer = writeResponseOf($typeName, outcome, keyToken, request.retry);
      return amend === undefined ? answer : Object.assign(answer, amend(answer, outcome));
    });
  }

  get(asked: ReadRequest, target: RequestTarget): ReturnType<Coordinator["get"]> {
    return this.#coordinator.get(asked, this.tracedReplicas(target));
  }

  /** Reads the whole version set of a key. With `atLeast`, it includes what the client has seen. */
  async read(
    target: RequestTarget,
    consistency: Consistency,
    monotonic: boolean,
    atLeast: AtLeast | undefined,
  ): Promise<Found | Failure> {
    const { row, bucket, deadlineMs } = target;
    const asked = { row, bucket, deadlineMs, consistency, monotonic };
    const outcome = await this.get(asked, target);
    if (outcome.type !== "ok") return failureOf(outcome);
    return atLeast ? this.cover(asked, outcome, atLeast, target) : outcome;
  }

  /** Returns `first` if it includes what the client has seen. Otherwise it asks more nodes. */
  async cover(
    asked: ReadRequest,
    first: Found,
    atLeast: AtLeast,
    target: RequestTarget,
  ): Promise<Found | Failure> {
    const wanted = wantedBy(atLeast, target);
    if (isFailure(wanted)) return wanted;
    if (wanted.isCoveredBy(first.versions)) return first;
    return (
      (await this.unbatched.widen(asked, first, wanted, this.tracedReplicas(target))) ?? behind()
    );
  }

  /**
   * Gives this node's replica what the client has seen, before it mints a removal. A repeated removal also takes
   * entries that were only replaced (`removedBefore`). A replica without their successors would show neither.
   */
  async catchUp(atLeast: AtLeast, target: RequestTarget): Promise<Failure | undefined> {
    const { row, bucket, deadlineMs } = target;
    const { self } = this.replicas;
    const consistency = { count: 1, level: undefined, strict: false, eachRegion: false };
    const asked = { row, bucket, deadlineMs, consistency, monotonic: false };
    const first = await this.get(asked, target);
    if (first.type !== "ok") return failure(Error_Code.UNAVAILABLE, first.detail);
    const found = await this.cover(asked, first, atLeast, target);
    if (isFailure(found)) return found;
    if (found === first && first.receipt.acknowledged.every((node) => node === self))
      return undefined;
    const { epoch, writeGroups } = this.replicas.placement(row, bucket);
    const primaries = [...new Set(writeGroups.flat())];
    const asHint = primaries.includes(self) ? {} : { hintFor: listNodeIds(primaries) };
    const options = { epoch, deadlineMs, repair: true, era: found.era, ...asHint };
    const merged = await this.replicas.merge(self, row, found.versions, bucket, options);
    if (merged.type === "durable") return undefined;
    return failure(
      Error_Code.UNAVAILABLE,
      `not written: ${self} could not store what the client has seen`,
    );
  }

  /** The replicas for a request that is observed. Undefined for the others, which use those of the coordinator. */
  tracedReplicas({ span }: RequestTarget): Replicas | undefined {
    return span && new TracedReplicas(this.replicas, span);
  }
}

function failureOfWrite(
  outcome: Exclude<WriteOutcome, { type: "ok" }>,
  { operationId }: AnyWrite,
): Failure {
  if (outcome.type === "failed") return failureOf(outcome);
  if (outcome.type === "invalid")
    return failure(Error_Code.INVALID, outcome.detail, { byReplica: outcome.byReplica === true });
  const { required, received } = outcome;
  return failure(Error_Code.IN_DOUBT, outcome.detail, { required, received, operationId });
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

/** The answer to a request that has done nothing. */
export function failureOf(
  outcome: Failed | { readonly type: "invalid"; readonly detail: string },
): Failure {
  if (outcome.type === "invalid") return failure(Error_Code.INVALID, outcome.detail);
  const { reason, detail, required, received } = outcome;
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
