import { toHex } from "@coterie/core";
import { ReadBackupChangesRequest_Step as Step } from "@coterie/wire";
import { BackupError } from "../model/backup-error.ts";
import type { ClusterIdentity, ContinuousManifest } from "../model/manifest.ts";
import type { Cluster } from "../ports/cluster.ts";
import type { Directory } from "../ports/directory.ts";

/** Also learns the present addresses of the nodes. */
export async function identify(cluster: Cluster): Promise<ClusterIdentity> {
  const { clusterId, partitions, nodes } = await cluster.ask("planClusterBackup", {
    withoutBuckets: true,
  });
  cluster.meet(clusterId, nodes);
  return { clusterId: toHex(clusterId), partitions };
}

/** Throws `BackupError` if an address has led to another cluster than that of the backup. */
export function checkCluster(
  { path }: Directory,
  own: ClusterIdentity,
  met: ClusterIdentity,
): void {
  if (met.clusterId !== own.clusterId) throw new BackupError({ type: "clusterChanged", path });
}

/** Tells the nodes that a backup has stopped for good. Its lock shows that no follower runs. */
export async function unfollow(
  cluster: Cluster,
  directory: Directory,
  manifest: ContinuousManifest,
): Promise<void> {
  const lock = await directory.lock();
  try {
    checkCluster(directory, manifest, await identify(cluster));
    await endJournals(cluster, manifest.id);
  } finally {
    lock.release();
  }
}

export async function endJournals(cluster: Cluster, follower: string): Promise<void> {
  await cluster.ask("readBackupChanges", { follower, step: Step.END });
}
