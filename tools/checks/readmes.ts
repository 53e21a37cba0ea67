// Runs the first TypeScript block of every package's README as a reader would: in the package's folder, by the
// package's name, with the built files. Then type-checks all of these blocks.
import { spawnSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { publishablePackages, root } from "../workspace.ts";
import { readmeSnippet, whyOtherOutput } from "./readme-snippet.ts";
import { runSnippet } from "./run-snippet.ts";

/** Packages that people use without the store. Their first example needs no other package of ours. */
const USED_ALONE = [
  "anti-entropy",
  "hash-ring",
  "merkle-tree",
  "phi-accrual",
  "quorum",
  "swim",
  "vector-clock",
];

function faultsOfExample(name: string, block: string): readonly string[] {
  const others = [...block.matchAll(/["'](@coterie\/[\w-]+|coterie)["'/]/g)].filter(
    ([, other]) => other !== name,
  );
  return others.map(([, other]) => `its first example imports ${other}`);
}

let failures = 0;
const written: string[] = [];
for (const { name, short, path } of publishablePackages().values()) {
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
  const why = whyOtherOutput(path, ran.stdout);
  if (ran.status === 0 && why === undefined) {
    console.log(`✓ ${name}`);
  } else if (ran.status === 0) {
    failures++;
    console.log(`x ${name}: ${why}`);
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
