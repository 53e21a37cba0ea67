export {
  type BenchResult,
  type Compared,
  compareResults,
  planDifferences,
} from "./bench-result.ts";
export { sqliteCeiling, syncCeiling } from "./ceilings/disk-ceilings.ts";
export { streamCeiling } from "./ceilings/stream-ceiling.ts";
export type { LatencySummary } from "./latencies.ts";
export type { BenchEvents } from "./load/load-fleet.ts";
export { type BenchPlan, PLAN_DEFAULTS } from "./plan.ts";
export { runBench } from "./run-bench.ts";
export { type Distribution, WORKLOAD_NAMES, WORKLOADS, type WorkloadName } from "./workload.ts";
