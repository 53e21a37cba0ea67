import type { WriteCommand } from "./shard-commands.ts";

/**
 * Normally every commit waits for the disk, and this table does not matter. With `--durability normal`, commits do not
 * wait. The writes with `true` are synced even then, because other nodes rely on them, or because this node must not
 * forget that it lacks data.
 */
export const MUST_BE_SYNCED: Readonly<Record<WriteCommand["type"], boolean>> = {
  mint: false,
  merge: false,
  keepHint: false,
  dropHint: false,
  maintainJournals: false,
  dropRow: false,
  installRing: true,
  putMeta: true,
  setRecoveryEpoch: true,
  setRecovering: true,
  dropDamaged: false,
  sweepPartition: true,
  closeRound: true,
  collectRows: true,
  adoptEra: true,
  linearizable: true,
  clearLinearizableKeys: true,
  noteDroppedKeys: true,
};
