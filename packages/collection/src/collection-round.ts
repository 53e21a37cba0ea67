import { assert, type NodeId } from "@coterie/core";
import type { Era, RoundNumber } from "@coterie/versions";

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
       * The actor that minted at this node when it voted. If another process has started since, its disk may be an
       * older copy, and it refuses. Undefined if the node had no vote.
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
}

/**
 * The leader's side of one collection round of one partition. It is pure: it returns the messages to send and takes the
 * answers. In a node, `runRound` sends them, and `CollectionLeader` decides when a round begins and for which rows.
 * Each step waits for every node that was asked, and a node answers when what the step changes is durable there. A node
 * that does not answer ends the round and is named as the blocker.
 *
 * The steps are vote, sweep, close and delete. docs/deletes.md says what a node confirms in
 * each. The reasons for their order:
 * - The vote comes before the sweep. Otherwise a primary could answer the sweep while it still has the old value, and
 *   send that value to others with the new era.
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
  /** The actor of each primary at its vote. */
  readonly #actors = new Map<NodeId, string>();
  readonly #done = { deleted: 0, folded: 0 };
  #step: RoundStep = "vote";
  #rows: readonly Row[];
  /** For each row: whether all primaries that have voted so far have it. */
  #holds: boolean[];
  /** The highest sweep, and the last closed round, that any vote has named. */
  #lastSwept: RoundNumber = 0;
  #lastClosed: RoundNumber = 0;
  /** The number of this round. It is chosen after the vote. */
  #roundNumber: RoundNumber = 0;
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

  begin(): RoundMessage<Row>[] {
    return this.#ask(this.#options.primaries, (to) => ({ type: "vote", to, rows: this.#rows }));
  }

  /** Takes the answer of `from` to its last question. Returns the next messages when all have answered. */
  receive(from: NodeId, answer: RoundAnswer): RoundMessage<Row>[] {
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
    if (answer.type === "no") {
      this.#blockers.push({ node: from, reason: answer.reason });
    } else if (answer.type !== this.#step) {
      this.#blockers.push({ node: from, reason: "its answer does not belong to the question" });
    } else if (answer.type === "vote") {
      const { holds, era, actor } = answer;
      this.#actors.set(from, actor);
      this.#holds = this.#holds.map((all, i) => all && holds[i] === true);
      this.#lastSwept = Math.max(this.#lastSwept, era.swept);
      this.#lastClosed = Math.max(this.#lastClosed, era.collected);
    } else if (answer.type === "delete") {
      this.#done.deleted = Math.max(this.#done.deleted, answer.deleted);
      this.#done.folded = Math.max(this.#done.folded, answer.folded);
    }
  }

  /** Begins the next step, after all nodes have confirmed the present one. */
  #advance(): RoundMessage<Row>[] {
    const { primaries, owners } = this.#options;
    switch (this.#step) {
      case "vote":
        this.#rows = this.#rows.filter((_, i) => this.#holds[i]);
        if (this.#rows.length > 0) return this.#sweep();
        this.#outcome = { type: "unequal" };
        return [];
      case "sweep":
        this.#step = "close";
        return this.#ask(owners, (to) => ({ type: "close", to }));
      case "close":
        this.#step = "delete";
        return this.#ask(primaries, (to) => ({ type: "delete", to, rows: this.#rows }));
      case "delete":
        this.#outcome = { type: "collected", roundNumber: this.#roundNumber, ...this.#done };
        return [];
    }
  }

  /** Gives the round a number above all earlier ones, and sweeps all owners. */
  #sweep(): RoundMessage<Row>[] {
    const { owners, epoch = 0, sweptBefore } = this.#options;
    this.#roundNumber = Math.max(this.#lastSwept, sweptBefore, lastRoundBeforeEpoch(epoch)) + 1;
    this.#step = "sweep";
    return this.#ask(owners, (to) => ({
      type: "sweep",
      to,
      roundNumber: this.#roundNumber,
      lastClosed: this.#lastClosed,
      actorAtVote: this.#actors.get(to),
    }));
  }

  #ask(
    nodes: readonly NodeId[],
    messageFor: (to: NodeId) => RoundMessage<Row>,
  ): RoundMessage<Row>[] {
    for (const node of nodes) this.#waiting.add(node);
    return nodes.map(messageFor);
  }
}

/** How many rounds of one partition fit into one epoch of the ring. */
const ROUNDS_PER_EPOCH = 2 ** 15;
/**
 * How many epochs have round numbers of their own. They use the lower half of the 32 bits. Later epochs share the upper
 * half.
 */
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
