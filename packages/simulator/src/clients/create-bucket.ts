import { create } from "@bufbuild/protobuf";
import { assert } from "@coterie/core";
import { isFailure } from "@coterie/node";
import type { Bucket } from "@coterie/quorum";
import { BucketMode, CreateBucketRequestSchema, Error_Code } from "@coterie/wire";
import type { SimulatedCluster } from "../cluster/simulated-cluster.ts";
import type { World } from "../world/world.ts";

const MODES = {
  siblings: BucketMode.SIBLINGS,
  lww: BucketMode.LWW,
  types: BucketMode.TYPES,
};

/** Workloads that have begun already use the ring register too. Between regions, they can outvote a call. */
const TRIES = 5;
const OUTVOTED = [Error_Code.UNAVAILABLE, Error_Code.IN_DOUBT];

/** The home to name when a bucket of this mode is created while the regions may change. */
export function homeFor(
  { cluster }: { cluster: SimulatedCluster },
  mode: BucketMode,
): string | undefined {
  return (mode === BucketMode.LINEARIZABLE && cluster.ring.regions[0]) || undefined;
}

/** Creates the bucket explicitly, for runs that need other settings than a bucket gets by default at its first use. */
export async function createBucket(
  world: World,
  cluster: SimulatedCluster,
  { mode, ...numbers }: Omit<Bucket, "mode"> & { readonly mode: Bucket["mode"] | "linearizable" },
  home = cluster.ring.regionOf(cluster.nodes[0]!.id),
): Promise<void> {
  const { name, n } = numbers;
  // The quorums of a linearizable bucket are always majorities.
  const bucket =
    mode === "linearizable"
      ? { name, n, mode: BucketMode.LINEARIZABLE, ...(home && { home }) }
      : { ...numbers, mode: MODES[mode] };
  const request = create(CreateBucketRequestSchema, { bucket });
  const { operators } = cluster.nodes[0]!.storageNode!;
  for (let tries = 1; ; tries++) {
    const told = await world.until(operators.createBucket(request), 60_000);
    if (!isFailure(told) || world.geography.regions.length === 0) return;
    assert(tries < TRIES && OUTVOTED.includes(told.code), told.message);
    // Distant nodes that have just started need some round trips to connect.
    await world.run(1_000);
  }
}
