import type { Command } from "@commander-js/extra-typings";
import { groupByReason } from "@coterie/core";
import { ClusterAdmin } from "../../shared/connection/cluster-admin.ts";
import { addClusterOptions, wholeNumber } from "../../shared/connection/cluster-options.ts";
import { countToText, quantityToText, table } from "../../shared/output/table.ts";
import { note, print, printJson, type Terminal } from "../../shared/output/terminal.ts";
import { visible } from "../../shared/output/visible.ts";
import { type Ranked, type Ranking, readTop } from "./read-top.ts";

const HEAD = ["requests", "share", "", "partition", "bucket", ""];

export function define(command: Command, terminal: Terminal): void {
  const own = command.option(
    "--limit <n>",
    "show at most this many keys, groups and partitions each",
    wholeNumber(1, 100),
    5,
  );
  addClusterOptions(own).action(async (options) => {
    const found = await new ClusterAdmin(options).send("read", (admin, call) =>
      readTop(admin, call, options.limit),
    );
    if (options.json) return printJson(terminal, found);
    print(terminal, `${section(terminal, "read", found.reads, found.seconds)}\n`);
    print(terminal, section(terminal, "write", found.writes, found.seconds));
    const uncounted = found.uncounted.map(({ id, reason }) => ({ node: id, reason }));
    for (const { node, reason } of groupByReason(uncounted))
      note(terminal, `Requests that were sent to ${node} are missing: ${visible(reason)}`);
  });
}

export const help = (program: string): string => `
Lists what got at least 1 % of the reads or writes of the last 10 to 20 seconds, over all nodes. "hot" marks what got
over three times the mean of the others. You see only the keys of buckets that you may read.

Examples:
  ${program} top
  ${program} top --limit 20 --json`;

function section(terminal: Terminal, kind: string, ranking: Ranking, seconds: number): string {
  const { requests, keys, groups, partitions, hidden, undercountMax } = ranking;
  const title = `${quantityToText(requests, kind)} in the last ${Math.round(seconds)} s`;
  if (requests === 0) return `${title}.`;
  const rate = countToText(Number((requests / seconds).toPrecision(2)));
  const isEven = hidden === 0 && !keys.some(({ hot }) => hot);
  const lines = [`${title} (${rate}/s).${isEven ? " No key is hot." : ""}`];
  const rows = [...keys, ...groups, ...partitions].map(row);
  if (rows.length > 0) lines.push(table(terminal, HEAD, rows));
  if (undercountMax > 0 && keys.length + groups.length > 0)
    lines.push(`The counts of keys and groups may be up to ${countToText(undercountMax)} too low.`);
  if (hidden > 0)
    lines.push(
      `Not shown: ${quantityToText(hidden, "key or group", "keys or groups")} of buckets that you may not read.`,
    );
  return lines.join("\n");
}

function row({ requests, share, hot, partition, bucket = "", group, key }: Ranked): string[] {
  const what = [...named("key", key), ...named("group", group)].join(" in ") || "whole partition";
  return [
    countToText(requests),
    `${(100 * share).toFixed(1)} %`,
    hot ? "hot" : "",
    String(partition),
    bucket,
    what,
  ];
}

function named(kind: string, name: Ranked["key"]): string[] {
  if (name === undefined) return [];
  return [
    `${kind} ${typeof name === "string" ? visible(JSON.stringify(name)) : `base64:${name.base64}`}`,
  ];
}
