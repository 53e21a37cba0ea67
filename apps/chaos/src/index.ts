export { unmountOldDisks } from "./cluster/small-disk.ts";
export { CHAOS_FAULTS, type ChaosFaultKind } from "./faults/fault.ts";
export { canIsolate, isIsolated, runIsolated } from "./network/isolated.ts";
export { type ChaosOptions, type ChaosReport, runChaos } from "./run-chaos.ts";
