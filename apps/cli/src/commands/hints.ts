import type { Command } from "@commander-js/extra-typings";
import { decodeUtf8 } from "@coterie/core";
import type { ListHintsResponse } from "@coterie/wire";
import { CliError } from "../cli-error.ts";
import { clusterAddresses } from "../cluster/cluster-address.ts";
import { ClusterAdmin } from "../cluster/cluster-admin.ts";
import { addClusterOptions } from "../cluster/cluster-options.ts";
import {
  bytesToText,
  countToText,
  durationToText,
  quantityToText,
  table,
} from "../output/table.ts";
import { print, printJson, type Terminal } from "../output/terminal.ts";
import { visible } from "../output/visible.ts";

/** Long, because the delivery of many hints takes time. */
const DRAIN_TIMEOUT_MS = 600_000;

export function define(command: Command, terminal: Terminal): void {
  addClusterOptions(command.command("list", { isDefault: true }))
    .summary("list the hints that each node keeps")
    .action(async (options) => {
      const response = await new ClusterAdmin(options).ask("listHints", { limit: 0 });
      if (options.json) printJson(terminal, hintsToJson(response));
      else printHints(terminal, response);
    });
  addClusterOptions(command.command("drain"), DRAIN_TIMEOUT_MS)
    .summary("deliver the hints of the first node in --cluster now")
    .action(async (options) => {
      const [first] = clusterAddresses(options.cluster);
      const { drained, waiting } = await new ClusterAdmin({ ...options, cluster: first }).command(
        "drainHints",
        {},
      );
      if (options.json) printJson(terminal, { drained, waiting });
      else
        print(terminal, `${countToText(drained)} hints delivered, ${countToText(waiting)} waiting`);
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
no hints any more, so another command may follow after &&.

Examples:
  ${program} hints
  ${program} hints drain --cluster 127.0.0.1:7401`;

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

function printHints(terminal: Terminal, { hints, nodes }: ListHintsResponse): void {
  const counts = nodes.map(({ nodeId, error, hints: count, bytes }) =>
    error === undefined
      ? [nodeId, countToText(count), bytesToText(bytes)]
      : [nodeId, "", error.message],
  );
  print(terminal, table(terminal, ["kept by", "hints", "bytes"], counts));
  if (hints.length === 0) return;
  const nowMs = Date.now();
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
  try {
    return decodeUtf8(key);
  } catch {
    return `base64:${Buffer.from(key).toString("base64")}`;
  }
}
