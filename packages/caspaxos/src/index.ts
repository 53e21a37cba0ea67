export { type AcceptorState, answer, EMPTY_ACCEPTOR } from "./acceptor.ts";
export { type Ballot, compareBallots, NO_BALLOT } from "./ballot.ts";
export {
  decodeAcceptorState,
  decodeReply,
  decodeRequest,
  encodeAcceptorState,
  encodeReply,
  encodeRequest,
} from "./codec.ts";
export type { LinearizableProposal, PaxosReply, PaxosRequest } from "./linearizable/messages.ts";
export {
  ballotAfter,
  COUNTERS,
  coversMajorities,
  LINEARIZABLE_RULES,
  majorityOf,
  type NodeGroup,
  type ReplicaStanding,
} from "./linearizable/rules.ts";
export { jsonValuesOfState, STATE_FORM, summaryOf } from "./linearizable/state-summary.ts";
export { type AcceptorSets, founders, type Membership } from "./membership.ts";
export type { Proposal, Reply, Request } from "./message.ts";
export type { Change, Outcome } from "./outcome.ts";
export { Proposer } from "./proposer.ts";
export type { ProposerEffect, ProposerOptions, ProposerState } from "./proposer-state.ts";
export type { Phase, PreparePhase } from "./round.ts";
