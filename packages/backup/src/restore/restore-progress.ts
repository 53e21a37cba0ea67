import { decodeUtf8, encodeUtf8, toHex } from "@coterie/core";
import { BackupError } from "../model/backup-error.ts";
import type { Definitions } from "../model/manifest.ts";
import type { Mark, Moment } from "../model/mark.ts";
import type { OnNote } from "../model/note.ts";
import type { Cluster } from "../ports/cluster.ts";
import type { Directory } from "../ports/directory.ts";
import { isDiskError } from "../ports/machine.ts";
import type { Backup } from "../read/backup.ts";
import type { MarkNeeds } from "../read/timeline.ts";
import type { DeletedKeys } from "./deleted-keys.ts";

/** What a restore has done. */
export interface Done {
  /** The cluster has all keys up to this row key, in hexadecimal. Undefined: none. */
  readonly upTo?: string | undefined;
  readonly rows?: number;
  /** Of the buckets that got the rows. */
  readonly generations?: Definitions["generations"];
  readonly deleted?: DeletedKeys | undefined;
}

/** What a restore is asked for. */
export interface RestoreJob {
  readonly backup: Backup;
  readonly mark: Mark;
  /** The time as the user has named it. */
  readonly typed?: string | undefined;
  /** Only these buckets, and no users. Undefined: everything. */
  readonly buckets?: readonly string[] | undefined;
  readonly undelete?: boolean | undefined;
}

interface Stored extends Done {
  /** Only of a continuous backup. */
  readonly moment?: Pick<RestoreJob, "mark" | "typed">;
  readonly clusterId: string;
  readonly backup: string;
  readonly choice?: string | undefined;
  /** How many files of a plain backup are read. Damaged ones may be left out. */
  readonly fileCount?: number | undefined;
}

/**
 * A file beside the backup that says how far this cluster has got. With it, a restore that was stopped continues, and a
 * cluster that is not empty is known to be its own work.
 */
export class RestoreProgress {
  readonly #directory: Directory;
  readonly #job: Stored;
  #hasWarned = false;

  constructor({ backup, mark, typed, buckets, undelete = false }: RestoreJob, clusterId: string) {
    const { directory, manifest } = backup;
    this.#directory = directory;
    const isAll = buckets === undefined && !undelete;
    const choice = isAll ? undefined : JSON.stringify([buckets ?? null, undelete]);
    const source = manifest.follows
      ? { moment: { mark, typed } }
      : { fileCount: manifest.files.length };
    this.#job = { clusterId, backup: backup.stateAt(mark).id, choice, ...source };
  }

  /** Undefined if no restore of this state into this cluster was stopped. */
  async load(): Promise<Done | undefined> {
    const stored = await read(this.#directory);
    const { clusterId, backup, choice, fileCount } = this.#job;
    if (stored?.clusterId !== clusterId || stored.backup !== backup || stored.choice !== choice)
      return undefined;
    return stored.fileCount === fileCount ? stored : {};
  }

  async save(done: Done, onNote: OnNote): Promise<void> {
    try {
      const bytes = encodeUtf8(JSON.stringify({ ...this.#job, ...done }));
      await this.#directory.parent.replace(nameFor(this.#directory), bytes);
    } catch (error) {
      if (this.#hasWarned) return;
      this.#hasWarned = true;
      onNote({
        type: "progressUnsaved",
        detail: (error as Error).message,
        mark: this.#job.moment?.mark,
      });
    }
  }

  async remove(): Promise<void> {
    const name = nameFor(this.#directory);
    for (const each of [name, `${name}.new`])
      await this.#directory.parent.remove(each).catch(() => {});
  }
}

/**
 * The mark with which an interrupted restore into this cluster has begun. The same words may lead to a newer mark by
 * now, and keys of two marks must not be mixed. So they mean the old one, and words for another mark are refused.
 */
export async function markToContinue(
  backup: Backup,
  cluster: Cluster,
  at: Moment | undefined,
  needs: MarkNeeds,
): Promise<Mark | undefined> {
  const { directory, manifest, timeline } = backup;
  const stored = await read(directory);
  if (stored?.moment === undefined || !stored.backup.startsWith(manifest.id)) return undefined;
  const [begun] = JSON.parse(stored.choice ?? "[null]") as [string[] | null];
  const isApart = begun !== null && needs.buckets?.every((name) => !begun.includes(name));
  if (isApart || stored.clusterId !== toHex((await cluster.ask("getStatus", {})).clusterId))
    return undefined;
  const { mark: old, typed } = stored.moment;
  const kept = timeline.marks.find(({ step }) => step === old.step);
  const mark = kept && timeline.named(kept);
  if (mark !== undefined && (typed === at?.text || backup.choose(at, needs).step === mark.step))
    return mark;
  const progressPath = directory.parent.pathOf(nameFor(directory));
  throw new BackupError({
    type: "otherMomentBegun",
    progressPath,
    begun: mark ?? old,
    isKept: mark !== undefined,
  });
}

function nameFor({ name }: Directory): string {
  return `${name}.coterie-restore`;
}

async function read(directory: Directory): Promise<Stored | undefined> {
  try {
    return JSON.parse(decodeUtf8(await directory.parent.read(nameFor(directory))));
  } catch (error) {
    // To forget an interrupted restore could mix the keys of two marks.
    if (isDiskError(error) && !isDiskError(error, "ENOENT", "EACCES", "EISDIR", "ENAMETOOLONG"))
      throw error;
    return undefined;
  }
}
