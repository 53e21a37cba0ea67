// The proof `first-seconds`. It measures what users meet first: how long a node takes to start, how fast it is right
// after that, and how long one `coterie get` takes. Each turn starts all nodes again, and compares their first seconds
// of load with a later time. `--quick` uses fewer keys, turns and seconds, and judges nothing.
import { type BenchPlan, PLAN_DEFAULTS, runBench } from "@coterie/bench";
import { coterie } from "../support/coterie-process.ts";
import { RealCluster } from "../support/real-cluster.ts";
import { type FirstSecondsTurn, firstSecondsTable } from "./report/first-seconds-table.ts";
import { median } from "./report/median.ts";
import { thousands } from "./report/text-table.ts";

const isQuick = process.argv.includes("--quick");
const TURNS = isQuick ? 1 : 5;
const RECORDS = isQuick ? 10_000 : 100_000;
/** The two measured windows, and the load between them. */
const SECONDS = isQuick ? { cold: 3, between: 3, warm: 3 } : { cold: 30, between: 45, warm: 30 };
const COMMANDS = 11;

const cluster = await RealCluster.start(3);
try {
  console.error(`writing ${thousands(RECORDS)} keys`);
  await rateOf({ workload: "get", load: true, seconds: 1 });
  await timeCommand("put", "greetings", "first", "hello");
  const turns: FirstSecondsTurn[] = [];
  for (let turn = 1; turn <= TURNS; turn++) {
    console.error(`turn ${turn} of ${TURNS}`);
    turns.push(await measureTurn(turn));
  }
  const { table, missed } = firstSecondsTable(turns);
  console.log(
    `Turns: ${TURNS}. Puts of 100 B to ${thousands(RECORDS)} keys, ${PLAN_DEFAULTS.loop.concurrency} in flight. Cold: the first ${SECONDS.cold} s of puts after a start, before which each key was read once. Warm: ${SECONDS.warm} s after ${SECONDS.cold + SECONDS.between} s of puts.\n\n${table}\n`,
  );
  if (!isQuick) {
    console.log(missed.length === 0 ? "all goals are met" : missed.join("\n"));
    if (missed.length > 0) process.exitCode = 1;
  }
} finally {
  await cluster.stop();
}

async function measureTurn(turn: number): Promise<FirstSecondsTurn> {
  const ids = cluster.nodes.map(({ id }) => id);
  await cluster.end(...ids);
  const startS = await secondsOf(() => cluster.restart(...ids));
  await cluster.settled();
  const cold = await rateOf({ seconds: SECONDS.cold, seed: 2 * turn });
  const later = { warmupSeconds: SECONDS.between, seconds: SECONDS.warm };
  const warm = await rateOf({ ...later, seed: 2 * turn + 1 });
  const commands: number[] = [];
  while (commands.length < COMMANDS) commands.push(await timeCommand("get", "greetings", "first"));
  return { startS, cold, warm, commandS: median(commands) };
}

/** Requests per second. Before its puts, the load reads each key once, to learn its context. */
async function rateOf(plan: Partial<BenchPlan>): Promise<number> {
  const { throughput, errors, firstError } = await runBench({
    ...PLAN_DEFAULTS,
    addresses: cluster.nodes.map(({ address }) => address),
    records: RECORDS,
    workload: "put",
    load: false,
    learn: plan.workload === undefined,
    warmupSeconds: 0,
    ...plan,
  });
  if (errors > 0) throw new Error(`${errors} requests failed. The first: ${firstError}`);
  return throughput;
}

/** Seconds from the start of the command's process to its end. */
function timeCommand(...args: string[]): Promise<number> {
  return secondsOf(async () => {
    const { code, stderr } = await coterie(args, { env: { COTERIE_CLUSTER: cluster.addresses } });
    if (code !== 0) throw new Error(`coterie ${args.join(" ")} ended with ${code}: ${stderr}`);
  });
}

async function secondsOf(work: () => Promise<void>): Promise<number> {
  const beganMs = performance.now();
  await work();
  return (performance.now() - beganMs) / 1_000;
}
