import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { Failure, root, say } from "./processes.mjs";

/** The version of pnpm that `packageManager` in package.json names. */
const pinnedPnpm = String(
  JSON.parse(readFileSync(join(root, "package.json"), "utf8")).packageManager,
).replace(/^pnpm@/, "");

/** The environment of all programs that these scripts start. Our tools and the pinned pnpm come first on PATH. */
export function environment() {
  const node = dirname(process.execPath);
  /** @type {NodeJS.ProcessEnv} */
  const env = {
    ...process.env,
    TURBO_TELEMETRY_DISABLED: "1",
    TURBO_NO_UPDATE_NOTIFIER: "1",
    // turbo's cache depends on this, because it does not know the version of Node by itself.
    COTERIE_NODE: `${process.version}-${process.platform}-${process.arch}`,
  };
  if (!process.stdout.isTTY && env["FORCE_COLOR"] === undefined) env["NO_COLOR"] = "1";
  const path = [join(root, "node_modules/.bin"), node, process.env["PATH"] ?? ""];
  env["PATH"] = path.join(delimiter);
  const pnpm = pnpmFolder(env);
  if (pnpm !== undefined) env["PATH"] = [pnpm, env["PATH"]].join(delimiter);
  return env;
}

/**
 * The folder that must be first on PATH so that `pnpm` is the pinned version. Undefined if it already is. turbo also
 * calls `pnpm` by name, once for every task, so a link to npx would be too slow.
 *
 * @param {NodeJS.ProcessEnv} env
 */
function pnpmFolder(env) {
  if (isPinnedPnpm("pnpm", env)) return undefined;
  say(`using pnpm ${pinnedPnpm} through npx (a pnpm of yours stays as it is)`);
  const npx = [
    "--yes",
    "--loglevel=error",
    // pnpm's install script puts the real program in the place of a shell script that macOS cannot start.
    "--allow-scripts=pnpm",
    `--package=pnpm@${pinnedPnpm}`,
    "-c",
    "command -v pnpm",
  ];
  const found = spawnSync("npx", npx, {
    cwd: root,
    env,
    encoding: "utf8",
    stdio: ["ignore", "pipe", "inherit"],
  });
  const path = found.stdout?.trim().split("\n").at(-1);
  if (found.status !== 0 || !path || !isPinnedPnpm(path, env)) {
    throw new Failure(
      `pnpm ${pinnedPnpm} could not be fetched or started. Check that npm reaches its registry ` +
        `(\`npm ping\`), or install it yourself: npm install --global --allow-scripts=pnpm pnpm@${pinnedPnpm}`,
    );
  }
  return dirname(path);
}

/** @param {string} program @param {NodeJS.ProcessEnv} env */
function isPinnedPnpm(program, env) {
  const { status, stdout } = spawnSync(program, ["--version"], {
    cwd: root,
    env,
    encoding: "utf8",
  });
  return status === 0 && stdout.trim() === pinnedPnpm;
}
