// Runs seeds of a large cluster on one core. `--log` prints the log of each run to stderr.
import { parseArgs } from "node:util";
import { simulateLarge } from "../test/many-nodes/simulate-large.ts";
import { watchTimeLimit } from "./time-limit.ts";

const { values } = parseArgs({
  options: {
    nodes: { type: "string", default: "30" },
    from: { type: "string", default: "1" },
    count: { type: "string", default: "12" },
    log: { type: "boolean" },
  },
});
const nodes = Number(values.nodes);
const first = Number(values.from);
const count = Number(values.count);
if (![nodes, first, count].every((each) => Number.isSafeInteger(each) && each > 0) || nodes < 6) {
  console.error("usage: many-nodes [--nodes 6 or more] [--from SEED] [--count SEEDS] [--log]");
  process.exit(2);
}
const isOver = watchTimeLimit();
for (let seed = first; seed < first + count && !isOver(); seed++) {
  const startMs = performance.now();
  const report = await simulateLarge(seed, nodes);
  const { violations, story, features, schedule, events, virtualSeconds } = report;
  const parts = [
    `seed ${seed}: ${violations.length} violations`,
    ...story.map(
      ({ what, seconds, calls, ok }) => `${what} (${seconds} s, ${ok}/${calls} calls ok)`,
    ),
    `${schedule.length} other faults`,
    `features: ${features.join(" ") || "none"}`,
    `${events} events and ${Math.round(virtualSeconds)} virtual s`,
    `took ${Math.round((performance.now() - startMs) / 1_000)} s`,
  ];
  if (values.log) for (const event of report.log) console.error(JSON.stringify(event));
  console.log(parts.join("; "));
  for (const { checker, key = "", detail } of violations.slice(0, 10))
    console.log(`  ${checker} ${key}: ${detail}`);
  if (violations.length > 0) process.exitCode = 1;
}
