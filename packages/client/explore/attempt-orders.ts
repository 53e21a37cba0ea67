// Tries every order of answers, losses, timers and aborts against the shipped `Attempts`. The nodes are a model.
import { assert } from "@coterie/core";
import { SECOND_WRITE_MS } from "@coterie/versions";
import { ClientReplySchema, create, Error_Code, ErrorSchema } from "@coterie/wire";
import {
  type Attempt,
  Attempts,
  type Nodes,
  POLICY,
  type Terms,
} from "../src/attempts/attempts.ts";
import { judge, judgeFailure, type Verdict } from "../src/links/verdict.ts";

export interface Search {
  readonly policy: keyof typeof POLICY;
  /** With `inDoubt`, an earlier call has left a copy on its way. */
  readonly before: Exclude<Terms["before"], "unknown">;
  /** After so many attempts, there are no more nodes to ask. */
  readonly attemptsMax: number;
}

export interface Found {
  readonly states: number;
  /** How the requests have ended. */
  readonly ends: ReadonlySet<string>;
  /** The broken promise, after the events that lead to it. */
  readonly violation?: readonly string[];
}

/** One message, and what its node has made of it. Every attempt goes to a node of its own. */
interface Copy {
  isRepeat: boolean;
  fate: "underWay" | "refused" | "applied";
  /** The answer that is on its way back, or `told` once the client has one. */
  answer: Answer | "none" | "told";
}

type Answer = keyof typeof ANSWERS | "done";
type Pick = <T>(options: readonly T[]) => T;

const DEADLINE_MS = 3 * SECOND_WRITE_MS;
/** A replica lets a younger copy replace its row. The date of the write is 0. */
const LATE_MS = 100;
const refusal = (code: Error_Code, more = {}) => create(ErrorSchema, { code, ...more });
const ANSWERS = {
  busy: refusal(Error_Code.OVERLOADED),
  invalid: refusal(Error_Code.INVALID),
  doubt: refusal(Error_Code.IN_DOUBT),
  mismatch: refusal(Error_Code.VERSION_MISMATCH),
  forgotten: refusal(Error_Code.IN_DOUBT, { cannotTell: true, didNothing: true }),
};
const DONE: Verdict = { type: "done", reply: create(ClientReplySchema) };

const newCopy = (): Copy => ({
  isRepeat: false,
  fate: "underWay",
  answer: "none",
});

/** One run. `pick` makes each of its choices. A broken promise is thrown, as the machine's own assertions are. */
class Run implements Nodes<Copy> {
  readonly events: string[] = [];
  end: "succeeded" | "failed" | "inDoubt" | undefined;
  readonly #search: Search;
  readonly #pick: Pick;
  readonly #attempts: Attempts<Copy>;
  readonly #copies: Copy[] = [];
  /** Whether a linearizable key has the version that the write names, and if not, remembers what came since. */
  #key: "same" | "changed" | "forgetful" = "same";
  #nowMs = 0;
  #wakeMs = Number.POSITIVE_INFINITY;
  #hasNewAnswer = false;
  /** What the machine hears of the open attempts' nodes. It is drawn anew for each of its steps. */
  #news: "prompt" | "late" | "moving" | undefined;
  #succeededBy: Copy | undefined;

  constructor(search: Search, pick: Pick) {
    const { policy, before } = search;
    this.#search = search;
    this.#pick = pick;
    const terms = { before, startsAtMs: 0, deadlineMs: DEADLINE_MS, reserveMs: 100 };
    this.#attempts = new Attempts({ policy: POLICY[policy], ...terms });
    if (before === "inDoubt") this.#copies.push({ ...newCopy(), answer: "told" });
  }

  /** Two runs with the same text have the same future. */
  get state(): string {
    const { state, open, failed, count } = this.#attempts;
    const waiting = open.map(({ node, sentMs }) => [node, sentMs]);
    const others = this.#copies.filter(({ answer }) => answer === "told");
    const left = others.map(({ fate, isRepeat }) => `${fate} ${isRepeat}`).sort();
    const facts = [state, count, failed.inDoubt, failed.isRefused, this.#hasNewAnswer, this.#key];
    return JSON.stringify([facts, waiting, left, this.#nowMs, this.#wakeMs]);
  }

  isLate(): boolean {
    return this.#drawNews() === "late";
  }

  movesUntilMs(): number {
    const isMoving = this.#nowMs < DEADLINE_MS && this.#drawNews() === "moving";
    return isMoving ? this.#nowMs + SECOND_WRITE_MS : 0;
  }

  #drawNews(): string {
    this.#news ??= this.#pick(["prompt", "late", "moving"] as const);
    return this.#news;
  }

  /** Sooner than any driver would say, so that the machine itself must hold a write back. */
  slowAtMs({ sentMs }: Attempt<Copy>): number {
    return sentMs;
  }

  repeatableAtMs(): number {
    return SECOND_WRITE_MS;
  }

  choose(): Copy | number | undefined {
    if (this.#attempts.count >= this.#search.attemptsMax) return undefined;
    return this.#pick([newCopy(), this.#nowMs + SECOND_WRITE_MS, undefined]);
  }

  /** Lets one thing happen, and then does what the driver does. */
  step(): void {
    if (this.events.length > 0) {
      const events = this.#possibleEvents();
      const hasWayOn = this.#attempts.open.length > 0 || this.#wakeMs <= DEADLINE_MS;
      assert(hasWayOn, "the call waits for nothing");
      const [name, happen] = this.#pick(events);
      this.events.push(name);
      if (happen() === "unseen") return;
    } else this.events.push("the call begins");
    if (this.#attempts.state === "over") this.#judgeEnd(this.#attempts.mayBeDone);
    else this.#advance();
  }

  /** An event is `unseen` if the client does not notice it. */
  #possibleEvents(): [string, () => unknown][] {
    const attempts = this.#attempts;
    const events: [string, () => unknown][] = [["the caller aborts", () => attempts.abort()]];
    const add = (name: string, happen: () => unknown): number => events.push([name, happen]);
    if (this.#wakeMs <= DEADLINE_MS) add("the timer fires", () => (this.#nowMs = this.#wakeMs));
    else if (this.#nowMs < DEADLINE_MS) add("time passes", () => (this.#nowMs += SECOND_WRITE_MS));
    add("there is news of the nodes", () => {});
    if (attempts.state === "trying") add("the driver gives up", () => attempts.giveUp());
    if (this.#search.policy === "exactWrite" && this.#key !== "forgetful") {
      const next = this.#key === "same" ? "changed" : "forgetful";
      add(`others write: the key is ${next}`, () => {
        this.#key = next;
        return "unseen";
      });
    }
    for (const [i, copy] of this.#copies.entries()) {
      const attempt = attempts.open.find(({ node }) => node === copy);
      if (copy.fate === "underWay") add(`node ${i} works`, () => this.#work(copy));
      if (attempt === undefined) continue;
      const tell = (name: string, verdict: Verdict, fate = copy.fate): number =>
        add(`${i} ends as ${name}`, () => {
          copy.fate = fate;
          this.#tell(attempt, verdict);
        });
      const { writes } = attempts.policy;
      const { answer } = copy;
      if (answer !== "none" && answer !== "told")
        tell(answer, answer === "done" ? DONE : judgeFailure(ANSWERS[answer], writes));
      tell("lost", judge({ type: "lost", reason: "" }, writes, true));
      tell("doubt", judgeFailure(ANSWERS.doubt, writes));
      if (answer !== "none") continue;
      tell("notSent", judge({ type: "notSent", reason: "" }, writes, false), "refused");
      tell("busy", judgeFailure(ANSWERS.busy, writes), "refused");
      tell("invalid", judgeFailure(ANSWERS.invalid, writes), "refused");
    }
    return events;
  }

  /** A node carries out its copy, also long after the client has heard that it is lost or in doubt. */
  #work(copy: Copy): "unseen" {
    const { policy } = this.#search;
    let answer: Answer = "done";
    const isApplied = this.#copies.some(({ fate }) => fate === "applied");
    if (policy === "exactWrite" && this.#key !== "same") {
      if (this.#key === "forgetful") answer = copy.isRepeat ? "forgotten" : "mismatch";
      else if (!isApplied) answer = "mismatch";
    }
    // A node looks for an earlier attempt of these writes only if the message says that there may be one.
    const mustSay = policy === "sameProcess" || policy === "serialWrite";
    const hasFirst = this.#copies.some((each) => each.fate === "applied" && !each.isRepeat);
    assert(!(mustSay && hasFirst && !copy.isRepeat), "the write is carried out twice");
    if (policy === "exactWrite" && this.#key === "same") this.#key = "changed";
    copy.fate = answer === "done" ? "applied" : "refused";
    if (copy.answer === "none") copy.answer = answer;
    this.events.push(`  and says ${answer}`);
    return "unseen";
  }

  #tell(attempt: Attempt<Copy>, verdict: Verdict): void {
    attempt.node.answer = "told";
    this.#hasNewAnswer = true;
    if (verdict.type === "done") this.#succeededBy = attempt.node;
    const counted = this.#attempts.answer(attempt, verdict);
    if (counted.type === "again" && counted.refusal?.cannotTell) this.#attempts.giveUp();
  }

  #advance(): void {
    const attempts = this.#attempts;
    for (;;) {
      const isBeside = attempts.open.length > 0;
      this.#news = undefined;
      const step = attempts.next(this.#nowMs, this);
      if (step.type === "wait") this.#wakeMs = step.untilMs;
      else if (step.type === "fail") this.#judgeEnd(attempts.failed.inDoubt);
      else if (step.type === "succeed") this.#judgeSuccess();
      if (step.type !== "send") return;
      const { node, isRepeat, number } = step.attempt;
      this.events.push(`  attempt ${number} is sent at ${this.#nowMs} ms`);
      assert(number <= this.#search.attemptsMax + 1, "the attempts have no end");
      const isMoving = isBeside && this.movesUntilMs() > 0;
      assert(!isMoving, "an attempt is sent while the bytes of another one move");
      // A confirmation goes to a node that has had a copy.
      this.#copies.push(this.#copies.includes(node) ? { ...node } : node);
      Object.assign(node, { ...newCopy(), isRepeat });
      this.#hasNewAnswer = false;
    }
  }

  /** The copies that have taken effect, or still can. */
  get #effective(): Copy[] {
    const isBarred = this.#search.policy === "exactWrite" && this.#key !== "same";
    return this.#copies.filter(
      ({ fate }) => fate === "applied" || (fate === "underWay" && !isBarred),
    );
  }

  #judgeEnd(inDoubt: boolean): void {
    this.end = inDoubt ? "inDoubt" : "failed";
    const { writes } = this.#attempts.policy;
    assert(inDoubt || !writes || this.#effective.length === 0, "a failed write takes effect");
    assert(writes || !inDoubt, "a read is in doubt");
  }

  #judgeSuccess(): void {
    this.end = "succeeded";
    const by = this.#succeededBy!;
    assert(by.fate === "applied", "a call succeeds that no node has carried out");
    const others = this.#effective.filter((copy) => copy !== by);
    if (this.#search.policy !== "repeatableWrite" || others.length === 0) return;
    assert(by.isRepeat, "a second copy can come back, because the version is not marked");
    assert(this.#nowMs >= LATE_MS, "a copy that is still young can replace a later write");
  }
}

/** Searches depth first. Each run repeats the choices of the one before, and makes the last open one differently. */
export function exploreAttempts(search: Search): Found {
  const seen = new Set<string>();
  const ends = new Set<string>();
  const path: { index: number; readonly count: number }[] = [];
  do {
    let depth = 0;
    const repeated = path.length;
    const run = new Run(search, (options) => {
      path[depth] ??= { index: 0, count: options.length };
      return options[path[depth++]!.index]!;
    });
    try {
      for (run.step(); run.end === undefined; run.step()) {
        if (depth < repeated) continue;
        const before = seen.size;
        if (seen.add(run.state).size === before) break;
      }
    } catch (error) {
      return { states: seen.size, ends, violation: [...run.events, (error as Error).message] };
    }
    if (run.end !== undefined) ends.add(run.end);
    while (path.length > 0 && ++path.at(-1)!.index === path.at(-1)!.count) path.pop();
  } while (path.length > 0);
  return { states: seen.size, ends };
}
