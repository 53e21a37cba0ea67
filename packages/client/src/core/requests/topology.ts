import type { NodeId, Token } from "@coterie/core";
import { type Owner, partitionOf, Ring } from "@coterie/hash-ring";
import type { GetTopologyResponse, Bucket as WireBucket } from "@coterie/wire";

/** N of buckets whose definition is not known yet. */
const REPLICAS_DEFAULT = 3;

const COLLECT_GRACE_MS_DEFAULT = 3_600_000;

/** Where keys are under one epoch of the ring. Immutable. */
export class Topology {
  readonly clusterId: Uint8Array;
  readonly epoch: number;
  readonly partitions: number;
  readonly addresses: ReadonlyMap<NodeId, string>;
  readonly buckets: ReadonlyMap<string, WireBucket>;
  /** How long the nodes remember a deleted key at least. */
  readonly collectGraceMs: number;
  readonly #owners: readonly Owner[];
  readonly #ownerIds: readonly NodeId[];
  readonly #rings = new Map<number, Ring>();

  constructor(response: GetTopologyResponse) {
    this.clusterId = response.clusterId;
    this.epoch = response.epoch;
    this.partitions = response.partitions;
    this.addresses = new Map(response.addresses.map(({ id, address }) => [id, address]));
    this.buckets = new Map(response.buckets.map((bucket) => [bucket.name, bucket]));
    this.collectGraceMs = response.collectGraceMs ?? COLLECT_GRACE_MS_DEFAULT;
    this.#owners = response.owners.map(({ id, weight, zone, seat }) => {
      return { id, weight, zone, seat: seat === "" ? id : seat };
    });
    this.#ownerIds = response.owners.map(({ id }) => id);
  }

  /** The number of nodes that store data. */
  get ownerCount(): number {
    return this.#owners.length;
  }

  /** The primaries of a key, in no particular order. */
  primaries(bucket: string, token: Token): readonly NodeId[] {
    // If every owner has every key, a short program saves the tens of milliseconds that the ring takes to compute.
    if (this.#ownerIds.length <= this.#replicasOf(bucket)) return this.#ownerIds;
    return this.primariesOfPartition(bucket, partitionOf(token, this.partitions));
  }

  /**
   * All owners in the order in which they are to store the key. If no primary answers, the next owner of the list
   * coordinates the request.
   */
  preferenceList(bucket: string, token: Token): readonly NodeId[] {
    return this.#ringOf(bucket).preferenceList(partitionOf(token, this.partitions));
  }

  primariesOfPartition(bucket: string, partition: number): readonly NodeId[] {
    return this.#ringOf(bucket).primaries(partition);
  }

  #replicasOf(bucket: string): number {
    return this.buckets.get(bucket)?.n ?? REPLICAS_DEFAULT;
  }

  #ringOf(bucket: string): Ring {
    const replicas = this.#replicasOf(bucket);
    let ring = this.#rings.get(replicas);
    if (ring === undefined) {
      ring = Ring.build(this.#owners, { partitions: this.partitions, replicas });
      this.#rings.set(replicas, ring);
    }
    return ring;
  }
}
