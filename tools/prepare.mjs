// npm runs this script after it has installed the package from git, to build it there. In a checkout there is nothing
// to do, because pnpm installs and `npm run build` builds.
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";

const root = join(import.meta.dirname, "..");

const isPnpm = process.env["npm_config_user_agent"]?.startsWith("pnpm/");
// `npx coterie` links a checkout into the cache of npm. That runs this script too, and hides its output.
const isNpxInCheckout =
  process.env["npm_command"] === "exec" && existsSync(join(root, "node_modules/.pnpm"));
const isTemporaryClone = root.includes("/_cacache/tmp/");
// npm runs this script twice in its temporary clone: after it has installed the dependencies, and before it packs.
const isBuiltClone = isTemporaryClone && existsSync(join(root, "bin/coterie.bin"));

if (!isPnpm && !isNpxInCheckout && !isBuiltClone) {
  linkPackages();
  for (const folder of ["packages/core", "packages/wire"]) run(folder, "node", "generate.mjs");
  run(".", "tsc", "-b", "packages/client", "packages/testing", "apps/cli");
  run("apps/lab", "node", "build.mjs");
  run(".", "node", "tools/packing/bundle-program.mjs");
  run(".", "node", "--import", "tsx", "tools/packing/bundle.ts");
  if (isTemporaryClone) run(".", "node", "--import", "tsx", "tools/packing/manual-for-git.ts");
}

/** npm does not know the workspace. These links let its packages find one another. */
function linkPackages() {
  const scope = join(root, "node_modules/@coterie");
  rmSync(scope, { recursive: true, force: true });
  mkdirSync(scope, { recursive: true });
  for (const group of ["packages", "apps"]) {
    for (const name of readdirSync(join(root, group))) {
      if (!existsSync(join(root, group, name, "package.json"))) continue;
      symlinkSync(join("../..", group, name), join(scope, name));
    }
  }
}

/** @param {string} folder @param {string} program @param {string[]} args */
function run(folder, program, ...args) {
  execFileSync(program, args, { cwd: join(root, folder), stdio: "inherit" });
}
