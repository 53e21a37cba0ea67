import { AmendRingChangeRequest_Order as Order } from "@coterie/wire";
import { ClusterAdmin } from "../../shared/connection/cluster-admin.ts";
import type { ClusterOptions } from "../../shared/connection/cluster-options.ts";
import { printJson, type Terminal } from "../../shared/output/terminal.ts";
import { noteRisks } from "./advice.ts";
import { printState, stateToJson } from "./state-text.ts";

export interface Amendment {
  readonly order: Order;
  readonly acceptLoss?: boolean;
  readonly throttle?: number;
  readonly gone?: string[];
  readonly region?: string;
}

/**
 * Sends an order about the ring, and prints the state of the ring afterwards. The order names the change that is in
 * progress now. So if it is repeated, it does not meet another one.
 */
export async function amendChange(
  terminal: Terminal,
  options: ClusterOptions,
  amendment: Amendment,
): Promise<void> {
  const cluster = new ClusterAdmin(options);
  const isAboutChange = amendment.order !== Order.FORCE;
  if (amendment.acceptLoss || amendment.order === Order.ABORT)
    await noteRisks(terminal, options, amendment.acceptLoss);
  const id = isAboutChange ? await idOfChange(cluster) : "";
  const { state } = await cluster.command("amendRingChange", { ...amendment, id });
  if (options.json) printJson(terminal, stateToJson(state!));
  else printState(terminal, state!);
}

/** Empty if no change is in progress. Then the node says so. */
async function idOfChange(cluster: ClusterAdmin): Promise<string> {
  const { state } = await cluster.ask("getRingChange", { newest: true });
  return state?.id ?? "";
}
