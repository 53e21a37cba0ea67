import { TRAFFIC } from "@coterie/core";
import type { CallResult } from "@coterie/peer-session";
import type { ClientCall, ClientReply } from "@coterie/wire";
import { weighCommit } from "@coterie/wire";
import type { CoterieError } from "../coterie-error.ts";
import type { BucketGeneration } from "../links/cluster-view.ts";
import type { NodeLink } from "../links/node-link.ts";
import { judge, MODE_UNKNOWN, type Verdict } from "../links/verdict.ts";
import { reserveMs } from "../time/call-time.ts";
import { type Attempt, Attempts, POLICY } from "./attempts.ts";
import type { Performed, Request } from "./call.ts";
import { type SharedByRequests, Targets } from "./targets.ts";

const NEVER = Number.POSITIVE_INFINITY;

/**
 * Carries out one request: it sends the messages that `Attempts` asks for, waits as long as that says, and reports one
 * outcome.
 */
export class RequestDriver {
  /** When `advance` is to be called, unless an answer comes first. */
  dueMs = NEVER;
  readonly #shared: SharedByRequests;
  readonly #request: Request;
  readonly #attempts: Attempts<NodeLink>;
  readonly #targets: Targets;
  readonly #done: (outcome: Performed | CoterieError) => void;
  readonly #traceparent: string | undefined;
  /** When the first attempt began. */
  #sentMs = 0;
  /** Whether a message of the request has left this process. */
  #hasLeft = false;
  /** A long poll that is open, and when its wait ends. */
  #poll: { readonly end: () => void; readonly untilMs: number } | undefined;
  /** The bucket of a request for a key, and the generation that its messages name. */
  #bucket = "";
  #bound: BucketGeneration | undefined;

  constructor(
    shared: SharedByRequests,
    request: Request,
    isInBurst: boolean,
    traceparent: string | undefined,
    done: (outcome: Performed | CoterieError) => void,
  ) {
    const { call, policy, operation } = request;
    this.#traceparent = traceparent;
    this.#shared = shared;
    this.#request = request;
    this.#done = done;
    this.#targets = new Targets(shared, request, isInBurst, () => this.advance());
    const isKnownNew = !operation?.mayBeDone;
    this.#attempts = new Attempts({
      policy,
      startsAtMs: operation?.unknownSinceMs === undefined ? 0 : this.#targets.repeatableAtMs(),
      deadlineMs: call.deadlineMs,
      reserveMs: reserveMs(call.limitMs, 0, shared.isFar),
      before: isKnownNew ? "nothing" : operation.fate === "inDoubt" ? "inDoubt" : "unknown",
    });
  }

  /** Does what is due. To be called at the start. */
  advance(monotonicMs: number = this.#shared.clock.monotonicMs()): void {
    this.dueMs = NEVER;
    let step = this.#attempts.next(monotonicMs, this.#targets);
    for (; step.type === "send"; step = this.#attempts.next(monotonicMs, this.#targets))
      this.#send(step.attempt);
    if (step.type === "fail") this.#finish(this.#error());
    else if (step.type === "succeed") this.#succeed(step.reply);
    else {
      this.dueMs = step.untilMs;
      this.#shared.wakeBy(step.untilMs);
    }
  }

  /** To be called when a node was found late. */
  goAround(): void {
    const attempts = this.#attempts;
    if (attempts.state === "over" || !attempts.isHeldUp(this.#targets)) return;
    const { waitMs, call } = this.#request;
    if (waitMs) attempts.deadlineMs = this.#shared.clock.monotonicMs() + call.limitMs;
    this.advance();
  }

  /** To be called when a session has opened or ended. */
  lookForConnection(): void {
    if (this.#attempts.state !== "over" && this.#targets.awaitsConnection) this.advance();
  }

  /** Ends the call because its caller has aborted it or the store was closed. Messages that wait are not sent. */
  end(errorOf: (inDoubt: boolean, operationId: string | undefined) => CoterieError): void {
    if (this.#attempts.state === "over") return;
    this.#attempts.abort();
    const { mayBeDone, failed } = this.#attempts;
    const inDoubt = mayBeDone && (this.#hasLeft || failed.inDoubt);
    this.#finish(errorOf(inDoubt, this.#request.operation?.id));
  }

  /**
   * Acknowledges a write only when its date has come, like the commit wait of Spanner. Otherwise a caller's repeat of
   * it would win against the writes that follow it at once.
   */
  #succeed({ body, epoch, wallMs }: ClientReply): void {
    const generation = this.#bound?.generation ?? 0;
    const performed = { body, attempts: this.#attempts.count, epoch, generation, wallMs };
    const { view, timers } = this.#shared;
    const { dateMs } = this.#request;
    const aheadMs =
      dateMs && wallMs && view.nodesClock.learnFromWrite(dateMs, wallMs, this.#sentMs);
    if (!aheadMs) this.#finish(performed);
    else {
      const leftMs = this.#attempts.deadlineMs - this.#shared.clock.monotonicMs();
      timers.after(Math.min(aheadMs, leftMs), () => this.#finish(performed));
    }
  }

  #send(attempt: Attempt<NodeLink>): void {
    const { node: link, sentMs, isRepeat, number } = attempt;
    if (number === 1) this.#sentMs = sentMs;
    const { call, kind, policy, extension, waitMs } = this.#request;
    const targets = this.#targets;
    const nodeId = targets.noteSent(attempt);
    const leftMs = this.#attempts.deadlineMs - sentMs;
    const nodeMs = Math.ceil(leftMs * TRAFFIC.session.timeShare);
    const value = this.#request.message(nodeMs, isRepeat, targets.receiver?.process);
    const body = { case: kind, value } as ClientCall["body"];
    extension?.complete(body);
    this.#nameGeneration(body);
    if (body.case === "put") targets.valueBytes = body.value.value.length;
    if (body.case === "commit") targets.valueBytes = weighCommit(body.value.keys);
    const answered = (result: CallResult<ClientReply>, endMs: number): void =>
      this.#onResult(attempt, body, nodeId, result, endMs);
    if (waitMs) {
      this.#poll?.end();
      const isMoved = attempt.overlapped > 0;
      const untilMs = isMoved ? this.#poll!.untilMs : sentMs + waitMs;
      const restMs = isMoved ? Math.max(1, Math.ceil(untilMs - sentMs)) : waitMs;
      this.#poll = { end: link.poll(body, leftMs, restMs, answered, nodeId), untilMs };
      return;
    }
    // Without hedges, a request would wait for long at a node that is cut off.
    const hasChoice = number === 1 && policy.overlaps !== "ifSlow" && targets.hasSpare;
    const priority = isRepeat && number > 1 ? "begun" : targets.priority;
    const mayLeave = (): boolean => {
      if (this.#attempts.state === "over") return false;
      this.#hasLeft = true;
      return true;
    };
    const terms = { traceparent: this.#traceparent, nodeId, hasChoice, priority, mayLeave };
    link.send(body, call.route, sentMs, leftMs, answered, terms);
  }

  #onResult(
    attempt: Attempt<NodeLink>,
    body: ClientCall["body"],
    nodeId: string | undefined,
    result: CallResult<ClientReply>,
    monotonicMs: number,
  ): void {
    const attempts = this.#attempts;
    if (attempts.state === "over" && this.#request.waitMs) return;
    const given = this.#judge(attempt.node, nodeId, result, monotonicMs);
    if (attempts.state === "over") return;
    const verdict = attempts.answer(attempt, given);
    if (verdict.type === "again") {
      this.#targets.noteFailure(attempt, verdict, result.type !== "notSent", monotonicMs);
      // The leader of a commit may still try again. A single write that its key has forgotten stays so.
      if (verdict.refusal?.cannotTell && body.case !== "commit") attempts.giveUp();
      if (attempts.open.length === 0) this.#followNewBucket();
    }
    this.advance(monotonicMs);
  }

  /** Says what a result means, and notes what it shows about the cluster. */
  #judge(
    link: NodeLink,
    nodeId: string | undefined,
    result: CallResult<ClientReply>,
    monotonicMs: number,
  ): Verdict {
    const { view } = this.#shared;
    const { policy, accepts } = this.#request;
    const detail = result.type === "notSent" && view.links.isShutOut && view.links.whyForbidden;
    if (detail) return { type: "final", code: "FORBIDDEN", detail };
    if (result.type === "reply") view.noticeEpoch(result.reply.epoch);
    const judged = judge(result, policy.writes, result.type === "notSent" && link.isHeard);
    const isForeign = judged.type === "done" && accepts?.(judged.reply.body) === false;
    const verdict = isForeign ? MODE_UNKNOWN : judged;
    const isOutdated =
      result.type === "reply" &&
      this.#bound !== undefined &&
      view.noticeDrop(this.#bucket, this.#bound.generation, result.reply);
    if (verdict.type === "done") this.#targets.noteSuccess(link);
    if (verdict.type !== "again") return verdict;
    if (!isOutdated) this.#targets.noteRefusal(link, verdict, monotonicMs);
    const isRelayed = nodeId !== undefined && nodeId !== link.nodeId;
    if (verdict.code !== "OVERLOADED" && view.noticeRefusal(link, verdict.refusal?.code, isRelayed))
      this.#targets.forgetTried();
    return verdict;
  }

  /** Nodes refuse a message of an older generation. So a late copy cannot write to a new bucket of the same name. */
  #nameGeneration({ value }: ClientCall["body"]): void {
    if (value === undefined) return;
    if (!("key" in value || "keys" in value || "prefix" in value)) return;
    this.#bucket = value.bucket;
    this.#bound ??= this.#shared.view.generationOf(value.bucket);
    value.generation = this.#bound.generation;
  }

  /**
   * Goes on in a bucket that has replaced the request's one, or gives up. A write that the old bucket may have had must
   * not appear in the new one.
   */
  #followNewBucket(): void {
    const attempts = this.#attempts;
    const old = this.#bound;
    const present = this.#shared.view.generationOf(this.#bucket);
    if (old === undefined || present.generation === old.generation) return;
    if (old.mode !== undefined && old.mode !== present.mode) {
      const detail = `bucket "${this.#bucket}" was dropped, and created again with another mode: open it with that mode`;
      attempts.failed.add({ type: "final", code: "MODE_MISMATCH", detail });
    }
    if (attempts.mayBeDone || attempts.failed.isRefused) {
      attempts.giveUp();
      return;
    }
    this.#bound = present;
    this.#targets.restart();
  }

  #error(): CoterieError {
    const { failed, policy } = this.#attempts;
    for (const obstacle of this.#targets.obstacles()) failed.add(obstacle);
    const { operation, call } = this.#request;
    return failed.error({
      operationId: operation?.id,
      timeoutMs: this.#shared.failFast ? undefined : call.limitMs,
      once: policy === POLICY.sameProcess,
    });
  }

  #finish(outcome: Performed | CoterieError): void {
    this.#poll?.end();
    this.#targets.leaveLine();
    this.dueMs = NEVER;
    this.#done(outcome);
  }
}
