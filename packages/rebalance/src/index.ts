export {
  type BeginChangeOptions,
  beginChange,
  type ChangeRequest,
  nodesOf,
} from "./begin-change.ts";
export type { ChangeBlocker } from "./blockers.ts";
export type { ChangeVerdict } from "./change-orders.ts";
export {
  abortChange,
  pauseChange,
  raiseFeatureLevel,
  resumeChange,
  stepToEpoch,
  throttleChange,
} from "./change-orders.ts";
export type { Amendment, Blocker, ChangeScene, Step } from "./deprecated.ts";
export { forceRing, STEPS_UNHEARD } from "./force-ring.ts";
export { gainsAnew } from "./gains-anew.ts";
export { type ChangeStep, nextStep, type RingReports } from "./next-step.ts";
export { type ChangePlan, type NodePlan, type PlacementPlan, planChange } from "./plan-change.ts";
export { countToOverlapEveryQuorum, type QuorumRules, weakestRules } from "./quorum-rules.ts";
export type {
  HintReport,
  LeftoverReport,
  NodeRingReport,
  ScanReport,
} from "./report.ts";
export type {
  NewestRecord,
  ReplaceOutcome,
  RingChanges,
  RingRegister,
} from "./ring-register.ts";
export { type ScanDuty, scanDuties } from "./scan-duties.ts";
export { type CopyProgress, copyProgress } from "./scan-progress.ts";
