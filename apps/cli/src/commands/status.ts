import type { Command } from "@commander-js/extra-typings";
import { toHex } from "@coterie/core";
import type {
  GetRingChangeResponse,
  GetStatusResponse,
  NodeStatus,
  RingChangeState,
} from "@coterie/wire";
import { CliError } from "../cli-error.ts";
import { ClusterAdmin } from "../cluster/cluster-admin.ts";
import { addClusterOptions, type ClusterOptions } from "../cluster/cluster-options.ts";
import { commandToPaste } from "../output/command-to-paste.ts";
import { GONE, hasAnswered, silenceOf } from "../output/node-silence.ts";
import {
  REGION_COLUMNS,
  type RegionStatus,
  regionRow,
  regionStatus,
} from "../output/region-status.ts";
import {
  bytesToText,
  countToText,
  durationToText,
  quantityToText,
  table,
} from "../output/table.ts";
import { colors, print, printJson, type Terminal } from "../output/terminal.ts";
import { upgradeAdvice } from "../output/upgrade-text.ts";
import { adviceInWords } from "../ring/advice.ts";
import { emptyVolumeFor, isPod } from "../ring/pods.ts";
import { stateInWords } from "../ring/state-text.ts";

export function define(command: Command, terminal: Terminal): void {
  addClusterOptions(command).action(async (options) => {
    const asked = new ClusterAdmin(options).ask("getStatus", {});
    const [response, ring] = await Promise.all([
      asked,
      options.json ? undefined : ringState(options),
    ]);
    const { nodes } = response;
    const listed = nodes.some(({ region }) => region)
      ? await new ClusterAdmin(options).ask("listBuckets", {})
      : undefined;
    const regions = regionStatus(nodes, listed?.buckets);
    if (options.json) printJson(terminal, statusToJson(response, regions));
    else printStatus(terminal, options, response, regions, ring);
  });
}

export const help = (program: string): string => `
"Compared" is the time since all data of a node was last known to equal that of the other replicas in its region.
Linearizable keys count with all their replicas, wherever these are.

Before you stop a node, all others should be alive, and none should be recovering. A node that "does not answer" may be.

Examples:
  ${program} status
  ${program} status --json | jq '.nodes[] | select(.state != "alive")'`;

/** Undefined if no node says how far the ring is. The status of the nodes is worth printing even then. */
async function ringState(options: ClusterOptions): Promise<GetRingChangeResponse | undefined> {
  try {
    const cluster = new ClusterAdmin(options);
    return await cluster.ask("getRingChange", { advice: true });
  } catch (error) {
    if (error instanceof CliError) return undefined;
    throw error;
  }
}

function statusToJson(response: GetStatusResponse, regions: readonly RegionStatus[]) {
  const { clusterId, epoch, partitions, answeredBy, nodes, featureLevel } = response;
  return {
    nodes: nodes.map((node) => ({
      id: node.id,
      address: node.address,
      state: node.state,
      owner: node.owner,
      region: node.region,
      answers: hasAnswered(node),
      // Others may know the version of a node that does not answer. All other facts are its own.
      ...(node.uptimeMs === 0
        ? {}
        : {
            version: node.version,
            uptimeMs: node.uptimeMs,
            recoveringPartitions: node.recoveringPartitions,
            ...(node.recoveryWaitsFor === "" ? {} : { recoveryWaitsFor: node.recoveryWaitsFor }),
            rows: node.rows,
            ...(node.linearizableKeys === 0 ? {} : { linearizableKeys: node.linearizableKeys }),
            hints: node.hints,
            diskBytes: node.diskBytes,
            ...(node.diskSizeBytes === 0
              ? {}
              : { diskFreeBytes: node.diskFreeBytes, diskSizeBytes: node.diskSizeBytes }),
            unrepairedMs: node.unrepairedMs,
            repairedRows: node.repairedRows,
            suspectRows: node.suspectRows,
            ...(node.degraded === "" ? {} : { degraded: node.degraded }),
            ...(node.logLevel === "" ? {} : { logLevel: node.logLevel }),
            ...(node.repairFailure === "" ? {} : { repairFailure: node.repairFailure }),
            tombstones: node.tombstones,
            collectedRows: node.collectedRows,
            foldedClocks: node.foldedClocks,
            ...(node.lastRound === ""
              ? {}
              : { lastRound: node.lastRound, lastRoundMs: node.lastRoundMs }),
          }),
      ...(node.roundTripMs > 0 ? { roundTripMs: node.roundTripMs } : {}),
    })),
    ...(regions.length > 0 && { regions }),
    clusterId: toHex(clusterId),
    epoch,
    partitions,
    answeredBy,
    featureLevel: Math.max(1, featureLevel),
  };
}

function printStatus(
  terminal: Terminal,
  options: ClusterOptions,
  response: GetStatusResponse,
  regions: readonly RegionStatus[],
  ring: GetRingChangeResponse | undefined,
): void {
  const { dim } = colors(terminal);
  const { clusterId, epoch, partitions, answeredBy, nodes } = response;
  const head = [
    "node",
    "state",
    "address",
    "rows",
    "on disk",
    "up for",
    "round trip",
    "compared",
    "",
  ];
  print(
    terminal,
    table(
      terminal,
      head,
      nodes.map((node) => row(terminal, node)),
    ),
  );
  if (regions.length > 0)
    print(terminal, `\n${table(terminal, REGION_COLUMNS, regions.map(regionRow))}`);
  for (const line of advice(terminal, options, nodes, ring)) print(terminal, line);
  const upgrade = upgradeAdvice(response, (...words) => commandToPaste(terminal, words, options));
  if (upgrade !== undefined) print(terminal, upgrade);
  for (const { id, lastRound, lastRoundMs } of nodes) {
    if (lastRound === "") continue;
    const ended = new Date(lastRoundMs).toISOString();
    print(terminal, dim(`last removal of deleted keys led by ${id}, ${ended}: ${lastRound}`));
  }
  const where = `cluster ${toHex(clusterId)}, ${partitions} partitions, ring epoch ${epoch}`;
  print(terminal, dim(`${where}; answered by ${answeredBy}`));
}

/**
 * What an operator can do about nodes whose state does not change by itself. Only one ring change can run at a time, so
 * another one is proposed only if it is certain that none is in progress.
 */
function advice(
  terminal: Terminal,
  options: ClusterOptions,
  nodes: readonly NodeStatus[],
  ring: GetRingChangeResponse | undefined,
): string[] {
  const { state } = ring ?? {};
  const given = state === undefined ? [] : givenUp(state);
  // A node that answers has an uptime. Others may still consider it gone if it has just come back.
  const gone = nodes.filter((node) => node.owner && GONE.has(node.state) && node.uptimeMs === 0);
  const awaited = gone.filter(({ id }) => !given.includes(id));
  const lines = regionStatus(nodes)
    .filter(({ answering }) => answering === 0)
    .map(({ name }) => `Region ${name} is cut off or down. It catches up when it returns.`);
  const idle = nodes.filter((node) => !node.owner && node.state === "alive" && node.hints === 0);
  if (state?.id) {
    const see = commandToPaste(terminal, ["ring", "status"], options);
    lines.push(`Ring change in progress: ${stateInWords(state)}. See ${see}`);
  } else if (state !== undefined && idle.length > 0 && gone.length === 0) {
    const ids = idle.map(({ id }) => id);
    const where = nodes.some(({ region }) => region) ? ["--region", "REGION"] : [];
    const join = commandToPaste(terminal, ["ring", "join", ...ids], options, where);
    lines.push(`To store data on ${ids.join(", ")}, too: ${join}`);
  }
  const wayOut = awaited.some(isPod) ? [] : adviceInWords(terminal, options, ring?.advice);
  const restart = (node: NodeStatus): string =>
    isPod(node)
      ? `Kubernetes starts ${node.id} again. If its volume is lost: ${emptyVolumeFor(node.id)}`
      : `Start ${node.id} again.`;
  return [...lines, ...(wayOut.length > 0 ? wayOut : awaited.map(restart))];
}

/** The nodes that the change treats as lost for ever. */
function givenUp({ kind, nodes }: RingChangeState): readonly string[] {
  if (kind === "remove") return nodes;
  return kind === "replace" ? nodes.filter((_, i) => i % 2 === 0) : [];
}

/** With less free space, the alert `CoterieDiskNearlyFull` fires as well. */
const FREE_SHARE_MIN = 0.15;
/** Other levels cost disk space, or hide what happens, and are easily forgotten. */
const USUAL_LOG_LEVELS = ["", "info", "warn"];

function row(terminal: Terminal, node: NodeStatus): string[] {
  const { green, yellow, red, dim } = colors(terminal);
  const paint = { alive: green, suspect: yellow, dead: red }[node.state] ?? dim;
  // If a node does not answer, the others know its version and nothing else.
  const hasReport = node.uptimeMs > 0;
  const silence = silenceOf(node);
  return [
    node.id,
    paint(node.state),
    node.address,
    hasReport ? countToText(node.rows) : "",
    hasReport ? bytesToText(node.diskBytes) : "",
    hasReport ? durationToText(node.uptimeMs) : "",
    node.roundTripMs > 0 ? `${node.roundTripMs.toFixed(1)} ms` : "",
    hasReport && node.owner ? `${durationToText(node.unrepairedMs)} ago` : "",
    [
      ...(node.region ? [`in ${node.region}`] : []),
      ...(silence === undefined ? [] : [yellow(silence)]),
      ...(node.owner ? [] : ["stores no data"]),
      ...(node.owner || node.hints === 0
        ? []
        : [`still has ${quantityToText(node.hints, "hint")} to deliver: do not stop it`]),
      ...(node.linearizableKeys > 0
        ? [quantityToText(node.linearizableKeys, "linearizable key")]
        : []),
      ...(node.recoveringPartitions > 0 ? [recoveryInWords(node)] : []),
      ...(node.suspectRows > 0 ? [quantityToText(node.suspectRows, "damaged row")] : []),
      ...(node.tombstones > 0
        ? [quantityToText(node.tombstones, "marker of a deleted key", "markers of deleted keys")]
        : []),
      ...(node.repairFailure === "" ? [] : [`not compared with ${node.repairFailure}`]),
      ...(node.diskFreeBytes < FREE_SHARE_MIN * node.diskSizeBytes
        ? [yellow(`only ${bytesToText(node.diskFreeBytes)} of its disk are free`)]
        : []),
      ...(USUAL_LOG_LEVELS.includes(node.logLevel) ? [] : [`log level ${node.logLevel}`]),
      ...(node.degraded === "" ? [] : [yellow(`degraded: ${node.degraded}`)]),
    ].join(", "),
  ];
}

function recoveryInWords({ recoveringPartitions, recoveryWaitsFor }: NodeStatus): string {
  const why = recoveryWaitsFor === "" ? "" : ` (${recoveryWaitsFor})`;
  return `${recoveringPartitions} recovering${why}`;
}
