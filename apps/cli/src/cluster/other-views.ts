// A node that is cut off takes the others for dead, and they take it for dead. This machine may reach both sides.
import { bytesEqual, nodesInWords } from "@coterie/core";
import type { GetStatusResponse } from "@coterie/wire";
import { CliError } from "../cli-error.ts";
import { clusterAddresses } from "../shared/connection/cluster-address.ts";
import { ClusterAdmin } from "../shared/connection/cluster-admin.ts";
import type { ClusterOptions } from "../shared/connection/cluster-options.ts";

/** A machine that is switched off makes a command wait this long. One that gives nodes up waits longer. */
const SIGN_MS = { toShow: 1_500, toGiveUp: 5_000 };
/** A node waits for those that it cannot reach before it answers. */
const VIEW_MS = 5_000;

/** The cluster as one node sees it, and where that node has answered. */
export interface View {
  readonly address: string;
  readonly status: GetStatusResponse;
}

export function hearsMajority({ nodes }: GetStatusResponse): boolean {
  const owners = nodes.filter(({ owner }) => owner);
  return 2 * owners.filter(({ uptimeMs }) => uptimeMs > 0).length > owners.length;
}

/** The views of the nodes that do not answer the node of `status`, but do answer this machine. Default: all owners. */
export async function viewsOfUnheard(
  options: ClusterOptions,
  status: GetStatusResponse,
  among?: readonly string[],
): Promise<View[]> {
  const unheard = status.nodes.filter(
    ({ id, owner, uptimeMs }) => uptimeMs === 0 && (among?.includes(id) ?? owner),
  );
  if (unheard.length === 0) return [];
  const heard = status.nodes.filter(({ uptimeMs }) => uptimeMs > 0).map(({ address }) => address);
  // A given address may lead to any node, for example through a tunnel.
  const given = clusterAddresses(options.cluster).filter((address) => !heard.includes(address));
  const addresses = new Set([...unheard.map(({ address }) => address).filter(Boolean), ...given]);
  const cluster = new ClusterAdmin(options);
  const signMs = among === undefined ? SIGN_MS.toShow : SIGN_MS.toGiveUp;
  const views = new Map<string, View>();
  const ask = async (address: string): Promise<void> => {
    const [data, admin] = [cluster.openForData(address), cluster.open(address)];
    try {
      const sign = await data.getTopology({}, { timeoutMs: signMs });
      if (sign.type !== "ok" || !bytesEqual(sign.response.clusterId, status.clusterId)) return;
      const view = await admin.getStatus({}, { timeoutMs: VIEW_MS });
      // A new node may have the address of a lost one.
      if (view.type === "ok" && unheard.some(({ id }) => id === view.response.answeredBy))
        views.set(view.response.answeredBy, { address, status: view.response });
    } finally {
      data.close();
      admin.close();
    }
  };
  await Promise.all([...addresses].map(ask));
  return [...views.values()];
}

/** Says that these nodes run, although the node `by` does not hear them. */
export function disagreementInWords(by: string, running: readonly string[]): string {
  const [answer, them] = running.length === 1 ? ["answers", "it"] : ["answer", "them"];
  const who = nodesInWords(running.toSorted());
  return `The nodes disagree: ${who} ${answer} this machine, but ${by} does not hear ${them}. If that lasts, repair the network between them. Give up none of these nodes`;
}

/** Says why the view of this node is not shown. Only the node itself knows if DNS or its release is the cause. */
export function minorityInWords({ answeredBy, nodes }: GetStatusResponse): string {
  const fault = nodes.find(({ nameFault }) => nameFault !== undefined)?.nameFault;
  const cause = fault === undefined ? "" : ` On ${answeredBy}, ${fault}.`;
  const degraded = nodes.find(({ id }) => id === answeredBy)?.degraded;
  const trouble = degraded ? ` ${answeredBy} says: ${degraded}.` : "";
  return `Node ${answeredBy} does not reach most nodes, so another one has answered.${cause}${trouble}`;
}

/** Throws `CliError` if one of these nodes, which the cluster is to take for lost, still serves. */
export async function refuseToGiveUpServing(
  options: ClusterOptions,
  gone: readonly string[],
): Promise<void> {
  if (gone.length === 0) return;
  const status = await new ClusterAdmin(options).ask("getStatus", {});
  const serving = (await viewsOfUnheard(options, status, gone)).map(
    (each) => each.status.answeredBy,
  );
  if (serving.length === 0) return;
  const otherwise = "If you must give one up all the same, stop it first. Nothing was changed";
  throw new CliError("invalid", `${disagreementInWords(status.answeredBy, serving)}. ${otherwise}`);
}
