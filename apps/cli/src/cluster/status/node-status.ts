// The nodes in the output of `coterie status`: a row for each, or a summary of a large cluster.
import { groupByReason, nodesInWords } from "@coterie/core";
import type { NodeStatus } from "@coterie/wire";
import {
  bytesToText,
  countToText,
  durationToText,
  quantityToText,
  table,
} from "../../shared/output/table.ts";
import { colors, type Terminal } from "../../shared/output/terminal.ts";
import { isAvoidedForLong } from "./avoided-nodes.ts";
import { silenceOf } from "./node-silence.ts";

/** With less free space, the alert `CoterieDiskNearlyFull` fires as well. */
const FREE_SHARE_MIN = 0.15;
/** Other levels cost disk space, or hide what happens, and are easily forgotten. */
const USUAL_LOG_LEVELS = ["", "info", "warn"];
/** Fewer rows of deleted linearizable keys are not worth an epoch of the ring, so they may wait for long. */
const BACKLOG_SHOWN = 10_000;
const COLUMNS = ["node", "state", "address", "rows", "on disk", "up for", "round trip", "compared"];

/** Sorts n2 before n10. */
export function byId(a: { id: string }, b: { id: string }): number {
  return a.id.localeCompare(b.id, "en", { numeric: true });
}

/** Undefined if all nodes are well. */
export function headline(terminal: Terminal, nodes: readonly NodeStatus[]): string | undefined {
  const ill = nodes.filter((node) => needsAttention(node, nodes));
  if (ill.length === 0) return undefined;
  const who = `${ill.length} of ${quantityToText(nodes.length, "node")}`;
  const ids = nodesInWords(ill.map(({ id }) => id));
  return colors(terminal).red(`${who} ${ill.length === 1 ? "needs" : "need"} attention: ${ids}`);
}

export function nodeTable(terminal: Terminal, nodes: readonly NodeStatus[]): string {
  const rows = nodes.map((node) => row(terminal, node));
  return table(terminal, [...COLUMNS, ""], rows);
}

/** A line for each kind of trouble, the worst first, and one with the sums. */
export function nodeSummary(nodes: readonly NodeStatus[]): string {
  const stateOf = ({ state }: NodeStatus): string[] => (state === "alive" ? [] : [state]);
  const entries = [stateOf, problemsOf, remarksOn].flatMap((reasonsOf) =>
    nodes.flatMap((node) => reasonsOf(node).map((reason) => ({ node: node.id, reason }))),
  );
  const answering = nodes.filter(({ uptimeMs }) => uptimeMs > 0);
  const sum = (name: "rows" | "diskBytes" | "hints" | "tombstones"): number =>
    answering.reduce((total, node) => total + node[name], 0);
  const comparedMs = Math.max(0, ...answering.map((node) => (node.owner ? node.unrepairedMs : 0)));
  const sums = [
    quantityToText(sum("rows"), "row"),
    `${bytesToText(sum("diskBytes"))} on disk`,
    quantityToText(sum("hints"), "hint"),
    markersInWords(sum("tombstones")),
    `compared at most ${durationToText(comparedMs)} ago`,
  ];
  return [
    ...(nodes.some((node) => needsAttention(node, nodes)) ? [] : ["No node needs attention."]),
    ...groupByReason(entries).map(({ node, reason }) => `  ${node}: ${reason}`),
    `${answering.length} of ${nodes.length} nodes answer: ${sums.join(", ")}`,
  ].join("\n");
}

/** A node that stores nothing may stay away after it was stopped. */
function needsAttention(node: NodeStatus, all: readonly NodeStatus[]): boolean {
  const isMissed = node.state !== "alive" && (node.owner || node.state !== "left");
  return isMissed || problemsOf(node).length > 0 || isAvoidedForLong(node, all);
}

/** What is wrong with a node, besides its state. */
export function problemsOf(node: NodeStatus): string[] {
  const { recoveringPartitions, recoveryWaitsFor, suspectRows, diskFreeBytes, degraded } = node;
  const why = recoveryWaitsFor === "" ? "" : ` (${recoveryWaitsFor})`;
  return [
    node.nameFault ?? silenceOf(node),
    // A failing disk is often the cause of what follows.
    degraded !== "" && `degraded: ${degraded}`,
    recoveringPartitions > 0 && `${recoveringPartitions} recovering${why}`,
    suspectRows > 0 && quantityToText(suspectRows, "damaged row"),
    diskFreeBytes < FREE_SHARE_MIN * node.diskSizeBytes &&
      `only ${bytesToText(diskFreeBytes)} of its disk are free`,
  ].filter((text) => typeof text === "string");
}

/** What is unusual, but no fault of this node. */
function remarksOn({ owner, hints, repairFailure, logLevel }: NodeStatus): string[] {
  return [
    !owner && "stores no data",
    !owner && hints > 0 && `still has ${quantityToText(hints, "hint")} to deliver: do not stop it`,
    repairFailure !== "" && `its last comparison failed, with ${repairFailure}`,
    !USUAL_LOG_LEVELS.includes(logLevel) && `log level ${logLevel}`,
  ].filter((text) => typeof text === "string");
}

function markersInWords(tombstones: number): string {
  return quantityToText(tombstones, "marker of a deleted key", "markers of deleted keys");
}

function row(terminal: Terminal, node: NodeStatus): string[] {
  const { green, yellow, red, dim } = colors(terminal);
  const paint = { alive: green, suspect: yellow, dead: red }[node.state] ?? dim;
  // If a node does not answer, the others know its version and nothing else.
  const hasReport = node.uptimeMs > 0;
  const { removalBacklog = 0 } = node;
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
      ...(node.cell ? [`cell ${node.cell}`] : []),
      ...problemsOf(node).map(yellow),
      ...remarksOn(node),
      ...(node.linearizableKeys > 0
        ? [quantityToText(node.linearizableKeys, "linearizable key")]
        : []),
      ...(removalBacklog >= BACKLOG_SHOWN ? [`${countToText(removalBacklog)} to remove`] : []),
      ...(node.tombstones > 0 ? [markersInWords(node.tombstones)] : []),
    ].join(", "),
  ];
}
