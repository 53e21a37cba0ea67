import type { ProtocolState } from "../cluster/protocol-state.ts";
import type { SimulatedCluster } from "../cluster/simulated-cluster.ts";
import type { World } from "../world/world.ts";
import type { FaultKind } from "./fault.ts";

/** What a run gives to all who carry out its faults. */
export interface FaultParts {
  readonly world: World;
  readonly cluster: SimulatedCluster;
  /** Whether this operation was acknowledged to a client. */
  readonly isPromised: (operationId: string) => boolean;
  readonly reach: (state: ProtocolState) => void;
  /** Notes that a fault was done. Faults that did not fit their moment are not counted. */
  readonly count: (kind: FaultKind) => void;
}
