import type { NodeId } from "@coterie/core";
import type { RingRecord, RingView } from "@coterie/hash-ring";
import type { ChangeBlocker } from "./blockers.ts";
import { nodesAcceptedAsLost, nodesToRemove } from "./blockers.ts";
import { changeAsOrdered } from "./change-orders.ts";
import type { NodeRingReport, ScanReport } from "./report.ts";
import { reportedDuties, type ScanDuty } from "./scan-duties.ts";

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
  givenUp: ReadonlySet<NodeId> = new Set(),
): readonly OpenDuty[] {
  const lost = nodesAcceptedAsLost(ring.record, givenUp);
  return reportedDuties(ring, reports).flatMap((duty) => {
    const open = openDutyOf(ring.record, lost, duty, reports);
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
  givenUp?: ReadonlySet<NodeId>,
): CopyProgress {
  const places = (duties: readonly ScanDuty[]): number => {
    const counted = duties.filter(({ node }) => isCounted(node));
    return new Set(counted.map(({ node, partition }) => `${node} ${partition}`)).size;
  };
  const total = places(reportedDuties(ring, reports));
  const { phase, change } = ring.record;
  if (phase !== "joining" || change!.aborting) return { done: total, total };
  const open = places(openDuties(ring, reports, givenUp).map(({ duty }) => duty));
  return { done: total - open, total };
}

function openDutyOf(
  record: RingRecord,
  lost: readonly NodeId[],
  duty: ScanDuty,
  reports: ReadonlyMap<NodeId, NodeRingReport>,
): OpenDuty | undefined {
  const { id, acceptLoss } = record.change!;
  const { node, partition, sources, elsewhere = [] } = duty;
  const report = reports.get(node);
  const scans = report?.scans?.change === id ? report.scans : undefined;
  const isWhole = (source: NodeId): boolean => scans?.whole.get(source)?.has(partition) ?? false;
  const isPartial = (source: NodeId): boolean =>
    scans?.partial.get(source)?.has(partition) ?? false;
  const mayBeWhole = sources.filter(
    (each) => isWhole(each) || !(lost.includes(each) || isPartial(each)),
  );
  // Without enough complete sources, any survivor may have the last copy of a write. So all of them are read.
  const readsAll = acceptLoss && mayBeWhole.length < duty.required;
  const survivors = [...sources, ...elsewhere].filter((each) => !lost.includes(each));
  const usual = acceptLoss ? mayBeWhole : sources;
  const left = readsAll ? survivors : usual;
  const required = readsAll ? left.length : duty.required;
  const read = left.filter((source) => isWhole(source) || (readsAll && isPartial(source)));
  // With no source left there is nothing to copy, but the gainer must end its recovery. After the switch it would ask
  // the other new primaries, which would wait for it in turn.
  const isRecovered = scans !== undefined && !scans.obstacles.has(node);
  if (required > 0 ? read.length >= required : isRecovered) return undefined;
  const missing: ChangeBlocker[] = [];
  for (const node of left) {
    if (read.includes(node)) continue;
    const why = obstacleOf(record, node, partition, scans, reports);
    if (why !== undefined) missing.push({ node, reason: why });
  }
  const cannotBeMet = left.length - missing.length < required;
  return { duty, unreadable: cannotBeMet ? missing : [], cannotBeMet };
}

/** Why a source cannot be read, according to the reports. Undefined if they show no reason. */
function obstacleOf(
  record: RingRecord,
  source: NodeId,
  partition: number,
  scans: ScanReport | undefined,
  reports: ReadonlyMap<NodeId, NodeRingReport>,
): string | undefined {
  const needed = "is needed for complete copies of";
  if (nodesToRemove(record).includes(source) && !reports.has(source)) {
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
