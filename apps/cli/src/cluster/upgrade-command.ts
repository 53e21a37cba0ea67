import type { Command } from "@commander-js/extra-typings";
import { groupByReason, LOWEST_RUNNING_LEVEL } from "@coterie/core";
import type { GetStatusResponse, NodeStatus } from "@coterie/wire";
import { CliError } from "../cli-error.ts";
import { ClusterAdmin } from "../shared/connection/cluster-admin.ts";
import { addClusterOptions, type ClusterOptions } from "../shared/connection/cluster-options.ts";
import { commandToPaste } from "../shared/connection/command-to-paste.ts";
import { table } from "../shared/output/table.ts";
import { colors, print, printJson, type Terminal } from "../shared/output/terminal.ts";
import { blockersInWords } from "./ring/state-text.ts";
import { linkingInWords } from "./upgrade-text.ts";

/** Long, because every node is asked, and then a majority of the owners must agree. */
const FINALIZE_TIMEOUT_MS = 30_000;

export function define(command: Command, terminal: Terminal): void {
  addClusterOptions(
    command
      .command("status", { isDefault: true })
      .summary("show the release of each node, and what an upgrade waits for"),
  ).action((options) => showStatus(terminal, options));
  addClusterOptions(
    command
      .command("finalize")
      .summary("end an upgrade, once every node runs the new release; there is no way back"),
    FINALIZE_TIMEOUT_MS,
  ).action((options) => finalize(terminal, options));
}

export const help = (program: string): string => `
To upgrade a cluster, install the new release on one node after the other, while clients read and write. Until you
finalize the upgrade, the nodes write only what the old release can read, so each of them can go back to it. After
that they write new formats, and nodes of older releases are refused.

Examples:
  ${program} upgrade
  ${program} upgrade status --json | jq '.blockers'
  ${program} upgrade finalize`;

async function showStatus(terminal: Terminal, options: ClusterOptions): Promise<void> {
  const response = await new ClusterAdmin(options).ask("getStatus", {});
  if (options.json) return printJson(terminal, toJson(response));
  const { nodes, upgradeBlockers: blockers, answeredBy } = response;
  const { dim } = colors(terminal);
  const rows = nodes.map((node) => [node.id, node.version || "not known", node.state]);
  print(terminal, table(terminal, ["node", "release", "state"], rows));
  if (blockers.length > 0) {
    const waiting = groupByReason(blockers).map(({ node, reason }) => [node, reason]);
    print(terminal, table(terminal, ["waits for", "because"], waiting));
  }
  print(
    terminal,
    stateInWords(response, commandToPaste(terminal, ["upgrade", "finalize"], options)),
  );
  const linking = linkingInWords(response);
  if (linking !== undefined) print(terminal, linking);
  print(terminal, dim(`feature level ${response.featureLevel}; answered by ${answeredBy}`));
}

function toJson(response: GetStatusResponse) {
  const { nodes, featureLevel, nextFeatureLevel, upgradeBlockers, answeredBy } = response;
  return {
    featureLevel,
    nextFeatureLevel,
    blockers: upgradeBlockers.map(({ node, reason }) => ({ node, reason })),
    nodes: nodes.map((node) => ({ id: node.id, state: node.state, ...releaseToJson(node) })),
    answeredBy,
  };
}

function releaseToJson({ version, uptimeMs, featureLevel, protocol }: NodeStatus) {
  return {
    ...(version === "" ? {} : { version }),
    ...(uptimeMs === 0 ? {} : { featureLevel }),
    ...(protocol === 0 ? {} : { protocol }),
  };
}

function stateInWords(response: GetStatusResponse, command: string): string {
  const { featureLevel, nextFeatureLevel, upgradeBlockers } = response;
  const { oldestRelease, nextOldestRelease } = response;
  if (featureLevel === nextFeatureLevel) {
    return `No upgrade is in progress. The nodes need release ${oldestRelease} or newer.`;
  }
  if (featureLevel < LOWEST_RUNNING_LEVEL)
    return `The nodes are raising the feature level to ${LOWEST_RUNNING_LEVEL} by themselves, and serve when a majority has agreed.`;
  const goBack = `Until the upgrade is finalized, each node can go back to release ${oldestRelease}.`;
  return upgradeBlockers.length > 0
    ? goBack
    : `${goBack} Every node is ready. To finalize it: ${command}\nAfter that, the nodes need release ${nextOldestRelease} or newer.`;
}

async function finalize(terminal: Terminal, options: ClusterOptions): Promise<void> {
  const cluster = new ClusterAdmin(options);
  const { existed, blockers, featureLevel, oldestRelease } = await cluster.command(
    "finalizeUpgrade",
    {},
  );
  if (blockers.length > 0) {
    throw new CliError(
      "unavailable",
      `the upgrade cannot be finalized yet, and nothing was changed. ${blockersInWords(blockers).join("; ")}`,
      { blockers: blockers.map(({ node, reason }) => ({ node, reason })) },
    );
  }
  if (options.json) return printJson(terminal, { featureLevel, existed });
  const what = existed ? "No upgrade is in progress" : "The upgrade is finalized";
  print(terminal, `${what}. The nodes need release ${oldestRelease} or newer.`);
}
