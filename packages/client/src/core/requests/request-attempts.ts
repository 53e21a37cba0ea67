import { type Clock, fraction, type Random, type Timer, type Timers } from "@coterie/core";
import type { CallResult } from "@coterie/peer-session";
import { SECOND_WRITE_MS } from "@coterie/versions/internal";
import type { ClientCall, ClientReply } from "@coterie/wire";
import { weighCommit } from "@coterie/wire/internal";
import type { CoterieError } from "../coterie-error.ts";
import type { Recent } from "../recent.ts";
import { TIME_MS_MIN, writeMsMin } from "../time/call-time.ts";
import type { BucketGeneration, ClusterView } from "./cluster-view.ts";
import { FailedAttempts, unreachable } from "./failed-attempts.ts";
import { hedgeDelayMs } from "./hedge-delay.ts";
import type { LatencyWindow } from "./latency-window.ts";
import type { NodeLink } from "./node-link.ts";
import { linksTo, type Receiver } from "./receiver.ts";
import type { Performed, Request } from "./request.ts";
import type { RetryBudget } from "./retry-budget.ts";
import { judge, MODE_UNKNOWN, UNCONFIRMED, type Verdict } from "./verdict.ts";

/** What the calls of one store share. Those that cross regions share another one. */
export interface SharedByRequests {
  readonly view: ClusterView;
  readonly clock: Clock;
  readonly timers: Timers;
  readonly random: Random;
  /** Ask each node only once. */
  readonly failFast: boolean;
  readonly distance: "near" | "far";
  readonly hedges: RetryBudget;
  readonly retries: RetryBudget;
  readonly latency: { readonly reads: LatencyWindow; readonly writes: LatencyWindow };
  /** The number of running calls with `isBatched`, by half of the token of their key. */
  readonly batchedCalls: Map<number, number>;
  /** Whether the calls pass others that wait in a session. */
  readonly overtakes: boolean;
  /** By bucket: until then, a node has asked not to get its requests. */
  readonly pauseEndsMs: Recent<number>;
}

/**
 * A batched call that finds this many others for its key is part of a burst. It goes to the first primary and is hedged
 * late. With one coordinator, replicas only replace their row. With several, they merge it for each batch.
 */
const BURST_CALLS = 8;
const BACKOFF_MS_MAX = 500;
/** How long a request without hedges waits before it looks again for a node with a connection. */
const NODE_WAIT_MS = 50;
/** The share of the remaining time that a node gets. The rest is for its answer to arrive. */
const NODE_SHARE = 0.9;
const NO_LINKS: readonly NodeLink[] = [];

/**
 * The attempts of one call: one after the other, each with hedges if it is late, until an answer ends the call or the
 * time or the budgets are used up. It reports one outcome. It is a state machine with one timer, because `async`
 * functions are slower: with them, client and nodes together spend 20 % more processor time on a get.
 */
export class RequestAttempts {
  /** See `BURST_CALLS`. */
  readonly isInBurst: boolean;
  readonly isLongPoll: boolean;
  readonly #shared: SharedByRequests;
  readonly #request: Request;
  #deadlineMs: number;
  readonly #done: (outcome: Performed | CoterieError) => void;
  #tried: NodeLink[] = [];
  #targets: readonly NodeLink[] = [];
  /** Number of attempts that have begun, and of messages that were sent for them. */
  #attempts = 0;
  #sent = 0;
  /** Where messages of this attempt have no answer yet, and when the last one left. */
  #awaited: readonly NodeLink[] = NO_LINKS;
  #sentMs = 0;
  /** `moved`: the request has left a late node. `stays`: only that node can still tell its outcome. */
  #move: "none" | "moved" | "stays" = "none";
  /** What is left of the wait of a long poll. */
  #waitMs: number;
  /** The attempts that have failed. Undefined if there is none and no earlier call is in doubt. */
  #failed: FailedAttempts | undefined;
  #timer: Timer | undefined;
  /**
   * The last answer was that a node is full. The next attempt costs no retry then: such an answer costs a node little,
   * and the pause that it asks for limits the load already. Neither does it after a message that was never sent.
   */
  #isRetryFree = false;
  #wasOverloaded = false;
  #isOver = false;
  #isForgotten = false;
  #endPoll: (() => void) | undefined;
  #valueKiB = 0;
  /** With `Request.once`: who got the last attempt. */
  #receiver: Receiver | undefined;
  /** The bucket of a request for a key, and the generation that its messages name. */
  #bucket = "";
  #bound: BucketGeneration | undefined;

  constructor(
    shared: SharedByRequests,
    request: Request,
    done: (outcome: Performed | CoterieError) => void,
  ) {
    if (request.operation?.fate === "inDoubt") this.#failed = new FailedAttempts(true);
    this.#shared = shared;
    this.#request = request;
    this.#done = done;
    this.#waitMs = request.waitMs ?? 0;
    this.isLongPoll = this.#waitMs > 0;
    this.isInBurst = this.#countCall(1) > BURST_CALLS;
    this.#deadlineMs = shared.clock.monotonicMs() + request.timeoutMs;
  }

  begin(): void {
    this.#attemptWhenAllowed();
  }

  /** Returns how many batched calls the key has now. */
  #countCall(step: 1 | -1): number {
    const { token } = this.#request.route;
    if (token === undefined || !this.#request.isBatched) return 0;
    const { batchedCalls } = this.#shared;
    const count = (batchedCalls.get(token.low) ?? 0) + step;
    if (count > 0) batchedCalls.set(token.low, count);
    else batchedCalls.delete(token.low);
    return count;
  }

  get #pauseEndsMs(): number {
    const { bucket = "" } = this.#request.route;
    return this.#shared.pauseEndsMs.get(bucket) ?? Number.NEGATIVE_INFINITY;
  }

  get #repeatableAtMs(): number {
    const { dateMs, operation } = this.#request;
    const isRepeat = this.#mayBeDone || operation?.unknownSinceMs !== undefined;
    return dateMs && isRepeat ? this.#shared.view.nodesClock.repeatableAtMs(dateMs) : 0;
  }

  #attemptWhenAllowed(): void {
    const monotonicMs = this.#shared.clock.monotonicMs();
    const pauseMs = monotonicMs < this.#pauseEndsMs ? this.#pauseMs(monotonicMs) : 0;
    const heldMs = Math.max(
      pauseMs,
      Math.min(this.#repeatableAtMs, this.#deadlineMs) - monotonicMs,
    );
    if (heldMs > 0) this.#wait(heldMs, () => this.#attempt());
    else this.#attempt();
  }

  /** Ends the call because its caller has aborted it or the store was closed. Messages that wait may still be sent. */
  end(errorOf: (inDoubt: boolean, operationId: string | undefined) => CoterieError): void {
    const { writes, operation } = this.#request;
    this.#finish(errorOf(writes && this.#mayBeDone, operation?.id));
  }

  /**
   * If the request waits only for late nodes, it goes to a prompt one. That happens once for each fault, so it needs no
   * credit. The answer of a late node still counts if it comes first.
   */
  goAround(): void {
    if (!this.#isHeldUp) return;
    const { writes, isExact, givesWay, timeoutMs } = this.#request;
    if (givesWay) {
      this.#giveWay();
      return;
    }
    const mayMove = !writes || isExact || this.#isHedged;
    if (!mayMove || !this.#rank()[0]?.isPrompt) return;
    const monotonicMs = this.#shared.clock.monotonicMs();
    const waitedMs = monotonicMs - this.#sentMs;
    this.#timer?.cancel();
    const heldMs = Math.max(SECOND_WRITE_MS - waitedMs, this.#repeatableAtMs - monotonicMs);
    if (writes && !isExact && heldMs > 1) {
      this.#wait(heldMs, () => this.#moveOn());
      return;
    }
    if (this.isLongPoll) {
      this.#endPoll?.();
      this.#waitMs = Math.max(1, Math.ceil(this.#waitMs - waitedMs));
      this.#deadlineMs = monotonicMs + timeoutMs;
    }
    this.#moveOn();
  }

  #giveWay(): void {
    this.#failed ??= new FailedAttempts();
    this.#failed.add(unreachable("it is late"));
    this.#fail();
  }

  /** See `CallTerms`. A linearizable key needs a majority, so a node that is cut off is of no use to it. */
  get #hasChoice(): boolean {
    const { givesWay, isExact } = this.#request;
    return givesWay ?? (this.#sent === 1 && isExact !== undefined && !!this.#targets[1]?.isPrompt);
  }

  get #isHeldUp(): boolean {
    const isOpen = !this.#isOver && !this.#failed?.isRefused && !this.#isForgotten;
    const isLate = (link: NodeLink): boolean => link.responsiveness.isLate;
    return isOpen && this.#move !== "stays" && this.#pending > 0 && this.#awaited.every(isLate);
  }

  #moveOn(): void {
    const monotonicMs = this.#shared.clock.monotonicMs();
    const others = this.#rank().filter((link) => link.isPrompt && !this.#awaited.includes(link));
    if (others.length === 0 || !this.#hasTimeAt(monotonicMs)) return;
    this.#move = "moved";
    this.#targets = others;
    this.#askTargets(monotonicMs);
  }

  get #pending(): number {
    return this.#awaited.length;
  }

  #attempt(): void {
    const { clock, retries, view } = this.#shared;
    const monotonicMs = clock.monotonicMs();
    const leftMs = this.#deadlineMs - monotonicMs;
    const hasTime = this.#hasTimeAt(monotonicMs);
    this.#targets = hasTime ? this.#rank() : [];
    const [first] = this.#targets;
    if (first?.whyForbidden !== undefined && this.#shared.view.links.isShutOut) {
      // Only a new refusal ends the call, because the certificate may have been renewed since the last one.
      first.connect();
    } else if (first !== undefined && this.#needsConnection && first.state !== "up") {
      this.#awaitConnection(first, leftMs);
      return;
    } else if (hasTime && view.locality.linksFor(this.#isBound)?.length === 0 && !first) {
      const address = `region ${view.topology.region}`;
      this.#awaitConnection(
        { address, whyEnded: "no node there has answered at a known address" },
        leftMs,
      );
      return;
    }
    const isBudgetSpent =
      this.#attempts > 0 && !this.#isRetryFree && !this.isLongPoll && !retries.spend();
    if (first === undefined || isBudgetSpent) {
      this.#fail();
      return;
    }
    if (this.#request.givesWay && first.responsiveness.isLate) this.#giveWay();
    else this.#askTargets(monotonicMs);
  }

  /** Asks the first target now, and the others as hedges. */
  #askTargets(monotonicMs: number): void {
    this.#attempts++;
    void this.#launch(this.#targets[0]!, false, monotonicMs);
    if (!this.#isHedged) return;
    const { latency, hedges, distance } = this.#shared;
    const leftMs = this.#deadlineMs - monotonicMs;
    const kind = this.#request.writes ? "writes" : "reads";
    const call = { kind, distance, valueKiB: this.#valueKiB, isInBurst: this.isInBurst } as const;
    const delayMs = hedgeDelayMs(call, latency[kind].p95Ms, leftMs);
    this.#hedge(1, Math.max(delayMs, this.#repeatableAtMs - monotonicMs), hedges);
  }

  /** Whether a message may still be sent. A write that is in doubt already has nothing to lose. */
  #hasTimeAt(monotonicMs: number): boolean {
    const { writes, timeoutMs } = this.#request;
    const risksDoubt = writes && !this.#failed?.inDoubt;
    // Large writes that a full node has refused come again all at once, and are slow to arrive: 1 ms for each KiB.
    const uploadMs = this.#wasOverloaded ? Math.min(this.#valueKiB, timeoutMs / 3) : 0;
    const neededMs = risksDoubt
      ? Math.max(uploadMs, writeMsMin(timeoutMs, this.#shared.distance))
      : TIME_MS_MIN;
    return this.#deadlineMs - monotonicMs >= neededMs;
  }

  get #isBound(): boolean {
    return this.#request.route.reach === "bound";
  }

  get #isHedged(): boolean {
    return !this.#request.once && this.#request.hedges !== false && !this.isLongPoll;
  }

  /**
   * Whether to ask only nodes with a connection. At another node, a request without hedges would wait for all its time,
   * although others come back earlier.
   */
  get #needsConnection(): boolean {
    return !this.#isHedged && !this.#shared.failFast;
  }

  /** Looks again soon, until the time is over. This is no attempt, because nothing is sent. */
  #awaitConnection(
    { address, whyEnded = "it has not answered yet" }: Pick<NodeLink, "address" | "whyEnded">,
    leftMs: number,
  ): void {
    this.#wait(Math.min(this.isLongPoll ? BACKOFF_MS_MAX : NODE_WAIT_MS, leftMs), () => {
      if (this.#hasTimeAt(this.#shared.clock.monotonicMs())) {
        this.#attempt();
        return;
      }
      this.#failed ??= new FailedAttempts();
      this.#failed.add(unreachable(`no connection to ${address}: ${whyEnded}`));
      this.#fail();
    });
  }

  /** The nodes to ask, first those that were not tried yet. */
  #rank(): readonly NodeLink[] {
    const { view } = this.#shared;
    const { route, only, once } = this.#request;
    if (only !== undefined) {
      const link = view.links.linkFor(only);
      return link === undefined ? [] : [link];
    }
    if (once && this.#mayBeDone) return linksTo(this.#receiver!, view.links);
    // All clients send the increments of a key to its first primary. So the values that they get lack nothing, and the
    // counter has one tally.
    const prefersFirst = once || this.#request.prefersFirstPrimary;
    let known = view.candidates(route, this.isInBurst || prefersFirst);
    // A prompt node can forward the request, so even a retry there is better than a first attempt at a late one.
    if (known[0]?.isPrompt) known = known.filter((link) => !link.responsiveness.isLate);
    const connected = this.#needsConnection ? known.filter(({ state }) => state === "up") : [];
    const all = connected.length > 0 ? connected : known;
    const tried = this.#tried;
    if (tried.length === 0) return all;
    if (all.every((link) => tried.includes(link))) this.#tried = [];
    return [
      ...all.filter((link) => !this.#tried.includes(link)),
      ...all.filter((link) => this.#tried.includes(link)),
    ];
  }

  #launch(link: NodeLink, isHedge: boolean, monotonicMs: number): Promise<void> {
    const mayBeDone = this.#mayBeDone;
    this.#awaited = [...this.#awaited, link];
    this.#sentMs = monotonicMs;
    const nth = ++this.#sent;
    if (!this.#tried.includes(link)) this.#tried.push(link);
    const leftMs = this.#deadlineMs - monotonicMs;
    const { traceparent, route, only, once } = this.#request;
    const { overtakes, view } = this.#shared;
    const repeatsAt = once && mayBeDone ? this.#receiver?.nodeId : undefined;
    const nodeId = only ?? repeatsAt ?? view.beyond(link, route, this.#sent - 1);
    if (once && !mayBeDone)
      this.#receiver = { link, nodeId: link.nodeId, process: nodeId ? undefined : link.process };
    const body = this.#request.body(
      Math.ceil(leftMs * NODE_SHARE),
      mayBeDone,
      this.#receiver?.process,
    );
    this.#nameGeneration(body);
    if (body.case === "put") this.#valueKiB = body.value.value.length >> 10;
    if (body.case === "commit") this.#valueKiB = weighCommit(body.value.keys) >> 10;
    const answered = (result: CallResult<ClientReply>, endMs: number): void => {
      const at = this.#awaited.indexOf(link);
      this.#awaited = this.#pending === 1 ? NO_LINKS : this.#awaited.filter((_, i) => i !== at);
      if (this.#isOver && this.isLongPoll) return;
      let verdict = this.#judge(link, isHedge, monotonicMs, endMs, result);
      if (this.#move !== "none") verdict = this.#afterMove(verdict, !mayBeDone && nth < this.#sent);
      if (verdict.type === "again" && verdict.code !== "OVERLOADED") {
        const isRelayed = nodeId !== undefined && nodeId !== link.nodeId;
        // Behind the link there may be a node now that was not tried.
        if (view.noticeRefusal(link, verdict.refusal?.code, isRelayed)) this.#tried = [];
      }
      if (this.#isOver) return;
      // The leader of a commit may still try again. A single write that its key has forgotten stays so.
      if (verdict.type === "again" && verdict.refusal?.cannotTell && body.case !== "commit")
        this.#isForgotten = true;
      if (verdict.type === "done" && this.#mayArriveAgain(body)) this.#confirm(link, endMs);
      else this.#onVerdict(verdict, endMs, result.type === "notSent");
    };
    const isFar = route.reach === "far";
    const hasChoice = this.#hasChoice;
    if (!this.isLongPoll)
      return link.call(body, leftMs, answered, {
        traceparent,
        isFar,
        overtakes,
        nodeId,
        hasChoice,
      });
    this.#endPoll = link.poll(body, leftMs, this.#waitMs, answered, nodeId);
    return Promise.resolve();
  }

  /**
   * Two attempts of a linearizable write are under way, and their key remembers only its last operations. In two cases
   * an answer then says only that its own attempt did nothing:
   * - The first attempt is refused. It does not know of the second one, whose success the key may have forgotten.
   * - The second one finds that the key has forgotten too much. The first one can still tell what it did itself.
   */
  #afterMove(verdict: Verdict, isOvertaken: boolean): Verdict {
    if (verdict.type === "final" && verdict.endsDoubt && isOvertaken)
      return unreachable(verdict.detail);
    const hasOtherDoubt = this.#failed?.inDoubt || this.#request.operation?.mayBeDone;
    if (verdict.type !== "again" || !verdict.didNothing || hasOtherDoubt) return verdict;
    this.#move = "stays";
    return unreachable(verdict.detail);
  }

  /** Nodes refuse a message of an older generation. So a late copy cannot write to a new bucket of the same name. */
  #nameGeneration({ value }: ClientCall["body"]): void {
    if (value === undefined) return;
    if (!("key" in value || "group" in value || "keys" in value || "equals" in value)) return;
    this.#bucket = value.bucket;
    this.#bound ??= this.#shared.view.generationOf(value.bucket);
    value.generation = this.#bound.generation;
  }

  /**
   * Goes on in a bucket that has replaced the request's one, or ends the call. A write that the old bucket may have
   * had must not appear in the new one. Returns false if no newer bucket is known.
   */
  #followNewBucket(failed: FailedAttempts): boolean {
    const old = this.#bound;
    const present = this.#shared.view.generationOf(this.#bucket);
    if (old === undefined || present.generation === old.generation) return false;
    if (old.mode !== undefined && old.mode !== present.mode) {
      const detail = `bucket "${this.#bucket}" was dropped, and created again with another mode: open it with that mode`;
      failed.add({ type: "final", code: "MODE_MISMATCH", detail });
    }
    if (failed.inDoubt || failed.isRefused) {
      this.#fail();
      return true;
    }
    this.#bound = present;
    this.#tried = [];
    this.#isRetryFree = true;
    this.#attemptWhenAllowed();
    return true;
  }

  /** Whether another copy of this write may be on its way, and its message did not tell the node so. */
  #mayArriveAgain({ value }: ClientCall["body"]): boolean {
    return (
      this.#mayBeDone &&
      this.#request.writes &&
      !this.#request.isExact &&
      value !== undefined &&
      "retry" in value &&
      !value.retry
    );
  }

  get #mayBeDone(): boolean {
    return this.#pending > 0 || this.#failed?.inDoubt === true;
  }

  /**
   * Sends a write that has succeeded once more, as a retry. The nodes then mark its version, so that a late copy cannot
   * bring it back after somebody has removed it (docs/decisions/0012). Until then the call is in doubt.
   */
  #confirm(link: NodeLink, monotonicMs: number): void {
    this.#failed ??= new FailedAttempts();
    this.#failed.add(UNCONFIRMED);
    void this.#launch(link, true, monotonicMs);
  }

  /** Says what a result means, and notes what it shows about its node. */
  #judge(
    link: NodeLink,
    isHedge: boolean,
    startMs: number,
    monotonicMs: number,
    result: CallResult<ClientReply>,
  ): Verdict {
    const { view, latency, random } = this.#shared;
    const { writes, route, only } = this.#request;
    if (result.type === "reply") {
      view.noticeEpoch(result.reply.epoch);
      if (!isHedge && !this.isLongPoll)
        latency[writes ? "writes" : "reads"].add(monotonicMs - startMs);
    }
    const judged = judge(result, writes, link.state === "up");
    const isAnswer = judged.type !== "done" || this.#request.accepts?.(judged.reply.body) !== false;
    const verdict = isAnswer ? judged : MODE_UNKNOWN;
    const isOutdated =
      result.type === "reply" &&
      this.#bound !== undefined &&
      view.noticeDrop(this.#bucket, this.#bound.generation, result.reply);
    const isAboutLink = route.reach !== "far" && (only === undefined || only === link.nodeId);
    if (verdict.type === "again" && verdict.avoidMs > 0 && !isOutdated && isAboutLink) {
      const ms = verdict.avoidMs * (0.5 + fraction(random));
      if (verdict.code !== "OVERLOADED") {
        link.avoidFor(ms);
      } else if (!this.isLongPoll) {
        link.pauseFor(ms);
        const endsMs = Math.max(this.#pauseEndsMs, monotonicMs + ms);
        this.#shared.pauseEndsMs.keep(route.bucket ?? "", endsMs);
      }
    }
    return verdict;
  }

  #onVerdict(verdict: Verdict, monotonicMs: number, wasNotSent: boolean): void {
    if (verdict.type === "done") {
      const { body, epoch } = verdict.reply;
      this.#finish({ body, attempts: this.#sent, epoch, generation: this.#bound?.generation ?? 0 });
      return;
    }
    this.#failed ??= new FailedAttempts();
    const wasInDoubt = this.#failed.inDoubt;
    this.#failed.add(verdict);
    // The first repeat goes to a node that was tried, also with `failFast`.
    if (this.#request.once && this.#failed.inDoubt && !wasInDoubt) this.#tried = [];
    if (wasNotSent && this.#shared.view.links.isShutOut) this.#noteIfForbidden();
    const { isRefused } = this.#failed;
    if (isRefused || this.#pending === 0) this.#timer?.cancel();
    if (verdict.type === "again" && this.#isHeldUp && this.#shared.retries.spend()) {
      this.#timer?.cancel();
      this.#wait(verdict.waitMs || NODE_WAIT_MS, () => this.goAround());
    }
    // Another node may be carrying out what this one has refused, so its answer is awaited. For a read that does not
    // matter, and neither for a refusal that is true of all attempts.
    const isSettled = this.#request.isExact && verdict.type === "final" && verdict.endsDoubt;
    if (this.#pending > 0 && (this.#request.writes || !isRefused) && !isSettled) return;
    const givesWay = this.#request.givesWay && verdict.code !== "OVERLOADED";
    if (verdict.type === "final" || isRefused || this.#isForgotten || givesWay) {
      this.#fail();
      return;
    }
    if (this.#followNewBucket(this.#failed)) return;
    this.#wasOverloaded = verdict.code === "OVERLOADED";
    this.#isRetryFree = wasNotSent || this.#wasOverloaded;
    // If there is a node that was not tried and accepts requests, it is asked at once.
    const tried = this.#tried;
    if (this.#shared.view.locality.isFailingOver) this.#targets = this.#rank();
    if (
      this.#shared.failFast &&
      this.#targets.length > 0 &&
      this.#targets.every((link) => tried.includes(link))
    ) {
      this.#fail();
      return;
    }
    const isNobodyLeft = this.#targets.every(
      (link) => tried.includes(link) || link.isAvoided(monotonicMs),
    );
    const backoffMs = Math.min(BACKOFF_MS_MAX, 10 * 2 ** (this.#attempts - 1));
    const roundMs = tried.length >= this.#targets.length ? backoffMs : 0;
    const askedMs = isNobodyLeft ? Math.max(verdict.waitMs, roundMs) : 0;
    const waitMs = askedMs * (0.5 + fraction(this.#shared.random));
    if (waitMs > 0)
      this.#wait(Math.min(waitMs, this.#deadlineMs - monotonicMs), () =>
        this.#attemptWhenAllowed(),
      );
    else this.#attemptWhenAllowed();
  }

  /**
   * How long to wait because every node that can be reached has asked not to get requests. This holds for all calls
   * of the bucket, not only for those that were refused, and does not count as a retry.
   */
  #pauseMs(monotonicMs: number): number {
    const up = this.#rank().filter(({ state }) => state === "up");
    const askedMs = up.map((link) => link.pauseLeftMs(monotonicMs));
    const heldMs = up.length === 0 ? 0 : Math.min(...askedMs) * (1 + fraction(this.#shared.random));
    return this.#hasTimeAt(monotonicMs + heldMs) ? heldMs : 0;
  }

  /** Asks the next node if the answer is late. When there is no budget for hedges, it does so later, as a retry. */
  #hedge(next: number, delayMs: number, budget: RetryBudget): void {
    const { clock, timers, hedges, retries } = this.#shared;
    const link = this.#targets[next];
    if (link === undefined || clock.monotonicMs() + delayMs >= this.#deadlineMs) return;
    this.#timer = timers.after(delayMs, () => {
      if (!budget.spend()) {
        this.#hedge(next, 2 * delayMs, retries);
        return;
      }
      this.#launchInTurn(link);
      this.#hedge(next + 1, 2 * delayMs, hedges);
    });
  }

  #launchInTurn(link: NodeLink): void {
    const attempt = this.#attempts;
    const hedge = (): Promise<void> | undefined => {
      const monotonicMs = this.#shared.clock.monotonicMs();
      const isWaiting = !this.#isOver && this.#attempts === attempt && this.#pending > 0;
      if (!isWaiting || this.#failed?.isRefused || !this.#hasTimeAt(monotonicMs)) return;
      return this.#launch(link, true, monotonicMs);
    };
    const { token } = this.#request.route;
    void (token === undefined ? hedge() : link.hedgeSlots.run(token, hedge));
  }

  #wait(delayMs: number, then: () => void): void {
    this.#timer = this.#shared.timers.after(Math.max(0, delayMs), then);
  }

  #noteIfForbidden(): void {
    const detail = this.#shared.view.links.whyForbidden;
    if (detail !== undefined) this.#failed?.add({ type: "final", code: "FORBIDDEN", detail });
  }

  #fail(): void {
    this.#noteIfForbidden();
    const whyNoFailover = this.#shared.view.locality.whyNoFailover(this.#isBound);
    if (whyNoFailover !== undefined) this.#failed?.add(unreachable(whyNoFailover));
    const { operation, timeoutMs, once } = this.#request;
    const operationId = operation?.id;
    const asked = this.#shared.failFast ? { operationId, once } : { operationId, timeoutMs, once };
    this.#finish((this.#failed ?? new FailedAttempts()).error(asked));
  }

  #finish(outcome: Performed | CoterieError): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.#countCall(-1);
    this.#endPoll?.();
    this.#timer?.cancel();
    this.#done(outcome);
  }
}
