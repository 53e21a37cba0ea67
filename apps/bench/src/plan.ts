import type { CertificateFiles } from "@coterie/client";
import type { Distribution, WorkloadName } from "./workload.ts";

/** What to run and to measure. */
export interface BenchPlan {
  /** `host:port` of some nodes. */
  readonly addresses: readonly string[];
  /** The certificate of the clients, if the cluster has TLS. */
  readonly tls?: CertificateFiles | undefined;
  readonly workload: WorkloadName;
  readonly bucket: string;
  /** How the bucket handles concurrent writes. With `linearizable`, each update is a compare-and-set. */
  readonly mode: "siblings" | "lww" | "linearizable";
  /** Number of keys that the load phase writes. */
  readonly records: number;
  /** False: the keys exist from an earlier run. */
  readonly load: boolean;
  /** Reads every key once before anything is measured. So no update has to read first to get a context. */
  readonly learn: boolean;
  readonly fields: number;
  readonly fieldBytes: number;
  readonly seconds: number;
  readonly warmupSeconds: number;
  /** A closed loop with this many calls in flight, or an open loop with this many operations per second. */
  readonly loop:
    | { readonly type: "closed"; readonly concurrency: number }
    | { readonly type: "open"; readonly perSecond: number };
  readonly processes: number;
  /** Number of clients of all processes together. Each has its own connections. Default: one for each process. */
  readonly clients?: number;
  readonly distribution?: Distribution;
  /** How frequent the frequent keys are, between 0 and 1. Higher means more frequent. */
  readonly skew: number;
  readonly seed: number;
  readonly strict: boolean;
  readonly timeoutMs: number;
  /** Limit for calls in flight from one client. More are refused there, and count as errors. */
  readonly callsMax: number;
  readonly n?: number;
  readonly r?: number;
  readonly w?: number;
}

export const PLAN_DEFAULTS = {
  workload: "a",
  bucket: "bench",
  mode: "siblings",
  records: 100_000,
  load: true,
  learn: false,
  fields: 1,
  fieldBytes: 100,
  seconds: 15,
  warmupSeconds: 3,
  loop: { type: "closed", concurrency: 64 },
  processes: 1,
  skew: 0.99,
  seed: 1,
  strict: false,
  timeoutMs: 5_000,
  callsMax: 4_096,
} as const satisfies Omit<BenchPlan, "addresses">;
