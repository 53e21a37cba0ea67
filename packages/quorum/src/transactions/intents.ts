import { sleep } from "@coterie/core";
import type { LinearizableKey } from "../linearizable/linearizable-replicas.ts";
import { isExpired, type LinearizableState } from "../linearizable/linearizable-state.ts";
import type { ReadOutcome } from "../linearizable/pending-request.ts";
import type { Attempt, ListedCommit } from "../linearizable/transaction-marks.ts";
import type { Failed } from "../outcomes.ts";
import type { TransactionPorts } from "./registers.ts";
import { type Fate, fateOf, finished } from "./steps.ts";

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
}

/** The time for work that no client waits for. */
export const CLEAN_UP_MS = 10_000;
/** The pause between two looks at an open transaction. It doubles each time. */
const PAUSE_MS = { first: 1, max: 50 };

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
  async read(key: LinearizableKey, deadlineMs: number): Promise<VisibleRead> {
    return this.lookThrough(key, await this.#ports.registers.read(key, deadlineMs), deadlineMs);
  }

  /** Turns a stored state into what clients see: the old value before the commit, and the new one after it. */
  async lookThrough(
    key: LinearizableKey,
    read: ReadOutcome,
    deadlineMs: number,
  ): Promise<VisibleRead> {
    if (read.type === "failed" || read.state?.intent === undefined) return read;
    const { state } = read;
    const { attempt, write } = read.state.intent;
    // A value cannot expire under an intent. Only then does a reader wait, as a writer does.
    const hasExpired = (each: LinearizableState) => isExpired(each, this.#ports.clock.nowMs());
    if (write === undefined && !hasExpired(state)) return read;
    const fate = await this.#fateOf(key, attempt, deadlineMs);
    if (fate.type === "failed") return fate;
    const visible = fate.type === "committed" ? finished(state, fate.version) : state;
    if (fate.type === "closed" || hasExpired(visible)) {
      return (await this.settle(key, attempt, { deadlineMs })) ?? this.read(key, deadlineMs);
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
      const version = await this.#awaitDecision(key, attempt, rival);
      if (typeof version === "object") return version;
      // The work follows at once, so that no other intent gets in between.
      if (version !== undefined) void this.finish(key, attempt.id, version, rival.deadlineMs);
    }
  }

  /** Waits until the attempt is decided, and takes its intent from the key. */
  async settle(key: LinearizableKey, attempt: Attempt, rival: Rival): Promise<Failed | undefined> {
    const version = await this.#awaitDecision(key, attempt, rival);
    if (typeof version !== "number") return version;
    return this.finish(key, attempt.id, version, rival.deadlineMs);
  }

  /** Replaces an intent by its value, or with version 0 removes it. */
  async finish(
    key: LinearizableKey,
    id: string,
    version: number,
    deadlineMs: number,
  ): Promise<Failed | undefined> {
    const step = { type: "finish", id, version } as const;
    const result = await this.#ports.registers.take(key, step, deadlineMs);
    return result.type === "failed" ? result : undefined;
  }

  /** The last two steps of a transaction that has committed. If one fails, `cleanUp` repeats them later. */
  async complete(
    first: LinearizableKey,
    { id, version, rows }: Pick<ListedCommit, "id" | "version" | "rows">,
  ): Promise<void> {
    const { clock, registers } = this.#ports;
    const deadlineMs = clock.monotonicMs() + CLEAN_UP_MS;
    const failures = await Promise.all(
      rows.map((row) => this.finish({ row, n: first.n }, id, version, deadlineMs)),
    );
    if (failures.every((failure) => failure === undefined))
      await registers.take(first, { type: "forget", id }, deadlineMs);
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
   * Returns the version of the commit, 0 if the attempt is closed, or undefined if its intent has gone. The rival waits
   * for an older transaction, but only briefly: its leader may be dead. A younger one is closed at once, so no two
   * transactions wait for each other (wound-wait, Rosenkrantz et al. 1978).
   */
  async #awaitDecision(
    key: LinearizableKey,
    attempt: Attempt,
    { deadlineMs, begunAtMs = Number.POSITIVE_INFINITY, id = attempt.id, isVain }: Rival,
  ): Promise<number | undefined | Failed> {
    const { clock, timers, registers } = this.#ports;
    const beganMs = clock.monotonicMs();
    const patienceMs = registers.patienceMs - Math.max(0, this.#ageMs(attempt.ticket.atUs));
    const isOlder =
      begunAtMs === attempt.begunAtMs ? id < attempt.id : begunAtMs < attempt.begunAtMs;
    const waitMs = isOlder ? 0 : patienceMs;
    const untilMs = beganMs + Math.min(waitMs, (deadlineMs - beganMs) / 2);
    for (let pauseMs = PAUSE_MS.first; ; pauseMs = Math.min(2 * pauseMs, PAUSE_MS.max)) {
      const fate = await this.#fateOf(key, attempt, deadlineMs);
      if (fate.type === "failed") return fate;
      if (fate.type !== "open") return fate.type === "committed" ? fate.version : 0;
      if (isVain?.()) return givenUp("another key of the transaction has failed");
      if (clock.monotonicMs() >= untilMs) return this.close(key, attempt, deadlineMs);
      await sleep(timers, pauseMs);
      // A leader that gives up before its commit only removes its intents.
      const read = await registers.read(key, deadlineMs);
      if (read.type === "failed") return read;
      if (read.state?.intent?.attempt.id !== attempt.id) return undefined;
    }
  }

  /** Makes the first key decide now. Returns the version of the commit, or 0. `key` is any key of the transaction. */
  async close(
    key: LinearizableKey,
    attempt: Attempt,
    deadlineMs: number,
  ): Promise<number | Failed> {
    const { firstRow } = attempt;
    if (firstRow === undefined) return 0;
    const step = { type: "close", intent: { attempt, write: undefined } } as const;
    const result = await this.#ports.registers.take({ row: firstRow, n: key.n }, step, deadlineMs);
    if (result.type === "failed") return ofFirstKey(result);
    if (result.type === "done") return result.version;
    this.counts.closed++;
    return 0;
  }

  async #fateOf(
    key: LinearizableKey,
    attempt: Attempt,
    deadlineMs: number,
  ): Promise<Fate | Failed> {
    const { firstRow } = attempt;
    if (firstRow === undefined) return { type: "open" };
    const read = await this.#ports.registers.read({ row: firstRow, n: key.n }, deadlineMs);
    if (read.type === "failed") return ofFirstKey(read);
    const fate = fateOf(read.state, attempt);
    if (fate.type !== "open" || read.receipt.epoch <= attempt.ticket.epoch) return fate;
    // Rule 8: the attempt may have committed, in a key that was dropped since.
    const version = await this.close(key, attempt, deadlineMs);
    if (typeof version !== "number") return version;
    return version === 0 ? { type: "closed" } : { type: "committed", version };
  }

  #ageMs(atUs: number): number {
    return this.#ports.clock.nowMs() - atUs / 1_000;
  }
}

/** A request that has ended before it has changed anything. */
export function givenUp(detail: string): Failed {
  return { type: "failed", reason: "deadline", required: 0, received: 0, detail };
}

function ofFirstKey(failed: Failed): Failed {
  const what = "the key is part of a transaction, which is decided in another key";
  return { ...failed, detail: `${what}, and that one cannot be used now: ${failed.detail}` };
}
