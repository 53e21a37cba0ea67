import type { SavedKey } from "../files/sorted-keys.ts";
import { BackupError, type Damage, type Flaw } from "../model/backup-error.ts";
import type { Definitions, Manifest } from "../model/manifest.ts";
import type { Mark, Moment } from "../model/mark.ts";
import type { Directory } from "../ports/directory.ts";
import type { MarkNeeds, Timeline } from "./timeline.ts";
/** Reads the backup of a whole cluster. That changes nothing in the directory, and works while a follower writes. */
export interface Backup {
  readonly directory: Directory;
  readonly manifest: Manifest;
  /** A plain backup has one mark. */
  readonly timeline: Timeline;
  readonly flaws: readonly Flaw[];
  /** The mark to read for a moment. Without a moment, the newest one. */
  choose(moment: Moment | undefined, needs: MarkNeeds): Mark;
  stateAt(mark: Mark): SavedState;
  /** The keys that exist at a mark, in the order of their row keys. A batch may be empty. */
  keysAt(mark: Mark): AsyncIterable<readonly SavedKey[]>;
  /** The newest mark at which this bucket exists. */
  lastMarkWith(bucket: string): Mark | undefined;
  /** The highest epoch of the ring that the backup has seen, at any mark. */
  highestEpoch(): Promise<number>;
}

/** Describes the cluster at one mark. */
export interface SavedState extends Definitions {
  /** Differs for each state of each backup. */
  readonly id: string;
  /** The size of the files that are read for it. */
  readonly bytes: number;
  /** The files of which `salvage` loses rows. Only a plain backup knows how many. */
  readonly lost: readonly LostFile[];
}

export interface LostFile {
  readonly name: string;
  readonly damage: Damage;
  readonly rows?: number;
}

export interface OpenOptions {
  /** Counts the files whose checksums are compared. */
  readonly progress?: { begin(files: number): void; step(): void } | undefined;
  /** Takes a plain backup that still waits for nodes. */
  readonly acceptLoss?: boolean | undefined;
  /** Leaves out the damaged files of a plain backup, or the damaged pages of a base. */
  readonly salvage?: boolean | undefined;
}

/** Throws `BackupError` unless the backup has these buckets at this mark. */
export function checkHasBuckets(backup: Backup, mark: Mark, buckets: readonly string[] = []): void {
  const saved = backup.stateAt(mark).buckets.map(({ name }) => name);
  const bucket = buckets.find((name) => !saved.includes(name));
  if (bucket === undefined) return;
  throw new BackupError({
    type: "bucketNotSaved",
    bucket,
    saved,
    lastMark: backup.lastMarkWith(bucket),
  });
}
