import { createHash } from "node:crypto";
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

/**
 * A hash of each file below a directory. `withTimes` adds when each file and directory was last changed. If those stay
 * as well, nothing was written or created even for a moment.
 */
export function fingerprint(directory: string, withTimes = false): Record<string, string> {
  const names = ["", ...readdirSync(directory, { recursive: true, encoding: "utf8" })];
  return Object.fromEntries(
    names.map((name) => {
      const found = statSync(join(directory, name), { bigint: true });
      const bytes = found.isFile() ? readFileSync(join(directory, name)) : "";
      const hash = createHash("sha1").update(bytes).digest("hex");
      return [name, withTimes ? `${hash} ${found.ctimeNs}` : hash];
    }),
  );
}
