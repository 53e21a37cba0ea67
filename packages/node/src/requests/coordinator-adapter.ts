import { listNodeIds, toHex } from "@coterie/core";
import type {
  Consistency,
  Coordinator,
  Failed,
  GetOutcome,
  ReadRequest,
  Replicas,
  WriteOutcome,
  WriteRequest,
} from "@coterie/quorum";
import type { Found, OwnWrite } from "@coterie/quorum/internal";
import { contextOwnerOf, partitionOfRow } from "@coterie/shard-engine";
import { decodeContextToken, type WriteContent } from "@coterie/versions";
import { type AtLeast, Error_Code } from "@coterie/wire";
import type { Core } from "../cluster/core/core.ts";
import type { BatchingCoordinator } from "../cluster/overload/batching-coordinator.ts";
import type { ClockCheck } from "../cluster/peers/clock-check.ts";
import type { ClusterReplicas } from "../cluster/replicas/cluster-replicas.ts";
import { TracedReplicas } from "../cluster/replicas/traced-replicas.ts";
import { type Failure, failure, isFailure } from "../local/wire/failure.ts";
import { consistencyOf } from "../local/wire/request-checks.ts";
import type { DatedWrite } from "../local/wire/request-kinds.ts";
import { type WriteResponse, writeResponseOf } from "../local/wire/write-response.ts";
import { afterRounds, behind, wantedBy } from "./at-least.ts";
import type { FindTallies } from "./data-types/counter-series.ts";
import type { OpenRequest, RequestTarget } from "./key-request.ts";

/** An overloaded node asks its clients to wait this long, in milliseconds. */
const RETRY_AFTER_MS = 100;

const NO_BYTES = new Uint8Array(0);
const NO_IDS: readonly string[] = [];

export type ClusterTime = Pick<
  ClockCheck,
  "earliestMs" | "unsureUntilMs" | "agreedMs" | "clusterMs" | "startOfTtl"
>;
export type Content = Pick<WriteRequest, keyof WriteContent | "isUpdate" | "isTouch">;

interface OpenWrite extends RequestTarget, Pick<OpenRequest, "fail"> {
  readonly message: DatedWrite;
  readonly finish: (failure: Failure) => void;
}

/**
 * The reads and writes of rows, of which each `KeyOperation` makes its `coordinate`. It turns the messages of clients
 * into calls of the `Coordinator` of `@coterie/quorum`, and its outcomes into answers.
 */
export class CoordinatorAdapter {
  /** Tells when a value expires, and whether it has. */
  readonly time: ClusterTime;
  readonly replicas: ClusterReplicas;
  readonly coordinator: Pick<Coordinator, "beginWrite" | "beginGet" | "getRange" | "widen">;
  readonly #batches: BatchingCoordinator;
  readonly #node: Pick<Core, "store" | "cluster">;

  constructor(
    coordinator: CoordinatorAdapter["coordinator"],
    batches: BatchingCoordinator,
    time: ClusterTime,
    replicas: ClusterReplicas,
    node: Pick<Core, "store" | "cluster">,
  ) {
    this.#node = node;
    this.coordinator = coordinator;
    this.#batches = batches;
    this.time = time;
    this.replicas = replicas;
  }

  /** Writes what replaces the context `basis`. If that fails, it ends the request. Otherwise `onWritten` does. */
  write<Name extends string>(
    $typeName: Name,
    request: OpenWrite,
    content: Content,
    basis: Uint8Array,
    onWritten: (answer: WriteResponse<Name>, outcome: WriteOutcome & { type: "ok" }) => void,
  ): void {
    const { message, rowKey, finish, fail } = request;
    const keyToken = contextOwnerOf(rowKey);
    const seen = basis.length === 0 ? undefined : decodeContextToken(basis, keyToken);
    if (seen?.type === "invalid") {
      finish(failure(Error_Code.INVALID, seen.reason));
      return;
    }
    // This one object goes all the way to the shard.
    const write: OwnWrite = {
      type: "mint",
      epoch: 0,
      asFallback: false,
      nowMs: undefined,
      rowKey,
      bucket: request.bucket,
      deadlineMs: request.deadlineMs,
      era: request.era,
      mayBeFallback: request.mayBeFallback,
      tombstone: content.tombstone,
      encoding: content.encoding,
      expiresAtMs: content.expiresAtMs,
      value: content.value,
      isUpdate: content.isUpdate,
      isTouch: content.isTouch,
      encodedContext: seen?.encoded ?? NO_BYTES,
      contextTimestamp: seen?.timestamp,
      follows: seen?.follows ?? NO_IDS,
      consistency: consistencyOf(message.w, message),
      operationId: toHex(message.operationId),
      retry: message.retry,
      begunAtMs: message.begunAtMs === 0 ? undefined : message.begunAtMs,
      clusterMs: this.time.clusterMs,
    };
    const onOutcome = (outcome: WriteOutcome): void => {
      try {
        if (outcome.type !== "ok") finish(failureOfWrite(outcome, message));
        else {
          this.#batches.noteSize(rowKey, outcome.rowBytes ?? 0);
          onWritten(writeResponseOf($typeName, outcome, keyToken, message.retry), outcome);
        }
      } catch (error) {
        fail(error);
      }
    };
    const replicas = this.tracedReplicas(request);
    if (this.#batches.takesWrite(write)) this.#batches.write(write, replicas).then(onOutcome, fail);
    else this.coordinator.beginWrite(write, onOutcome, replicas);
  }

  /** Reads a row. `fail` gets what `onRead` throws. */
  get(
    asked: ReadRequest,
    target: RequestTarget,
    fail: (error: unknown) => void,
    onRead: (outcome: GetOutcome) => void,
  ): void {
    const onOutcome = (outcome: GetOutcome): void => {
      try {
        if (outcome.type === "ok") this.#batches.noteSize(asked.rowKey, outcome.versions.length);
        onRead(outcome);
      } catch (error) {
        fail(error);
      }
    };
    const replicas = this.tracedReplicas(target);
    if (this.#batches.takesGet(asked)) this.#batches.get(asked, replicas).then(onOutcome, fail);
    else this.coordinator.beginGet(asked, onOutcome, replicas);
  }

  #get(asked: ReadRequest, target: RequestTarget): Promise<GetOutcome> {
    return new Promise((resolve, reject) => this.get(asked, target, reject, resolve));
  }

  /** Reads the whole version set of a key. With `atLeast`, it includes what the client has seen. */
  async read(
    target: RequestTarget,
    consistency: Consistency,
    monotonic: boolean,
    atLeast: AtLeast | undefined,
  ): Promise<Found | Failure> {
    const { rowKey, bucket, deadlineMs } = target;
    const asked = { rowKey, bucket, deadlineMs, consistency, monotonic };
    const outcome = await this.#get(asked, target);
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
    const seen = wantedBy(atLeast, target);
    if (isFailure(seen)) return seen;
    if (seen.isCoveredBy(first.versions)) return first;
    const { store, cluster } = this.#node;
    const partition = partitionOfRow(target.rowKey, cluster.ring.record.partitions);
    const rest = afterRounds(atLeast, await store.ask(partition, "forgottenDots", target.rowKey));
    const wanted = rest ? wantedBy(rest, target) : seen;
    if (isFailure(wanted)) return wanted;
    if (rest && wanted.isCoveredBy(first.versions)) return first;
    return (
      (await this.coordinator.widen(asked, first, wanted, this.tracedReplicas(target))) ?? behind()
    );
  }

  /**
   * Gives this node's replica what the client has seen, before it mints a removal. A repeated removal also takes
   * entries that were only replaced (`removedBefore`). A replica without their successors would show neither.
   */
  async catchUp(atLeast: AtLeast, target: RequestTarget): Promise<Failure | undefined> {
    const { rowKey, bucket, deadlineMs } = target;
    const { self } = this.replicas;
    const consistency = { count: 1, level: undefined, strict: false, eachRegion: false };
    const asked = { rowKey, bucket, deadlineMs, consistency, monotonic: false };
    const first = await this.#get(asked, target);
    if (first.type !== "ok") return failure(Error_Code.UNAVAILABLE, first.detail);
    const found = await this.cover(asked, first, atLeast, target);
    if (isFailure(found)) return found;
    if (found === first && first.receipt.acknowledged.every((node) => node === self))
      return undefined;
    const { epoch, writeGroups } = this.replicas.placement(rowKey, bucket);
    const primaries = [...new Set(writeGroups.flat())];
    const asHint = primaries.includes(self) ? {} : { hintFor: listNodeIds(primaries) };
    const options = { epoch, deadlineMs, repair: true, era: found.era, ...asHint };
    const merged = await this.replicas.merge(self, rowKey, found.versions, bucket, options);
    if (merged.type === "durable") return undefined;
    return failure(
      Error_Code.UNAVAILABLE,
      `not written: ${self} could not store what the client has seen`,
    );
  }

  /** Returns a function that finds tallies in this node's own row. */
  findTallies({ rowKey, era }: RequestTarget): FindTallies {
    const { store, cluster } = this.#node;
    const partition = partitionOfRow(rowKey, cluster.ring.record.partitions);
    const swept = era?.swept ?? 0;
    return (paths, series) =>
      store.ask(partition, "tallies", { rowKey, partition, swept, paths, series });
  }

  /** The replicas for a request that is observed. Undefined for the others, which use those of the coordinator. */
  tracedReplicas({ span }: RequestTarget): Replicas | undefined {
    return span && new TracedReplicas(this.replicas, span);
  }
}

function failureOfWrite(
  outcome: Exclude<WriteOutcome, { type: "ok" }>,
  { operationId }: DatedWrite,
): Failure {
  if (outcome.type === "failed") return failureOf(outcome);
  if (outcome.type === "invalid")
    return failure(Error_Code.INVALID, outcome.detail, { byReplica: outcome.byReplica === true });
  const { required, received } = outcome;
  return failure(Error_Code.IN_DOUBT, outcome.detail, { required, received, operationId });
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
  const code = reason === "notPrimary" ? Error_Code.NOT_PRIMARY : Error_Code.UNAVAILABLE;
  return failure(code, detail, { required, received });
}
