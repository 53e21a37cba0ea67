import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";

const root = join(import.meta.dirname, "../..");

/**
 * Writes the TypeScript block under a heading of a package's README to a file from which it can import the packages of
 * the tests. Returns the path. `edit` changes the text, for example to use a free port.
 */
export function readmeBlockFile(
  name: string,
  heading: string,
  edit = (block: string) => block,
): string {
  const readme = readFileSync(join(root, "packages", name, "README.md"), "utf8");
  const block = /^```ts\n([\s\S]*?)^```/m.exec(readme.split(`\n## ${heading}\n`)[1] ?? "")?.[1];
  if (block === undefined) throw new Error(`the README of ${name} has no block under "${heading}"`);
  const folder = join(root, "test/.turbo");
  mkdirSync(folder, { recursive: true });
  const file = join(folder, `readme-of-${name}.ts`);
  writeFileSync(file, edit(block));
  return file;
}

/** The arguments of Node that run a TypeScript file from any folder, in one process. */
export function withTsx(file: string): string[] {
  return ["--import", createRequire(join(root, "package.json")).resolve("tsx"), file];
}
