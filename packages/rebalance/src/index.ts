export {
  type BeginChangeOptions,
  beginChange,
  type ChangeRequest,
  type ChangeScene,
  nodesOf,
} from "./begin-change.ts";
export type { Blocker, ChangeBlocker } from "./blockers.ts";
export type { ChangeVerdict } from "./change-orders.ts";
export {
  abortChange,
  pauseChange,
  raiseFeatureLevel,
  resumeChange,
  stepToEpoch,
  throttleChange,
} from "./change-orders.ts";
export { forceRing, STEPS_UNHEARD } from "./force-ring.ts";
export { gainsAnew } from "./gains-anew.ts";
export { type ChangeStep, nextStep, type RingReports, type Step } from "./next-step.ts";
export { type ChangePlan, type NodePlan, type PlacementPlan, planChange } from "./plan-change.ts";
export { countMeetingEveryQuorum, type QuorumRules, weakestRules } from "./quorum-rules.ts";
export type {
  HintReport,
  LeftoverReport,
  NodeRingReport,
  ScanReport,
} from "./report.ts";
export type {
  Amendment,
  NewestRecord,
  ReplaceOutcome,
  RingChanges,
  RingRegister,
} from "./ring-register.ts";
export { type ScanDuty, scanDuties } from "./scan-duties.ts";
export { type CopyProgress, copyProgress } from "./scan-progress.ts";
