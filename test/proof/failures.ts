// The proof `failures`. Five real processes are under a constant load through the SDK, and suffer four faults, one
// after the other. SECONDS=n shortens each phase, to try the proof itself.

import { loadavg } from "node:os";
import { monitorEventLoopDelay } from "node:perf_hooks";
import { setTimeout as sleep } from "node:timers/promises";
import { connect, type Store } from "@coterie/client";
import { FaultyCluster } from "../failures/faulty-cluster.ts";
import { hintsDrained, missingCopies } from "../failures/on-all-primaries.ts";
import { quantileMs, startLoad, type Timed } from "../support/load.ts";

const CALLS_PER_SECOND = 100;
const HEALTHY_S = Number(process.env["SECONDS"] ?? 20);
const FAULT_S = Number(process.env["SECONDS"] ?? 30);
/** The limit for each call during a fault. The typical p99 alone would not show a stall at its beginning. */
const SLOWEST_MS = 300;
/** If the spans without a fault differ by more than this factor, the machine is too busy to judge latency. */
const NOISE = 2;
const DRAIN_MS = 120_000;
const WINDOW_MS = 5_000;

interface Fault {
  readonly name: string;
  readonly node: string;
  readonly harm: () => unknown;
  readonly heal: () => unknown;
}

interface Row {
  readonly fault: Fault;
  readonly healthy: readonly Timed[];
  readonly harmed: readonly Timed[];
  readonly calls: number;
  readonly drainedS: number;
  readonly writes: number;
  readonly missing: readonly string[];
  readonly failures: readonly Timed[];
  readonly leftOut: number;
  readonly clientLagMs: number;
}

const faulty = await FaultyCluster.start(5, true);
const { cluster } = faulty;
const signal = (id: string, name: NodeJS.Signals) => cluster.process(id).signal(name);
const faults: readonly Fault[] = [
  {
    name: "SIGKILL",
    node: "n2",
    harm: () => cluster.kill("n2"),
    heal: () => cluster.restart("n2"),
  },
  {
    name: "SIGSTOP, SIGCONT",
    node: "n3",
    harm: () => signal("n3", "SIGSTOP"),
    heal: () => signal("n3", "SIGCONT"),
  },
  {
    name: "cut off",
    node: "n4",
    harm: () => faulty.cut("n4"),
    heal: () => faulty.mend("n4"),
  },
  {
    name: "500 ms an answer",
    node: "n5",
    harm: () => faulty.slow("n5", 500),
    heal: () => faulty.slow("n5", 0),
  },
];

const rows: Row[] = [];
try {
  const store = await connect(cluster.addresses, { timeoutMs: 5_000 });
  await warmUp(store);
  for (const fault of faults) {
    console.error(`${fault.name} of ${fault.node}`);
    rows.push(await suffer(store, fault));
  }
  store.close();
} finally {
  await faulty.stop();
}
process.exitCode = report() ? 0 : 1;

/** Lets compilers, connections and caches settle before anything is measured. */
async function warmUp(store: Store): Promise<void> {
  const load = startLoad({ via: store, bucket: "proof", pace: { perSecond: CALLS_PER_SECOND } });
  await sleep(HEALTHY_S * 500);
  await load.stop();
}

async function suffer(store: Store, fault: Fault): Promise<Row> {
  const lag = monitorEventLoopDelay({ resolution: 10 });
  lag.enable();
  const load = startLoad({ via: store, bucket: "proof", pace: { perSecond: CALLS_PER_SECOND } });
  const beganMs = performance.now();
  await sleep(HEALTHY_S * 1_000);
  const faultMs = performance.now();
  await fault.harm();
  await sleep(faultMs + FAULT_S * 1_000 - performance.now());
  const healMs = performance.now();
  await fault.heal();
  await cluster.settled();
  await load.stop();
  const drainedS = await hintsDrained(cluster, DRAIN_MS);
  const missing = await missingCopies(cluster, load.bucket, load.acknowledged.keys());
  const failures = load.calls.filter(({ error }) => error !== undefined);
  for (const { error, dueMs } of failures) {
    console.error(`${Math.round(dueMs - faultMs)} ms after the fault: ${error}`);
  }
  return {
    fault,
    healthy: load.between(beganMs, faultMs),
    harmed: load.between(faultMs, healMs),
    calls: load.calls.length,
    drainedS,
    writes: load.acknowledged.size,
    missing,
    failures,
    leftOut: load.leftOut,
    clientLagMs: lag.percentile(99) / 1e6,
  };
}

function report(): boolean {
  const healthyMs = rows.map(({ healthy }) => typicalP99Ms(healthy));
  const isNoisy = Math.max(...healthyMs) > NOISE * Math.min(...healthyMs);
  console.log(
    `Five nodes, N=3, sloppy R=W=2, ${CALLS_PER_SECOND} calls/s through the SDK, puts and gets in turn; latency counts
from the moment a call was due. Healthy: the ${HEALTHY_S} s before the fault. The fault stands for ${FAULT_S} s.
p99 is the median over spans of ${WINDOW_MS / 1_000} s, so that a moment in which the machine did something else counts once.
"Cut off" is done by ${faulty.cutBy}, "500 ms an answer" by a proxy before the node.
`,
  );
  table([
    ["fault", "calls", "failed", "healthy p50", "p99", "fault: slowest", "p50", "p99", "ratio"],
    ...rows.map(({ fault, healthy, harmed, calls, failures }) => [
      `${fault.name} (${fault.node})`,
      String(calls),
      String(failures.length),
      ms(quantileMs(healthy, 0.5)),
      ms(typicalP99Ms(healthy)),
      ms(quantileMs(harmed, 1)),
      ms(quantileMs(harmed, 0.5)),
      ms(typicalP99Ms(harmed)),
      `× ${(typicalP99Ms(harmed) / typicalP99Ms(healthy)).toFixed(2)}`,
    ]),
  ]);
  console.log("\nAfter healing:\n");
  table([
    [
      "fault",
      "acknowledged writes",
      "hints gone after",
      "copies missing on primaries",
      "client's own lag p99",
    ],
    ...rows.map(({ fault, writes, drainedS, missing, clientLagMs }) => [
      fault.name,
      String(writes),
      `${drainedS.toFixed(1)} s`,
      String(missing.length),
      ms(clientLagMs),
    ]),
  ]);
  const isWhole = rows.every(
    ({ failures, missing }) => failures.length === 0 && missing.length === 0,
  );
  const isQuick = rows.every(
    ({ harmed }, i) =>
      quantileMs(harmed, 1) < SLOWEST_MS && typicalP99Ms(harmed) < 2 * healthyMs[i]!,
  );
  console.log(`
No call fails, and every acknowledged write is on all its primaries: ${isWhole ? "yes" : "NO"}.
From the first moment of each fault, no call takes ${SLOWEST_MS} ms, and p99 is below twice its healthy value: ${isQuick ? "yes" : "NO"}.`);
  if (isNoisy) {
    const span = `${ms(Math.min(...healthyMs))} to ${ms(Math.max(...healthyMs))}`;
    console.log(
      `The healthy p99 alone went from ${span} in this run (load average ${loadavg()[0]!.toFixed(1)}): the machine was too
busy with other things for the p99 of these few calls to mean much. Run it again on a quiet one.`,
    );
  }
  return isWhole && isQuick;
}

function typicalP99Ms(calls: readonly Timed[]): number {
  const fromMs = calls.reduce((least, { dueMs }) => Math.min(least, dueMs), Number.MAX_VALUE);
  const spans: Timed[][] = [];
  for (const call of calls) {
    const span = Math.floor((call.dueMs - fromMs) / WINDOW_MS);
    spans[span] ??= [];
    spans[span].push(call);
  }
  const each = spans.map((span) => quantileMs(span, 0.99)).sort((x, y) => x - y);
  return each[Math.floor(each.length / 2)] ?? 0;
}

function ms(value: number): string {
  return `${value.toFixed(1)} ms`;
}

function table(lines: readonly (readonly string[])[]): void {
  const widths = lines[0]!.map((_, column) =>
    Math.max(...lines.map((line) => line[column]!.length)),
  );
  for (const line of lines) {
    const cells = line.map((cell, column) =>
      column === 0 ? cell.padEnd(widths[column]!) : cell.padStart(widths[column]!),
    );
    console.log(cells.join("  ").trimEnd());
  }
}
