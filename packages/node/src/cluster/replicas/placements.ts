import type { NodeId, RowKey } from "@coterie/core";
import type { RingView } from "@coterie/hash-ring";
import type { Placement } from "@coterie/quorum";
import type { RegionPlacement } from "@coterie/quorum/internal";
import { partitionOfRow } from "@coterie/shard-engine";
import { requestRegion } from "../peers/request-region.ts";

/** Says which nodes the requests of one node need under one ring. Each placement is computed once. */
export class Placements {
  readonly ring: RingView;
  readonly #near: string;
  /** By N and partition. */
  readonly #local: Placement[][] = [];
  readonly #each: Placement[][] = [];

  constructor(ring: RingView, self: NodeId) {
    this.ring = ring;
    this.#near = requestRegion(ring, self);
  }

  of(rowKey: RowKey, n: number, eachRegion: boolean): Placement {
    const partition = partitionOfRow(rowKey, this.ring.record.partitions);
    const byN = eachRegion ? this.#each : this.#local;
    byN[n] ??= [];
    byN[n][partition] ??= this.#place(partition, n, eachRegion);
    return byN[n][partition];
  }

  /** The placement with which a relay serves the region of `node`. */
  forRelay(node: NodeId, rowKey: RowKey, n: number, withFallbacks: boolean): Placement {
    const { epoch, regions } = this.of(rowKey, n, false);
    const name = this.ring.regionOf(node);
    const { writeGroups, fallbacks } = regions!.find((region) => region.name === name)!;
    return { epoch, writeGroups, readGroups: [], fallbacks: withFallbacks ? fallbacks : [] };
  }

  #place(partition: number, n: number, eachRegion: boolean): Placement {
    const { ring } = this;
    const { epoch, next } = ring.record;
    const near = this.#near;
    // A write that only a leaving region has confirmed may come after the scan, and would leave with the region.
    const isLeaving = next.length > 0 && next.every(({ region = "" }) => region !== near);
    const names = [near, ...ring.regions.filter((name) => name !== near)];
    const regions = names.map((name): RegionPlacement => {
      const view = ring.inRegion(name);
      return {
        name,
        primaries: unfrozenCopy(view.allPrimaries(partition, n)),
        writeGroups: view.writeGroups(partition, n).map(unfrozenCopy),
        fallbacks: view.fallbacks(partition, n),
        mustConfirm: name === near || eachRegion || isLeaving,
      };
    });
    const counted = regions.filter(({ mustConfirm }) => mustConfirm);
    const read = eachRegion ? ring : ring.inRegion(near);
    return {
      epoch,
      writeGroups: counted.flatMap(({ writeGroups }) => writeGroups),
      readGroups: read.readGroups(partition, n).map(unfrozenCopy),
      fallbacks: counted.flatMap(({ fallbacks }) => fallbacks),
      regions: near === "" ? undefined : regions,
    };
  }
}

/** Every request filters these lists, and V8 does that ten times slower with a frozen one. */
function unfrozenCopy(nodes: readonly NodeId[]): readonly NodeId[] {
  return [...nodes];
}
