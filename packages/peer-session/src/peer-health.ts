import { LatencyEstimate } from "./latency-estimate.ts";
import { transferMs } from "./limits.ts";

/**
 * What a caller makes of a node for one request. Lower is better.
 * - `healthy`: it gets the request as usual.
 * - `returning`: it was late, has restarted or has refused a call, and the request is not in its share yet.
 * - `late`: it is much slower than the others are now.
 * - `down`: there is no session with it.
 */
export const STATUS = { healthy: 0, returning: 1, late: 2, down: 3 } as const;
export type Status = (typeof STATUS)[keyof typeof STATUS];

/** A node is probed if calls wait for it, and it has answered nothing for this long. */
export const QUIET_MS = 15;
/** Silences that have lately ended well are added to that, up to this length. So long calls cause few probes. */
const USUAL_SILENCE_MS_MAX = 50;
/** No node is late within this time. Every process has shorter stalls. */
const FLOOR_MS = 25;
/** Beyond that, a node may take this many times as long as the others. */
const FACTOR = 3;
/** A node with more work than the others is slower without being ill. Its own recent probes excuse up to this much. */
const OWN_PEAK_MS_MAX = 100;
const PEAK_HALF_LIFE_MS = 1_000;
/** A probe may wait behind the caller's own calls. */
const QUEUE_MS_PER_CALL = 0.5;
/** The pause between probes that no silence has caused. */
const PAUSE_MS = { avoided: 50, busy: 100, idle: 1_000 };
/** The short pauses also take this many calls to any nodes. So thousands of quiet clients cause few probes. */
const PAUSE_CALLS = { avoided: 1, polled: 16 };
/**
 * Each late probe adds its delay to the penalty of its node. When the node is prompt again, it gets no requests for the
 * time of its penalty. Then its share grows for `RAMP_FACTOR` times as long. So a short stall costs little, and a node
 * returns more slowly after each relapse.
 */
const PENALTY_MS = { probeMax: 500, max: 4_000, halfLife: 10_000 };
const RAMP_FACTOR = 3;
/** A new process is slow until it has compiled its code and filled its caches. */
const RESTART_RAMP_MS = 3_000;

interface Probe {
  readonly sentMs: number;
  /** The part of its delay that is not the fault of the node. */
  excusedMs: number;
  isOverdue: boolean;
}

/**
 * All that one caller, an SDK or a node, knows of the health of one node: its latency, its open calls, when it needs a
 * probe, and its `Status`. Pure. Times are monotonic. `LatenessJudge` sends the probes, and compares the nodes.
 *
 * Three things make a node slow, and each has its own sign. *Distance* delays even the quickest reply. *Load* delays
 * calls, but not those of one node alone. A *fault* delays the probes of one node by more than both explain.
 */
export class PeerHealth {
  readonly latency = new LatencyEstimate();
  #session: "none" | "open" | "broken" = "none";
  #refusesUntilMs = Number.NEGATIVE_INFINITY;
  #calls = 0;
  #polls = 0;
  #calledMs = Number.NEGATIVE_INFINITY;
  /** So many of the calls that had begun at that time are still open. This shows old calls without a list of all. */
  #oldCalls = 0;
  #countedMs = 0;
  /** Since then, no call has ended. */
  #quietSinceMs = 0;
  /** When the newest call that has ended had begun. */
  #newestEndedMs = Number.NEGATIVE_INFINITY;
  #probe: Probe | undefined;
  /** When the last probe ended, and how long it took. Infinite if it got no answer. */
  #probedMs = Number.NEGATIVE_INFINITY;
  #tookMs = 0;
  /** How many calls the caller had made at that probe. */
  #probedAtCall = 0;
  readonly #peak = new Fading(PEAK_HALF_LIFE_MS);
  readonly #usualSilence = new Fading(PEAK_HALF_LIFE_MS);
  readonly #penalty = new Fading(PENALTY_MS.halfLife);
  #isLate = false;
  #avoidedSinceMs = 0;
  /** Between these times, the share grows from 0 to 1. */
  #rampFromMs = Number.NEGATIVE_INFINITY;
  #rampToMs = Number.NEGATIVE_INFINITY;

  /** Whether its latest probe is or was overdue. Then requests do not wait for the node, if another one will do. */
  get isLate(): boolean {
    return this.#isLate;
  }

  get isUp(): boolean {
    return this.#session === "open";
  }

  /** Whether it had a session, and has lost it. */
  get isBroken(): boolean {
    return this.#session === "broken";
  }

  get calls(): number {
    return this.#calls;
  }

  /** When its last call began. */
  get calledMs(): number {
    return this.#calledMs;
  }

  /** The probe that is under way. */
  get probe(): Readonly<Probe> | undefined {
    return this.#probe;
  }

  /** When its share last fell below 1. */
  get avoidedSinceMs(): number {
    return this.#avoidedSinceMs;
  }

  /** The share of its usual requests that the node gets, from 0 to 1. */
  share(monotonicMs: number): number {
    if (this.#isLate || monotonicMs <= this.#rampFromMs) return 0;
    if (monotonicMs >= this.#rampToMs) return 1;
    return (monotonicMs - this.#rampFromMs) / (this.#rampToMs - this.#rampFromMs);
  }

  /** `lot` is any 32-bit hash of the request. With that of a key, all callers give keys back in the same order. */
  status(lot: number, monotonicMs: number): Status {
    if (!this.isUp) return STATUS.down;
    if (this.#isLate) return STATUS.late;
    const isInShare = (lot & 0xffff) < 0x1_0000 * this.share(monotonicMs);
    return isInShare && !this.isRefusing(monotonicMs) ? STATUS.healthy : STATUS.returning;
  }

  /** The time of its slowest recent probes. */
  peakMs(monotonicMs: number): number {
    return this.#peak.at(monotonicMs);
  }

  callBegan(monotonicMs: number): void {
    this.#calledMs = monotonicMs;
    if (this.#calls++ === 0) this.#quietSinceMs = monotonicMs;
    if (this.#oldCalls === 0 || monotonicMs === this.#countedMs) this.#countCalls(monotonicMs);
  }

  callEnded(beganMs: number, monotonicMs: number): void {
    this.#calls--;
    if (beganMs <= this.#countedMs && --this.#oldCalls === 0) this.#countCalls(monotonicMs);
    const silentMs = Math.min(USUAL_SILENCE_MS_MAX, monotonicMs - this.#quietSinceMs);
    if (silentMs > QUIET_MS && !this.#isLate && silentMs > this.#usualSilence.at(monotonicMs))
      this.#usualSilence.set(silentMs, monotonicMs);
    this.#quietSinceMs = monotonicMs;
    this.#newestEndedMs = Math.max(this.#newestEndedMs, beganMs);
  }

  /** Its oldest open call has at least this age. */
  waitedMs(monotonicMs: number): number {
    return this.#calls === 0 ? 0 : monotonicMs - this.#countedMs;
  }

  /** For how long it has owed the answer to a probe, or has ended none of its calls. */
  silentMs(monotonicMs: number): number {
    const quietSinceMs = this.#calls === 0 ? monotonicMs : this.#quietSinceMs;
    return monotonicMs - Math.min(quietSinceMs, this.#probe?.sentMs ?? monotonicMs);
  }

  /** Since when an open call is first in line. Until then, the node has answered the calls that had begun before it. */
  firstInLineMs(beganMs: number): number {
    return this.#newestEndedMs > beganMs ? beganMs : Math.max(beganMs, this.#quietSinceMs);
  }

  sessionOpened(): void {
    this.#session = "open";
  }

  sessionEnded(): void {
    if (this.#session === "open") this.#session = "broken";
  }

  /** To be called when the node has said that it cannot serve for some time. */
  refusesUntil(monotonicMs: number): void {
    this.#refusesUntilMs = Math.max(this.#refusesUntilMs, monotonicMs);
  }

  isRefusing(monotonicMs: number): boolean {
    return monotonicMs < this.#refusesUntilMs;
  }

  #countCalls(monotonicMs: number): void {
    this.#oldCalls = this.#calls;
    this.#countedMs = monotonicMs;
  }

  /** Counts the long polls at the node. Their silence says nothing, so only probes show whether they wait in vain. */
  countPoll(step: 1 | -1): void {
    this.#polls += step;
  }

  /**
   * When the next probe is due. `allCalls`: how many calls the caller has made so far, to any nodes. `callMs`: what
   * calls take at the quickest node. A shorter silence raises no question, so a busy cluster gets few probes.
   */
  probeDueMs(monotonicMs: number, allCalls: number, callMs: number): number {
    const peakMs = this.peakMs(monotonicMs);
    const routineMs = PAUSE_MS.busy + FACTOR * peakMs;
    const calls = allCalls - this.#probedAtCall;
    let pauseMs = this.#isLate || this.#polls > 0 ? PAUSE_MS.idle : Number.POSITIVE_INFINITY;
    if (this.#polls > 0 && calls >= PAUSE_CALLS.polled) pauseMs = Math.min(pauseMs, routineMs);
    if (calls >= PAUSE_CALLS.avoided && this.share(monotonicMs) < 1) pauseMs = PAUSE_MS.avoided;
    const dueMs = Number.isFinite(pauseMs) ? this.#probedMs + pauseMs : pauseMs;
    if (this.#calls === 0) return dueMs;
    // The pauses double while a call takes long at a node that answers its probes.
    const probedForMs = Math.max(0, this.#probedMs - this.#quietSinceMs);
    const usualMs = Math.max(2 * peakMs, this.#usualSilence.at(monotonicMs), callMs);
    const silentAtMs = this.#quietSinceMs + 2 * probedForMs + QUIET_MS + usualMs;
    // A node that answers all the time may still answer slowly, or only some of its calls.
    const oldAtMs = Math.max(this.#countedMs, this.#probedMs) + routineMs + callMs;
    return Math.min(dueMs, silentAtMs, oldAtMs);
  }

  /**
   * `largeBytes`: the size of the large calls that the node has not answered yet.
   * `distanceMs`: the round trip to its region. It is a part of each probe, and `judge` allows for it already.
   */
  probeSent(monotonicMs: number, allCalls: number, largeBytes: number, distanceMs: number): void {
    this.#probedAtCall = allCalls;
    const queueMs = this.#calls * QUEUE_MS_PER_CALL + transferMs(largeBytes);
    const ownPeakMs = Math.max(0, this.peakMs(monotonicMs) - distanceMs);
    const excusedMs = queueMs + Math.min(OWN_PEAK_MS_MAX, ownPeakMs);
    this.#probe = { sentMs: monotonicMs, excusedMs, isOverdue: false };
  }

  /**
   * `callMs`: see `probeDueMs`. Busy nodes answer in long, uneven turns, and any of them may be the last to. So a node
   * is not late before it has been silent for that long, before its probe or after it.
   */
  allowForLoad(callMs: number): void {
    const probe = this.#probe!;
    const silentMs = this.#calls === 0 ? 0 : Math.max(0, probe.sentMs - this.#quietSinceMs);
    probe.excusedMs = Math.max(probe.excusedMs, callMs - FLOOR_MS - silentMs);
  }

  /** To be called when the caller itself stood still. The answer may have arrived unread. */
  forgive(lagMs: number): void {
    if (this.#probe !== undefined) this.#probe.excusedMs += lagMs;
  }

  /** To be called while large frames are on their way. The probe may be behind them until then. */
  excuseUntil(monotonicMs: number): void {
    const probe = this.#probe!;
    probe.excusedMs = Math.max(probe.excusedMs, monotonicMs - probe.sentMs);
  }

  /** How long a probe takes now, as a measure for other nodes. Undefined if none has ended since `sinceMs`. */
  probeMs(sinceMs: number, monotonicMs: number): number | undefined {
    if (this.#probedMs < sinceMs) return undefined;
    const openMs = monotonicMs - (this.#probe?.sentMs ?? monotonicMs);
    return Math.max(this.#tookMs, openMs, this.peakMs(monotonicMs));
  }

  /**
   * The rule: the open probe is overdue if it takes much longer than those of the others. Returns whether it is.
   * `distanceMs` is the part of their time that is the way to their region, which does not vary. `furtherMs` is
   * what the probe takes longer because this node is further away than they are.
   */
  judge(othersMs: number, distanceMs: number, furtherMs: number, monotonicMs: number): boolean {
    const probe = this.#probe!;
    const limitMs = FLOOR_MS + distanceMs + FACTOR * Math.max(0, othersMs - distanceMs);
    if (monotonicMs - probe.sentMs < limitMs + furtherMs + probe.excusedMs) return false;
    if (this.share(monotonicMs) === 1) {
      this.#avoidedSinceMs = monotonicMs;
      this.#notePeak(monotonicMs - probe.sentMs, monotonicMs);
    }
    probe.isOverdue = true;
    this.#isLate = true;
    return true;
  }

  probeEnded(isAnswered: boolean, monotonicMs: number): void {
    const { sentMs, isOverdue } = this.#probe!;
    const tookMs = monotonicMs - sentMs;
    this.#probe = undefined;
    this.#probedMs = monotonicMs;
    this.#tookMs = isAnswered ? tookMs : Number.POSITIVE_INFINITY;
    const penaltyMs = this.#penalty.at(monotonicMs);
    if (isOverdue) {
      const addedMs = Math.min(PENALTY_MS.probeMax, tookMs - FLOOR_MS);
      this.#penalty.set(Math.min(PENALTY_MS.max, penaltyMs + addedMs), monotonicMs);
    } else if (isAnswered) {
      // The delays of a bad node must not become the measure by which it is judged.
      if (this.share(monotonicMs) > 0) this.#notePeak(tookMs, monotonicMs);
      if (this.#isLate) this.#ramp(monotonicMs + penaltyMs, RAMP_FACTOR * penaltyMs);
      this.#isLate = false;
    }
  }

  /** To be called when a new process answers in the place of the last one. */
  restarted(monotonicMs: number): void {
    if (this.share(monotonicMs) === 1) this.#avoidedSinceMs = monotonicMs;
    this.#isLate = false;
    this.#ramp(monotonicMs, RESTART_RAMP_MS);
  }

  #ramp(fromMs: number, forMs: number): void {
    this.#rampFromMs = fromMs;
    this.#rampToMs = fromMs + forMs;
  }

  /** The peak rises in steps. Otherwise one stall of all nodes would hide a bad one for many seconds. */
  #notePeak(tookMs: number, monotonicMs: number): void {
    const peakMs = this.peakMs(monotonicMs);
    if (tookMs > peakMs) this.#peak.set(Math.min(tookMs, 2 * peakMs + FLOOR_MS), monotonicMs);
  }
}

/** A number that falls by half in each half-life. */
class Fading {
  readonly #halfLifeMs: number;
  #value = 0;
  #setMs = 0;

  constructor(halfLifeMs: number) {
    this.#halfLifeMs = halfLifeMs;
  }

  at(monotonicMs: number): number {
    return this.#value && this.#value * 2 ** ((this.#setMs - monotonicMs) / this.#halfLifeMs);
  }

  set(value: number, monotonicMs: number): void {
    this.#value = value;
    this.#setMs = monotonicMs;
  }
}
