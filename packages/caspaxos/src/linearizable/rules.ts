import type { NodeId } from "@coterie/core";
import { type Ballot, compareBallots } from "../ballot.ts";

/** Counters of ballots in one epoch. An exact number has room for two million epochs. */
export const COUNTERS = 2 ** 32;

/** What a replica knows of its own part in a partition. */
export interface ReplicaStanding {
  /** The epoch of the ring that the replica serves under. */
  readonly epoch: number;
  /**
   * Undefined: the replica is whole. Otherwise it may have forgotten something, and this is the epoch from which on it
   * votes again. 0: that epoch is not known yet.
   */
  readonly recovery: number | undefined;
}

/** Lists of primaries: see `Placement` of `@coterie/quorum`. */
type Groups = readonly (readonly NodeId[])[];

/** How many members of a list decide. The list is shorter than N if the ring has fewer owners. */
export function majorityOf(list: readonly unknown[], n: number): number {
  return Math.min(list.length, Math.floor(n / 2) + 1);
}

/** Some nodes: a set, or a map with what each of them has said. */
export type NodeGroup = Pick<ReadonlySet<NodeId>, "has">;

/** Whether a majority of each group is among `nodes`. So they are enough to ask, if they have not all answered yet. */
export function coversMajorities(groups: Groups, nodes: NodeGroup, n: number): boolean {
  // Every answer asks this, so nothing is allocated.
  for (const group of groups) {
    let missing = majorityOf(group, n);
    for (const id of group) if (nodes.has(id)) missing--;
    if (missing > 0) return false;
  }
  return true;
}

/**
 * The next ballot of the same proposer. Who accepts a ballot has thereby promised this one. So a coordinator whose last
 * proposal was chosen needs no promises for the next.
 */
export function ballotAfter({ counter, proposer }: Ballot): Ballot {
  return { counter: counter + 1, proposer };
}

/**
 * The nine rules that make a linearizable key one register (CASPaxos, Rystsov 2018) while its replicas lose their disks
 * and the ring changes. Replicas and coordinators decide by these functions alone.
 *
 * Each rule is needed: `packages/quorum/explore/linearizable` takes one after the other away, and finds an order of
 * events in which an answer contradicts an earlier one. The comments of the rules have these orders in words.
 */
export const LINEARIZABLE_RULES = {
  /**
   * Rule 1: the epoch leads the ballot. In epoch e the counters of ballots begin at e · 2^32, so a ballot of a later
   * epoch is always higher. To serve under a new ring is therefore a promise for all linearizable keys at once.
   *
   * Without it, an owner that is still in `joining` accepts an old proposal with a high counter. The next round takes
   * it for newer than what the new owners have chosen since.
   */
  firstCounter(epoch: number): number {
    return epoch * COUNTERS;
  },

  /** The epoch in which a ballot was proposed, by rule 1. */
  epochOf({ counter }: Ballot): number {
    return Math.floor(counter / COUNTERS);
  },

  /**
   * Rule 2: a round lives in one epoch. Replicas compare it in the transaction of their vote. Coordinators count no
   * answer and use no remembered promise of another epoch.
   *
   * Without it, a coordinator counts old owners that have moved on.
   */
  isOneRound(epochOfRound: number, epoch: number): boolean {
    return epochOfRound === epoch;
  },

  /**
   * Rule 3: a promise counts from a majority of each read group, and an acceptance from one of each write group. So
   * every round meets every earlier one, also across a ring change.
   *
   * Without it, after the ring has switched, two old owners choose one value and two new ones another.
   */
  isPrepared(readGroups: Groups, promised: NodeGroup, n: number): boolean {
    return coversMajorities(readGroups, promised, n);
  },

  /** Whether these acceptances make a proposal the state of the key. */
  isChosen(writeGroups: Groups, accepted: NodeGroup, n: number): boolean {
    return coversMajorities(writeGroups, accepted, n);
  },

  // Rule 4: a vote is durable before it is answered. It needs no function: `Vote` has the row and the answer in one.
  // Without it, a replica restarts and accepts what it had promised to refuse.

  /**
   * Rule 5: a replica that may have forgotten votes asks for a new epoch of the ring, and votes on nothing before that
   * epoch. It may have voted in the present one, and forgotten that.
   *
   * Without it, A accepts proposal 5 and loses its disk. Proposal 3, which C has, reaches A, so 3 is chosen. B accepts
   * 5, and the old answer of A still counts, so 5 is chosen beside it.
   */
  mayVote({ epoch, recovery }: ReplicaStanding): boolean {
    return recovery === undefined || (recovery > 0 && recovery <= epoch);
  },

  /**
   * Rule 6: while a replica recovers, its acceptances count, but it makes no promise and answers no read. It has
   * recovered when it has read enough other whole primaries that one of them has each chosen value, all in one epoch.
   *
   * If there are not enough of them for good, an operator can accept the loss. Then primaries that recover count as
   * well, and a key goes on with the newest value that one of them has. Rule 5 holds all the same.
   *
   * Without it, the replica says "absent", together with one that missed the write.
   */
  mayTell({ recovery }: ReplicaStanding): boolean {
    return recovery === undefined;
  },

  /** How many others a replica must read before it has recovered, or has gained a partition. */
  sourcesNeeded(list: readonly NodeId[], n: number): number {
    return list.length - majorityOf(list, n) + 1;
  },

  /**
   * Rule 7: a read may return what a majority of each write group has accepted with one ballot of the present epoch, or
   * "absent" if such majorities have nothing. Anything else is first chosen again, in a round that changes nothing.
   *
   * Without it, two reads go from a new value to an old one, or a value that was only copied looks chosen.
   */
  isReadable(
    writeGroups: Groups,
    alike: NodeGroup,
    n: number,
    ballot: Ballot | undefined,
    epoch: number,
  ): boolean {
    if (ballot !== undefined && this.epochOf(ballot) !== epoch) return false;
    return coversMajorities(writeGroups, alike, n);
  },

  /**
   * Rule 7 has an exception, so that a new epoch does not make every read write. A ballot of an older epoch may be
   * returned if every primary has accepted it, and the key is dormant at each. Every later round then builds on it.
   *
   * With only a majority, a higher ballot that does not build on it can be chosen. With a promise, a round can go on
   * from what its replica had before a copy came.
   */
  isUnanimous(primaries: readonly NodeId[], alike: NodeGroup, dormant: NodeGroup): boolean {
    return primaries.every((node) => alike.has(node) && dormant.has(node));
  },

  /** A key is *dormant* at a replica that has promised nothing for it in the present epoch. */
  isDormant(promised: Ballot, epoch: number): boolean {
    return this.epochOf(promised) < epoch;
  },

  /**
   * Rule 8: a copy is an acceptance that arrives late. A replica takes it if it is newer than what it has accepted, and
   * not below its own promise of the present epoch. A ballot of an older epoch can no longer be chosen, so a promise
   * does not exclude its copy. Copies are read from whole replicas, and are taken in the epoch in which they were read.
   *
   * Without it, a reader finds two copies of a proposal that can never be chosen.
   */
  mayTake(copy: Ballot, accepted: Ballot | undefined, promised: Ballot, epoch: number): boolean {
    if (accepted !== undefined && compareBallots(copy, accepted) <= 0) return false;
    return this.epochOf(copy) < epoch || compareBallots(copy, promised) >= 0;
  },

  /**
   * Rule 9: a deleted key is dropped in a later epoch than the one in which all its primaries said that they hold
   * exactly its last ballot, and only if nobody has prepared a round since.
   *
   * Without it, a late acceptance, a late copy or an old promise brings the deleted value back.
   */
  mayDrop(agreedIn: number, promised: Ballot, epoch: number): boolean {
    return epoch > agreedIn && this.epochOf(promised) < epoch;
  },
};
