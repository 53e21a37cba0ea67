import { createHash } from "node:crypto";
import { open, readFile, rm, stat, writeFile } from "node:fs/promises";
import { resolve } from "node:path";
import { renameDurably } from "../shared/output/durable-files.ts";

/** The progress of an import. Everything before `offset` was written or reported as malformed. */
export interface Progress {
  /** Which of several files `offset` and `lines` are in, from 0. The counts include the files before it. */
  readonly file?: number;
  readonly offset: number;
  /** Number of lines before `offset`. */
  readonly lines: number;
  /** Number of records that are in the store. */
  readonly records: number;
  readonly malformed: number;
  /** Number of `records` that were in the store before. */
  readonly unchanged?: number;
  /** Number of `records` that have replaced an earlier record of the same import. */
  readonly replacing?: number;
  /** Records whose key has another value that stays, or that have gone since an earlier import wrote them. */
  readonly skipped?: number;
  /** Records that had expired before they were written. */
  readonly expired?: number;
  /** Records that have deleted their key. */
  readonly deleted?: number;
  /** Records of DynamoDB for whose key something newer was imported. */
  readonly outdated?: number;
}

/** What an import does. It may continue an earlier one only if all of this is the same. */
export interface ImportJob {
  readonly clusterId: string;
  readonly bucket: string;
  /** Rises with each drop of the bucket. Undefined without a bucket, and in checkpoints of earlier releases. */
  readonly generation: number | undefined;
  /** What becomes the key and the value of a record. Undefined if the lines come from an export. */
  readonly key: string | undefined;
  /** Options that change what is written. Undefined in checkpoints of earlier releases, which fit any options. */
  readonly settings?: string;
}

interface Stored extends ImportJob, Omit<Progress, "file"> {
  readonly format: 1;
  /** For several files: `Progress.file`, and a hash of the names, sizes and times of the files before that one. */
  readonly several?: { readonly file: number; readonly before: string } | undefined;
  /** What the whole file was like. Undefined in checkpoints of earlier releases. */
  readonly file?: FileState;
  /** A hash of the bytes before `offset`: their number, and the first and the last 64 KiB. */
  readonly digest: string;
}

interface FileState {
  readonly modifiedMs: number;
  readonly size: number;
  /** A hash of its beginning and its end. */
  readonly digest: string;
}

export const BEGINNING: Progress = { offset: 0, lines: 0, records: 0, malformed: 0 };

const PROBE_BYTES = 64 * 1024;

/** Whether a file is a checkpoint, or is about to become one. */
export function isCheckpoint(name: string): boolean {
  return /\.coterie-import(\.new)?$/.test(name);
}

/**
 * A file beside the first imported one, with which an import that was stopped can continue. If it is lost, only time is
 * lost, because records with the same operation ids are the same writes.
 */
export class Checkpoint {
  readonly path: string;
  readonly #files: readonly string[];
  /** What each file was like when the import first passed it. */
  readonly #states: string[] = [];
  readonly #job: ImportJob;

  constructor(files: readonly string[], job: ImportJob) {
    this.path = `${files[0]}.coterie-import`;
    this.#files = files;
    this.#job = job;
  }

  /** Where to continue. This is the beginning, unless the same import of the same file was stopped. */
  async load(): Promise<Progress> {
    let stored: Stored;
    try {
      stored = JSON.parse(await readFile(this.path, "utf8")) as Stored;
    } catch {
      return BEGINNING;
    }
    const { clusterId, bucket, generation, key, settings } = this.#job;
    const { several, file: state, ...progress } = stored;
    const file = this.#files[several?.file ?? 0];
    const hasFaults = stored.malformed > 0 || (stored.skipped ?? 0) > 0;
    const isSame =
      stored.format === 1 &&
      stored.clusterId === clusterId &&
      stored.bucket === bucket &&
      (stored.generation ?? 0) === generation &&
      stored.key === key &&
      (stored.settings ?? settings) === settings &&
      file !== undefined &&
      (several === undefined || several.before === (await this.#hashBefore(several.file))) &&
      stored.digest === (await digestOf(file, stored.offset)) &&
      !(state !== undefined && (await wasEdited(file, state, hasFaults)));
    return isSame ? { ...progress, ...(several && { file: several.file }) } : BEGINNING;
  }

  async save({ file: index = 0, ...progress }: Progress): Promise<void> {
    const name = this.#files[index]!;
    const digest = await digestOf(name, progress.offset);
    const { mtimeMs: modifiedMs, size } = await stat(name);
    const file = { modifiedMs, size, digest: await digestOf(name, size) };
    const several = index > 0 ? { file: index, before: await this.#hashBefore(index) } : undefined;
    const stored: Stored = { format: 1, ...this.#job, ...progress, digest, file, several };
    const written = `${this.path}.new`;
    await writeFile(written, JSON.stringify(stored), { flush: true });
    renameDurably(written, this.path);
  }

  async remove(): Promise<void> {
    await rm(this.path, { force: true });
  }

  async #hashBefore(index: number): Promise<string> {
    for (const name of this.#files.slice(this.#states.length, index)) {
      const { mtimeMs, size } = await stat(name);
      this.#states.push(JSON.stringify([resolve(name), size, mtimeMs]));
    }
    const parts = [...this.#states.slice(0, index), resolve(this.#files[index]!)];
    return createHash("sha256").update(parts.join()).digest("hex");
  }
}

/**
 * Whether somebody may have changed a record at a place that the digest does not cover. Such a change keeps the size of
 * the file, unless something else was repaired too. New lines at the end are no repair.
 */
async function wasEdited(name: string, before: FileState, hasFaults: boolean): Promise<boolean> {
  const { mtimeMs, size } = await stat(name);
  if (mtimeMs === before.modifiedMs) return false;
  if (!hasFaults) return size === before.size;
  return size <= before.size || (await digestOf(name, before.size)) !== before.digest;
}

/** If the file is unzipped or decoded, `offset` may be after its end. */
async function digestOf(name: string, offset: number): Promise<string> {
  const file = await open(name);
  try {
    const end = Math.min(offset, (await file.stat()).size);
    const length = Math.min(end, PROBE_BYTES);
    const hash = createHash("sha256").update(`${end}\n`);
    for (const position of [0, end - length]) {
      const { buffer, bytesRead } = await file.read(Buffer.alloc(length), 0, length, position);
      hash.update(buffer.subarray(0, bytesRead));
    }
    return hash.digest("hex");
  } finally {
    await file.close();
  }
}
