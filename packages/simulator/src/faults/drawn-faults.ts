import { SeededRandom } from "@coterie/core";
import { type FaultKind, HARM_KINDS } from "./fault.ts";
import { FaultPlan } from "./fault-plan.ts";
import { FaultSchedule } from "./fault-schedule.ts";
import { ForcePlan } from "./force-plan.ts";
import { IDENTITY_FAULT_KINDS } from "./identity-fault.ts";
import { IdentityPlan } from "./identity-plan.ts";
import { MACHINE_FAULT_KINDS } from "./machine-fault.ts";
import { MachineFaultPlan } from "./machine-fault-plan.ts";
import { RefusalPlan } from "./refusal-plan.ts";
import { RegionPlan } from "./region-plan.ts";
import { PEACEFUL_RING_FAULTS, RING_FAULT_KINDS, type RingFaultKind } from "./ring-fault.ts";
import { RingPlan } from "./ring-plan.ts";
import { UpgradePlan } from "./upgrade-plan.ts";

/** Offsets for separate random streams. They are greater than any seed that can be given. */
const FORCE_SEEDS = 2 ** 52;
const REFUSAL_SEEDS = 3 * 2 ** 50;
const MACHINE_SEEDS = 5 * 2 ** 50;
const IDENTITY_SEEDS = 6 * 2 ** 50;
const CUT_SEEDS = 57 * 2 ** 46;
const UPGRADE_SEEDS = 2 ** 49;
/** One in this many seeds has faults of identity. */
const IDENTITY_SHARE = 3;
/** One in this many seeds has ring changes. */
const RING_SHARE = 3;
/** One in this many seeds with ring changes has its ring forced. Little else happens while a majority is away. */
const FORCE_SHARE = 5;
/** If `ringForce` is one of so few kinds of ring faults, every seed has it. */
const FOCUSED_KINDS_MAX = 2;

/** What may go wrong in one run. */
export interface DrawnFaults {
  readonly schedule: FaultSchedule;
  /** Faults of the network, of disks and of processes. */
  readonly general: FaultPlan;
  /** Faults of clocks and single commits. */
  readonly machines: MachineFaultPlan;
  readonly ring: RingPlan;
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
}

/**
 * Each kind of plan has a random stream of its own, so that everything else in a run is the same with and without it.
 */
export function drawFaults(draw: FaultDraw): DrawnFaults {
  const { seed, faults, ringFaults, places, clients } = draw;
  const general = new FaultPlan({
    random: draw.random.fork(),
    nodes: places,
    clients,
    hasLongLinks: draw.regions.length > 0,
    allowed: HARM_KINDS.filter((kind) => faults.includes(kind)),
  });
  const machines = new MachineFaultPlan({
    random: new SeededRandom(seed + MACHINE_SEEDS),
    nodes: places,
    allowed: MACHINE_FAULT_KINDS.filter((kind) => faults.includes(kind)),
  });
  const ring = new RingPlan({ random: draw.ringRandom.fork(), nodes: places, allowed: ringFaults });
  const identityKinds = IDENTITY_FAULT_KINDS.filter(
    (kind) => faults.includes(kind) && (faults.length <= 2 || seed % IDENTITY_SHARE === 2),
  );
  const plans = [
    general,
    machines,
    ring,
    new IdentityPlan(new SeededRandom(seed + IDENTITY_SEEDS), places, identityKinds),
    new RegionPlan(new SeededRandom(seed + CUT_SEEDS), draw.regions, faults),
  ];
  const isFocused = ringFaults.length <= FOCUSED_KINDS_MAX;
  const replaces = isFocused && ringFaults.includes("ringReplace");
  const force =
    ringFaults.includes("ringForce") && (isFocused || seed % FORCE_SHARE === 4)
      ? [new ForcePlan(new SeededRandom(seed + FORCE_SEEDS), places, { isFocused, replaces })]
      : [];
  const refusals = RefusalPlan.isDue(seed, faults)
    ? [new RefusalPlan(new SeededRandom(seed + REFUSAL_SEEDS), places)]
    : [];
  const upgrades = draw.upgrades
    ? [new UpgradePlan(new SeededRandom(seed + UPGRADE_SEEDS), places)]
    : [];
  const schedule = new FaultSchedule([...plans, ...force, ...refusals, ...upgrades]);
  return { schedule, general, machines, ring };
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
