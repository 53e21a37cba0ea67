// Plants one bug after another in the store, and looks whether the simulator finds it:
// tsx proof/mutations.ts [--only PART_OF_A_NAME]... [--again]
// The proof can be run in pieces (progress.ts), and the output covers all of them. A piece plants the bugs that were
// not found yet. With `--only` it plants those with such a name, found or not.
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { parseArgs } from "node:util";
import { inLanes } from "@coterie/core";
import { type Finding, findBug, SEARCH } from "../test/mutations/find-bug.ts";
import type { Mutation } from "../test/mutations/mutation.ts";
import { MUTATIONS } from "../test/mutations/mutations.ts";
import { progressOf, watchEndOfPiece } from "./progress.ts";

/** By the name of the bug. `planted` is a hash of the bug, and of its scenario if it has one. */
type Findings = Record<string, Finding & { readonly planted: string }>;

const { only } = parseArgs({
  options: { only: { type: "string", multiple: true }, again: { type: "boolean" } },
}).values;
const unknown = only?.find((part) => !MUTATIONS.some(({ name }) => name.includes(part)));
if (unknown !== undefined) {
  console.error(`no planted bug has "${unknown}" in its name: planted-bugs.md lists them`);
  process.exit(2);
}
const isOver = watchEndOfPiece();
const progress = progressOf<Findings>("mutations", SEARCH, MUTATIONS.length);
const findings: Findings = {};
for (const mutation of MUTATIONS) {
  const earlier = progress.findings?.[mutation.name];
  if (earlier?.planted === hashOf(mutation)) findings[mutation.name] = earlier;
}

const chosen = MUTATIONS.filter(
  ({ name }) => only?.some((part) => name.includes(part)) ?? !isFound(name),
);
await inLanes(chosen, availableParallelism, plant);
save();
print();

async function plant(mutation: Mutation): Promise<void> {
  if (isOver()) return;
  try {
    const finding = await findBug(mutation);
    findings[mutation.name] = { ...finding, planted: hashOf(mutation) };
    console.error(`found by ${finderOf(finding)}: ${mutation.name}`);
    save();
  } catch (error) {
    // Ctrl-C also ends the processes that look for bugs.
    if (!isOver()) throw error;
  }
}

function save(): void {
  progress.save(Object.keys(findings).filter(isFound).length, findings);
}

function print(): void {
  console.log("| bug | found by | checker |\n|---|---|---|");
  for (const { name } of MUTATIONS) {
    const finding = findings[name];
    if (finding === undefined) continue;
    console.log(
      `| ${name} | ${finderOf(finding)} | ${finding.by === "seed" ? finding.checker : ""} |`,
    );
  }
  const planted = Object.keys(findings);
  const missed = planted.filter((name) => !isFound(name)).length;
  console.log(
    `\n${planted.length} of ${MUTATIONS.length} bugs were planted, and ${missed} of them were missed`,
  );
  process.exitCode = missed === 0 ? 0 : 1;
}

function isFound(name: string): boolean {
  return (findings[name]?.by ?? "nothing") !== "nothing";
}

function finderOf(finding: Finding): string {
  return finding.by === "seed" ? `seed ${finding.seed}` : finding.by;
}

function hashOf(mutation: Mutation): string {
  const hash = createHash("sha256").update(JSON.stringify(mutation));
  const { file } = mutation.scenario ?? {};
  if (file !== undefined)
    hash.update(readFileSync(new URL(`../test/scenarios/${file}`, import.meta.url)));
  return hash.digest("hex").slice(0, 8);
}
