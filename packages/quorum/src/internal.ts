// For the other packages of Coterie. These names may change in any release.

export { summaryOf as summaryOfLinearizableState } from "@coterie/caspaxos";
export { inAskingOrder, type Lateness } from "./lateness.ts";
export {
  applyChange,
  EXPIRY_UNSURE,
  isExpired,
  lastVersion,
  mayHaveExpired,
  visibleVersion,
} from "./linearizable/linearizable-state.ts";
export { nodesOf, readVerdict } from "./linearizable/round.ts";
export {
  decodeIntent,
  encodeIntent,
  encodeState,
  readableState as readableLinearizableState,
} from "./linearizable/state-codec.ts";
export { groupsOf, inRegions } from "./quorum-tally.ts";
export { UNREAD } from "./range/compare-answers.ts";
export type { Found, Wanted } from "./read/wider-read.ts";
export { receiptOf } from "./receipt.ts";
export { type Listener, listenTo } from "./replica-calls.ts";
export { detailOf } from "./replica-failure.ts";
export type { RegionPlacement } from "./replicas.ts";
export { RequestTimers } from "./request-timers.ts";
export { forStrictQuorum } from "./strict-reply.ts";
export { isLedBy } from "./transactions/attempt-id.ts";
export { type CutVote, cutVerdict, decidingRowOf, settled } from "./transactions/cut.ts";
export { givenUp, type Intents, type VisibleRead } from "./transactions/intents.ts";
export { paced } from "./transactions/paced.ts";
export type { Registers } from "./transactions/registers.ts";
export {
  applyStep,
  fateOf,
  type KeyStep,
  type StepResult,
  VALUES_BYTES_MAX,
} from "./transactions/steps.ts";
export {
  type CommitOutcome,
  type TransactionKey,
  Transactions,
} from "./transactions/transactions.ts";
export { Relay } from "./write/relay.ts";
export { tooFewOwners } from "./write/write-quorum.ts";
export type { OwnWrite } from "./write/write-state.ts";
