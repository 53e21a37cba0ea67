// Runs all features for simulated weeks on the same few keys. It fails if any table, row or file keeps growing,
// other than counters by what the manual states.
import { parseArgs } from "node:util";
import { COUNTERS, measureGrowth, PLANTED_LEAK } from "../growth/growth.ts";
import { temporaryDirectory } from "../support/real-cluster.ts";

const { values } = parseArgs({
  options: {
    days: { type: "string", default: "112" },
    seconds: { type: "string", default: "30" },
    all: { type: "boolean" },
  },
});
const days = 8 * Math.ceil(Number(values.days) / 8);
const directory = temporaryDirectory(process.env["TEST_DATA_PARENT"]);
const { sizes, growing, calls } = await measureGrowth({
  days,
  workMs: 1_000 * Number(values.seconds),
  directory: directory.path,
  onDay: (day) => console.error(`day ${day} of ${days}`),
}).finally(directory.remove);

const total = Object.values(calls).reduce((sum, count) => sum + count);
console.log(
  `${days} days, ${total} calls, ${Object.keys(sizes).length} tables. Bytes after each quarter:`,
);
const bySize = Object.entries(sizes).sort(([, a], [, b]) => b.at(-1)! - a.at(-1)!);
for (const [name, bytes] of values.all ? bySize : bySize.slice(0, 20))
  console.log(`${bytes.map((each) => String(each).padStart(10)).join("")}  ${name}`);
const faults = [
  ...growing
    .filter((name) => name !== PLANTED_LEAK)
    .map((name) => `${name} keeps growing: ${sizes[name]!.join(", ")}`),
  ...(growing.includes(PLANTED_LEAK) ? [] : ["the planted leak was not found"]),
  ...Object.keys(calls)
    .filter((name) => calls[name] === 0)
    .map((name) => `"${name}" has never succeeded`),
];
const [first, , , last] = sizes[COUNTERS.table] as [number, number, number, number];
const bytesPerDay = Math.round((last - first) / (0.75 * days));
console.log(
  `Counters grow with each restart of a node: here by ${bytesPerDay} bytes a day, of ${COUNTERS.bytesPerDayMax} allowed.`,
);
console.log(
  faults.length === 0 ? "Nothing else keeps growing, except the planted leak." : faults.join("\n"),
);
if (faults.length > 0) process.exitCode = 1;
