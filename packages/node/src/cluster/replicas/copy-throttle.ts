/** An unused throttle saves up this much time, in milliseconds. So a pause is not followed by a burst. */
const SAVED_MS = 100;

/**
 * Keeps parallel copies to a throttle, which an operator may change at any time. Bytes are paid for after they were
 * fetched.
 */
export class CopyThrottle {
  /** Fetched bytes that are not paid for yet. Below 0, it is what was saved up. */
  #owedBytes = 0;
  #paidUntilMs: number;

  constructor(monotonicMs: number) {
    this.#paidUntilMs = monotonicMs;
  }

  /** Records fetched bytes. Without a throttle, nothing is owed for them. */
  spend(bytes: number, throttle: number | undefined, monotonicMs: number): void {
    if (throttle === undefined) {
      this.#owedBytes = 0;
      this.#paidUntilMs = monotonicMs;
      return;
    }
    this.#payOff(throttle, monotonicMs);
    this.#owedBytes += bytes;
  }

  /** How long to fetch nothing more, in milliseconds. 0 or less means that fetching may go on. */
  debtMs(throttle: number, monotonicMs: number): number {
    this.#payOff(throttle, monotonicMs);
    return (1_000 * this.#owedBytes) / throttle;
  }

  #payOff(throttle: number, monotonicMs: number): void {
    this.#owedBytes -= (throttle * (monotonicMs - this.#paidUntilMs)) / 1_000;
    this.#paidUntilMs = monotonicMs;
    this.#owedBytes = Math.max(this.#owedBytes, (-throttle * SAVED_MS) / 1_000);
  }
}
