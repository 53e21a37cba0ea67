import type { WriteCommand } from "./shard-commands.ts";

interface WriteTraits {
  /**
   * Normally every commit waits for the disk. With `--durability normal` only these do, because other nodes rely on
   * them, or because this node must not forget that it lacks data.
   */
  readonly synced: boolean;
  /** Rows may be recovering, deleted or of another era afterwards, so the cache forgets all. */
  readonly forgetsCache: boolean;
  /** A coordinator counts its confirmation. */
  readonly countsForQuorum: boolean;
}

/** What each write means for the disk, the cache and quorums. */
export const WRITE_TRAITS: Readonly<Record<WriteCommand["type"], WriteTraits>> = {
  mint: { synced: false, forgetsCache: false, countsForQuorum: true },
  merge: { synced: false, forgetsCache: false, countsForQuorum: true },
  page: { synced: false, forgetsCache: false, countsForQuorum: true },
  keepHint: { synced: false, forgetsCache: false, countsForQuorum: true },
  dropHint: { synced: false, forgetsCache: false, countsForQuorum: false },
  dropRow: { synced: false, forgetsCache: false, countsForQuorum: false },
  installRing: { synced: true, forgetsCache: false, countsForQuorum: false },
  putMeta: { synced: true, forgetsCache: false, countsForQuorum: false },
  setRecoveryEpoch: { synced: true, forgetsCache: false, countsForQuorum: false },
  setRecovering: { synced: true, forgetsCache: true, countsForQuorum: false },
  dropDamaged: { synced: false, forgetsCache: true, countsForQuorum: false },
  sweep: { synced: true, forgetsCache: true, countsForQuorum: false },
  close: { synced: true, forgetsCache: true, countsForQuorum: false },
  delete: { synced: true, forgetsCache: true, countsForQuorum: false },
  removeExpiredValues: { synced: false, forgetsCache: true, countsForQuorum: false },
  adoptEra: { synced: true, forgetsCache: true, countsForQuorum: false },
  setIndexes: { synced: false, forgetsCache: false, countsForQuorum: false },
  buildIndexes: { synced: false, forgetsCache: false, countsForQuorum: false },
  removeEntries: { synced: false, forgetsCache: false, countsForQuorum: false },
  settleDeletes: { synced: false, forgetsCache: false, countsForQuorum: false },
  linearizable: { synced: true, forgetsCache: false, countsForQuorum: true },
  clearLinearizableKeys: { synced: true, forgetsCache: false, countsForQuorum: false },
  noteDroppedKeys: { synced: true, forgetsCache: false, countsForQuorum: false },
  leaseJournal: { synced: true, forgetsCache: false, countsForQuorum: false },
  maintainJournals: { synced: false, forgetsCache: false, countsForQuorum: false },
};

/** Whether a full disk refuses the command. The others may use its reserve. */
export function addsData(command: WriteCommand): boolean {
  if (command.type === "page") return command.writes.some(addsData);
  if (command.type === "linearizable") return command.step !== "drop" && command.step !== "forget";
  if (command.type === "buildIndexes") return true;
  return command.type === "mint" || command.type === "merge" || command.type === "keepHint";
}
