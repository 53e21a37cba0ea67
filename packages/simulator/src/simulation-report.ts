import type { Violation } from "./checkers/violation.ts";
import type { LoadReport } from "./clients/workload.ts";
import { WORKLOADS, type WorkloadOptions } from "./clients/workloads.ts";
import type { ProtocolState } from "./cluster/protocol-state.ts";
import type { FaultKind, PlannedFault } from "./faults/fault.ts";
import type { LoggedEvent } from "./world/event-log.ts";

export interface SimulationOptions extends WorkloadOptions {
  readonly seed: number;
  /** Number of nodes. N is 3. */
  readonly nodes: number;
  /** Number of calls of all clients together. */
  readonly operations: number;
  /** The kinds of faults that the run may have. */
  readonly faults: readonly FaultKind[];
  /** Plays only the planned faults with these numbers, to find out which of them a violation needs. */
  readonly keep?: readonly number[];
  /**
   * True: some nodes own nothing at first, and operators change the ring all the time. False: the ring never changes.
   * Undefined: this depends on the seed, and one in three has ring changes if `faults` allows them.
   */
  readonly ringChanges?: boolean;
  /** Two or three distant regions, with 3 to `nodes` nodes in each. Faults also cut them off, add and remove them. */
  readonly regions?: boolean;
  /**
   * Like `regions`. In the end, a zone or a region is lost, and an operator recovers. `faults` of the report counts it.
   */
  readonly disasters?: boolean;
  /** Clients delete at least as often as they put, and collection never rests. */
  readonly deletes?: boolean;
  /** The seed also draws an ambush: faults that wait for steps of the protocols (see `Ambush`). */
  readonly ambushes?: boolean;
  /** The nodes begin at `LOWEST_RUNNING_LEVEL`. Operators upgrade them, go back, and finalize the upgrade. */
  readonly upgrades?: boolean;
  /** Like `sdk`, and the processes also share counters, and data types that expire. */
  readonly expiry?: boolean;
}

/** The options that are switched on by a flag of the same name, with their help texts. */
export const SWITCHES = [
  ["regions", "use two or three distant regions, with 3 to --nodes nodes in each"],
  ["disasters", "like --regions; in the end lose a zone or a region, and recover"],
  ["deletes", "delete as often as put, and remove deleted keys all the time"],
  ["ambushes", "also inject faults at chosen steps of one protocol"],
  ["upgrades", "also upgrade the nodes of each run from an earlier release"],
  ...Object.entries(WORKLOADS).flatMap(([name, { help }]) =>
    help ? [[name as keyof WorkloadOptions, help] as const] : [],
  ),
  ["expiry", "like --sdk, also with shared counters and data types that expire"],
] as const;

/** The result of one run. */
export interface SimulationReport extends LoadReport {
  readonly seed: number;
  readonly violations: readonly Violation[];
  /** Number of calls by kind and outcome. */
  readonly calls: Readonly<Record<string, number>>;
  /** Successful calls during which another client wrote the same key. */
  readonly overlapping: number;
  /** Number of faults that were done, by kind. */
  readonly faults: Readonly<Record<string, number>>;
  /** The faults that were done, one by one. */
  readonly schedule: readonly PlannedFault[];
  /** How often each protocol state was reached. */
  readonly reached: Readonly<Partial<Record<ProtocolState, number>>>;
  /** Number of simulated events. */
  readonly events: number;
  readonly virtualSeconds: number;
  /** A hash of the log. Equal seeds have equal digests. */
  readonly digest: string;
  readonly log: readonly LoggedEvent[];
}
