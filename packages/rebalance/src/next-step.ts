import type { NodeId } from "@coterie/core";
import { type RingRecord, RingView } from "@coterie/hash-ring";
import { layoutsOf, regionsOf } from "@coterie/hash-ring/internal";
import {
  BlockedPartitions,
  type ChangeBlocker,
  handoverBlockers,
  hintBlockers,
  lastHintBlockers,
  leftoverBlockers,
  nodesAcceptedAsLost,
  nodesToRemove,
} from "./blockers.ts";
import { withOldOwners } from "./change-orders.ts";
import { countToOverlapEveryQuorum, homeRules, weakestRules } from "./quorum-rules.ts";
import type { NodeRingReport } from "./report.ts";
import { openDuties } from "./scan-progress.ts";

/** What a ring change does next. */
export type ChangeStep =
  /** This record is to replace the present one. */
  | { readonly type: "advance"; readonly record: RingRecord }
  /** The change waits for these nodes. The list is empty if the change is paused. */
  | { readonly type: "wait"; readonly blockers: readonly ChangeBlocker[] }
  /** The ring is stable. No node has rows that it gave up, and only owners keep hints. */
  | { readonly type: "rest" };

/** The last report of each node. Nodes that have not reported are absent. */
export type RingReports = ReadonlyMap<NodeId, NodeRingReport>;

/**
 * Decides what a ring change does next, from the reports of the nodes (docs/internals/ring-changes.md). It is pure, so
 * every node gets the same answer from the same reports. An old report does no harm, because it names the epoch in
 * which it was made.
 *
 * `givenUp` are the owners that an operator has declared lost with `ring force`. A phase does not wait until they have
 * learned of it, because they answer no reads. But they remain sources, so a gainer that cannot read enough others
 * still waits for them, unless the change accepts loss.
 */
export function nextStep(
  ring: RingView,
  reports: RingReports,
  givenUp: ReadonlySet<NodeId> = new Set(),
): ChangeStep {
  const { record } = ring;
  // An owner that was given up is skipped, unless it has sent a report after all.
  const skipped = new Set([...givenUp].filter((id) => !reports.has(id)));
  const { phase, change } = record;
  if (change === undefined) {
    const blockers = [...leftoverBlockers(reports), ...hintBlockers(ring, reports)];
    return blockers.length === 0 ? { type: "rest" } : { type: "wait", blockers };
  }
  if (change.paused) return { type: "wait", blockers: [] };
  // From `switched` to stable, with the new owners.
  if (phase === "switched") {
    const blockers = [
      ...epochBlockers(ring, "old", reports, skipped),
      ...hintBlockers(ring, reports),
      ...switchBlockers(ring, reports),
      ...handoverBlockers(reports, "new"),
    ];
    return advance(record, reports, blockers, () => withNewOwners(record), skipped);
  }
  // From `joining` to stable, with the old owners. This is the second half of an abort that began in `switched`.
  if (change.aborting) {
    const blockers = [
      ...epochBlockers(ring, "new", reports, skipped),
      ...handoverBlockers(reports, "old"),
    ];
    return advance(record, reports, blockers, () => withOldOwners(record), skipped);
  }
  // From `joining` to `switched`, when all copies are complete.
  const copying = copyBlockers(ring, reports, skipped);
  const blockers = copying.length > 0 ? copying : lastCopyBlockers(ring, reports);
  const switched = (): RingRecord => ({ ...record, epoch: record.epoch + 1, phase: "switched" });
  return advance(record, reports, blockers, switched, skipped);
}

/**
 * The silent nodes that a change would wait for in either phase, if it began with this record. Those that it removes
 * are left out, because the plan counts their copies as `unproven`.
 */
export function foreseenBlockers(
  first: RingRecord,
  reports: RingReports,
  givenUp: ReadonlySet<NodeId>,
): readonly ChangeBlocker[] {
  if (first.phase === "stable") return [];
  const informed = new Map([...reports].map(([id, each]) => [id, { ...each, epoch: first.epoch }]));
  return [first, { ...first, phase: "switched" } as const]
    .map((record) => nextStep(new RingView(record), informed, givenUp))
    .flatMap((step) => (step.type === "wait" ? step.blockers : []))
    .filter(({ node }) => !reports.has(node) && !nodesToRemove(first).includes(node));
}

/** Goes on to the next record, unless the phase has blockers or too few owners have reported their buckets. */
function advance(
  record: RingRecord,
  reports: RingReports,
  blockers: readonly ChangeBlocker[],
  next: () => RingRecord,
  skipped: ReadonlySet<NodeId>,
): ChangeStep {
  const waitsFor = blockers.length > 0 ? blockers : bucketBlockers(record, reports, skipped);
  if (waitsFor.length > 0) return { type: "wait", blockers: waitsFor };
  const after = next();
  if (after.phase === "stable" && after.owners.every(({ id }) => skipped.has(id))) {
    const reason = "it was given up, and no owner would be left after this step";
    return { type: "wait", blockers: after.owners.map(({ id }) => ({ node: id, reason })) };
  }
  return { type: "advance", record: after };
}

/**
 * What must be copied depends on the N of each bucket, so the driver must know all buckets. Therefore each step waits
 * until a majority of the old owners has reported its buckets under the current epoch. If too few owners remain for a
 * majority, all remaining owners must report.
 *
 * Why a majority is enough: a majority votes for a new bucket before its first write, so some node X is in both
 * majorities.
 * - If X voted in an earlier epoch, it reports that epoch until it has the bucket.
 * - Otherwise the creator is in the current phase too. The first write then goes to the new primaries as well.
 */
function bucketBlockers(
  record: RingRecord,
  reports: RingReports,
  skipped: ReadonlySet<NodeId>,
): readonly ChangeBlocker[] {
  // With `--accept-loss`, the nodes that are being removed count as no owners at all.
  const beingRemoved = nodesAcceptedAsLost(record);
  const owners = record.owners.map(({ id }) => id).filter((id) => !beingRemoved.includes(id));
  const remaining = owners.filter((id) => !skipped.has(id));
  const notReported = remaining.filter((id) => (reports.get(id)?.epoch ?? 0) < record.epoch);
  if (notReported.length === 0 || 2 * (remaining.length - notReported.length) > owners.length)
    return [];
  return notReported.sort().map((node) => {
    const why = reports.has(node) ? "it has not learned of the phase" : "it does not answer";
    return {
      node,
      reason: `${why}, and a majority of the owners must report the existing buckets`,
    };
  });
}

/** The stable ring after a change is complete. Removed and replaced nodes are refused from now on. */
function withNewOwners(record: RingRecord): RingRecord {
  const { epoch, next } = record;
  const removed = [...new Set([...record.removed, ...nodesToRemove(record)])].sort();
  return {
    ...record,
    epoch: epoch + 1,
    phase: "stable",
    owners: next,
    next: [],
    change: undefined,
    removed,
  };
}

/** What the phase `joining` waits for: each scan duty must be met. */
function copyBlockers(
  ring: RingView,
  reports: RingReports,
  skipped: ReadonlySet<NodeId>,
): readonly ChangeBlocker[] {
  const blockers = new BlockedPartitions();
  for (const { duty, unreadable, cannotBeMet } of openDuties(ring, reports, skipped)) {
    const report = reports.get(duty.node);
    if (report === undefined) blockers.add(duty.node, "it does not answer, and is to copy", duty);
    else if (report.epoch < ring.record.epoch && report.scans === undefined) {
      blockers.add(duty.node, "it has not learned of the change, and is to copy", duty);
    } else if (!cannotBeMet) {
      const own = report.scans?.obstacles.get(duty.node);
      blockers.add(
        duty.node,
        `${own === undefined ? "" : `${own}, and `}it is still to copy`,
        duty,
      );
    }
    for (const { node, reason } of unreadable) blockers.add(node, reason, duty);
  }
  return blockers.list();
}

/**
 * If a change accepts loss, hints and leftovers of an earlier change may be the last copies of some rows. So it waits
 * until their keepers have sent them to all primaries that answer.
 */
function lastCopyBlockers(ring: RingView, reports: RingReports): readonly ChangeBlocker[] {
  if (!ring.record.change!.acceptLoss) return [];
  const sending = [...reports].filter(([, { epoch, leftovers }]) => {
    const unreached = [...leftovers.obstacles.keys()];
    const hasTried = epoch >= ring.record.epoch && unreached.length > 0;
    return !hasTried || unreached.some((id) => reports.has(id));
  });
  return [...leftoverBlockers(new Map(sending)), ...lastHintBlockers(reports)];
}

/**
 * Old primaries erase their linearizable keys when the change ends. So it does not end while a majority of the new
 * primaries is silent, if the old ones still have every write: an abort then loses nothing.
 */
export function switchBlockers(ring: RingView, reports: RingReports): readonly ChangeBlocker[] {
  const blockers = new BlockedPartitions();
  const silentMajority = (group: readonly NodeId[]): readonly NodeId[] => {
    const silent = group.filter((id) => !reports.has(id));
    return 2 * silent.length > group.length ? silent : [];
  };
  for (const { n, home } of layoutsOf(ring.record)) {
    const view = ring.atHome(home);
    for (const moving of groupsThatMove(view, "new", n, false)) {
      if (silentMajority(view.ownersRing(n).primaries(moving.partition)).length > 0) continue;
      for (const id of silentMajority(moving.primaries)) {
        blockers.add(
          id,
          "it does not answer, and is to take over the linearizable keys of",
          moving,
        );
      }
    }
  }
  return blockers.list();
}

/**
 * Waits until no strict read can succeed under the previous phase. For each partition that moves, N − rMin + 1 of the
 * primaries on `side` must know the current epoch. They refuse older reads, and the others are fewer than a read
 * quorum. `side` is "old" in `switched`, and "new" during an abort.
 */
function epochBlockers(
  ring: RingView,
  side: "old" | "new",
  reports: RingReports,
  skipped: ReadonlySet<NodeId>,
): readonly ChangeBlocker[] {
  const { record } = ring;
  const beingRemoved = nodesAcceptedAsLost(record);
  // A node that knows the epoch refuses older reads. One that is gone for good answers no reads at all.
  const answersNoOldReads = (id: NodeId): boolean =>
    beingRemoved.includes(id) || skipped.has(id) || (reports.get(id)?.epoch ?? 0) >= record.epoch;
  const blockers = new BlockedPartitions();
  const barriers = [
    ...weakestRules(reports).map(({ n, rMin }) => ({
      rMin,
      groups: outdatedReadGroups(ring, side, n),
    })),
    ...homeRules(ring).map(({ view, n, majority }) => ({
      rMin: majority,
      groups: groupsThatMove(view, side, n, false),
    })),
  ];
  for (const { rMin, groups } of barriers) {
    for (const { partition, primaries } of groups) {
      const behind = primaries.filter((id) => !answersNoOldReads(id));
      if (primaries.length - behind.length >= countToOverlapEveryQuorum(primaries.length, rMin))
        continue;
      for (const id of behind) {
        const reason = reports.has(id)
          ? `it has not learned of epoch ${record.epoch}, and must know it for`
          : "it does not answer, and must know of the change for";
        blockers.add(id, reason, { partition });
      }
    }
  }
  return blockers.list();
}

/**
 * The primaries on `side` of each partition that moves, region by region. If a whole region joins or leaves, the others
 * count too, although nothing moves there: an `each` read of the previous phase would ask the wrong set of regions.
 */
function* outdatedReadGroups(
  ring: RingView,
  side: "old" | "new",
  n: number,
): Iterable<{ partition: number; primaries: readonly NodeId[] }> {
  const { owners, next } = ring.record;
  const regionsChange = regionsOf(owners).length !== regionsOf(next).length;
  for (const region of regionsOf(side === "old" ? owners : next)) {
    yield* groupsThatMove(ring.inRegion(region), side, n, regionsChange);
  }
}

function* groupsThatMove(
  view: RingView,
  side: "old" | "new",
  n: number,
  regionsChange: boolean,
): Iterable<{ partition: number; primaries: readonly NodeId[] }> {
  const ringOfSide = side === "old" ? view.ownersRing(n) : view.nextRing(n)!;
  for (let partition = 0; partition < view.record.partitions; partition++) {
    const moves = view.gainers(partition, n).length + view.losers(partition, n).length > 0;
    if (moves || regionsChange) yield { partition, primaries: ringOfSide.primaries(partition) };
  }
}
