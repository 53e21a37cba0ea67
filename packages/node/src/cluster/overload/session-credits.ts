import type { Clock, Timers } from "@coterie/core";
import { TRAFFIC } from "@coterie/core";
import { LOOP_TARGET_MS } from "./load-meter.ts";
import type { Load, OverloadGate } from "./overload-gate.ts";

const { creditsMin, tickMs, workMs } = TRAFFIC.gate;
/** So many sessions begin in a tick at which nothing is busy. */
const CALM_SESSIONS = 4;

interface SessionCreditsParts<Session> {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly gate: Pick<OverloadGate, "creditsOf">;
  readonly load: Pick<Load, "noteCall" | "busy">;
  /** Until it takes requests, a node needs its time for the connections to other nodes. */
  readonly isStarting: () => boolean;
  /** Sends a frame, which tells the session its credits. */
  readonly tell: (session: Session) => void;
}

/**
 * The credits that a node names in the frames of each session. They are those of the session's busiest bucket.
 *
 * A new session brings a backlog, and costs work by itself. So at a busy node, it *waits*: it begins with the fewest
 * credits, and one session in each tick gets the usual ones. While those are below 1, the node has too many clients
 * already, and lets far fewer in. The session stays open meanwhile, because a client that dialled again would cost
 * more.
 */
export class SessionCredits<Session extends object> {
  readonly #parts: SessionCreditsParts<Session>;
  readonly #buckets = new WeakMap<Session, string>();
  /** The newest is last, and goes first. The calls of the oldest may have run out of time. */
  readonly #waiting = new Set<Session>();
  /** Those that were told to pause between their calls. Without a frame, they would not hear that the node has room. */
  readonly #pausing = new Set<Session>();
  /** When the present round of admissions began, and how many sessions have asked in it. */
  #roundMs = Number.NEGATIVE_INFINITY;
  #admitted = 0;
  #isTicking = false;

  constructor(parts: SessionCreditsParts<Session>) {
    this.#parts = parts;
  }

  /** To be called before the hello of the node is sent. */
  open(session: Session): void {
    this.#parts.load.noteCall();
    if (this.#waiting.size > 0 || !this.#admits(true)) this.#waiting.add(session);
  }

  close(session: Session): void {
    this.#waiting.delete(session);
    this.#pausing.delete(session);
  }

  /** The credits for a reply. Undefined if the node limits nobody. */
  ofReply(session: Session, bucket: string): number | undefined {
    const { gate } = this.#parts;
    const credits = gate.creditsOf(bucket);
    this.#waiting.delete(session);
    if (credits === undefined) return undefined;
    if (credits <= gate.creditsOf(this.#buckets.get(session) ?? bucket)!)
      this.#buckets.set(session, bucket);
    return credits;
  }

  /** The credits for a frame. A session that has had no reply yet gets those of the busiest bucket of all. */
  ofFrame(session: Session): number | undefined {
    const credits = this.#waiting.has(session)
      ? creditsMin
      : this.#parts.gate.creditsOf(this.#buckets.get(session));
    if (credits !== undefined && credits < 1) {
      this.#pausing.add(session);
      this.#tickSoon();
    } else this.#pausing.delete(session);
    return credits;
  }

  /** Lets one more session begin, if that is due. `isPrompt`: nothing hints at a queue. */
  #admits(isPrompt: boolean): boolean {
    const { clock, gate, load, isStarting } = this.#parts;
    const monotonicMs = clock.monotonicMs();
    const isCrowded = isStarting() || (gate.creditsOf(undefined) ?? 1) < 1;
    if (monotonicMs + 1 >= this.#roundMs + (isCrowded ? workMs : tickMs))
      [this.#roundMs, this.#admitted] = [monotonicMs, 0];
    const isCalm = isPrompt && !isCrowded && load.busy(false) === undefined;
    return this.#admitted++ < (isCalm ? CALM_SESSIONS : 1);
  }

  #tickSoon(): void {
    if (this.#isTicking) return;
    const { clock, timers, gate, tell } = this.#parts;
    const lateMs = clock.monotonicMs() + tickMs + LOOP_TARGET_MS;
    this.#isTicking = true;
    timers.after(tickMs, () => {
      for (const session of [...this.#waiting].reverse()) {
        if (!this.#admits(clock.monotonicMs() < lateMs)) break;
        this.#waiting.delete(session);
        tell(session);
      }
      if (gate.creditsOf(undefined) === undefined && this.#waiting.size === 0)
        for (const session of this.#pausing) tell(session);
      this.#isTicking = false;
      if (this.#pausing.size > 0) this.#tickSoon();
    });
  }
}
