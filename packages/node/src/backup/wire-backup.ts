import type { Core } from "../core/core.ts";
import type { Answering } from "../core/feature.ts";
import type { FeedFeature } from "../feed/wire-feed.ts";
import type { LinearizableFeature } from "../linearizable/wire-linearizable.ts";
import type { RingChangesFeature } from "../ring-changes/wire-ring-changes.ts";
import { BackupChanges } from "./backup-changes.ts";
import { Followers } from "./followers.ts";
import { JournalService } from "./journal-service.ts";

export interface BackupFeature extends Answering<"leasedJournal" | "namedRows"> {
  readonly backupChanges: BackupChanges;
  readonly followers: Followers;
}

/** Serves backups that follow the cluster. */
export function wireBackup(
  core: Core,
  linearizable: LinearizableFeature,
  { journalMaintenance }: FeedFeature,
  { leftoverRemover }: RingChangesFeature,
): BackupFeature {
  const followers = new Followers(core);
  const service = new JournalService({ ...core, followers, journalMaintenance, leftoverRemover });
  return {
    followers,
    backupChanges: new BackupChanges({ ...core, ...linearizable }),
    load: () => followers.load(),
    answers: {
      leasedJournal: (request) => service.readJournals(request),
      namedRows: (request) => service.readRows(request),
    },
  };
}
