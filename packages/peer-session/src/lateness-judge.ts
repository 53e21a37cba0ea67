import type { Clock, Timers } from "@coterie/core";
import { TRAFFIC } from "@coterie/core";
import { Alarm } from "./alarm.ts";
import { PeerHealth, QUIET_MS } from "./peer-health.ts";

/** How the judge reaches one node. */
interface Probed {
  /** Distance is no lateness, so only nodes of one region are compared. */
  region(): string | undefined;
  /** The round trip to the node, if it is in another region. */
  distanceMs?(): number;
  /** Resolves to whether the node has answered. Never rejects. */
  probe(timeoutMs: number): Promise<boolean>;
  /** The size of the large calls that the node has not answered yet. */
  largeBytes(): number;
  /** See `PeerLink.movesUntilMs`. */
  movesUntilMs(): number;
}

interface LatenessJudgeParts {
  readonly clock: Clock;
  readonly timers: Timers;
  /** A node is late only if at least this many others can be compared with it. */
  readonly othersMin: number;
  /** How often a probe crosses the distance to a far node. That of a client also waits for a peer of the node. */
  readonly trips: number;
  /** Whether the nodes have said that they are busy. Calls are slow then, also before any has shown it. */
  readonly isBusy?: () => boolean;
  /** Called for each overdue probe. Requests that wait for a late node should go elsewhere now. */
  readonly onLate: () => void;
}

/** A node is compared with this many others at most, so that the work does not grow with the cluster. */
const OTHERS_MAX = 4;
/** The least time between two looks at an open probe. A timer that is late by as much shows a stall of this process. */
const LOOK_MS = 10;
const PROBE_TIMEOUT_MS = 5_000;
/** The calls of a node say nothing about the present after this time. */
const RECENT_MS = 10_000;

/**
 * Finds the nodes that are *late*: much slower than the others are now. The SDK has one judge, and so has each node.
 *
 * The age of a call cannot tell that. A call may be slow because its value is large, its key is hot, or its node waits
 * for the bad one. So an unanswered call only raises the question, and *probes* decide it. A probe is a tiny call that
 * costs every node the same.
 *
 * 1. A node that leaves its calls unanswered for some milliseconds gets a probe.
 * 2. If that probe stays unanswered too, some other nodes get one.
 * 3. The node is late if its probe takes much longer than most of theirs. So if all are slow, none is late.
 * 4. A late node is probed until it is prompt again. Then it gets its requests back step by step.
 *
 * A verdict only chooses among nodes that would all answer rightly. So a wrong one costs time, and never data.
 */
export class LatenessJudge {
  readonly #parts: LatenessJudgeParts;
  readonly #alarm: Alarm;
  readonly #nodes = new Map<PeerHealth, Probed>();
  readonly #answers = new Map<PeerHealth, Promise<boolean>>();
  #calls = 0;
  #lot = 0;

  constructor(parts: LatenessJudgeParts) {
    this.#parts = parts;
    this.#alarm = new Alarm(parts.clock, parts.timers, this.#look);
  }

  /** A node without a session gets no probes, and keeps its last verdict. */
  add(probed: Probed): PeerHealth {
    const node = new PeerHealth();
    this.#nodes.set(node, probed);
    return node;
  }

  /** A judge without nodes has no timer. */
  remove(node: PeerHealth): void {
    this.#nodes.delete(node);
    if (this.#nodes.size === 0) this.#alarm.cancel();
  }

  /** The calls that are open at all nodes. */
  get openCalls(): number {
    let calls = 0;
    for (const node of this.#nodes.keys()) calls += node.calls;
    return calls;
  }

  /** The lot of a request without a key: see `PeerHealth.status`. Steps of the golden ratio spread evenly. */
  drawLot(): number {
    this.#lot = (this.#lot + 40_503) & 0xffff;
    return this.#lot;
  }

  /** To be called when a call begins that a client waits for. Each needs a `callEnded` of its node. */
  callBegan(node: PeerHealth, monotonicMs: number): void {
    node.callBegan(monotonicMs);
    this.#calls++;
    this.lookSoon(monotonicMs);
  }

  /** To be called when a long poll begins. Each needs a `countPoll(-1)` of its node. */
  pollBegan(node: PeerHealth, monotonicMs: number): void {
    node.countPoll(1);
    this.#calls++;
    this.lookSoon(monotonicMs);
  }

  /** To be called when a session has opened. */
  lookSoon(monotonicMs: number): void {
    if (this.#nodes.size > this.#parts.othersMin) this.#alarm.by(monotonicMs + QUIET_MS);
  }

  /** Sends a probe, unless one is under way. Resolves to whether it was answered. */
  probe(node: PeerHealth): Promise<boolean> {
    const running = this.#answers.get(node);
    if (running !== undefined) return running;
    const probed = this.#nodes.get(node);
    if (probed === undefined || !node.isUp) return Promise.resolve(false);
    const { clock } = this.#parts;
    const distanceMs = probed.distanceMs?.() ?? 0;
    node.probeSent(clock.monotonicMs(), this.#calls, probed.largeBytes(), distanceMs);
    this.#alarm.by(clock.monotonicMs() + LOOK_MS);
    const answer = probed.probe(PROBE_TIMEOUT_MS).then((isAnswered) => {
      this.#answers.delete(node);
      node.probeEnded(isAnswered, clock.monotonicMs());
      this.lookSoon(clock.monotonicMs());
      return isAnswered;
    });
    this.#answers.set(node, answer);
    return answer;
  }

  /** Whether a frame is crossing a thin link to the node or from it. */
  isMoving(node: PeerHealth, monotonicMs: number): boolean {
    return monotonicMs < (this.#nodes.get(node)?.movesUntilMs() ?? 0);
  }

  /** The nodes with which one is compared. Those that were called last come first, because they share its load. */
  othersOf(node: PeerHealth): PeerHealth[] {
    const region = this.#nodes.get(node)?.region();
    const others: PeerHealth[] = [];
    for (const [other, probed] of this.#nodes)
      if (other !== node && other.isUp && probed.region() === region) others.push(other);
    others.sort((a, b) => Number(a.isLate) - Number(b.isLate) || b.calledMs - a.calledMs || 0);
    return others.slice(0, OTHERS_MAX);
  }

  readonly #look = (monotonicMs: number, lagMs: number): void => {
    if (lagMs >= LOOK_MS) for (const node of this.#answers.keys()) node.forgive(lagMs);
    let hasFound = false;
    let nextMs = Number.POSITIVE_INFINITY;
    const callMs = this.#quickestCallMs(monotonicMs);
    for (const node of this.#nodes.keys()) {
      const { probe } = node;
      if (probe?.isOverdue || !node.isUp) continue;
      if (probe !== undefined) {
        node.allowForLoad(callMs);
        hasFound = this.#compare(node, monotonicMs) || hasFound;
        const pauseMs = Math.max(LOOK_MS, (monotonicMs - probe.sentMs) / 8);
        nextMs = Math.min(nextMs, monotonicMs + pauseMs);
        continue;
      }
      const dueMs = node.probeDueMs(monotonicMs, this.#calls, callMs);
      if (dueMs > monotonicMs) nextMs = Math.min(nextMs, dueMs);
      else if (node.isLate || this.othersOf(node).length >= this.#parts.othersMin)
        void this.probe(node);
    }
    this.#alarm.by(nextMs);
    if (hasFound) this.#parts.onLate();
  };

  /** The time within which nearly all calls end at the quickest node that was called lately. */
  #quickestCallMs(monotonicMs: number): number {
    let quickestMs = Number.POSITIVE_INFINITY;
    for (const { calledMs, latency } of this.#nodes.keys())
      if (monotonicMs - calledMs < RECENT_MS)
        quickestMs = Math.min(quickestMs, latency.p95Ms ?? quickestMs);
    const leastMs = this.#parts.isBusy?.() ? TRAFFIC.gate.workMs : 0;
    return Math.max(leastMs, Number.isFinite(quickestMs) ? quickestMs : 0);
  }

  /** Steps 2 and 3. Returns whether the probe is overdue. */
  #compare(node: PeerHealth, monotonicMs: number): boolean {
    node.excuseUntil(this.#nodes.get(node)!.movesUntilMs());
    const { sentMs, excusedMs } = node.probe!;
    if (monotonicMs < sentMs + Math.max(LOOK_MS, excusedMs)) return false;
    const others = this.othersOf(node);
    if (others.length < this.#parts.othersMin) return false;
    const timesMs = others.map((other) => {
      const tookMs = other.probeMs(sentMs, monotonicMs);
      if (tookMs === undefined) void this.probe(other);
      return tookMs ?? Number.POSITIVE_INFINITY;
    });
    // More than half of the others are at least as fast as this.
    const othersMs = new Float64Array(timesMs).sort()[others.length >> 1]!;
    const distancesMs = others.map((other) => this.#nodes.get(other)!.distanceMs?.() ?? 0);
    const nearestMs = Math.min(...others.map(({ latency }) => latency.distanceMs));
    const gapMs = node.latency.distanceMs - nearestMs;
    // The gap is not a number while the distances are not known.
    const furtherMs = gapMs > 0 && Number.isFinite(gapMs) ? this.#parts.trips * gapMs : 0;
    return node.judge(othersMs, Math.min(...distancesMs), furtherMs, monotonicMs);
  }
}
