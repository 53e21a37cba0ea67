import { fraction, randomBytes, sleep, toHex } from "@coterie/core";
import type { LinearizableKey } from "../linearizable/linearizable-replicas.ts";
import {
  type Intent,
  type LinearizableChange,
  lastVersion,
  visibleVersion,
} from "../linearizable/linearizable-state.ts";
import type { ReadOutcome } from "../linearizable/pending-request.ts";
import { type Attempt, compareTickets, type Ticket } from "../linearizable/transaction-marks.ts";
import type { Failed } from "../outcomes.ts";
import { CLEAN_UP_MS, givenUp, Intents, type Rival } from "./intents.ts";
import type { TransactionPorts } from "./registers.ts";
import type { CommitStep, StepResult } from "./steps.ts";

/** One key of a transaction. Without `write`, it is only checked or read. */
export interface TransactionKey extends LinearizableKey {
  /** As in `LinearizableChange`. */
  readonly ifVersion: number | undefined;
  readonly write: Intent["write"];
}

/** Its keys differ, and are of one bucket. */
export interface Transaction
  extends Pick<LinearizableChange, "operationId" | "retry" | "sinceEpoch"> {
  readonly keys: readonly TransactionKey[];
}

/** A key that has another version than the transaction asks for. 0: it is absent. */
interface Mismatch {
  readonly key: TransactionKey;
  readonly version: number;
}

type Read = Extract<ReadOutcome, { type: "ok" }>;

/** Nothing was written. */
type Refusal =
  | { readonly type: "versionMismatch"; readonly mismatches: readonly Mismatch[] }
  | { readonly type: "fenced"; readonly key: TransactionKey; readonly fence: number }
  | { readonly type: "tooLarge"; readonly key: TransactionKey }
  | Failed;

export type CommitOutcome =
  | { readonly type: "committed"; readonly version: number }
  | { readonly type: "inDoubt"; readonly detail: string; readonly cannotTell?: true }
  | Refusal;

/** The longest pause before another attempt. It doubles each time. */
const PAUSE_MS = { first: 2, max: 64 };

/** In the year 2112. A ticket above it is still an exact number. */
const TIME_US_MAX = 2 ** 52;

const UNKNOWN: CommitOutcome = {
  type: "inDoubt",
  detail: "an earlier attempt may have committed, and its keys no longer tell: read them",
  cannotTell: true,
};

/**
 * Leads transactions over linearizable keys. This is two-phase commit whose decision is stored in a replicated key, the
 * *first key*, as in Percolator (Peng and Dabek 2010). Any node can lead, and the leader remembers nothing that others
 * need. An attempt takes four steps:
 *
 * 1. `intend`: each other key checks its condition, and stores an intent with its new value.
 * 2. `commit`: the first key checks its condition, takes its new value, and lists the attempt. The client is answered.
 * 3. `finish`: each intent is replaced by its value.
 * 4. `forget`: the attempt leaves the list.
 *
 * The transaction takes effect at step 2, while intents keep all its other keys as they were checked. So transactions
 * are strictly serializable. `steps.ts` has the rules.
 */
export class Transactions {
  readonly intents: Intents;
  readonly #ports: TransactionPorts;
  #lastUs = 0;

  constructor(ports: TransactionPorts) {
    this.#ports = ports;
    this.intents = new Intents(ports);
  }

  /** Writes all keys or none. At least one key has a `write`. */
  async commit(transaction: Transaction, deadlineMs: number): Promise<CommitOutcome> {
    const { clock, timers, random } = this.#ports;
    const first = firstKeyOf(transaction.keys);
    const begunAtMs = Math.floor(clock.nowMs());
    let closed: Ticket | undefined;
    for (let pauseMs = PAUSE_MS.first; ; pauseMs = Math.min(2 * pauseMs, PAUSE_MS.max)) {
      const attempt = this.#newAttempt(first, begunAtMs, closed);
      const outcome = await this.#attempt(transaction, first, attempt, deadlineMs);
      if (outcome.type !== "closed") {
        return transaction.retry ? this.#recall(transaction, first, outcome, deadlineMs) : outcome;
      }
      closed = outcome.ticket;
      // After several attempts, the cause may be a list that is full of the commits of dead leaders.
      if (pauseMs === PAUSE_MS.max / 2) void this.intents.cleanUp(first);
      await sleep(timers, pauseMs * fraction(random));
      if (clock.monotonicMs() >= deadlineMs)
        return givenUp("other transactions on these keys came first until the time was over");
    }
  }

  async #attempt(
    { keys, operationId, retry, sinceEpoch }: Transaction,
    first: TransactionKey,
    attempt: Attempt,
    deadlineMs: number,
  ): Promise<CommitOutcome | Extract<StepResult, { type: "closed" }>> {
    const others = keys.filter((key) => key !== first);
    const rival = { deadlineMs, begunAtMs: attempt.begunAtMs, id: attempt.id };
    const intended = await this.#intend(others, attempt, sinceEpoch, rival);
    const refusal = refusalAmong(others, intended);
    if (refusal !== undefined) {
      // No commit step was sent, so the first key need not know.
      this.#release(
        attempt,
        others.filter((_, i) => mayHaveIntent(intended[i]!)),
      );
      return refusal;
    }
    const step: CommitStep = {
      type: "commit",
      intent: { attempt, write: first.write },
      operationId,
      retry,
      sinceEpoch,
      ifVersion: first.ifVersion,
      others: others.filter(({ write }) => write !== undefined).map(({ row }) => row),
      version: Math.max(0, ...intended.map((each) => (each.type === "done" ? each.version : 0))),
      isRepeat: false,
    };
    const decided = await this.intents.pass(first, rival, () =>
      this.#ports.registers.take(first, step, deadlineMs),
    );
    if (decided.type === "failed" && step.isRepeat) {
      void this.#endDoubt(first, attempt, others);
      const detail = `the transaction may have committed, or may still: ${decided.detail}`;
      return { type: "inDoubt", detail };
    }
    this.#end(first, attempt, others, decided.type === "done" ? decided.version : 0);
    if (decided.type === "done" || decided.type === "repeated")
      return { type: "committed", version: decided.version };
    return decided.type === "closed" ? decided : (refusalAmong([first], [decided]) ?? UNKNOWN);
  }

  /** Step 1. When one key fails, the others wait for nobody any more. */
  #intend(
    keys: readonly TransactionKey[],
    attempt: Attempt,
    sinceEpoch: number,
    rival: Rival,
  ): Promise<(StepResult | Failed)[]> {
    let hasFailed = false;
    const impatient = { isVain: () => hasFailed, ...rival };
    return Promise.all(
      keys.map(async (key) => {
        const { ifVersion, write } = key;
        const step = { type: "intend", intent: { attempt, write }, ifVersion, sinceEpoch } as const;
        const result = await this.intents.pass(key, impatient, () =>
          this.#ports.registers.take(key, step, rival.deadlineMs),
        );
        hasFailed ||= result.type !== "done";
        return result;
      }),
    );
  }

  /** Steps 3 and 4, for which nobody waits. `version` is that of the commit, or 0. */
  #end(
    first: LinearizableKey,
    attempt: Attempt,
    others: readonly TransactionKey[],
    version: number,
  ): void {
    const written = others.filter(({ write }) => version > 0 && write !== undefined);
    this.#release(
      attempt,
      others.filter((key) => !written.includes(key)),
    );
    const rows = written.map(({ row }) => row);
    if (rows.length > 0) void this.intents.complete(first, { id: attempt.id, version, rows });
  }

  #release({ id }: Attempt, keys: readonly LinearizableKey[]): void {
    const deadlineMs = this.#ports.clock.monotonicMs() + CLEAN_UP_MS;
    for (const key of keys) void this.intents.finish(key, id, 0, deadlineMs);
  }

  /** The commit step may still arrive. So the intents stay until the first key has decided. */
  async #endDoubt(
    first: LinearizableKey,
    attempt: Attempt,
    others: readonly TransactionKey[],
  ): Promise<void> {
    const deadlineMs = this.#ports.clock.monotonicMs() + CLEAN_UP_MS;
    const version = await this.intents.close(first, attempt, deadlineMs);
    if (typeof version === "number") this.#end(first, attempt, others, version);
  }

  /**
   * A retry that fails may have met the writes of its own earlier call, so it asks the first key. The refusal stands
   * only if it also holds for every call that is still on its way: versions and fences only grow, but a key that is
   * present can become absent again.
   */
  async #recall(
    { operationId, sinceEpoch }: Transaction,
    first: TransactionKey,
    outcome: CommitOutcome,
    deadlineMs: number,
  ): Promise<CommitOutcome> {
    if (["committed", "inDoubt", "failed"].includes(outcome.type)) return outcome;
    const { ifVersion } = first;
    const step = { type: "recall", operationId, retry: true, sinceEpoch, ifVersion } as const;
    const recalled = await this.#ports.registers.take(first, step, deadlineMs);
    if (recalled.type === "repeated") return { type: "committed", version: recalled.version };
    if (recalled.type === "failed") return recalled;
    const lasts =
      outcome.type === "fenced" ||
      (outcome.type === "versionMismatch" && outcome.mismatches.some(({ key }) => key.ifVersion));
    return recalled.type === "done" && lasts ? outcome : UNKNOWN;
  }

  /**
   * Reads the keys as they all were at one moment, if their conditions held then. Versions only grow, so keys that two
   * passes find alike were so in between. If writers keep changing them, the keys are held for two more passes.
   */
  async snapshot(
    keys: readonly TransactionKey[],
    deadlineMs: number,
  ): Promise<{ readonly type: "read"; readonly reads: readonly Read[] } | Refusal> {
    const rival = { deadlineMs, begunAtMs: Math.floor(this.#ports.clock.nowMs()) };
    // A client that names all versions has made the first pass itself.
    const isOneEnough = keys.length === 1 || keys.every(({ ifVersion }) => ifVersion);
    const anyVersion = keys.map((key) => ({ ...key, ifVersion: undefined }));
    let hold: Attempt | undefined;
    let before: readonly number[] = [];
    try {
      for (let pass = 0; ; pass++) {
        if (pass > 0 && pass % 2 === 0) {
          hold ??= this.#newAttempt(undefined, rival.begunAtMs, undefined);
          await this.#intend(anyVersion, hold, 0, { ...rival, id: hold.id });
        }
        const all = await Promise.all(keys.map((key) => this.intents.read(key, deadlineMs)));
        const reads = all.filter((read) => read.type === "ok");
        if (reads.length < all.length) return all.find((read) => read.type === "failed")!;
        const versions = reads.map(({ state, receipt }) => lastVersion(state, receipt.epoch));
        const mismatches = keys
          .map((key, i) => ({ key, version: visibleVersion(reads[i]!.state) }))
          .filter(({ key: { ifVersion }, version }, i) =>
            ifVersion === undefined ? false : ifVersion !== version && ifVersion !== versions[i],
          );
        if (mismatches.length > 0) return { type: "versionMismatch", mismatches };
        if (isOneEnough || versions.every((version, i) => version === before[i]))
          return { type: "read", reads };
        before = versions;
      }
    } finally {
      if (hold !== undefined) this.#release(hold, keys);
    }
  }

  /** Its ticket is above `closed`. */
  #newAttempt(
    first: LinearizableKey | undefined,
    begunAtMs: number,
    closed: Ticket | undefined,
  ): Attempt {
    const { clock, random, registers } = this.#ports;
    const nowUs = Math.floor(Math.min(Math.max(0, clock.nowMs() * 1_000), TIME_US_MAX));
    // Tickets of the same moment rise, but a clock that was set back is followed.
    const isSameMoment = nowUs <= this.#lastUs && this.#lastUs < nowUs + 1_000;
    this.#lastUs = isSameMoment ? this.#lastUs + 1 : nowUs;
    const own = { epoch: registers.epoch, atUs: this.#lastUs };
    const isEnough = closed === undefined || compareTickets(own, closed) > 0;
    const ticket = isEnough ? own : { ...closed, atUs: Math.max(own.atUs, closed.atUs + 1) };
    return {
      id: toHex(randomBytes(random, 16)),
      firstRow: first?.row,
      ticket,
      begunAtMs: Math.max(0, begunAtMs),
    };
  }
}

/**
 * Every call of an operation must have the same first key, because that key remembers the operation. With an exact
 * version, it can also tell a retry that no earlier call has committed.
 */
function firstKeyOf(keys: readonly TransactionKey[]): TransactionKey {
  const written = keys.filter(({ write }) => write !== undefined);
  return written.find(({ ifVersion }) => ifVersion) ?? written[0]!;
}

/** What tells the client most, of the results for these keys. Undefined if there is no refusal among them. */
function refusalAmong(
  keys: readonly TransactionKey[],
  results: readonly (StepResult | Failed)[],
): Refusal | undefined {
  const mismatches: Mismatch[] = [];
  let failed: Failed | undefined;
  for (const [i, result] of results.entries()) {
    const key = keys[i]!;
    if (result.type === "fenced" || result.type === "tooLarge") return { ...result, key };
    if (result.type === "versionMismatch") mismatches.push({ key, version: result.version });
    // The others may only have stopped waiting.
    if (result.type === "failed" && (failed === undefined || failed.required === 0))
      failed = result;
  }
  return mismatches.length > 0 ? { type: "versionMismatch", mismatches } : failed;
}

function mayHaveIntent({ type }: StepResult | Failed): boolean {
  return type === "done" || type === "failed";
}
