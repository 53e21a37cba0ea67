import type { CollectionOptions } from "@coterie/node";
import { SimulatedCluster } from "../../cluster/simulated-cluster.ts";
import { World } from "../../world/world.ts";
import { Harness, QUORUMS } from "../harness.ts";

/** Starts a new cluster in a world of its own, whose network has no faults. */
export async function startWorld(
  name: string,
  seed: number,
  nodes: number,
  { nowMs, collection = {} }: { nowMs?: number; collection?: CollectionOptions } = {},
): Promise<Harness> {
  const world = new World(seed);
  if (nowMs !== undefined) world.time.jumpWallMs(nowMs - world.time.nowMs());
  const cluster = new SimulatedCluster({
    world,
    nodes,
    partitions: 4,
    bucket: { name: "unused", mode: "siblings", ...QUORUMS },
    requestTimeoutMs: 10_000,
    collection,
    hintBytesMax: 1 << 20,
    onEvent: () => {},
    reach: () => {},
  });
  await cluster.startAll();
  return new Harness(name, { world, cluster, random: world.random });
}
