import {
  backoffMs,
  bytesEqual,
  type Clock,
  fraction,
  type NodeId,
  type Random,
  type Timers,
} from "@coterie/core";
import { neededMs, transferMs } from "@coterie/peer-session";
import { SECOND_WRITE_MS } from "@coterie/versions";
import type { ProcessTime } from "@coterie/wire";
import type { CallLine, News, Waiter } from "../links/call-line.ts";
import type { ClusterView } from "../links/cluster-view.ts";
import type { NodeLink } from "../links/node-link.ts";
import type { Route } from "../links/topology.ts";
import { type Again, NO_ROOM, type Unfinished } from "../links/verdict.ts";
import { type Priority, reserveMs } from "../time/call-time.ts";
import { type Attempt, type Attempts, type Nodes, POLICY, type Purpose } from "./attempts.ts";
import type { Request } from "./call.ts";
import { unreachable } from "./failed-attempts.ts";
import type { RetryBudget } from "./retry-budget.ts";

/** What the calls of one store share. Those that cross regions share another one. */
export interface SharedByRequests {
  readonly view: ClusterView;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  /** Ask each node only once. */
  readonly failFast: boolean;
  readonly isFar: boolean;
  readonly hedges: RetryBudget;
  readonly retries: RetryBudget;
  /** Makes sure that the requests which are due by this time are advanced then. */
  readonly wakeBy: (dueMs: number) => void;
}

/** Who got the last attempt of an increment. */
interface Receiver {
  readonly link: NodeLink;
  readonly nodeId: NodeId | undefined;
  readonly process: ProcessTime | undefined;
}

/** An attempt is slow after this many times the p95 of its node, within the limits for its kind. */
const HEDGE_FACTOR = 1.5;
/** A hedged write can leave a twin (two dots of one operation), so a write waits longer for its hedge than a read. */
const HEDGE_MS = { read: { min: 10, max: 300 }, write: { min: SECOND_WRITE_MS, max: 500 } };
/** The p95 of a node that has not answered a call yet. */
const FIRST_P95_MS = 50;
/** The node waits for another region, which its own latency does not show. */
const FAR_HEDGE_MS = 1_000;
/** The calls of a burst are slow because they wait for each other. */
const BURST_HEDGE_MS = 2_000;
const BACKOFF_MS = { first: 10, max: 500 };

/** Chooses the nodes for the attempts of one request, and says when an attempt is worth its cost. */
export class Targets implements Nodes<NodeLink> {
  /** The size of the request's values. */
  valueBytes = 0;
  /** Whether it should choose again as soon as a session opens or ends. */
  awaitsConnection = false;
  readonly #shared: SharedByRequests;
  readonly #request: Request;
  readonly #route: Route;
  readonly #isInBurst: boolean;
  #ranked: readonly NodeLink[] = [];
  #tried: NodeLink[] = [];
  #receiver: Receiver | undefined;
  /** The nodes that could not serve the request, and until when they are to be asked last if another one can. */
  #refusers: Map<NodeLink, number> | undefined;
  /** The end of the pause after a failure, or after a hedge for which there was no credit. */
  #notBeforeMs = 0;
  /** How the last attempt has failed. A retry is free if that has cost the nodes little. */
  #failure: "none" | "costly" | "free" | "overloaded" = "none";
  /** The end of the pause for which the last overloaded node has asked. */
  #roomAtMs = 0;
  #isExhausted = false;
  /** What the request waits for, if it is a connection or room. */
  #obstacle: Unfinished | undefined;
  /** Whether it has waited in this client, for a connection or for a credit. */
  #hasWaited = false;
  /** The line in which it waits for a credit, and what that line has said. */
  #line:
    | { readonly link: NodeLink; readonly line: CallLine; readonly waiter: Waiter; news?: News }
    | undefined;
  readonly #wake: () => void;
  readonly priority: Priority;

  /** `isInBurst`: see `BURST_CALLS`. `wake` is called when a wait for room is over. */
  constructor(shared: SharedByRequests, request: Request, isInBurst: boolean, wake: () => void) {
    this.#wake = wake;
    const { call, keepsLock, policy } = request;
    // A claim to a lock begins with a read, so a flood of claims waits like any other.
    this.priority = keepsLock && policy.writes ? "begun" : call.progress.priority;
    this.#route = call.route;
    this.#shared = shared;
    this.#request = request;
    this.#isInBurst = isInBurst;
  }

  get receiver(): Receiver | undefined {
    return this.#receiver;
  }

  /** Whether a second node could take the request at once. */
  get hasSpare(): boolean {
    return this.#ranked[1]?.isPrompt === true;
  }

  isLate({ health }: NodeLink): boolean {
    return health.isLate;
  }

  movesUntilMs(link: NodeLink): number {
    return link.movesUntilMs;
  }

  slowAtMs({ node, sentMs, overlapped }: Attempt<NodeLink>): number {
    // The time in which the node has answered earlier calls says nothing about this one.
    const fromMs = Math.max(node.health.firstInLineMs(sentMs), node.movesUntilMs);
    return fromMs + this.#hedgeDelayMs(node) * (1 << overlapped);
  }

  repeatableAtMs(): number {
    const { dateMs } = this.#request;
    return dateMs ? this.#shared.view.nodesClock.repeatableAtMs(dateMs) : 0;
  }

  choose(
    purpose: Purpose,
    attempts: Attempts<NodeLink>,
    monotonicMs: number,
  ): NodeLink | number | undefined {
    if (this.#isExhausted) return undefined;
    if (monotonicMs < this.#notBeforeMs && purpose !== "failOver") return this.#notBeforeMs;
    this.#line?.line.noteTime(monotonicMs);
    this.leaveLine();
    this.#ranked = this.#rank(attempts.mayBeDone);
    const link =
      attempts.open.length > 0
        ? this.#beside(purpose, attempts, monotonicMs)
        : this.#alone(attempts, monotonicMs);
    if (typeof link !== "object") return link;
    if (purpose === "retry" && !this.#paysRetry()) return undefined;
    if (this.#tried.includes(link)) this.#tried = attempts.open.map(({ node }) => node);
    if (purpose === "hedge" && !this.#paysHedge()) {
      this.#notBeforeMs = monotonicMs + 2 * this.#hedgeDelayMs(link);
      return this.#notBeforeMs;
    }
    return link;
  }

  /** Notes an attempt. Returns the node that is to answer it, if the link may lead to another one. */
  noteSent({ node: link, number, isRepeat }: Attempt<NodeLink>): NodeId | undefined {
    if (!this.#tried.includes(link)) this.#tried.push(link);
    const { route, progress } = this.#request.call;
    const { policy } = this.#request;
    progress.priority = "begun";
    const isPinned = policy === POLICY.sameProcess && isRepeat;
    const pinnedTo = isPinned ? this.#receiver?.nodeId : undefined;
    const nodeId = pinnedTo ?? this.#shared.view.beyond(link, route, number - 1);
    if (policy === POLICY.sameProcess && !isRepeat)
      this.#receiver = { link, nodeId: link.nodeId, process: nodeId ? undefined : link.process };
    return nodeId;
  }

  /** Keeps the client's requests away from a full node for as long as its refusal asks. */
  noteRefusal(link: NodeLink, { code, avoidMs }: Again, monotonicMs: number): void {
    const { waitMs } = this.#request;
    const isAboutLink = this.#route.reach !== "far";
    if (avoidMs === 0 || !isAboutLink || (code === "OVERLOADED" && waitMs)) return;
    const untilMs = monotonicMs + this.#jittered(avoidMs);
    if (code === "OVERLOADED") {
      link.credits.noteRefusal(this.#route.bucket ?? "", untilMs);
      return;
    }
    this.#refusers ??= new Map();
    this.#refusers.set(link, untilMs);
  }

  /** Only now is it known that the nodes which have refused the request were at fault, and not its replicas. */
  noteSuccess(link: NodeLink): void {
    if (this.#refusers === undefined) return;
    for (const [refuser, untilMs] of this.#refusers)
      if (refuser !== link) refuser.health.refusesUntil(untilMs);
  }

  /** Decides when the next attempt may follow one that has failed. */
  noteFailure(
    attempt: Attempt<NodeLink>,
    verdict: Again,
    wasSent: boolean,
    monotonicMs: number,
  ): void {
    const { view, failFast } = this.#shared;
    this.#failure = verdict.code === "OVERLOADED" ? "overloaded" : wasSent ? "costly" : "free";
    if (verdict.code === "OVERLOADED") this.#roomAtMs = monotonicMs + verdict.waitMs;
    // The first repeat of an increment goes to a node that was tried, also with `failFast`.
    if (this.#request.policy === POLICY.sameProcess && verdict.doubt && !attempt.isRepeat)
      this.#tried = [];
    if (view.locality.isFailingOver) this.#ranked = this.#rank(false);
    const nodes = this.#failure === "overloaded" ? this.#direct(this.#ranked) : this.#ranked;
    const untried = nodes.filter((link) => !this.#tried.includes(link));
    this.#isExhausted = failFast && this.#ranked.length > 0 && untried.length === 0;
    // The line for a node that is full knows when to come again.
    const isPaused = this.#failure === "overloaded" && verdict.avoidMs > 0 && !attempt.isRepeat;
    if (isPaused && this.#needsCredit) return;
    // If there is a node that was not tried and accepts requests, it is asked at once.
    if (untried.some(({ health }) => !health.isRefusing(monotonicMs))) return;
    const pauseMs = untried.length === 0 ? backoffMs(BACKOFF_MS, attempt.number - 1) : 0;
    this.#notBeforeMs = monotonicMs + this.#jittered(Math.max(verdict.waitMs, pauseMs));
  }

  leaveLine(): void {
    this.#line?.line.leave(this.#line.waiter);
  }

  /** To be called when other nodes may be behind the links now. */
  forgetTried(): void {
    this.#tried = [];
  }

  /** To be called when the request has become another one, which no node has refused yet. */
  restart(): void {
    this.#tried = [];
    this.#failure = "free";
    this.#notBeforeMs = 0;
    this.#isExhausted = false;
  }

  /** Why no further node was asked, as far as the attempts do not tell it. */
  obstacles(): Unfinished[] {
    const { links, locality } = this.#shared.view;
    const whyNoFailover = locality.whyNoFailover(this.#isBound);
    const obstacles = [
      this.#obstacle ?? [],
      whyNoFailover ? unreachable(whyNoFailover) : [],
    ].flat();
    const detail = links.whyForbidden;
    return detail ? [...obstacles, { type: "final", code: "FORBIDDEN", detail }] : obstacles;
  }

  #hedgeDelayMs({ health: { latency } }: NodeLink): number {
    const { route, limitMs } = this.#request.call;
    if (this.#isInBurst) return Math.min(BURST_HEDGE_MS, 0.4 * limitMs);
    const { min, max } = this.#request.policy.writes ? HEDGE_MS.write : HEDGE_MS.read;
    const p95Ms = latency.p95Ms ?? FIRST_P95_MS;
    const usualMs =
      route.reach === "far" ? FAR_HEDGE_MS : Math.min(Math.max(HEDGE_FACTOR * p95Ms, min), max);
    // The first sign of a large value takes a round trip. And its hedge would burden the nodes that are slow.
    const wayMs = Number.isFinite(latency.distanceMs) ? latency.distanceMs : 0;
    const largeMs = Math.min(transferMs(this.valueBytes), limitMs / 4);
    return Math.max(usualMs, wayMs + Math.min(usualMs, 2 * wayMs)) + largeMs;
  }

  /** A node for an attempt beside open ones, or the time at which to look again. */
  #beside(
    purpose: Purpose,
    { open }: Attempts<NodeLink>,
    monotonicMs: number,
  ): NodeLink | number | undefined {
    const others = this.#ranked.filter((link) => !open.some(({ node }) => node === link));
    if (purpose !== "hedge") {
      const prompt = others.find(({ isPrompt }) => isPrompt);
      // The nodes that were not tried may be late. A retry after an overload is free, so only this pause limits it.
      const mustWait = monotonicMs < this.#roomAtMs && this.#tried.includes(prompt!);
      return mustWait ? this.#roomAtMs : prompt;
    }
    // Load explains the delay at a node that limits its clients.
    if (open.some(({ node }) => node.credits.isLimited)) return undefined;
    // A hedge to a node that is busy or silent too would only add to its backlog.
    const spare = this.#direct(others).filter(
      (link) => !this.#tried.includes(link) && !link.credits.isLimited,
    );
    const halfAgeMs = (monotonicMs - open[0]!.sentMs) / 2;
    const link = spare.find(({ health }) => health.silentMs(monotonicMs) <= halfAgeMs);
    return link ?? (spare.length > 0 ? monotonicMs + halfAgeMs : undefined);
  }

  /** A node for the only attempt, or the time until which the request waits for one. */
  #alone(attempts: Attempts<NodeLink>, monotonicMs: number): NodeLink | number | undefined {
    const { view } = this.#shared;
    const [first] = this.#ranked;
    this.#obstacle = undefined;
    this.awaitsConnection = false;
    if (first === undefined) {
      if (view.locality.linksFor(this.#isBound)?.length !== 0) {
        if (attempts.count === 0) this.#obstacle = unreachable("no node is known");
        return undefined;
      }
      const why = "no node there has answered at a known address";
      return this.#awaitConnection(`region ${view.topology.region}`, why, monotonicMs);
    }
    if (first.whyForbidden !== undefined && view.links.isShutOut) {
      // Only a new refusal ends the call, because the certificate may have been renewed since the last one.
      first.connect();
    } else if (this.#needsConnection && first.state !== "up") {
      return this.#awaitConnection(first.address, first.whyEnded, monotonicMs);
    }
    // A write that may have been done would end in doubt in the line.
    if (attempts.mayBeDone) return first;
    return this.#withCredit(first, attempts.deadlineMs, monotonicMs);
  }

  get #needsCredit(): boolean {
    return this.priority === "new" && !this.#request.waitMs && this.#route.reach !== "far";
  }

  /**
   * The node whose line has let the request go, or the best one if that has a credit. Otherwise the request waits
   * there. Undefined if no time for an answer is left.
   */
  #withCredit(
    best: NodeLink,
    deadlineMs: number,
    monotonicMs: number,
  ): NodeLink | number | undefined {
    const { bucket = "" } = this.#route;
    const timeoutMs = this.#request.call.limitMs;
    const before = this.#line;
    this.#line = undefined;
    const isAdmitted = before?.news === "begin" && this.#ranked.includes(before.link);
    const link = isAdmitted ? before.link : best;
    const hasCredit =
      isAdmitted || !this.#needsCredit || link.credits.waitMs(bucket, monotonicMs) === 0;
    const risksDoubt = this.#request.policy.writes && (this.#hasWaited || link.credits.isLimited);
    if (hasCredit && !risksDoubt) return link;
    const untilMs = this.#lastChanceMs(link, deadlineMs, monotonicMs);
    const isOver = before?.news === "shed" || monotonicMs >= untilMs;
    if (hasCredit && !isOver) return link;
    if (!link.isHeard) this.#obstacle = noConnectionTo(link.address, link.whyEnded);
    else if (link.openedMs > deadlineMs - timeoutMs && !link.credits.isLimited)
      this.#obstacle = unreachable(
        `the connection to ${link.address} has opened too late for an answer`,
      );
    else if (this.#failure === "none") this.#obstacle = NO_ROOM;
    if (isOver) return undefined;
    const wake = (news: News): void => {
      this.#line!.news = news;
      this.#wake();
    };
    const waiter = { sinceMs: deadlineMs - timeoutMs, timeoutMs, wake };
    this.#hasWaited = true;
    this.#line = { link, line: link.credits.enter(bucket, waiter, monotonicMs), waiter };
    return untilMs;
  }

  /** A write that is sent later would probably end in doubt. The node checks that again. */
  #lastChanceMs({ health, credits }: NodeLink, deadlineMs: number, monotonicMs: number): number {
    const { timeoutMs } = this.#request.call.progress;
    // A node that has just restarted is cold, and much slower than it was.
    const tookMs = health.share(monotonicMs) < 1 ? timeoutMs : (health.latency.p95Ms ?? 0);
    const answerMs = neededMs(tookMs, this.valueBytes);
    const leastMs = credits.isLimited ? timeoutMs / 10 : 0;
    return deadlineMs - reserveMs(timeoutMs, Math.max(answerMs, leastMs));
  }

  #awaitConnection(address: string, why: string | undefined, monotonicMs: number): number {
    this.#obstacle = noConnectionTo(address, why);
    this.#hasWaited = true;
    this.awaitsConnection = true;
    return monotonicMs + BACKOFF_MS.max;
  }

  #paysRetry(): boolean {
    return this.#failure !== "costly" || !!this.#request.waitMs || this.#shared.retries.spend();
  }

  /** An empty budget delays a hedge, and never cancels it. It is then paid for as a retry. */
  #paysHedge(): boolean {
    const { hedges, retries } = this.#shared;
    return hedges.spend() || (this.#notBeforeMs > 0 && retries.spend());
  }

  #jittered(ms: number): number {
    return ms && ms * (0.5 + fraction(this.#shared.random));
  }

  get #isBound(): boolean {
    return this.#route.reach === "bound";
  }

  /**
   * Whether to ask only nodes with a session. A request that waits for one here can still take any, and is not in
   * doubt.
   */
  get #needsConnection(): boolean {
    return !this.#shared.failFast;
  }

  /** The nodes to ask, first those that were not tried yet. */
  #rank(mayBeDone: boolean): readonly NodeLink[] {
    const { view } = this.#shared;
    const { policy, prefersFirstPrimary } = this.#request;
    const route = this.#route;
    const isIncrement = policy === POLICY.sameProcess;
    if (isIncrement && mayBeDone) return this.#linksToReceiver();
    // All clients send the increments of a key to its first primary. So the values that they get lack nothing, and the
    // counter has one tally.
    let known = view.candidates(route, this.#isInBurst || isIncrement || prefersFirstPrimary);
    // A prompt node can forward the request, so even a retry there is better than a first attempt at a late one.
    if (known[0]?.isPrompt) known = known.filter(({ health }) => !health.isLate);
    if (this.#failure === "overloaded") known = this.#direct(known);
    const connected = this.#needsConnection ? known.filter(({ health }) => health.isUp) : [];
    const all = connected.length > 0 ? connected : known;
    if (this.#tried.length === 0) return all;
    const untried = all.filter((link) => !this.#tried.includes(link));
    return [...untried, ...all.filter((link) => !untried.includes(link))];
  }

  /**
   * The prompt primaries among these nodes, or all if there is none. Another node seems idle while the primaries are
   * busy, but it would only forward the request to them, past their queues.
   */
  #direct(links: readonly NodeLink[]): NodeLink[] {
    const primaries = links.length > 1 ? this.#shared.view.primariesOf(this.#route) : [];
    const direct = links.filter((link) => link.isPrompt && primaries.includes(link.nodeId!));
    return direct.length > 0 ? direct : [...links];
  }

  /** The link to the process that got the increment. None if that process is gone, or recognises no repeats. */
  #linksToReceiver(): readonly NodeLink[] {
    const { link: first, nodeId, process } = this.#receiver!;
    if (process === undefined) return [];
    // Through a load balancer, the next connection leads to another node. That one relays the call.
    const link = this.#shared.view.links.linkFor(nodeId!) ?? first;
    if (link.nodeId !== undefined && link.nodeId !== nodeId) return [link];
    const present = link.state === "closed" ? undefined : link.process;
    return present && bytesEqual(process.startId, present.startId) ? [link] : [];
  }
}

function noConnectionTo(address: string, why = "it has not answered yet"): Unfinished {
  return unreachable(`no connection to ${address}: ${why}`);
}
