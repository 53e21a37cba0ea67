// What the commands and the calls of the SDK have in common: how one is tried, and how its result is judged.
import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import { connect, type Store } from "@coterie/client";
import { mapConcurrently } from "@coterie/client/core";
import { PATIENCE_MS } from "../support/eventually.ts";

/** How a client reaches the cluster. It is plain data, because the SDK runs in a process of its own. */
export interface Way {
  /** Begins the names of all buckets and keys that are used this way. */
  readonly prefix: string;
  /** The only address that the client is given. */
  readonly address: string;
  /** Its names, and its certificate. */
  readonly env: Readonly<Record<string, string>>;
  /** Whether the network loses anything. If not, every call must succeed. */
  readonly isLossy: boolean;
  readonly timeoutMs: number;
  /** The size of a large value. */
  readonly valueBytes: number;
  /** The addresses of the nodes without any fault, for the judge. */
  readonly direct: string;
  readonly seed: number;
  /** Whether commands run in the test's process, which is faster. They then ignore `env`. */
  readonly isInProcess?: boolean;
}

/** How a call has ended, by its own word. `failed` promises that a single change was not made. */
export type Outcome<T> =
  | { readonly type: "done"; readonly value: T }
  | { readonly type: "failed" | "inDoubt"; readonly message: string };

export type Attempt<T> = () => Promise<Outcome<T>>;

export interface Tally {
  done: number;
  /** What the calls have said. */
  readonly failed: string[];
  readonly inDoubt: string[];
  /** What was wrong, each with the name of its call. */
  readonly faults: string[];
}

/** A case that takes longer than this hangs. */
const HANG_MS = 2 * PATIENCE_MS;

/** A call has failed although the network loses nothing. */
class NeedlessFailure extends Error {}

/** One try of one call. The judge looks at the cluster over a sound network. */
export class Trial {
  /** A name that no other trial uses, for its keys and buckets. */
  readonly name: string;
  readonly way: Way;
  readonly judge: Store;
  /** Checks that are repeated when all trials are over, because a lost request may arrive late. */
  readonly later: (() => Promise<void>)[] = [];
  readonly #tally: Tally;

  constructor(name: string, way: Way, judge: Store, tally: Tally) {
    this.name = name;
    this.way = way;
    this.judge = judge;
    this.#tally = tally;
  }

  /** The options with which the judge asks every replica. Two nodes have only a majority of three copies. */
  get everywhere(): { readonly level: "all" | "quorum" } {
    return { level: this.way.direct.split(",").length === 2 ? "quorum" : "all" };
  }

  /** The value of one of `KEYS`. */
  value(text: string): string {
    return text.padEnd(this.way.valueBytes / 50, ".");
  }

  /** The value of a case that writes or reads only one. */
  largeValue(text: string): string {
    return text.padEnd(this.way.valueBytes, ".");
  }

  /** A call that changes nothing gives the expected answer, or fails. */
  async reads<T>(attempt: Attempt<T>, expected: T): Promise<void> {
    const outcome = await this.#counted(attempt);
    assert.notEqual(outcome.type, "inDoubt", "a read is in doubt");
    if (outcome.type === "done") assert.deepEqual(outcome.value, expected);
  }

  /** A single change is made once if it is done, not at all if it has failed, and at most once if it is in doubt. */
  async changes<T>(
    attempt: Attempt<unknown>,
    look: () => Promise<T>,
    after: T,
    { lasts = true } = {},
  ): Promise<void> {
    const before = await look();
    assert.notDeepEqual(before, after, "the case changes nothing");
    const outcome = await this.#counted(attempt);
    const allowed = { done: [after], failed: [before], inDoubt: [before, after] }[outcome.type];
    const check = async (): Promise<void> => {
      const found = await look();
      const isAllowed = allowed.some((each) => isDeepStrictEqual(each, found));
      assert(isAllowed, `the call says ${brief(outcome)}, and the cluster has ${brief(found)}`);
    };
    await check();
    if (lasts) this.later.push(check);
  }

  /** Work of several steps is complete if it is done. Otherwise any part of it may be done. */
  async completes<T>(attempt: Attempt<unknown>, look: () => Promise<T>, after: T): Promise<void> {
    if ((await this.#counted(attempt)).type === "done") assert.deepEqual(await look(), after);
  }

  async #counted<T>(attempt: Attempt<T>): Promise<Outcome<T>> {
    const outcome = await attempt();
    if (outcome.type === "done") this.#tally.done++;
    else this.#tally[outcome.type].push(outcome.message.trim());
    if (outcome.type !== "done" && !this.way.isLossy)
      throw new NeedlessFailure(`nothing was lost, but ${brief(outcome)}`);
    return outcome;
  }
}

export type Case = (trial: Trial) => Promise<void>;

/** Tries each case once, several at a time. Never rejects because of a case. */
export async function tryAll(
  way: Way,
  cases: readonly (readonly [name: string, run: Case])[],
  atOnce: number,
): Promise<Tally> {
  const tally: Tally = { done: 0, failed: [], inDoubt: [], faults: [] };
  // It connects to no advertised name, and so to no faulty address.
  const options = { discover: false, tls: false, timeoutMs: PATIENCE_MS } as const;
  await using judge = await connect(way.direct, { ...options, connectTimeoutMs: PATIENCE_MS });
  const noting = (name: string, work: Promise<void>): Promise<void> =>
    inTime(work).catch((error: Error) => {
      tally.faults.push(`${name}: ${error.message.slice(0, 1_000)}`);
    });
  const tried = mapConcurrently(cases.entries(), atOnce, async ([index, [name, run]]) => {
    const trial = new Trial(`${way.prefix}-${index}`, way, judge, tally);
    // On a busy machine, a node may be silent for a moment. So a case that stands alone gets a second chance.
    const again = (error: unknown): Promise<void> =>
      error instanceof NeedlessFailure && atOnce > 1
        ? run(new Trial(`again-${trial.name}`, way, judge, tally))
        : Promise.reject(error);
    await noting(name, run(trial).catch(again));
    return trial.later.map((check) => () => noting(`${name}, later`, check()));
  });
  const later: (() => Promise<void>)[] = [];
  for await (const checks of tried) later.push(...checks);
  for (const check of later) await check();
  return tally;
}

async function inTime(work: Promise<void>): Promise<void> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(() => reject(new Error("it hangs")), HANG_MS);
  });
  await Promise.race([work, late]).finally(() => clearTimeout(timer));
}

function brief(value: unknown): string {
  return (JSON.stringify(value) ?? "nothing").replaceAll(/\.{10,}/g, "…").slice(0, 600);
}

export async function collect<T>(items: AsyncIterable<T>): Promise<T[]> {
  const all: T[] = [];
  for await (const item of items) all.push(item);
  return all;
}

/** The keys of a bucket that a case fills. They are enough for every node to have some that others lack. */
export const KEYS: readonly string[] = Array.from({ length: 12 }, (_, i) => `k${10 + i}`);

/** Creates an `lww` bucket of text with the name of the trial, and writes `KEYS` to it, or to a group of it. */
export async function filled(trial: Trial, group?: string) {
  const whole = trial.judge.bucket(trial.name, { merge: "lww", encoding: "utf8" });
  const bucket = group === undefined ? whole : whole.group(group);
  await bucket.putMany(KEYS.map((key) => ({ key, value: trial.value(key), ...trial.everywhere })));
  return bucket;
}

/** Creates a bucket with the name of the trial, whose index `byRank` has `KEYS` from the last to the first. */
export async function indexed(trial: Trial): Promise<void> {
  const indexes = { byRank: ["rank"] } as const;
  const bucket = trial.judge.bucket<{ rank: number }>(trial.name, { mode: "lww", indexes });
  await bucket.putMany(
    KEYS.map((key, at) => ({ key, value: { rank: KEYS.length - at }, ...trial.everywhere })),
  );
  await bucket.index("byRank").ready();
}

export async function keysOf(bucket: {
  keys(): AsyncIterable<{ key: string }>;
}): Promise<string[]> {
  return (await collect(bucket.keys())).map(({ key }) => key).sort();
}

/** The value of a key in its usual form, or its siblings. Undefined if it is absent. */
export function valueIn(read: { kind: string; value?: unknown; siblings?: unknown }): unknown {
  return read.kind === "absent" ? undefined : (read.value ?? read.siblings);
}
