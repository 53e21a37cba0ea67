// A *cut* is the state of a linearizable bucket that a power cut of all nodes would have left. Transactions survive
// that, so a cut has each of them whole or not at all. This file says what follows from the replicas' answers.
// docs/internals/cuts.md has the whole protocol.
//
// | rule | says | without it |
// |---|---|---|
// | stand still | A replica counts if it held its accepts from its snapshot until all had theirs | keys of two moments |
// | one ring | Snapshots are taken and read in one epoch | new primaries go on meanwhile |
// | majorities | A majority of each write group counts, and nobody who recovers | a chosen state is missed |
// | highest ballot | A key has the state with the highest ballot among those who count | the same |
// | snapshot | Nothing that a replica accepted after its release is read | keys of two moments |
// | settle | An intent takes effect if its first key lists the attempt in the same cut | half of a transaction |
// | renew the undecided | A key whose ballots do not show a chosen state is written again | it is chosen unnoticed |
// | renew intents | So is a key with an intent, and in a base also its first key | its commit is not noticed |
// | old proposals | A base asks all primaries, or is read in a later epoch than its cursor | one is chosen unnoticed |
import { type Ballot, compareBallots, coversMajorities } from "@coterie/caspaxos";
import type { NodeId, RowKey } from "@coterie/core";
import type { LinearizableState } from "../linearizable/linearizable-state.ts";
import type { LinearizablePlacement } from "../linearizable/round.ts";
import { fateOf, finished } from "./steps.ts";

/** What one replica had accepted for a key when it took its snapshot. */
export interface CutVote {
  readonly node: NodeId;
  /** Undefined: nothing. */
  readonly ballot: Ballot | undefined;
  /** False if the replica did not stand still with the others, or if it recovers. */
  readonly counts: boolean;
}

export interface CutVerdict {
  /** The ballot of the key's state in the cut. Undefined: the key has no state. */
  readonly ballot: Ballot | undefined;
  /** The replicas that have this state. */
  readonly holders: readonly NodeId[];
  /**
   * The state is chosen, and no replica has a later proposal. Otherwise one more acceptance can change what clients
   * see, at a replica that the next cut does not reach.
   */
  readonly isDecided: boolean;
}

/** The state that a round with these replicas would build on. Those who count must be a majority of each group. */
export function cutVerdict(
  writeGroups: LinearizablePlacement["writeGroups"],
  n: number,
  votes: readonly CutVote[],
): CutVerdict {
  let ballot: Ballot | undefined;
  for (const vote of votes) if (vote.counts && order(vote.ballot, ballot) > 0) ballot = vote.ballot;
  const holders = votes.filter((vote) => order(vote.ballot, ballot) === 0).map(({ node }) => node);
  const isLatest = votes.every((vote) => order(vote.ballot, ballot) <= 0);
  const isDecided = isLatest && coversMajorities(writeGroups, new Set(holders), n);
  return { ballot, holders, isDecided };
}

/** The key that decides whether this one gets a new value. Undefined if no transaction is about to write it. */
export function decidingRowOf(state: LinearizableState | undefined): RowKey | undefined {
  return state?.intent?.write && state.intent.attempt.firstRow;
}

/** What a reader would find after the power cut. `first` is the state of `decidingRowOf`, in the same cut. */
export function settled(
  state: LinearizableState | undefined,
  first: Pick<LinearizableState, "commits"> | undefined,
): LinearizableState | undefined {
  if (state?.intent === undefined) return state;
  const fate = fateOf(first, state.intent.attempt);
  return fate.type === "committed" ? finished(state, fate.version) : state;
}

function order(a: Ballot | undefined, b: Ballot | undefined): number {
  return a && b ? compareBallots(a, b) : Number(a !== undefined) - Number(b !== undefined);
}
