import { readdir, stat } from "node:fs/promises";
import { basename, join, resolve, sep } from "node:path";
import { CliError } from "../cli-error.ts";
import { isCheckpoint } from "./checkpoint.ts";
import { filesOfExports, type Origin, originsOf } from "./dynamodb-export.ts";

/** A file that an import reads. */
export interface InputFile {
  /** `-` is stdin. */
  readonly name: string;
  /** Undefined for stdin or a pipe, such as `<(zcat dump.gz)` in a shell. They can be read only once. */
  readonly bytes: number | undefined;
  /** Present if the manifest of a DynamoDB export lists the file. */
  readonly origin?: Origin | undefined;
}

const SHOWN_MAX = 3;

/**
 * The files that the arguments of an import stand for, in order. A directory stands for all files below it. `say` hears
 * of those that are left out. Throws `CliError`.
 */
export async function inputFiles(
  names: readonly string[],
  say: (sentence: string) => void,
): Promise<InputFile[]> {
  const files = new Map<string, InputFile>();
  // The pattern `dump/*` also matches the checkpoint of an import that was stopped.
  for (const name of names.filter((each) => names.length === 1 || !isCheckpoint(each))) {
    try {
      for (const file of await filesAt(name, say)) {
        if (!files.has(resolve(file.name))) files.set(resolve(file.name), file);
      }
    } catch (error) {
      if (!(error instanceof Error && "syscall" in error)) throw error;
      throw new CliError("usage", `cannot read ${name}: ${error.message}`);
    }
  }
  if (files.size === 0) throw new CliError("usage", `${names[0]} has no file to import`);
  return oldestFirst([...files.values()], new Set(names.map((name) => resolve(name))), say);
}

/** Sorts the files of DynamoDB's exports by time. Other files keep their places. */
async function oldestFirst(
  files: readonly InputFile[],
  named: ReadonlySet<string>,
  say: (sentence: string) => void,
): Promise<InputFile[]> {
  const loose = files.filter(({ origin, bytes }) => origin === undefined && bytes !== undefined);
  const origins = await originsOf(
    loose.map(({ name }) => name),
    named,
    say,
  );
  const all = files.map((file) => ({ origin: origins.get(file.name), ...file }));
  const sorted = all
    .filter(({ origin }) => origin)
    .sort((a, b) => a.origin!.endMs - b.origin!.endMs);
  let next = 0;
  return all.map((file) => (file.origin === undefined ? file : sorted[next++]!));
}

async function filesAt(name: string, say: (sentence: string) => void): Promise<InputFile[]> {
  if (name === "-") return [{ name, bytes: undefined }];
  const found = await stat(name);
  if (!found.isDirectory()) return [{ name, bytes: found.isFile() ? found.size : undefined }];
  const below = (await readdir(name, { recursive: true })).filter((each) => !isCheckpoint(each));
  // So `part-2` comes before `part-10`.
  below.sort(new Intl.Collator("en", { numeric: true }).compare);
  const exported = await filesOfExports(below.map((each) => join(name, each)));
  if (exported !== undefined) return exported;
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
