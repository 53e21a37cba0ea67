// An export of a DynamoDB table to S3, after it was copied to this machine:
//
//     AWSDynamoDB/ID/manifest-summary.json   one object: the table, the time and the format
//     AWSDynamoDB/ID/manifest-files.json     one line for each data file
//     AWSDynamoDB/ID/data/*.json.gz          the items of a full export
//     AWSDynamoDB/data/*.json.gz             the changes of all incremental exports
import { readFile, stat } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { CliError } from "../cli-error.ts";

const SUMMARY = "manifest-summary.json";
const FILES = "manifest-files.json";
/** DynamoDB writes this file first, and the manifests last. */
const STARTED = "_started";

interface Summary {
  readonly tableArn?: string;
  readonly outputFormat?: string;
  /** Of a full export. */
  readonly exportTime?: string;
  /** Of an incremental export. */
  readonly exportFromTime?: string;
  readonly exportToTime?: string;
}

interface DataFile {
  readonly name: string;
  readonly bytes: number;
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
    const summary: Summary = parsed(await readFile(join(directory, SUMMARY), "utf8"), directory);
    const endMs = Date.parse(summary.exportToTime ?? summary.exportTime ?? "");
    exports.push({ ...summary, directory, endMs });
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
      const cure = "name the directories of the exports that you want, oldest first";
      throw new CliError("usage", `${directory} ${fault} ${before!.directory}: ${cure}`);
    }
    files.push(await dataFilesOf(directory));
  }
  return files.flat();
}

async function dataFilesOf(directory: string): Promise<DataFile[]> {
  const files: DataFile[] = [];
  for (const line of (await readFile(join(directory, FILES), "utf8")).split("\n")) {
    if (line.trim() === "") continue;
    const { dataFileS3Key, itemCount }: Record<string, unknown> = parsed(line, directory);
    const name = basename(String(dataFileS3Key));
    const found = await findDataFile(directory, name);
    if (found !== undefined) files.push(found);
    else if (itemCount !== 0) throw incomplete(directory, `data/${name} is missing or empty`);
  }
  return files;
}

/** Somebody may have unzipped the file. */
async function findDataFile(directory: string, zipped: string): Promise<DataFile | undefined> {
  for (const parent of [directory, join(directory, "..")]) {
    for (const file of [zipped, basename(zipped, ".gz")]) {
      const name = join(parent, "data", file);
      const bytes = (await stat(name).catch(() => undefined))?.size ?? 0;
      if (bytes > 0) return { name, bytes };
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

function incomplete(directory: string, what: string): CliError {
  return new CliError(
    "usage",
    `the DynamoDB export in ${directory} is incomplete (${what}): when it has ended, copy the whole folder AWSDynamoDB from S3`,
  );
}
