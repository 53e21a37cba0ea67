// This proof installs the last commit from its git URL into an empty project, and uses what arrives.
import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { brokenLinks, linkedFiles } from "../packing/pages.ts";
import { root } from "../workspace.ts";

const PROGRAM = `
import { testCluster } from "coterie/testing";
await using cluster = await testCluster();
const carts = cluster.store.bucket("carts", { mode: "lww" });
await carts.put("alice", "milk");
console.log((await carts.get("alice")).value);`;

const TAKES_SAVED_CODE = `
const { filesOf, readCompiled, run } = require("./node_modules/coterie/bin/compiled-command.cjs");
const { file, compiled } = filesOf("get");
console.log(run(file, readCompiled(compiled)).cachedDataRejected === false);`;

const project = mkdtempSync(join(tmpdir(), "coterie-git-"));
const installed = join(project, "node_modules/coterie");
const run = (program: string, ...words: string[]): string =>
  execFileSync(program, words, { cwd: project, encoding: "utf8" }).trim();

try {
  writeFileSync(join(project, "package.json"), "{}");
  writeFileSync(join(project, "first.mjs"), PROGRAM);
  const beganMs = Date.now();
  run("npm", "install", "--allow-git=root", `git+${pathToFileURL(root)}`);
  console.log(`installed in ${Math.round((Date.now() - beganMs) / 1000)} s`);
  console.log(run("node_modules/.bin/coterie", "--version"));
  const faults = brokenLinks(installed);
  if (!linkedFiles(readFileSync(join(installed, "README.md"), "utf8")).includes("docs/README.md"))
    faults.push("the README does not lead to the manual");
  if (existsSync(join(installed, "packages/node"))) faults.push("the package has the sources");
  if (!run("node", "--eval", TAKES_SAVED_CODE, "--", "coterie", "--version").includes("true"))
    faults.push("V8 does not take the saved code");
  if (run("node", "first.mjs") !== "milk") faults.push("the SDK does not read what it has written");
  console.log(faults.join("\n") || "the SDK works, and all links of the manual lead to a file");
  process.exitCode = faults.length === 0 ? 0 : 1;
} finally {
  rmSync(project, { recursive: true, force: true });
}
