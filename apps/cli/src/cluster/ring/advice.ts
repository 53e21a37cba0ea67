import { nodesInWords } from "@coterie/core";
import type { RingAdvice } from "@coterie/wire";
import { ClusterAdmin } from "../../shared/connection/cluster-admin.ts";
import type { ClusterOptions } from "../../shared/connection/cluster-options.ts";
import { commandToPaste } from "../../shared/connection/command-to-paste.ts";
import { note, type Terminal } from "../../shared/output/terminal.ts";
import { disagreementInWords, refuseToGiveUpServing, viewsOfUnheard } from "../other-views.ts";
import { byId } from "../status/node-status.ts";

/** Undefined if no owner and no disk is lost, or if the node has a release that gives no advice. */
async function askAdvice(options: ClusterOptions): Promise<RingAdvice | undefined> {
  const cluster = new ClusterAdmin(options);
  return (await cluster.ask("getRingChange", { advice: true })).advice;
}

/** The same, but if owners that seem lost still answer this machine, the advice is to repair the network. */
export async function askCheckedAdvice(options: ClusterOptions): Promise<RingAdvice | undefined> {
  const advice = await askAdvice(options);
  const lost = advice?.lost.filter((id) => !advice.givenUp.includes(id)) ?? [];
  if (lost.length === 0) return advice;
  const status = await new ClusterAdmin(options).ask("getStatus", {});
  const running = (await viewsOfUnheard(options, status))
    .map((each) => each.status.answeredBy)
    .filter((id) => lost.includes(id));
  if (running.length === 0) return advice;
  const text = `${disagreementInWords(status.answeredBy, running)}.`;
  return { ...advice!, lost: [], atRisk: [], text, command: [], flags: [] };
}

/** The lines that lead to the next command. The harmless way comes first, and the cost before the command. */
export function adviceInWords(
  terminal: Pick<Terminal, "env">,
  options: ClusterOptions,
  advice: RingAdvice | undefined,
): string[] {
  if (advice === undefined || advice.text === "") return [];
  const { givenUp, text, command, flags } = advice;
  const lost = advice.lost
    .filter((id) => !givenUp.includes(id))
    .sort((a, b) => byId({ id: a }, { id: b }));
  const harmless = `Start ${nodesInWords(lost)} again, or repair the network.`;
  const warning = "The rest of this advice is only for nodes that are switched off for ever.";
  return [
    ...(lost.length === 0 ? [] : [advice.undecided ? harmless : `${harmless} ${warning}`]),
    ...risksInWords(advice),
    text,
    ...(command.length > 0 ? [`Next: ${commandToPaste(terminal, command, options, flags)}`] : []),
  ];
}

/**
 * For a command that is about to give data up: names the buckets, and what can happen to them. With `acceptsLoss`, it
 * throws `CliError` if one of the owners that seem lost still serves.
 */
export async function noteRisks(
  terminal: Terminal,
  options: ClusterOptions,
  acceptsLoss = false,
): Promise<void> {
  const advice = await askAdvice(options);
  if (acceptsLoss) await refuseToGiveUpServing(options, advice?.lost ?? []);
  for (const line of advice === undefined ? [] : risksInWords(advice)) note(terminal, line);
}

function risksInWords({ withoutData, atRisk }: RingAdvice): string[] {
  if (atRisk.length === 0) return [];
  const head = `Without the data of ${nodesInWords(withoutData)}, these buckets are at risk:`;
  return [head, ...atRisk.map((risk) => `  ${risk}`)];
}

export function adviceToJson({ lost, atRisk, text, command, flags }: RingAdvice) {
  return { lost, atRisk, text, command, flags };
}
