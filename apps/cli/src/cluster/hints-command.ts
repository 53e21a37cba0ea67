import type { Command } from "@commander-js/extra-typings";
import type { ListHintsResponse } from "@coterie/wire";
import { CliError } from "../cli-error.ts";
import { ClusterAdmin } from "../shared/connection/cluster-admin.ts";
import { addClusterOptions } from "../shared/connection/cluster-options.ts";
import { type ClusterTime, clusterTime } from "../shared/connection/cluster-time.ts";
import { keyToJson } from "../shared/output/key-value-text.ts";
import {
  bytesToText,
  countToText,
  durationToText,
  quantityToText,
  table,
} from "../shared/output/table.ts";
import { print, printJson, type Terminal } from "../shared/output/terminal.ts";
import { visible } from "../shared/output/visible.ts";
import { addNodeOption, askOneNode } from "./one-node.ts";

/** Long, because the delivery of many hints takes time. */
const DRAIN_TIMEOUT_MS = 600_000;

export function define(command: Command, terminal: Terminal): void {
  const list = command.command("list", { isDefault: true });
  addClusterOptions(addNodeOption(list, "the node whose hints are shown one by one"))
    .summary("list the hints that each node keeps")
    .action(async (options) => {
      const request = { limit: 0 };
      const response = await (options.node === undefined
        ? new ClusterAdmin(options).ask("listHints", request)
        : askOneNode(options, "read", "listHints", request));
      if (options.json) printJson(terminal, hintsToJson(response));
      else await printHints(terminal, response, clusterTime(new ClusterAdmin(options)));
    });
  const drain = addNodeOption(command.command("drain"), "the node whose hints are delivered");
  addClusterOptions(drain, DRAIN_TIMEOUT_MS)
    .summary("deliver the hints of one node now")
    .action(async (options) => {
      const { drained, waiting, nodeId } = await askOneNode(options, "write", "drainHints", {});
      const counts = `${countToText(drained)} hints delivered, ${countToText(waiting)} waiting`;
      if (options.json) printJson(terminal, { drained, waiting, node: nodeId });
      else print(terminal, nodeId === undefined ? counts : `${counts} on node ${nodeId}`);
      if (waiting === 0) return;
      const cure = "start these replicas, and run this again before you remove the node";
      throw new CliError(
        "unavailable",
        `${quantityToText(waiting, "hint")} cannot be delivered, because a replica does not take them: ${cure}`,
      );
    });
}

export const help = (program: string): string => `
A hint is a write that a replica missed. Another node keeps it until all replicas have it.
Nodes deliver hints automatically; \`drain\` does it now and waits for the end. Its exit code is 0 only if the node keeps
no hints any more, so another command may follow after &&. Behind a load balancer, name the node with --node.

Examples:
  ${program} hints
  ${program} hints drain --node n2`;

function hintsToJson({ hints, nodes }: ListHintsResponse) {
  return {
    nodes: nodes.map(({ nodeId, error, hints: count, bytes }) =>
      error === undefined
        ? { id: nodeId, hints: count, bytes }
        : { id: nodeId, error: error.message },
    ),
    hints: hints.map((hint) => ({
      bucket: hint.bucket,
      group: hint.group && keyToText(hint.group),
      key: keyToText(hint.key),
      intendedFor: hint.intendedFor,
      sinceMs: hint.sinceMs,
      bytes: hint.bytes,
    })),
  };
}

async function printHints(
  terminal: Terminal,
  { hints, nodes }: ListHintsResponse,
  time: ClusterTime,
): Promise<void> {
  const counts = nodes.map(({ nodeId, error, hints: count, bytes }) =>
    error === undefined
      ? [nodeId, countToText(count), bytesToText(bytes)]
      : [nodeId, "", error.message],
  );
  print(terminal, table(terminal, ["kept by", "hints", "bytes"], counts));
  if (hints.length === 0) return;
  const nowMs = await time();
  const oldestFirst = [...hints].sort((a, b) => a.sinceMs - b.sinceMs);
  const rows = oldestFirst.map((hint) => [
    hint.intendedFor,
    durationToText(Math.max(0, nowMs - hint.sinceMs)),
    visible(
      [hint.bucket, ...(hint.group ? [keyToText(hint.group)] : []), keyToText(hint.key)].join(
        " / ",
      ),
    ),
    bytesToText(hint.bytes),
  ]);
  print(terminal, `\n${table(terminal, ["for", "since", "key", "bytes"], rows)}`);
}

function keyToText(key: Uint8Array): string {
  const name = keyToJson(key);
  return typeof name === "string" ? name : `base64:${name.base64}`;
}
