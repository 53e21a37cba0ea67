import { TRAFFIC } from "@coterie/core/internal";

/** From this size on, a window limits nothing, because no session carries more calls. */
const WINDOW_MAX = TRAFFIC.session.inFlightMax;
/** One step changes the window by at most this factor. It grows faster while nothing waits. */
const STEP_MAX = { usual: 1.5, empty: 3 };
/** Clients hear of a step with their next answer, or with a heartbeat. So the next step waits for about as long. */
const STEP_MS = { min: 20, max: TRAFFIC.session.heartbeatMs };

/** What the gate holds. All but `origins` and `tookMs` are in permits. */
interface Load {
  readonly limit: number;
  readonly running: number;
  readonly waiting: number;
  /** The number of connections whose requests wait. */
  readonly origins: number;
  readonly tookMs: number;
}

/**
 * The number of calls that a client may have running at this node. Its further calls wait in the client, where they
 * cost the node nothing. Breakwater (Cho et al., OSDI 2020) calls these credits.
 *
 * All busy clients get the same window, as in RCP (Dukkipati 2008). It shrinks while the queue of the gate is too long,
 * and grows while that is too short. A client that needs less leaves the rest to the others. Below 1, a client pauses
 * between its calls, so any number of clients can share a node. Pure. Times are monotonic.
 */
export class ClientWindow {
  #window = WINDOW_MAX;
  #stepAtMs = 0;
  /** The lengths of the queue that were seen since the last step, and their average before it. */
  #waitingSum = 0;
  #looks = 0;
  #waitingBefore = 0;
  /** By connection: when one of its requests last had to wait. */
  readonly #waitedMs = new Map<string, number>();
  #tidiedMs = 0;

  get isLimiting(): boolean {
    return this.#window < WINDOW_MAX;
  }

  /**
   * A client whose requests never wait, as those of a quiet bucket, is not limited. A quiet client gets twice the
   * window, because its calls would otherwise wait whenever a few of them come close together.
   */
  of(from: string, isQuiet: boolean): number {
    if (!this.#waitedMs.has(from)) return WINDOW_MAX;
    return isQuiet ? Math.min(WINDOW_MAX, 2 * this.#window) : this.#window;
  }

  noteWait(from: string, monotonicMs: number): void {
    this.#waitedMs.set(from, monotonicMs);
  }

  /** To be called often while requests wait or the window is limiting. */
  adapt({ limit, running, waiting, origins, tookMs }: Load, monotonicMs: number): void {
    this.#waitingSum += waiting;
    this.#looks++;
    if (monotonicMs < this.#stepAtMs) return;
    const queued = this.#waitingSum / this.#looks;
    const wanted = (1 + TRAFFIC.gate.queueShare) * limit;
    const factor = Math.sqrt(wanted / Math.max(1, (queued > 0 ? limit : running) + queued));
    // A queue that is draining shows what the clients did before they heard of the last step.
    // And if only later steps wait, longer pauses would not shorten it.
    const isDraining = queued < 0.9 * this.#waitingBefore;
    if (factor > 1) this.#window *= Math.min(queued > 0 ? STEP_MAX.usual : STEP_MAX.empty, factor);
    else if (queued > 0 && !isDraining && (origins > 0 || this.#window > 1)) {
      // A window that nobody fills would take many steps to come down.
      const isFlooded = queued > wanted || !this.isLimiting;
      if (isFlooded) this.#window = Math.min(this.#window, (2 * wanted) / Math.max(1, origins));
      this.#window *= Math.max(1 / STEP_MAX.usual, factor);
    }
    this.#window = Math.min(WINDOW_MAX, Math.max(TRAFFIC.gate.windowMin, this.#window));
    this.#waitingBefore = queued;
    this.#waitingSum = 0;
    this.#looks = 0;
    const stepMs = tookMs / Math.min(1, this.#window);
    this.#stepAtMs = monotonicMs + Math.min(STEP_MS.max, Math.max(STEP_MS.min, stepMs));
    this.#tidy(monotonicMs);
  }

  #tidy(monotonicMs: number): void {
    if (monotonicMs < this.#tidiedMs + TRAFFIC.gate.rememberedMs) return;
    for (const [from, waitedMs] of this.#waitedMs)
      if (waitedMs < monotonicMs - TRAFFIC.gate.rememberedMs) this.#waitedMs.delete(from);
    this.#tidiedMs = monotonicMs;
  }
}
