import { Backoff, bytesEqual, sleep } from "@coterie/core";
import type { LinearizableKey } from "../linearizable/linearizable-replicas.ts";
import { isExpired, type LinearizableState } from "../linearizable/linearizable-state.ts";
import type { ReadOutcome } from "../linearizable/pending-request.ts";
import type { Attempt, ListedCommit } from "../linearizable/transaction-marks.ts";
import type { Failed } from "../outcomes.ts";
import { paced } from "./paced.ts";
import type { TransactionPorts } from "./registers.ts";
import { type Decision, type Fate, fateOf, finished, type KeyStep } from "./steps.ts";

/** `isUnsettled`: a transaction that writes the key is open, and may commit without a word to the key's replicas. */
export type VisibleRead = ReadOutcome & { readonly isUnsettled?: true };

/** Who meets an intent. */
export interface Rival {
  readonly deadlineMs: number;
  /** When it began. It does not wait for a transaction that began later. Default: it waits for all. */
  readonly begunAtMs?: number;
  /** That of its own attempt. Of two that began in the same millisecond, the one with the lower id is the older. */
  readonly id?: string;
  /** Ends the wait, because its result is no longer needed. */
  readonly isVain?: () => boolean;
  /** A client waits for its read, so it has less patience than a writer. */
  readonly isHasty?: boolean;
}

/** The time for work that no client waits for. */
export const CLEAN_UP_MS = 10_000;
/** The pause between two looks at an open transaction. It doubles each time. */
const PAUSE_MS = { first: 1, max: 50 };
/** Most attempts end within this time. After it, a rival asks whether their leader is late. */
const LEADER_MS = 10;

export const CLOSED: Decision = { type: "closed" };

/**
 * Deals with the intents that readers and writers meet. Whoever meets one asks its first key, and can finish or close
 * the transaction without its leader. That is why a leader that dies blocks nobody.
 */
export class Intents {
  /** How many open attempts this node has closed, and how many keys it has cleaned up after absent leaders. */
  readonly counts = { closed: 0, cleanedUp: 0 };
  readonly #ports: TransactionPorts;

  constructor(ports: TransactionPorts) {
    this.#ports = ports;
  }

  /** Reads what clients see of a key. */
  async read(key: LinearizableKey, reader: Rival, hasWaited = false): Promise<VisibleRead> {
    const read = await this.#ports.registers.read(key, reader.deadlineMs);
    return this.lookThrough(key, read, reader, hasWaited);
  }

  /**
   * Turns a stored state into what clients see: the old value before the commit, and the new one after it. An attempt
   * that is checking may have taken effect already, so the reader waits for its decision. It waits only once: a later
   * intent was stored after the read began, and until then the old value held.
   */
  async lookThrough(
    key: LinearizableKey,
    read: ReadOutcome,
    reader: Rival,
    hasWaited = false,
  ): Promise<VisibleRead> {
    if (read.type === "failed" || read.state?.intent === undefined) return read;
    const { state } = read;
    const { attempt, write } = read.state.intent;
    const { deadlineMs } = reader;
    const isFirst = attempt.firstRow !== undefined && bytesEqual(attempt.firstRow, key.rowKey);
    // A value cannot expire under an intent. A reader then waits as a writer does.
    const hasExpired = (each: LinearizableState) => isExpired(each, this.#ports.clock.nowMs());
    if (write === undefined && !isFirst && !hasExpired(state)) return read;
    const fate = isFirst ? fateOf(state, attempt) : await this.#fateOf(key, attempt, deadlineMs);
    if (fate.type === "failed") return fate;
    if (fate.type === "open" && fate.isChecking && !hasWaited) {
      const decision = await this.#awaitDecision(key, attempt, reader);
      return decision?.type === "failed" ? decision : this.read(key, reader, true);
    }
    const visible = fate.type === "committed" ? finished(state, fate.version) : state;
    if (fate.type === "closed" || hasExpired(visible)) {
      const failed = await this.settle(key, attempt, { ...reader, isHasty: false });
      return failed ?? this.read(key, reader, hasWaited);
    }
    if (this.#ageMs(attempt.ticket.atUs) > this.#ports.registers.patienceMs)
      void this.settle(key, attempt, { deadlineMs });
    return fate.type === "open" ? { ...read, isUnsettled: true } : { ...read, state: visible };
  }

  /** Repeats a write or a step until no intent is in its way. `first` is the result of a try that was made already. */
  async pass<Result extends object>(
    key: LinearizableKey,
    rival: Rival,
    work: () => Promise<Result>,
    first?: Result,
  ): Promise<Result | Failed> {
    for (let result = first ?? (await work()); ; result = await work()) {
      if (!("blockedBy" in result) || result.blockedBy === undefined) return result;
      const attempt = result.blockedBy as Attempt;
      const decision = await this.#awaitDecision(key, attempt, rival);
      if (decision?.type === "failed") return decision;
      // The work follows at once, so that no other intent gets in between.
      if (decision !== undefined) void this.finish([key], attempt.id, decision, rival.deadlineMs);
    }
  }

  /** Waits until the attempt is decided, and takes its intent from the key. */
  async settle(key: LinearizableKey, attempt: Attempt, rival: Rival): Promise<Failed | undefined> {
    const decision = await this.#awaitDecision(key, attempt, rival);
    if (decision === undefined || decision.type === "failed") return decision;
    return this.finish([key], attempt.id, decision, rival.deadlineMs);
  }

  /** Replaces the intents of an attempt by their values, or removes them if it is closed. */
  async finish(
    keys: readonly LinearizableKey[],
    id: string,
    decision: Decision,
    deadlineMs: number,
  ): Promise<Failed | undefined> {
    const step: KeyStep =
      decision.type === "committed"
        ? { type: "finish", id, version: decision.version }
        : { type: "release", id };
    let failed: Failed | undefined;
    await paced(keys, async (key) => {
      const result = await this.#ports.registers.take(key, step, deadlineMs);
      if (result.type === "failed") failed = result;
      return "bytes" in result ? result.bytes : 0;
    });
    return failed;
  }

  /** The last two steps of a transaction that has committed. If one fails, `cleanUp` repeats them later. */
  async complete(
    first: LinearizableKey,
    { id, version, rows }: Pick<ListedCommit, "id" | "version" | "rows">,
  ): Promise<void> {
    const { clock, registers } = this.#ports;
    const deadlineMs = clock.monotonicMs() + CLEAN_UP_MS;
    const keys = rows.map((rowKey) => ({ rowKey, n: first.n }));
    const failed = await this.finish(keys, id, { type: "committed", version }, deadlineMs);
    if (failed === undefined) await registers.take(first, { type: "forget", id }, deadlineMs);
  }

  /** Finishes what leaders have left in a key. A young commit stays listed, so that its client can still ask for it. */
  async cleanUp(key: LinearizableKey): Promise<void> {
    const { clock, registers } = this.#ports;
    const deadlineMs = clock.monotonicMs() + CLEAN_UP_MS;
    const read = await registers.read(key, deadlineMs);
    if (read.type === "failed" || read.state === undefined) return;
    const { intent, commits = [] } = read.state;
    const isOld = ({ atUs }: { atUs: number }) => Math.abs(this.#ageMs(atUs)) > CLEAN_UP_MS;
    const left = commits.filter(isOld);
    const isLeft = intent !== undefined && isOld(intent.attempt.ticket);
    if (isLeft || left.length > 0) this.counts.cleanedUp++;
    if (isLeft) await this.settle(key, intent.attempt, { deadlineMs });
    for (const commit of left) await this.complete(key, commit);
  }

  /**
   * Undefined if the intent has gone without a decision. The rival waits for an older transaction, but only briefly,
   * and not for a late leader. A younger one is closed at once, so no two transactions wait for each other
   * (wound-wait, Rosenkrantz et al. 1978).
   */
  async #awaitDecision(
    key: LinearizableKey,
    attempt: Attempt,
    rival: Rival,
  ): Promise<Decision | Failed | undefined> {
    const { clock, timers, registers } = this.#ports;
    const { deadlineMs, isVain } = rival;
    const beganMs = clock.monotonicMs();
    const untilMs =
      beganMs + Math.min(this.#patienceMs(attempt, rival), (deadlineMs - beganMs) / 2);
    const backoff = new Backoff(PAUSE_MS);
    for (;;) {
      const fate = await this.#fateOf(key, attempt, deadlineMs);
      if (fate.type !== "open") return fate;
      if (isVain?.()) return givenUp("another key of the transaction has failed");
      if (clock.monotonicMs() >= untilMs) return this.close(key, attempt, deadlineMs);
      const isOverdue = clock.monotonicMs() - beganMs >= LEADER_MS + earlierMsOf(attempt);
      if (isOverdue && registers.isLeaderLate(attempt)) return this.close(key, attempt, deadlineMs);
      await sleep(timers, backoff.nextMs());
      // A leader that gives up before its commit only removes its intents.
      const read = await registers.read(key, deadlineMs);
      if (read.type === "failed") return read;
      if (read.state?.intent?.attempt.id !== attempt.id) return undefined;
    }
  }

  #patienceMs(
    attempt: Attempt,
    { begunAtMs = Number.POSITIVE_INFINITY, id = attempt.id, isHasty }: Rival,
  ): number {
    const { patienceMs, readPatienceMs } = this.#ports.registers;
    const isOlder =
      begunAtMs === attempt.begunAtMs ? id < attempt.id : begunAtMs < attempt.begunAtMs;
    if (isOlder) return 0;
    const leftMs = patienceMs - Math.max(0, this.#ageMs(attempt.ticket.atUs));
    return isHasty ? Math.min(leftMs, readPatienceMs + earlierMsOf(attempt)) : leftMs;
  }

  /** Makes the first key decide now. `key` is any key of the transaction. */
  async close(
    key: LinearizableKey,
    attempt: Attempt,
    deadlineMs: number,
  ): Promise<Decision | Failed> {
    const { firstRow } = attempt;
    if (firstRow === undefined) return CLOSED;
    const step = { type: "close", intent: { attempt, write: undefined } } as const;
    const result = await this.#ports.registers.take(
      { rowKey: firstRow, n: key.n },
      step,
      deadlineMs,
    );
    if (result.type === "failed") return ofFirstKey(result);
    if (result.type === "committed") return result;
    this.counts.closed++;
    return CLOSED;
  }

  async #fateOf(
    key: LinearizableKey,
    attempt: Attempt,
    deadlineMs: number,
  ): Promise<Fate | Failed> {
    const { firstRow } = attempt;
    if (firstRow === undefined) return { type: "open", isChecking: false };
    const read = await this.#ports.registers.read({ rowKey: firstRow, n: key.n }, deadlineMs);
    if (read.type === "failed") return ofFirstKey(read);
    const fate = fateOf(read.state, attempt);
    if (fate.type !== "open" || read.receipt.epoch <= attempt.ticket.epoch) return fate;
    // The attempt may have committed, in a key that was dropped since (rule "one epoch").
    return this.close(key, attempt, deadlineMs);
  }

  #ageMs(atUs: number): number {
    return this.#ports.clock.nowMs() - atUs / 1_000;
  }
}

/**
 * Each further attempt gets the time of the earlier ones, so that impatient rivals cannot starve a slow transaction.
 */
function earlierMsOf({ ticket, begunAtMs }: Attempt): number {
  return Math.max(0, ticket.atUs / 1_000 - begunAtMs);
}

/** A request that has ended before it has changed anything. */
export function givenUp(detail: string): Failed {
  return { type: "failed", reason: "deadline", required: 0, received: 0, detail };
}

function ofFirstKey(failed: Failed): Failed {
  const what = "the key is part of a transaction, which is decided in another key";
  return { ...failed, detail: `${what}, and that one cannot be used now: ${failed.detail}` };
}
