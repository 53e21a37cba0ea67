import type { Command } from "@commander-js/extra-typings";
import { nodesInWords } from "@coterie/core";
import type { GetStatusResponse } from "@coterie/wire";
import { CliError } from "../cli-error.ts";
import { clusterAddresses } from "../shared/connection/cluster-address.ts";
import {
  ClusterAdmin,
  callOf,
  type RequestOf,
  type ResponseOf,
} from "../shared/connection/cluster-admin.ts";
import type { ClusterOptions } from "../shared/connection/cluster-options.ts";
import { notEmpty } from "../shared/input/not-empty.ts";
import { sharedOptions } from "../shared/input/option-types.ts";

/** The calls that are about the node which answers them. */
type OfOneNode = "backUp" | "drainHints" | "listHints";

export const addNodeOption = sharedOptions((command: Command, what: string) =>
  command.option("--node <id>", `${what} (default: the first one in --cluster)`, notEmpty),
);

/**
 * Sends a call to the node of `--node`, through any address of the cluster. An address cannot choose the node behind a
 * load balancer, or one that a tunnel does not lead to. Without `--node`, the call goes to the first address.
 */
export async function askOneNode<M extends OfOneNode>(
  options: ClusterOptions & { readonly node?: string },
  kind: "read" | "write",
  method: M,
  request: RequestOf<M>,
): Promise<ResponseOf<M>> {
  const { node: nodeId } = options;
  const call = callOf(method, request);
  if (nodeId === undefined) {
    const [first] = clusterAddresses(options.cluster);
    return new ClusterAdmin({ ...options, cluster: first! }).send(kind, call);
  }
  const cluster = new ClusterAdmin(options);
  checkIsMember(await cluster.ask("getStatus", {}), nodeId);
  return cluster.send(kind, (admin, asked) => call(admin, { ...asked, nodeId }));
}

/** Throws `CliError` if `--node` names no node of the cluster. */
export function checkIsMember({ nodes }: GetStatusResponse, nodeId: string): void {
  if (nodes.some(({ id }) => id === nodeId)) return;
  const known = nodesInWords(nodes.map(({ id }) => id).sort());
  throw new CliError("usage", `there is no node "${nodeId}"; the nodes are ${known}`);
}
