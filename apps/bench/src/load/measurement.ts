import { Latencies } from "../latencies.ts";
import type { OperationKind } from "../workload.ts";
import { countFailure, type Failures, noFailures } from "./failures.ts";

/**
 * Counts operations that are answered within the window, and the latencies of those that were to start in it. The two
 * differ if the store is too slow: an answer after the window has a latency, but does not count for the throughput.
 */
export class Measurement {
  operations = 0;
  /** Number of operations that read a key without a value. */
  readsWithoutValue = 0;
  failed = 0;
  readonly failures: Failures = noFailures();
  readonly latencies = new Map<OperationKind, Latencies>();
  readonly #fromMs: number;
  readonly #untilMs: number;

  constructor(fromMs: number, untilMs: number) {
    this.#fromMs = fromMs;
    this.#untilMs = untilMs;
  }

  /** `isEmpty`: the operation has read a key that has no value. */
  succeeded(kind: OperationKind, intendedMs: number, endMs: number, isEmpty = false): void {
    if (endMs >= this.#fromMs && endMs < this.#untilMs) {
      this.operations++;
      if (isEmpty) this.readsWithoutValue++;
    }
    if (intendedMs < this.#fromMs) return;
    let latencies = this.latencies.get(kind);
    if (latencies === undefined) {
      latencies = new Latencies();
      this.latencies.set(kind, latencies);
    }
    latencies.record(endMs - intendedMs);
  }

  failedWith(error: unknown, intendedMs: number): void {
    if (intendedMs < this.#fromMs) return;
    this.failed++;
    countFailure(this.failures, error);
  }
}
