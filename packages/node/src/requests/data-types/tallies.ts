import {
  type Clock,
  type Random,
  type RowKey,
  randomBytes,
  surplusKeys,
  type Timer,
  type Timers,
  toHex,
} from "@coterie/core";
import { CHANGES_MAX, countText } from "@coterie/data-types";
import { joinContextTokens } from "@coterie/versions";
import { type Change, Error_Code, type UpdateRequest, type UpdateResponse } from "@coterie/wire";
import { failure, isFailure } from "../../wire/failure.ts";
import { isForEachRegion } from "../../wire/request-kinds.ts";
import { type Answer, isInDoubt, type Send, TallyWrite, UNCONFIRMED } from "./tally-write.ts";

/** A request with increments that waits for its turn. */
interface Waiting {
  readonly request: UpdateRequest;
  readonly deadlineMs: number;
  readonly send: Send;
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

/** What this node counts in one key: the tallies that it writes one after the other. */
interface Series {
  id: string;
  /** The number of its last write. */
  number: number;
  /** The total of each counter, by its path. */
  totals: ReadonlyMap<string, number>;
  /** Requests without an answer, in the order in which they came. */
  readonly waiting: Set<Waiting>;
  isWriting: boolean;
  /** Earlier series whose last write was in doubt, and was confirmed later. They can go on. */
  confirmed?: Pick<Series, "id" | "number" | "totals">[];
  /** When its window ends. Undefined: never. */
  readonly expiresAtMs: number | undefined;
}

/** The series of this many keys are remembered. The next increment of a forgotten one begins a new series. */
const KEYS_MAX = 100_000;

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
 * known whether a write got through, the series stops, and another one takes its place. Each new series stays in the
 * row for good, so one whose last write was confirmed later is used again. Each window of a counter that expires has
 * its own series too, because a tally with a later expiry would keep the counts before it.
 *
 * Increments of one key that arrive during a write go into the next one together. So a busy counter takes many of them.
 * Each client has its answer at its own deadline, however long the write takes for others.
 */
export class Tallies {
  readonly #clock: Pick<Clock, "monotonicMs">;
  readonly #timers: Timers;
  readonly #random: Random;
  readonly #keysMax: number;
  readonly #lasting = new Map<string, Series>();
  /** Kept apart, or a rate limit would push out the lasting series. Each new one of those stays in its row for good. */
  readonly #windows = new Map<string, Series>();

  constructor(
    clock: Pick<Clock, "monotonicMs">,
    timers: Timers,
    random: Random,
    keysMax = KEYS_MAX,
  ) {
    this.#clock = clock;
    this.#timers = timers;
    this.#random = random;
    this.#keysMax = keysMax;
  }

  /** Answers a request that has increments. */
  count(
    row: RowKey,
    request: UpdateRequest,
    deadlineMs: number,
    send: Send,
    onWrite?: Waiting["onWrite"],
  ): Promise<Answer> {
    return new Promise((answer) => {
      const known = windowOf(request) === undefined ? this.#lasting : this.#windows;
      // Local increments have their own series, so that they never wait behind one that needs another region.
      const name = `${toHex(row)} ${windowOf(request)} ${isForEachRegion(request)} ${apart.get(request) ?? ""}`;
      const series = known.get(name) ?? this.#newSeries(request);
      this.#keep(known, name, series);
      const waiting: Waiting = { request, deadlineMs, send, onWrite, answer };
      series.waiting.add(waiting);
      if (series.isWriting) {
        const leftMs = deadlineMs - this.#clock.monotonicMs();
        waiting.timer = this.#timers.after(leftMs, () => endWait(series, waiting));
      } else {
        void this.#write(series);
      }
    });
  }

  async #write(series: Series): Promise<void> {
    series.isWriting = true;
    for (;;) {
      const monotonicMs = this.#clock.monotonicMs();
      for (const each of series.waiting) {
        if (each.deadlineMs <= monotonicMs) endWait(series, each);
      }
      const [first] = series.waiting;
      if (first === undefined) break;
      const together = nextWrite(first, series.waiting);
      const answer = await this.#writeTogether(series, together);
      if (together.length > 1 && isFailure(answer) && answer.code === Error_Code.INVALID) {
        // One of them is wrong, and the others are not.
        for (const each of together) {
          each.isAlone = true;
          each.writtenUntilMs = undefined;
        }
      } else {
        answerAll(series, together, answer);
      }
    }
    series.isWriting = false;
  }

  async #writeTogether(series: Series, together: readonly Waiting[]): Promise<Answer> {
    // The write has the time of the most patient request. Otherwise, others could end in doubt for lack of time.
    const { request, send, deadlineMs } = together.reduce((a, b) =>
      b.deadlineMs > a.deadlineMs ? b : a,
    );
    for (const each of together) each.writtenUntilMs = deadlineMs;
    const sums = new Map<string, bigint>();
    for (const each of together) {
      for (const { path, act } of withoutCleared(each.request.changes)) {
        const name = JSON.stringify(path);
        if (act.case === "increment") sums.set(name, (sums.get(name) ?? 0n) + BigInt(act.value));
      }
    }
    if (series.number === 0) Object.assign(series, series.confirmed?.pop());
    const totals = totalsWith(series.totals, sums);
    if (totals === undefined) {
      return failure(Error_Code.INVALID, "the counter would leave the whole numbers up to 2^53");
    }
    const expiresAtMs = windowOf(request);
    series.number++;
    const counted = [...sums.keys()].map((name): Change => {
      const tally = { series: series.id, number: series.number, total: totals.get(name)! };
      const act = { case: "count" as const, value: countText({ type: "tally", tally }) };
      return { path: JSON.parse(name), act, expiresAtMs, ...EMPTY_CHANGE };
    });
    const others = request.changes.filter(({ act }) => act.case !== "increment");
    const operationId = randomBytes(this.#random, 16);
    const changes = [...others, ...counted];
    // All get the same answer, so it must not tell one what another has seen.
    const context = together.length > 1 ? NOTHING : request.context;
    const wantValue = together.some((each) => each.request.wantValue);
    const own = { changes, context, operationId, wantValue, retry: false };
    const write = new TallyWrite(Object.assign({}, request, own), send);
    for (const each of together) each.onWrite?.(write);
    const answer = await write.answer;
    if (!isFailure(answer)) series.totals = totals;
    else if (isInDoubt(answer)) {
      const stopped = { id: series.id, number: series.number, totals };
      write.onConfirmed = () => {
        series.confirmed = [...(series.confirmed ?? []), stopped];
      };
      this.#begin(series);
    }
    return answer;
  }

  /** Also forgets the windows that have ended before that of this request began. */
  #newSeries(request: UpdateRequest): Series {
    const expiresAtMs = windowOf(request);
    const begunMs = (expiresAtMs ?? 0) - (request.ttlMs ?? Number.POSITIVE_INFINITY);
    for (const [name, oldest] of this.#windows) {
      if (oldest.isWriting || oldest.expiresAtMs! >= begunMs) break;
      this.#windows.delete(name);
    }
    return this.#begin({ waiting: new Set(), isWriting: false, expiresAtMs });
  }

  #keep(known: Map<string, Series>, key: string, series: Series): void {
    known.delete(key);
    known.set(key, series);
    for (const oldest of surplusKeys(known, this.#keysMax)) {
      if (!known.get(oldest)!.isWriting) known.delete(oldest);
    }
  }

  #begin(series: Pick<Series, "waiting" | "isWriting" | "expiresAtMs">): Series {
    const id = toHex(randomBytes(this.#random, 8));
    return Object.assign(series, { id, number: 0, totals: new Map<string, number>() });
  }
}

const NOTHING = new Uint8Array(0);
const EMPTY_CHANGE = { $typeName: "coterie.v1.Change", removed: NOTHING, untilMs: 0 } as const;

/** When the increments of a request expire. Undefined: never. */
function windowOf({ changes }: UpdateRequest): number | undefined {
  return changes.find(({ act }) => act.case === "increment")!.expiresAtMs;
}

/** Undefined if a total would not be a whole number up to 2^53. */
function totalsWith(
  before: ReadonlyMap<string, number>,
  sums: ReadonlyMap<string, bigint>,
): ReadonlyMap<string, number> | undefined {
  const totals = new Map(before);
  for (const [name, sum] of sums) totals.set(name, Number(BigInt(totals.get(name) ?? 0) + sum));
  return [...totals.values()].every(Number.isSafeInteger) ? totals : undefined;
}

/** Answers a request whose time is over. If its write has no more time either, that one's answer says more. */
function endWait(series: Series, late: Waiting): void {
  const { deadlineMs, writtenUntilMs } = late;
  if (writtenUntilMs === undefined) {
    const why = "the deadline passed: nothing was counted";
    answerAll(series, [late], failure(Error_Code.UNAVAILABLE, why));
  } else if (deadlineMs < writtenUntilMs) {
    answerAll(series, [late], failure(Error_Code.IN_DOUBT, UNCONFIRMED));
  }
}

/** Some may have been answered before. */
function answerAll({ waiting }: Series, answered: readonly Waiting[], shared: Answer): void {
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
