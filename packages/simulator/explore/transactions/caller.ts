// Runs the shipped `Transactions` and `Intents` for one call, over registers that answer when the search says so.
import { setImmediate } from "node:timers/promises";
import { SeededRandom } from "@coterie/core";
import type { LinearizableKey } from "@coterie/quorum";
import { type Registers, type TransactionKey, Transactions } from "@coterie/quorum/internal";
import { type Action, actionsOf, type Key, operationOf, type Setting } from "./setting.ts";
import {
  type Answer,
  contentOf,
  FIRST_VERSION,
  keyAt,
  placeOf,
  type Question,
  valueIn,
} from "./store.ts";

export interface Request {
  /** Unique within its call. */
  readonly name: string;
  readonly key: Key;
  readonly question: Question;
}

/** What the client hears: the values that it has read, or what became of its write. */
export type Result =
  | { readonly type: "read"; readonly values: Readonly<Record<string, string>> }
  /**
   * `didNothing`: it cannot tell what other calls of its operation did, but it has changed nothing itself. `isFinal`:
   * the operation takes no effect from now on.
   */
  | {
      readonly type: "committed" | "refused" | "unknown" | "didNothing";
      readonly isFinal?: boolean;
    };

/** An answer to a request. `hasCopy`: the request was sent twice, and the first copy got no answer. */
export interface Reply extends Answer {
  readonly to: string;
  readonly hasCopy: boolean;
}

/** How far a call has come. The code is deterministic, so the replies so far decide all that it does next. */
export interface Progress {
  readonly id: number;
  readonly replies: readonly Reply[];
  readonly open: readonly Request[];
  readonly result: Result | undefined;
  readonly next: Map<string, Progress>;
}

type Ask = (key: Key, question: Question) => Promise<unknown>;

/** A call that asks the same more often than this gets no answer. So loops that wait for another call end. */
const ASKS_MAX = { read: 5, other: 2 };
/** The monotonic clock moves only in the pause between two attempts, by 1. */
export const DEADLINE_MS = 2;
export const OLD_MS = 60_000;

/** The transactions of a node whose time stands still, and whose rivals have no patience. */
export function transactionsAt(
  nowMs: number,
  ask: Ask,
  onPause?: () => void,
  sharesChecks = true,
): Transactions {
  let monotonicMs = 0;
  const registers = {
    epoch: 1,
    patienceMs: 0,
    readPatienceMs: 0,
    sharesChecks,
    read: (key: LinearizableKey) => ask(keyAt(key), { type: "read" }),
    take: (key: LinearizableKey, step: Question) => ask(keyAt(key), step),
    isLeaderLate: (_attempt) => false,
  } as Registers;
  const after = (_: number, callback: () => void) => {
    monotonicMs++;
    onPause?.();
    queueMicrotask(callback);
    return { cancel: () => {} };
  };
  return new Transactions({
    clock: { nowMs: () => nowMs, monotonicMs: () => monotonicMs },
    timers: { after, endOfTurn: queueMicrotask },
    random: new SeededRandom(nowMs),
    registers,
  });
}

/** One call of a setting. A running function cannot be copied, so it is run anew for each new series of replies. */
export class Caller {
  readonly #setting: Setting;
  readonly #number: number;
  readonly #known = new Map<string, Progress>();

  constructor(setting: Setting, number: number) {
    this.#setting = setting;
    this.#number = number;
  }

  begin(): Promise<Progress> {
    return this.#replay([]);
  }

  async after(progress: Progress, reply: Reply): Promise<Progress> {
    const name = nameOf(reply);
    if (!progress.next.has(name))
      progress.next.set(name, await this.#replay([...progress.replies, reply]));
    return progress.next.get(name)!;
  }

  async #replay(replies: readonly Reply[]): Promise<Progress> {
    const waiting = new Map<string, Request & { answer: (outcome: unknown) => void }>();
    const times = new Map<string, number>();
    const ask = (key: Key, question: Question): Promise<unknown> =>
      new Promise((answer) => {
        const what = `${question.type} ${key}${subjectOf(question)}`;
        const time = (times.get(what) ?? 0) + 1;
        times.set(what, time);
        const name = `${what} #${time}`;
        if (time <= ASKS_MAX[question.type === "read" ? "read" : "other"])
          waiting.set(name, { name, key, question, answer });
      });
    let result: Result | undefined;
    // When an attempt or the call is over, its open requests say all that is left of it.
    let past: string[] = [];
    const onPause = (): void => {
      past = [];
    };
    void this.#run(ask, onPause).then((heard) => {
      result = heard;
      past = [];
    });
    await setImmediate();
    for (const reply of replies) {
      const { to, outcome, hasCopy } = reply;
      const { question, answer } = waiting.get(to)!;
      past.push(JSON.stringify([nameOf(reply), numbersIn(question)]));
      waiting.delete(to);
      if (hasCopy && question.type === "commit") question.isRepeat = true;
      answer(outcome);
      await setImmediate();
    }
    const open = [...waiting.values()].map(({ name, key, question }) => ({ name, key, question }));
    // The same replies in another order lead to the same progress, if the call has asked the same.
    const asked = open.map(({ name, question }) => [name, ...numbersIn(question)]);
    const name = JSON.stringify([result, asked, open.length === 0 ? [] : past.sort()]);
    if (!this.#known.has(name))
      this.#known.set(name, { id: this.#known.size, replies, open, result, next: new Map() });
    return this.#known.get(name)!;
  }

  async #run(ask: Ask, onPause: () => void): Promise<Result> {
    const call = this.#setting.calls[this.#number - 1]!;
    const transactions = transactionsAt(
      this.#number + ("cleanUp" in call ? OLD_MS : 0),
      ask,
      onPause,
      !this.#setting.undecided?.includes(this.#number),
    );
    const { intents } = transactions;
    if ("cleanUp" in call) {
      await intents.cleanUp(placeOf(call.cleanUp));
      return { type: "unknown" };
    }
    if ("read" in call) {
      const keys = call.read.map((key) => ({
        ...placeOf(key),
        ifVersion: undefined,
        write: undefined,
        isReturned: true,
      }));
      const outcome = await transactions.snapshot(keys, DEADLINE_MS, keys.length);
      if (outcome.type !== "read") return { type: "unknown" };
      const values = outcome.states.map((state, i) => [call.read[i], valueIn(state)]);
      return { type: "read", values: Object.fromEntries(values) };
    }
    const operation = operationOf(this.#setting, this.#number);
    const retry = "repeat" in call;
    const voidBelow = "givesUp" in call ? FIRST_VERSION + 1 : undefined;
    const knownVersion = this.#setting.hasFloors ? (voidBelow ?? FIRST_VERSION) : undefined;
    const operationId = `${operation}`.padStart(32, "0");
    const asked = { operationId, retry, sinceEpoch: 1, knownVersion, voidBelow };
    const keys = Object.entries(actionsOf(this.#setting, this.#number)!).map(([key, action]) =>
      keyOf(key as Key, action, `${operation}`),
    );
    const first = keys[0]!;
    const change = { ...asked, ifVersion: first.ifVersion, ...first.write! };
    const put = () =>
      ask(keyAt(first), { type: "change", change, isBurst: "burst" in call }) as Promise<{
        type: string;
      }>;
    const outcome = await ("commit" in this.#setting.calls[operation - 1]!
      ? transactions.commit({ ...asked, keys }, DEADLINE_MS)
      : intents.pass(first, { deadlineMs: DEADLINE_MS }, put));
    const { type } = outcome;
    if (["committed", "changed", "unchanged"].includes(type)) return { type: "committed" };
    const isFinal = "cannotTell" in outcome;
    if (("didNothing" in outcome && outcome.didNothing) || (retry && type === "failed"))
      return { type: "didNothing", isFinal };
    return { type: type === "inDoubt" || type === "unknown" ? "unknown" : "refused", isFinal };
  }
}

const IF_VERSIONS: Partial<Record<Action, number>> = {
  check: FIRST_VERSION,
  swap: FIRST_VERSION,
  create: 0,
};

function keyOf(key: Key, action: Action, value: string): TransactionKey {
  const content = action === "delete" ? undefined : contentOf(value);
  return {
    ...placeOf(key),
    ifVersion: IF_VERSIONS[action],
    write: action === "check" ? undefined : { content, fence: undefined },
  };
}

/** The attempt that a step is about, by the beginning of its id. */
function subjectOf(question: Question): string {
  if ("intent" in question) return ` for ${question.intent.attempt.id.slice(0, 4)}`;
  return "id" in question ? ` for ${question.id.slice(0, 4)}` : "";
}

function numbersIn(question: Question): unknown[] {
  return [
    "version" in question && question.version,
    "intent" in question && question.intent.attempt.ticket,
  ];
}

function nameOf({ to, name, hasCopy }: Reply): string {
  return `${to} ${name} ${hasCopy}`;
}
