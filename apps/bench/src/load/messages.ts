import type { ErrorCode } from "@coterie/client";
import type { BenchPlan } from "../plan.ts";
import type { Failures } from "./failures.ts";

/** Messages to a load process. */
export type ToLoad =
  | {
      readonly type: "prepare";
      readonly plan: BenchPlan;
      readonly process: number;
      /** Whether the bucket is new. Then no key has to be read before its first write. */
      readonly isNew: boolean;
    }
  | { readonly type: "run" };

/** What one load process measured. */
export interface LoadReport {
  /** Number of successful operations that were answered within the window. */
  readonly operations: number;
  readonly failures: Failures;
  /** Encoded latencies by kind of operation. */
  readonly latencies: Readonly<Record<string, string>>;
  /** Number of updates that had to read first, because nothing of their key had been seen. */
  readonly readsBeforeWrites: number;
  /** Number of times that a compare-and-set found a newer version, and was sent again. */
  readonly conflicts: number;
  /** Number of successful reads within the window that found no value. */
  readonly readsWithoutValue: number;
  /** CPU of this process within the window. */
  readonly cpuUs: number;
  readonly rssBytesMax: number;
}

/** Messages from a load process. */
export type FromLoad =
  | {
      readonly type: "prepared";
      readonly records: number;
      readonly seconds: number;
      readonly failures: Failures;
    }
  | { readonly type: "loading"; readonly records: number }
  | { readonly type: "measuring" }
  | { readonly type: "progress"; readonly operations: number; readonly errors: number }
  | { readonly type: "measured" }
  | { readonly type: "done"; readonly report: LoadReport }
  | {
      readonly type: "failed";
      readonly message: string;
      /** Undefined if it was no error of the SDK. */
      readonly code?: ErrorCode;
    };
