import {
  type BenchResult,
  compareResults,
  type LatencySummary,
  planDifferences,
} from "@coterie/bench";
import { bytesToText, countToText, quantityToText, table } from "../../shared/output/table.ts";
import { colors, note, print, type Terminal } from "../../shared/output/terminal.ts";

/** Ten fields of 100 bytes. */
const YCSB_BYTES = 1_000;

/** The workloads `put` and `get` are ours. */
function isOfYcsb(workload: string): boolean {
  return workload.length === 1;
}

export function printResult(terminal: Terminal, result: BenchResult): void {
  const { dim, red, yellow } = colors(terminal);
  const { plan, load, siblings, cpuUsPerOperation: cpu, memory } = result;
  const { readsWithoutValue, readsBeforeWrites, conflicts = 0 } = result;
  const { loop, clients = plan.processes } = plan;
  const how =
    loop.type === "closed" ? `${loop.concurrency} in flight` : `${loop.perSecond}/s offered`;
  const size = `${countToText(plan.records)} keys of ${bytesToText(plan.fields * plan.fieldBytes)}`;
  const isSmaller = isOfYcsb(result.workload) && plan.fields * plan.fieldBytes < YCSB_BYTES;
  print(
    terminal,
    dim(
      `workload ${result.workload}, ${plan.mode}, ${size}, ${how} from ${quantityToText(clients, "client")}`,
    ),
  );
  if (isSmaller) print(terminal, dim("YCSB's own records have 1,000 bytes: --fields 10"));
  print(
    terminal,
    `${countToText(Math.round(result.throughput))} operations/s over ${result.seconds} s`,
  );
  const rows = Object.entries(result.latencyMsByOperation);
  const all: [string, LatencySummary][] = rows.length > 1 ? [["all", result.latencyMs]] : [];
  print(
    terminal,
    table(
      terminal,
      ["ms", "mean", "p50", "p95", "p99", "p99.9", "max"],
      [...rows, ...all].map(([name, { mean, p50, p95, p99, p999, max }]) => [
        name,
        ...[mean, p50, p95, p99, p999, max].map((value) => value.toFixed(2)),
      ]),
    ),
  );
  if (result.errors === 0) {
    print(terminal, dim("no errors"));
  } else {
    const kinds = Object.entries(result.errorsByKind).map(([kind, count]) => `${count} ${kind}`);
    print(terminal, red(`${result.errors} errors: ${kinds.join(", ")}`));
    printCauses(terminal, result);
  }
  if (readsWithoutValue > 0) {
    const cure = plan.load ? "" : ": leave out --no-load, so that the keys are written first";
    print(terminal, yellow(`${quantityToText(readsWithoutValue, "read")} found no value${cure}`));
  }
  if (readsBeforeWrites > 0) {
    const reads = quantityToText(readsBeforeWrites, "update");
    const cure = "that is part of their latency, and --learn does it before";
    print(terminal, dim(`${reads} had to read the key first: ${cure}`));
  }
  if (conflicts > 0) {
    const times = quantityToText(conflicts, "compare-and-set");
    print(terminal, dim(`${times} came too late for the version, and had to try again`));
  }
  if (load !== undefined) {
    const rate = countToText(Math.round(load.records / Math.max(load.seconds, 0.001)));
    print(terminal, dim(`loaded ${countToText(load.records)} records, ${rate}/s`));
    const failed = Object.values(load.errorsByKind ?? {}).reduce((sum, count) => sum + count, 0);
    if (failed > 0) {
      const missing = quantityToText(plan.records - load.records, "record");
      print(
        terminal,
        yellow(`${quantityToText(failed, "attempt")} failed while loading, ${missing} left out`),
      );
      printCauses(terminal, load);
    }
  }
  print(
    terminal,
    dim(`siblings of ${siblings.keys} keys: mean ${siblings.mean}, most ${siblings.max}`),
  );
  const nodes = Object.entries(cpu.nodes).map(([address, us]) => `${address} ${us.toFixed(0)}`);
  const known = nodes.length === 0 ? "nodes are not on this machine (not known)" : nodes.join(", ");
  const total = cpu.allNodes === undefined ? "" : `; all nodes ${cpu.allNodes.toFixed(0)}`;
  print(
    terminal,
    dim(`CPU µs an operation: ${known}${total}; load generator ${cpu.load.toFixed(0)}`),
  );
  const held = Object.entries(memory.nodes).map(
    ([address, bytes]) => `${address} ${bytesToText(bytes)}`,
  );
  if (held.length > 0) print(terminal, dim(`memory: ${held.join(", ")}`));
}

function printCauses(
  terminal: Terminal,
  {
    errorsByKind = {},
    firstErrorByKind = {},
  }: Partial<Pick<BenchResult, "errorsByKind" | "firstErrorByKind">>,
): void {
  for (const [kind, count] of Object.entries(errorsByKind)) {
    print(terminal, colors(terminal).dim(`${count} ${kind}, the first: ${firstErrorByKind[kind]}`));
  }
}

export function printComparison(terminal: Terminal, before: BenchResult, after: BenchResult): void {
  for (const difference of planDifferences(before, after)) {
    note(terminal, `the two ran differently in ${difference}`);
  }
  print(
    terminal,
    table(
      terminal,
      ["", "before", "after", "after / before"],
      compareResults(before, after).map((each) => [
        each.figure,
        each.before.toFixed(2),
        each.after.toFixed(2),
        each.ratio.toFixed(3),
      ]),
    ),
  );
}
