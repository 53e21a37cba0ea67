import { PROTOCOL_STATES, type ProtocolState } from "./cluster/protocol-state.ts";
import { CLOCK_FAULTS, FAULT_KINDS, type FaultKind, IDENTITY_FAULT_KINDS } from "./faults/fault.ts";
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
const DISK_FAULTS: readonly FaultKind[] = ["diskError", "diskFull", "syncError"];
/** After these, a node has less data than it should have. */
const LOSSES: readonly FaultKind[] = [
  "wipe",
  "restore",
  "rollback",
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
  "peer refused": [...IDENTITY_FAULT_KINDS, "rollback", ...RING_FAULT_KINDS],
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

const NO_RUNS: CampaignSums = {
  runs: 0,
  events: 0,
  virtualSeconds: 0,
  calls: {},
  overlapping: 0,
  faults: {},
  reached: {},
};

/** Adds up the results of many runs. */
export class Campaign {
  #sums: CampaignSums;

  /** Continues from `sums`. */
  constructor(sums: CampaignSums = NO_RUNS) {
    this.#sums = sums;
  }

  get sums(): CampaignSums {
    return this.#sums;
  }

  add({ linearizable, types, ...report }: SimulationReport): void {
    const sums = this.#sums;
    this.#sums = {
      ...sums,
      runs: sums.runs + 1,
      events: sums.events + report.events,
      virtualSeconds: sums.virtualSeconds + report.virtualSeconds,
      calls: added(sums.calls, report.calls),
      overlapping: sums.overlapping + report.overlapping,
      ...(linearizable && {
        linearizable: {
          calls: added(sums.linearizable?.calls, linearizable.calls),
          overlapping: (sums.linearizable?.overlapping ?? 0) + linearizable.overlapping,
        },
      }),
      ...(types && { types: added(sums.types, types) }),
      faults: added(sums.faults, report.faults),
      reached: added(sums.reached, report.reached),
    };
  }

  get runs(): number {
    return this.#sums.runs;
  }

  /** Simulated events. */
  get events(): number {
    return this.#sums.events;
  }

  get virtualSeconds(): number {
    return this.#sums.virtualSeconds;
  }

  /** Number of calls by kind and outcome, such as "put ok". */
  get calls(): Readonly<Record<string, number>> {
    return this.#sums.calls;
  }

  /** Successful calls during which another client wrote the same key. */
  get overlapping(): number {
    return this.#sums.overlapping;
  }

  /** The calls of clients of linearizable buckets. Undefined if no run had any. */
  get linearizable(): LinearizableCalls | undefined {
    return this.#sums.linearizable;
  }

  /** Changes of data types by kind and outcome. Undefined if no run had any. */
  get types(): Readonly<Record<string, number>> | undefined {
    return this.#sums.types;
  }

  /** How often each fault was done, in the order of `FAULT_KINDS`. Includes zeros. */
  get faults(): readonly (readonly [FaultKind, number])[] {
    return FAULT_KINDS.map((kind) => [kind, this.#sums.faults[kind] ?? 0]);
  }

  /** How many runs had each kind of disaster. Empty if none had any. */
  get disasters(): readonly (readonly [string, number])[] {
    return DISASTER_KINDS.flatMap((kind) =>
      this.#sums.faults[kind] ? [[kind, this.#sums.faults[kind]] as const] : [],
    );
  }

  /** How often each state was reached, in the order of `PROTOCOL_STATES`. Includes zeros. */
  get reached(): readonly (readonly [ProtocolState, number])[] {
    return PROTOCOL_STATES.map((state) => [state, this.#sums.reached[state] ?? 0]);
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

type Counts = Readonly<Record<string, number>>;

function added(before: Counts | undefined, counts: Counts): Counts {
  const sums = { ...before };
  for (const [name, count] of Object.entries(counts)) sums[name] = (sums[name] ?? 0) + count;
  return sums;
}

function possibleFaults({
  faults,
  ringChanges,
}: Pick<SimulationOptions, "faults" | "ringChanges">): readonly FaultKind[] {
  const ring = RING_FAULT_KINDS.filter((kind) => faults.includes(kind));
  if (ringChanges === false) return faults.filter((kind) => !ring.some((each) => each === kind));
  return ringChanges && ring.length === 0 ? [...faults, ...PEACEFUL_RING_FAULTS] : faults;
}
