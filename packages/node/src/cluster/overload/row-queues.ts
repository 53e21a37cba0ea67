import type { Clock, Timer, Timers } from "@coterie/core";

/** A request that waits for a batch. */
export interface Queued<Request, Outcome> {
  readonly request: Request;
  /** The share of a batch that it takes. A request with 1 or more runs alone. */
  readonly cost: number;
  /** Only the first call has an effect. */
  readonly answer: (outcome: Outcome) => void;
}

/** How the requests of one kind are carried out. */
export interface BatchRunner<Request, Outcome> {
  /** Answers every request of the batch, by the latest of their deadlines. */
  run(batch: readonly Queued<Request, Outcome>[]): Promise<unknown>;
  /** The outcome of a request whose deadline has passed in the queue, or after its batch has started. */
  timedOut(request: Request, hasStarted: boolean): Outcome;
}

interface Waiting<Request, Outcome> extends Queued<Request, Outcome> {
  readonly reject: (error: unknown) => void;
  timer?: Timer;
}

/**
 * The next batch starts after this time even if the one before still runs, which may wait for a replica that hangs.
 * With less, batches pile up on a busy node.
 */
const BATCH_WAIT_MS = 2_000;

/**
 * Runs the requests of each queue in batches, one batch after the other. A request that finds its queue idle starts at
 * once. A request whose deadline passes in the queue is never started.
 */
export class RowQueues<Request extends { readonly deadlineMs: number }, Outcome> {
  readonly #clock: Pick<Clock, "monotonicMs">;
  readonly #timers: Timers;
  readonly #runner: BatchRunner<Request, Outcome>;
  /** A queue exists while one of its batches runs. */
  readonly #queues = new Map<string, Set<Waiting<Request, Outcome>>>();

  constructor(
    clock: Pick<Clock, "monotonicMs">,
    timers: Timers,
    runner: BatchRunner<Request, Outcome>,
  ) {
    this.#clock = clock;
    this.#timers = timers;
    this.#runner = runner;
  }

  add(name: string, request: Request, cost: number): Promise<Outcome> {
    return new Promise((answer, reject) => {
      const waiting: Waiting<Request, Outcome> = { request, cost, answer, reject };
      const queue = this.#queues.get(name);
      if (queue === undefined) {
        this.#queues.set(name, new Set());
        this.#run(name, [waiting]);
        return;
      }
      queue.add(waiting);
      const leftMs = Math.max(0, request.deadlineMs - this.#clock.monotonicMs());
      waiting.timer = this.#timers.after(leftMs, () => {
        const hasStarted = !queue.delete(waiting);
        answer(this.#runner.timedOut(request, hasStarted));
      });
    });
  }

  #run(name: string, batch: readonly Waiting<Request, Outcome>[]): void {
    let isHoldingQueue = true;
    const release = (): void => {
      if (!isHoldingQueue) return;
      isHoldingQueue = false;
      timer.cancel();
      this.#runNext(name);
    };
    const timer = this.#timers.after(BATCH_WAIT_MS, release);
    void this.#runner
      .run(batch)
      .catch((error) => {
        for (const each of batch) each.reject(error);
      })
      .then(() => {
        for (const each of batch) each.timer?.cancel();
        release();
      });
  }

  #runNext(name: string): void {
    const queue = this.#queues.get(name)!;
    const monotonicMs = this.#clock.monotonicMs();
    const batch: Waiting<Request, Outcome>[] = [];
    let cost = 0;
    for (const each of queue) {
      // Its timer is late, and will answer it.
      if (each.request.deadlineMs <= monotonicMs) continue;
      cost += each.cost;
      if (cost > 1 && batch.length > 0) break;
      queue.delete(each);
      batch.push(each);
    }
    if (batch.length === 0) {
      this.#queues.delete(name);
      return;
    }
    // The batch ends by this deadline, with an answer that names the replicas.
    const deadlineMs = latestDeadlineMs(batch);
    for (const each of batch) if (each.request.deadlineMs === deadlineMs) each.timer?.cancel();
    this.#run(name, batch);
  }
}

export function latestDeadlineMs(
  batch: readonly { readonly request: { readonly deadlineMs: number } }[],
): number {
  return Math.max(...batch.map(({ request }) => request.deadlineMs));
}
