import type { ReadRowsRequest, ReadRowsResponse } from "@coterie/wire";
import type { Core } from "../../cluster/core/core.ts";
import type { Answering } from "../../cluster/core/feature.ts";
import type { LinearizableFeature } from "../../linearizable/linearizable-feature.ts";
import type { Failure } from "../../local/wire/failure.ts";
import type { RingChangesFeature } from "../../upkeep/ring-changes/ring-changes-feature.ts";
import type { FeedFeature } from "../feed/feed-feature.ts";
import { BackupChanges } from "./follow/backup-changes.ts";
import { Followers } from "./journals/followers.ts";
import { JournalService } from "./journals/journal-service.ts";
import { ClusterRestore } from "./restore/cluster-restore.ts";
import { readPresentRows } from "./restore/present-rows.ts";
import { ClusterScan } from "./scan/cluster-scan.ts";

/** The calls with which operators save and restore all rows. */
export interface ClusterBackup
  extends Pick<ClusterScan, "plan" | "read" | "record">,
    Pick<ClusterRestore, "restore"> {
  readRows(request: ReadRowsRequest, withinMs: number): Promise<ReadRowsResponse | Failure>;
}

export interface BackupFeature extends Answering<"leasedJournal" | "namedRows"> {
  readonly clusterBackup: ClusterBackup;
  readonly backupChanges: BackupChanges;
  readonly followers: Followers;
}

/**
 * Serves backups. `scan/` reads all rows, and `follow/` the changed ones, which `journals/` names. `cut/` brings
 * linearizable keys to one moment. `restore/` serves a restore and an undo.
 */
export function backupFeature(
  core: Core,
  linearizable: LinearizableFeature,
  { journalMaintenance }: FeedFeature,
  { leftoverRemover }: RingChangesFeature,
): BackupFeature {
  const followers = new Followers(core);
  const service = new JournalService({ ...core, followers, journalMaintenance, leftoverRemover });
  const parts = { ...core, ...linearizable };
  const scan = new ClusterScan({
    ...parts,
    slownessMs: () => (core.isQuiet() ? 0 : core.slownessMs()),
  });
  const restore = new ClusterRestore(parts);
  return {
    followers,
    clusterBackup: {
      plan: (request) => scan.plan(request),
      read: (request) => scan.read(request),
      record: () => scan.record(),
      restore: (...call) => restore.restore(...call),
      readRows: (request, withinMs) => readPresentRows(parts, request, withinMs),
    },
    backupChanges: new BackupChanges(parts),
    load: () => followers.load(),
    answers: {
      leasedJournal: (request) => service.readJournals(request),
      namedRows: (request) => service.readRows(request),
    },
  };
}
