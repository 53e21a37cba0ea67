// better-sqlite3 13 comes with its binaries, but crashes before Node 22.14. Version 12 runs on Node 20, but must be
// compiled. Our packages accept both, and npm picks one by the version of Node. pnpm's lockfile can name only
// 12. So a clone fetches 13 beside it, and points pnpm's links at the one that this machine uses.
import { execFileSync, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, symlinkSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { Failure, root } from "./processes.mjs";

const PREBUILT_SHA256 = "40487589df3496f2ee0079d22b73c63fccebe7db0e8ee9a2c42421861e321e0b";
const { dependencies } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
const [compiledVersion, prebuiltVersion] = dependencies["better-sqlite3"].split(" || ");

const PACKAGE = "node_modules/better-sqlite3";
const compiled = join(root, `node_modules/.pnpm/better-sqlite3@${compiledVersion}`, PACKAGE);
const prebuilt = join(root, `node_modules/.prebuilt/better-sqlite3@${prebuiltVersion}`, PACKAGE);

/** The folders whose package.json names better-sqlite3. */
export const SQLITE_USERS = [".", "test", "packages/storage-sqlite", "apps/chaos"];

/** The binaries need Node-API 10. */
export const mayUsePrebuilt = Number(process.versions["napi"]) >= 10;

/** Whether version 12 was compiled in this checkout, for any version of Node. */
export function isSqliteCompiled() {
  return existsSync(join(compiled, "build/Release/better_sqlite3.node"));
}

/** Links the version for this machine. False if it has yet to be compiled. @param {NodeJS.ProcessEnv} env */
export function linkSqlite(env) {
  if (mayUsePrebuilt && !existsSync(prebuilt)) fetchPrebuilt(env);
  const chosen = mayUsePrebuilt && loads(prebuilt) ? prebuilt : compiled;
  for (const folder of SQLITE_USERS) {
    const link = join(root, folder, PACKAGE);
    const fresh = `${link}.${process.pid}`;
    symlinkSync(relative(dirname(link), chosen), fresh);
    renameSync(fresh, link);
  }
  return chosen === prebuilt || loads(compiled);
}

/** @param {NodeJS.ProcessEnv} env */
function fetchPrebuilt(env) {
  const cwd = dirname(prebuilt);
  mkdirSync(cwd, { recursive: true });
  const name = `better-sqlite3@${prebuiltVersion}`;
  const pack = ["pack", "--loglevel=error", "--pack-destination", cwd, name];
  if (
    spawnSync("npm", pack, { cwd: root, env, stdio: ["ignore", "ignore", "inherit"] }).status !== 0
  ) {
    throw new Failure(
      `${name} could not be fetched. Check that npm reaches its registry (\`npm ping\`).`,
    );
  }
  const tarball = join(cwd, `better-sqlite3-${prebuiltVersion}.tgz`);
  const sum = createHash("sha256").update(readFileSync(tarball)).digest("hex");
  if (sum !== PREBUILT_SHA256) {
    throw new Failure(
      `${name} has the SHA-256 ${sum}, and not that in tools/bootstrap/sqlite.mjs.`,
    );
  }
  execFileSync("tar", ["-xzf", tarball], { cwd });
  renameSync(join(cwd, "package"), prebuilt);
  rmSync(tarball);
}

/** @param {string} folder */
function loads(folder) {
  const program = 'new (require(process.argv[1]))(":memory:").close()';
  return spawnSync(process.execPath, ["-e", program, folder]).status === 0;
}
