import type { AcceptorSets, Proposal } from "../src/index.ts";

/** A change that appends one letter, unless the letter is there already. It may also name other acceptors. */
export interface Letter {
  readonly letter: string;
  readonly acceptors?: AcceptorSets;
}

/** What is explored, and how far. */
export interface Setting {
  readonly acceptors: readonly string[];
  /** The first members. */
  readonly members: AcceptorSets;
  /** For each proposer, the changes that it makes one after the other. */
  readonly letters: readonly (readonly Letter[])[];
  /** For each proposer, how many rounds it may begin. */
  readonly rounds: readonly number[];
  /**
   * Whether all acceptors have the same role. Then states that differ only by the names of acceptors
   * count as one. With three acceptors this gives nearly six times fewer states. But the events of a
   * violation then mix up the names.
   */
  readonly interchangeable?: boolean;
  /** A fault that is planted to check that it is found. */
  readonly fault?: Fault;
}

interface Fault {
  /** Promises are kept only in memory. */
  readonly forgetsPromises?: boolean;
  /** Changes what a promise tells the proposer about the accepted proposal. */
  readonly shows?: (accepted: Proposal | undefined) => Proposal | undefined;
}
