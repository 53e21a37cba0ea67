import { spawnSync } from "node:child_process";
import { mkdirSync, readdirSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";

const root = join(import.meta.dirname, "../..");

/**
 * Makes the empty `directory` a project that has our packages and the libraries of the adapters installed, and compiles
 * these files in it. Each `X.ts` becomes `X.js`. Returns the compiler's errors.
 */
export function compileAsUser(directory: string, files: Readonly<Record<string, string>>): string {
  const scope = join(directory, "node_modules/@coterie");
  mkdirSync(scope, { recursive: true });
  for (const name of readdirSync(join(root, "packages"), { withFileTypes: true })) {
    if (name.isDirectory()) symlinkSync(join(root, "packages", name.name), join(scope, name.name));
  }
  for (const name of ["@types", "express", "express-session", "keyv", "yjs"]) {
    symlinkSync(join(root, "test/node_modules", name), join(directory, "node_modules", name));
  }
  const compilerOptions = {
    ...{ target: "es2025", lib: ["es2026"], module: "nodenext", types: ["node"] },
    ...{ strict: true, skipLibCheck: true },
  };
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), text);
  }
  const project = { compilerOptions, files: Object.keys(files) };
  writeFileSync(join(directory, "tsconfig.json"), JSON.stringify(project));
  writeFileSync(join(directory, "package.json"), JSON.stringify({ type: "module" }));
  const tsc = join(root, "node_modules/.bin/tsc");
  const { stdout, stderr } = spawnSync(tsc, ["-p", directory], {
    cwd: directory,
    encoding: "utf8",
  });
  return stdout + stderr;
}
