import { sizeDelimitedDecodeStream, sizeDelimitedEncode } from "@bufbuild/protobuf/wire";
import { type BackupPage, BackupPageSchema, type BackupRow, create } from "@coterie/wire";
import type { RowFile } from "../model/manifest.ts";
import { chunksOf, type Directory } from "../ports/directory.ts";
import { type Checksum, randomId, type WritableFile } from "../ports/machine.ts";
import { sealed } from "./sealed-pages.ts";

/** The name of a file ends like this while it is written. */
export const PARTIAL = ".partial";

/** Rows are written in pages of about this size. A page is also what a restore sends at once. */
const PAGE_BYTES = 256 * 1024;

/**
 * Writes a file of rows: messages `BackupPage` (proto/coterie/v1/admin.proto), each after its size as a varint. The
 * file has its name only when it is complete and on disk.
 */
export class RowFileWriter {
  readonly #directory: Directory;
  readonly #partial: string;
  readonly #file: WritableFile;
  readonly #hash: Checksum;
  readonly #pageBytesMax: number;
  #isSealed = false;
  #page: BackupRow[] = [];
  #steps: number[] = [];
  #pageBytes = 0;
  #bytes = 0;
  #rows = 0;

  private constructor(
    directory: Directory,
    partial: string,
    file: WritableFile,
    pageBytes: number,
  ) {
    this.#pageBytesMax = pageBytes;
    this.#directory = directory;
    this.#partial = partial;
    this.#file = file;
    this.#hash = directory.machine.codecs.sha256();
  }

  /** The name of the file begins with `stem` while it is written. */
  static async create(
    directory: Directory,
    stem: string,
    pageBytes = PAGE_BYTES,
  ): Promise<RowFileWriter> {
    // Two commands never write to the same file, even where no lock keeps them apart.
    const partial = `${stem}.${randomId(directory.machine)}${PARTIAL}`;
    return new RowFileWriter(directory, partial, await directory.create(partial), pageBytes);
  }

  /** A file for `readBack`. It has no name, so nothing is left of it however the process ends. */
  static async createScratch(directory: Directory, pageBytes: number): Promise<RowFileWriter> {
    const writer = await RowFileWriter.create(directory, "coterie-merge", pageBytes);
    await directory.remove(writer.#partial);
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
    await this.#file.sync();
    await this.#file.close();
    const sha256 = this.#hash.digest("hex");
    const name = typeof naming === "string" ? naming : naming(sha256);
    await this.#directory.rename(this.#partial, name);
    return { name, bytes: this.#bytes, rows: this.#rows, sha256 };
  }

  /** Ends the writing, and returns the pages. They are read once, this many bytes at a time. */
  async readBack(readBytes: number): Promise<AsyncIterable<BackupPage>> {
    await this.#flush();
    return this.#readOnce(readBytes);
  }

  /** Deletes the file unless it was finished. */
  async close(): Promise<void> {
    await this.#file.close();
    await this.#directory.remove(this.#partial);
  }

  /** Closing the file gives its space back. */
  async *#readOnce(readBytes: number): AsyncGenerator<BackupPage> {
    yield* pagesIn(chunksOf(this.#file, readBytes));
    await this.#file.close();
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
      ? sealed(this.#directory.machine.codecs, page, this.#bytes)
      : sizeDelimitedEncode(BackupPageSchema, page);
    await this.#file.append(bytes);
    this.#hash.update(bytes);
    this.#bytes += bytes.length;
  }
}

/** Reads the pages of a file of rows. Throws when it does not have the format. */
export function readPages(
  directory: Directory,
  name: string,
  pageBytes = PAGE_BYTES,
): AsyncIterable<BackupPage> {
  return pagesIn(directory.chunks(name, pageBytes));
}

export function pagesIn(chunks: AsyncIterable<Uint8Array>): AsyncIterable<BackupPage> {
  return sizeDelimitedDecodeStream(BackupPageSchema, chunks);
}
