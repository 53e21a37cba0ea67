import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";

function filesIn(directory: string): string[] {
  return readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name));
}

export function bytesIn(directory: string): number {
  return filesIn(directory).reduce((sum, file) => sum + statSync(file).size, 0);
}

/** The files below a directory that contain this text. */
export function filesWith(text: string, directory: string): string[] {
  return filesIn(directory).filter((file) => readFileSync(file).includes(text));
}
