import { assert, epochWarning, type NodeId } from "@coterie/core";
import type { Era, RoundNumber } from "@coterie/versions";
import { ROUNDS_PER_EPOCH } from "@coterie/versions";

/** The messages that a round sends, one kind for each step. Each answer goes to `CollectionRound.receive`. */
export type RoundMessage<Row> =
  /** Does the primary have exactly these rows? */
  | { readonly type: "vote"; readonly to: NodeId; readonly rows: readonly Row[] }
  /** Does the owner keep nothing else that could bring them back? */
  | {
      readonly type: "sweep";
      readonly to: NodeId;
      readonly roundNumber: RoundNumber;
      /** The last closed round that any primary knows of. */
      readonly lastClosed: RoundNumber;
      /**
       * The receiver's actor at its vote. If its actor is different now, it may have restarted on an older disk, so it
       * refuses the sweep. Undefined if it did not vote.
       */
      readonly actorAtVote: string | undefined;
    }
  /** The owner refuses older versions from now on. */
  | { readonly type: "close"; readonly to: NodeId }
  /** The primary deletes or folds these rows, unless they have changed since the vote. */
  | { readonly type: "delete"; readonly to: NodeId; readonly rows: readonly Row[] };

/** The answer of one node to its last message. It has the type of that message, unless it is `no`. */
export type RoundAnswer =
  | {
      readonly type: "vote";
      /** One answer for each row: whether the node has exactly this row on disk. */
      readonly holds: readonly boolean[];
      readonly era: Era;
      /** The actor that mints at the node. It changes with each start of the process. */
      readonly actor: string;
    }
  | { readonly type: "sweep" }
  | { readonly type: "close" }
  | { readonly type: "delete"; readonly deleted: number; readonly folded: number }
  /** The node refused, or did not answer in time. People read the reason after the name of the node. */
  | { readonly type: "no"; readonly reason: string };

/** A node that has stopped a round, and its reason. */
export interface RoundBlocker {
  readonly node: NodeId;
  readonly reason: string;
}

export type RoundOutcome =
  | { readonly type: "pending" }
  /** All primaries have deleted or folded the rows that had not changed. */
  | {
      readonly type: "collected";
      readonly roundNumber: RoundNumber;
      /** The most rows that one primary has deleted. */
      readonly deleted: number;
      /** The most rows whose clocks one primary has shortened. */
      readonly folded: number;
    }
  /** There is no row on which all primaries agree. They must be repaired first. */
  | { readonly type: "unequal" }
  /** The round has ended early, and a later one begins again. Rows that some primaries have deleted stay deleted. */
  | { readonly type: "blocked"; readonly at: RoundStep; readonly by: readonly RoundBlocker[] };

export type RoundStep = "vote" | "sweep" | "close" | "delete";

export interface RoundOptions<Row> {
  /** All N primaries of the rows, under a stable ring. */
  readonly primaries: readonly NodeId[];
  /** Every owner of the ring, dead or alive, primaries included. */
  readonly owners: readonly NodeId[];
  /** The epoch of that stable ring. With the default 0, rounds of different rings share one sequence of numbers. */
  readonly epoch?: number;
  /** The rows to collect, as the leader has them. */
  readonly rows: readonly Row[];
  /** The highest round that some node is known to have been swept for. The new round gets a higher number. */
  readonly sweptBefore: number;
  /**
   * Whether the primaries vote on this row once more after the close. That is for rows whose vote a hint or a late
   * write can make untrue.
   */
  readonly needsSecondVote?: (row: Row) => boolean;
}

/**
 * The leader's side of one collection round of one partition. It is a pure state machine: it returns the messages to
 * send, and takes the answers. In a node, `CollectionLeader` decides when a round begins, and `runRound` sends the
 * messages.
 *
 * The steps are vote, sweep, close and delete (docs/internals/deletes.md). Each waits for all nodes that it has asked.
 * If one refuses or does not answer, the round ends and names that node as the blocker. The order matters:
 * - The vote comes before the sweep. Otherwise a primary could answer the sweep while it still has the old value, and
 *   then send that value to others with the new era.
 * - The close comes before the delete. So when the tombstone is gone, every owner already refuses the old value. That
 *   includes owners which become primaries only in a later ring.
 *
 * Two leaders at the same time do no harm. A node accepts a sweep only if its number is higher than the last one, and
 * closes only the round of its last sweep.
 */
export class CollectionRound<Row> {
  readonly #options: RoundOptions<Row>;
  readonly #waiting = new Set<NodeId>();
  readonly #blockers: RoundBlocker[] = [];
  /** The actor of each primary at its vote. */
  readonly #actorsAtVote = new Map<NodeId, string>();
  readonly #counts = { deleted: 0, folded: 0 };
  #step: RoundStep = "vote";
  /** The rows that need no second vote. Undefined until that vote begins. */
  #decided: readonly Row[] | undefined;
  #rows: readonly Row[];
  /** For each row: whether all primaries that have voted so far have it. */
  #isHeldByAll: boolean[];
  /** The highest sweep, and the last closed round, that any vote has named. */
  #lastSwept: RoundNumber = 0;
  #lastClosed: RoundNumber = 0;
  /** The number of this round. It is chosen after the vote. */
  #roundNumber: RoundNumber = 0;
  #outcome: RoundOutcome = { type: "pending" };

  constructor(options: RoundOptions<Row>) {
    this.#options = options;
    this.#rows = options.rows;
    this.#isHeldByAll = options.rows.map(() => true);
    assert(options.rows.length > 0, "a round is about some rows");
  }

  get outcome(): RoundOutcome {
    return this.#outcome;
  }

  /** The current step, or the last one if the round is over. */
  get step(): RoundStep {
    return this.#step;
  }

  begin(): RoundMessage<Row>[] {
    return this.#ask(this.#options.primaries, (to) => ({ type: "vote", to, rows: this.#rows }));
  }

  /** Takes the answer of `from` to its last question. Returns the next messages when all have answered. */
  receive(from: NodeId, answer: RoundAnswer): RoundMessage<Row>[] {
    if (this.#outcome.type !== "pending" || !this.#waiting.delete(from)) return [];
    this.#recordAnswer(from, answer);
    if (this.#waiting.size > 0) return [];
    if (this.#blockers.length > 0) {
      this.#outcome = { type: "blocked", at: this.#step, by: this.#blockers };
      return [];
    }
    return this.#advance();
  }

  #recordAnswer(from: NodeId, answer: RoundAnswer): void {
    if (answer.type === "no") {
      this.#blockers.push({ node: from, reason: answer.reason });
    } else if (answer.type !== this.#step) {
      this.#blockers.push({ node: from, reason: "its answer does not belong to the question" });
    } else if (answer.type === "vote") {
      const { holds, era, actor } = answer;
      if (actor !== (this.#actorsAtVote.get(from) ?? actor))
        this.#blockers.push({ node: from, reason: "it was restarted since it voted" });
      this.#actorsAtVote.set(from, actor);
      this.#isHeldByAll = this.#isHeldByAll.map((all, i) => all && holds[i] === true);
      this.#lastSwept = Math.max(this.#lastSwept, era.swept);
      this.#lastClosed = Math.max(this.#lastClosed, era.lastClosed);
    } else if (answer.type === "delete") {
      this.#counts.deleted = Math.max(this.#counts.deleted, answer.deleted);
      this.#counts.folded = Math.max(this.#counts.folded, answer.folded);
    }
  }

  /** Begins the next step, after all nodes have confirmed the present one. */
  #advance(): RoundMessage<Row>[] {
    const { primaries, owners, needsSecondVote = () => false } = this.#options;
    switch (this.#step) {
      case "vote":
        this.#rows = this.#rows.filter((_, i) => this.#isHeldByAll[i]);
        this.#rows = [...(this.#decided ?? []), ...this.#rows];
        if (this.#rows.length > 0) return this.#decided ? this.#beginDelete() : this.#beginSweep();
        this.#outcome = { type: "unequal" };
        return [];
      case "sweep":
        this.#step = "close";
        return this.#ask(owners, (to) => ({ type: "close", to }));
      case "close":
        if (!this.#rows.some(needsSecondVote)) return this.#beginDelete();
        this.#step = "vote";
        this.#decided = this.#rows.filter((row) => !needsSecondVote(row));
        this.#rows = this.#rows.filter(needsSecondVote);
        this.#isHeldByAll = this.#rows.map(() => true);
        return this.#ask(primaries, (to) => ({ type: "vote", to, rows: this.#rows }));
      case "delete":
        this.#outcome = { type: "collected", roundNumber: this.#roundNumber, ...this.#counts };
        return [];
    }
  }

  /** Gives the round a number above all earlier ones, and sweeps all owners. */
  #beginSweep(): RoundMessage<Row>[] {
    const { primaries, owners, epoch = 0, sweptBefore } = this.#options;
    const before = lastRoundBeforeEpoch(epoch);
    this.#roundNumber = Math.max(this.#lastSwept, sweptBefore, before) + 1;
    this.#step = "sweep";
    const reason = whyUnusable(this.#roundNumber, epoch);
    if (reason !== undefined) {
      this.#outcome = { type: "blocked", at: "sweep", by: [{ node: primaries[0]!, reason }] };
      return [];
    }
    return this.#ask(owners, (to) => ({
      type: "sweep",
      to,
      roundNumber: this.#roundNumber,
      lastClosed: this.#lastClosed,
      actorAtVote: this.#actorsAtVote.get(to),
    }));
  }

  #beginDelete(): RoundMessage<Row>[] {
    this.#step = "delete";
    return this.#ask(this.#options.primaries, (to) => ({ type: "delete", to, rows: this.#rows }));
  }

  #ask(
    nodes: readonly NodeId[],
    messageFor: (to: NodeId) => RoundMessage<Row>,
  ): RoundMessage<Row>[] {
    const isConfirmed = this.#waiting.size + this.#blockers.length === 0;
    assert(isConfirmed, "a step begins when all nodes have confirmed the one before");
    for (const node of nodes) this.#waiting.add(node);
    return nodes.map(messageFor);
  }
}

/**
 * Gives each epoch its own range of round numbers, above those of all earlier epochs. Returns the number just before
 * the range.
 *
 * Otherwise a later round could get a lower number. Suppose that n1 answers the sweep of round 9, the round fails, and
 * n1 leaves the ring. If the remaining primaries continued from 7 and closed round 8, the old rows of n1 (`swept` 9)
 * would count as newer than that round.
 *
 * Data of a feature level below 9 has round numbers of 32 bits. From epoch 1 on, every range is above those.
 */
function lastRoundBeforeEpoch(epoch: number): number {
  return epoch * ROUNDS_PER_EPOCH;
}

/** A number must be exact, and must leave the ranges of later epochs alone. */
function whyUnusable(roundNumber: RoundNumber, epoch: number): string | undefined {
  if (!Number.isSafeInteger(lastRoundBeforeEpoch(epoch))) return epochWarning(epoch);
  if (roundNumber < lastRoundBeforeEpoch(epoch + 1)) return undefined;
  return `it knows a round beyond those of epoch ${epoch}: change the ring to begin a new epoch`;
}
