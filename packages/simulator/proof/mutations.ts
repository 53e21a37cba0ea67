// Plants one bug after another in the store, and looks whether the simulator finds it:
// tsx proof/mutations.ts [--only PART_OF_A_NAME]... [--again]
// The proof can be run in pieces (progress.ts). The output covers all pieces together.
import { createHash } from "node:crypto";
import { availableParallelism } from "node:os";
import { parseArgs } from "node:util";
import { inLanes } from "@coterie/core";
import { type Finding, findBug, SEEDS_MAX } from "../test/mutations/find-bug.ts";
import type { Mutation } from "../test/mutations/mutation.ts";
import { MUTATIONS } from "../test/mutations/mutations.ts";
import { progressOf, watchEndOfPiece } from "./progress.ts";

/** The bugs that were found, by name. `planted` changes if the bug is planted or looked for in another way. */
type Findings = Record<string, Finding & { readonly planted: string }>;

const { values: flags } = parseArgs({
  options: { only: { type: "string", multiple: true, default: [""] }, again: { type: "boolean" } },
});
const chosen = MUTATIONS.filter(({ name }) => flags.only.some((part) => name.includes(part)));
if (chosen.length === 0) {
  console.error(
    `no planted bug has "${flags.only.join('" or "')}" in its name: planted-bugs.md lists them`,
  );
  process.exit(2);
}
const isOver = watchEndOfPiece();
const progress = progressOf<Findings>("mutations", { seedsMax: SEEDS_MAX }, MUTATIONS.length);
const findings: Findings = {};
for (const mutation of MUTATIONS) {
  const earlier = progress.findings?.[mutation.name];
  if (earlier?.planted === plantingOf(mutation)) findings[mutation.name] = earlier;
}
const missed = new Set<string>();

const left = chosen.filter(({ name }) => findings[name] === undefined);
await inLanes(left, availableParallelism, async (mutation) => {
  if (isOver()) return;
  const { name } = mutation;
  const finding = await findBug(mutation);
  if (finding === undefined) missed.add(name);
  else findings[name] = { ...finding, planted: plantingOf(mutation) };
  console.error(`${finding === undefined ? "NOT found" : "found"}: ${name}`);
  save();
});
save();

console.log("| bug | found by | checker |");
console.log("|---|---|---|");
for (const { name } of MUTATIONS) {
  const finding = findings[name];
  if (missed.has(name)) console.log(`| ${name} | **nothing** | |`);
  else if (finding?.by === "seed")
    console.log(`| ${name} | seed ${finding.seed} | ${finding.checker} |`);
  else if (finding !== undefined) console.log(`| ${name} | scenario | |`);
}
const found = Object.keys(findings).length;
console.log(`\n${found} of ${MUTATIONS.length} bugs were found, and ${missed.size} were missed`);
process.exitCode = missed.size === 0 ? 0 : 1;

function save(): void {
  progress.save(Object.keys(findings).length, findings);
}

function plantingOf(mutation: Mutation): string {
  return createHash("sha256").update(JSON.stringify(mutation)).digest("hex").slice(0, 8);
}
