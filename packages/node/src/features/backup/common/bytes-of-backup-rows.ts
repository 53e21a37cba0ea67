import type { BackupRow } from "@coterie/wire";

export function bytesOfBackupRows(rows: readonly BackupRow[]): number {
  return rows.reduce((sum, { row, versions }) => sum + row.length + versions.length, 0);
}
