import { assert, TRAFFIC } from "@coterie/core";

/** So many credits limit nothing, because no session carries more calls. */
export const UNLIMITED = TRAFFIC.session.inFlightMax;
/** One step changes the credits by at most this factor. They grow faster while nothing waits. */
const STEP_MAX = { usual: 1.5, empty: 3 };
/** Clients hear of a step with their next answer. So the next step waits for about as long, within these limits. */
const STEP_MS = { min: 20, max: 500 };

/** What the gate has seen at a tick. */
interface LoadSample {
  readonly isBusy: boolean;
  /** The permits that each bucket would have if all wanted more. */
  readonly share: number;
  /** The number of connections whose new requests wait in this bucket. */
  readonly connections: number;
  /** The average time of a request. */
  readonly tookMs: number;
}

/**
 * The load of one bucket, and its *credits*: how many of its calls each client may have running at this node. Further
 * calls wait in the client, where they cost the node nothing (Breakwater: Cho et al., OSDI 2020).
 *
 * All clients of a bucket get the same number, as in RCP (Dukkipati 2008). It falls while the bucket has more than its
 * share and a long queue, and rises otherwise. So a bucket or a client that needs less leaves the rest to the others.
 * Below 1, a client pauses between its calls, so any number of clients can share a node. Pure. Times are monotonic.
 */
export class BucketCredits {
  /** The permits of the running requests, and of those waiting ones whose clients keep to their credits. */
  running = 0;
  waiting = 0;
  #credits = UNLIMITED;
  #stepAtMs = 0;
  /** The lengths of the queue that were seen since the last step, and their average before it. */
  #waitingSum = 0;
  #ticks = 0;
  #waitingBefore = 0;

  get credits(): number {
    return this.#credits;
  }

  tick({ isBusy, share, connections, tookMs }: LoadSample, monotonicMs: number): void {
    assert(this.running >= 0 && this.waiting >= 0, "each request leaves its bucket once");
    if (isBusy) this.#waitingSum += this.waiting;
    this.#ticks++;
    if (monotonicMs < this.#stepAtMs) return;
    const queued = this.#waitingSum / this.#ticks;
    const wanted = (1 + TRAFFIC.gate.queueShare) * Math.max(share, this.running);
    const factor = Math.sqrt(wanted / Math.max(1, this.running + queued));
    // A queue that is draining shows what the clients did before they heard of the last step.
    // And if only later steps wait, longer pauses would not shorten it.
    const isDraining = queued < 0.9 * this.#waitingBefore;
    if (factor > 1) this.#credits *= Math.min(queued > 0 ? STEP_MAX.usual : STEP_MAX.empty, factor);
    else if (!isDraining && (connections > 0 || this.#credits > 1)) {
      // Credits that nobody uses would take many steps to come down.
      if (queued > wanted || this.#credits === UNLIMITED)
        this.#credits = Math.min(this.#credits, (2 * wanted) / Math.max(1, connections));
      this.#credits *= Math.max(1 / STEP_MAX.usual, factor);
    }
    this.#credits = Math.min(UNLIMITED, Math.max(TRAFFIC.gate.creditsMin, this.#credits));
    assert(this.#credits > 0, "a client can always send a call");
    this.#waitingBefore = queued;
    this.#waitingSum = 0;
    this.#ticks = 0;
    const stepMs = tookMs / Math.min(1, this.#credits);
    this.#stepAtMs = monotonicMs + Math.min(STEP_MS.max, Math.max(STEP_MS.min, stepMs));
  }
}
