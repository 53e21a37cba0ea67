// Plants one bug after another in the store, and looks whether its test fails:
// tsx proof/mutations.ts [--only PART_OF_A_NAME]... [--check]
import { availableParallelism } from "node:os";
import { parseArgs } from "node:util";
import { inLanes } from "@coterie/core";
import { findBug, staleParts } from "../test/mutations/find-bug.ts";
import type { Mutation } from "../test/mutations/mutation.ts";
import { MUTATIONS } from "../test/mutations/mutations.ts";
import { watchTimeLimit } from "./time-limit.ts";

// Every run begins anew, so `--again` changes nothing. Scripts for earlier releases pass it.
const { only, check } = parseArgs({
  options: {
    only: { type: "string", multiple: true },
    check: { type: "boolean" },
    again: { type: "boolean" },
  },
}).values;
const unknown = only?.find((part) => !MUTATIONS.some(({ name }) => name.includes(part)));
if (unknown !== undefined) {
  console.error(`no planted bug has "${unknown}" in its name: they are in test/mutations/`);
  process.exit(2);
}
const chosen = MUTATIONS.filter(({ name }) => only?.some((part) => name.includes(part)) ?? true);
const stale = chosen.flatMap((bug) => staleParts(bug).map((part) => `"${bug.name}": ${part}`));
if (stale.length > 0) {
  console.log(`These bugs are stale. Build, or update test/mutations/.\n${stale.join("\n")}`);
  process.exit(1);
}
if (check) {
  console.log(`${chosen.length} bugs fit the code and the titles of their tests`);
  process.exit(0);
}

const isOver = watchTimeLimit();
/** How the test of each planted bug has failed. Undefined: it has missed the bug. */
const failures = new Map<Mutation, string | undefined>();
await inLanes(chosen, availableParallelism, plant);
print();

async function plant(bug: Mutation): Promise<void> {
  if (isOver()) return;
  const beganMs = performance.now();
  let failure: string | undefined;
  try {
    failure = await findBug(bug);
  } catch (error) {
    // Ctrl-C also ends the processes that run the tests.
    if (isOver()) return;
    console.error(`"${bug.name}" could not be tried: ${error}`);
  }
  failures.set(bug, failure);
  const seconds = ((performance.now() - beganMs) / 1000).toFixed(1);
  const outcome = failure === undefined ? "MISSED" : "found";
  console.error(`${failures.size}/${chosen.length} ${seconds} s, ${outcome}: ${bug.name}`);
}

function print(): void {
  const planted = chosen.filter((bug) => failures.has(bug));
  console.log("| rule | test | failure |\n|---|---|---|");
  for (const bug of planted) {
    const failure = failures.get(bug)?.slice(0, 120) ?? "MISSED";
    console.log(`| ${bug.name} | ${bug.test.file}: ${bug.test.title} | ${failure} |`);
  }
  const missed = planted.filter((bug) => failures.get(bug) === undefined).length;
  console.log(
    `\n${planted.length} of ${MUTATIONS.length} bugs were planted, and ${missed} of them were missed`,
  );
  process.exitCode = missed === 0 ? 0 : 1;
}
