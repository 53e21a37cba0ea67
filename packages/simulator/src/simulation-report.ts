import type { Violation } from "./checkers/violation.ts";
import type { ProtocolState } from "./cluster/protocol-state.ts";
import type { FaultKind, PlannedFault } from "./faults/fault.ts";
import type { KeyedOperation } from "./linearizability/register.ts";
import type { LoggedEvent } from "./world/event-log.ts";

export interface SimulationOptions {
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
  /** Further clients use a linearizable bucket, and every answer is checked. They make most of the calls. */
  readonly linearizable?: boolean;
  /** The nodes begin with the release of feature level 1. Operators upgrade them, go back, and finalize the upgrade. */
  readonly upgrades?: boolean;
  /** Further clients change sets, which merge by themselves. */
  readonly types?: boolean;
  /** Further clients use all kinds of buckets, a lock and an election through the SDK, over unreliable connections. */
  readonly sdk?: boolean;
  /** A further process watches keys of every kind and a page, while another one writes them. */
  readonly watches?: boolean;
  /** Further users carry bookmarks from process to process. */
  readonly bookmarks?: boolean;
  /** Further clients put and delete the keys of groups, and read them in pages. */
  readonly ranges?: boolean;
  /** Further clients write to a bucket with a feed, and consumers follow it. */
  readonly feed?: boolean;
  /** Like `sdk`, and the processes also share counters, and data types that expire. */
  readonly expiry?: boolean;
  /** Further clients touch sessions, and use a bucket that an operator drops, creates again and changes. */
  readonly lifecycle?: boolean;
}

/** The result of one run. */
export interface SimulationReport {
  readonly seed: number;
  readonly violations: readonly Violation[];
  /** Number of calls by kind and outcome. */
  readonly calls: Readonly<Record<string, number>>;
  /** Successful calls during which another client wrote the same key. */
  readonly overlapping: number;
  /** `calls` and `overlapping` of the clients of the linearizable bucket, if there are any, and all their calls. */
  readonly linearizable?: {
    readonly calls: Readonly<Record<string, number>>;
    readonly overlapping: number;
    readonly history: readonly KeyedOperation[];
  };
  /** Number of changes of data types by kind and outcome, if clients made any. */
  readonly types?: Readonly<Record<string, number>>;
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
