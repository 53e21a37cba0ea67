import { below, SeededRandom, shuffle } from "@coterie/core";
import { planCellFaults } from "./cell-plan.ts";
import {
  drawForce,
  drawHarm,
  drawIdentityFault,
  drawMachineFault,
  drawRefusal,
  drawRingFault,
  drawUpgradeStep,
} from "./draw-fault.ts";
import {
  type FaultKind,
  HARM_KINDS,
  type HarmKind,
  IDENTITY_FAULT_KINDS,
  type IdentityFaultKind,
  MACHINE_FAULT_KINDS,
  type MachineFaultKind,
} from "./fault.ts";
import { FaultSchedule, type Mix, plan, planMix } from "./fault-schedule.ts";
import { LINK_FAULT_KINDS, type LinkFaultKind, planLinks } from "./link-fault.ts";
import { planCuts } from "./region-plan.ts";
import { PEACEFUL_RING_FAULTS, RING_FAULT_KINDS, type RingFaultKind } from "./ring-fault.ts";
import { drawRollback } from "./rollbacks.ts";

/** Offsets for separate random streams. They are greater than any seed that can be given. */
const FORCE_SEEDS = 2 ** 52;
const REFUSAL_SEEDS = 3 * 2 ** 50;
const MACHINE_SEEDS = 5 * 2 ** 50;
const IDENTITY_SEEDS = 6 * 2 ** 50;
const CUT_SEEDS = 57 * 2 ** 46;
const CELL_SEEDS = 63 * 2 ** 46;
const LINK_SEEDS = 69 * 2 ** 46;
const ROLLBACK_SEEDS = 75 * 2 ** 46;
const UPGRADE_SEEDS = 2 ** 49;
/** One in this many seeds has faults of identity. */
const IDENTITY_SHARE = 3;
/** One in this many seeds has ring changes. */
const RING_SHARE = 3;
/** One in this many seeds with ring changes has its ring forced. Little else happens while a majority is away. */
const FORCE_SHARE = 5;
/** If `ringForce` is one of so few kinds of ring faults, every seed has it. */
const FOCUSED_KINDS_MAX = 2;
/** One in this many seeds has refusals. With more, clients would do less harm: a refused one does not try again. */
const REFUSAL_SHARE = 5;
/** A run with at most this many kinds of faults has its thin and long links in every seed. */
const FEW_KINDS = 5;
/** Two in this many seeds have thin and long links. It is a prime, so that they meet every other share. */
const LINK_SHARE = 13;
/** One in this many seeds rolls disks back. It is a prime for the same reason. */
const ROLLBACK_SHARE = 7;
/** Changes are begun more often than they are stopped or cost a node. */
const RING_WEIGHTS = {
  ringMove: 8,
  ringRivals: 3,
  ringWeight: 3,
  ringPause: 2,
  ringAbort: 2,
  ringReplace: 4,
  ringRemove: 3,
};

/** What may go wrong in one run. */
export interface DrawnFaults {
  readonly schedule: FaultSchedule;
  /** Faults of the network, of disks and of processes. */
  readonly general: Mix<HarmKind>;
  /** Faults of clocks and single commits. */
  readonly machines: Mix<MachineFaultKind>;
  readonly ring: Mix<RingFaultKind>;
  readonly links: readonly LinkFaultKind[];
}

export interface FaultDraw {
  readonly seed: number;
  readonly faults: readonly FaultKind[];
  readonly ringFaults: readonly RingFaultKind[];
  /** Ids of the places of nodes. */
  readonly places: readonly string[];
  readonly regions: readonly string[];
  /** Number of clients. */
  readonly clients: number;
  readonly random: SeededRandom;
  readonly ringRandom: SeededRandom;
  /** Whether operators upgrade the nodes. */
  readonly upgrades: boolean;
  readonly cells?: boolean | undefined;
}

/**
 * Each kind of plan has a random stream of its own, so that everything else in a run is the same with and without it.
 */
export function drawFaults(draw: FaultDraw): DrawnFaults {
  const { seed, faults, ringFaults, places, clients } = draw;
  const general = generalMix(draw);
  const machines = machineMix(draw);
  const ring = ringMix(draw);
  const plans = [
    planMix(general, (random, kind) => drawHarm(random, kind, places, clients)),
    planMix(machines, (random, kind) => drawMachineFault(random, kind, places)),
    planMix(ring, (random, kind) => drawRingFault(random, kind, places)),
    planMix(identityMix(draw), (random, kind) => drawIdentityFault(random, kind, places)),
    planCuts(new SeededRandom(seed + CUT_SEEDS), draw.regions, faults),
  ];
  const isFocused = ringFaults.length <= FOCUSED_KINDS_MAX;
  if (ringFaults.includes("ringForce") && (isFocused || seed % FORCE_SHARE === 4)) {
    const random = new SeededRandom(seed + FORCE_SEEDS);
    const replaces = isFocused && ringFaults.includes("ringReplace");
    // Usually seconds apart, so that all owners are up during most of a run.
    plans.push(plan(random, isFocused ? 250 : 4_000, () => drawForce(random, places, replaces)));
  }
  if (faults.includes("refusal") && (faults.length === 1 || seed % REFUSAL_SHARE === 3)) {
    const random = new SeededRandom(seed + REFUSAL_SEEDS);
    plans.push(plan(random, 500, () => drawRefusal(random, places)));
  }
  if (faults.includes("rollback") && (faults.length <= FEW_KINDS || seed % ROLLBACK_SHARE === 5)) {
    const random = new SeededRandom(seed + ROLLBACK_SEEDS);
    plans.push(plan(random, 700, () => drawRollback(random, places)));
  }
  if (draw.upgrades) {
    const random = new SeededRandom(seed + UPGRADE_SEEDS);
    plans.push(plan(random, 50 * 2 ** below(random, 4), () => drawUpgradeStep(random, places)));
  }
  if (draw.cells) {
    const kinds = [...faults.filter((kind) => kind === "crash"), ...ringFaults];
    plans.push(planCellFaults(new SeededRandom(seed + CELL_SEEDS), places, kinds));
  }
  const links = linkFaultsOf(draw);
  const linkRandom = new SeededRandom(seed + LINK_SEEDS);
  for (const kind of links) plans.push(planLinks(linkRandom.fork(), kind, draw));
  return { schedule: new FaultSchedule(plans), general, machines, ring, links };
}

function linkFaultsOf({ seed, faults }: FaultDraw): LinkFaultKind[] {
  const isDue = faults.length <= FEW_KINDS || (seed + 1) % LINK_SHARE < 2;
  return LINK_FAULT_KINDS.filter((kind) => isDue && faults.includes(kind));
}

function generalMix(draw: FaultDraw): Mix<HarmKind> {
  const random = draw.random.fork();
  const allowed = HARM_KINDS.filter((kind) => draw.faults.includes(kind));
  const some = shuffle(random, allowed);
  const kinds = some.length === 0 ? [] : some.slice(0, 1 + below(random, some.length));
  // Over long links each protocol takes longer, and none would end between faults at the usual pace.
  return { random, kinds, meanGapMs: (draw.regions.length > 0 ? 100 : 25) * 2 ** below(random, 7) };
}

function machineMix({ seed, faults }: FaultDraw): Mix<MachineFaultKind> {
  const random = new SeededRandom(seed + MACHINE_SEEDS);
  const allowed = MACHINE_FAULT_KINDS.filter((kind) => faults.includes(kind));
  const kinds = shuffle(random, allowed).slice(0, below(random, allowed.length + 1));
  return { random, kinds, meanGapMs: 200 * 2 ** below(random, 5) };
}

function ringMix({ ringRandom, ringFaults }: FaultDraw): Mix<keyof typeof RING_WEIGHTS> {
  const random = ringRandom.fork();
  const kinds = ringFaults
    .filter((kind) => kind !== "ringForce")
    .flatMap((kind) => Array<typeof kind>(RING_WEIGHTS[kind]).fill(kind));
  return { random, kinds, meanGapMs: 150 * 2 ** below(random, 5) };
}

function identityMix({ seed, faults }: FaultDraw): Mix<IdentityFaultKind> {
  const isDue = faults.length <= 2 || seed % IDENTITY_SHARE === 2;
  const kinds = IDENTITY_FAULT_KINDS.filter((kind) => isDue && faults.includes(kind));
  // Long gaps, because a copy asks for seconds whether it may serve, and a node that lost its disk has to recover.
  return { random: new SeededRandom(seed + IDENTITY_SEEDS), kinds, meanGapMs: 2_000 };
}

/** What operators may do to the ring in this run. */
export function ringFaultsOf(
  seed: number,
  faults: readonly FaultKind[],
  ringChanges: boolean | undefined,
): readonly RingFaultKind[] {
  const allowed = RING_FAULT_KINDS.filter((kind) => faults.includes(kind));
  const otherKinds = faults.length - allowed.length;
  const isDue = ringChanges ?? (otherKinds === 0 || seed % RING_SHARE === 0);
  if (!isDue) return [];
  return allowed.length === 0 && ringChanges === true ? PEACEFUL_RING_FAULTS : allowed;
}
