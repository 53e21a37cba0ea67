// Overloads three simulated nodes with crowds of clients, and prints what the clients get beside the goals.
import { parseArgs } from "node:util";
import { MIXES, type MixName } from "../test/crowds/calls.ts";
import { CrowdCase, GOALS } from "../test/crowds/crowd-case.ts";
import { watchTimeLimit } from "./time-limit.ts";

/** The load is a multiple of the capacity, or a pause of all nodes under the usual load. */
type Case = readonly [calls: MixName, clients: number, load: number | "pause", timeoutMs: number];

const SAMPLE: readonly Case[] = [
  ["put", 32, 2, 5_000],
  ["put", 1, 10, 1_000],
  ["put", 500, 2, 5_000],
  ["get", 32, 10, 1_000],
  ["linearizable", 32, 2, 5_000],
  ["linearizable", 500, 2, 1_000],
  ["transfer", 32, 2, 5_000],
  ["query", 32, 10, 5_000],
  ["large", 32, 2, 1_000],
  ["hot-map", 32, 2, 5_000],
  ["mix", 1, 2, 5_000],
  ["mix", 32, 10, 5_000],
  ["put", 32, "pause", 5_000],
  ["linearizable", 32, "pause", 5_000],
];

/** Slow nodes make a run cheap. But the heartbeats of a large crowd alone would saturate them. */
function slowdownFor(calls: MixName, clients: number): number {
  if (clients > 100) return 2;
  return calls === "get" ? 12 : 4;
}

const text = { type: "string" } as const;
const { values } = parseArgs({
  options: {
    calls: text,
    clients: text,
    load: text,
    "timeout-ms": text,
    slowdown: text,
    periods: { ...text, default: "3" },
    seed: { ...text, default: "1" },
    "ignore-window": { type: "boolean", default: false },
  },
});
const { calls = "put", clients = "32", load = "2", "timeout-ms": timeout = "5000" } = values;
const amounts = [timeout, values.slowdown ?? 1, load === "pause" ? 1 : load].map(Number);
const counts = [clients, values.periods, values.seed].map(Number);
if (
  !Object.hasOwn(MIXES, calls) ||
  !amounts.every((each) => Number.isFinite(each) && each > 0) ||
  !counts.every((each) => Number.isSafeInteger(each) && each > 0)
) {
  console.error(`usage: crowds [--calls ${Object.keys(MIXES).join("|")}]
  [--clients N] [--load MULTIPLE|pause] [--timeout-ms MS]
  [--slowdown FACTOR] [--periods N] [--seed SEED] [--ignore-window]
The first four flags pick one case in place of the sample.`);
  process.exit(2);
}
const isPicked = ["calls", "clients", "load", "timeout-ms"].some((flag) => flag in values);
const cases: readonly Case[] = isPicked
  ? [[calls as MixName, Number(clients), load === "pause" ? load : Number(load), Number(timeout)]]
  : SAMPLE;

const percent = (share: number, digits = 0): string => `${(100 * share).toFixed(digits)} %`;
const ms = (time: number): string => (Number.isFinite(time) ? `${Math.round(time)} ms` : "none");

function judged(figure: string, meetsGoal: boolean): string {
  if (!meetsGoal) process.exitCode = 1;
  return meetsGoal ? figure : `**${figure}**`;
}

function listed(failures: Record<string, number>): string {
  const each = Object.entries(failures).map(([code, count]) => `${count} ${code}`);
  return each.join(", ") || "none";
}

async function figuresOf(run: CrowdCase, load: Case[2]): Promise<string[]> {
  if (load === "pause") {
    const { failures, successesBySecond } = await run.pause();
    console.error(`successes in each second: ${successesBySecond.join(" ")}`);
    return ["", "", "", "", judged(listed(failures), Object.keys(failures).length === 0)];
  }
  const { outcomes, worstShare, recoveryMs } = await run.overload(load, Number(values.periods));
  const { shareInDoubt, failures, successesBySecond } = outcomes;
  const medianMs = outcomes.latencyMs(0.5);
  console.error(`successes in each second: ${successesBySecond.join(" ")}`);
  return [
    judged(percent(worstShare), worstShare >= GOALS.share),
    judged(percent(shareInDoubt, 2), shareInDoubt < GOALS.shareInDoubt),
    ms(medianMs),
    judged(ms(recoveryMs), recoveryMs <= GOALS.recoveryMs),
    listed(failures),
  ];
}

console.log(`A figure in bold misses its goal.

| calls | clients | load | timeout | capacity | successes in the worst 5 s | writes in doubt | median success | recovery | failures |
|---|--:|--:|--:|--:|--:|--:|--:|--:|---|
| goal | | | | | ${percent(GOALS.share)} | under ${percent(GOALS.shareInDoubt, 1)} | | ${ms(GOALS.recoveryMs)} | none in a pause |`);
const isOver = watchTimeLimit();
for (const [calls, clients, load, timeoutMs] of cases) {
  if (isOver()) break;
  const run = await CrowdCase.begin({
    calls,
    clients,
    timeoutMs,
    seed: Number(values.seed),
    slowdown: Number(values.slowdown ?? slowdownFor(calls, clients)),
    ignoresWindow: values["ignore-window"],
  });
  const capacity = judged(`${Math.round(run.capacity)}/s`, run.capacity > 0);
  const cells = [calls, clients, load, ms(timeoutMs), capacity, ...(await figuresOf(run, load))];
  console.log(`| ${cells.join(" | ")} |`);
  run.close();
}
