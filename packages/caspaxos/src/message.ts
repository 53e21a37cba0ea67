import type { Ballot } from "./ballot.ts";
import type { Membership } from "./membership.ts";

/** What a proposer asks acceptors to accept: the whole new state of the register. */
export interface Proposal {
  readonly ballot: Ballot;
  /** The members that decided when this was proposed. This membership was chosen, and not only proposed. */
  readonly base: Membership;
  /** The members that decide from now on: the base, or a change of it. */
  readonly membership: Membership;
  /** Undefined if nothing was ever written. */
  readonly value: Uint8Array | undefined;
}

/** What any proposal has. An acceptor looks at nothing else, so registers may have proposals of their own. */
export interface Balloted {
  readonly ballot: Ballot;
}

/** First phase. The acceptor must promise to accept no older ballot, and say what it has accepted. */
interface PrepareRequest {
  readonly type: "prepare";
  readonly ballot: Ballot;
}

/** Second phase. The acceptor must accept the proposal. */
interface AcceptRequest<P extends Balloted = Proposal> {
  readonly type: "accept";
  readonly proposal: P;
}

export type Request<P extends Balloted = Proposal> = PrepareRequest | AcceptRequest<P>;

interface PromiseReply<P extends Balloted = Proposal> {
  readonly type: "promise";
  readonly ballot: Ballot;
  readonly accepted: P | undefined;
}

interface AcceptedReply {
  readonly type: "accepted";
  readonly ballot: Ballot;
}

/** The acceptor has promised a newer ballot, which the proposer must exceed. */
export interface ConflictReply {
  readonly type: "conflict";
  readonly ballot: Ballot;
  readonly promised: Ballot;
}

/** `ballot` is always the ballot of the request. */
export type Reply<P extends Balloted = Proposal> = PromiseReply<P> | AcceptedReply | ConflictReply;
