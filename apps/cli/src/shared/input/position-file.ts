import { readFileSync, statSync } from "node:fs";
import { CliError } from "../../cli-error.ts";
import { writeUserFile } from "../output/user-file.ts";
import { textOfFile } from "./text-encoding.ts";

const FLAGS = { cursor: "--cursor-file", bookmark: "--bookmark" };
/** Far more than the cursor of the largest cluster. */
const FILE_BYTES_MAX = 1 << 20;

/** Reads the file in which a command keeps a cursor or a bookmark. Undefined if it does not exist. */
export function readPosition(file: string, kind: keyof typeof FLAGS): string | undefined {
  const found = statSync(file, { throwIfNoEntry: false });
  if (found === undefined) return undefined;
  if (!found.isFile() || found.size > FILE_BYTES_MAX) {
    const cause = found.isFile() ? `is too large for a ${kind}` : "is no regular file";
    throw new CliError("usage", `${file} ${cause}: give ${FLAGS[kind]} another name`);
  }
  const text = textOfFile(readFileSync(file));
  if (text === undefined) throw new CliError("usage", `${file} is no text, and so no ${kind}`);
  // Editors add marks and line ends, and may wrap a long line.
  return text.replace(/\s/g, "");
}

/** After a crash, the file has the old position or the new one. */
export async function writePosition(file: string, position: string): Promise<void> {
  await writeUserFile(file, async (output) => output.write(`${position}\n`));
}
