import type { LatencySummary } from "./latencies.ts";
import type { Failures } from "./load/failures.ts";
import type { BenchPlan } from "./plan.ts";

/** What a run measured. `coterie bench --json` prints it. Times of operations are in milliseconds. */
export interface BenchResult {
  readonly workload: string;
  /** Number of successful operations that were answered within the measured window. */
  readonly operations: number;
  /** Length of the window. */
  readonly seconds: number;
  /** Operations per second. */
  readonly throughput: number;
  readonly errors: number;
  readonly errorsByKind: Readonly<Record<string, number>>;
  readonly firstError?: string;
  readonly firstErrorByKind?: Readonly<Record<string, string>>;
  /** Latencies of successful operations that were to start in the window, measured from that moment. */
  readonly latencyMs: LatencySummary;
  readonly latencyMsByOperation: Readonly<Record<string, LatencySummary>>;
  readonly plan: BenchPlan;
  /** The records that the load phase has written, and its attempts that failed. */
  readonly load?: { readonly records: number; readonly seconds: number } & Partial<Failures>;
  /** Number of updates that had to read first, because nothing of their key had been seen. */
  readonly readsBeforeWrites: number;
  /** Number of times that a compare-and-set found a newer version, and was sent again. Only of linearizable buckets. */
  readonly conflicts?: number;
  /** Number of reads within the window that found no value. They cost less than others. */
  readonly readsWithoutValue: number;
  /** Siblings of the keys that were read at the end. `mean` covers only keys that have a value. */
  readonly siblings: { readonly keys: number; readonly mean: number; readonly max: number };
  /** Microseconds of CPU, user and system, for each operation. */
  readonly cpuUsPerOperation: {
    readonly load: number;
    /** By address. Only nodes on this machine. */
    readonly nodes: Readonly<Record<string, number>>;
    /** The sum of all nodes. Absent if one of them is on another machine. */
    readonly allNodes?: number;
  };
  /** Highest memory use that was seen, in bytes. */
  readonly memory: { readonly load: number; readonly nodes: Readonly<Record<string, number>> };
}

/** One figure of two results. `ratio` is `after` divided by `before`. */
export interface Compared {
  readonly figure: string;
  readonly before: number;
  readonly after: number;
  readonly ratio: number;
}

/** The figures in which two runs of the same plan can differ. */
export function compareResults(before: BenchResult, after: BenchResult): Compared[] {
  const figures: [string, (result: BenchResult) => number | undefined][] = [
    ["operations/s", ({ throughput }) => throughput],
    ["errors", ({ errors }) => errors],
    ["mean ms", ({ latencyMs }) => latencyMs.mean],
    ["p50 ms", ({ latencyMs }) => latencyMs.p50],
    ["p95 ms", ({ latencyMs }) => latencyMs.p95],
    ["p99 ms", ({ latencyMs }) => latencyMs.p99],
    ["p99.9 ms", ({ latencyMs }) => latencyMs.p999],
    ["max ms", ({ latencyMs }) => latencyMs.max],
    ["node CPU µs/op", ({ cpuUsPerOperation }) => cpuUsPerOperation.allNodes],
    ["load CPU µs/op", ({ cpuUsPerOperation }) => cpuUsPerOperation.load],
    ["siblings, mean", ({ siblings }) => siblings.mean],
  ];
  return figures.flatMap(([figure, of]) => {
    const [was, is] = [of(before), of(after)];
    if (was === undefined || is === undefined) return [];
    return [{ figure, before: was, after: is, ratio: was === is ? 1 : is / was }];
  });
}

/** Lists the differences between the plans of two results. If the list is empty, the results can be compared. */
export function planDifferences(before: BenchResult, after: BenchResult): string[] {
  const names = new Set([...Object.keys(before.plan), ...Object.keys(after.plan)]);
  const of = ({ plan }: BenchResult, name: string): string =>
    JSON.stringify(plan[name as keyof BenchPlan]) ?? "not set";
  return [...names]
    .filter((name) => name !== "addresses" && name !== "bucket" && name !== "load")
    .filter((name) => of(before, name) !== of(after, name))
    .map((name) => `${name}: ${of(before, name)} and ${of(after, name)}`);
}
