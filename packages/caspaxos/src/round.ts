import type { NodeId } from "@coterie/core";
import { type Ballot, compareBallots } from "./ballot.ts";
import { type AcceptorSets, type Membership, sameMembership } from "./membership.ts";
import type { Proposal } from "./message.ts";
import { isSettled, setsThatChoose, shortfalls } from "./quorum.ts";

/** The first phase of a round. */
export interface PreparePhase {
  readonly type: "prepare";
  readonly ballot: Ballot;
  /** The newest membership that was known to be chosen when the round began. Later news counts for later rounds. */
  readonly known: Membership;
  readonly asked: readonly NodeId[];
  /** For each acceptor that has promised: the proposal that it had accepted by then. */
  readonly promises: ReadonlyMap<NodeId, Proposal | undefined>;
  readonly refused: readonly NodeId[];
  readonly resendAtMs: number;
}

/** Why a proposal is made. */
export type Intent =
  /** Writes the effect of the change. */
  | { readonly type: "write" }
  /** Proposes the state as it was read, so that it is chosen. For reads, refusals and closing rounds. */
  | { readonly type: "keep"; readonly refusal: string | undefined }
  /** Completes another proposer's change of membership, which must be chosen before anything builds on it. */
  | { readonly type: "complete" };

/** The second phase of a round. */
export interface AcceptPhase {
  readonly type: "accept";
  readonly proposal: Proposal;
  readonly intent: Intent;
  readonly accepted: readonly NodeId[];
  readonly refused: readonly NodeId[];
  readonly resendAtMs: number;
}

/** The pause between two rounds. The proposer was outvoted, and gives the other one time to finish. */
interface BackoffPhase {
  readonly type: "backoff";
  readonly untilMs: number;
}

export type Phase = PreparePhase | AcceptPhase | BackoffPhase;

/** The accepted proposal with the highest ballot. It is the state to build on. */
export function highestAccepted({ promises }: PreparePhase): Proposal | undefined {
  let highest: Proposal | undefined;
  for (const proposal of promises.values()) {
    if (proposal === undefined) continue;
    if (highest === undefined || compareBallots(proposal.ballot, highest.ballot) > 0) {
      highest = proposal;
    }
  }
  return highest;
}

/**
 * The sets that must each give a majority of promises before a proposal may build on `read`. `read` is the highest
 * accepted proposal so far. It names sets of its own, so a further promise can add sets.
 *
 * `known` is a membership that is known to be chosen. If the membership of `read` is not known to be
 * chosen, its base is asked as well, because others may still decide under it. If `read` is older than
 * `known` or has lost against it, the sets of `known` are asked too, because they know the newer state.
 */
export function setsThatCover(read: Proposal | undefined, known: Membership): AcceptorSets {
  if (read === undefined) return known.sets;
  if (sameMembership(read.membership, known)) return known.sets;
  if (isNewer(read, known)) return setsThatChoose(read);
  return [...setsThatChoose(read), ...known.sets];
}

/**
 * The state that a proposal may build on now. Undefined while a set lacks its majority, or if the state is known to be
 * outdated.
 */
export function coveredRead(
  phase: PreparePhase,
): { readonly read: Proposal | undefined } | undefined {
  const { known } = phase;
  const read = highestAccepted(phase);
  const promised = [...phase.promises.keys()];
  if (shortfalls(setsThatCover(read, known), promised).length > 0) return undefined;
  const current =
    read === undefined
      ? known.version === 0
      : isNewer(read, known) || sameMembership(read.membership, known);
  return current ? { read } : undefined;
}

/** Whether `read` changes the membership and is not known to be chosen. */
export function mustBeCompleted(read: Proposal, known: Membership): boolean {
  return !isSettled(read) && isNewer(read, known);
}

function isNewer({ membership }: Proposal, known: Membership): boolean {
  return membership.version > known.version;
}
