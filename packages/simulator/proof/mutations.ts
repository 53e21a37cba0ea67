// Plants one bug after another in the store, and looks whether the simulator finds it:
// tsx proof/mutations.ts [--only PART_OF_A_NAME]...
import { availableParallelism } from "node:os";
import { parseArgs } from "node:util";
import { inLanes } from "@coterie/core";
import { type Finding, findBug } from "../test/mutations/find-bug.ts";
import { LIKELY_SEEDS } from "../test/mutations/likely-seeds.ts";
import type { Mutation } from "../test/mutations/mutation.ts";
import { MUTATIONS } from "../test/mutations/mutations.ts";
import { watchTimeLimit } from "./time-limit.ts";

// Every run begins anew, so `--again` changes nothing. Scripts for earlier releases pass it.
const { only } = parseArgs({
  options: { only: { type: "string", multiple: true }, again: { type: "boolean" } },
}).values;
const unknown = only?.find((part) => !MUTATIONS.some(({ name }) => name.includes(part)));
if (unknown !== undefined) {
  console.error(`no planted bug has "${unknown}" in its name: they are in test/mutations/`);
  process.exit(2);
}
const isOver = watchTimeLimit();
const findings: Record<string, Finding> = {};
const chosen = MUTATIONS.filter(({ name }) => only?.some((part) => name.includes(part)) ?? true);
await inLanes(chosen, availableParallelism, plant);
print();

async function plant(mutation: Mutation): Promise<void> {
  if (isOver()) return;
  const beganMs = performance.now();
  let finding: Finding = { by: "nothing" };
  try {
    finding = await findBug(mutation, { likelySeed: LIKELY_SEEDS[mutation.name] });
  } catch (error) {
    // Ctrl-C also ends the processes that look for bugs.
    if (isOver()) return;
    console.error(`the search for "${mutation.name}" has failed: ${error}`);
  }
  findings[mutation.name] = finding;
  const progress = `${Object.keys(findings).length}/${chosen.length}`;
  const seconds = ((performance.now() - beganMs) / 1000).toFixed(1);
  const outcome = finding.by === "nothing" ? "MISSED" : `found by ${finderOf(finding)}`;
  console.error(`${progress} ${seconds} s, ${outcome}: ${mutation.name}`);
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
