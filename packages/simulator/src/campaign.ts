import { PROTOCOL_STATES, type ProtocolState } from "./cluster/protocol-state.ts";
import { FAULT_KINDS, type FaultKind } from "./faults/fault.ts";
import { IDENTITY_FAULT_KINDS } from "./faults/identity-fault.ts";
import { DISASTER_KINDS } from "./faults/region-plan.ts";
import { PEACEFUL_RING_FAULTS, RING_FAULT_KINDS } from "./faults/ring-fault.ts";
import type { SimulationOptions, SimulationReport } from "./simulation-report.ts";

/** The sums of a campaign as plain data, so that it can be continued later. */
export interface CampaignSums {
  readonly runs: number;
  readonly events: number;
  readonly virtualSeconds: number;
  readonly calls: Readonly<Record<string, number>>;
  readonly overlapping: number;
  /** `calls` and `overlapping` of the clients of linearizable buckets. Absent: no run had any. */
  readonly linearizable?: LinearizableCalls;
  /** Changes of data types by kind and outcome. Absent: no run had any. */
  readonly types?: Readonly<Record<string, number>>;
  readonly faults: Readonly<Record<string, number>>;
  readonly reached: Readonly<Record<string, number>>;
}

export type LinearizableCalls = Omit<NonNullable<SimulationReport["linearizable"]>, "history">;

const CLOCK_FAULTS: readonly FaultKind[] = ["clockJump", "clockDrift", "clockLeap"];
const DISK_FAULTS: readonly FaultKind[] = ["diskError", "diskFull", "syncError"];
/** After these, a node has less data than it should have. */
const LOSSES: readonly FaultKind[] = [
  "wipe",
  "restore",
  "rot",
  "ringReplace",
  "ringRemove",
  "ringForce",
  ...IDENTITY_FAULT_KINDS,
];

/**
 * States that a run reaches only with one of these faults. Those that are not named here may need any fault or none.
 */
const CAUSES: Readonly<Partial<Record<ProtocolState, readonly FaultKind[]>>> = {
  "copy refused": ["copy"],
  "joined as one that lost its data": LOSSES,
  "partition recovered": LOSSES,
  "recovery blocked": LOSSES,
  "clock wrong": CLOCK_FAULTS,
  // Runs with wrong clocks alone reach these, too.
  "disk fails writes": [...DISK_FAULTS, ...CLOCK_FAULTS],
  "commit fails": [...DISK_FAULTS, ...CLOCK_FAULTS],
  "peer refused": [...IDENTITY_FAULT_KINDS, ...RING_FAULT_KINDS],
  "ring joining": RING_FAULT_KINDS,
  "ring switched": RING_FAULT_KINDS,
  "ring change paused": ["ringPause"],
  "ring change on its way back": RING_FAULT_KINDS,
  "ring change aborted": RING_FAULT_KINDS,
  "ring forced": ["ringForce"],
  "join begun": RING_FAULT_KINDS,
  "leave begun": RING_FAULT_KINDS,
  "weight begun": ["ringWeight"],
  "replace begun": RING_FAULT_KINDS,
  "remove begun": RING_FAULT_KINDS,
  "regroup begun": ["ringMove"],
  "owner removed": RING_FAULT_KINDS,
  "order refused": RING_FAULT_KINDS,
  "order in doubt": RING_FAULT_KINDS,
  "partition copied": RING_FAULT_KINDS,
  "removed node barred": RING_FAULT_KINDS,
  "leftover dropped": RING_FAULT_KINDS,
};

/** Adds up the results of many runs. */
export class Campaign {
  readonly #calls: Record<string, number>;
  readonly #faults: Record<string, number>;
  readonly #reached: Record<string, number>;
  #linearizable: LinearizableCalls | undefined;
  #types: Record<string, number> | undefined;
  #runs: number;
  #overlapping: number;
  #events: number;
  #virtualSeconds: number;

  /** Continues from `sums`. */
  constructor(sums?: CampaignSums) {
    this.#calls = { ...sums?.calls };
    this.#faults = { ...sums?.faults };
    this.#reached = { ...sums?.reached };
    this.#linearizable = sums?.linearizable;
    this.#types = sums?.types && { ...sums.types };
    this.#runs = sums?.runs ?? 0;
    this.#overlapping = sums?.overlapping ?? 0;
    this.#events = sums?.events ?? 0;
    this.#virtualSeconds = sums?.virtualSeconds ?? 0;
  }

  get sums(): CampaignSums {
    return {
      runs: this.#runs,
      events: this.#events,
      virtualSeconds: this.#virtualSeconds,
      calls: { ...this.#calls },
      overlapping: this.#overlapping,
      ...(this.#linearizable && { linearizable: this.#linearizable }),
      ...(this.#types && { types: { ...this.#types } }),
      faults: { ...this.#faults },
      reached: { ...this.#reached },
    };
  }

  add(report: SimulationReport): void {
    const { calls, overlapping, linearizable, types } = report;
    const { faults, reached, events, virtualSeconds } = report;
    if (types !== undefined) {
      this.#types ??= {};
      addTo(this.#types, types);
    }
    if (linearizable !== undefined) {
      const sums = { ...this.#linearizable?.calls };
      addTo(sums, linearizable.calls);
      const before = this.#linearizable?.overlapping ?? 0;
      this.#linearizable = { calls: sums, overlapping: before + linearizable.overlapping };
    }
    this.#runs++;
    this.#overlapping += overlapping;
    this.#events += events;
    this.#virtualSeconds += virtualSeconds;
    addTo(this.#calls, calls);
    addTo(this.#faults, faults);
    addTo(this.#reached, reached);
  }

  get runs(): number {
    return this.#runs;
  }

  /** Simulated events. */
  get events(): number {
    return this.#events;
  }

  get virtualSeconds(): number {
    return this.#virtualSeconds;
  }

  /** Number of calls by kind and outcome, such as "put ok". */
  get calls(): Readonly<Record<string, number>> {
    return this.#calls;
  }

  /** Successful calls during which another client wrote the same key. */
  get overlapping(): number {
    return this.#overlapping;
  }

  /** The calls of clients of linearizable buckets. Undefined if no run had any. */
  get linearizable(): LinearizableCalls | undefined {
    return this.#linearizable;
  }

  /** Changes of data types by kind and outcome. Undefined if no run had any. */
  get types(): Readonly<Record<string, number>> | undefined {
    return this.#types;
  }

  /** How often each fault was done, in the order of `FAULT_KINDS`. Includes zeros. */
  get faults(): readonly (readonly [FaultKind, number])[] {
    return FAULT_KINDS.map((kind) => [kind, this.#faults[kind] ?? 0]);
  }

  /** How many runs had each kind of disaster. Empty if none had any. */
  get disasters(): readonly (readonly [string, number])[] {
    return DISASTER_KINDS.flatMap((kind) =>
      this.#faults[kind] ? [[kind, this.#faults[kind]] as const] : [],
    );
  }

  /** How often each state was reached, in the order of `PROTOCOL_STATES`. Includes zeros. */
  get reached(): readonly (readonly [ProtocolState, number])[] {
    return PROTOCOL_STATES.map((state) => [state, this.#reached[state] ?? 0]);
  }

  /**
   * The faults that were never done and the states that were never reached, without those that cannot occur with these
   * options.
   */
  missed(
    options: Pick<SimulationOptions, "faults" | "ringChanges" | "ambushes" | "cells">,
  ): string[] {
    const possible = possibleFaults(options);
    const isPossible = (state: ProtocolState): boolean => {
      if (state === "regroup begun" && !options.cells) return false;
      // An ambush brings faults of its own.
      if (options.ambushes) return true;
      return CAUSES[state]?.some((kind) => possible.includes(kind)) ?? true;
    };
    return [
      ...this.faults.filter(([kind, count]) => count === 0 && possible.includes(kind)),
      ...this.reached.filter(([state, count]) => count === 0 && isPossible(state)),
    ].map(([name]) => name);
  }
}

function addTo(sums: Record<string, number>, counts: Readonly<Record<string, number>>): void {
  for (const [name, count] of Object.entries(counts)) sums[name] = (sums[name] ?? 0) + count;
}

function possibleFaults({
  faults,
  ringChanges,
}: Pick<SimulationOptions, "faults" | "ringChanges">): readonly FaultKind[] {
  const ring = RING_FAULT_KINDS.filter((kind) => faults.includes(kind));
  if (ringChanges === false) return faults.filter((kind) => !ring.some((each) => each === kind));
  return ringChanges && ring.length === 0 ? [...faults, ...PEACEFUL_RING_FAULTS] : faults;
}
