import { readFileSync, statSync } from "node:fs";
import { CliError } from "../cli-error.ts";
import { encodingOf } from "../input/text-encoding.ts";
import { writeUserFile } from "../output/user-file.ts";

/** Far more than the cursor of the largest cluster. */
const FILE_BYTES_MAX = 1 << 20;

/** Undefined if the file does not exist. An empty file is an error, because to begin now could hide a gap. */
export function readCursorFile(file: string): string | undefined {
  const found = statSync(file, { throwIfNoEntry: false });
  if (found === undefined) return undefined;
  if (!found.isFile() || found.size > FILE_BYTES_MAX) {
    const cause = found.isFile() ? "is too large for a cursor" : "is no regular file";
    throw new CliError("usage", `${file} ${cause}: give --cursor-file another name`);
  }
  const bytes = readFileSync(file);
  // Editors add marks and line ends, and may wrap a long line.
  const cursor = new TextDecoder(encodingOf(bytes).encoding).decode(bytes).replace(/\s/g, "");
  if (cursor !== "") return cursor;
  throw new CliError("usage", `${file} is empty: put its cursor back, or delete it to begin now`);
}

/** After a crash, the file has the old cursor or the new one. */
export async function writeCursorFile(file: string, cursor: string): Promise<void> {
  await writeUserFile(file, async (output) => output.write(`${cursor}\n`));
}
