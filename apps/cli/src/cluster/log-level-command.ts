import { Argument, type Command } from "@commander-js/extra-typings";
import { nodesInWords } from "@coterie/core";
import type { NodeLogLevel } from "@coterie/wire";
import { CliError } from "../cli-error.ts";
import { refusedBy } from "../shared/connection/ask-cluster.ts";
import { ClusterAdmin, callOf } from "../shared/connection/cluster-admin.ts";
import { addClusterOptions } from "../shared/connection/cluster-options.ts";
import { notEmpty } from "../shared/input/not-empty.ts";
import { ttl } from "../shared/input/ttl.ts";
import { durationToText, table } from "../shared/output/table.ts";
import { print, printJson, type Terminal } from "../shared/output/terminal.ts";

export function define(command: Command, terminal: Terminal): void {
  const own = command
    .addArgument(
      new Argument("[level]", "the new level. Without it, the command only shows the levels")
        .choices(["debug", "info", "warn", "error", "silent"])
        .argOptional(),
    )
    .option("--node <id,…>", "only these nodes (default: all)", notEmpty)
    .option("--for <duration>", "return to the previous level after this time, such as 10m", ttl);
  addClusterOptions(own).action(async (level, options) => {
    if (level === undefined && options.for !== undefined) {
      throw new CliError("usage", "--for needs a level, such as `log-level debug --for 10m`");
    }
    const request = {
      level: level ?? "",
      nodes: options.node?.split(",").map((id) => id.trim()) ?? [],
      forMs: options.for ?? 0,
    };
    const kind = level === undefined ? "read" : "write";
    const { nodes } = await new ClusterAdmin(options).send(kind, callOf("setLogLevel", request));
    const [first] = nodes;
    if (first?.error !== undefined && nodes.every(({ error }) => error !== undefined)) {
      throw refusedBy(first.error);
    }
    if (options.json) printJson(terminal, { nodes: nodes.map(toJson) });
    else print(terminal, table(terminal, ["node", "log level", ""], nodes.map(row)));
    const silent = nodes.filter(({ error }) => error !== undefined).map(({ nodeId }) => nodeId);
    if (level === undefined || silent.length === 0) return;
    throw new CliError(
      "in_doubt",
      `${nodesInWords(silent)} may have the earlier level: run this again`,
    );
  });
}

export const help = (program: string): string => `
A node logs the events of its level and above. After a restart it has the level of its setting log-level again.

Examples:
  ${program} log-level
  ${program} log-level debug --node n2 --for 10m`;

function toJson({ nodeId: id, error, level, forMs }: NodeLogLevel) {
  if (error !== undefined) return { id, error: error.message };
  return forMs > 0 ? { id, level, forMs } : { id, level };
}

function row({ nodeId, error, level, forMs }: NodeLogLevel): string[] {
  if (error !== undefined) return [nodeId, "", error.message];
  return [
    nodeId,
    level,
    forMs > 0 ? `for ${durationToText(1_000 * Math.ceil(forMs / 1_000))}` : "",
  ];
}
