import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/** The files behind one name of `exports`. */
export interface Entry {
  readonly types: string;
  readonly default: string;
}

export interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly files: readonly string[];
  readonly exports: Record<string, string | Entry>;
  readonly dependencies?: Record<string, string>;
  readonly devDependencies?: Record<string, string>;
  readonly peerDependencies?: Record<string, string>;
}

export function manifestAt(folder: string): Manifest {
  return JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
}

export function writeManifest(folder: string, manifest: object): void {
  writeFileSync(join(folder, "package.json"), `${JSON.stringify(manifest, undefined, 2)}\n`);
}

/** The exports that are code, each with its subpath. */
export function entriesOf({ exports }: Manifest): [string, Entry][] {
  return Object.entries(exports).filter(
    (named): named is [string, Entry] => typeof named[1] === "object",
  );
}
