// Runs seeds with one bad node. Prints each shortfall, and then the slowest time of each call.
import { parseArgs } from "node:util";
import { FAULTS } from "../test/one-bad-node/faults.ts";
import { PROGRAMS } from "../test/one-bad-node/programs.ts";
import { LAYOUTS, runSeed } from "../test/one-bad-node/run-seed.ts";
import { shortfalls } from "../test/one-bad-node/shortfalls.ts";
import { watchTimeLimit } from "./time-limit.ts";

const { values } = parseArgs({
  options: {
    from: { type: "string", default: "1" },
    count: { type: "string", default: "50" },
    layout: { type: "string" },
    fault: { type: "string" },
    calls: { type: "string" },
  },
});
const { layout, fault } = values;
const [first, count, programs] = [
  Number(values.from),
  Number(values.count),
  values.calls?.split(","),
];
const lacks = (table: object, name?: string) => name !== undefined && !Object.hasOwn(table, name);
if (
  ![first, count].every((each) => Number.isSafeInteger(each) && each > 0) ||
  lacks(LAYOUTS, layout) ||
  lacks(FAULTS, fault?.replace(/^flapping-/, "")) ||
  programs?.some((name) => lacks(PROGRAMS, name))
) {
  console.error(`usage: one-bad-node [--from SEED] [--count SEEDS]
  [--layout ${Object.keys(LAYOUTS).join("|")}]
  [--fault [flapping-]${Object.keys(FAULTS).join("|")}]
  [--calls ${Object.keys(PROGRAMS)}]`);
  process.exit(2);
}
const slowest = new Map<string, { tookMs: number; seed: number }>();
const isOver = watchTimeLimit();
for (let seed = first; seed < first + count && !isOver(); seed++) {
  const run = await runSeed(seed, { layout, fault, programs });
  const found = shortfalls(run);
  console.log(
    [`${run.title}: ${run.samples.length} calls, ${found.length} shortfalls`, ...found].join(
      "\n  ",
    ),
  );
  if (found.length > 0) process.exitCode = 1;
  for (const { call, tookMs } of run.samples)
    if (tookMs >= (slowest.get(call)?.tookMs ?? 0)) slowest.set(call, { tookMs, seed });
}
console.log("\n| call | slowest, in ms | seed |\n|---|--:|--:|");
for (const [call, { tookMs, seed }] of slowest)
  console.log(`| ${call} | ${Math.round(tookMs)} | ${seed} |`);
