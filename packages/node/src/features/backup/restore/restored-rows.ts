import type { Clock, NodeId } from "@coterie/core";
import type { Bucket, Placement, ReplicaWrite } from "@coterie/quorum";
import { detailOf, forStrictQuorum } from "@coterie/quorum/internal";
import { partitionOfRow } from "@coterie/shard-engine";
import type { Era } from "@coterie/versions";
import type { Cluster } from "../../../cluster/peers/cluster.ts";
import { AS_TRANSFER } from "../../../cluster/peers/transfer-window.ts";
import type { ClusterReplicas, CopiedRow } from "../../../cluster/replicas/cluster-replicas.ts";
import { PAGE_ROWS } from "../../../cluster/replicas/read-partition.ts";
import type { Obstacle } from "../../../local/background/obstacle.ts";
import type { NodeStore } from "../../../local/storage/node-store.ts";

export interface RestoredRowsParts {
  readonly clock: Clock;
  readonly cluster: Pick<Cluster, "ring">;
  readonly store: Pick<NodeStore, "eraOf">;
  readonly replicas: Pick<
    ClusterReplicas,
    "placement" | "mergePage" | "read" | "onMissed" | "agreeOnEpoch"
  >;
}

/** How often a page is sent again because the ring or an era was another one. */
const TRIES = 5;

/**
 * Merges rows of a backup into this cluster. Their versions keep dots, clocks and timestamps. So what a client had read
 * before the backup can still be replaced with the context of that read. No dot is used twice: each start of a process
 * draws a new actor, and the actors of the backup never mint here.
 */
export class RestoredRows {
  readonly #parts: RestoredRowsParts;

  constructor(parts: RestoredRowsParts) {
    this.#parts = parts;
  }

  /**
   * Stores each row on as many primaries as an acknowledged write of its bucket, and keeps hints for the others.
   * That holds in each region, so that restored data can be read everywhere at once. No attempt begins after
   * `untilMs`, but one that has begun takes as long as the links need.
   */
  async store(rows: readonly CopiedRow[], untilMs: number): Promise<Obstacle | undefined> {
    const { record } = this.#parts.cluster.ring;
    // The rows of a page share their primaries and their quorum.
    const open = new Map<string, CopiedRow[]>();
    const pages: CopiedRow[][] = [];
    for (const { rowKey, versions, bucket } of rows) {
      const place = `${partitionOfRow(rowKey, record.partitions)} ${bucket.name}`;
      const page = open.get(place) ?? [];
      if (page.length === 0) pages.push(page);
      page.push({ rowKey, versions, bucket });
      open.set(place, page.length < PAGE_ROWS ? page : []);
    }
    const obstacles = await Promise.all(pages.map((page) => this.#storePage(page, untilMs)));
    return obstacles.find((each) => each !== undefined);
  }

  async #storePage(page: readonly CopiedRow[], untilMs: number): Promise<Obstacle | undefined> {
    const { clock, cluster, replicas, store } = this.#parts;
    const { rowKey, bucket } = page[0]!;
    const partition = partitionOfRow(rowKey, cluster.ring.record.partitions);
    let era: Era | undefined;
    let obstacle = "";
    for (let tries = 0; tries < TRIES && clock.monotonicMs() < untilMs; tries++) {
      const placement = replicas.placement(rowKey, bucket, true);
      const { epoch, writeGroups } = placement;
      era ??= store.eraOf(partition);
      const nodes = [...new Set(writeGroups.flat())];
      const replies = new Map<NodeId, ReplicaWrite>();
      await Promise.all(
        nodes.map(async (node) => {
          replies.set(node, forStrictQuorum(await replicas.mergePage(node, page, { epoch, era })));
        }),
      );
      const missed = nodes.filter((node) => replies.get(node)!.type !== "durable");
      if (isEnough(placement, bucket, missed)) {
        for (const node of missed) {
          for (const each of page) replicas.onMissed(node, each.rowKey, each.versions, era);
        }
        return undefined;
      }
      for (const node of missed) {
        const reply = replies.get(node)!;
        const reason = reply.type === "refused" ? reply.reason : undefined;
        obstacle = `${node}: ${describe(reply)}`;
        if (reply.type === "refused" && reason === "epoch") await replicas.agreeOnEpoch(node);
        if (reason !== "wrongEra") continue;
        // Rows of a backup are as new as this request, whatever was collected before.
        const held = await replicas.read(node, rowKey, "causality", bucket, {
          epoch,
          deadlineMs: AS_TRANSFER,
        });
        if (held.type === "row") era = held.era;
      }
    }
    return obstacle;
  }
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
