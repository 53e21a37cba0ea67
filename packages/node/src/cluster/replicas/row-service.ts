import { create } from "@bufbuild/protobuf";
import {
  assert,
  ByteReader,
  type Clock,
  listNodeIds,
  type NodeIdList,
  type RowKey,
} from "@coterie/core";
import type { Bucket, ReplicaRefused } from "@coterie/quorum";
import { partitionOfRow, type ReadResult, type Staged } from "@coterie/shard-engine";
import { IntervalClock } from "@coterie/vector-clock";
import { partOfVersions } from "@coterie/versions";
import {
  Error_Code,
  type ExplainRowResult,
  ExplainRowResultSchema,
  type MergePage,
  type MergeRow,
  type MergeRowResult,
  MergeRowResultSchema,
  type ReadRange,
  type ReadRangeResult,
  ReadRangeResultSchema,
  type ReadRow,
  type ReadRowResult,
  ReadRowResultSchema,
  Refusal,
} from "@coterie/wire";
import type { NodeStore } from "../../local/storage/node-store.ts";
import type { RowCommit } from "../../local/storage/quorum-write-gate.ts";
import { eraFromWire, eraToWire } from "../../local/wire/era.ts";
import { type Failure, failure } from "../../local/wire/failure.ts";
import { ROOM_BYTES } from "../../local/wire/message-room.ts";
import { NO_EPOCH, type PeerRefusal, refusalToWire } from "../../local/wire/refusal.ts";
import { bucketNameOf, bucketOfRow } from "../buckets/bucket-of-row.ts";
import type { Buckets } from "../buckets/buckets.ts";
import type { ClockCheck } from "../peers/clock-check.ts";
import type { Cluster } from "../peers/cluster.ts";
import type { ClusterReplicas, CopiedRow } from "./cluster-replicas.ts";
import { isOutdone, mayRestamp } from "./outdone.ts";

export interface RowServiceParts {
  readonly clock: Clock;
  readonly replicas: Pick<ClusterReplicas, "self" | "merge" | "mergePage" | "placement">;
  readonly clockCheck: Pick<ClockCheck, "whyUntrusted" | "agreedMs">;
  readonly store: Pick<NodeStore, "read" | "readFor" | "readRange" | "writeFor">;
  readonly buckets: Pick<Buckets, "get">;
  readonly cluster: Pick<Cluster, "ring" | "hasRing">;
  /** Why this node may not keep hints as a fallback yet (`EraSync`). Undefined if it may. */
  readonly whyNotFallback: () => string | undefined;
  /** Called when this node has kept a hint for these primaries. */
  readonly onHintKept: (intendedFor: NodeIdList) => void;
  /** Why a deleted row is still kept: see `CollectionLeader.explain`. */
  readonly whyKept: (
    rowKey: RowKey,
    n: number,
    versions: Uint8Array | undefined,
  ) => string | undefined;
}

/** The share of a call's time that a relay gives its copies. The rest is for the long way there and back. */
const RELAY_SHARE = 0.8;

/**
 * Answers coordinators on other nodes, which merge and read rows here. `LinearizableKeyService` does the same for
 * linearizable keys.
 */
export class RowService {
  readonly #parts: RowServiceParts;

  constructor(parts: RowServiceParts) {
    this.#parts = parts;
  }

  /** Answers when the versions are durable here, in the row or as a hint. */
  merge(
    { epoch, rowKey, versions, repair, fromRelay = false, hintFor, era: theirs }: MergeRow,
    answer: (result: MergeRowResult) => void,
  ): void {
    const { store, clockCheck, whyNotFallback, onHintKept } = this.#parts;
    const bucket = this.#bucketOf(rowKey);
    if ("reason" in bucket) return void answer(mergeRefused(bucket));
    const era = eraFromWire(theirs);
    const isHint = hintFor !== "";
    const detail = isHint ? whyNotFallback() : undefined;
    if (detail !== undefined)
      return void answer(mergeRefused({ reason: "keepsNoHints", epoch, detail }));
    const restamps = mayRestamp(bucket, repair || fromRelay, clockCheck);
    const onCommitted = (commit: RowCommit, staged: Staged): void => {
      if (staged.type === "refused") return void answer(mergeRefused(staged));
      const isDurable = commit.type === "committed";
      if (isHint && isDurable) onHintKept(hintFor);
      answer({
        $typeName: "coterie.v1.MergeRowResult",
        refusal: isDurable ? Refusal.UNSPECIFIED : Refusal.STORAGE,
        epoch,
        detail: isDurable ? "" : commit.detail,
        outdone: isDurable && bucket.mode === "lww" && isOutdone(versions, staged, clockCheck),
        ringMayBeOld: commit.ringMayBeOld === true,
      });
    };
    store.writeFor(
      isHint
        ? { type: "keepHint", epoch, rowKey, bucket, versions, intendedFor: hintFor, era }
        : { type: "merge", epoch, rowKey, bucket, versions, era, mayRestamp: restamps },
      { onCommitted },
    );
  }

  /** Resolves when all rows are durable here. After a `Failure`, the sender tries them one by one. */
  async mergePage(page: MergePage): Promise<MergeRowResult | Failure> {
    const { replicas, cluster } = this.#parts;
    const { partitions } = cluster.ring.record;
    const rows: CopiedRow[] = [];
    for (const { rowKey, versions } of page.rows) {
      const bucket = this.#bucketOf(rowKey);
      if ("reason" in bucket) return failure(Error_Code.BUCKET_UNKNOWN, bucket.detail);
      rows.push({ rowKey, versions, bucket });
    }
    if (new Set(rows.map(({ rowKey }) => partitionOfRow(rowKey, partitions))).size > 1)
      return failure(Error_Code.INVALID, "a page has rows of several partitions");
    const { epoch } = page;
    const reply = await replicas.mergePage(replicas.self, rows, {
      epoch,
      era: eraFromWire(page.era),
    });
    if (reply.type === "refused") return mergeRefused(reply);
    if (reply.type !== "durable") return failure(Error_Code.IN_DOUBT, reply.reason);
    return create(MergeRowResultSchema, { epoch, ringMayBeOld: reply.ringMayBeOld === true });
  }

  /** Spreads the versions over the replicas of this node's region (see `Relay`). */
  async relay(
    { epoch, rowKey, versions, repair, era, relay: required = 1, strict = false }: MergeRow,
    timeoutMs: number,
  ): Promise<MergeRowResult> {
    const { replicas, cluster, clock, whyNotFallback } = this.#parts;
    const bucket = this.#bucketOf(rowKey);
    if ("reason" in bucket) return mergeRefused(bucket);
    const detail = cluster.hasRing ? whyNotFallback() : undefined;
    if (
      detail !== undefined &&
      replicas.placement(rowKey, bucket).fallbacks.includes(replicas.self)
    ) {
      return mergeRefused({ reason: "keepsNoHints", epoch, detail });
    }
    const reply = await replicas.merge(replicas.self, rowKey, versions, bucket, {
      epoch,
      deadlineMs: clock.monotonicMs() + RELAY_SHARE * timeoutMs,
      repair,
      era: eraFromWire(era),
      relay: { required, strict },
    });
    if (reply.type === "refused") return mergeRefused(reply);
    assert(reply.type === "durable" && reply.relayed !== undefined, "a relay refuses or reports");
    const { confirmed, whyTooFew = "", outdoneAt } = reply.relayed;
    return {
      $typeName: "coterie.v1.MergeRowResult",
      refusal: Refusal.UNSPECIFIED,
      epoch,
      detail: whyTooFew,
      outdone: false,
      ringMayBeOld: false,
      confirmed: listNodeIds(confirmed),
      outdoneAt,
    };
  }

  /** Reads the row, or the hint of it if this node is asked as a fallback. */
  read(
    { epoch, rowKey, causalityOnly, asFallback, have }: ReadRow,
    answer: (result: ReadRowResult) => void,
  ): void {
    const bucket = this.#bucketOf(rowKey);
    if ("reason" in bucket) return void answer(readRefused(bucket));
    const want = causalityOnly ? "causality" : "versions";
    const seen =
      have &&
      (have.length === 0 ? IntervalClock.EMPTY : IntervalClock.decode(new ByteReader(have)));
    const onRead = (result: ReadResult): void => answer(readResultOf(result, seen));
    const known = this.#parts.store.readFor(
      { epoch, rowKey, bucket, want, asFallback },
      { onRead },
    );
    if (known !== undefined) onRead(known);
  }

  /** Answers one step of a range read. */
  async readRange(question: ReadRange): Promise<ReadRangeResult> {
    const bucket = this.#bucketOf(question.rowKey);
    const rows = "reason" in bucket ? bucket : await this.#parts.store.readRange(question, bucket);
    if (rows.type === "refused") return create(ReadRangeResultSchema, refusalToWire(rows));
    return {
      $typeName: "coterie.v1.ReadRangeResult",
      refusal: Refusal.UNSPECIFIED,
      epoch: question.epoch,
      recovering: rows.recovering,
      detail: "",
      index: rows.index,
      versions: rows.versions,
      bound: rows.bound,
      lookedAt: rows.lookedAt,
      era: eraToWire(rows.era),
    };
  }

  /** The row as it is here, for an operator. */
  async explain(rowKey: RowKey): Promise<ExplainRowResult | Failure> {
    const bucket = this.#bucketOf(rowKey);
    const epoch = this.#parts.cluster.ring.record.epoch;
    if ("reason" in bucket) return failure(Error_Code.UNAVAILABLE, bucket.detail);
    const result = await this.#parts.store.read({ epoch, rowKey, bucket, want: "versions" });
    if (result.type === "refused") return failure(Error_Code.UNAVAILABLE, result.detail);
    return create(ExplainRowResultSchema, {
      epoch,
      recovering: result.recovering,
      versions: result.versions ?? new Uint8Array(),
      keptBecause: this.#parts.whyKept(rowKey, bucket.n, result.versions) ?? "",
    });
  }

  /** The bucket of a row from another node, or why there is none. */
  #bucketOf(rowKey: RowKey): Bucket | ReplicaRefused {
    const bucket = bucketOfRow(this.#parts.buckets, rowKey);
    return bucket ?? unknownBucket(rowKey);
  }
}

/** The caller then exchanges the bucket's definition with this node. So whichever of the two is behind learns it. */
function unknownBucket(rowKey: RowKey): ReplicaRefused {
  const name = bucketNameOf(rowKey);
  const detail =
    name === undefined
      ? "the row key is malformed"
      : `bucket ${name} is not known here yet, or was dropped`;
  return { type: "refused", reason: "bucket", epoch: NO_EPOCH, detail };
}

function mergeRefused(refused: PeerRefusal): MergeRowResult {
  return create(MergeRowResultSchema, refusalToWire(refused));
}

function readRefused(refused: ReplicaRefused): ReadRowResult {
  return create(ReadRowResultSchema, refusalToWire(refused));
}

const NO_BYTES = new Uint8Array(0);

/**
 * A large row is read in parts. `have` is the clock of the versions that the caller has received so far. It is
 * undefined if the caller does not support parts.
 */
function readResultOf(result: ReadResult, have: IntervalClock | undefined): ReadRowResult {
  if (result.type === "refused") return readRefused(result);
  const { versions } = result;
  const isPart = have && versions && (!have.isEmpty || versions.length > ROOM_BYTES);
  const part = isPart ? partOfVersions(versions, have, ROOM_BYTES) : undefined;
  const answer: ReadRowResult = {
    $typeName: "coterie.v1.ReadRowResult",
    refusal: Refusal.UNSPECIFIED,
    epoch: result.epoch,
    recovering: result.recovering,
    versions: part?.versions ?? versions ?? NO_BYTES,
    detail: "",
    more: part?.more ?? false,
  };
  const era = eraToWire(result.era);
  if (era !== undefined) answer.era = era;
  return answer;
}
