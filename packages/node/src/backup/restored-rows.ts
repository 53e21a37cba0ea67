import type { Clock, NodeId, RowKey } from "@coterie/core";
import { allowsWriteTimes, type RingRecord } from "@coterie/hash-ring";
import {
  type Bucket,
  detailOf,
  forStrictQuorum,
  type Placement,
  type ReplicaWrite,
  reasonOf,
} from "@coterie/quorum";
import { partitionOfRow, WRONG_ERA } from "@coterie/shard-engine";
import { decodeVersions, type Era, encodeVersions } from "@coterie/versions";
import type { Obstacle } from "../background/obstacle.ts";
import type { Cluster } from "../cluster/cluster.ts";
import { whyNotFinalized } from "../cluster/feature-levels.ts";
import type { ClusterReplicas } from "../replicas/cluster-replicas.ts";
import type { NodeStore } from "../storage/node-store.ts";

export interface RestoredRowsParts {
  readonly clock: Clock;
  readonly cluster: Pick<Cluster, "ring">;
  readonly store: Pick<NodeStore, "eraOf">;
  readonly replicas: Pick<
    ClusterReplicas,
    "placement" | "merge" | "read" | "onMissed" | "agreeOnEpoch"
  >;
}

/** How long one attempt may take. A node that does not answer is no longer waited for after two seconds. */
const ATTEMPT_TIMEOUT_MS = 5_000;
/** How often a row is sent again because the ring or an era was another one. */
const TRIES = 5;

/**
 * Merges rows of a backup into this cluster. Their versions keep dots, clocks and stamps. So what a client had read
 * before the backup can still be replaced with the context of that read. No dot is used twice: each start of a process
 * draws a new actor, and the actors of the backup never mint here.
 */
export class RestoredRows {
  readonly #parts: RestoredRowsParts;

  constructor(parts: RestoredRowsParts) {
    this.#parts = parts;
  }

  /**
   * Stores a version set on as many primaries as an acknowledged write of the bucket, and keeps hints for the others.
   * That holds in each region, so that restored data can be read everywhere at once.
   */
  async store(
    row: RowKey,
    saved: Uint8Array,
    bucket: Bucket,
    untilMs: number,
  ): Promise<Obstacle | undefined> {
    const { clock, cluster, replicas, store } = this.#parts;
    const partition = partitionOfRow(row, cluster.ring.record.partitions);
    const versions = bucket.mode === "lww" ? readableUnder(cluster.ring.record, saved) : saved;
    let era: Era | undefined;
    let obstacle = "";
    for (let tries = 0; tries < TRIES && clock.monotonicMs() < untilMs; tries++) {
      const deadlineMs = Math.min(untilMs, clock.monotonicMs() + ATTEMPT_TIMEOUT_MS);
      const placement = replicas.placement(row, bucket, true);
      const { epoch, writeGroups } = placement;
      era ??= store.eraOf(partition);
      const options = { epoch, deadlineMs, repair: true, era };
      const nodes = [...new Set(writeGroups.flat())];
      const replies = new Map<NodeId, ReplicaWrite>();
      await Promise.all(
        nodes.map(async (node) => {
          replies.set(
            node,
            forStrictQuorum(await replicas.merge(node, row, versions, bucket, options)),
          );
        }),
      );
      const missed = nodes.filter((node) => replies.get(node)!.type !== "durable");
      if (isEnough(placement, bucket, missed)) {
        for (const node of missed) replicas.onMissed(node, row, versions, era);
        return undefined;
      }
      for (const node of missed) {
        const reply = replies.get(node)!;
        const reason = reply.type === "refused" ? reasonOf(reply) : undefined;
        obstacle = `${node}: ${describe(reply)}`;
        if (reply.type === "refused" && reason === "epoch") await replicas.agreeOnEpoch(node);
        if (reason !== WRONG_ERA) continue;
        // Rows of a backup are as new as this request, whatever was collected before.
        const held = await replicas.read(node, row, "causality", bucket, { epoch, deadlineMs });
        if (held.type === "row") era = held.era;
      }
    }
    return obstacle;
  }
}

/** An `lww` set without the fields that older nodes of this cluster cannot read. Values and expiries stay. */
function readableUnder(record: RingRecord, encoded: Uint8Array): Uint8Array {
  if (whyNotFinalized(record, "touch") === undefined) return encoded;
  const { context, siblings } = decodeVersions(encoded);
  const untouched = siblings.map(({ touchOf: _, ...rest }) => rest);
  if (allowsWriteTimes(record)) return encodeVersions({ context, siblings: untouched });
  return encodeVersions({
    context,
    siblings: untouched.map(({ writtenAtMs: _, ...rest }) => rest),
  });
}

function isEnough(
  { writeGroups }: Placement,
  { w, wMin }: Bucket,
  missed: readonly NodeId[],
): boolean {
  return writeGroups.every((group) => {
    const durable = group.filter((node) => !missed.includes(node)).length;
    return durable >= Math.min(group.length, Math.max(w, wMin));
  });
}

function describe(reply: ReplicaWrite): string {
  return reply.type === "durable" ? "it has the row" : detailOf(reply);
}
