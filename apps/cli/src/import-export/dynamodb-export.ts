// An export of a DynamoDB table to S3, after it was copied to this machine:
//
//     AWSDynamoDB/ID/manifest-summary.json   one object: the table, the time and the format
//     AWSDynamoDB/ID/manifest-files.json     one line for each data file
//     AWSDynamoDB/ID/manifest-*.md5          the checksum of each manifest; AWS also documents the ending .checksum
//     AWSDynamoDB/ID/data/*.json.gz          the items of a full export
//     AWSDynamoDB/data/*.json.gz             the changes of all incremental exports
import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";
import { readdir, readFile, stat } from "node:fs/promises";
import { basename, dirname, join, resolve } from "node:path";
import { CliError } from "../cli-error.ts";
import { readRecords } from "./read-records.ts";

const SUMMARY = "manifest-summary.json";
const FILES = "manifest-files.json";
/** DynamoDB writes this file first, and the manifests last. */
const STARTED = "_started";

interface Summary {
  readonly tableArn?: string;
  readonly itemCount?: number;
  readonly outputFormat?: string;
  /** Of a full export. */
  readonly exportTime?: string;
  /** Of an incremental export. */
  readonly exportFromTime?: string;
  readonly exportToTime?: string;
}

/** A line of the manifest of files. */
interface Listed {
  readonly dataFileS3Key?: string;
  readonly itemCount?: number;
  /** Of the zipped file, in base64. */
  readonly md5Checksum?: string;
}

/** What the manifests say about a data file. */
export interface Origin extends Listed {
  readonly directory: string;
  readonly table: string;
  readonly isFull: boolean;
  /** The moment whose state the export has. 0 if the manifest does not name it. */
  readonly endMs: number;
}

interface DataFile {
  readonly name: string;
  readonly bytes: number;
  readonly origin: Origin;
}

/**
 * The data files of the exports among these paths, oldest export first. Undefined if there is no export. Throws
 * `CliError` if a file is missing, or if the exports together are not one state of one table.
 */
export async function filesOfExports(paths: readonly string[]): Promise<DataFile[] | undefined> {
  const marks = paths.filter((path) => [SUMMARY, FILES, STARTED].includes(basename(path)));
  if (marks.length === 0) return undefined;
  const exports = [];
  for (const directory of new Set(marks.map((path) => dirname(path)))) {
    const lacking = [SUMMARY, FILES].find((name) => !marks.includes(join(directory, name)));
    if (lacking !== undefined) throw incomplete(directory, `${lacking} is missing`);
    exports.push({ ...(await summaryOf(directory)), directory });
  }
  const isFull = ({ exportFromTime }: Summary): boolean => exportFromTime === undefined;
  exports.sort((a, b) => a.endMs - b.endMs || Number(isFull(b)) - Number(isFull(a)));
  const files: DataFile[][] = [];
  for (const [i, each] of exports.entries()) {
    const { directory, outputFormat = "DYNAMODB_JSON" } = each;
    if (outputFormat !== "DYNAMODB_JSON") {
      const cure = "export the table again in the format DynamoDB JSON";
      throw new CliError("usage", `${directory} has the format ${outputFormat}: ${cure}`);
    }
    const before = exports[i - 1];
    let fault: string | undefined;
    if (before === undefined) fault = undefined;
    else if (before.tableArn !== each.tableArn) fault = "is of another table than";
    else if (isFull(each)) fault = "is a full export, and newer than";
    else if (Date.parse(each.exportFromTime!) > before.endMs) fault = "leaves a gap in time after";
    if (fault !== undefined) {
      const cure = "name the directories of the exports that you want";
      throw new CliError("usage", `${directory} ${fault} ${before!.directory}: ${cure}`);
    }
    files.push(await dataFilesOf(directory));
  }
  return files.flat();
}

/**
 * Finds the manifests of files that were named without them, and returns their origins by name. `say` hears of exports
 * of which only a part is named. Throws `CliError` if a folder in `wholeFolders` lacks a file.
 */
export async function originsOf(
  names: readonly string[],
  wholeFolders: ReadonlySet<string>,
  say: (sentence: string) => void,
): Promise<Map<string, Origin>> {
  const pathOf = (folder: string, name = ""): string => resolve(folder, basename(name, ".gz"));
  const named = new Set(names.map((name) => pathOf(dirname(name), name)));
  const origins = new Map<string, Origin>();
  for (const folder of new Set([...named].map((path) => dirname(path)))) {
    const isNamed = ({ dataFileS3Key }: Listed): boolean =>
      named.has(pathOf(folder, dataFileS3Key));
    for (const directory of await exportsAround(folder)) {
      if (!(await listedIn(directory)).some(isNamed)) continue;
      const all = await originsIn(directory);
      for (const origin of all) origins.set(pathOf(folder, origin.dataFileS3Key), origin);
      const others = all.filter((origin) => origin.itemCount !== 0 && !isNamed(origin));
      if (others.length === 0) continue;
      if (wholeFolders.has(folder)) throw missing(others[0]!);
      say(
        `this import leaves out ${others.length} of the ${all.length} files of the export in ${directory}`,
      );
    }
  }
  return new Map(
    names.flatMap((name) => {
      const origin = origins.get(pathOf(dirname(name), name));
      return origin === undefined ? [] : [[name, origin]];
    }),
  );
}

/** The directories with manifests that may list the files of this folder. */
async function exportsAround(folder: string): Promise<string[]> {
  if (basename(folder) !== "data") return [];
  const namesIn = (path: string): Promise<string[]> => readdir(path).catch(() => []);
  const parent = dirname(folder);
  const found: string[] = [];
  for (const name of [".", ...(await namesIn(parent))]) {
    const inside = await namesIn(join(parent, name));
    if (inside.includes(SUMMARY) && inside.includes(FILES)) found.push(join(parent, name));
  }
  return found;
}

/** Throws `CliError` if a file is not what its manifest says. Of an unzipped file, only the items can be counted. */
export async function checkDataFile(
  name: string,
  { directory, itemCount, md5Checksum }: Origin,
): Promise<void> {
  const refusal = (what: string): CliError =>
    new CliError(
      "usage",
      `${name} differs from ${join(directory, FILES)} (${what}): copy the file from S3 again. If you have changed it on purpose, import it from a folder without manifests`,
    );
  const checksum = md5Checksum === undefined ? undefined : await checksumIfZipped(name);
  if (checksum !== undefined && checksum !== md5Checksum) throw refusal("it has another checksum");
  if (checksum !== undefined || itemCount === undefined) return;
  let items = 0;
  try {
    const options = { format: undefined, encoding: undefined, keyFields: [] };
    const { lines } = await readRecords(
      () => createReadStream(name),
      { offset: 0, number: 1 },
      options,
    );
    for await (const { text, stopsReading } of lines)
      if (!stopsReading && text?.trim() !== "") items++;
  } catch (error) {
    // The file has no items that can be read.
    if (!(error instanceof CliError)) throw error;
  }
  if (items !== itemCount) throw refusal(`it has ${items} items instead of ${itemCount}`);
}

/** Browsers unzip a download and keep its name, so the content decides. */
async function checksumIfZipped(name: string): Promise<string | undefined> {
  const hash = createHash("md5");
  let isZipped = false;
  for await (const piece of createReadStream(name) as AsyncIterable<Buffer>) {
    isZipped ||= piece[0] === 0x1f && piece[1] === 0x8b;
    if (!isZipped) break;
    hash.update(piece);
  }
  return isZipped ? hash.digest("base64") : undefined;
}

/** Throws `CliError` if a checksum stands beside the manifest, and does not fit. */
async function readManifest(directory: string, name: string): Promise<string> {
  const bytes = await readFile(join(directory, name)).catch((error: Error) => {
    throw new CliError("usage", `cannot read a manifest: ${error.message}`);
  });
  for (const ending of [".md5", ".checksum"]) {
    const beside = basename(name, ".json") + ending;
    const checksum = await readFile(join(directory, beside), "utf8").catch(() => undefined);
    if (
      checksum !== undefined &&
      checksum.trim() !== createHash("md5").update(bytes).digest("base64")
    ) {
      throw new CliError(
        "usage",
        `${join(directory, name)} does not fit its checksum: copy it from S3 again. If you have changed it on purpose, delete ${beside}`,
      );
    }
  }
  return bytes.toString();
}

async function summaryOf(directory: string): Promise<Summary & Pick<Origin, "endMs">> {
  const summary: Summary = parsed(await readManifest(directory, SUMMARY), directory);
  return { ...summary, endMs: Date.parse(summary.exportToTime ?? summary.exportTime ?? "") || 0 };
}

async function listedIn(directory: string): Promise<Listed[]> {
  const lines = (await readManifest(directory, FILES)).split("\n");
  return lines.filter((line) => line.trim() !== "").map((line) => parsed<Listed>(line, directory));
}

async function originsIn(directory: string): Promise<Origin[]> {
  const { tableArn: table = "", exportFromTime, itemCount = 0, endMs } = await summaryOf(directory);
  const listed = await listedIn(directory);
  const items = listed.reduce((sum, file) => sum + (file.itemCount ?? itemCount), 0);
  if (items < itemCount)
    throw incomplete(directory, `${FILES} lists ${items} of ${itemCount} items`);
  return listed.map((file) => ({
    ...file,
    directory,
    table,
    isFull: exportFromTime === undefined,
    endMs,
  }));
}

async function dataFilesOf(directory: string): Promise<DataFile[]> {
  const files: DataFile[] = [];
  for (const origin of await originsIn(directory)) {
    const found = await findDataFile(origin);
    if (found !== undefined) files.push(found);
    else if (origin.itemCount !== 0) throw missing(origin);
  }
  return files;
}

/** Somebody may have unzipped the file. */
async function findDataFile(origin: Origin): Promise<DataFile | undefined> {
  const { directory, dataFileS3Key } = origin;
  const zipped = basename(String(dataFileS3Key));
  for (const parent of [directory, join(directory, "..")]) {
    for (const file of [zipped, basename(zipped, ".gz")]) {
      const name = join(parent, "data", file);
      const bytes = (await stat(name).catch(() => undefined))?.size ?? 0;
      if (bytes > 0) return { name, bytes, origin };
    }
  }
  return undefined;
}

function parsed<T>(text: string, directory: string): T {
  try {
    return { ...JSON.parse(text) };
  } catch {
    throw incomplete(directory, "a manifest is damaged");
  }
}

function missing({ directory, dataFileS3Key }: Origin): CliError {
  return incomplete(directory, `data/${basename(String(dataFileS3Key))} is missing or empty`);
}

function incomplete(directory: string, what: string): CliError {
  return new CliError(
    "usage",
    `the DynamoDB export in ${directory} is incomplete (${what}): when it has ended, copy the whole folder AWSDynamoDB from S3`,
  );
}
