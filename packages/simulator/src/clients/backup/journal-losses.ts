import type { NodeId } from "@coterie/core";
import { oldAndNewOwners } from "@coterie/hash-ring/internal";
import { type Bucket, BucketMode } from "@coterie/wire";
import type { SimulatedCluster } from "../../cluster/simulated-cluster.ts";
import type { World } from "../../world/world.ts";

/** What a cursor has to answer for. Times are on the monotonic clock of the world. */
export interface Exposure {
  /** Losses before this time do not count. */
  readonly sinceMs: number;
  /** The owners that did not answer when the backup began. */
  readonly late: readonly NodeId[];
  /** The owners that were unread for so long that their lease may have ended. */
  readonly lapsed: readonly NodeId[];
  /** The owners whose journals name keys that must be read again. */
  readonly needed: readonly NodeId[];
}

interface Owner {
  readonly region: string;
  readonly firstMs: number;
  /** When it was last seen as an owner. */
  lastMs: number;
}

/** Watches the machines, to tell whether docs/reference/backup.md lets the cursor of a backup expire. */
export class JournalLosses {
  readonly #world: World;
  readonly #cluster: SimulatedCluster;
  readonly #owners = new Map<NodeId, Owner>();
  readonly #disks = new Map<NodeId, object>();
  /** When each node last lacked its data, or has left the ring. */
  readonly #lostMs = new Map<NodeId, number>();
  /** The fewest owners that each region has had. */
  readonly #fewest = new Map<string, number>();
  #ring = { epoch: 0, changedMs: -1 };
  #register = { generation: 0, forcedMs: -1 };

  constructor(world: World, cluster: SimulatedCluster) {
    this.#world = world;
    this.#cluster = cluster;
  }

  /** To be called more often than a ring change can complete. */
  look(): void {
    const { nodes, mending, gone, ring } = this.#cluster;
    const nowMs = this.#world.time.monotonicMs();
    if (ring.record.epoch !== this.#ring.epoch)
      this.#ring = { epoch: ring.record.epoch, changedMs: nowMs };
    for (const node of [...nodes, ...gone]) {
      const [disk] = node.disk.revision;
      if (mending.has(node) || disk !== (this.#disks.get(node.id) ?? disk))
        this.#lostMs.set(node.id, nowMs);
      this.#disks.set(node.id, disk);
      const { generation = this.#register.generation } = node.storageNode?.register ?? {};
      if (generation !== this.#register.generation)
        this.#register = { generation, forcedMs: nowMs };
    }
    for (const id of oldAndNewOwners(ring.record)) {
      const { firstMs = nowMs } = this.#owners.get(id) ?? {};
      this.#owners.set(id, { region: ring.regionOf(id)!, firstMs, lastMs: nowMs });
    }
    for (const region of ring.regions) {
      const count = ring.inRegion(region).record.owners.length;
      this.#fewest.set(region, Math.min(count, this.#fewest.get(region) ?? count));
    }
    for (const [id, { lastMs }] of this.#owners)
      if (lastMs < nowMs) this.#lostMs.set(id, Math.max(lastMs, this.#lostMs.get(id) ?? 0));
  }

  hasCause({ sinceMs, late, lapsed, needed }: Exposure, buckets: readonly Bucket[]): boolean {
    this.look();
    if (this.#register.forcedMs >= sinceMs) return true;
    const owners = [...this.#owners].filter(([, { lastMs }]) => lastMs >= sinceMs);
    const ownersIn = (home = "all"): NodeId[] =>
      owners.filter(([, { region }]) => [region, "all", ""].includes(home)).map(([id]) => id);
    const isLost = (id: NodeId) => (this.#lostMs.get(id) ?? -1) >= sinceMs || lapsed.includes(id);
    if (needed.some(isLost)) return true;
    const blindIn = (home?: string): number =>
      ownersIn(home).filter((id) => isLost(id) || late.includes(id)).length;
    const regions = owners.flatMap(([, { region, firstMs }]) => (firstMs <= sinceMs ? region : []));
    return buckets.some(({ mode, n, home }) => {
      const hasLoss = ownersIn(home).some(isLost);
      if (mode !== BucketMode.LINEARIZABLE)
        return hasLoss && regions.every((r) => blindIn(r) >= Math.min(n, this.#fewest.get(r)!));
      const isPartlyLate = n > 1 && ownersIn(home).some((id) => !late.includes(id));
      const hasMoved = isPartlyLate && this.#ring.changedMs >= sinceMs;
      return (hasLoss || hasMoved) && 2 * blindIn(home) > n;
    });
  }
}
