// Runs many seeds with mixed faults on all cores: tsx proof/simulate.ts NAME [--from SEED]
import { availableParallelism } from "node:os";
import { parseArgs } from "node:util";
import { Campaign, FAULT_KINDS, type SimulationOptions, simulateSeeds } from "@coterie/simulator";
import { watchTimeLimit } from "./time-limit.ts";

/** The runs of a proof. They have all faults. */
interface Runs extends Omit<SimulationOptions, "seed" | "faults"> {
  readonly seeds: number;
  /** Its seeds begin after this one. Default 0. */
  readonly afterSeed?: number;
}

/** All ambushes on collection rounds, on ring changes, or on both. */
const AMBUSHES = { nodes: 7, operations: 300, deletes: true, ringChanges: true, ambushes: true };

const FEATURES = {
  ...AMBUSHES,
  linearizable: true,
  types: true,
  sdk: true,
  ranges: true,
  feed: true,
  consumers: true,
  watches: true,
  bookmarks: true,
  expiry: true,
  lifecycle: true,
  transactions: true,
  backup: true,
  indexes: true,
  pages: true,
  listings: true,
};

const PROOFS: Readonly<Record<string, Runs>> = {
  simulate: { seeds: 10_000, nodes: 5, operations: 1_000 },
  deletes: { seeds: 3_000, nodes: 5, operations: 300, deletes: true },
  ambushes: { seeds: 400, ...AMBUSHES },
  linearizable: { seeds: 10_000, nodes: 5, operations: 300, linearizable: true },
  transactions: { seeds: 5_000, nodes: 5, operations: 300, transactions: true },
  backups: { seeds: 2_000, nodes: 5, operations: 300, backup: true },
  listings: { seeds: 2_000, nodes: 5, operations: 150, listings: true, deletes: true },
  types: { seeds: 10_000, nodes: 5, operations: 300, types: true },
  // Other seeds than those of tests and of daily work, which the code is known to pass.
  "fresh-ambushes": { seeds: 10_000, afterSeed: 2_000_000, ...AMBUSHES },
  "one-region": { seeds: 10_000, afterSeed: 1_000_000, ...FEATURES },
  cells: { seeds: 2_000, afterSeed: 1_000_000, ...FEATURES, cells: true },
  // With regions, `nodes` is the most that each of them has.
  everything: { seeds: 2_000, afterSeed: 1_000_000, ...FEATURES, nodes: 4, disasters: true },
};

interface Violation {
  readonly seed: number;
  readonly checker: string;
  readonly detail: string;
}

const PROGRESS_SEEDS = 50;
/** On average, each seed must have so many successful calls while another client wrote the same key. */
const OVERLAPPING_MIN = 1;
/** On average, each seed must reach each fault and state so often. */
const REACHED_MIN = 1 / 1_000;

// Every run begins anew, so `--again` changes nothing. Scripts for earlier releases pass it.
const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: { from: { type: "string" }, again: { type: "boolean" } },
});
const proof = PROOFS[positionals[0] ?? ""];
if (proof === undefined || !/^\d{1,15}$/.test(values.from ?? "1")) {
  console.error(`usage: tsx proof/simulate.ts ${Object.keys(PROOFS).join("|")} [--from SEED]`);
  process.exit(2);
}
const { seeds, afterSeed = 0, ...runs } = proof;
const first = Number(values.from ?? afterSeed + 1);
const isOver = watchTimeLimit();
const campaign = new Campaign();
const violations: Violation[] = [];
let done = 0;
await run();
print();

async function run(): Promise<void> {
  const jobs = availableParallelism();
  const results = simulateSeeds({ ...runs, first, count: seeds, jobs, faults: FAULT_KINDS });
  for await (const { seed, report, fault } of results) {
    done++;
    if (report !== undefined) campaign.add(report);
    const found = report?.violations ?? [{ checker: "run", detail: fault ?? "" }];
    for (const { checker, detail } of found) {
      violations.push({ seed, checker, detail: detail.split("\n")[0]! });
    }
    if (found[0]) console.error(`seed ${seed} fails: ${found[0].checker}: ${found[0].detail}`);
    if (isOver()) break;
    if (done % PROGRESS_SEEDS > 0) continue;
    const broken = new Set(violations.map((violation) => violation.seed));
    console.error(`${done} of ${seeds} seeds, violations in [${[...broken].join(" ")}]`);
  }
}

function print(): void {
  const { nodes, operations } = runs;
  const count = (value: number): string => Math.round(value).toLocaleString("en");
  const { user, system } = process.cpuUsage();
  const cpuSeconds = (user + system) / 1e6;
  console.log(
    `${count(done)} seeds, ${nodes} nodes, ${count(operations)} operations each, all faults. To go on: --from ${first + done}`,
  );
  console.log(`violations: ${violations.length}`);
  for (const { seed, checker, detail } of violations.slice(0, 20)) {
    console.log(`  seed ${seed}: ${checker}: ${detail}`);
  }
  console.log(`cluster life: ${count(campaign.virtualSeconds / 3_600)} hours`);
  const speed = [
    `${count((campaign.runs * operations) / cpuSeconds)} operations/s`,
    `${count(campaign.events / cpuSeconds)} events/s`,
  ].join(", ");
  console.log(`per core: ${speed}`);
  for (const kind of ["put", "delete", "get"]) {
    const outcomes = ["ok", "failed", "inDoubt", "invalid"].map((outcome) => `${kind} ${outcome}`);
    const counts = outcomes.map((name) => `${name} ${count(campaign.calls[name] ?? 0)}`);
    console.log(`calls: ${counts.join(", ")}`);
  }
  console.log(
    `calls while another client wrote the same key: ${count(campaign.overlapping)} successful`,
  );
  const titles = { "ledger ": "transactions", "disaster ": "in disasters", "backup ": "backups" };
  for (const [prefix, title] of Object.entries(titles)) {
    const calls = Object.entries(campaign.calls).filter(([name]) => name.startsWith(prefix));
    const counts = calls.sort().map(([name, n]) => `${name.slice(prefix.length)} ${count(n)}`);
    if (counts.length > 0) console.log(`${title}: ${counts.join(", ")}`);
  }
  const { linearizable, types } = campaign;
  if (linearizable !== undefined) {
    const calls = Object.entries(linearizable.calls).sort(([a], [b]) => (a < b ? -1 : 1));
    console.log(
      `linearizable: ${calls.map(([name, times]) => `${name} ${count(times)}`).join(", ")}`,
    );
    console.log(
      `of these while another client wrote the same key: ${count(linearizable.overlapping)}`,
    );
  }
  if (types !== undefined) {
    const changes = Object.entries(types).sort(([a], [b]) => (a < b ? -1 : 1));
    console.log(
      `data types: ${changes.map(([name, times]) => `${name} ${count(times)}`).join(", ")}`,
    );
  }
  const listed = (counts: readonly (readonly [string, number])[]): string =>
    counts.map(([name, times]) => `${name} ${count(times)}`).join(", ");
  console.log(`faults: ${listed([...campaign.faults, ...campaign.disasters])}`);
  console.log(`states: ${listed(campaign.reached)}`);
  const states = campaign.reached.filter(([state]) => runs.cells || state !== "regroup begun");
  const all = [...campaign.faults, ...states];
  const rare = all.filter(([, times]) => times < done * REACHED_MIN);
  console.log(
    `reached in less than one of ${count(1 / REACHED_MIN)} seeds: ${listed(rare) || "none"}`,
  );
  // Ambushes need not reach every fault and state.
  const hasAmbushes = runs.ambushes === true;
  // Runs in which nearly every call fails break no promise, and prove none.
  const overlapping = Math.min(
    campaign.overlapping,
    linearizable?.overlapping ?? Infinity,
    runs.transactions ? (campaign.calls["ledger transfer ok"] ?? 0) : Infinity,
  );
  const hasFewOverlaps = overlapping < done * OVERLAPPING_MIN;
  if (hasFewOverlaps) console.log("too few successful calls have overlapped to prove anything");
  const isWeak = hasFewOverlaps || (!hasAmbushes && done === seeds && rare.length > 0);
  process.exitCode = violations.length === 0 && !isWeak ? 0 : 1;
}
