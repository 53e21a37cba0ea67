import { assert, type NodeId } from "@coterie/core";
import { type Era, FIRST_ERA, type RoundNumber } from "@coterie/versions";

/**
 * The messages that a round sends. Each gets one answer, which goes to `CollectionRound.receive`. The steps of a round
 * are vote, sweep, close and delete.
 */
export type RoundEffect<Row> =
  | { readonly type: "vote"; readonly to: NodeId; readonly rows: readonly Row[] }
  | {
      readonly type: "sweep";
      readonly to: NodeId;
      /** The round's number. */
      readonly swept: RoundNumber;
      /** The last closed round that any primary knows of. */
      readonly collected: RoundNumber;
      /**
       * The actor that minted at this node when it voted. If another process has started since, its disk may be an
       * older copy, and it refuses. Undefined if the node had no vote.
       */
      readonly voter: string | undefined;
    }
  /**
   * The message for the steps close and delete. It closes the round at an owner, which stores the round's number as
   * `Era.collected` and refuses older versions from then on. A primary gets the message a second time, with the rows to
   * delete.
   */
  | { readonly type: "end"; readonly to: NodeId; readonly rows: readonly Row[] };

/** The answer of one node to its last message. */
export type RoundAnswer =
  | {
      readonly type: "vote";
      /** One answer for each row: whether the node has exactly this row on disk. */
      readonly holds: readonly boolean[];
      readonly era: Era;
      readonly recovering: boolean;
      /** The actor that mints at the node. It changes with each start of the process. */
      readonly voter: string;
    }
  | { readonly type: "swept" }
  | {
      readonly type: "ended";
      readonly deleted: number;
      readonly folded: number;
      readonly kept: number;
    }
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
      readonly swept: RoundNumber;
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
}

/**
 * The leader's side of one collection round of one partition. It is pure: it returns the messages to send and takes the
 * answers. In a node, `runRound` sends them, and `CollectionLeader` decides when a round begins and for which rows.
 * Each step waits for every node that was asked, and a node answers when what the step changes is durable there. A node
 * that does not answer ends the round and is named as the blocker.
 *
 * The steps are vote, sweep, close and delete. The table in docs/deletes-and-repair.md says what a node confirms in
 * each. The reasons for their order:
 * - The vote comes first, so that what an owner reads, mints or keeps after its sweep is based on the complete rows.
 * - When a primary deletes a row, every owner has closed the round and refuses older versions of it. This includes
 *   owners that are not primaries now and may gain the partition in a later ring.
 *
 * Two leaders at the same time do no harm: a node answers a sweep only if its number is higher than the last one, and
 * closes only the round that it was swept for.
 */
export class CollectionRound<Row> {
  readonly #options: RoundOptions<Row>;
  readonly #waiting = new Set<NodeId>();
  readonly #blockers: RoundBlocker[] = [];
  readonly #voters = new Map<NodeId, string>();
  readonly #done = { deleted: 0, folded: 0 };
  #step: RoundStep = "vote";
  #rows: readonly Row[];
  #holds: boolean[];
  #era: Era = FIRST_ERA;
  #outcome: RoundOutcome = { type: "pending" };

  constructor(options: RoundOptions<Row>) {
    this.#options = options;
    this.#rows = options.rows;
    this.#holds = options.rows.map(() => true);
    assert(options.rows.length > 0, "a round is about some rows");
  }

  get outcome(): RoundOutcome {
    return this.#outcome;
  }

  /** The current step, or the last one if the round is over. */
  get step(): RoundStep {
    return this.#step;
  }

  begin(): RoundEffect<Row>[] {
    return this.#ask(this.#options.primaries, (to) => ({ type: "vote", to, rows: this.#rows }));
  }

  /** Takes the answer of `from` to its last question. Returns the next messages when all have answered. */
  receive(from: NodeId, answer: RoundAnswer): RoundEffect<Row>[] {
    if (this.#outcome.type !== "pending" || !this.#waiting.delete(from)) return [];
    this.#take(from, answer);
    if (this.#waiting.size > 0) return [];
    if (this.#blockers.length > 0) {
      this.#outcome = { type: "blocked", at: this.#step, by: this.#blockers };
      return [];
    }
    return this.#advance();
  }

  #take(from: NodeId, answer: RoundAnswer): void {
    const expected = { vote: "vote", sweep: "swept", close: "ended", delete: "ended" } as const;
    if (answer.type === "no") this.#blockers.push({ node: from, reason: answer.reason });
    else if (answer.type !== expected[this.#step]) {
      this.#blockers.push({ node: from, reason: "its answer does not belong to the question" });
    } else if (answer.type === "vote") this.#count(from, answer);
    else if (answer.type === "ended") {
      this.#done.deleted = Math.max(this.#done.deleted, answer.deleted);
      this.#done.folded = Math.max(this.#done.folded, answer.folded);
    }
  }

  #count(
    from: NodeId,
    { holds, era, recovering, voter }: Extract<RoundAnswer, { readonly type: "vote" }>,
  ): void {
    if (recovering) {
      this.#blockers.push({ node: from, reason: "it is recovering the partition" });
      return;
    }
    this.#voters.set(from, voter);
    this.#holds = this.#holds.map((all, i) => all && holds[i] === true);
    this.#era = {
      swept: Math.max(this.#era.swept, era.swept),
      collected: Math.max(this.#era.collected, era.collected),
    };
  }

  #advance(): RoundEffect<Row>[] {
    const { primaries, owners, epoch = 0, sweptBefore } = this.#options;
    if (this.#step === "vote") {
      this.#rows = this.#rows.filter((_, i) => this.#holds[i]);
      if (this.#rows.length === 0) {
        this.#outcome = { type: "unequal" };
        return [];
      }
      const swept = Math.max(this.#era.swept, sweptBefore, lastRoundBeforeEpoch(epoch)) + 1;
      this.#era = { ...this.#era, swept };
      this.#step = "sweep";
      return this.#ask(owners, (to) => ({
        type: "sweep",
        to,
        ...this.#era,
        voter: this.#voters.get(to),
      }));
    }
    if (this.#step === "sweep") {
      this.#step = "close";
      // Without rows, `end` only closes the round.
      return this.#ask(owners, (to) => ({ type: "end", to, rows: [] }));
    }
    if (this.#step === "close") {
      this.#step = "delete";
      return this.#ask(primaries, (to) => ({ type: "end", to, rows: this.#rows }));
    }
    this.#outcome = { type: "collected", swept: this.#era.swept, ...this.#done };
    return [];
  }

  #ask(nodes: readonly NodeId[], effectOf: (to: NodeId) => RoundEffect<Row>): RoundEffect<Row>[] {
    for (const node of nodes) this.#waiting.add(node);
    return nodes.map(effectOf);
  }
}

/** Number of round numbers that each epoch of the ring has. */
const ROUNDS_PER_EPOCH = 2 ** 15;
/** How many epochs have round numbers of their own. A number has 32 bits, and those above 2^31 are for later epochs. */
const EPOCHS = 2 ** 16;

/**
 * The number before the first round of a ring. It is above all rounds of earlier rings, also those of which no node of
 * this ring knows. Say that n1 answered the sweep of round 9, the round was given up, and n1 left the ring. If the new
 * primaries went on from 7 and closed round 8, the old rows of n1, with `swept` 9, would pass as newer than that.
 *
 * This holds up to epoch 65,536, as long as no earlier epoch had more than 32,768 rounds. After that, numbers only
 * continue from the highest that a primary knows.
 */
function lastRoundBeforeEpoch(epoch: number): number {
  return Math.min(epoch, EPOCHS) * ROUNDS_PER_EPOCH;
}
