import type { NodeId } from "@coterie/core";
import type { LinearizableKey } from "../linearizable/linearizable-replicas.ts";
import type { ExpiryDoubt } from "../linearizable/linearizable-state.ts";
import type { ReadOutcome } from "../linearizable/pending-request.ts";
import type { Attempt } from "../linearizable/transaction-marks.ts";
import type { Failed } from "../outcomes.ts";
import type { Ports } from "../replicas.ts";
import type { KeyStep, StepResult } from "./steps.ts";

/**
 * All that transactions need of the store: each key is a linearizable register, wherever it lies. Deadlines are on the
 * monotonic clock. The promises resolve by then, and never reject.
 */
export interface Registers {
  /** The epoch of this node's ring. */
  readonly epoch: number;
  /** How long an attempt may keep others waiting. */
  readonly patienceMs: number;
  /** How long the first attempt of a transaction may keep a client's read waiting. */
  readonly readPatienceMs: number;
  /**
   * Default: true. With false, checked keys get intents from the first attempt on, and not only after an undecided one.
   * So a search through all orders reaches such attempts at once.
   */
  readonly sharesChecks?: boolean;
  /** The node that leads the transactions which begin here. */
  readonly self?: NodeId;
  /** Whether the leader of an attempt is late or down. Default: none is. */
  isLeaderLate(attempt: Attempt): boolean;
  /** The state as it is stored, with its intent. */
  read(key: LinearizableKey, deadlineMs: number): Promise<ReadOutcome>;
  /** A step that has `failed` may still be carried out. In a commit step, `isRepeat` is then set. */
  take(key: LinearizableKey, step: KeyStep, deadlineMs: number): Promise<StepResult | Failed>;
}

/** `clock.nowMs` is the time of the cluster. */
export interface TransactionPorts extends Pick<Ports, "clock" | "timers" | "random"> {
  readonly registers: Registers;
  readonly expiryDoubt?: ExpiryDoubt;
}
