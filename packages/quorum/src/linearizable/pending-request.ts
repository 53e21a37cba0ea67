import type { Failed, FailureReason } from "../outcomes.ts";
import type { Receipt } from "../receipt.ts";
import type { RequestTimers, TimedRequest } from "../request-timers.ts";
import type { KeyStep, StepResult } from "../transactions/steps.ts";
import type { IncrementRefusal } from "./increment.ts";
import {
  type ChangeEffect,
  type ExpiryDoubt,
  type LinearizableChange,
  type LinearizableState,
  mayHaveExpired,
} from "./linearizable-state.ts";
import type { MajorityRead } from "./majority-read.ts";
import type { Attempt } from "./transaction-marks.ts";

export type ChangeOutcome =
  | {
      readonly type: "ok";
      readonly version: number;
      /** The number that an increment has made. */
      readonly value?: number | undefined;
      readonly effect: "written" | "unchanged";
      readonly receipt: Receipt;
    }
  | Extract<ChangeEffect, { readonly type: "versionMismatch" | "fenced" }>
  | IncrementRefusal
  /** `blockedBy`: a transaction holds the key. The change can be repeated when that is over. */
  | (Failed & { readonly blockedBy?: Attempt })
  | InDoubt;

/** The change may have been carried out, or may still be. A retry with the same id is safe. */
interface InDoubt {
  readonly type: "inDoubt";
  /** The key has forgotten the change, so no retry will end the doubt. No attempt is carried out any more. */
  readonly cannotTell?: true;
  /** With `cannotTell`: this attempt has proposed nothing. */
  readonly didNothing?: true;
  readonly required: number;
  readonly received: number;
  readonly detail: string;
}

export type StepOutcome = StepResult | Failed | InDoubt;

export type ReadOutcome =
  | {
      readonly type: "ok";
      /** Undefined: the key was never written, or its delete was collected. */
      readonly state: LinearizableState | undefined;
      readonly receipt: Receipt;
    }
  | Failed;

/** How far the round of a request had come when its time was over. */
interface Progress {
  readonly required: number;
  readonly received: number;
  readonly detail: string;
}

const NOT_BEGUN: Progress = {
  required: 0,
  received: 0,
  detail: "no majority has answered in time",
};

const FORGOTTEN =
  "and the key no longer tells. None will be from now on: read the key to see whether it has the change. If not, write with the version of that read";

/** A request that waits for its answer. It is answered once, at its deadline at the latest. */
abstract class PendingRequest<Outcome> implements TimedRequest {
  readonly deadlineMs: number;
  // Kept by `RequestTimers`.
  dueMs = 0;
  mayHedge = false;
  index = 0;
  isAnswered = false;
  progress: Progress = NOT_BEGUN;
  /** Takes the request out of the queue in which it waits. */
  leaveQueue: (() => void) | undefined;
  readonly #timers: RequestTimers;
  readonly #resolve: (outcome: Outcome) => void;

  constructor(deadlineMs: number, timers: RequestTimers, resolve: (outcome: Outcome) => void) {
    this.deadlineMs = deadlineMs;
    this.#timers = timers;
    this.#resolve = resolve;
  }

  answer(outcome: Outcome): void {
    if (this.isAnswered) return;
    this.isAnswered = true;
    this.#timers.end(this);
    this.leaveQueue?.();
    this.#resolve(outcome);
  }

  onDeadline(): void {
    this.giveUp("deadline", `the deadline passed: ${this.progress.detail}`);
  }

  abstract giveUp(reason: FailureReason, detail: string): void;
}

export class PendingRead extends PendingRequest<ReadOutcome> {
  readonly kind = "read";
  /** The replicas have different states, so a round has to decide. */
  needsRound = false;
  /** Called instead of a round if the read needs one, and the node that leads the key's rounds is to be asked. */
  onUnsettled: (() => void) | undefined;
  /** Set while the read asks replicas without a round. */
  asking: MajorityRead | undefined;
  hedgeAfterMs = Number.POSITIVE_INFINITY;

  hedgeDelayMs(): number {
    return this.hedgeAfterMs;
  }

  hedge(): boolean {
    this.asking?.askOthers();
    return false;
  }

  goAround(): void {
    this.asking?.goAround();
  }

  giveUp(reason: FailureReason, detail: string): void {
    const { required, received } = this.progress;
    this.answer({ type: "failed", reason, required, received, detail });
  }
}

/** A request that changes the state. */
abstract class PendingWrite<Outcome> extends PendingRequest<Outcome | Failed | InDoubt> {
  /** Proposals with this change that may be chosen at any time: the versions of the states that they are based on. */
  readonly #proposedOn: number[] = [];

  /** A proposal with the change is sent now. It is based on a state of this version. */
  propose(version: number): void {
    this.#proposedOn.push(version);
  }

  /** No replica has accepted the proposal that is based on this version, and none will. */
  withdraw(version: number): void {
    this.#proposedOn.splice(this.#proposedOn.indexOf(version), 1);
  }

  /** The lowest version on which a proposal was based that may be chosen. Undefined if there is none. */
  get basedOn(): number | undefined {
    return this.#proposedOn.length === 0 ? undefined : Math.min(...this.#proposedOn);
  }

  giveUp(reason: FailureReason, detail: string): void {
    const { required, received } = this.progress;
    if (this.basedOn !== undefined)
      this.answer({ type: "inDoubt", required, received, detail: this.doubtOf(detail) });
    else this.answer({ type: "failed", reason, required, received, detail });
  }

  protected doubtOf(detail: string): string {
    return `the change may have been carried out, or may still be: ${detail}`;
  }
}

export class PendingChange extends PendingWrite<ChangeOutcome> {
  readonly kind = "change";
  readonly change: LinearizableChange;

  constructor(
    change: LinearizableChange,
    deadlineMs: number,
    timers: RequestTimers,
    resolve: (outcome: ChangeOutcome) => void,
  ) {
    super(deadlineMs, timers, resolve);
    this.change = change;
  }

  /** To be called when the state with this effect is chosen. */
  answerWith(effect: ChangeEffect, receipt: Receipt): void {
    switch (effect.type) {
      case "changed":
      case "unchanged": {
        const { type, version, value } = effect;
        this.answer({
          type: "ok",
          version,
          value,
          effect: type === "changed" ? "written" : type,
          receipt,
        });
        break;
      }
      case "unknown":
        this.answer({
          type: "inDoubt",
          required: receipt.required,
          received: 0,
          detail: `an earlier attempt may have been carried out, ${effect.cannotTell ? FORGOTTEN : "or may still be"}`,
          ...(effect.cannotTell && { cannotTell: true }),
          ...(effect.cannotTell && this.basedOn === undefined && { didNothing: true }),
        });
        break;
      case "blocked":
        this.answer({
          type: "failed",
          reason: "unreachable",
          required: receipt.required,
          received: 0,
          detail: "a transaction holds the key",
          blockedBy: effect.blockedBy,
        });
        break;
      default:
        this.answer(effect);
    }
  }
}

export class PendingStep extends PendingWrite<StepOutcome> {
  readonly kind = "step";
  readonly step: KeyStep;

  constructor(
    step: KeyStep,
    deadlineMs: number,
    timers: RequestTimers,
    resolve: (outcome: StepOutcome) => void,
  ) {
    super(deadlineMs, timers, resolve);
    this.step = step;
  }

  /** A step in doubt is none for the client: the transaction may still fail for certain. */
  protected override doubtOf(detail: string): string {
    return detail;
  }
}

export type Pending = PendingRead | PendingChange | PendingStep;

/** Whether the request depends on a value that may have expired. No value expires under an intent. */
export function isUndecidable(
  request: PendingChange | PendingStep,
  state: LinearizableState | undefined,
  doubt: ExpiryDoubt | undefined,
): boolean {
  if (state?.intent !== undefined || !mayHaveExpired(state, doubt)) return false;
  const asked = request.kind === "change" ? request.change : request.step;
  if ("increment" in asked && asked.increment !== undefined) return true;
  return "ifVersion" in asked && asked.ifVersion !== undefined;
}
