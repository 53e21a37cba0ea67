import { setTimeout as sleep } from "node:timers/promises";
import { CoterieError } from "@coterie/client";
import type { KeySpaceOptions } from "../keys/key-space.ts";
import type { BenchPlan } from "../plan.ts";
import { countFailure, type Failures } from "./failures.ts";
import type { LoadTarget } from "./load-target.ts";
import type { Values } from "./values.ts";

export interface LoadPhase {
  readonly target: LoadTarget;
  readonly values: Values;
  readonly share: Pick<KeySpaceOptions, "records" | "process" | "processes">;
  /** Number of writes at the same time. */
  readonly concurrency: number;
  /** The bucket is new, so no key has to be read before it is written. */
  readonly isNew: boolean;
  /** Counts each attempt that fails. */
  readonly failures: Failures;
  readonly onProgress: (records: number) => void;
}

/** How long one write or read may be repeated. */
const PATIENCE_MS = 120_000;
/** How long the first write may be repeated. A cluster that takes none in this time will not take the others. */
const FIRST_PATIENCE_MS = 5_000;
/** Attempts in any case. One may use up the time, or be refused for siblings that the next reads. */
const ATTEMPTS_MIN = 3;
const PAUSE_MS = 100;
/** Limit for writes at the same time, for all processes together. More would not load faster. */
const WRITES_MAX = 256;
/** Limit for the bytes of these writes, for large values. Links limit the bytes that they hold, and refuse more. */
const BYTES_MAX = 16 << 20;

/** How many writes one load process makes at the same time. At least one. */
export function loadConcurrency({
  processes,
  fields,
  fieldBytes,
}: Pick<BenchPlan, "processes" | "fields" | "fieldBytes">): number {
  const writes = Math.min(WRITES_MAX, Math.floor(BYTES_MAX / (fields * fieldBytes)));
  return Math.max(1, Math.ceil(writes / processes));
}

/**
 * Writes this process's share of the keys, and leaves out those that the cluster refuses. Resolves to the number that
 * were written. Rejects if the first one cannot be written, or none for a minute.
 */
export async function loadRecords(phase: LoadPhase): Promise<number> {
  const { target, values, share, concurrency, isNew, failures, onProgress } = phase;
  const keyAt = (index: number): number => share.process + index * share.processes;
  const count = Math.ceil((share.records - share.process) / share.processes);
  let written = 0;
  const write = async (key: number, attempt: number): Promise<void> => {
    try {
      // A failed attempt may have been stored. An update replaces it, while an insert would add a sibling.
      await (isNew && attempt === 1
        ? target.insert(key, values.next())
        : target.update(key, values.next()));
    } catch (error) {
      countFailure(failures, error);
      throw error;
    }
    if (++written % 1000 === 0) onProgress(written);
  };
  // The first write goes alone. Among many large ones it could time out, although the cluster works.
  if (count > 0) await persistently((attempt) => write(keyAt(0), attempt), FIRST_PATIENCE_MS);
  await callEach(count - 1, concurrency, (index, attempt) => write(keyAt(index + 1), attempt));
  return written;
}

/** Reads all keys once. A key that cannot be read now is read by its first update. */
export function learnRecords(
  target: LoadTarget,
  records: number,
  concurrency: number,
): Promise<void> {
  return callEach(records, concurrency, (key) => target.read(key));
}

/** Makes `count` calls, and goes on after one has failed for good, as long as others succeed. */
async function callEach(
  count: number,
  concurrency: number,
  call: (index: number, attempt: number) => Promise<unknown>,
): Promise<void> {
  let next = 0;
  let succeededMs = performance.now();
  const attemptOf = async (index: number, attempt: number): Promise<void> => {
    await call(index, attempt);
    succeededMs = performance.now();
  };
  const repeat = async (index: number): Promise<void> => {
    try {
      await persistently((attempt) => attemptOf(index, 1 + attempt), PATIENCE_MS);
    } catch (error) {
      const isStalled = performance.now() - succeededMs > PATIENCE_MS / 2;
      if (isStalled || !(error instanceof CoterieError)) throw error;
    }
  };
  // Failed calls are repeated one at a time. Together they would overload the cluster again, and all time out.
  let repeated = Promise.resolve();
  const caller = async (): Promise<void> => {
    while (next < count) {
      const index = next++;
      await attemptOf(index, 1).catch(() => {
        repeated = repeated.then(() => repeat(index));
        return repeated;
      });
    }
  };
  await Promise.all(Array.from({ length: concurrency }, caller));
}

/**
 * Repeats a call that fails, for example on a busy machine or when nodes have just started. That is no reason to give
 * up a run of hours.
 */
async function persistently(
  call: (attempt: number) => Promise<unknown>,
  patienceMs: number,
): Promise<void> {
  const endMs = performance.now() + patienceMs;
  // The last request of a call has little time left, and can end in doubt for that alone. A refusal says more.
  let refusal: CoterieError | undefined;
  for (let attempt = 1; ; attempt++) {
    try {
      await call(attempt);
      return;
    } catch (error) {
      if (!(error instanceof CoterieError)) throw error;
      if (!error.inDoubt) refusal = error;
      const mayPass = error.retryable && performance.now() < endMs;
      if (!mayPass && attempt >= ATTEMPTS_MIN) throw refusal ?? error;
      await sleep(error.retryAfterMs ?? PAUSE_MS);
    }
  }
}
