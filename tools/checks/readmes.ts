// Checks the size of every package's README, and runs its first TypeScript block as a reader would: in the package's
// folder, by the package's name, with the built files. Then type-checks all of these blocks.
import { spawnSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { publishablePackages, root } from "../workspace.ts";
import { readmeSnippet } from "./readme-snippet.ts";
import { runSnippet } from "./run-snippet.ts";

const LINES_MAX = 60;
/** Rows of tables may be longer. */
const COLUMNS_MAX = 150;

/** What is too long in a README. */
function excessOf(path: string): readonly string[] {
  const lines = readFileSync(join(path, "README.md"), "utf8").trimEnd().split("\n");
  const wide = lines.flatMap((line, i) =>
    [...line].length > COLUMNS_MAX && !line.startsWith("|")
      ? [`line ${i + 1} of its README has more than ${COLUMNS_MAX} characters`]
      : [],
  );
  if (lines.length <= LINES_MAX) return wide;
  return [`its README has ${lines.length} lines; the limit is ${LINES_MAX}`, ...wide];
}

/** Packages that people use without the store. Their first example is short, and needs no other package of ours. */
const USED_ALONE = ["hash-ring", "merkle-tree", "phi-accrual", "quorum", "swim", "vector-clock"];
const EXAMPLE_LINES_MAX = 10;

function faultsOfExample(name: string, block: string): readonly string[] {
  const others = [...block.matchAll(/["'](@coterie\/[\w-]+|coterie)["'/]/g)].filter(
    ([, other]) => other !== name,
  );
  const faults = others.map(([, other]) => `its first example imports ${other}`);
  const lines = block.trimEnd().split("\n").length;
  if (lines <= EXAMPLE_LINES_MAX) return faults;
  return [`its first example has ${lines} lines; the limit is ${EXAMPLE_LINES_MAX}`, ...faults];
}

let failures = 0;
const written: string[] = [];
for (const { name, short, path } of publishablePackages().values()) {
  for (const excess of excessOf(path)) {
    console.log(`x ${name}: ${excess}`);
    failures++;
  }
  const block = readmeSnippet(path);
  if (block === undefined) {
    console.log(`x ${name}: no \`\`\`ts block in its README`);
    failures++;
    continue;
  }
  for (const fault of USED_ALONE.includes(short) ? faultsOfExample(name, block) : []) {
    console.log(`x ${name}: ${fault}`);
    failures++;
  }
  // Inside the package but not under node_modules, so that the package's own name resolves to itself.
  const folder = join(path, ".turbo");
  mkdirSync(folder, { recursive: true });
  const ran = runSnippet(folder, "readme", block);
  written.push(join(folder, "readme.ts"));
  if (ran.status === 0) {
    console.log(`✓ ${name}`);
  } else {
    failures++;
    console.log(`x ${name}: exit ${ran.status ?? ran.signal}\n${ran.stdout}${ran.stderr}`);
  }
}

const project = join(root, ".turbo/readmes.tsconfig.json");
mkdirSync(join(root, ".turbo"), { recursive: true });
const compilerOptions = { noEmit: true, composite: false, types: ["node"], noUnusedLocals: false };
writeFileSync(
  project,
  JSON.stringify({
    extends: "../tsconfig.tests.json",
    compilerOptions,
    files: written,
    include: [],
  }),
);
const checked = spawnSync(join(root, "node_modules/.bin/tsc"), ["-p", project], {
  cwd: root,
  stdio: "inherit",
});
if (checked.status !== 0) failures++;
if (failures > 0) process.exit(1);
console.log(`${written.length} README snippets run and type-check`);
