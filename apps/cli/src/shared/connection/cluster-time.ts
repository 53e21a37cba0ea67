import type { ClusterAdmin } from "./cluster-admin.ts";
import { ifAnswered } from "./passing-errors.ts";

/** Returns the time by which values have expired, in milliseconds since the Unix epoch. */
export type ClusterTime = () => Promise<number>;

/**
 * Tells the time for commands that leave out expired values. This machine's clock may be ahead, so the first call asks
 * a node which time the clocks of the cluster have reached. If no node can tell, nothing counts as expired.
 */
export function clusterTime(cluster: Pick<ClusterAdmin, "ask">): ClusterTime {
  let offsetMs: Promise<number> | undefined;
  const ask = async (): Promise<number> => {
    const listed = await ifAnswered(cluster.ask("listBuckets", {}));
    if (listed === undefined) return Number.NEGATIVE_INFINITY;
    // Nodes before release 0.5.0 do not tell their time.
    return (listed.passedMs ?? Date.now()) - performance.now();
  };
  return async () => {
    offsetMs ??= ask();
    return (await offsetMs) + performance.now();
  };
}
