import { type SpawnSyncReturns, spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { transformSync } from "esbuild";

/** A snippet that does not end by itself is an error too. */
const TIMEOUT_MS = 60_000;

/**
 * Runs TypeScript in `folder`, as a module of that folder. Keeps it there as `NAME.ts`, so that it can be type-checked.
 * (`tsx` does the same, but takes most of a second to start.)
 */
export function runSnippet(folder: string, name: string, text: string): SpawnSyncReturns<string> {
  const source = `${text}\nexport {};\n`;
  writeFileSync(join(folder, `${name}.ts`), source);
  const program = join(folder, `${name}.mjs`);
  writeFileSync(program, transformSync(source, { loader: "ts", target: "node26" }).code);
  return spawnSync(process.execPath, [program], {
    cwd: folder,
    encoding: "utf8",
    timeout: TIMEOUT_MS,
  });
}
