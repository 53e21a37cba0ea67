import { RowFileWriter, readPages } from "../files/row-file.ts";
import { wholePages } from "../files/sealed-pages.ts";
import { keysIn, type SavedKey, type SortedKeys, writeKeys } from "../files/sorted-keys.ts";
import type { Mark } from "../model/mark.ts";
import type { Directory } from "../ports/directory.ts";
import { diskError } from "../ports/machine.ts";
import type { CatalogEntry } from "./compact-step.ts";

// The log of a continuous backup is a sequence of steps, numbered from 1. A step has the new states of some keys, and
// most steps end with a mark. The log is stored in two kinds of files:
//
//   log-FIRST-LAST-SHA256    all states of these steps
//   base-LAST-SHA256         the last state of each key that exists at this step
//
// A file gets its name when it is whole and on disk, and never changes. It describes itself, and its name has its
// checksum. So no list of files exists that a copy of the directory could catch at another moment than the files.

/** What a file says of itself, besides its marks. */
export interface LogHeader {
  /** 0 for a base. */
  readonly first: number;
  readonly last: number;
  /**
   * Each start of the follower is a run with a random id. These are the runs of the file's steps and of the step before
   * them. If a directory was put back to an earlier state, two steps may have one number, but not one run.
   */
  readonly runs: readonly (readonly [fromStep: number, id: string])[];
  /** One for each step that has changed it. A base always has a whole one. */
  readonly catalogs: readonly CatalogEntry[];
  /** The steps in which the follower has caught up by comparing. */
  readonly gaps: readonly number[];
  /** The size of the largest state. A reader holds at least this much of the file in memory. */
  readonly largestBytes: number;
}

/** Where the follower continues after the last step of a file, in Base64. A consolidated base has neither field. */
export interface StoredCursor {
  readonly cursor?: string | undefined;
  /** In the compact form: the cursor without the `cursorBuckets` of the catalog. */
  readonly cursorRest?: string | undefined;
}

/** What a process keeps in memory of each file. */
export interface LogFile extends LogHeader {
  readonly name: string;
  readonly bytes: number;
  /** When the file was finished, in wall time. */
  readonly writtenMs: number;
  /** Undefined if the file has no mark. The others are not kept in memory: see `readMarks`. */
  readonly firstMark: Mark | undefined;
  readonly lastMark: Mark | undefined;
  /** A base of which only the whole pages are read. */
  readonly isDamaged?: true;
}

/** The pages are small, because a reader holds one of each file, and its rows take ten times their size as objects. */
export const LOG_PAGE_BYTES = 8 * 1024;
/** How much of a file is read at once. */
export const LOG_READ_BYTES = 32 * 1024;

const NAME = /^(?:base|log-\d{10})-\d{10}-[0-9a-f]{64}$/;

export function isLogFileName(name: string): boolean {
  return NAME.test(name);
}

export function checksumInName(name: string): string {
  return name.slice(-64);
}

/** The last step of a file, also if it is damaged. */
export function lastStepInName(name: string): number {
  return Number(name.split("-").at(-2));
}

export function isBase({ first }: LogHeader): boolean {
  return first === 0;
}

export function runAt({ runs }: LogHeader, step: number): string | undefined {
  return runs.findLast(([fromStep]) => fromStep <= step)?.[1];
}

export interface LogContent {
  readonly header: LogHeader;
  readonly position?: StoredCursor;
  readonly marks: readonly Mark[];
  readonly keys: SortedKeys;
}

export async function writeLogFile(
  directory: Directory,
  { header, position, marks, keys }: LogContent,
): Promise<LogFile> {
  const [first, last] = [header.first, header.last].map((step) => String(step).padStart(10, "0"));
  const stem = isBase(header) ? `base-${last}` : `log-${first}-${last}`;
  const writer = await RowFileWriter.create(directory, stem, LOG_PAGE_BYTES);
  try {
    await writer.writeHeader(JSON.stringify({ ...header, ...position, marks }), isBase(header));
    await writeKeys(writer, keys, isBase(header) ? header.last : undefined);
    const { name, bytes } = await writer.finish((sha256) => `${stem}-${sha256}`);
    return {
      ...header,
      name,
      bytes,
      writtenMs: directory.machine.clock.nowMs(),
      firstMark: marks[0],
      lastMark: marks.at(-1),
    };
  } finally {
    await writer.close();
  }
}

/** Reads only the beginning of the file. Throws if that is damaged. */
export async function readLogFile(directory: Directory, name: string): Promise<LogFile> {
  const { marks, cursor: _, cursorRest: __, ...header } = await readHeader(directory, name);
  if (header.last !== lastStepInName(name)) throw new Error("its name does not fit its content");
  const facts = await directory.stat(name);
  if (facts === undefined) throw diskError("ENOENT", "stat", directory.pathOf(name));
  const { bytes, writtenMs } = facts;
  return { ...header, name, bytes, writtenMs, firstMark: marks[0], lastMark: marks.at(-1) };
}

/** A damaged base, if its first page is whole. */
export async function readDamagedBase(
  directory: Directory,
  name: string,
): Promise<LogFile | undefined> {
  if (!name.startsWith("base-")) return undefined;
  for await (const { header } of wholePages(directory, name))
    return header === undefined
      ? undefined
      : { ...(await readLogFile(directory, name)), isDamaged: true };
  return undefined;
}

export async function readMarks(directory: Directory, { name }: LogFile): Promise<readonly Mark[]> {
  return (await readHeader(directory, name)).marks;
}

export async function readCursor(directory: Directory, { name }: LogFile): Promise<StoredCursor> {
  const { cursor, cursorRest } = await readHeader(directory, name);
  return { cursor, cursorRest };
}

/** Opens the file when the first batch is asked for. */
export async function* readKeys(
  directory: Directory,
  { name, isDamaged }: LogFile,
): AsyncGenerator<SavedKey[]> {
  yield* keysIn(
    isDamaged ? wholePages(directory, name) : readPages(directory, name, LOG_READ_BYTES),
  );
}

async function readHeader(
  directory: Directory,
  name: string,
): Promise<LogHeader & StoredCursor & Pick<LogContent, "marks">> {
  for await (const { header = "" } of readPages(directory, name, LOG_READ_BYTES))
    return JSON.parse(header);
  throw new Error("it is empty");
}
