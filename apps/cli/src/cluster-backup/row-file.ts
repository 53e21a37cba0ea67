import { createHash, type Hash, randomUUID } from "node:crypto";
import { createReadStream, fsync } from "node:fs";
import { type FileHandle, open, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { sizeDelimitedDecodeStream, sizeDelimitedEncode } from "@bufbuild/protobuf/wire";
import { type BackupPage, BackupPageSchema, type BackupRow, create } from "@coterie/wire";
import { renameDurably } from "../output/durable-files.ts";
import { sealed } from "./sealed-pages.ts";

/** What `backup.json` says of a file with rows. */
export interface RowFile {
  readonly name: string;
  readonly bytes: number;
  readonly rows: number;
  readonly sha256: string;
  /** Only if the file may lack acknowledged writes: the nodes that could not be read. */
  readonly unread?: readonly string[];
}

/**
 * The permissions of every file of a backup. Whoever reads it reads all data of the cluster, and its directory may be
 * an older one that others can read.
 */
export const BACKUP_FILE_MODE = 0o600;

/** The name of a file ends like this while it is written. */
export const PARTIAL = ".partial";

/** Rows are written in pages of about this size. A page is also what a restore sends at once. */
const PAGE_BYTES = 256 * 1024;

/**
 * Writes a file of rows: messages `BackupPage` (proto/coterie/v1/admin.proto), each after its size as a varint. The
 * file has its name only when it is complete and on disk.
 */
export class RowFileWriter {
  readonly #path: string;
  readonly #partial: string;
  readonly #file: FileHandle;
  readonly #hash: Hash = createHash("sha256");
  readonly #pageBytesMax: number;
  #isSealed = false;
  #page: BackupRow[] = [];
  #steps: number[] = [];
  #pageBytes = 0;
  #bytes = 0;
  #rows = 0;

  private constructor(path: string, partial: string, file: FileHandle, pageBytes: number) {
    this.#pageBytesMax = pageBytes;
    this.#path = path;
    this.#partial = partial;
    this.#file = file;
  }

  static async create(path: string, pageBytes = PAGE_BYTES): Promise<RowFileWriter> {
    // Two commands never write to the same file, even where no lock keeps them apart.
    const partial = `${path}.${randomUUID()}${PARTIAL}`;
    return new RowFileWriter(path, partial, await open(partial, "w+", BACKUP_FILE_MODE), pageBytes);
  }

  /** A file for `readBack`. It has no name, so nothing is left of it however the process ends. */
  static async createScratch(directory: string, pageBytes: number): Promise<RowFileWriter> {
    const writer = await RowFileWriter.create(join(directory, "coterie-merge"), pageBytes);
    await rm(writer.#partial, { force: true });
    return writer;
  }

  /** A file of a log begins with this. `isSealed` holds for all its pages. */
  writeHeader(header: string, isSealed: boolean): Promise<void> {
    this.#isSealed = isSealed;
    return this.#append(create(BackupPageSchema, { header }));
  }

  /** In a log, each row has a step. */
  async write(rows: readonly BackupRow[], steps?: readonly number[]): Promise<void> {
    for (const [at, each] of rows.entries()) {
      const bytes = each.row.length + each.versions.length;
      if (this.#pageBytes + bytes > this.#pageBytesMax) await this.#flush();
      this.#page.push(each);
      if (steps !== undefined) this.#steps.push(steps[at]!);
      this.#pageBytes += bytes;
    }
  }

  /** Gives the file its name, which may depend on its checksum. */
  async finish(naming: string | ((sha256: string) => string)): Promise<RowFile> {
    await this.#flush();
    // Under Yarn's Plug'n'Play, a file handle cannot sync by itself.
    await promisify(fsync)(this.#file.fd);
    await this.#file.close();
    const sha256 = this.#hash.digest("hex");
    const name = typeof naming === "string" ? naming : naming(sha256);
    renameDurably(
      this.#partial,
      typeof naming === "string" ? this.#path : join(dirname(this.#path), name),
    );
    return { name, bytes: this.#bytes, rows: this.#rows, sha256 };
  }

  /** Ends the writing, and returns the pages. They are read once, this many bytes at a time. */
  async readBack(readBytes: number): Promise<AsyncIterable<BackupPage>> {
    await this.#flush();
    return pagesIn(this.#file.createReadStream({ start: 0, highWaterMark: readBytes }));
  }

  /** Deletes the file unless it was finished. */
  async close(): Promise<void> {
    await this.#file.close();
    await rm(this.#partial, { force: true });
  }

  async #flush(): Promise<void> {
    if (this.#page.length === 0) return;
    await this.#append(create(BackupPageSchema, { rows: this.#page, steps: this.#steps }));
    this.#rows += this.#page.length;
    this.#page = [];
    this.#steps = [];
    this.#pageBytes = 0;
  }

  async #append(page: BackupPage): Promise<void> {
    const bytes = this.#isSealed
      ? sealed(page, this.#bytes)
      : sizeDelimitedEncode(BackupPageSchema, page);
    await this.#file.writeFile(bytes);
    this.#hash.update(bytes);
    this.#bytes += bytes.length;
  }
}

/** Reads the pages of a file of rows. Throws when it does not have the format. */
export function readPages(path: string, pageBytes = PAGE_BYTES): AsyncIterable<BackupPage> {
  return pagesIn(createReadStream(path, { highWaterMark: pageBytes }));
}

export function pagesIn(chunks: AsyncIterable<Uint8Array>): AsyncIterable<BackupPage> {
  return sizeDelimitedDecodeStream(BackupPageSchema, chunks);
}
