import { execFile, spawnSync } from "node:child_process";
import {
  existsSync,
  lstatSync,
  mkdirSync,
  readFileSync,
  readlinkSync,
  symlinkSync,
  unlinkSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { promisify } from "node:util";
import { eventually, isAlive, PATIENCE_MS } from "../support/eventually.ts";
import { LAST_RELEASE } from "./releases.ts";

const root = join(import.meta.dirname, "../..");

/** A build of an earlier commit. */
export interface ReleasedBuild {
  /** The `coterie` program. */
  readonly program: string;
  /** The SDK of that build. It has the types of the present one, as long as it is compatible. */
  readonly client: typeof import("@coterie/client");
}

/**
 * Why tests with the release are skipped. Undefined if they are not. A person's clone may lack the commit, but the
 * clone of the CI must have it.
 */
export const withoutRelease = process.env["CI"] ? undefined : missing(LAST_RELEASE);

function missing(commit: string): string | undefined {
  const found = git("cat-file", "-e", `${commit}^{commit}`);
  if (found.status === 0) return undefined;
  return `this clone has no commit ${commit} to build (\`git fetch --unshallow\` gets it): ${found.stderr}`;
}

/**
 * Builds the release from this repository's history in `.coterie/releases`, once for each version of Node's binary
 * interface. This takes about 20 seconds if the dependencies are in the package manager's store.
 */
export async function releasedBuild(commit: string = LAST_RELEASE): Promise<ReleasedBuild> {
  const directory = join(root, ".coterie/releases", commit);
  const stamp = join(directory, ".built");
  const abi = process.versions.modules;
  const isBuilt = (): boolean => existsSync(stamp) && readFileSync(stamp, "utf8") === abi;
  if (!isBuilt())
    await alone(`${directory}.lock`, async () => {
      if (isBuilt()) return;
      await unpack(commit, directory);
      skipTypeChecks(join(directory, "tsconfig.base.json"));
      const bootstrap = join(directory, "tools/bootstrap.mjs");
      await promisify(execFile)(process.execPath, [bootstrap, "build"], {
        cwd: directory,
        env: ownEnvironment(),
      });
      writeFileSync(stamp, abi);
    });
  return {
    program: join(directory, "apps/cli/bin/coterie"),
    client: await import(join(directory, "packages/client/dist/index.js")),
  };
}

/** Test files in other processes may need the same release. The lock is a link to the id of its holder. */
async function alone(lock: string, work: () => Promise<void>): Promise<void> {
  mkdirSync(dirname(lock), { recursive: true });
  await eventually(() => {
    if (lstatSync(lock, { throwIfNoEntry: false }) && !isAlive(Number(readlinkSync(lock))))
      unlinkSync(lock);
    symlinkSync(String(process.pid), lock);
  }, 5 * PATIENCE_MS);
  await work().finally(() => unlinkSync(lock));
}

async function unpack(commit: string, directory: string): Promise<void> {
  const reason = missing(commit);
  if (reason !== undefined) throw new Error(reason);
  mkdirSync(directory, { recursive: true });
  const archive = join(directory, ".tar");
  const packed = git("archive", `--output=${archive}`, commit);
  if (packed.status !== 0) throw new Error(`git archive ${commit}: ${packed.stderr}`);
  await promisify(execFile)("tar", ["-xf", archive, "-C", directory]);
}

/** The types of a release were checked when it was made. Without the checks, the compiler writes the same code. */
function skipTypeChecks(file: string): void {
  const config = JSON.parse(readFileSync(file, "utf8"));
  config.compilerOptions.noCheck = true;
  writeFileSync(file, JSON.stringify(config));
}

function git(...args: string[]) {
  return spawnSync("git", args, { cwd: root, encoding: "utf8" });
}

/** The environment without the variables that the tools of the present build set. */
function ownEnvironment(): NodeJS.ProcessEnv {
  const others = /^(COTERIE_|TURBO|VITEST|VITE_|NODE_ENV$|NODE_OPTIONS$|npm_(package|lifecycle)_)/;
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => !others.test(name)));
}
