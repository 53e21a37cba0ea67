import { withoutNothingDone } from "@coterie/wire";
import { advisedError, CoterieError, stacklessError } from "../coterie-error.ts";
import type { Unfinished, Verdict } from "../links/verdict.ts";

const NO_ATTEMPT = unreachable(
  "the call's time ran out before it was sent, behind earlier calls of its key or in a busy process: make fewer calls at once, or raise timeoutMs",
);

const MAY_COME = "A read may still come before the write";

/** Facts about the request, for its error. */
interface Asked {
  /** Undefined if the request ended before its time limit. */
  readonly timeoutMs?: number | undefined;
  /** The operation id of a write, in hexadecimal digits. */
  readonly operationId?: string | undefined;
  /** Whether it is an increment, which no caller can repeat. */
  readonly once?: boolean | undefined;
}

/**
 * The attempts of one request, of which none has certainly succeeded, and the error that follows from them. All clients
 * follow this rule: a request has failed only if none of its attempts can have been carried out. A refusal counts only
 * for its own attempt.
 */
export class FailedAttempts {
  #last: Unfinished | undefined;
  /** Why a node that was reached has refused. This says more than why another node could not be reached. */
  #reason: Unfinished | undefined;
  /** The last attempt that may have been carried out. */
  #doubt: Unfinished | undefined;
  #refusal: Extract<Verdict, { type: "final" }> | undefined;
  #inDoubt: boolean;

  /** `inDoubt`: an earlier call of the same operation may have been carried out. */
  constructor(inDoubt = false) {
    this.#inDoubt = inDoubt;
  }

  add(verdict: Unfinished): void {
    this.#last = verdict;
    if (verdict.type === "final") {
      if (verdict.endsDoubt) this.#inDoubt = false;
      if (verdict.endsDoubt || this.#refusal === undefined) this.#refusal = verdict;
      return;
    }
    this.#inDoubt ||= verdict.doubt;
    if (verdict.doubt) this.#doubt = moreTelling(this.#doubt, verdict);
    else if (verdict.code === "UNAVAILABLE" && verdict.refusal !== undefined) {
      this.#reason = moreTelling(this.#reason, verdict);
    }
  }

  /** Whether a node has refused the request for a reason that holds at every node. */
  get isRefused(): boolean {
    return this.#refusal !== undefined;
  }

  /** Whether an attempt may have been carried out. */
  get inDoubt(): boolean {
    return this.#inDoubt;
  }

  #mostTelling(): Unfinished {
    const last = this.#last ?? NO_ATTEMPT;
    if (this.#inDoubt) return this.#doubt ?? last;
    return last.code === "UNAVAILABLE" ? (this.#reason ?? last) : last;
  }

  /** The error of the request. To be called when all attempts have ended. */
  error({ operationId, timeoutMs, once }: Asked): CoterieError {
    const last = this.#refusal ?? this.#mostTelling();
    const { refusal, detail } = last;
    const isAgain = last.type === "again";
    const facts = {
      refusal,
      operationId,
      ...(isAgain && { required: last.required, received: last.received }),
      ...(last.type === "final" && { version: last.version }),
      ...(last.code === "OVERLOADED" && { retryAfterMs: last.waitMs }),
    };
    if (this.#inDoubt && once) {
      return new CoterieError(
        "IN_DOUBT",
        `the increment may or may not have counted (${detail}): read the key before you repeat the call. ${MAY_COME}`,
        { ...facts, retryable: false },
      );
    }
    if (this.#inDoubt && refusal?.cannotTell)
      return new CoterieError("IN_DOUBT", detail, { ...facts, retryable: false });
    if (this.#inDoubt) {
      const how = operationId === undefined ? "" : ` with operationId "${operationId}"`;
      const reason = `the write may or may not have been done (${detail})`;
      return advisedError(
        "IN_DOUBT",
        reason,
        `call again${how}, which is safe. ${MAY_COME}`,
        facts,
      );
    }
    if (!isAgain) return new CoterieError(last.code, detail, facts);
    const reason = withoutNothingDone(detail);
    const hasWaited = timeoutMs !== undefined && last !== NO_ATTEMPT;
    const message = `${reason} (${hasWaited ? `gave up after ${timeoutMs} ms at most; ` : ""}nothing was done)`;
    return last.code === "OVERLOADED"
      ? stacklessError(last.code, message, facts)
      : new CoterieError(last.code, message, facts);
  }
}

/** The result of an attempt for which there was no node. */
export function unreachable(detail: string): Unfinished {
  return { type: "again", code: "UNAVAILABLE", detail, doubt: false, waitMs: 0, avoidMs: 0 };
}

/** Returns the later attempt, unless only the earlier one has numbers of copies, or rules out an answer. */
function moreTelling(earlier: Unfinished | undefined, later: Unfinished): Unfinished {
  if (later.refusal?.cannotTell) return later;
  if (earlier?.refusal?.cannotTell) return earlier;
  return earlier === undefined || countOf(later) > 0 || countOf(earlier) === 0 ? later : earlier;
}

function countOf(verdict: Unfinished): number {
  return verdict.type === "again" ? (verdict.required ?? 0) : 0;
}
