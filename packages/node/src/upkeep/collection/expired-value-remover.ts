import type { NodeId } from "@coterie/core";
import type { CollectableRow } from "@coterie/shard-engine";
import { Refusal } from "@coterie/wire";
import { bucketOfRow } from "../../cluster/buckets/bucket-of-row.ts";
import type { CoreWith } from "../../cluster/core/core.ts";
import { askPeer } from "../../cluster/peers/ask-peer.ts";
import { AS_TRANSFER } from "../../cluster/peers/transfer-window.ts";
import { PassLoop } from "../../local/background/pass-loop.ts";
import type { CollectionOptions } from "../../storage-node-config.ts";
import { GRACE_MS } from "../../storage-node-config.ts";
import {
  type ChangedScope,
  CollectableRowFinder,
  type RoundScope,
} from "./collectable-row-finder.ts";
import { collectionCallOf } from "./collection-call.ts";
import { type CollectionLeader, INTERVAL_MS } from "./collection-leader.ts";

export interface ExpiredValueRemoverParts
  extends CollectionOptions,
    CoreWith<"clockCheck" | "store" | "cluster" | "readiness" | "buckets" | "peers"> {
  readonly collectionLeader: Pick<CollectionLeader, "waiting">;
}

/** Rows of one vote and one transaction. All writes of the shard wait while their values are read. */
const BATCH_ROWS = 128;
/** A pass reads N times as many rows as that of the leader, so it does not follow a very short interval. */
const INTERVAL_MS_MIN = 1_000;

/**
 * While collection rounds cannot end, removes the values of expired keys from this node's rows, so that only tombstones
 * wait ("Expired values do not wait" in docs/internals/deletes.md).
 *
 * No dot is forgotten, so no hint can do harm, and each primary acts for itself. The only danger is a wrong clock. So
 * a value must have expired by the time of the cluster, and the primaries vote.
 */
export class ExpiredValueRemover {
  readonly #parts: ExpiredValueRemoverParts;
  readonly loop: PassLoop;
  readonly #rowFinder: CollectableRowFinder;

  constructor(parts: ExpiredValueRemoverParts) {
    this.#parts = parts;
    const { timers, graceMs = GRACE_MS, intervalMs = INTERVAL_MS } = parts;
    this.#rowFinder = new CollectableRowFinder(parts, graceMs);
    const pauseMs = (): number => Math.max(intervalMs, INTERVAL_MS_MIN);
    this.loop = new PassLoop({ timers, pauseMs, pass: () => this.#pass() });
  }

  async #pass(): Promise<void> {
    const { cluster, readiness, self, collectionLeader } = this.#parts;
    if (readiness.whyNotReady !== undefined) return;
    const { ring } = cluster;
    const { blocked, ring_change } = collectionLeader.waiting;
    // Usually a round removes the whole row, which is less work.
    if (blocked + ring_change === 0 && ring.record.owners.every(({ id }) => this.#isUp(id))) return;
    const scopes = this.#rowFinder
      .allScopes()
      .filter(({ partition, n }) => ring.isPrimary(self, partition, n));
    for (const scope of await this.#rowFinder.changedScopes(scopes, undefined))
      await this.#removeIn(scope);
  }

  async #removeIn(scope: ChangedScope): Promise<void> {
    const { buckets, clockCheck, cluster, store } = this.#parts;
    const primaries = cluster.ring.ownersRing(scope.n).primaries(scope.partition);
    for (let rest = scope; !this.loop.isStopped;) {
      const found = await this.#rowFinder.findDue(rest, undefined);
      if (found === undefined) return;
      // An absent primary cannot vote, but its clock can still object.
      const slowestMs = clockCheck.slowestMs(primaries);
      const expired = found.due.filter(
        ({ rowKey, hasValue, changedAtMs }) =>
          hasValue && changedAtMs <= slowestMs && bucketOfRow(buckets, rowKey)?.mode !== "types",
      );
      for (let at = 0; at < expired.length; at += BATCH_ROWS) {
        const rows = await this.#vote(scope, expired.slice(at, at + BATCH_ROWS));
        if (rows === undefined || this.loop.isStopped) return;
        if (rows.length > 0) await store.removeExpiredValues(scope.partition, rows);
      }
      if (found.next === undefined) return;
      rest = { ...scope, root: undefined, from: found.next };
    }
  }

  /**
   * The rows that each primary which votes has too, and finds expired by its own clock. Undefined unless a majority of
   * the primaries votes.
   */
  async #vote(
    { partition, n }: RoundScope,
    rows: readonly CollectableRow[],
  ): Promise<readonly CollectableRow[] | undefined> {
    const { cluster, peers } = this.#parts;
    const primaries = cluster.ring.ownersRing(n).primaries(partition);
    const where = { epoch: cluster.ring.record.epoch, partition, roundId: "" };
    const votes: (readonly boolean[])[] = [];
    const ask = async (to: NodeId): Promise<void> => {
      const call = collectionCallOf(where, { type: "vote", to, rows });
      const asked = await askPeer(peers, to, "collection", call, AS_TRANSFER);
      if (asked.type === "answer" && asked.value.refusal === Refusal.UNSPECIFIED)
        votes.push(asked.value.holds);
    };
    await Promise.all(primaries.filter((id) => this.#isUp(id)).map(ask));
    if (2 * votes.length <= primaries.length) return undefined;
    return rows.filter((_, i) => votes.every((holds) => holds[i]));
  }

  #isUp(id: NodeId): boolean {
    return id === this.#parts.self || this.#parts.peers.isUp(id);
  }
}
