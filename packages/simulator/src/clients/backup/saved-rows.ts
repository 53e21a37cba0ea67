import type { Backup, Mark } from "@coterie/backup";
import { jsonOf } from "@coterie/data-types";
import { parseRowKey } from "@coterie/shard-engine";
import { decodeVersions } from "@coterie/versions";
import type { BackupRow } from "@coterie/wire";
import type { Contents } from "../../checkers/backup.ts";
import { textOf } from "../client-answer.ts";

/** A row of a backup, and what a client would see of it. */
export interface SavedRow {
  readonly row: BackupRow;
  readonly bucket: string;
  /** As in `Contents`. */
  readonly key: string;
  /** In order, and each once. Expired ones count. */
  readonly values: readonly string[];
  /** When the first of them expires. `Infinity`: never. */
  readonly expiresAtMs: number;
}

/** What a backup has at a mark. The rows of simulated clients are small, so none comes in parts. */
export async function rowsAt(backup: Backup, mark: Mark): Promise<SavedRow[]> {
  const rows: SavedRow[] = [];
  for await (const keys of backup.keysAt(mark))
    rows.push(...keys.flatMap(({ parts }) => parts.flatMap(decodeRow)));
  return rows;
}

export function contentsIn(rows: readonly SavedRow[], bucket: string): Contents {
  const own = rows.filter((row) => row.bucket === bucket && row.values.length > 0);
  return new Map(own.map(({ key, values }) => [key, values]));
}

/** Returns nothing for a key that is absent. */
export function decodeRow(row: BackupRow): SavedRow | [] {
  if (row.versions.length === 0) return [];
  const { bucket, key, keyGroup } = parseRowKey(row.row);
  const set = decodeVersions(row.versions);
  const live = set.siblings
    .flatMap((version) => [version, ...(version.twins ?? [])])
    .filter(({ tombstone }) => !tombstone);
  const values = live.some(({ encoding }) => encoding === "entry")
    ? [jsonOf(set) ?? []].flat()
    : set.siblings.flatMap(({ tombstone, value }) => (tombstone ? [] : textOf(value)));
  return {
    row,
    bucket,
    key: keyGroup ? `${textOf(keyGroup)}/${textOf(key)}` : textOf(key),
    values: [...new Set(values)].sort(),
    expiresAtMs: Math.min(...live.map(({ expiresAtMs = Infinity }) => expiresAtMs)),
  };
}
