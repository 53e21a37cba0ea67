import { assert } from "@coterie/core";
import { SECOND_WRITE_MS } from "@coterie/versions";
import type { ClientReply } from "@coterie/wire";
import { UNCONFIRMED, type Unfinished, type Verdict } from "../links/verdict.ts";
import { FailedAttempts, unreachable } from "./failed-attempts.ts";

/** What may be done for a request, so that its caller is told the truth. */
export interface Policy {
  /** Whether an attempt without an answer leaves a doubt. */
  readonly writes: boolean;
  /** When a further attempt may begin while one is open: if that one is slow, only if its node is late, or never. */
  readonly overlaps: "ifSlow" | "ifLate" | "never";
}

export const POLICY = {
  read: { writes: false, overlaps: "ifSlow" },
  /** A long poll, or a read at which two nodes would hold each other up. */
  unhedgedRead: { writes: false, overlaps: "ifLate" },
  /** Every node may carry it out, because its operation id and its date make all attempts one write. */
  repeatableWrite: { writes: true, overlaps: "ifSlow" },
  /** A linearizable write that names a version or a floor. Only one attempt can be carried out. */
  exactWrite: { writes: true, overlaps: "ifLate" },
  /** A write that the nodes recognise again, but that two of them must not begin at the same time. */
  serialWrite: { writes: true, overlaps: "never" },
  /** An increment. Only the process that got an attempt would recognise another one, so no other process is asked. */
  sameProcess: { writes: true, overlaps: "never" },
} as const satisfies Record<string, Policy>;

/**
 * - `retry`: an attempt has failed.
 * - `hedge`: the open attempts are slow.
 * - `failOver`: their nodes are late.
 */
export type Purpose = "first" | "retry" | "hedge" | "failOver";

export interface Attempt<Node> {
  /** From 1. */
  readonly number: number;
  readonly node: Node;
  readonly sentMs: number;
  /** How many attempts were open when it was sent. */
  readonly overlapped: number;
  /** Whether an earlier attempt may have been carried out. Its message must say so. */
  readonly isRepeat: boolean;
}

/** The nodes, as far as they matter to one request. No answer of theirs can make the outcome of a request untrue. */
export interface Nodes<Node extends object> {
  isLate(node: Node): boolean;
  /** Until this time, bytes are on their way to the node or from it. */
  movesUntilMs(node: Node): number;
  /** From this time on, the attempt is slow enough for a hedge. */
  slowAtMs(attempt: Attempt<Node>): number;
  /** From this time on, every copy of the write loses against writes that begin later. */
  repeatableAtMs(): number;
  /** A node for one more attempt, a later time at which to ask again, or undefined if there is none. */
  choose(
    purpose: Purpose,
    attempts: Attempts<Node>,
    monotonicMs: number,
  ): Node | number | undefined;
}

export type Step<Node> =
  | { readonly type: "send"; readonly attempt: Attempt<Node> }
  /** Until the next answer, and no longer than this. */
  | { readonly type: "wait"; readonly untilMs: number }
  | { readonly type: "succeed"; readonly reply: ClientReply }
  | { readonly type: "fail" };

export interface Terms {
  readonly policy: Policy;
  /** The first attempt waits until then, because another process may just have sent a copy. */
  readonly startsAtMs: number;
  /** No attempt begins after this time. The driver answers every attempt by then, if only as lost. */
  readonly deadlineMs: number;
  /** A write is sent only with this much time left. An answer that came too late would turn a refusal into doubt. */
  readonly reserveMs: number;
  /**
   * What came before this request. `inDoubt`: a call of the same operation may have been carried out. `unknown`: the
   * caller may know of one, so every message says that it is a repeat.
   */
  readonly before: "nothing" | "unknown" | "inDoubt";
}

/**
 * - `trying`: further attempts may begin.
 * - `pinned`: only the open attempts can tell the outcome, so no other one begins beside them.
 * - `confirming`: the first attempt has succeeded, but another copy may still arrive. It is sent once more as a repeat.
 *   The nodes then mark its version, so that a late copy cannot bring it back (docs/decisions/0012).
 * - `draining`: no further attempt makes sense, but an open one may still succeed.
 * - `decided`: the outcome is known, and `next` tells it.
 * - `over`: it has been told.
 */
type State = "trying" | "pinned" | "confirming" | "draining" | "decided" | "over";

const FAIL = { type: "fail" } as const;
const NEVER = Number.POSITIVE_INFINITY;
const AWAIT_ANSWER = { type: "wait", untilMs: NEVER } as const;

/**
 * The attempts of one request, as a pure state machine. Its driver calls `next` at the start and after each event, and
 * does what that says. The events are an `answer`, the end of a wait, and news about the nodes. It promises:
 *
 * 1. A request that fails without `mayBeDone` has done nothing, and never will.
 * 2. After a success, no copy that is still on its way can win against a later write.
 * 3. Every request ends when its attempts are answered and its deadline has passed.
 *
 * `packages/client/explore` tries every order of events against these promises.
 */
export class Attempts<Node extends object> {
  readonly policy: Policy;
  /** A long poll moves it when it goes to another node. */
  deadlineMs: number;
  readonly #terms: Terms;
  #state: State = "trying";
  #open: readonly Attempt<Node>[] = [];
  #last: Attempt<Node> | undefined;
  /** Whether an attempt has failed since the last one began. */
  #hasNewFailure = false;
  #failed: FailedAttempts | undefined;
  /** While `confirming`: the attempt that has succeeded. */
  #unconfirmed: Attempt<Node> | undefined;
  #reply: ClientReply | undefined;

  constructor(terms: Terms) {
    this.#terms = terms;
    this.policy = terms.policy;
    this.deadlineMs = terms.deadlineMs;
    if (terms.before === "inDoubt") this.#failed = new FailedAttempts(true);
  }

  get state(): State {
    return this.#state;
  }

  /** The attempts without an answer. */
  get open(): readonly Attempt<Node>[] {
    return this.#open;
  }

  get count(): number {
    return this.#last?.number ?? 0;
  }

  /** The attempts that have not succeeded. They make the error of the request. */
  get failed(): FailedAttempts {
    this.#failed ??= new FailedAttempts();
    return this.#failed;
  }

  /** Whether a write may have been carried out, or may still be. */
  get mayBeDone(): boolean {
    return this.policy.writes && (this.#open.length > 0 || this.#failed?.inDoubt === true);
  }

  isHeldUp(nodes: Pick<Nodes<Node>, "isLate">): boolean {
    return this.#open.length > 0 && this.#open.every(({ node }) => nodes.isLate(node));
  }

  /** Whether an attempt that began at this time could still be answered. A write in doubt has nothing to lose. */
  hasTimeAt(monotonicMs: number): boolean {
    const risksDoubt = this.policy.writes && !this.#failed?.inDoubt;
    return this.deadlineMs - monotonicMs >= (risksDoubt ? this.#terms.reserveMs : 1);
  }

  next(monotonicMs: number, nodes: Nodes<Node>): Step<Node> {
    const step = this.#step(monotonicMs, nodes);
    if (step.type === "wait") {
      assert(step.untilMs > monotonicMs, "a request waits for a time that has passed");
      assert(step.untilMs <= this.deadlineMs || this.#open.length > 0, "a request waits for ever");
    } else if (step.type !== "send") this.#state = "over";
    return step;
  }

  /** Takes the result of an open attempt. Returns what it counts as. */
  answer(attempt: Attempt<Node>, given: Verdict): Verdict {
    const state = this.#state;
    assert(state !== "over" && state !== "decided", "a request takes an answer after its end");
    assert(this.#open.includes(attempt), "an attempt is answered twice");
    this.#open = this.#open.length === 1 ? [] : this.#open.filter((each) => each !== attempt);
    if (given.type === "done") {
      if (this.policy === POLICY.repeatableWrite && this.mayBeDone && !attempt.isRepeat) {
        this.failed.add(UNCONFIRMED);
        this.#unconfirmed = attempt;
        this.#state = "confirming";
      } else {
        this.#reply = given.reply;
        this.#state = "decided";
      }
      return given;
    }
    const verdict = this.policy === POLICY.exactWrite ? this.#ofExactWrite(attempt, given) : given;
    this.failed.add(verdict);
    this.#hasNewFailure = true;
    if (verdict.type === "final") {
      // Another node may be carrying out what this one has refused, unless the refusal is true of all attempts.
      const isSettled = this.policy === POLICY.exactWrite && verdict.endsDoubt;
      if (isSettled || !this.policy.writes) this.#state = "decided";
      else this.giveUp();
    }
    return verdict;
  }

  /** Begins no further attempt. A success that needs its confirmation still gets it. */
  giveUp(): void {
    if (this.#state === "trying" || this.#state === "pinned") this.#state = "draining";
  }

  /** Ends the request at once. Open attempts may still be carried out. */
  abort(): void {
    this.#state = "over";
  }

  /**
   * A key remembers only its last operations. So of two attempts at the same time, an answer may speak only for one:
   * - The first attempt is refused. It does not know of the second one, whose success the key may have forgotten.
   * - The second one finds that the key has forgotten too much. The first one can still tell what it did itself.
   */
  #ofExactWrite({ isRepeat }: Attempt<Node>, verdict: Unfinished): Unfinished {
    if (verdict.type === "final") {
      const isOvertaken = !isRepeat && this.mayBeDone;
      return verdict.endsDoubt && isOvertaken ? unreachable(verdict.detail) : verdict;
    }
    const hasOtherDoubt = this.#failed?.inDoubt || this.#terms.before !== "nothing";
    if (!verdict.didNothing || hasOtherDoubt) return verdict;
    if (this.#state === "trying") this.#state = "pinned";
    return unreachable(verdict.detail);
  }

  #step(monotonicMs: number, nodes: Nodes<Node>): Step<Node> {
    assert(this.#state !== "over", "a request goes on after its end");
    switch (this.#state) {
      case "decided":
        return this.#reply === undefined ? FAIL : { type: "succeed", reply: this.#reply };
      case "draining":
        return this.#open.length > 0 ? AWAIT_ANSWER : FAIL;
      case "confirming":
        return this.#confirm(monotonicMs, nodes);
      case "pinned":
        if (this.#open.length > 0) return AWAIT_ANSWER;
        this.#state = "trying";
        return this.#begin(monotonicMs, nodes);
      case "trying":
        return this.#open.length > 0
          ? this.#overlap(monotonicMs, nodes)
          : this.#begin(monotonicMs, nodes);
    }
  }

  /** No attempt is open. */
  #begin(monotonicMs: number, nodes: Nodes<Node>): Step<Node> {
    if (!this.hasTimeAt(monotonicMs)) return FAIL;
    const hasCopy = this.mayBeDone && this.policy === POLICY.repeatableWrite;
    const dueMs = hasCopy ? nodes.repeatableAtMs() : this.#terms.startsAtMs;
    if (dueMs > monotonicMs && this.count === 0 && !this.hasTimeAt(dueMs))
      this.failed.add(unreachable("its timeout ends before it is safe to repeat it"));
    const purpose = this.count === 0 ? "first" : "retry";
    const node = dueMs > monotonicMs ? dueMs : nodes.choose(purpose, this, monotonicMs);
    if (node === undefined) return FAIL;
    if (typeof node === "number") return { type: "wait", untilMs: Math.min(node, this.deadlineMs) };
    return this.#send(node, monotonicMs);
  }

  /** An attempt is open. */
  #overlap(monotonicMs: number, nodes: Nodes<Node>): Step<Node> {
    const { overlaps } = this.policy;
    const isHeldUp = this.isHeldUp(nodes);
    if (overlaps === "never" || !this.hasTimeAt(monotonicMs)) return AWAIT_ANSWER;
    // Leaving a late node happens once for each fault, so it needs no credit.
    const purpose = this.#hasNewFailure ? "retry" : "failOver";
    const step = isHeldUp ? this.#beside(purpose, 0, monotonicMs, nodes) : AWAIT_ANSWER;
    if (step !== AWAIT_ANSWER || overlaps === "ifLate") return step;
    let slowAtMs = this.#hasNewFailure ? nodes.slowAtMs(this.#last!) : 0;
    for (const each of this.#open) slowAtMs = Math.max(slowAtMs, nodes.slowAtMs(each));
    return this.#beside("hedge", slowAtMs, monotonicMs, nodes);
  }

  /** Begins an attempt beside the open ones when it is wanted, safe, and not in the way of their bytes. */
  #beside(purpose: Purpose, wantedMs: number, monotonicMs: number, nodes: Nodes<Node>): Step<Node> {
    let dueMs = Math.max(wantedMs, this.#movesUntilMs(nodes));
    if (this.policy === POLICY.repeatableWrite) {
      dueMs = Math.max(dueMs, this.#open[0]!.sentMs + SECOND_WRITE_MS);
      if (dueMs <= monotonicMs) dueMs = nodes.repeatableAtMs();
    }
    const node = dueMs > monotonicMs ? dueMs : nodes.choose(purpose, this, monotonicMs);
    if (node === undefined) return AWAIT_ANSWER;
    if (typeof node !== "number") return this.#send(node, monotonicMs);
    return node < this.deadlineMs ? { type: "wait", untilMs: node } : AWAIT_ANSWER;
  }

  #confirm(monotonicMs: number, nodes: Nodes<Node>): Step<Node> {
    // The other copy may confirm the write as well.
    const untilMs = this.#movesUntilMs(nodes);
    if (untilMs > monotonicMs) return { type: "wait", untilMs };
    this.#state = this.failed.isRefused ? "draining" : "trying";
    return this.#send(this.#unconfirmed!.node, monotonicMs);
  }

  #movesUntilMs(nodes: Nodes<Node>): number {
    let untilMs = 0;
    for (const { node } of this.#open) untilMs = Math.max(untilMs, nodes.movesUntilMs(node));
    return untilMs;
  }

  #send(node: Node, sentMs: number): Step<Node> {
    const overlapped = this.#open.length;
    assert(overlapped === 0 || this.policy.overlaps !== "never", "two attempts overlap");
    const isRepeat = this.mayBeDone || this.#terms.before !== "nothing";
    const attempt = { number: this.count + 1, node, sentMs, overlapped, isRepeat };
    this.#open = overlapped === 0 ? [attempt] : [...this.#open, attempt];
    this.#last = attempt;
    this.#hasNewFailure = false;
    return { type: "send", attempt };
  }
}
