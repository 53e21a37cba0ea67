import type { Ports } from "../replicas.ts";
import type { TimedRequest } from "../request-timers.ts";
import type { HedgeBudget } from "./hedge-budget.ts";
import type { Candidate, ReadQuorum } from "./read-quorum.ts";

/** Primaries that have not answered after this time may hang, and a fallback is asked in their place. */
export const SLOW_MS = 500;
/** The least pause before a read asks the budget again. */
const WITHHELD_MS = 10;

/**
 * When a get or a step of a page asks one more replica. It does so for two reasons:
 *
 * - A replica that it waits for is *late*. That is free: it happens once for each fault, and feeds no overload.
 * - The read is slow by itself. Such a *hedge* needs a credit. An empty budget delays it, and never cancels it. It
 *   also waits while the bytes of an answer arrive.
 */
export abstract class HedgedRead implements TimedRequest {
  readonly deadlineMs: number;
  // Kept by `RequestTimers`.
  dueMs = 0;
  mayHedge = false;
  index = 0;
  readonly #ports: Ports;
  readonly #budget: HedgeBudget;
  /** A fallback knows only what was written while a primary was away. So slow primaries have time until then. */
  #slowAtMs = 0;
  #isWithheld = false;
  #waitsForBytes = false;

  constructor(ports: Ports, budget: HedgeBudget, deadlineMs: number) {
    this.#ports = ports;
    this.#budget = budget;
    this.deadlineMs = deadlineMs;
  }

  protected abstract get quorum(): ReadQuorum;
  /** The best replica that was not asked yet, and is not down. */
  protected abstract get spare(): Candidate | undefined;
  protected abstract askSpare(spare: Candidate): void;
  /** How long this read may take at a replica whose calls have this p95. */
  protected abstract usualMs(p95Ms: number): number;
  abstract onDeadline(): void;

  protected beginHedging(monotonicMs: number): void {
    this.#slowAtMs = monotonicMs + Math.min(SLOW_MS, (this.deadlineMs - monotonicMs) / 2);
    this.#budget.deposit();
  }

  hedgeDelayMs(): number {
    const { replicas, clock } = this.#ports;
    let p95Ms = 0;
    for (const node of this.quorum.awaited)
      p95Ms = Math.max(p95Ms, replicas.expectedLatencyMs(node));
    const leastMs = this.#isWithheld || this.#waitsForBytes ? WITHHELD_MS : 0;
    const delayMs = Math.max(this.usualMs(p95Ms), leastMs);
    if (this.spare?.role !== "fallback") return delayMs;
    return Math.max(delayMs, this.#slowAtMs - clock.monotonicMs());
  }

  hedge(): boolean {
    const { spare } = this;
    if (spare === undefined) return false;
    const monotonicMs = this.#ports.clock.monotonicMs();
    if (spare.role === "fallback" && monotonicMs < this.#slowAtMs) return true;
    const { lateness } = this.#ports.replicas;
    this.#waitsForBytes =
      !this.#needsLateNode && this.quorum.awaited.some((node) => lateness?.isMoving(node));
    if (this.#waitsForBytes) return true;
    const isAllowed =
      this.#needsLateNode ||
      (this.#isWithheld ? this.#budget.withdrawLater(monotonicMs) : this.#budget.withdraw());
    this.#isWithheld = !isAllowed;
    if (isAllowed) this.askSpare(spare);
    return true;
  }

  goAround(): void {
    const spare = this.#needsLateNode ? this.spare : undefined;
    if (spare?.role === "primary") this.askSpare(spare);
  }

  get #needsLateNode(): boolean {
    const { lateness } = this.#ports.replicas;
    const { awaited, progress } = this.quorum;
    const prompt = awaited.filter((node) => !lateness?.isLate(node)).length;
    return prompt < awaited.length && progress.received + prompt < progress.required;
  }
}
