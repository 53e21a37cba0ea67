import type { NodeId } from "@coterie/core";
import { LINK_FAULT_KINDS, type LinkFault } from "./link-fault.ts";
import { RING_FAULT_KINDS, type RingFault } from "./ring-fault.ts";

/** The general faults. Each of them is healed before the run is judged. */
export const HARM_KINDS = [
  "crash",
  "pause",
  "partition",
  "oneWay",
  "reset",
  "hang",
  "slowNetwork",
  "slowDisk",
  "diskError",
  "diskFull",
  "clockJump",
  "clockDrift",
  "wipe",
  "restore",
  "rot",
  "clientVanish",
] as const;

/** What goes wrong in one machine. These faults have their own random stream. */
export const MACHINE_FAULT_KINDS = ["syncError", "clockLeap"] as const;

export type MachineFaultKind = (typeof MACHINE_FAULT_KINDS)[number];

/** Faults that confuse which node is which. */
export const IDENTITY_FAULT_KINDS = ["copy", "refound"] as const;

export type IdentityFaultKind = (typeof IDENTITY_FAULT_KINDS)[number];

export const CLOCK_FAULTS: readonly FaultKind[] = ["clockJump", "clockDrift", "clockLeap"];

/** All faults that a run can have. Only runs with an upgrade have those of `UpgradeFault` as well. */
export const FAULT_KINDS = [
  ...HARM_KINDS,
  ...MACHINE_FAULT_KINDS,
  ...IDENTITY_FAULT_KINDS,
  "rollback",
  ...RING_FAULT_KINDS,
  "refusal",
  ...LINK_FAULT_KINDS,
] as const;

export type HarmKind = (typeof HARM_KINDS)[number];

export type FaultKind =
  (typeof FAULT_KINDS)[number] | (UpgradeFault | RegionCut | CellCrash | RingFault)["kind"];

/** One fault with everything about it that is random. It is undone after `forMs` or `downMs`. */
export type Fault =
  | Harm
  | MachineFault
  | IdentityFault
  | Rollback
  | RingFault
  | RefusalFault
  | LinkFault
  | UpgradeFault
  | RegionCut
  | CellCrash;

export type FaultOf<Kind extends FaultKind> = Extract<Fault, { kind: Kind }>;

export type Harm =
  | {
      readonly kind: "crash";
      readonly node: NodeId;
      /** The machine loses its power, so the other ends of its connections are not told. */
      readonly power: boolean;
      /** The process dies at this event of its ports, counted from now. */
      readonly atCall: number;
      /** Number of `await`s after which it dies within that event. 0: it dies instead of the event. */
      readonly awaits: number;
      readonly downMs: number;
    }
  | { readonly kind: "pause"; readonly node: NodeId; readonly forMs: number }
  | {
      readonly kind: "partition";
      readonly some: readonly NodeId[];
      readonly others: readonly NodeId[];
      readonly forMs: number;
    }
  | {
      readonly kind: "oneWay";
      readonly from: NodeId;
      readonly to: NodeId;
      readonly forMs: number;
    }
  | { readonly kind: "reset" | "hang"; readonly from: NodeId; readonly to: NodeId }
  | {
      readonly kind: "slowNetwork";
      readonly node: NodeId;
      readonly delayMs: number;
      readonly forMs: number;
    }
  | {
      readonly kind: "slowDisk";
      readonly node: NodeId;
      readonly commitMs: number;
      readonly forMs: number;
    }
  | { readonly kind: "diskError"; readonly nodes: readonly NodeId[] }
  | { readonly kind: "diskFull"; readonly nodes: readonly NodeId[]; readonly forMs: number }
  | { readonly kind: "clockJump"; readonly node: NodeId; readonly byMs: number }
  | { readonly kind: "clockDrift"; readonly node: NodeId; readonly rate: number }
  | {
      readonly kind: "wipe";
      readonly node: NodeId;
      readonly downMs: number;
      /** Milliseconds from its start until it crashes again, probably before it has recovered. */
      readonly againMs: number;
    }
  | {
      readonly kind: "restore";
      readonly node: NodeId;
      /** Age of the copy that is restored. */
      readonly ageMs: number;
      readonly downMs: number;
      readonly againMs: number;
    }
  /** Stored rows are damaged or lost, unnoticed. `rows` are places on the disk: see `SimulatedDisk.rot`. */
  | { readonly kind: "rot"; readonly node: NodeId; readonly rows: readonly number[] }
  | { readonly kind: "clientVanish"; readonly client: number };

export type MachineFault =
  /** The next commit is written, but its sync fails. */
  | {
      readonly kind: "syncError";
      readonly node: NodeId;
      /** The next start finds what was written, unless a later commit has overwritten it. */
      readonly comesBack: boolean;
      /** Milliseconds from the failure until the process crashes. Undefined if it does not crash. */
      readonly crashMs: number | undefined;
      readonly downMs: number;
    }
  /** Clocks are hours wrong for a while: one of them, or all together, as after a wrong answer of a time server. */
  | {
      readonly kind: "clockLeap";
      readonly nodes: readonly NodeId[];
      readonly byMs: number;
      readonly forMs: number;
    };

export type IdentityFault =
  /** A copy of a node's disk is started at another address, while the node runs or restarts. */
  | {
      readonly kind: "copy";
      readonly node: NodeId;
      /** After the copy was made, the node restarts. It is down for this long. */
      readonly downMs: number;
      /** When the copy starts, the node stops again for this long. 0: it keeps running. */
      readonly awayMs: number;
      /** Time until somebody stops the copy. */
      readonly forMs: number;
    }
  /** The bootstrap node loses its disk and starts with the settings that founded the cluster. */
  | {
      readonly kind: "refound";
      readonly node: NodeId;
      readonly downMs: number;
      readonly againMs: number;
    };

/** A disk is rolled back to a snapshot in place, and nothing marks it. */
interface Rollback {
  readonly kind: "rollback";
  readonly node: NodeId;
  /** The node restarts after the snapshot. Otherwise only its beats can show that the snapshot is old. */
  readonly restarts: boolean;
  /** Another node is down while the snapshot ages. The two then lack the same writes. */
  readonly behind: NodeId | undefined;
  /** The least age of the snapshot. */
  readonly ageMs: number;
  readonly downMs: number;
}

/** What operators do in runs with an upgrade (see `SimulationOptions.upgrades`). */
export type UpgradeFault =
  /** A node is stopped, and started with the new or the old release. */
  | {
      readonly kind: "release";
      readonly node: NodeId;
      readonly isNew: boolean;
      readonly downMs: number;
    }
  /** An operator asks this node to finalize the upgrade. */
  | { readonly kind: "finalize"; readonly at: NodeId };

/** For a while, a node refuses writes that others take, as if its limits were lower. */
export interface RefusalFault {
  readonly kind: "refusal";
  readonly node: NodeId;
  readonly forMs: number;
}

/** The long links from one region to others are cut. */
export interface RegionCut {
  readonly kind: "regionCut";
  readonly from: string;
  readonly to: readonly string[];
  readonly isOneWay: boolean;
  readonly forMs: number;
}

/** The first of these nodes in each cell crashes, all at the same moment. */
export interface CellCrash {
  readonly kind: "cellCrash";
  readonly nodes: readonly NodeId[];
  readonly downMs: number;
}

/** A fault and its time. */
export interface PlannedFault {
  /** Its place in the plan of the seed. A replay names the fault by it. */
  readonly number: number;
  /** Virtual milliseconds since the work began. */
  readonly atMs: number;
  readonly fault: Fault;
}

/** Describes the fault in one line. */
export function describeFault({ number, atMs, fault }: PlannedFault): string {
  const { kind, ...facts } = fault;
  const described = Object.entries(facts).map(([name, value]) => `${name} ${textOf(value)}`);
  return `${String(number).padStart(4)}  ${atMs.toFixed(1).padStart(9)} ms  ${kind}  ${described.join(", ")}`;
}

function textOf(value: unknown): string {
  if (Array.isArray(value)) return value.join("+");
  return typeof value === "number" ? String(Math.round(value * 1_000) / 1_000) : String(value);
}
