import type { Bucket } from "@coterie/quorum";
import type { History } from "../history/history.ts";
import type { KeyedOperation } from "../linearizability/register.ts";
import type { Harness } from "./harness.ts";

/** What a workload may know about its run. */
export interface RunFacts {
  /** The options of the run that shape other workloads than their own. */
  readonly options: {
    readonly [name in "sdk" | "expiry" | "linearizable" | "disasters"]?: boolean;
  };
  /** The bucket of the usual clients, and their history. */
  readonly bucket: Bucket;
  readonly history: History;
  readonly areClocksRight: boolean;
  /** Whether no fault touches a clock, and a workload may set that of one node wrong by as much as `clockJump`. */
  readonly isOneClockFree: boolean;
  readonly clocksLeap: boolean;
  /** Whether `clockLeap` is among the faults that the run may draw. */
  readonly clocksMayLeap: boolean;
  /** Whether the run has ambushes, or may draw `crash`. */
  readonly mayCrash: boolean;
  /** Whether the run has thin or long links. */
  readonly hasSlowLinks: boolean;
  /** Whether no delete is forgotten. Then requests can be on their way for long. */
  readonly keepsDeletes: boolean;
  /** Whether the events that matter are spread over minutes. Then clients must not stop early. */
  readonly isLong: boolean;
}

/** Clients that work beside the usual ones, and check what they see. */
export interface Workload {
  /** The help text of its flag. Without one, it has no flag and no option. */
  readonly help?: string;
  /** Added to the seed for its own random stream. It is unique, and greater than any seed that can be given. */
  readonly stream: number;
  /** Whether it runs although its option is not set. */
  isDue?(facts: RunFacts, seed: number): boolean;
  /** It stops with the faults, so that no later write hides their harm. Others go on until operators are done. */
  readonly endsWithFaults?: true;
  /** It is judged after the others, when clocks that have leapt are corrected. */
  readonly isJudgedLate?: true;
  /** Creates its buckets and starts its loops. */
  begin(harness: Harness, facts: RunFacts): Promise<Load>;
}

export type OptionalWorkload = Workload & { readonly help: string };

/** A workload that has begun. */
export interface Load {
  /** Makes so many calls. Faults go on until they are done. */
  work?(operations: number): Promise<unknown>;
  /** For promises that can end, unlike those in `Harness.promised`. */
  isPromised?(operation: string): boolean;
  /** The last checks, when all has healed and the nodes agree. */
  judge(): Promise<unknown>;
  /** Its own fields of the `SimulationReport`. */
  report?(): LoadReport;
}

export interface LoadReport {
  /** `calls` and `overlapping` of the clients of the linearizable bucket, if there are any, and all their calls. */
  readonly linearizable?: {
    readonly calls: Readonly<Record<string, number>>;
    readonly overlapping: number;
    readonly history: readonly KeyedOperation[];
  };
  /** Number of changes of data types by kind and outcome, if clients made any. */
  readonly types?: Readonly<Record<string, number>>;
}
