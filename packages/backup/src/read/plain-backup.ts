import { COUNTERS, parseRowKey } from "@coterie/shard-engine";
import { decodeVersions } from "@coterie/versions";
import type { BackupPage } from "@coterie/wire";
import { damaged, damageOf } from "../files/damage.ts";
import { checkManifest } from "../files/manifest-file.ts";
import { readPages } from "../files/row-file.ts";
import { filterKeys, keysIn, latestKeys, mergeKeys, type SavedKey } from "../files/sorted-keys.ts";
import { BackupError, type Flaw } from "../model/backup-error.ts";
import {
  bytesOfFiles,
  linearizableBucketsOf,
  type PlainManifest,
  type RowFile,
  timeOfText,
} from "../model/manifest.ts";
import type { Mark, Moment } from "../model/mark.ts";
import type { Directory } from "../ports/directory.ts";
import type { Backup, LostFile, OpenOptions, SavedState } from "./backup.ts";
import { type MarkNeeds, Timeline } from "./timeline.ts";
/** Reads a backup that has one state: its files of rows, and over them the changes of its cut. */
export class PlainBackup implements Backup {
  readonly directory: Directory;
  /** Without the files that are left out. */
  readonly manifest: PlainManifest;
  readonly timeline: Timeline;
  readonly flaws: readonly Flaw[] = [];
  readonly #lost: readonly LostFile[];

  private constructor(directory: Directory, manifest: PlainManifest, lost: readonly LostFile[]) {
    const { begunAt, endedAt, epoch = 0, incompleteBuckets, unreadNodes } = manifest;
    // A backup that waits for nodes does not tell when it has read its last row.
    const secondMs = endedAt === undefined ? directory.machine.clock.nowMs() : timeOfText(endedAt);
    const firstMs = timeOfText(begunAt);
    const mark = { step: 0, firstMs, secondMs, epoch, incompleteBuckets, unreadNodes };
    this.directory = directory;
    this.manifest = manifest;
    this.timeline = new Timeline([mark], []);
    this.#lost = lost;
  }

  static async open(
    directory: Directory,
    manifest: PlainManifest,
    { progress, acceptLoss, salvage }: OpenOptions = {},
  ): Promise<PlainBackup> {
    if (manifest.endedAt === undefined && !(manifest.awaitsNodes && acceptLoss))
      throw new BackupError({ type: "unfinished", path: directory.path, manifest });
    progress?.begin(1 + manifest.files.length);
    await checkManifest(directory);
    progress?.step();
    const files: RowFile[] = [];
    const lost: LostFile[] = [];
    for (const file of manifest.files) {
      const damage = await damageOf(directory, file.name, file.sha256);
      if (damage === undefined) files.push(file);
      else if (salvage) lost.push({ name: file.name, damage, rows: file.rows });
      else throw damaged(directory, file.name, damage, true);
      progress?.step();
    }
    for (const { name, sha256 } of manifest.changes ?? []) {
      const damage = await damageOf(directory, name, sha256);
      if (damage !== undefined) throw damaged(directory, name, damage);
    }
    return new PlainBackup(directory, { ...manifest, files }, lost);
  }

  /** What its mark lacks was accepted when the backup was made, or opened. */
  choose(moment: Moment | undefined, { role }: MarkNeeds): Mark {
    const mark = this.timeline.newest;
    if (moment === undefined) return mark;
    throw new BackupError({ type: "onlyOneMoment", path: this.directory.path, role, mark });
  }

  stateAt(): SavedState {
    return { ...this.manifest, bytes: bytesOfFiles(this.manifest.files), lost: this.#lost };
  }

  keysAt(): AsyncGenerator<SavedKey[]> {
    const { files, changes = [] } = this.manifest;
    const layers = [files, ...changes.map((file) => [file])];
    const all = mergeKeys(layers.map((layer, at) => keysIn(this.#pagesOf(layer), at)));
    return filterKeys(latestKeys(all), ({ parts }) => parts.length > 0);
  }

  lastMarkWith(bucket: string): Mark | undefined {
    return this.manifest.buckets.some(({ name }) => name === bucket)
      ? this.timeline.newest
      : undefined;
  }

  /** A backup of release 0.2.0 does not name its epoch. But each linearizable value has its version as its counter. */
  async highestEpoch(): Promise<number> {
    const { epoch = 0, hasFences, files } = this.manifest;
    if (hasFences) return epoch;
    const buckets = new Set(linearizableBucketsOf(this.manifest));
    let highest = 0;
    for await (const { rows } of this.#pagesOf(files)) {
      for (const { row: rowKey, versions } of rows) {
        if (!buckets.has(parseRowKey(rowKey).bucket)) continue;
        highest = Math.max(highest, decodeVersions(versions).siblings[0]?.dot.counter ?? 0);
      }
    }
    return Math.max(epoch, Math.floor(highest / COUNTERS));
  }

  async *#pagesOf(files: readonly RowFile[]): AsyncGenerator<BackupPage> {
    for (const { name } of files) yield* readPages(this.directory, name);
  }
}
