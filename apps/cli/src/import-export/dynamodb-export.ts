// An export of a DynamoDB table to S3, after it was copied to this machine:
//
//     AWSDynamoDB/ID/manifest-summary.json   one object: the table, the time and the format
//     AWSDynamoDB/ID/manifest-files.json     one line for each data file
//     AWSDynamoDB/ID/manifest-*.md5          the checksum of each manifest; AWS also documents the ending .checksum
//     AWSDynamoDB/ID/data/*.json.gz          the items of a full export
//     AWSDynamoDB/data/*.json.gz             the changes of all incremental exports
import { createHash } from "node:crypto";
import { createReadStream, existsSync, statSync } from "node:fs";
import { readdir, readFile } from "node:fs/promises";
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

/** What the manifests say about an export. */
export interface TableExport {
  readonly directory: string;
  readonly table: string;
  /** 0 for a full export. */
  readonly fromMs: number;
  /** The moment whose state it has. 0 if the manifest does not name it. */
  readonly toMs: number;
  /** False for one without changes that only lies beside those of the import. It may close a gap between them. */
  readonly isNamed: boolean;
  /** The import leaves out some of its files. */
  readonly isPartial: boolean;
}

/** What the manifests say about a data file. */
export interface Origin extends Listed, Pick<TableExport, "directory" | "toMs"> {}

/** The directories of the exports among these paths. Throws `CliError` if one lacks a manifest. */
export function exportsAmong(paths: readonly string[]): string[] {
  const marks = paths.filter((path) => [SUMMARY, FILES, STARTED].includes(basename(path)));
  const directories = [...new Set(marks.map((path) => dirname(path)))];
  for (const directory of directories) {
    const lacking = [SUMMARY, FILES].find((name) => !marks.includes(join(directory, name)));
    if (lacking !== undefined) throw incomplete(directory, `${lacking} is missing`);
  }
  return directories;
}

/** Where a listed file may be. Somebody may have unzipped it. */
function placesOf(directory: string, { dataFileS3Key }: Listed): string[] {
  const zipped = basename(String(dataFileS3Key));
  return [directory, join(directory, "..")].flatMap((parent) =>
    [zipped, basename(zipped, ".gz")].map((file) => join(parent, "data", file)),
  );
}

/** The data files of an export that are there. */
export async function dataFilesOf(directory: string): Promise<{ name: string; bytes: number }[]> {
  const sized = (name: string) => ({ name, bytes: existsSync(name) ? statSync(name).size : 0 });
  return (await listedIn(directory)).flatMap(
    (file) =>
      placesOf(directory, file)
        .map(sized)
        .find(({ bytes }) => bytes > 0) ?? [],
  );
}

/**
 * Finds the exports to which these files belong, oldest first, and the origins of the files by name. `whole` has the
 * directories that the import names, and those of their exports. Throws `CliError` if one of these lacks a file.
 */
export async function exportsOf(
  names: readonly string[],
  whole: ReadonlySet<string>,
  say: (sentence: string) => void,
): Promise<{ exports: TableExport[]; origins: Map<string, Origin> }> {
  const named = new Map(names.map((name) => [resolve(name), name]));
  const origins = new Map<string, Origin>();
  const exports: TableExport[] = [];
  const folders = [...whole].flatMap((each) => [each, join(each, "data")]);
  for (const path of named.keys()) folders.push(dirname(path));
  const around = await Promise.all([...new Set(folders)].map(exportsAround));
  for (const directory of new Set(around.flat())) {
    const namesOf = (file: Listed): string[] =>
      placesOf(directory, file).flatMap((path) => named.get(path) ?? []);
    const listed = await listedIn(directory);
    const isNamed = whole.has(directory) || listed.some((file) => namesOf(file)[0]);
    const others = listed.filter((file) => file.itemCount !== 0 && !namesOf(file)[0]);
    if (!isNamed && others.length > 0) continue;
    const summary = await summaryOf(directory, listed);
    if (isNamed || summary.fromMs > 0)
      exports.push({ ...summary, directory, isNamed, isPartial: others.length > 0 });
    for (const file of listed)
      for (const name of namesOf(file))
        origins.set(name, { ...file, directory, toMs: summary.toMs });
    if (others[0] === undefined) continue;
    const places = placesOf(directory, others[0]);
    if ([directory, ...places.map(dirname)].some((folder) => whole.has(folder)))
      throw incomplete(directory, `data/${basename(places[0]!)} is missing or empty`);
    say(
      `this import leaves out ${others.length} of the ${listed.length} files of the export in ${directory}`,
    );
  }
  return { exports: exports.sort((a, b) => a.toMs - b.toMs || a.fromMs - b.fromMs), origins };
}

/** The directories with manifests that may list the files of this folder. */
async function exportsAround(folder: string): Promise<string[]> {
  if (basename(folder) !== "data") return [];
  const names = await readdir(dirname(folder)).catch(() => []);
  const around = [".", ...names].map((name) => join(dirname(folder), name));
  return around.filter((each) => [SUMMARY, FILES].every((name) => existsSync(join(each, name))));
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
    const { lines } = await readRecords(createReadStream(name), { offset: 0, number: 1 }, options);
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

/** Throws `CliError` if the export has another format, or more items than are `listed`. */
async function summaryOf(
  directory: string,
  listed: readonly Listed[],
): Promise<Pick<TableExport, "table" | "fromMs" | "toMs">> {
  const summary: Summary = parsed(await readManifest(directory, SUMMARY), directory);
  const { tableArn = "", itemCount = 0, outputFormat = "DYNAMODB_JSON" } = summary;
  if (outputFormat !== "DYNAMODB_JSON") {
    const cure = "export the table again in the format DynamoDB JSON";
    throw new CliError("usage", `${directory} has the format ${outputFormat}: ${cure}`);
  }
  const items = listed.reduce((sum, file) => sum + (file.itemCount ?? itemCount), 0);
  if (items < itemCount)
    throw incomplete(directory, `${FILES} lists ${items} of ${itemCount} items`);
  const msOf = (time = ""): number => Date.parse(time) || 0;
  const toMs = msOf(summary.exportToTime ?? summary.exportTime);
  return { table: tableArn, fromMs: msOf(summary.exportFromTime), toMs };
}

async function listedIn(directory: string): Promise<Listed[]> {
  const lines = (await readManifest(directory, FILES)).split("\n");
  return lines.filter((line) => line.trim() !== "").map((line) => parsed<Listed>(line, directory));
}

function parsed<T>(text: string, directory: string): T {
  try {
    return { ...JSON.parse(text) };
  } catch {
    throw incomplete(directory, "a manifest is damaged");
  }
}

function incomplete(directory: string, what: string): CliError {
  return new CliError(
    "usage",
    `the DynamoDB export in ${directory} is incomplete (${what}): when it has ended, copy the whole folder AWSDynamoDB from S3`,
  );
}
