// For the other packages of Coterie. These names may change in any release.
export type { LinearizableProposal, PaxosReply, PaxosRequest } from "./linearizable/messages.ts";
export {
  ballotAfter,
  COUNTERS,
  coversMajorities,
  LINEARIZABLE_RULES,
  majorityOf,
  type ReplicaStanding,
} from "./linearizable/rules.ts";
export { jsonValuesOfState, STATE_FORM, summaryOf } from "./linearizable/state-summary.ts";
