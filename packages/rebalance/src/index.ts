export { beginChange, type ChangeRequest, nodesOf } from "./begin-change.ts";
export { handoverBlockers, lastHintBlockers, nodesAcceptedAsLost } from "./blockers.ts";
export { cellAdvice } from "./cell-advice.ts";
export { whyCellsIncomplete, withCells } from "./cell-changes.ts";
export type { ChangeVerdict } from "./change-orders.ts";
export {
  abortChange,
  atRunningLevel,
  changeAsOrdered,
  pauseChange,
  raiseFeatureLevel,
  raiseToRunningLevel,
  resumeChange,
  stepToEpoch,
  throttleChange,
} from "./change-orders.ts";
export { forceRing, STEPS_UNHEARD } from "./force-ring.ts";
export { foreseenBlockers, nextStep, type RingReports } from "./next-step.ts";
export { planChange } from "./plan-change.ts";
export { countToOverlapEveryQuorum, type QuorumRules, weakestRules } from "./quorum-rules.ts";
export { nameRegion } from "./region-changes.ts";
export type {
  HandoverReport,
  HintReport,
  LeftoverReport,
  NodeRingReport,
  ScanReport,
  Side,
} from "./report.ts";
export type {
  NewestRecord,
  ReplaceOutcome,
  RingRegister,
} from "./ring-register.ts";
export {
  type DutyReport,
  dutiesAround,
  oldPrimariesFor,
  ownZoneFirst,
  reportedDuties,
  type ScanDuty,
  scanDuties,
} from "./scan-duties.ts";
export { copyProgress, copyProgressOf } from "./scan-progress.ts";
export { wayOut } from "./way-out.ts";
