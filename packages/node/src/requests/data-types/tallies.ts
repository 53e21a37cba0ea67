import {
  type Clock,
  type Random,
  type RowKey,
  type Timer,
  type Timers,
  toHex,
} from "@coterie/core";
import { CHANGES_MAX } from "@coterie/data-types";
import { type Era, FIRST_ERA, joinContextTokens } from "@coterie/versions";
import { type Change, Error_Code, type UpdateRequest, type UpdateResponse } from "@coterie/wire";
import { type Failure, failure, isFailure } from "../../local/wire/failure.ts";
import { isForEachRegion } from "../../local/wire/request-kinds.ts";
import { CounterSeries, type Counters, changeOf, minterOf } from "./counter-series.ts";
import { type Answer, isInDoubt, type Send, TallyWrite, UNCONFIRMED } from "./tally-write.ts";

/** The era in which a request came. A node that did not know it then asks other nodes. */
export type EraOfRequest = Era | (() => Promise<Era | Failure>);

/** A request with increments that waits for its turn. */
interface Waiting {
  readonly request: UpdateRequest;
  readonly deadlineMs: number;
  readonly send: Send;
  readonly era: EraOfRequest;
  /** Gets the write that the request is in. */
  readonly onWrite: ((write: TallyWrite) => void) | undefined;
  readonly answer: (answer: Answer) => void;
  /** Ends the wait at the deadline. Undefined if the request did not have to wait. */
  timer?: Timer;
  /** The deadline of the write that the request is in. Undefined while it waits for its turn. */
  writtenUntilMs?: number | undefined;
  /** The request was refused together with others, so it is written alone. */
  isAlone?: boolean;
}

/** The counters of a key that is being written. */
interface Queue extends Counters {
  /** Requests without an answer, in the order in which they came. */
  readonly waiting: Set<Waiting>;
}

/** The series of this many counters are remembered. The next increment of a forgotten one first reads its tally. */
const COUNTERS_MAX = 100_000;

const apart = new WeakMap<UpdateRequest, string>();

/**
 * Gives a request the series of its user. An increment is refused if its series would overflow. In a shared series,
 * that would tell a user who may not read what the others have counted.
 */
export function countApart(request: UpdateRequest, user: string): void {
  apart.set(request, user);
}

/**
 * Counts the increments that this node takes from clients. It has a tally for each counter (see `Tally` of
 * `@coterie/data-types`), and writes its totals in place of the increments.
 *
 * Invariant: the tallies of a series are written one after the other, and each includes the one before. So if it is not
 * known whether a write got through, the series stops, and another one takes its place. Each new series stays until the
 * counter is removed, so one whose last write was confirmed later is used again. Each window of a counter that expires
 * has its own series too, because a tally with a later expiry would keep the counts before it.
 *
 * Increments of one key that arrive during a write go into the next one together. So a busy counter takes many of them.
 * Each client has its answer at its own deadline, however long the write takes for others.
 */
export class Tallies {
  readonly #clock: Pick<Clock, "monotonicMs">;
  readonly #timers: Timers;
  readonly #series: CounterSeries;
  readonly #queues = new Map<string, Queue>();

  constructor(
    clock: Pick<Clock, "monotonicMs">,
    timers: Timers,
    random: Random,
    countersMax = COUNTERS_MAX,
  ) {
    this.#clock = clock;
    this.#timers = timers;
    this.#series = new CounterSeries(random, countersMax);
  }

  /** Answers a request that has increments. */
  count(
    rowKey: RowKey,
    request: UpdateRequest,
    deadlineMs: number,
    send: Send,
    era: EraOfRequest = FIRST_ERA,
    onWrite?: Waiting["onWrite"],
  ): Promise<Answer> {
    return new Promise((answer) => {
      // Local increments have their own series, so that they never wait behind one that needs another region.
      const user = JSON.stringify(apart.get(request) ?? "");
      const name = `${toHex(rowKey)} ${windowOf(request)} ${isForEachRegion(request)} ${user}`;
      const waiting: Waiting = { request, deadlineMs, send, era, onWrite, answer };
      const queue = this.#queues.get(name);
      if (queue === undefined) {
        const expiresAtMs = windowOf(request) ?? Number.POSITIVE_INFINITY;
        void this.#write({ name, expiresAtMs, waiting: new Set([waiting]) });
      } else {
        queue.waiting.add(waiting);
        const leftMs = deadlineMs - this.#clock.monotonicMs();
        waiting.timer = this.#timers.after(leftMs, () => endWait(queue, waiting));
      }
    });
  }

  async #write(queue: Queue): Promise<void> {
    this.#queues.set(queue.name, queue);
    for (;;) {
      const monotonicMs = this.#clock.monotonicMs();
      for (const each of queue.waiting) {
        if (each.deadlineMs <= monotonicMs) endWait(queue, each);
      }
      const [first] = queue.waiting;
      if (first === undefined) break;
      const together = nextWrite(first, queue.waiting);
      const answer = await this.#writeTogether(queue, together);
      if (answer === undefined) continue;
      if (together.length > 1 && isFailure(answer) && answer.code === Error_Code.INVALID) {
        // One of them is wrong, and the others are not.
        for (const each of together) {
          each.isAlone = true;
          each.writtenUntilMs = undefined;
        }
      } else {
        answerAll(queue, together, answer);
      }
    }
    this.#queues.delete(queue.name);
  }

  /** Undefined if nothing was written, and those who still wait get another turn. */
  async #writeTogether(queue: Queue, together: readonly Waiting[]): Promise<Answer | undefined> {
    // The write has the time of the most patient request. Otherwise, others could end in doubt for lack of time.
    const patient = together.reduce((a, b) => (b.deadlineMs > a.deadlineMs ? b : a));
    const { request, send } = patient;
    const sums = new Map<string, bigint>();
    for (const each of together) {
      for (const { path, act } of withoutCleared(each.request.changes)) {
        const name = JSON.stringify(path);
        if (act.case === "increment") sums.set(name, (sums.get(name) ?? 0n) + BigInt(act.value));
      }
    }
    const era = typeof patient.era === "function" ? await patient.era() : patient.era;
    if ("$typeName" in era) return era;
    const paths = [...sums.keys()];
    const unknown = this.#series.toRecall(queue, paths, era.swept);
    if (unknown.length > 0) {
      const ask: Send = (question) => send(question, era);
      const refusal = await this.#series.recall(queue, unknown, era.swept, request, ask);
      if (refusal !== undefined) return refusal;
    }
    // Some were told meanwhile that nothing was counted.
    if (!together.every((each) => queue.waiting.has(each))) return undefined;
    return this.#writeTallies(queue, together, patient, sums, era);
  }

  async #writeTallies(
    queue: Queue,
    together: readonly Waiting[],
    { request, send, deadlineMs }: Waiting,
    sums: ReadonlyMap<string, bigint>,
    era: Era,
  ): Promise<Answer> {
    const series = this.#series;
    const { number, operationId } = series.nextWrite(queue);
    const counts = [...sums].map(([path, sum]) => {
      const before = series.take(queue, path, era.swept);
      return {
        path,
        before,
        tally: { ...before, number, total: Number(BigInt(before.total) + sum) },
      };
    });
    const keep = (written?: { readonly minter: string | undefined }): void => {
      for (const { path, before, tally } of counts)
        series.keep(queue, path, written ? { ...tally, ...written } : before, before);
      series.forgetOld((windowOf(request) ?? 0) - (request.ttlMs ?? Number.POSITIVE_INFINITY));
    };
    if (!counts.every(({ tally }) => Number.isSafeInteger(tally.total))) {
      keep();
      return failure(Error_Code.INVALID, "the counter would leave the whole numbers up to 2^53");
    }
    for (const each of together) each.writtenUntilMs = deadlineMs;
    const changes = [
      ...request.changes.filter(({ act }) => act.case !== "increment"),
      ...counts.map(({ path, tally }) => changeOf(JSON.parse(path), tally, windowOf(request))),
    ];
    // All get the same answer, so it must not tell one what another has seen.
    const context = together.length > 1 ? NOTHING : request.context;
    const wantValue = together.some((each) => each.request.wantValue);
    const own = { changes, context, operationId, wantValue, retry: false };
    const write = new TallyWrite(Object.assign({}, request, own), send, era);
    for (const each of together) each.onWrite?.(write);
    const answer = await write.answer;
    if (isInDoubt(answer)) {
      for (const { before } of counts) series.doubt(before);
      write.onConfirmed = () => keep({ minter: undefined });
      series.forgetOld(0);
    } else keep(isFailure(answer) ? undefined : { minter: minterOf(write.request, answer) });
    return answer;
  }
}

const NOTHING = new Uint8Array(0);

/** When the increments of a request expire. Undefined: never. */
function windowOf({ changes }: UpdateRequest): number | undefined {
  return changes.find(({ act }) => act.case === "increment")!.expiresAtMs;
}

/** Answers a request whose time is over. If its write has no more time either, that one's answer says more. */
function endWait(queue: Queue, late: Waiting): void {
  const { deadlineMs, writtenUntilMs } = late;
  if (writtenUntilMs === undefined) {
    const why = "the deadline passed: nothing was counted";
    answerAll(queue, [late], failure(Error_Code.UNAVAILABLE, why));
  } else if (deadlineMs < writtenUntilMs) {
    answerAll(queue, [late], failure(Error_Code.IN_DOUBT, UNCONFIRMED));
  }
}

/** Some may have been answered before. */
function answerAll({ waiting }: Queue, answered: readonly Waiting[], shared: Answer): void {
  const answers = answersOf(answered, shared);
  for (const [index, each] of answered.entries()) {
    const answer = answers[index]!;
    if (!waiting.delete(each)) continue;
    const { request, answer: tell, timer } = each;
    timer?.cancel();
    // Each client is told its own context, joined with that of the common write.
    const isAlone = isFailure(answer) || request.context.length === 0;
    const contextOf = (written: UpdateResponse): Uint8Array =>
      joinContextTokens(request.context, written.context);
    tell(isAlone ? answer : { ...answer, context: contextOf(answer) });
  }
}

/**
 * If the key is one counter, each request is told its value as if they were written one after the other. Otherwise a
 * rate limiter would refuse all calls of a burst that crosses its limit.
 */
function answersOf(together: readonly Waiting[], answer: Answer): readonly Answer[] {
  if (together.length === 1 || isFailure(answer) || !/^-?\d+$/.test(answer.value ?? ""))
    return together.map(() => answer);
  let value = BigInt(answer.value!);
  const answers = together.toReversed().map(({ request }) => {
    const own = { ...answer, value: `${value}` };
    for (const { act } of request.changes) if (act.case === "increment") value -= BigInt(act.value);
    return own;
  });
  return answers.reverse();
}

/** The requests that go into one write with `first`. Together they change no more counters than one request may. */
function nextWrite(first: Waiting, waiting: ReadonlySet<Waiting>): readonly Waiting[] {
  const together: Waiting[] = [];
  const counters = new Set<string>();
  for (const each of waiting) {
    if (each !== first && !isAlike(first, each)) continue;
    for (const { path } of each.request.changes) counters.add(JSON.stringify(path));
    if (each !== first && counters.size > CHANGES_MAX) break;
    together.push(each);
  }
  return together;
}

/** Whether two requests have nothing but increments and ask for the same quorum, so that one write can do for both. */
function isAlike(first: Waiting, other: Waiting): boolean {
  const { w, level, strict } = first.request;
  const { request } = other;
  const isPlain = ({ changes }: UpdateRequest): boolean =>
    changes.every(({ act }) => act.case === "increment");
  return (
    !first.isAlone &&
    !other.isAlone &&
    request.w === w &&
    request.level === level &&
    request.strict === strict &&
    isPlain(first.request) &&
    isPlain(request)
  );
}

/** The changes without those that a later one of the same request clears. */
function withoutCleared(changes: readonly Change[]): readonly Change[] {
  if (!changes.some(({ act }) => act.case === "clear")) return changes;
  return changes.filter(
    ({ path }, index) =>
      !changes
        .slice(index + 1)
        .some(
          (later) => later.act.case === "clear" && later.path.every((name, i) => path[i] === name),
        ),
  );
}
