export { Campaign, type CampaignSums } from "./campaign.ts";
export { checkConvergence } from "./checkers/convergence.ts";
export { type Evidence, judge } from "./checkers/judge.ts";
export type { Violation } from "./checkers/violation.ts";
export { CounterLoad } from "./clients/counter-load.ts";
export { LinearizableLoad } from "./clients/linearizable-load.ts";
export { RecordedClient } from "./clients/recorded-client.ts";
export type { FinalState, ReplicaState } from "./cluster/final-state.ts";
export { PROTOCOL_STATES, type ProtocolState } from "./cluster/protocol-state.ts";
export {
  describeFault,
  FAULT_KINDS,
  type Fault,
  type FaultKind,
  isFaultKind,
  type PlannedFault,
} from "./faults/fault.ts";
export { whyNoRegions } from "./faults/region-plan.ts";
export {
  type CallOutcome,
  type CallReceipt,
  History,
  type LateCall,
  type ReadRecord,
  type WriteRecord,
} from "./history/history.ts";
export {
  checkLinearizable,
  type Linearizability,
  type Operation,
  type SequentialModel,
} from "./linearizability/linearizable.ts";
export {
  checkRegisters,
  type KeyedOperation,
  type RegisterInput,
  type RegisterOutput,
  registerModel,
} from "./linearizability/register.ts";
export { historyToText, RegisterHistory } from "./linearizability/register-history.ts";
export { type Minimised, type MinimiseLimits, minimise } from "./minimise.ts";
export { record } from "./record.ts";
export type { Recording } from "./recording/recording.ts";
export { Scenario, type ScenarioOptions } from "./scenario/scenario.ts";
export { ScenarioClient, type Told, type ToldValues } from "./scenario/scenario-client.ts";
export { type SeedResult, type SeedsOptions, simulateSeeds } from "./simulate-seeds.ts";
export { simulate } from "./simulation.ts";
export type { SimulationOptions, SimulationReport } from "./simulation-report.ts";
export { SWITCHES } from "./simulation-report.ts";
export { EventLog, type LoggedEvent } from "./world/event-log.ts";
export { shorten, timelineOf } from "./world/timeline.ts";
