import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** A hash of each file in a directory, by its name. */
export function fingerprint(directory: string): Record<string, string> {
  const hashOf = (name: string): string =>
    createHash("sha1")
      .update(readFileSync(join(directory, name)))
      .digest("hex");
  return Object.fromEntries(readdirSync(directory).map((name) => [name, hashOf(name)]));
}
