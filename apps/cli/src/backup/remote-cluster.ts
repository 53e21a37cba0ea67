import { type AdminMethod, BackupError, type Cluster, type Faults } from "@coterie/backup/internal";
import { CoterieError } from "@coterie/client/core";
import { lacksCall, waitsForOlderNode } from "@coterie/wire/internal";
import { CliError } from "../cli-error.ts";
import { clusterAddresses } from "../cluster/cluster-address.ts";
import { ClusterAdmin } from "../cluster/cluster-admin.ts";
import type { ClusterOptions } from "../cluster/cluster-options.ts";
import { clusterTime } from "../cluster/cluster-time.ts";
import { NodePool, onNewNodes } from "../cluster/node-pool.ts";
import { passes } from "../cluster/passing-errors.ts";

const WHOLE = "save or restore whole clusters";
/** What a node of an earlier release cannot do if it lacks a call. */
const PURPOSES: Partial<Record<AdminMethod, string>> = {
  planClusterBackup: WHOLE,
  restoreRows: WHOLE,
  readBackupChanges: "serve a continuous backup",
  readRows: "undo writes",
  alterBucket: "keep an index",
  setFeed: "keep a feed",
};

/**
 * Connects the port of `@coterie/backup` to the nodes of `--cluster`. A call fails when no node has answered for
 * `timeoutMs`. Before the members are known, a wrong address fails at once, unless `waitsAtFirst`.
 */
export async function withCluster<T>(
  access: ClusterOptions,
  use: (cluster: Cluster) => Promise<T>,
  waitsAtFirst = false,
): Promise<T> {
  const admin = new ClusterAdmin(access);
  const pool = new NodePool(admin, clusterAddresses(access.cluster), access.timeoutMs);
  let asked: Pick<NodePool, "ask"> = waitsAtFirst ? pool : admin;
  try {
    return await use({
      ask: (method, request) => translated(method, () => asked.ask(method, request)),
      write: (method, request) => translated(method, () => pool.write(method, request)),
      tellAll: (method, timeoutMs) => pool.tellAll(method, timeoutMs),
      meet(clusterId, members) {
        pool.add(clusterId, members);
        asked = pool;
      },
      passedMs: clusterTime(pool),
    });
  } finally {
    pool.close();
  }
}

/** The `CliError` of a call becomes the cause of a `BackupError`, from which `wordedError` takes it again. */
async function translated<T>(method: AdminMethod, call: () => Promise<T>): Promise<T> {
  const purpose = PURPOSES[method];
  try {
    return await (purpose === undefined ? call() : onNewNodes(call, purpose));
  } catch (cause) {
    if (!(cause instanceof CliError)) throw cause;
    const kind = kindOf(method, cause);
    throw new BackupError({ type: "cluster", kind, message: cause.message }, { cause });
  }
}

function kindOf(method: AdminMethod, error: CliError): Faults["cluster"]["kind"] {
  const refusal = error.cause instanceof CoterieError ? error.cause.refusal : undefined;
  if (method === "revokeCertificate" && (lacksCall(error) || waitsForOlderNode(refusal)))
    return "tooOld";
  if (error.code === "cursor_expired") return "expired";
  if (error.code === "unavailable") return "unavailable";
  return passes(error) === "never" ? "lasting" : "passing";
}
