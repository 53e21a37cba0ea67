import type { NodeId } from "@coterie/core";
import type { RingRecord, RingView } from "@coterie/hash-ring";
import type { ChangeBlocker } from "./blockers.ts";
import { nodesToRemove } from "./blockers.ts";
import { changeAsOrdered } from "./change-orders.ts";
import { weakestRules } from "./quorum-rules.ts";
import type { NodeRingReport, ScanReport } from "./report.ts";
import { type ScanDuty, scanDuties } from "./scan-duties.ts";

/** A duty that is not met yet. */
export interface OpenDuty {
  readonly duty: ScanDuty;
  /** The sources that cannot be read, with the reason. Empty if enough others can be read. */
  readonly unreadable: readonly ChangeBlocker[];
  /** Too few sources can be read. */
  readonly cannotBeMet: boolean;
}

/** How far the copying is, counted in replicas of partitions. */
export interface CopyProgress {
  readonly done: number;
  readonly total: number;
}

/** The duties of a change in `joining` that are not met yet, according to the reports. */
export function openDuties(
  ring: RingView,
  reports: ReadonlyMap<NodeId, NodeRingReport>,
): readonly OpenDuty[] {
  const gone = nodesToRemove(ring.record);
  return scanDuties(ring, weakestRules(reports)).flatMap((duty) => {
    const open = openDutyOf(ring.record, gone, duty, reports);
    return open === undefined ? [] : [open];
  });
}

/**
 * For a progress bar. After `joining`, and during an abort, everything counts as done. With `by`, only what this node
 * has to copy counts, and its own report is enough.
 */
export function copyProgress(
  ring: RingView,
  reports: ReadonlyMap<NodeId, NodeRingReport>,
  by?: NodeId,
): CopyProgress {
  return copyProgressOf(ring, reports, (node) => by === undefined || node === by);
}

/** Like `copyProgress`, for some of the nodes. */
export function copyProgressOf(
  ring: RingView,
  reports: ReadonlyMap<NodeId, NodeRingReport>,
  isCounted: (node: NodeId) => boolean,
): CopyProgress {
  const places = (duties: readonly ScanDuty[]): number => {
    const counted = duties.filter(({ node }) => isCounted(node));
    return new Set(counted.map(({ node, partition }) => `${node} ${partition}`)).size;
  };
  const total = places(scanDuties(ring, weakestRules(reports)));
  const { phase, change } = ring.record;
  if (phase !== "joining" || change!.aborting) return { done: total, total };
  const open = places(openDuties(ring, reports).map(({ duty }) => duty));
  return { done: total - open, total };
}

function openDutyOf(
  record: RingRecord,
  gone: readonly NodeId[],
  duty: ScanDuty,
  reports: ReadonlyMap<NodeId, NodeRingReport>,
): OpenDuty | undefined {
  const { id, acceptLoss } = record.change!;
  const { node, partition, sources } = duty;
  const report = reports.get(node);
  const scans = report?.scans?.change === id ? report.scans : undefined;
  const read = sources.filter((source) => hasRead(scans, source, partition, acceptLoss));
  const left = acceptLoss ? sources.filter((source) => !gone.includes(source)) : sources;
  const required = Math.min(duty.required, left.length);
  // With no source left there is nothing to copy, but the gainer must end its recovery. After the switch it would ask
  // the other new primaries, which would wait for it in turn.
  const isRecovered = scans !== undefined && !scans.obstacles.has(node);
  if (required > 0 ? read.length >= required : isRecovered) return undefined;
  const missing: ChangeBlocker[] = [];
  for (const node of left) {
    if (read.includes(node)) continue;
    const why = obstacleOf(record, node, partition, scans, gone, reports);
    if (why !== undefined) missing.push({ node, reason: why });
  }
  const cannotBeMet = left.length - missing.length < required;
  return { duty, unreadable: cannotBeMet ? missing : [], cannotBeMet };
}

function hasRead(
  scans: ScanReport | undefined,
  source: NodeId,
  partition: number,
  acceptLoss: boolean,
): boolean {
  if (scans === undefined) return false;
  if (scans.whole.get(source)?.has(partition)) return true;
  return acceptLoss && (scans.partial.get(source)?.has(partition) ?? false);
}

/** Why a source cannot be read, according to the reports. Undefined if they show no reason. */
function obstacleOf(
  record: RingRecord,
  source: NodeId,
  partition: number,
  scans: ScanReport | undefined,
  gone: readonly NodeId[],
  reports: ReadonlyMap<NodeId, NodeRingReport>,
): string | undefined {
  const needed = "is needed for complete copies of";
  if (gone.includes(source) && !reports.has(source)) {
    const way = "`coterie ring resume --accept-loss`";
    return `it is to be ${changeAsOrdered(record).kind}d (see ${way}), but ${needed}`;
  }
  const obstacle = scans?.obstacles.get(source);
  if (obstacle !== undefined) return `${obstacle}, and it ${needed}`;
  if (scans?.partial.get(source)?.has(partition)) {
    return `it is recovering, and ${needed}`;
  }
  return reports.has(source) ? undefined : `it does not answer, and ${needed}`;
}
