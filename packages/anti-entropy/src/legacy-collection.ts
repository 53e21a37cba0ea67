// Collection rounds are in `@coterie/collection`. Programs of release 0.1.0 find them here, with their old messages.
import * as collection from "@coterie/collection";
import type { NodeId } from "@coterie/core";

type Era = Extract<collection.RoundAnswer, { type: "vote" }>["era"];

/** @deprecated Use `RoundOptions` of `@coterie/collection`. */
export type RoundOptions<Row> = collection.RoundOptions<Row>;

/**
 * @deprecated Use `RoundMessage` of `@coterie/collection`. `end` is its `close` without rows, and else its `delete`.
 */
export type RoundEffect<Row> =
  | { readonly type: "vote"; readonly to: NodeId; readonly rows: readonly Row[] }
  | {
      readonly type: "sweep";
      readonly to: NodeId;
      readonly swept: number;
      readonly collected: number;
      readonly voter: string | undefined;
    }
  | { readonly type: "end"; readonly to: NodeId; readonly rows: readonly Row[] };

/** @deprecated Use `RoundAnswer` of `@coterie/collection`. */
export type RoundAnswer =
  | {
      readonly type: "vote";
      readonly holds: readonly boolean[];
      readonly era: Era;
      readonly recovering: boolean;
      readonly voter: string;
    }
  | { readonly type: "swept" }
  | {
      readonly type: "ended";
      readonly deleted: number;
      readonly folded: number;
      readonly kept: number;
    }
  | { readonly type: "no"; readonly reason: string };

/** @deprecated Use `RoundOutcome` of `@coterie/collection`. */
export type RoundOutcome =
  | Exclude<collection.RoundOutcome, { type: "collected" | "blocked" }>
  | { readonly type: "blocked"; readonly at: Step; readonly by: readonly Blocker[] }
  | {
      readonly type: "collected";
      readonly swept: number;
      readonly deleted: number;
      readonly folded: number;
    };

/**
 * Unlike in 0.1.0, the step `end` first goes to all owners, without rows. Otherwise a deleted value could come back.
 *
 * @deprecated Use `CollectionRound` of `@coterie/collection`.
 */
export class CollectionRound<Row> {
  readonly #round: collection.CollectionRound<Row>;

  constructor(options: RoundOptions<Row>) {
    this.#round = new collection.CollectionRound(options);
  }

  get outcome(): RoundOutcome {
    const { outcome } = this.#round;
    if (outcome.type === "blocked") return { ...outcome, at: this.step };
    if (outcome.type !== "collected") return outcome;
    const { roundNumber, ...rest } = outcome;
    return { ...rest, swept: roundNumber };
  }

  get step(): Step {
    const { step } = this.#round;
    return step === "vote" || step === "sweep" ? step : "end";
  }

  begin(): RoundEffect<Row>[] {
    return this.#round.begin().map(effectOf);
  }

  receive(from: NodeId, answer: RoundAnswer): RoundEffect<Row>[] {
    return this.#round.receive(from, presentAnswer(answer, this.#round.step)).map(effectOf);
  }
}

/** @deprecated Serves the former `CollectionRound` only. */
function effectOf<Row>(message: collection.RoundMessage<Row>): RoundEffect<Row> {
  switch (message.type) {
    case "vote":
      return message;
    case "sweep": {
      const { to, roundNumber, lastClosed, actorAtVote } = message;
      return { type: "sweep", to, swept: roundNumber, collected: lastClosed, voter: actorAtVote };
    }
    case "close":
      return { type: "end", to: message.to, rows: [] };
    case "delete":
      return { ...message, type: "end" };
  }
}

/** @deprecated Serves the former `CollectionRound` only. */
function presentAnswer(answer: RoundAnswer, step: collection.RoundStep): collection.RoundAnswer {
  switch (answer.type) {
    case "vote":
      return answer.recovering
        ? { type: "no", reason: "it is recovering the partition" }
        : { ...answer, actor: answer.voter };
    case "swept":
      return { type: "sweep" };
    case "ended":
      return step === "close" ? { type: "close" } : { ...answer, type: "delete" };
    case "no":
      return answer;
  }
}

/** @deprecated Use `RoundBlocker` of `@coterie/collection`. */
export type Blocker = collection.RoundBlocker;

/** @deprecated Use `RoundStep` of `@coterie/collection`. */
export type Step = "vote" | "sweep" | "end";

interface Watched {
  readonly clock: string;
  readonly sinceMs: number;
}

/**
 * Finds the rows that have stood unchanged for some time.
 *
 * @deprecated Nodes compare the time of a row's last change (`changedAtMs` of `@coterie/versions`).
 */
export class Ripening {
  readonly #graceMs: number;
  readonly #groups = new Map<string, ReadonlyMap<string, Watched>>();

  constructor(graceMs: number) {
    this.#graceMs = graceMs;
  }

  /** Takes the clocks of all rows of a group, and returns the rows that have had theirs for long enough. */
  ripe(
    group: string,
    candidates: ReadonlyMap<string, string>,
    monotonicMs: number,
  ): ReadonlySet<string> {
    const before = this.#groups.get(group);
    const now = new Map<string, Watched>();
    for (const [row, clock] of candidates) {
      const watched = before?.get(row);
      now.set(row, watched?.clock === clock ? watched : { clock, sinceMs: monotonicMs });
    }
    this.#groups.set(group, now);
    const isRipe = ({ sinceMs }: Watched): boolean => monotonicMs - sinceMs >= this.#graceMs;
    return new Set([...now].filter(([, watched]) => isRipe(watched)).map(([row]) => row));
  }

  /** The time that a row with this clock must still wait. Undefined if it is not known. */
  leftMs(group: string, row: string, clock: string, monotonicMs: number): number | undefined {
    const watched = this.#groups.get(group)?.get(row);
    if (watched?.clock !== clock) return undefined;
    return Math.max(0, watched.sinceMs + this.#graceMs - monotonicMs);
  }
}
