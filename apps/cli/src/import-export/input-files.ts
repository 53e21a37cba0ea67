import { readdir, stat } from "node:fs/promises";
import { basename, join, resolve, sep } from "node:path";
import { CliError } from "../cli-error.ts";
import { isCheckpoint } from "./checkpoint.ts";
import {
  dataFilesOf,
  exportsAmong,
  exportsOf,
  type Origin,
  type TableExport,
} from "./dynamodb-export.ts";

/** A file that an import reads. */
export interface InputFile {
  /** `-` is stdin. */
  readonly name: string;
  /** Undefined for stdin or a pipe, such as `<(zcat dump.gz)` in a shell. They can be read only once. */
  readonly bytes: number | undefined;
  /** Present if the manifest of a DynamoDB export lists the file. */
  readonly origin?: Origin | undefined;
}

export interface ImportInput {
  readonly files: readonly InputFile[];
  /** The exports of DynamoDB to which the files belong, oldest first. */
  readonly exports: readonly TableExport[];
}

const SHOWN_MAX = 3;

/**
 * The files that the arguments of an import stand for, in order. A directory stands for all files below it. `say` hears
 * of those that are left out. Throws `CliError`.
 */
export async function inputFiles(
  names: readonly string[],
  say: (sentence: string) => void,
): Promise<ImportInput> {
  const files = new Map<string, InputFile>();
  const whole = new Set(names.map((name) => resolve(name)));
  // The pattern `dump/*` also matches the checkpoint of an import that was stopped.
  for (const name of names.filter((each) => names.length === 1 || !isCheckpoint(each))) {
    try {
      for (const file of await filesAt(name, whole, say)) {
        if (!files.has(resolve(file.name))) files.set(resolve(file.name), file);
      }
    } catch (error) {
      if (!(error instanceof Error && "syscall" in error)) throw error;
      throw new CliError("usage", `cannot read ${name}: ${error.message}`);
    }
  }
  const found = [...files.values()];
  const stored = found.filter(({ bytes }) => bytes !== undefined).map(({ name }) => name);
  const { exports, origins } = await exportsOf(stored, whole, say);
  if (files.size === 0 && !exports.some(({ isNamed }) => isNamed))
    throw new CliError("usage", `${names[0]} has no file to import`);
  const all = found.map((file) => ({ ...file, origin: origins.get(file.name) }));
  // The files of exports come oldest first. Other files keep their places.
  const sorted = all.filter(({ origin }) => origin).sort((a, b) => a.origin!.toMs - b.origin!.toMs);
  let next = 0;
  return { files: all.map((file) => (file.origin ? sorted[next++]! : file)), exports };
}

/** Adds the directories of exports to `whole`. */
async function filesAt(
  name: string,
  whole: Set<string>,
  say: (sentence: string) => void,
): Promise<InputFile[]> {
  if (name === "-") return [{ name, bytes: undefined }];
  const found = await stat(name);
  if (!found.isDirectory()) return [{ name, bytes: found.isFile() ? found.size : undefined }];
  const below = (await readdir(name, { recursive: true })).filter((each) => !isCheckpoint(each));
  // So `part-2` comes before `part-10`.
  below.sort(new Intl.Collator("en", { numeric: true }).compare);
  const exports = exportsAmong(below.map((each) => join(name, each)));
  for (const directory of exports) whole.add(resolve(directory));
  if (exports.length > 0) return (await Promise.all(exports.map(dataFilesOf))).flat();
  const [files, leftOut]: [InputFile[], string[]] = [[], []];
  for (const each of below) {
    const entry = await stat(join(name, each));
    if (!entry.isFile() || entry.size === 0) continue;
    // Spark, Hive and others give such names to what is no data: `_metadata`, `_temporary/`, `.part-0.crc`.
    if (each.split(sep).some((part) => /^[._]/.test(part))) leftOut.push(each);
    else files.push({ name: join(name, each), bytes: entry.size });
  }
  if (leftOut.length > 0) {
    const more = leftOut.length > SHOWN_MAX ? ` and ${leftOut.length - SHOWN_MAX} more` : "";
    const shown = `${leftOut.slice(0, SHOWN_MAX).join(", ")}${more}`;
    say(`in ${basename(resolve(name))}, names that begin with . or _ are left out: ${shown}`);
  }
  return files;
}
