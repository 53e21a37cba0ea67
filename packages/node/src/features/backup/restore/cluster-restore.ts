import { create } from "@bufbuild/protobuf";
import { CodecError, inLanes } from "@coterie/core";
import type { Bucket, LinearizableKey } from "@coterie/quorum";
import { parseRowKey } from "@coterie/shard-engine";
import { decodeVersions } from "@coterie/versions";
import {
  type BackupRow,
  Error_Code,
  type RestoreRowsRequest,
  type RestoreRowsResponse,
  RestoreRowsResponseSchema,
} from "@coterie/wire";
import { rowInGeneration } from "../../../cluster/buckets/bucket-of-row.ts";
import type { CoreWith } from "../../../cluster/core/core.ts";
import type { CopiedRow } from "../../../cluster/replicas/cluster-replicas.ts";
import type { Obstacle } from "../../../local/background/obstacle.ts";
import { type Failure, failure } from "../../../local/wire/failure.ts";
import { bytesOfBackupRows } from "../common/bytes-of-backup-rows.ts";
import { EpochSteps, type EpochStepsParts } from "../common/epoch-steps.ts";
import type { LinearizableRowsParts } from "../scan/linearizable-rows.ts";
import { linearizableKeyOf } from "../scan/linearizable-rows.ts";
import { restoreLinearizableKey } from "./restore-linearizable-key.ts";
import { RestoredRows, type RestoredRowsParts } from "./restored-rows.ts";

export type ClusterRestoreParts = RestoredRowsParts &
  LinearizableRowsParts &
  EpochStepsParts &
  CoreWith<"readiness" | "copyPace" | "buckets" | "peers">;

/**
 * The linearizable keys of one request whose rounds run at the same time. These fill frames and commits. The thousands
 * of a whole request would keep the calls of clients waiting, and live long enough to burden the garbage collector.
 */
const KEYS_AT_ONCE = 128;

/** Takes in the rows of a backup or of an undo, at any node. */
export class ClusterRestore {
  readonly #parts: ClusterRestoreParts;
  readonly #restored: RestoredRows;
  readonly #epochs: EpochSteps;

  constructor(parts: ClusterRestoreParts) {
    this.#parts = parts;
    this.#restored = new RestoredRows(parts);
    this.#epochs = new EpochSteps(parts);
  }

  /** Merges rows of a backup. All of them are on disk when it succeeds. After a failure some may be. */
  async restore(
    { rows, minEpoch }: RestoreRowsRequest,
    withinMs: number,
    whyNoNewEpoch?: () => Failure | undefined,
  ): Promise<RestoreRowsResponse | Failure> {
    const { self, cluster, readiness, clock, copyPace } = this.#parts;
    if (readiness.refusal) return readiness.refusal;
    // All buckets share the epochs, of which there is a limited number.
    const forbidden = minEpoch > cluster.ring.record.epoch ? whyNoNewEpoch?.() : undefined;
    if (forbidden !== undefined) {
      const why = "These linearizable keys need higher tokens, and that changes the whole cluster";
      return { ...forbidden, message: `${forbidden.message}. ${why}` };
    }
    const ordinary: CopiedRow[] = [];
    const keys: (BackupRow & { key: LinearizableKey })[] = [];
    for (const row of rows) {
      const bucket = await this.#check(row);
      if ("$typeName" in bucket) return bucket;
      if ("rowKey" in bucket) keys.push({ ...row, key: bucket });
      else
        ordinary.push({
          rowKey: rowInGeneration(row.row, bucket.generation),
          versions: row.versions,
          bucket,
        });
    }
    const deadlineMs = clock.monotonicMs() + withinMs;
    const refusal = await (rows.length === 0 && minEpoch > 0
      ? this.#epochs.reachEverywhere(minEpoch)
      : this.#epochs.reach(minEpoch));
    if (refusal !== undefined) return refusal;
    // Pauses get half of the time. A caller that gave up would send the rows again, and they would count twice.
    const mayGoOn = (): boolean => clock.monotonicMs() < deadlineMs - withinMs / 2;
    const copy = { purpose: "other", mayGoOn } as const;
    if (rows.length > 0 && (await copyPace.waitForThrottle(copy)) !== undefined) {
      const detail =
        "this node's throttle leaves no room for more rows now: try again, or raise it";
      return failure(Error_Code.UNAVAILABLE, detail);
    }
    copyPace.spend(copy, bytesOfBackupRows(rows));
    const beganMs = clock.monotonicMs();
    let ofKeys: Obstacle | undefined;
    const [ofRows] = await Promise.all([
      this.#restored.store(ordinary, deadlineMs),
      inLanes(keys, KEYS_AT_ONCE, async ({ key, versions, fence }) => {
        // After a failure the caller sends all rows again.
        if (ofKeys !== undefined) return;
        const ownFence = minEpoch > 0 ? fence : 0;
        const obstacle = await restoreLinearizableKey(this.#parts, key, versions, ownFence);
        ofKeys ??= obstacle;
      }),
    ]);
    await copyPace.rest(copy, self, beganMs, rows.length);
    const obstacle = ofRows ?? ofKeys;
    const { epoch } = cluster.ring.record;
    if (obstacle === undefined) return create(RestoreRowsResponseSchema, { epoch });
    const detail = `too few replicas have taken a row (${obstacle}). Sending it again does no harm`;
    return failure(Error_Code.IN_DOUBT, detail);
  }

  async #check({
    row: rowKey,
    versions,
    fence,
  }: BackupRow): Promise<Bucket | LinearizableKey | Failure> {
    const { buckets, peers } = this.#parts;
    if (!Number.isSafeInteger(fence) || fence < 0) {
      return failure(Error_Code.INVALID, `a fence is a whole number from 0 on, not ${fence}`);
    }
    try {
      const { bucket: name } = parseRowKey(rowKey);
      decodeVersions(versions);
      const key = linearizableKeyOf(this.#parts, rowKey);
      if (key !== undefined) return key;
      // It may have been created a moment ago at another node.
      if (buckets.get(name) === undefined) {
        await Promise.all(peers.up().map((id) => buckets.exchangeWith(id)));
      }
      const bucket = buckets.get(name);
      if (bucket !== undefined) return bucket;
      return failure(Error_Code.BUCKET_UNKNOWN, `there is no bucket "${name}": create it first`);
    } catch (error) {
      if (!(error instanceof CodecError)) throw error;
      return failure(Error_Code.INVALID, `a row cannot be decoded: ${error.message}`);
    }
  }
}
