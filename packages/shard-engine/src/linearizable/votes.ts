import {
  answer,
  type Ballot,
  ballotAfter,
  compareBallots,
  LINEARIZABLE_RULES,
  NO_BALLOT,
  type ReplicaStanding,
} from "@coterie/caspaxos";
import { assert } from "@coterie/core";
import type {
  LinearizableProposal,
  PaxosReply,
  PaxosRequest,
} from "../commands/linearizable-commands.ts";

/** What a replica holds of one linearizable key. All of it is durable. */
export interface LinearizableRow {
  /** The lowest ballot that the replica still votes for. */
  readonly promised: Ballot;
  readonly accepted: LinearizableProposal | undefined;
}

export const EMPTY_LINEARIZABLE_ROW: LinearizableRow = { promised: NO_BALLOT, accepted: undefined };

/**
 * What a replica must do. `row` is made durable first, and then `reply` is sent (rule 4). If `row` is undefined, what
 * the reply says is in the store already, or will be with the open transaction.
 */
export type Vote =
  | { readonly type: "vote"; readonly row: LinearizableRow | undefined; readonly reply: PaxosReply }
  | Abstention;

/** Why a replica says nothing. Nothing was written. */
export interface Abstention {
  readonly type: "abstains";
  /** `epoch`: the round belongs to another ring. `recovering`: the replica may have forgotten something. */
  readonly reason: "epoch" | "recovering";
}

const OTHER_EPOCH: Abstention = { type: "abstains", reason: "epoch" };
const RECOVERING: Abstention = { type: "abstains", reason: "recovering" };

/** Decides on a message of a round that was begun in `epoch`. */
export function vote(
  row: LinearizableRow,
  request: PaxosRequest,
  epoch: number,
  standing: ReplicaStanding,
): Vote {
  if (!LINEARIZABLE_RULES.isOneRound(epoch, standing.epoch)) return OTHER_EPOCH;
  if (!LINEARIZABLE_RULES.mayVote(standing)) return RECOVERING;
  if (request.type === "prepare" && !LINEARIZABLE_RULES.mayTell(standing)) return RECOVERING;
  if (request.type === "accept" && isSame(request.proposal.ballot, row.accepted?.ballot)) {
    return { type: "vote", row: undefined, reply: { type: "accepted" } };
  }
  const effect = answer(row, request);
  const { reply } = effect;
  if (effect.type === "reply" || reply.type === "conflict") {
    return { type: "vote", row: undefined, reply: { type: "outvoted", promised: row.promised } };
  }
  if (reply.type === "promise") {
    return {
      type: "vote",
      row: effect.state,
      reply: { type: "promise", accepted: reply.accepted },
    };
  }
  const promised = ballotAfter(reply.ballot);
  return { type: "vote", row: { ...effect.state, promised }, reply: { type: "accepted" } };
}

/**
 * Takes a copy of what another replica has accepted, if it is newer (rule 8). `readIn` is the epoch in which it was
 * read. Returns the new row, or undefined if the row stays as it is.
 */
export function takeCopy(
  row: LinearizableRow,
  copy: LinearizableProposal,
  readIn: number,
  standing: ReplicaStanding,
): LinearizableRow | undefined | Abstention {
  if (!LINEARIZABLE_RULES.isOneRound(readIn, standing.epoch)) return OTHER_EPOCH;
  if (!LINEARIZABLE_RULES.mayVote(standing)) return RECOVERING;
  const { accepted, promised } = row;
  if (!LINEARIZABLE_RULES.mayTake(copy.ballot, accepted?.ballot, promised, standing.epoch)) {
    return undefined;
  }
  const implied = ballotAfter(copy.ballot);
  return {
    promised: compareBallots(promised, implied) > 0 ? promised : implied,
    accepted: copy,
  };
}

/** Returns the row that is to replace `held`, after it has asserted that the replica takes nothing back. */
export function following(held: LinearizableRow, row: LinearizableRow): LinearizableRow {
  const [before, after] = [held.accepted?.ballot ?? NO_BALLOT, row.accepted?.ballot ?? NO_BALLOT];
  assert(compareBallots(row.promised, held.promised) >= 0, "a replica keeps its promise");
  assert(compareBallots(after, before) >= 0, "a replica never goes back to an older proposal");
  assert(compareBallots(row.promised, after) >= 0, "a replica has promised what it has accepted");
  return row;
}

/** What a replica tells a reader or another replica of a linearizable key. */
export function tellRow(
  row: LinearizableRow,
  epoch: number,
  standing: ReplicaStanding,
): LinearizableRow | Abstention {
  if (!LINEARIZABLE_RULES.isOneRound(epoch, standing.epoch)) return OTHER_EPOCH;
  return LINEARIZABLE_RULES.mayTell(standing) ? row : RECOVERING;
}

/**
 * Whether a recovering replica deletes a row that is newer than what all replicas that it has read have. A row that was
 * accepted before the first epoch in which this replica votes again may come from an old copy of its disk. It could
 * bring back a key that was dropped, or outvote a state that all primaries have told a reader since (rule 7).
 *
 * Any other row stays, and is replaced if theirs is newer. A replica that has lost nothing would have it, too.
 * This replica may lack votes, but they count only in epochs in which it votes on nothing (rule 5).
 */
export function isForgotten({ accepted }: LinearizableRow, { recovery }: ReplicaStanding): boolean {
  if (recovery === undefined) return false;
  return accepted === undefined || LINEARIZABLE_RULES.epochOf(accepted.ballot) < recovery;
}

/** Whether a replica may drop a deleted key whose primaries all held `ballot` in epoch `agreedIn` (rule 9). */
export function isDroppable(
  { promised, accepted }: LinearizableRow,
  ballot: Ballot,
  agreedIn: number,
  standing: ReplicaStanding,
): boolean {
  return (
    isSame(ballot, accepted?.ballot) &&
    LINEARIZABLE_RULES.mayTell(standing) &&
    LINEARIZABLE_RULES.mayDrop(agreedIn, promised, standing.epoch)
  );
}

function isSame(a: Ballot, b: Ballot | undefined): boolean {
  return b !== undefined && compareBallots(a, b) === 0;
}
