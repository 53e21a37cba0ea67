import { readFile, rename, rm, writeFile } from "node:fs/promises";
import { CliError } from "../cli-error.ts";
import type { BackupFacts } from "./backup-directory.ts";
import type { BackupHistory } from "./backup-history.ts";
import { flagFor } from "./choose-mark.ts";
import type { DeletedKeys } from "./deleted-keys.ts";
import type { Mark } from "./log-file.ts";
import { timeOfMark } from "./log-file.ts";

/** What a restore has done. */
export interface Done {
  /** The cluster has all keys up to this row key, in hexadecimal. Undefined: none. */
  readonly upTo?: string | undefined;
  readonly rows?: number;
  /** Of the buckets that got the rows. */
  readonly generations?: BackupFacts["generations"];
  readonly deleted?: DeletedKeys | undefined;
}

/** What a restore is asked for. */
export interface RestoreJob {
  readonly directory: string;
  readonly facts: Pick<BackupFacts, "id" | "files" | "follows">;
  readonly buckets?: readonly string[] | undefined;
  readonly undelete?: boolean | undefined;
  /** Of a following backup: its mark, and the time as the user has named it. */
  readonly moment?: { readonly mark: Mark; readonly typed?: string | undefined } | undefined;
}

interface Stored extends Done, Pick<RestoreJob, "moment"> {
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
  readonly #path: string;
  readonly #job: Stored;
  #hasWarned = false;

  constructor(
    { directory, facts, buckets, undelete = false, moment }: RestoreJob,
    clusterId: string,
  ) {
    this.#path = pathOf(directory);
    const isAll = buckets === undefined && !undelete;
    const choice = isAll ? undefined : JSON.stringify([buckets ?? null, undelete]);
    const fileCount = facts.follows ? undefined : facts.files.length;
    this.#job = { clusterId, backup: facts.id, choice, fileCount, moment };
  }

  /** Undefined if no restore of this state into this cluster was stopped. */
  async load(): Promise<Done | undefined> {
    const stored = await read(this.#path);
    const { clusterId, backup, choice, fileCount } = this.#job;
    if (stored?.clusterId !== clusterId || stored.backup !== backup || stored.choice !== choice)
      return undefined;
    return stored.fileCount === fileCount ? stored : {};
  }

  async save(done: Done, onNote: (sentence: string) => void): Promise<void> {
    try {
      // A command that is killed must not leave an empty file.
      await writeFile(`${this.#path}.new`, JSON.stringify({ ...this.#job, ...done }));
      await rename(`${this.#path}.new`, this.#path);
    } catch (error) {
      if (this.#hasWarned) return;
      this.#hasWarned = true;
      const { moment } = this.#job;
      const flags = moment ? `--merge ${flagFor(AT, moment.mark)}` : "--merge";
      const why = (error as Error).message;
      onNote(
        `progress cannot be stored (${why}): after an interruption, run this again with ${flags}`,
      );
    }
  }

  async remove(): Promise<void> {
    for (const path of [this.#path, `${this.#path}.new`])
      await rm(path, { force: true }).catch(() => {});
  }
}

const AT = { flag: "--at" };

/**
 * The mark with which an interrupted restore into this cluster has begun. The same words may lead to a newer mark by
 * now, and keys of two marks must not be mixed. So they mean the old one, and words for another mark are refused.
 */
export async function markToContinue(
  history: Pick<BackupHistory, "facts" | "marks">,
  { directory, buckets }: Pick<RestoreJob, "directory" | "buckets">,
  asked: { readonly typed: string | undefined; readonly mark: () => Mark },
  clusterId: () => Promise<string>,
): Promise<Mark | undefined> {
  const path = pathOf(directory);
  const stored = await read(path);
  if (stored?.moment === undefined || !stored.backup.startsWith(history.facts.id)) return undefined;
  const [begun] = JSON.parse(stored.choice ?? "[null]") as [string[] | null];
  const isApart = begun !== null && buckets?.every((name) => !begun.includes(name));
  if (isApart || stored.clusterId !== (await clusterId())) return undefined;
  const { mark: old, typed } = stored.moment;
  const mark = history.marks.find(({ step }) => step === old.step);
  if (mark !== undefined && (typed === asked.typed || asked.mark() === mark)) return mark;
  const goOn = mark
    ? `Continue it with ${flagFor(AT, mark)}`
    : "The backup no longer has that moment";
  throw new CliError(
    "usage",
    `this cluster has a part of the state of ${timeOfMark(old)}, from a restore that was interrupted. ${goOn}. For another moment, use a new cluster, or drop the restored buckets and delete ${path}`,
  );
}

function pathOf(directory: string): string {
  return `${directory}.coterie-restore`;
}

async function read(path: string): Promise<Stored | undefined> {
  try {
    return JSON.parse(await readFile(path, "utf8"));
  } catch {
    return undefined;
  }
}
