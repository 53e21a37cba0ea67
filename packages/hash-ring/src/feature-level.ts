/**
 * The newest feature level that this version knows.
 *
 * During an upgrade, nodes of two releases form one cluster. So a node must not write what the older release cannot
 * read, although it reads it itself. The ring record has the level that is in force in the whole cluster, and it is
 * raised only when every node knows the new one. Each new format belongs to a level:
 *
 * | level | from release | nodes may write |
 * |--:|---|---|
 * | 1 | 0.1.0 | ring records of format 3, shards of format 2 |
 * | 2 | 0.2.0 | ring records of format 4, which have the level and linearizable buckets, shards of format 3, buckets with data types, versions with a time beside their stamp |
 * | 3 | 0.3.0 | shards of format 4, and the other formats that `docs/upgrade.md` lists |
 * | 4 | 0.4.0 | shards of format 5, in which a tombstone can stand for an expired value |
 * | 5 | 0.5.0 | shards of format 6, in files whose keys are linked; groups, feeds and states of format 2 in linearizable buckets |
 * | 6 | 0.6.0 | shards of format 7, cells in the ring record, and the other formats that `docs/upgrade.md` lists |
 * | 7 | 0.7.0 | shards of format 8, with indexes of the second format |
 *
 * Readers do not ask for the level: they read every format that a release ever wrote.
 */
export const FEATURE_LEVEL = 7;

/** The level from which owners may have cells. */
export const CELLS_LEVEL = 6;

/** The level from which buckets may have indexes. */
export const INDEXES_LEVEL = 6;

/** The level from which indexes have their second format. */
export const SECOND_INDEX_FORMAT_LEVEL = 7;

/** Whether a version may have a time beside its stamp (`Version.writtenAtMs`) under this ring record. */
export function allowsWriteTimes({
  featureLevel = 1,
}: {
  readonly featureLevel?: number;
}): boolean {
  return featureLevel >= 2;
}
