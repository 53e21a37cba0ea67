import { fraction, sleep } from "@coterie/core";
import type { LinearizableKey } from "../linearizable/linearizable-replicas.ts";
import {
  EXPIRY_UNSURE,
  type Intent,
  isFirstOfEpoch,
  type LinearizableChange,
  type LinearizableState,
  lastVersion,
  mayHaveExpired,
  visibleVersion,
} from "../linearizable/linearizable-state.ts";
import { type Attempt, compareTickets, type Ticket } from "../linearizable/transaction-marks.ts";
import type { Failed } from "../outcomes.ts";
import { newAttemptId } from "./attempt-id.ts";
import { CLEAN_UP_MS, CLOSED, givenUp, Intents, type Rival } from "./intents.ts";
import { paced } from "./paced.ts";
import type { TransactionPorts } from "./registers.ts";
import { bytesOf, type CommitStep, type Decision, type Reason, type StepResult } from "./steps.ts";

/** One key of a transaction. Without `write`, it is only checked or read. */
export interface TransactionKey extends LinearizableKey {
  /** As in `LinearizableChange`. */
  readonly ifVersion: number | undefined;
  readonly write: Intent["write"];
  /** A snapshot returns its state, and not only its version. */
  readonly isReturned?: boolean;
}

/** Its keys differ, and are of one bucket. */
export interface Transaction
  extends Pick<
    LinearizableChange,
    "operationId" | "retry" | "sinceEpoch" | "knownVersion" | "voidBelow"
  > {
  readonly keys: readonly TransactionKey[];
}

/** A key that has another version than the transaction asks for. 0: it is absent. */
interface Mismatch {
  readonly key: TransactionKey;
  readonly version: number;
  /** The transaction names no exact version of the key, and is void there. */
  readonly voidBelow?: number | undefined;
}

interface Mismatches {
  readonly type: "versionMismatch";
  readonly mismatches: readonly Mismatch[];
}

/** One read of each key, in their order. */
interface Pass {
  readonly type: "read";
  /** Only of the keys with `isReturned`. */
  readonly states: readonly (LinearizableState | undefined)[];
  /** The `lastVersion` of each. */
  readonly versions: readonly number[];
}

/** Reads cannot tell whether the conditions of the checked keys hold. Intents can. */
const UNDECIDED = { type: "undecided" } as const;

/** The values that a snapshot would return have more bytes than it may. */
const TOO_MANY_BYTES = { type: "tooManyBytes" } as const;

/** Nothing was written. */
type Refusal =
  | Mismatches
  | { readonly type: "fenced"; readonly key: TransactionKey; readonly fence: number }
  | { readonly type: "tooLarge"; readonly key: TransactionKey }
  | Failed;

export type CommitOutcome =
  | { readonly type: "committed"; readonly version: number }
  /** `cannotTell`: no call of the operation commits any more. `didNothing`: only other calls are in doubt. */
  | {
      readonly type: "inDoubt";
      readonly detail: string;
      readonly cannotTell?: true;
      readonly didNothing?: true;
    }
  | Refusal;

/** The longest pause before another attempt. It doubles each time. */
const PAUSE_MS = { first: 2, max: 64 };

/** In the year 2112. A ticket above it is still an exact number. */
const TIME_US_MAX = 2 ** 52;

const FORGOTTEN = {
  type: "inDoubt",
  detail:
    "an earlier attempt may have committed, and its keys no longer tell. None will from now on: read them",
  cannotTell: true,
} as const;
const OTHERS_OPEN = {
  type: "inDoubt",
  detail: "an earlier attempt may have committed, or may still",
  didNothing: true,
} as const;

/**
 * Leads transactions over linearizable keys. This is two-phase commit whose decision is stored in a replicated key, the
 * *first key*, as in Percolator (Peng and Dabek 2010). Any node can lead, and the leader remembers nothing that others
 * need. An attempt takes these steps:
 *
 * 1. `intend`: each other written key checks its condition, and stores an intent with its new value. If the transaction
 *    also has keys that it only checks, the first key stores an intent too.
 * 2. The leader reads those checked keys, as in Silo (Tu et al. 2013). They store nothing, so transactions share them.
 * 3. `commit`: the first key checks its condition, takes its new value, and lists the attempt. The client is answered.
 * 4. `finish`: each intent is replaced by its value.
 * 5. `forget`: the attempt leaves the list.
 *
 * A transaction that commits takes effect at step 2, or at step 3 if it has no checked keys. All its conditions hold at
 * that moment, and nobody reads or writes its written keys between the two steps. So transactions are strictly
 * serializable. `steps.ts` has the rules.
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
    const checked = transaction.keys.filter(({ write }) => write === undefined);
    let shared = this.#ports.registers.sharesChecks === false ? [] : checked;
    for (let pauseMs = PAUSE_MS.first; ; pauseMs = Math.min(2 * pauseMs, PAUSE_MS.max)) {
      const attempt = this.#newAttempt(first, begunAtMs, closed);
      const outcome = await this.#attempt(transaction, first, shared, attempt, deadlineMs);
      if (outcome.type === "undecided") {
        shared = [];
        continue;
      }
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

  /** `shared` are the checked keys that get no intent. */
  async #attempt(
    transaction: Transaction,
    first: TransactionKey,
    shared: readonly TransactionKey[],
    attempt: Attempt,
    deadlineMs: number,
  ): Promise<CommitOutcome | Extract<StepResult, { type: "closed" }> | typeof UNDECIDED> {
    const { keys, operationId, retry, sinceEpoch, knownVersion, voidBelow } = transaction;
    const beganMs = this.#ports.clock.monotonicMs();
    const others = keys.filter((key) => key !== first && !shared.includes(key));
    const held = shared.length === 0 ? others : [first, ...others];
    const rival = { deadlineMs, begunAtMs: attempt.begunAtMs, id: attempt.id };
    const intended = await this.#intend(held, attempt, transaction, rival);
    const refusal =
      refusalAmong(held, intended) ??
      (shared.length === 0 ? undefined : await this.#check(shared, rival)) ??
      this.#refusalIfLate(beganMs, deadlineMs);
    if (refusal !== undefined) {
      // No commit step was sent, so the first key need not know.
      this.#release(
        attempt,
        held.filter((_, i) => mayHaveIntent(intended[i])),
      );
      return refusal;
    }
    const step: CommitStep = {
      type: "commit",
      intent: { attempt, write: first.write },
      operationId,
      retry,
      sinceEpoch,
      knownVersion,
      voidBelow,
      ifVersion: first.ifVersion,
      others: others.filter(({ write }) => write !== undefined).map(({ rowKey }) => rowKey),
      version: Math.max(0, ...intended.flatMap((each) => ("version" in each ? each.version : []))),
      isRepeat: false,
    };
    const decided = await this.intents.pass(first, rival, () =>
      this.#ports.registers.take(first, step, deadlineMs),
    );
    if (decided.type === "failed" && step.isRepeat) {
      void this.#endDoubt(first, attempt, held);
      const detail = `the transaction may have committed, or may still: ${decided.detail}`;
      return { type: "inDoubt", detail };
    }
    this.#end(first, attempt, held, decided.type === "committed" ? decided : CLOSED);
    if (decided.type === "committed" || decided.type === "repeated")
      return { type: "committed", version: decided.version };
    if (decided.type === "refused") return refusalFor(decided.refusal, keys);
    // A retry without a version never commits, however often its step was sent.
    if (decided.type === "unknown" && (decided.didNothing || (retry && !first.ifVersion)))
      return othersUnknown(transaction, first);
    return decided.type === "closed" ? decided : (refusalAmong([first], [decided]) ?? FORGOTTEN);
  }

  /** Step 1. When one key fails, the others wait for nobody any more. Keys that were not begun then get no result. */
  async #intend(
    keys: readonly TransactionKey[],
    attempt: Attempt,
    {
      sinceEpoch,
      knownVersion,
      voidBelow,
    }: Pick<Transaction, "sinceEpoch" | "knownVersion" | "voidBelow">,
    rival: Rival,
  ): Promise<(StepResult | Failed)[]> {
    const results: (StepResult | Failed)[] = [];
    let hasFailed = false;
    const impatient = { isVain: () => hasFailed, ...rival };
    await paced(keys, async (key, i) => {
      if (hasFailed) return 0;
      const { ifVersion } = key;
      const write = key.rowKey === attempt.firstRow ? undefined : key.write;
      const order = key.write && { knownVersion, voidBelow };
      const step = {
        type: "intend",
        intent: { attempt, write },
        ifVersion,
        sinceEpoch,
        ...order,
      } as const;
      const result = await this.intents.pass(key, impatient, () =>
        this.#ports.registers.take(key, step, rival.deadlineMs),
      );
      results[i] = result;
      hasFailed ||= result.type !== "intended";
      return result.type === "intended" ? result.bytes : 0;
    });
    return results;
  }

  /** Step 2. Undefined if the conditions of all keys held at one moment of it. */
  async #check(
    keys: readonly TransactionKey[],
    rival: Rival,
  ): Promise<Refusal | typeof UNDECIDED | undefined> {
    const pass = await this.#readAll(keys, rival);
    if (pass.type === "versionMismatch") {
      const mismatches = pass.mismatches.filter((each) => !mayBeAbsentStill(each));
      return mismatches.length === 0 ? UNDECIDED : { ...pass, mismatches };
    }
    if (pass.type !== "read") return pass.type === "failed" ? pass : UNDECIDED;
    if (isOnePassEnough(keys)) return undefined;
    const again = await this.#readAll(keys, rival);
    return again.type === "read" && areAlike(pass, again) ? undefined : UNDECIDED;
  }

  /** A commit step that gets no answer in time leaves a doubt. The steps before it show how long it may take. */
  #refusalIfLate(beganMs: number, deadlineMs: number): Failed | undefined {
    const { clock, registers } = this.#ports;
    const monotonicMs = clock.monotonicMs();
    // Beyond half of the patience, those steps have probably waited for other transactions.
    const neededMs = Math.min(monotonicMs - beganMs, registers.patienceMs / 2);
    if (deadlineMs - monotonicMs >= neededMs) return undefined;
    return givenUp("too little time was left for the commit of the transaction");
  }

  /** Steps 4 and 5, for which nobody waits. */
  #end(
    first: TransactionKey,
    attempt: Attempt,
    held: readonly TransactionKey[],
    decision: Decision,
  ): void {
    if (decision.type === "closed") {
      this.#release(attempt, held);
      return;
    }
    this.#release(
      attempt,
      held.filter(({ write }) => write === undefined),
    );
    const rows = held.filter((key) => key !== first && key.write).map(({ rowKey }) => rowKey);
    const { version } = decision;
    if (rows.length > 0) void this.intents.complete(first, { id: attempt.id, version, rows });
  }

  #release({ id }: Attempt, keys: readonly LinearizableKey[]): void {
    const deadlineMs = this.#ports.clock.monotonicMs() + CLEAN_UP_MS;
    if (keys.length > 0) void this.intents.finish(keys, id, CLOSED, deadlineMs);
  }

  /** The commit step may still arrive. So the intents stay until the first key has decided. */
  async #endDoubt(
    first: TransactionKey,
    attempt: Attempt,
    held: readonly TransactionKey[],
  ): Promise<void> {
    const deadlineMs = this.#ports.clock.monotonicMs() + CLEAN_UP_MS;
    const decision = await this.intents.close(first, attempt, deadlineMs);
    if (decision.type !== "failed") this.#end(first, attempt, held, decision);
  }

  /**
   * A retry that fails may have met the writes of its own earlier call, so it asks the first key. The refusal stands
   * only if it also holds for every call that is still on its way: versions and fences only grow, but a key that is
   * present can become absent again. So the first key notes such a refusal, and then refuses all calls.
   */
  async #recall(
    transaction: Transaction,
    first: TransactionKey,
    outcome: CommitOutcome,
    deadlineMs: number,
  ): Promise<CommitOutcome> {
    const { keys, operationId, sinceEpoch, knownVersion } = transaction;
    if (["committed", "inDoubt", "failed"].includes(outcome.type)) return outcome;
    if (keys.some(({ write }) => write === undefined)) {
      // An earlier call may have read a checked key before it changed. A read waits until that call is decided.
      const read = await this.intents.read(first, { deadlineMs });
      if (read.type === "failed") return read;
    }
    const { registers } = this.#ports;
    const { ifVersion } = first;
    const passing = passingReasonOf(outcome, keys);
    const step = {
      type: "recall",
      operationId,
      retry: true,
      sinceEpoch,
      ifVersion,
      knownVersion,
      refusal: passing,
    } as const;
    const recalled = await this.intents.pass(first, { deadlineMs }, () =>
      registers.take(first, step, deadlineMs),
    );
    if (recalled.type === "repeated") return { type: "committed", version: recalled.version };
    if (recalled.type === "failed") return recalled;
    if (recalled.type === "refused") return outcome;
    if (recalled.type !== "done") return othersUnknown(transaction, first);
    return passing === undefined ? outcome : OTHERS_OPEN;
  }

  /**
   * Reads the keys as they all were at one moment, if their conditions held then. Versions only grow, so keys that two
   * passes find alike were so in between. If writers keep changing them, the keys are held for two more passes.
   */
  async snapshot(
    keys: readonly TransactionKey[],
    deadlineMs: number,
    bytesMax: number,
  ): Promise<Pass | Refusal | typeof TOO_MANY_BYTES> {
    const rival = { deadlineMs, begunAtMs: Math.floor(this.#ports.clock.nowMs()) };
    const anyVersion = keys.map((key) => ({ ...key, ifVersion: undefined }));
    let hold: Attempt | undefined;
    let before: Pick<Pass, "versions"> = { versions: [] };
    try {
      for (let passes = 0; ; passes++) {
        if (passes > 0 && passes % 2 === 0) {
          hold ??= this.#newAttempt(undefined, rival.begunAtMs, undefined);
          await this.#intend(anyVersion, hold, { sinceEpoch: 0 }, { ...rival, id: hold.id });
        }
        const pass = await this.#readAll(keys, { deadlineMs, isHasty: true }, bytesMax);
        if (pass.type !== "read" || isOnePassEnough(keys) || areAlike(pass, before)) return pass;
        before = { versions: pass.versions };
      }
    } finally {
      if (hold !== undefined) this.#release(hold, keys);
    }
  }

  /** Reads each key once, and compares its version with its condition. */
  async #readAll(
    keys: readonly TransactionKey[],
    reader: Rival,
    bytesMax = 0,
  ): Promise<Pass | Mismatches | Failed | typeof TOO_MANY_BYTES> {
    const states: (LinearizableState | undefined)[] = [];
    const versions: number[] = [];
    const mismatches: Mismatch[] = [];
    let failed: Failed | undefined;
    let bytes = 0;
    await paced(keys, async (key, i) => {
      if (failed !== undefined || bytes > bytesMax) return 0;
      const read = await this.intents.read(key, reader);
      if (read.type === "failed") {
        failed ??= read;
        return 0;
      }
      const { state, receipt } = read;
      if (mayHaveExpired(state, this.#ports.expiryDoubt))
        failed ??= {
          type: "failed",
          reason: "unreachable",
          required: 0,
          received: 0,
          detail: EXPIRY_UNSURE,
        };
      const version = visibleVersion(state);
      versions[i] = lastVersion(state, receipt.epoch);
      if (![undefined, version, versions[i]].includes(key.ifVersion))
        mismatches.push({ key, version });
      if (key.isReturned) states[i] = state;
      bytes += bytesOf(states[i]);
      return bytesOf(state);
    });
    if (failed !== undefined) return failed;
    mismatches.sort((a, b) => keys.indexOf(a.key) - keys.indexOf(b.key));
    if (mismatches.length > 0) return { type: "versionMismatch", mismatches };
    return bytes > bytesMax ? TOO_MANY_BYTES : { type: "read", states, versions };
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
      id: newAttemptId(random, registers.self ?? ""),
      firstRow: first?.rowKey,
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

/** The first key cannot tell a retry what earlier calls did. Without a version or a floor, it cannot stop them. */
function othersUnknown({ knownVersion }: Transaction, first: TransactionKey): CommitOutcome {
  const areOver = !!first.ifVersion || knownVersion !== undefined;
  return areOver ? { ...FORGOTTEN, didNothing: true } : OTHERS_OPEN;
}

/** Undefined if the refusal holds for every later call too. */
function passingReasonOf(
  outcome: CommitOutcome,
  keys: readonly TransactionKey[],
): Reason | undefined {
  if (outcome.type === "tooLarge") return { place: keys.indexOf(outcome.key), version: 0 };
  if (outcome.type !== "versionMismatch") return undefined;
  if (outcome.mismatches.some(({ key, voidBelow }) => key.ifVersion || voidBelow)) return undefined;
  const { key, version } = outcome.mismatches[0]!;
  return { place: keys.indexOf(key), version };
}

function refusalFor({ place, version }: Reason, keys: readonly TransactionKey[]): Refusal {
  // A careless client may have used the id for other keys.
  const key = keys[place] ?? keys[0]!;
  if (version === 0) return { type: "tooLarge", key };
  return { type: "versionMismatch", mismatches: [{ key, version }] };
}

/** A client that names all versions has made the first pass itself. */
function isOnePassEnough(keys: readonly TransactionKey[]): boolean {
  return keys.length === 1 || keys.every(({ ifVersion }) => ifVersion);
}

function areAlike({ versions }: Pass, before: Pick<Pass, "versions">): boolean {
  return versions.every((version, i) => version === before.versions[i]);
}

/** A key without a state has a new version in each epoch. Only a round can tell that it was absent all the time. */
function mayBeAbsentStill({ key: { ifVersion = 0 }, version }: Mismatch): boolean {
  return version === 0 && isFirstOfEpoch(ifVersion);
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
    if (result.type === "versionMismatch")
      mismatches.push({ key, version: result.version, voidBelow: result.voidBelow });
    // The others may only have stopped waiting.
    if (result.type === "failed" && (failed === undefined || failed.required === 0))
      failed = result;
  }
  return mismatches.length > 0 ? { type: "versionMismatch", mismatches } : failed;
}

function mayHaveIntent(result: StepResult | Failed | undefined): boolean {
  return result?.type === "intended" || result?.type === "failed";
}
