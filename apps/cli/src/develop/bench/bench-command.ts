import { readFileSync, writeFileSync } from "node:fs";
import { type Command, InvalidArgumentError, Option } from "@commander-js/extra-typings";
import {
  type BenchPlan,
  type BenchResult,
  PLAN_DEFAULTS,
  runBench,
  WORKLOAD_NAMES,
  WORKLOADS,
} from "@coterie/bench";
import { CoterieError } from "@coterie/client";
import { CliError } from "../../cli-error.ts";
import { cliErrorOf } from "../../shared/connection/client-error.ts";
import { clusterAddresses } from "../../shared/connection/cluster-address.ts";
import {
  addAccessOptions,
  certificateOf,
  wholeNumber,
} from "../../shared/connection/cluster-options.ts";
import { warnOfIdleFlags } from "../../shared/input/idle-flags.ts";
import type { OptionsOf } from "../../shared/input/option-types.ts";
import { printJson, type Terminal } from "../../shared/output/terminal.ts";
import { benchProgress } from "./bench-progress.ts";
import { printComparison, printResult } from "./bench-report.ts";

const COUNT_MAX = 50_000_000;

function declare(command: Command) {
  const of = PLAN_DEFAULTS;
  const [zero, one] = [wholeNumber(0, 1_000_000), wholeNumber(1, 1_000_000)];
  return addAccessOptions(command)
    .addOption(
      new Option("--workload <name>", "mix of operations; see below")
        .choices(WORKLOAD_NAMES)
        .default(of.workload),
    )
    .option("--records <count>", "number of keys", wholeNumber(1, COUNT_MAX), of.records)
    .option("--seconds <s>", "duration of the measurement in seconds", one, of.seconds)
    .option("--warmup <s>", "seconds of load before the measurement begins", zero, of.warmupSeconds)
    .option(
      "--concurrency <n>",
      "number of calls in flight; each answer is followed by the next call",
      one,
      64,
    )
    .option(
      "--rate <ops/s>",
      "fixed number of operations per second, instead of --concurrency",
      one,
    )
    .option(
      "--processes <n>",
      "number of processes that generate the load",
      wholeNumber(1, 256),
      of.processes,
    )
    .option(
      "--clients <n>",
      "number of clients that share the load, each with its own connections; at most --concurrency (default: one for each process)",
      wholeNumber(1, 10_000),
    )
    .option("--bucket <name>", "bucket; created if it does not exist", of.bucket)
    .addOption(
      new Option("--mode <mode>", "mode of a new bucket")
        .choices(["siblings", "lww", "linearizable"])
        .default(of.mode),
    )
    .option("--n <n>", "number of replicas in a new bucket", wholeNumber(1, 64))
    .option("--r <r>", "number of replicas that a read waits for", wholeNumber(1, 64))
    .option("--w <w>", "number of replicas that must have a write on disk", wholeNumber(1, 64))
    .option("--strict", "count primaries only", of.strict)
    .option("--fields <count>", "number of fields in a record; YCSB has 10", one, of.fields)
    .option("--field-bytes <bytes>", "size of a field", wholeNumber(1, 1 << 20), of.fieldBytes)
    .addOption(
      new Option(
        "--distribution <name>",
        "how often each key is used (default: as defined by the workload)",
      ).choices(["uniform", "zipfian", "latest"]),
    )
    .option("--skew <s>", "skew of the zipfian distribution, between 0 and 1", skew, of.skew)
    .option("--seed <seed>", "seed of the random load", wholeNumber(0, 2 ** 48), of.seed)
    .option(
      "--timeout-ms <ms>",
      "deadline of each call in milliseconds",
      wholeNumber(1, 3_600_000),
      of.timeoutMs,
    )
    .option("--calls-max <n>", "calls that a client may run at the same time", one, of.callsMax)
    .option("--no-load", "do not write the keys first, because an earlier run has written them")
    .option(
      "--learn",
      "read every key before the measurement, so that updates need no extra read",
      false,
    )
    .option("--out <file>", "write the result as JSON to a file, for `compare`")
    .option("--json", "print one line of JSON");
}

type Options = OptionsOf<typeof declare>;

export function define(command: Command, terminal: Terminal): void {
  declare(command).action((options) => {
    const { rate, workload, distribution = WORKLOADS[workload].distribution } = options;
    const warn = (flag: string, when: string): void =>
      warnOfIdleFlags(terminal, command, [flag], when);
    if (rate !== undefined) warn("--concurrency", "on the load with --rate");
    if (distribution === "uniform") warn("--skew", "with the uniform distribution");
    if (options.callsMax < options.concurrency)
      warn("--calls-max", `below --concurrency, which is ${options.concurrency}`);
    return bench(terminal, options);
  });
  command
    .command("compare")
    .description("compare two results of `bench --out` or `bench --json`")
    .argument("<before>", "file")
    .argument("<after>", "file")
    .action((before, after) => {
      warnOfIdleFlags(
        terminal,
        command,
        command.options.map(({ long }) => long!),
        "with compare",
      );
      printComparison(terminal, readResult(before), readResult(after));
    });
}

const workloads = Object.entries(WORKLOADS).map(([name, { summary, distribution }]) => {
  return `  ${name.padEnd(4)} ${summary} (${distribution})`;
});

export const help = (program: string): string => `
Workloads: a, b, c, d and f are those of YCSB, with smaller records. Add --fields 10 for YCSB's own size of 1,000 bytes.
${workloads.join("\n")}

Examples:
  ${program} bench --workload a --records 100000 --seconds 15 --concurrency 64
  ${program} bench --workload put --rate 1000 --no-load --out after.json
  ${program} bench --workload put --clients 64 --concurrency 64
  ${program} bench compare before.json after.json

Latency is measured from the time at which an operation should have started. The CPU time of nodes is shown if they
run on this machine. With --mode linearizable, each update is a compare-and-set. Use a bucket of its own for each mode.`;

async function bench(terminal: Terminal, options: Options): Promise<void> {
  const { cluster, tlsCert, tlsKey, tlsCa, concurrency, rate, warmup, out, json, ...rest } =
    options;
  const { mode, r, w, strict } = rest;
  if (mode === "linearizable" && (r !== undefined || w !== undefined || strict)) {
    throw new CliError(
      "usage",
      "--r, --w and --strict do not go with --mode linearizable: each call needs a majority of the replicas",
    );
  }
  if (rate === undefined && concurrency < rest.processes) {
    throw new CliError(
      "usage",
      `--concurrency ${concurrency} is less than --processes ${rest.processes}: each process needs a client`,
    );
  }
  const { clients = rest.processes } = rest;
  if (clients < rest.processes) {
    throw new CliError(
      "usage",
      `--clients ${clients} is less than --processes ${rest.processes}: each process needs a client`,
    );
  }
  if (rate === undefined && concurrency < clients) {
    throw new CliError(
      "usage",
      `--concurrency ${concurrency} is less than --clients ${clients}: each client needs a call`,
    );
  }
  const plan: BenchPlan = {
    ...rest,
    addresses: clusterAddresses(cluster),
    tls: certificateOf(options),
    warmupSeconds: warmup,
    loop: rate === undefined ? { type: "closed", concurrency } : { type: "open", perSecond: rate },
    callsMax: Math.max(options.callsMax, concurrency),
  };
  const progress = benchProgress(terminal, plan);
  try {
    const result = await runBench(plan, progress);
    progress.end();
    if (json) printJson(terminal, result);
    else printResult(terminal, result);
    // At the end, so that a result that cannot be written is at least shown.
    if (out !== undefined) writeFileSync(out, `${JSON.stringify(result)}\n`);
  } catch (error) {
    if (!(error instanceof CoterieError)) throw error;
    throw cliErrorOf(error);
  } finally {
    progress.end();
  }
}

function readResult(file: string): BenchResult {
  let result: Partial<BenchResult>;
  try {
    result = JSON.parse(readFileSync(file, "utf8"));
  } catch (error) {
    throw new CliError("usage", `${file} is not a readable result: ${(error as Error).message}`);
  }
  if (result.latencyMs === undefined || result.plan === undefined) {
    throw new CliError("usage", `${file} is not a result of \`bench --out\` or \`bench --json\``);
  }
  return result as BenchResult;
}

function skew(text: string): number {
  const value = Number(text);
  if (value > 0 && value < 1) return value;
  throw new InvalidArgumentError("It is not a number between 0 and 1.");
}
