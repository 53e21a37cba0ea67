import { type Bucket, BucketMode, type User } from "@coterie/wire";
/** The content of `backup.json`. */
export type Manifest = PlainManifest | ContinuousManifest;

export interface ClusterIdentity {
  /** In hexadecimal. */
  readonly clusterId: string;
  readonly partitions: number;
}

interface BackupIdentity extends ClusterIdentity {
  readonly id: string;
  /** What was acknowledged before this time is in the backup. */
  readonly begunAt: string;
}

/** It only names the backup. All data is in the log, whose files describe themselves. */
export interface ContinuousManifest extends BackupIdentity {
  readonly follows: true;
}

/** It lists the files of a plain backup, and says what they may lack. */
export interface PlainManifest extends BackupIdentity, Definitions {
  readonly follows?: never;
  /** Undefined while the backup is not complete. */
  readonly endedAt?: string;
  /** True if the backup is not complete only because nodes could not be read. It has all rows of the other nodes. */
  readonly awaitsNodes?: true | undefined;
  /** The highest epoch of the ring in which rows were read. Release 0.2.0 does not tell it. */
  readonly epoch?: number;
  /** Not true if release 0.2.0 has read rows. It leaves out fences, and linearizable keys without a majority. */
  readonly hasFences?: boolean;
  /** In the order of the partitions. While the backup is not complete, only the finished ones. */
  readonly files: readonly RowFile[];
  /** Partitions in which acknowledged writes may be missing. With `endedAt`, an operator has accepted that. */
  readonly incompletePartitions: readonly number[];
  /** The buckets of these writes. */
  readonly incompleteBuckets: readonly string[];
  /** As in `Mark`. */
  readonly unreadNodes?: number;
  /** The linearizable buckets of which no cut could be taken. Undefined if none was tried. */
  readonly uncutBuckets?: readonly string[] | undefined;
  /** Sorted files whose rows replace those of `files`, and of earlier ones in this list. */
  readonly changes?: readonly RowFile[] | undefined;
}

/** What `backup.json` has while a plain backup is saved, so that a later command can continue it. */
export interface Checkpoint extends PlainManifest {
  /** The first cursor for its cut, in Base64. */
  readonly cursor?: string | undefined;
  /** The name of the journals for that cursor. Unlike `id`, it stays when a file is replaced. */
  readonly follower?: string;
}

/** All that a backup has of a cluster besides its rows. */
export interface Definitions {
  /** When a backup is read, a bucket has revision 1 if `wasAltered`, and otherwise 0. */
  readonly buckets: readonly Bucket[];
  /** The generations above 0 that buckets had in the cluster. The rows of a backup have none. */
  readonly generations?: readonly (readonly [bucket: string, generation: number])[];
  /** The feeds, without their entries. Releases before 0.4.0 leave them out. */
  readonly feeds?: readonly { readonly bucket: string; readonly keepMs: number }[];
  /** Buckets that have keys in groups. Undefined if there is none. */
  readonly groupedBuckets?: readonly string[];
  /** Buckets that were dropped while the backup ran. It may have a part of their rows. */
  readonly droppedBuckets?: readonly string[];
  /** All users with their permissions. Undefined if an earlier version has made the backup, which left them out. */
  readonly users?: readonly User[];
  /** Revoked certificates, and `node/ID` for each removed node. Release 0.2.0 leaves them out. */
  readonly revoked?: readonly string[];
}

/** What `backup.json` says of a file with rows. */
export interface RowFile {
  readonly name: string;
  readonly bytes: number;
  readonly rows: number;
  readonly sha256: string;
  /** Only if the file may lack acknowledged writes: the nodes that could not be read. */
  readonly unread?: readonly string[];
}

export function linearizableBucketsOf({ buckets }: Definitions): readonly string[] {
  return buckets.filter(({ mode }) => mode === BucketMode.LINEARIZABLE).map(({ name }) => name);
}

/** Whether an operator has changed the bucket or has created it anew, so that programs may declare other settings. */
export function wasAltered({ revision, generation }: Bucket): boolean {
  return revision > 0 || generation > 0;
}

/** Whether nobody had to accept a loss for this backup. */
export function lacksNothing({ incompletePartitions, uncutBuckets = [] }: PlainManifest): boolean {
  return incompletePartitions.length === 0 && uncutBuckets.length === 0;
}

export function unreadNodesOf({ files }: PlainManifest): readonly string[] {
  return [...new Set(files.flatMap(({ unread = [] }) => unread))].sort();
}

export function bytesOfFiles(files: readonly Pick<RowFile, "bytes">[]): number {
  return files.reduce((sum, { bytes }) => sum + bytes, 0);
}

export function rowsOfFiles(files: readonly RowFile[]): number {
  return files.reduce((sum, { rows }) => sum + rows, 0);
}

/** A wall time as a manifest has it. */
export function timeToText(ms: number): string {
  // biome-ignore lint/style/noRestrictedGlobals: it reads no clock
  return new Date(ms).toISOString();
}

export function timeOfText(text: string): number {
  // biome-ignore lint/style/noRestrictedGlobals: it reads no clock
  return Date.parse(text);
}
