// `npm run release -- URL` checks all packages and publishes them to that registry. Each comes after those that it
// needs, so that no user meets a package that cannot be installed. After an interruption, the same command goes on.
import { execFileSync, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { publishablePackages, root, withNeeds } from "../workspace.ts";
import { manifestIn } from "./tarballs.ts";

const [registry = "", ...flags] = process.argv.slice(2);
const isDryRun = flags.length === 1 && flags[0] === "--dry-run";
if (!/^https?:\/\/./.test(registry) || !URL.canParse(registry) || (flags.length > 0 && !isDryRun)) {
  console.error(
    "usage: npm run release -- URL [--dry-run], with the URL of a registry. There is no default.",
  );
  process.exit(2);
}

/** For our scope, a setting of the user's npm would go before `--registry`. */
const TARGET = [`--registry=${registry}`, `--@coterie:registry=${registry}`];

class Refusal extends Error {}

/** Asks the registry. A failure has npm's code, such as E404. */
function ask(...args: string[]): { answer?: unknown; code?: string; why?: string } {
  const options = ["--json", "--prefer-online", "--fetch-retries=0", ...TARGET];
  const { status, stdout, stderr } = spawnSync("npm", [...args, ...options], {
    cwd: root,
    encoding: "utf8",
  });
  const answer = stdout.trim() === "" ? undefined : JSON.parse(stdout);
  if (status === 0) return { answer };
  return { code: answer?.error?.code, why: answer?.error?.summary ?? stderr };
}

/** The checksum of the file that the registry has under this name and version, if it has one. */
function publishedChecksum(nameAndVersion: string): string | undefined {
  const { answer, code, why } = ask("view", nameAndVersion, "dist.shasum");
  if (why !== undefined && code !== "E404")
    throw new Refusal(`${registry} cannot be asked: ${why}`);
  // npm 12 prints a list.
  return [answer].flat()[0] as string | undefined;
}

function run(program: string, args: readonly string[], failure: string): void {
  const { status } = spawnSync(program, args, { cwd: root, stdio: ["inherit", 2, 2] });
  if (status !== 0) throw new Refusal(failure);
}

/**
 * Returns the files that have passed the checks, in the order of their dependencies. They are kept for each commit, so
 * that a second run publishes the rest of the same build.
 */
function checkedFiles(): string[] {
  const git = (...args: string[]): string =>
    execFileSync("git", args, { cwd: root, encoding: "utf8" }).trim();
  if (git("status", "--porcelain") !== "")
    throw new Refusal("commit your changes first: a release is made from a commit");
  const folder = join(root, "packed", git("rev-parse", "--short=12", "HEAD"));
  if (!existsSync(folder)) {
    console.error("checking the packages, which takes a few minutes");
    run(
      process.execPath,
      ["--import", "tsx", "tools/checks/packages.ts", folder],
      "the checks have failed. Nothing was published",
    );
  }
  const byName = new Map(
    readdirSync(folder)
      .map((file) => join(folder, file))
      .map((path) => [manifestIn({ path }).name, path]),
  );
  const packages = publishablePackages();
  const ordered = [...packages.keys()].flatMap((name) => withNeeds(packages, name));
  return [...new Set(ordered.map(({ name }) => name)), "coterie"].map((name) => byName.get(name)!);
}

function release(): void {
  // The checks take minutes, so a wrong URL and a missing login are found first.
  publishedChecksum("coterie");
  if (!isDryRun && ask("whoami").code === "ENEEDAUTH")
    throw new Refusal(`log in first: npm login --registry=${registry}`);
  const files = checkedFiles().map((path) => {
    const { name, version } = manifestIn({ path });
    const id = `${name}@${version}`;
    const checksum = createHash("sha1").update(readFileSync(path)).digest("hex");
    return { path, id, checksum, published: publishedChecksum(id) };
  });
  // Our packages use each other's internal names, so those of one version must come from one build.
  const others = files.filter(({ checksum, published = checksum }) => published !== checksum);
  if (others.length > 0) {
    throw new Refusal(
      `the registry has ${others.map(({ id }) => id).join(", ")} with other contents. Nothing was published. Raise the version, or go back to the commit that was published`,
    );
  }
  for (const { path, id, published } of files) {
    if (published === undefined && !isDryRun) {
      const args = ["publish", path, "--access=public", "--loglevel=warn", ...TARGET];
      run("npm", args, `${id} was not published. The same command goes on from there`);
    }
    const done = isDryRun ? "would be published" : "published";
    console.log(`${id} ${published === undefined ? done : "is there already"}`);
  }
}

try {
  release();
} catch (error) {
  if (!(error instanceof Refusal)) throw error;
  console.error(error.message);
  process.exitCode = 1;
}
