import type { NodeId, Token } from "@coterie/core";
import { type Owner, partitionOf, Ring } from "@coterie/hash-ring";
import type { GetTopologyResponse, Bucket as WireBucket } from "@coterie/wire";
import type { ReadOptions } from "../options/call-options.ts";

/**
 * `bound`: the request relies on earlier quorums of the client's region, so by default it does not fail over. `far`:
 * the node waits for another region, so a late answer or a failure says nothing about that node.
 */
export type Reach = "bound" | "far";

/** Where a request goes. With `{}`, any node will do. */
export interface Route {
  /** Whose load the request is. Requests without a bucket count as one bucket. */
  readonly bucket?: string | undefined;
  /** The place of its key on the ring. The key's primaries are asked first. */
  readonly token?: Token | undefined;
  readonly reach?: Reach | undefined;
}

/** N of buckets whose definition is not known yet. */
const REPLICAS_DEFAULT = 3;

const COLLECT_GRACE_MS_DEFAULT = 3_600_000;

/** Where keys are in one region, under one epoch of the ring. Immutable. */
export class Topology {
  readonly clusterId: Uint8Array;
  readonly epoch: number;
  readonly partitions: number;
  readonly addresses: ReadonlyMap<NodeId, string>;
  readonly buckets: ReadonlyMap<string, WireBucket>;
  /** How long the nodes remember a deleted key at least. */
  readonly collectGraceMs: number;
  /** Empty if the owners have no regions. */
  readonly region: string;
  /** All regions that serve, this one included. */
  readonly regions: readonly Topology[];
  readonly zones: ReadonlyMap<NodeId, string>;
  /** The owners, of any region, to which the answering node could not relay a call. */
  readonly silent: ReadonlySet<NodeId>;
  readonly #owners: readonly Owner[];
  readonly #ownerIds: readonly NodeId[];
  #rings = new Map<number, Ring>();

  constructor(response: GetTopologyResponse, regions: Topology[] = []) {
    this.clusterId = response.clusterId;
    this.epoch = response.epoch;
    this.partitions = response.partitions;
    this.addresses = new Map(response.addresses.map(({ id, address }) => [id, address]));
    this.buckets = new Map(response.buckets.map((bucket) => [bucket.name, bucket]));
    this.collectGraceMs = response.collectGraceMs ?? COLLECT_GRACE_MS_DEFAULT;
    this.#owners = response.owners.map(({ id, weight, zone, seat, cell = "" }) => {
      return { id, weight, zone, seat: seat === "" ? id : seat, cell };
    });
    this.#ownerIds = response.owners.map(({ id }) => id);
    this.region = response.owners[0]?.region ?? "";
    this.zones = new Map(response.owners.map(({ id, zone }) => [id, zone]));
    this.silent = new Set(response.silent);
    this.regions = regions;
    regions.push(this);
    for (const { owners, addresses } of response.otherRegions)
      new Topology({ ...response, owners, addresses, otherRegions: [] }, regions);
  }

  /** Takes over the rings of an earlier answer with the same owners, because they take long to compute. */
  reuse(earlier: Topology): void {
    const layoutOf = (each: Topology): string => JSON.stringify([each.partitions, each.#owners]);
    if (layoutOf(earlier) === layoutOf(this)) this.#rings = earlier.#rings;
  }

  /** The region of a node, by its address as long as its id is not known. */
  regionOf({
    nodeId,
    address,
  }: {
    nodeId?: NodeId | undefined;
    address: string;
  }): string | undefined {
    return this.regions.find(({ addresses }) =>
      nodeId === undefined ? [...addresses.values()].includes(address) : addresses.has(nodeId),
    )?.region;
  }

  /** How a call for a key of the bucket depends on regions. */
  reachOf(bucket: string, { regions, strict, monotonic }: ReadOptions): Reach | undefined {
    if (this.regions.length === 1) return undefined;
    const home = this.buckets.get(bucket)?.home;
    if (home) return home === this.region ? undefined : "far";
    if (regions === "each") return "far";
    return strict || monotonic ? "bound" : undefined;
  }

  /** The owners to which a node can relay a call. */
  get answering(): readonly NodeId[] {
    return this.#ownerIds.filter((id) => !this.silent.has(id));
  }

  /** The number of nodes that store data. */
  get ownerCount(): number {
    return this.#owners.length;
  }

  /** The primaries of a key, in no particular order. */
  primaries(bucket: string, token: Token): readonly NodeId[] {
    // If every owner has every key, a short program saves the tens of milliseconds that the ring takes to compute.
    if (this.#ownerIds.length <= this.#replicasOf(bucket)) return this.#ownerIds;
    return this.#ringOf(bucket).primaries(partitionOf(token, this.partitions));
  }

  /**
   * All owners in the order in which they are to store the key. If no primary answers, the next owner of the list
   * coordinates the request.
   */
  preferenceList(bucket: string, token: Token): readonly NodeId[] {
    return this.#ringOf(bucket).preferenceList(partitionOf(token, this.partitions));
  }

  #replicasOf(bucket: string): number {
    return this.buckets.get(bucket)?.n ?? REPLICAS_DEFAULT;
  }

  #ringOf(bucket: string): Ring {
    const replicas = this.#replicasOf(bucket);
    let ring = this.#rings.get(replicas);
    if (ring === undefined) {
      ring = Ring.build(this.#owners, { partitions: this.partitions, replicas, cells: true });
      this.#rings.set(replicas, ring);
    }
    return ring;
  }
}
