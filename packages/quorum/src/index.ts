export { type AskQuorumOptions, askQuorum, type QuorumAnswers } from "./ask-quorum.ts";
export type { Bucket } from "./bucket.ts";
export { Coordinator, type CoordinatorCounts, type CoordinatorOptions } from "./coordinator.ts";
export type { Increment } from "./linearizable/increment.ts";
export {
  LinearizableCoordinator,
  type LinearizableCoordinatorOptions,
  type LinearizablePorts,
} from "./linearizable/linearizable-coordinator.ts";
export type {
  AcceptedRead,
  LinearizableKey,
  LinearizableReplicas,
  NoAnswer,
  ReplicaCallOptions,
} from "./linearizable/linearizable-replicas.ts";
export type {
  LinearizableChange,
  LinearizableContent,
  LinearizableState,
} from "./linearizable/linearizable-state.ts";
export type { ChangeOutcome, ReadOutcome } from "./linearizable/pending-request.ts";
export type { LinearizablePlacement } from "./linearizable/round.ts";
export type {
  Failed,
  FailureReason,
  GetOutcome,
  Invalid,
  RequestFault,
  WriteOutcome,
} from "./outcomes.ts";
export type { QuorumOutcome, QuorumShape, ReplicaGroup, Role } from "./quorum-tally.ts";
export type { HedgeOptions } from "./read/hedge-budget.ts";
export type { ReadRequest } from "./read/read.ts";
export { type Candidate, ReadQuorum, type ReadReply } from "./read/read-quorum.ts";
export type { ReadRepairOptions } from "./read/read-repair.ts";
export type { Receipt } from "./receipt.ts";
export type { ReplicaFailure, ReplicaRefusalReason, ReplicaRefused } from "./replica-failure.ts";
export type {
  LocalMint,
  MergeOptions,
  MintStaged,
  Placement,
  Ports,
  ReadOptions,
  ReplicaRead,
  Replicas,
  ReplicaWrite,
  Want,
} from "./replicas.ts";
export { checkStore } from "./replicated/check-store.ts";
export { QuorumError, type WriteResult } from "./replicated/quorum-error.ts";
export type { QuorumStore } from "./replicated/quorum-store.ts";
export { type ReadResult, type Replicated, replicated } from "./replicated/replicated.ts";
export type { ReplicatedOptions } from "./replicated/settings.ts";
export type { RepairResult } from "./replicated/store-repair.ts";
export {
  type Consistency,
  type Level,
  type RequiredCount,
  requiredCount,
} from "./required-count.ts";
export {
  type Acknowledgement,
  WriteQuorum,
  type WriteReply,
  type WriteVerdict,
} from "./write/write-quorum.ts";
export type { WriteRequest } from "./write/write-state.ts";
