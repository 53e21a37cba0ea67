import type { Timers } from "@coterie/core";
import { TRAFFIC } from "@coterie/core";
import { Error_Code } from "@coterie/wire";
import { type Failure, failure } from "../../local/wire/failure.ts";

const RETRY_AFTER_MS = 1_000;

/** A request that waits for a change. */
export class LongPoll {
  readonly #timers: Timers;
  #isOver = false;
  #wake: (() => void) | undefined;

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  /** The caller has gone, or the node stops. The request should answer now. */
  get isOver(): boolean {
    return this.#isOver;
  }

  /** Resolves after this time, or earlier at `wake` or `end`. */
  sleep(ms: number): Promise<void> {
    if (this.#isOver) return Promise.resolve();
    return new Promise((resolve) => {
      const timer = this.#timers.after(Math.max(0, ms), () => this.wake());
      this.#wake = () => {
        this.#wake = undefined;
        timer.cancel();
        resolve();
      };
    });
  }

  wake(): void {
    this.#wake?.();
  }

  end(): void {
    this.#isOver = true;
    this.wake();
  }
}

/** Where a long poll came from. */
export interface PollOrigin {
  /** Its session, or its own gRPC call. */
  readonly caller: object;
  /** Its name within the session. */
  readonly waitId?: number | undefined;
  readonly onCancel?: ((listener: () => void) => void) | undefined;
}

/** The long polls of a node. They cost memory and no work, so they have a limit of their own beside `OverloadGate`. */
export class LongPolls {
  readonly #timers: Timers;
  readonly #byCaller = new Map<object, Map<number | LongPoll, LongPoll>>();
  #size = 0;
  #isStopped = false;

  constructor(timers: Timers) {
    this.#timers = timers;
  }

  get size(): number {
    return this.#size;
  }

  /** Keeps a place for the request while `work` runs, or refuses it. */
  async hold<Answer>(
    { caller, waitId, onCancel }: PollOrigin,
    work: (poll: LongPoll) => Answer | Promise<Answer>,
  ): Promise<Answer | Failure> {
    if (this.#size >= TRAFFIC.gate.longPollsMax) {
      const why = `${TRAFFIC.gate.longPollsMax} requests wait for a change at this node already: watch fewer keys, or add nodes`;
      return failure(Error_Code.OVERLOADED, why, { retryAfterMs: RETRY_AFTER_MS });
    }
    const poll = new LongPoll(this.#timers);
    const polls = this.#byCaller.get(caller) ?? new Map<number | LongPoll, LongPoll>();
    const name = waitId === undefined || polls.has(waitId) ? poll : waitId;
    this.#byCaller.set(caller, polls.set(name, poll));
    this.#size++;
    onCancel?.(() => poll.end());
    if (this.#isStopped) poll.end();
    try {
      const answer = await work(poll);
      return this.#isStopped ? failure(Error_Code.NOT_READY, "this node is stopping") : answer;
    } finally {
      this.#size--;
      polls.delete(name);
      if (polls.size === 0) this.#byCaller.delete(caller);
    }
  }

  end(caller: object, waitId: number): void {
    this.#byCaller.get(caller)?.get(waitId)?.end();
  }

  endAllOf(caller: object): void {
    for (const poll of this.#byCaller.get(caller)?.values() ?? []) poll.end();
  }

  stop(): void {
    this.#isStopped = true;
    for (const caller of this.#byCaller.keys()) this.endAllOf(caller);
  }
}
