/** One write of a `FollowedKey`. */
export interface FollowedWrite {
  readonly operation: string;
  readonly isDelete: boolean;
  readonly strict: boolean;
  readonly begunMs: number;
  /** Infinity until it is acknowledged. */
  acknowledgedMs: number;
}

/** A key whose states have one order: write i puts the number i and replaces all before it. A delete comes last. */
export interface FollowedKey {
  readonly name: string;
  readonly writes: FollowedWrite[];
}

export const ABSENT = -1;

interface Delivered {
  /** The highest value among the siblings, or `ABSENT`. */
  readonly state: number;
  readonly highest: number;
  readonly atMs: number;
}

/** Checks the promises of a feed for one cursor and its successors. Each method returns what is wrong. */
export class FeedChecker {
  readonly #sinceMs: number;
  readonly #delivered = new Map<FollowedKey, Delivered>();

  constructor(cursorMadeMs: number) {
    this.#sinceMs = cursorMadeMs;
  }

  /** Never backwards. */
  deliver(key: FollowedKey, state: number, atMs: number): string | undefined {
    const { state: before = ABSENT, highest = ABSENT } = this.#delivered.get(key) ?? {};
    this.#delivered.set(key, { state, highest: Math.max(highest, state), atMs });
    if (highest === ABSENT) return undefined;
    const isForward =
      state === ABSENT ? key.writes.at(-1)!.isDelete : before !== ABSENT && state >= before;
    return isForward
      ? undefined
      : `the feed goes back from ${inWords(before)} to ${inWords(state)}`;
  }

  /** A call that began at `calledMs` has said that the consumer is caught up. */
  whyNotCaughtUp(key: FollowedKey, calledMs: number): string | undefined {
    const owed = this.#lastOwed(
      key,
      ({ strict, acknowledgedMs }) => strict && acknowledgedMs < calledMs,
    );
    const delivered = this.#delivered.get(key);
    const last = key.writes.at(-1)!;
    const hasDelete =
      last.isDelete && delivered?.state === ABSENT && delivered.atMs >= last.begunMs;
    if (hasDelete || (delivered?.state ?? ABSENT) >= owed) return undefined;
    return `caught up without write ${owed}: the consumer has ${inWords(delivered?.state)}`;
  }

  /** At least once: in the end, the consumer has what the store has. */
  whyGap(key: FollowedKey, stored: number): string | undefined {
    const state = this.#delivered.get(key)?.state;
    const isOwed =
      state !== undefined ||
      this.#lastOwed(key, ({ acknowledgedMs }) => acknowledgedMs < Infinity) >= 0;
    if (!isOwed || state === stored) return undefined;
    return `a silent gap: the store has ${inWords(stored)}, and the consumer has ${inWords(state)}`;
  }

  #lastOwed({ writes }: FollowedKey, counts: (write: FollowedWrite) => boolean): number {
    return writes.findLastIndex((write) => write.begunMs > this.#sinceMs && counts(write));
  }
}

function inWords(state: number | undefined): string {
  if (state === undefined) return "nothing";
  return state === ABSENT ? "no value" : `value ${state}`;
}
