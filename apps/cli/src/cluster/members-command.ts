import type { Command } from "@commander-js/extra-typings";
import type { GetStatusResponse, NodeStatus } from "@coterie/wire";
import { ClusterAdmin } from "../shared/connection/cluster-admin.ts";
import { addClusterOptions } from "../shared/connection/cluster-options.ts";
import { durationToText, table } from "../shared/output/table.ts";
import { colors, print, printJson, type Terminal } from "../shared/output/terminal.ts";
import { silenceOf } from "./status/node-silence.ts";

export function define(command: Command, terminal: Terminal): void {
  addClusterOptions(command).action(async (options) => {
    const response = await new ClusterAdmin(options).ask("getStatus", {});
    if (options.json) printJson(terminal, membersToJson(response));
    else print(terminal, membersToText(terminal, response));
  });
}

export const help = (program: string): string => `
Shows the members as one node sees them:
  incarnation  how often the member had to refute that it is dead (SWIM)
  phi          suspicion that it has failed: 1 is wrong in 1 case of 10, 3 in 1 of 1,000
  latency      moving average and 95th percentile of its response times
  circuit      open or half-open: the member does not answer, and calls go to others
  health       how slow the member considers itself: 0 (healthy) to 8
A member that reports a failing disk, a wrong clock or slowness is shown as degraded, with the reason.

Examples:
  ${program} members
  ${program} members --cluster 127.0.0.1:7401 --json`;

function membersToJson({ nodes, answeredBy }: GetStatusResponse) {
  return {
    members: nodes.map((node) => ({
      id: node.id,
      address: node.address,
      state: node.state,
      incarnation: node.incarnation,
      version: node.version,
      phi: node.phi,
      latencyMs: node.latencyMs,
      latencyP95Ms: node.latencyP95Ms,
      circuit: node.circuit,
      localHealth: node.localHealth,
      degraded: node.degraded,
      uptimeMs: node.uptimeMs,
    })),
    answeredBy,
  };
}

export function membersToText(terminal: Terminal, response: GetStatusResponse): string {
  const head = [
    "member",
    "state",
    "incarnation",
    "phi",
    "latency",
    "p95",
    "circuit",
    "health",
    "address",
  ];
  const rows = response.nodes.map((node) => row(terminal, node, response.answeredBy));
  return table(terminal, [...head, "version", "up for", ""], rows);
}

function row(terminal: Terminal, node: NodeStatus, answeredBy: string): string[] {
  const { green, yellow, red, dim } = colors(terminal);
  const paint = { alive: green, suspect: yellow, dead: red }[node.state] ?? dim;
  const isSelf = node.id === answeredBy;
  const ms = (value: number): string => (isSelf ? "" : `${value.toFixed(1)} ms`);
  return [
    node.id,
    paint(node.state),
    node.incarnation.toString(),
    isSelf ? "" : node.phi.toFixed(2),
    ms(node.latencyMs),
    ms(node.latencyP95Ms),
    node.circuit === "closed" ? node.circuit : yellow(node.circuit),
    node.localHealth.toString(),
    node.address,
    node.version,
    node.uptimeMs > 0 ? durationToText(node.uptimeMs) : "",
    [silenceOf(node) ?? "", node.degraded && `degraded: ${node.degraded}`]
      .filter((trouble) => trouble !== "")
      .map(yellow)
      .join(", "),
  ];
}
