// For Coterie's other packages. These names may change in any release.
export { handoverBlockers, lastHintBlockers, nodesAcceptedAsLost } from "./blockers.ts";
export { cellAdvice } from "./cell-advice.ts";
export { whyCellsIncomplete, withCells } from "./cell-changes.ts";
export { changeAsOrdered } from "./change-orders.ts";
export { foreseenBlockers } from "./next-step.ts";
export { nameRegion } from "./region-changes.ts";
export type { HandoverReport, Side } from "./report.ts";
export {
  type DutyReport,
  dutiesAround,
  oldPrimariesFor,
  ownZoneFirst,
  reportedDuties,
} from "./scan-duties.ts";
export { copyProgressOf } from "./scan-progress.ts";
export { wayOut } from "./way-out.ts";
