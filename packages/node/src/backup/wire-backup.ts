import type { Core } from "../core/core.ts";
import type { Answering } from "../core/feature.ts";
import type { FeedFeature } from "../feed/wire-feed.ts";
import type { LinearizableFeature } from "../linearizable/wire-linearizable.ts";
import type { RingChangesFeature } from "../ring-changes/wire-ring-changes.ts";
import { BackupChanges, type LinearizableChanges } from "./backup-changes.ts";
import { Followers } from "./followers.ts";
import { JournalService } from "./journal-service.ts";

export interface BackupFeature extends Answering<"leasedJournal" | "namedRows"> {
  readonly backupChanges: BackupChanges;
  readonly followers: Followers;
}

/** Serves backups that follow the cluster. */
export function wireBackup(
  core: Core,
  { linearizableBuckets }: LinearizableFeature,
  { journalMaintenance }: FeedFeature,
  { leftoverRemover }: RingChangesFeature,
): BackupFeature {
  const followers = new Followers(core);
  const service = new JournalService({ ...core, followers, journalMaintenance, leftoverRemover });
  const linearizableChanges: LinearizableChanges = {
    read: async ({ cursor = new Uint8Array() }) => {
      const incompleteBuckets = (core.cluster.ring.record.linearizable ?? []).map(
        ({ name }) => name,
      );
      const whole = { firstMs: core.clockCheck.earliestMs, incompleteBuckets };
      return { rows: [], cursor, more: false, gaps: new Map(), whole };
    },
  };
  return {
    followers,
    backupChanges: new BackupChanges({ ...core, linearizableBuckets, linearizableChanges }),
    load: () => followers.load(),
    answers: {
      leasedJournal: (request) => service.readJournals(request),
      namedRows: (request) => service.readRows(request),
    },
  };
}
