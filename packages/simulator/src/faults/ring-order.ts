import type { MessageInitShape } from "@bufbuild/protobuf";
import type { SeededRandom } from "@coterie/core";
import type {
  BeginRingChangeRequestSchema,
  AmendRingChangeRequest_Order as Order,
} from "@coterie/wire";
import type { SimulatedMachine } from "../cluster/simulated-machine.ts";
import type { FaultParts } from "./fault-parts.ts";

/** A ring change as an operator orders it. */
export type RingOrder = NonNullable<
  MessageInitShape<typeof BeginRingChangeRequestSchema>["change"]
>;

/** The default N. The operators of a run try to leave no fewer owners, but their orders can overlap. */
export const OWNERS_MIN = 3;

/** What an operator has for work that takes many orders. */
export interface OperatorParts extends FaultParts {
  readonly random: SeededRandom;
  /** These send an order to a node that runs, and return its answer. */
  readonly operators: {
    order(node: SimulatedMachine, change: RingOrder): Promise<string>;
    amend(node: SimulatedMachine, order: Order, gone?: readonly string[]): Promise<string>;
  };
  /** False when everything heals. Then no further node is stopped or given up. */
  readonly isActive: () => boolean;
}
