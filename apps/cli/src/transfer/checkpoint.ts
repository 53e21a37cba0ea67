import { createHash } from "node:crypto";
import { open, readFile, rename, rm, stat, writeFile } from "node:fs/promises";

/** The progress of an import. Everything before `offset` was written or reported as malformed. */
export interface Progress {
  readonly offset: number;
  /** Number of lines before `offset`. */
  readonly lines: number;
  /** Number of records that are in the store. */
  readonly records: number;
  readonly malformed: number;
  /** Number of `records` that were in the store before. */
  readonly unchanged?: number;
  /** Records that were deleted or replaced, or that have expired, since an earlier import wrote them. */
  readonly skipped?: number;
  /** Records that had expired before they were written. */
  readonly expired?: number;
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

interface Stored extends ImportJob, Progress {
  readonly format: 1;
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

/**
 * A file beside the imported one, with which an import that was stopped can continue. If it is lost, only time is lost,
 * because records with the same operation ids are the same writes.
 */
export class Checkpoint {
  readonly path: string;
  readonly #file: string;
  readonly #job: ImportJob;

  constructor(file: string, job: ImportJob) {
    this.path = `${file}.coterie-import`;
    this.#file = file;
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
    const isSame =
      stored.format === 1 &&
      stored.clusterId === clusterId &&
      stored.bucket === bucket &&
      (stored.generation ?? 0) === generation &&
      stored.key === key &&
      (stored.settings ?? settings) === settings &&
      stored.digest === (await this.#digest(stored.offset)) &&
      !(stored.malformed > 0 && (await this.#wasRepaired(stored)));
    return isSame ? stored : BEGINNING;
  }

  async save(progress: Progress): Promise<void> {
    const digest = await this.#digest(progress.offset);
    const { mtimeMs: modifiedMs, size } = await stat(this.#file);
    const file = { modifiedMs, size, digest: await this.#digest(size) };
    const stored: Stored = { format: 1, ...this.#job, ...progress, digest, file };
    const written = `${this.path}.new`;
    await writeFile(written, JSON.stringify(stored));
    await rename(written, this.path);
  }

  async remove(): Promise<void> {
    await rm(this.path, { force: true });
  }

  /**
   * Whether somebody may have repaired what was malformed, at a place that the digest does not cover. New lines at the
   * end are no repair.
   */
  async #wasRepaired({ file }: Stored): Promise<boolean> {
    if (file === undefined) return false;
    const { mtimeMs, size } = await stat(this.#file);
    if (mtimeMs === file.modifiedMs) return false;
    return size <= file.size || (await this.#digest(file.size)) !== file.digest;
  }

  /** If the file is unzipped or decoded, `offset` may be after its end. */
  async #digest(offset: number): Promise<string> {
    const file = await open(this.#file);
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
}
