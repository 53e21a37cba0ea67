import { toHex } from "@coterie/core";
import type { User } from "@coterie/wire";
import {
  type ReadBackupChangesResponse,
  ReadBackupChangesRequest_Step as Step,
} from "@coterie/wire/internal";
import { CliError } from "../cli-error.ts";
import { clusterAddresses } from "../cluster/cluster-address.ts";
import { ClusterAdmin } from "../cluster/cluster-admin.ts";
import type { ClusterOptions } from "../cluster/cluster-options.ts";
import type { BackupFacts } from "./backup-directory.ts";
import { NodePool, onNewNodes } from "./node-pool.ts";
import { type SavedCluster, type SaveOptions, saveCluster } from "./save-cluster.ts";

/** How long nodes keep their journals for a follower that is away. After that, it has to compare all rows. */
const LEASE_MS = 24 * 3_600_000;
/** How long a call may fail before the follower says what it waits for. */
const PATIENCE_MS = 5_000;

/** What a following backup asks of its cluster. Each call throws `CliError`, and may be repeated. */
export interface FollowedCluster {
  /** Also learns the present addresses of the nodes. */
  identify(): Promise<Pick<BackupFacts, "clusterId" | "partitions">>;
  /** An empty cursor begins the journals. See `ReadBackupChangesRequest`. */
  changes(
    follower: string,
    cursor: Uint8Array,
    stored: boolean,
  ): Promise<ReadBackupChangesResponse>;
  renew(follower: string): Promise<unknown>;
  end(follower: string): Promise<unknown>;
  users(): Promise<{ users: readonly User[]; revoked: readonly string[] }>;
  /** Saves all rows as a plain backup does, or continues that. */
  save(
    directory: string,
    cursor: Uint8Array,
    onProgress: SaveOptions["onProgress"],
  ): Promise<SavedCluster>;
  close(): void;
}

export function connectFollower(access: ClusterOptions): FollowedCluster {
  const patienceMs = Math.min(PATIENCE_MS, access.timeoutMs);
  const admin = new ClusterAdmin({ ...access, timeoutMs: patienceMs });
  const pool = new NodePool(admin, clusterAddresses(access.cluster), patienceMs);
  const call = (
    follower: string,
    request: { step?: Step; cursor?: Uint8Array; stored?: boolean },
  ) =>
    onNewNodes(
      () => pool.ask("readBackupChanges", { follower, leaseMs: LEASE_MS, ...request }),
      "serve a backup that follows",
    );
  return {
    async identify() {
      const { clusterId, partitions, nodes } = await onNewNodes(() =>
        pool.ask("planClusterBackup", {}),
      );
      pool.add(clusterId, nodes);
      return { clusterId: toHex(clusterId), partitions };
    },
    changes: (follower, cursor, stored) => call(follower, { cursor, stored }),
    renew: (follower) => call(follower, { step: Step.RENEW }),
    end: (follower) => call(follower, { step: Step.END }),
    async users() {
      const { users, revokedCertificates, removedNodes } = await pool.ask("listUsers", {});
      return {
        users,
        revoked: [...revokedCertificates, ...removedNodes.map((id) => `node/${id}`)],
      };
    },
    save: (directory, cursor, onProgress) =>
      saveCluster({
        access,
        directory,
        patienceMs,
        acceptLoss: false,
        once: true,
        baseOf: cursor,
        onContinue: () => {},
        onProgress,
      }),
    close: () => pool.close(),
  };
}

/** Throws `CliError` if an address has led to another cluster than that of the backup. */
export function checkCluster(
  directory: string,
  own: BackupFacts,
  met: Pick<BackupFacts, "clusterId">,
): void {
  if (met.clusterId === own.clusterId) return;
  throw new CliError(
    "usage",
    `${directory} has a backup of another cluster: check --cluster, or name a new directory`,
  );
}
