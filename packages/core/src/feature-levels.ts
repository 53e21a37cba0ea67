/** The release that brought each feature level, from level 1 on. */
export const RELEASE_OF_LEVEL = [
  "0.1.0",
  "0.2.0",
  "0.3.0",
  "0.4.0",
  "0.5.0",
  "0.6.0",
  "0.7.0",
  "0.8.0",
  "0.9.0",
  "0.10.0",
  "0.11.0",
] as const;

/** No node serves below this level. A cluster whose data is older raises itself to it at its start. */
export const LOWEST_RUNNING_LEVEL = 10;

/**
 * The feature level from which nodes may use each feature. Those up to `LOWEST_RUNNING_LEVEL` are always in force, and
 * stand here only if stored data of a lower level needs them to be read or converted.
 *
 * During an upgrade, nodes of two releases form one cluster. So a node must not write what the older release cannot
 * read, although it reads it itself. The ring record has the level that is in force in the whole cluster, and it is
 * raised only when every node knows the new one. Nodes go on reading every format that a release ever wrote.
 *
 * Each level also raises the format of shards by one. `docs/upgrade.md` lists the numbers of the formats.
 */
export const LEVEL_OF = {
  /** A ring record of format 4, which names its level. A record without a level has level 1. */
  levelInRecord: 2,
  linearizableBuckets: 2,

  regions: 3,
  feeds: 3,
  /** Buckets can be changed and dropped, and have generations. */
  bucketChanges: 3,
  /** The store of a shard may leave its first layout. */
  storeLayouts: 3,

  /** Each key in a database file has a link to the next one. */
  linkedKeys: 5,

  cells: 6,
  indexes: 6,

  /** A value has entries in an index of which several fields lead into lists. */
  severalLists: 10,
} as const;
