// The proof `bulkheads`. A quiet bucket gets 200 puts and gets a second, while another process offers another bucket
// half of the puts that three nodes can do, and then three times as many. `--quick` makes one turn in place of three.
import { fork } from "node:child_process";
import { once } from "node:events";
import { type BenchPlan, type BenchResult, PLAN_DEFAULTS, runBench } from "@coterie/bench";
import { quantileMs, startLoad } from "../support/load.ts";
import { RealCluster } from "../support/real-cluster.ts";
import { median } from "./report/median.ts";
import { textTable, thousands } from "./report/text-table.ts";

const TURNS = process.argv.includes("--quick") ? 1 : 3;
const SECONDS = 5;
const RATIO_MAX = 3;

if (process.argv.includes("--generator")) {
  process.on("message", async (plan: BenchPlan) => process.send!(await runBench(plan)));
} else {
  await measure();
}

async function measure(): Promise<void> {
  const cluster = await RealCluster.start(3);
  const store = await cluster.connect();
  const generator = fork(import.meta.filename, ["--generator"]);
  const run = async (plan: Partial<BenchPlan>): Promise<BenchResult> => {
    generator.send({
      ...PLAN_DEFAULTS,
      addresses: cluster.nodes.map(({ address }) => address),
      workload: "put",
      mode: "lww",
      loop: { type: "closed", concurrency: 256 },
      load: false,
      seconds: SECONDS,
      warmupSeconds: 1,
      ...plan,
    });
    return (await once(generator, "message", { signal: AbortSignal.timeout(60_000) }))[0];
  };
  try {
    const { throughput: capacity } = await run({ warmupSeconds: 6 });
    const quiet = startLoad({ via: store, pace: { perSecond: 200 }, bucket: "quiet" });
    const lines: string[][] = [];
    const p99Beside = async (name: string, plan: Partial<BenchPlan>): Promise<number> => {
      const fromMs = performance.now();
      const { throughput, errorsByKind } = await run(plan);
      const calls = quiet.between(fromMs, performance.now());
      const latencies = [0.5, 0.99].map((quantile) => quantileMs(calls, quantile).toFixed(0));
      lines.push([name, thousands(throughput), JSON.stringify(errorsByKind), ...latencies]);
      return quantileMs(calls, 0.99);
    };
    const offer = (times: number): Promise<number> =>
      p99Beside(`${times} × capacity`, {
        loop: { type: "open", perSecond: Math.round(times * capacity) },
      });
    const ratios: number[] = [];
    try {
      await p99Beside("256 clients", {});
      for (let turn = 0; turn < TURNS; turn++) {
        const calmMs = await offer(0.5);
        ratios.push((await offer(3)) / calmMs);
      }
    } finally {
      await quiet.stop();
    }
    const failed = quiet.failures.length + quiet.leftOut;
    console.log(`capacity, with 256 clients of one bucket: ${thousands(capacity)} puts/s\n`);
    console.log(
      textTable(["busy bucket", "done/s", "not done", "quiet p50 ms", "quiet p99 ms"], lines),
    );
    console.log(`\np99 at 3 against 0.5: ${median(ratios).toFixed(1)} (goal ${RATIO_MAX})`);
    console.log(`failed calls of the quiet bucket: ${failed} of ${quiet.calls.length} (goal 0)`);
    if (median(ratios) > RATIO_MAX || failed > 0) process.exitCode = 1;
  } finally {
    generator.kill();
    store.close();
    await cluster.stop();
  }
}
