// A row keeps out a version of a backup because its clock has the dot of that version. A fold takes such dots away. So
// a merge reads the rows first, and leaves out what they have replaced ("Folding clocks" in docs/internals/deletes.md).
import { parseRowKey } from "@coterie/shard-engine";
import { encodeVersions, unreplaced } from "@coterie/versions";
import { type BackupRow, BackupRowSchema, type Bucket, BucketMode, create } from "@coterie/wire";
import { partsToSend, type SavedKey, versionsOf } from "../files/sorted-keys.ts";
import { type Cluster, readRows } from "../ports/cluster.ts";

/** The rows to send for these keys. Only keys of `buckets` are read, and only in modes in which dots decide. */
export async function withoutReplaced(
  cluster: Cluster,
  buckets: ReadonlyMap<string, Bucket>,
  keys: readonly SavedKey[],
): Promise<BackupRow[]> {
  const rows: BackupRow[] = [];
  const toRead = new Map<Bucket, SavedKey[]>();
  for (const key of keys) {
    const bucket = buckets.size === 0 ? undefined : buckets.get(parseRowKey(key.rowKey).bucket);
    if (
      bucket === undefined ||
      bucket.mode === BucketMode.LWW ||
      bucket.mode === BucketMode.LINEARIZABLE
    )
      rows.push(...key.parts);
    else if (toRead.has(bucket)) toRead.get(bucket)!.push(key);
    else toRead.set(bucket, [key]);
  }
  for (const [{ generation }, some] of toRead) {
    for await (const read of readRows(cluster, generation, some)) {
      for (const [{ rowKey, parts }, present] of read) {
        const saved = versionsOf(parts);
        const rest = unreplaced(saved, present);
        if (rest.siblings.length === saved.siblings.length) rows.push(...parts);
        else if (rest.siblings.length > 0)
          for (const versions of partsToSend(encodeVersions(rest)))
            rows.push(create(BackupRowSchema, { row: rowKey, versions }));
      }
    }
  }
  return rows;
}
