// What an operator can do about lost owners. The advice is always one step: the next one depends on how this one went.

import type { NodeId } from "@coterie/core";
import type { RingView } from "@coterie/hash-ring";
import { oldAndNewOwners, ownersIn, regionsOf } from "@coterie/hash-ring/internal";
import { nodesToRemove } from "./blockers.ts";
import { nextStep, type RingReports, switchBlockers } from "./next-step.ts";
import { weakestRules } from "./quorum-rules.ts";
import { leavingRegions } from "./region-changes.ts";
import type { HandoverReport, Side } from "./report.ts";
import { scanDuties } from "./scan-duties.ts";

/** The cluster, as the node that is asked sees it. */
export interface Situation {
  readonly ring: RingView;
  readonly reports: RingReports;
  /** The old and new owners that have sent no report, and that the other nodes consider dead. */
  readonly lost: readonly NodeId[];
  readonly givenUp: ReadonlySet<NodeId>;
  /** Whether the ring register can take a step without the lost owners. */
  readonly canDecide: boolean;
  /** `stuck`: replicas wait for each other. */
  readonly recoveries: "none" | "running" | "stuck";
  /** Whether some acknowledged write may have been on the lost owners only. */
  readonly mayLoseWrites: boolean;
  readonly largestN: number;
}

export interface WayOut {
  /** Whole sentences that lead to the command. */
  readonly text: string;
  /** The arguments of `coterie`. Empty if there is nothing to run. */
  readonly command: readonly string[];
  readonly flags: readonly string[];
}

const ACCEPT_LOSS = "--accept-loss";

/** The next step towards a cluster without the lost owners. Undefined if the cluster needs no operator now. */
export function wayOut(situation: Situation): WayOut | undefined {
  const { ring, lost, canDecide, recoveries } = situation;
  if (lost.length === oldAndNewOwners(ring.record).length) return restart(lost);
  if (!canDecide) return force("The owners cannot agree on a ring change.", lost);
  const aboutLost = ring.record.change === undefined ? takeOut(situation) : endChange(situation);
  if (aboutLost !== undefined || recoveries !== "stuck") return aboutLost;
  const text = "Recovering replicas wait for each other. Let them go on with all that is left.";
  return step(text, ["repair"], ACCEPT_LOSS);
}

/** Only one change runs at a time, so the running one must end first. It goes forward if it can. */
function endChange(situation: Situation): WayOut | undefined {
  const { ring, reports, lost, givenUp, recoveries } = situation;
  if (lost.length === 0) return undefined;
  const { paused, aborting, acceptLoss } = ring.record.change!;
  if (aborting || needsLostOwner(situation)) {
    if (ring.record.owners.every(({ id }) => lost.includes(id))) return restart(lost);
    if (hasHandover(reports, "old", "lastCopy")) return restart(lost);
    if (!aborting && hasHandover(reports, "old", "copying") && recoveries === "stuck")
      return undefined;
    if (!aborting)
      return step("The change gives data to lost owners. Cancel it.", ["ring", "abort"]);
  }
  if (paused) return step("The paused change must end first.", ["ring", "resume"]);
  const next = nextStep(ring, reports, givenUp);
  const waitsForLost =
    next.type === "wait" && next.blockers.some(({ node }) => lost.includes(node));
  // The change may wait for a recovery, which in turn waits for a lost owner.
  if (!waitsForLost && recoveries === "none") return undefined;
  const named = aborting ? [] : nodesToRemove(ring.record);
  const why = "The change waits for lost owners.";
  if (lost.some((id) => !givenUp.has(id) && !named.includes(id))) return force(why, lost);
  if (acceptLoss || aborting) return undefined;
  return step(`${why} Let it go on with all that is left.`, ["ring", "resume"], ACCEPT_LOSS);
}

function needsLostOwner({ ring, reports, lost }: Situation): boolean {
  const { phase, next } = ring.record;
  if (next.every(({ id }) => lost.includes(id))) return true;
  // A node cannot leave with hints, and a small cluster has no other node that could keep them.
  const keepsHintsForLost = ring.record.owners.some(
    ({ id }) =>
      !ring.mayKeepHints(id) && lost.some((each) => reports.get(id)?.hints?.lacking.has(each)),
  );
  if (keepsHintsForLost) return true;
  if (phase === "switched")
    return switchBlockers(ring, reports).length > 0 || hasHandover(reports, "new", "lastCopy");
  return scanDuties(ring, weakestRules(reports)).some(({ node }) => lost.includes(node));
}

function hasHandover(reports: RingReports, side: Side, state: HandoverReport[Side]): boolean {
  return [...reports.values()].some(({ handover }) => handover?.[side] === state);
}

/**
 * Single owners come before whole regions. The removal of a region can give data to every other owner, and so needs
 * them all. A replacement gives data only to the new nodes.
 */
function takeOut(situation: Situation): WayOut | undefined {
  const { ring, reports, lost, largestN, mayLoseWrites } = situation;
  if (lost.length === 0) return undefined;
  const { owners, linearizable = [], removed } = ring.record;
  const left = owners.filter(({ id }) => !lost.includes(id));
  const lostRegions = leavingRegions({ owners, next: left });
  const single = lost.filter((id) => !lostRegions.includes(ring.regionOf(id)!));
  const flags = mayLoseWrites || lostRegions.length > 0 ? [ACCEPT_LOSS] : [];
  const spares = [...reports.keys()].filter(
    (id) => !ring.isOldOrNewOwner(id) && !removed.includes(id),
  );
  if (single.length === 0) {
    // A member has no region yet, so only the operator knows where the spares run.
    const keep =
      spares.length < lost.length
        ? ""
        : `If the new nodes run in the lost region, keep it with \`coterie ring replace ${withSuccessors(lost, spares).join(" ")} ${ACCEPT_LOSS}\`. If not, go on as follows. `;
    const homed = linearizable.find(({ home }) => lostRegions.includes(home!));
    if (homed === undefined) {
      return step(
        `${keep}Remove the lost region ${lostRegions.join(" and the region ")}.`,
        ["ring", "remove", ...lost],
        ...flags,
      );
    }
    const text = `${keep}Only region ${homed.home} had the keys of a linearizable bucket. Drop the bucket. \`coterie restore DIR --merge --bucket NAME\` can later bring it back from a backup.`;
    return step(text, ["bucket", "drop", homed.name], "--yes");
  }
  const n = Math.max(largestN, ...linearizable.map((bucket) => bucket.n));
  const hasRoom = regionsOf(owners).every((region) => ownersIn(left, region).length >= n);
  if (spares.length < single.length && hasRoom) {
    const text = "Let the other owners take over, or start new nodes with --join and ask again.";
    return step(text, ["ring", "remove", ...lost], ...flags);
  }
  const where =
    ring.regions.length > 1 ? " Each must run in the region of the owner that it replaces." : "";
  const start =
    spares.length < single.length
      ? " For each NEW, start a node with an empty directory and --join."
      : "";
  const command = ["ring", "replace", ...withSuccessors(single, spares)];
  return step(`Let new nodes take over.${start}${where}`, command, ...flags);
}

/** Pairs of an old and a new node. A member has no region yet, so the best guess is the most similar id. */
function withSuccessors(old: readonly NodeId[], spares: readonly NodeId[]): string[] {
  const free = spares.toSorted();
  return old.flatMap((id) => {
    const sharedPrefix = (other: NodeId): number =>
      [...`${id} `].findIndex((char, i) => char !== other[i]);
    free.sort((a, b) => sharedPrefix(b) - sharedPrefix(a));
    return [id, free.shift() ?? "NEW"];
  });
}

function force(why: string, lost: readonly NodeId[]): WayOut {
  return step(`${why} Let those that answer decide alone.`, ["ring", "force", ...lost], "--yes");
}

function restart(lost: readonly NodeId[]): WayOut {
  const text = `The ring cannot do without these ids. Start ${lost.join(", ")} on other machines, with empty directories and --join.`;
  return step(text, []);
}

function step(text: string, command: readonly string[], ...flags: string[]): WayOut {
  return { text, command, flags };
}
