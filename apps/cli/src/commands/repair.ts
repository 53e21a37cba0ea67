import { setTimeout as sleep } from "node:timers/promises";
import type { Command } from "@commander-js/extra-typings";
import { BucketMode, create, Error_Code, ErrorSchema, type RepairState } from "@coterie/wire";
import { CliError } from "../cli-error.ts";
import { refusedBy } from "../cluster/ask-cluster.ts";
import { askPatiently, PATIENCE_MS } from "../cluster/ask-patiently.ts";
import { ClusterAdmin } from "../cluster/cluster-admin.ts";
import { addClusterOptions, wholeNumber } from "../cluster/cluster-options.ts";
import { warnIfRepeated } from "../input/idle-flags.ts";
import { notEmpty } from "../input/not-empty.ts";
import { countToText, table } from "../output/table.ts";
import { note, print, printJson, type Terminal } from "../output/terminal.ts";
import { terminalBar } from "../output/terminal-bar.ts";
import { noteRisks } from "../ring/advice.ts";

/** Long, because much damage takes time. */
const TIMEOUT_MS = 3_600_000;
const POLL_MS = 250;

export function define(command: Command, terminal: Terminal): void {
  const own = command
    .option("--bucket <name>", "repair only data of this bucket", notEmpty)
    .option("--partition <number>", "repair only this partition", wholeNumber(0, 65_535))
    .option("--node <id>", "compare only this node with all others (default: every node)", notEmpty)
    .option(
      "--accept-loss",
      "let recovering replicas copy from each other, although writes may be lost",
    );
  addClusterOptions(own, TIMEOUT_MS).action(async (options) => {
    const cluster = new ClusterAdmin(options);
    const beganMs = performance.now();
    const patiently = <T>(ask: () => Promise<T>): Promise<T> =>
      askPatiently(ask, Math.min(PATIENCE_MS, beganMs + options.timeoutMs - performance.now()));
    const getRepair = async (): Promise<readonly RepairState[]> =>
      (await patiently(() => cluster.ask("getRepair", {}))).nodes;
    const { bucket = "", partition, node: nodeId = "", acceptLoss = false } = options;
    const request = {
      bucket,
      nodeId,
      acceptLoss,
      ...(partition === undefined ? {} : { partition }),
    };
    if (acceptLoss) await noteRisks(terminal, options);
    const begun = (await cluster.command("repair", request)).nodes;
    const refused = begun.find(({ error }) => error !== undefined);
    if (refused?.error !== undefined && begun.every(({ error }) => error !== undefined)) {
      throw refusedBy(refused.error);
    }
    const ended = await follow(terminal, begun, getRepair);
    const nodes = withRestarts(ended, await patiently(() => restartedSince(beganMs, cluster)));
    const older = begun.filter(({ error, withLinearizable }) => !error && !withLinearizable);
    if (older.length > 0 && (await patiently(() => hasLinearizableBuckets(cluster)))) {
      const ids = older.map((node) => node.nodeId).join(", ");
      note(
        terminal,
        `warning: the older release on ${ids} does not repair linearizable keys: upgrade, and run this again`,
      );
    }
    if (options.json) printJson(terminal, toJson(nodes));
    else printNodes(terminal, nodes);
    const failed = nodes.find(({ error, failed: count }) => error !== undefined || count > 0);
    if (failed === undefined) return;
    const reason = failed.error?.message ?? failed.lastFailure;
    throw new CliError(
      "unavailable",
      `not everything could be repaired: ${failed.nodeId}: ${reason}`,
    );
  });
  warnIfRepeated(terminal, command, ["bucket", "partition", "node"]);
}

export const help = (program: string): string => `
Nodes compare and repair their replicas all the time (\`coterie node --repair-interval-s\`). This command does it now and
waits for the end. It covers all buckets, also linearizable ones, in all regions.

If W or more disks were lost at the same time, the recovering replicas may wait for each other for ever:
\`${program} status\` shows them as recovering. --accept-loss lets them continue with the data that is left. Writes that
only the lost disks had are lost. Linearizable keys can go back to older values then, and a lock can have two holders.

Examples:
  ${program} repair
  ${program} repair --node n2
  ${program} repair --bucket carts --json
  ${program} repair --accept-loss`;

async function hasLinearizableBuckets(cluster: ClusterAdmin): Promise<boolean> {
  const { buckets } = await cluster.ask("listBuckets", {});
  return buckets.some(({ mode }) => mode === BucketMode.LINEARIZABLE);
}

/** Asks for the progress until every node that has begun is done. */
async function follow(
  terminal: Terminal,
  begun: readonly RepairState[],
  getRepair: () => Promise<readonly RepairState[]>,
): Promise<readonly RepairState[]> {
  const refused = begun.filter(({ error }) => error !== undefined);
  const taking = new Set(
    begun.filter((node) => !refused.includes(node)).map((node) => node.nodeId),
  );
  const bar = repairBar(terminal);
  try {
    for (;;) {
      const asked = (await getRepair()).filter(({ nodeId }) => taking.has(nodeId));
      bar.show(asked);
      if (!asked.some(({ running, error }) => running && error === undefined)) {
        return [...asked, ...refused];
      }
      await sleep(POLL_MS);
    }
  } finally {
    bar.end();
  }
}

/** The nodes that have started after this moment. Their repair ended with their process. */
async function restartedSince(sinceMs: number, cluster: ClusterAdmin): Promise<Set<string>> {
  const askedMs = performance.now();
  const { nodes } = await cluster.ask("getStatus", {});
  const young = nodes.filter(({ uptimeMs }) => uptimeMs > 0 && uptimeMs < askedMs - sinceMs);
  return new Set(young.map(({ id }) => id));
}

/** A node that has restarted knows of no repair. So it looks like one that had nothing to compare. */
function withRestarts(nodes: readonly RepairState[], restarted: Set<string>): RepairState[] {
  const message = "it restarted meanwhile, which ended its repair: begin it again";
  const error = create(ErrorSchema, { code: Error_Code.UNAVAILABLE, message });
  return nodes.map((node) =>
    restarted.has(node.nodeId) && node.error === undefined ? { ...node, error } : node,
  );
}

/** Shows a progress bar on stderr if that is a terminal. */
function repairBar(terminal: Terminal): { show(nodes: readonly RepairState[]): void; end(): void } {
  if (terminal.stderr.isTTY !== true) return { show: () => {}, end: () => {} };
  const bar = terminalBar(terminal, "{bar} {value}/{total} comparisons, {rows} rows repaired");
  bar.start(1, 0, { rows: 0 });
  return {
    show: (nodes) => {
      const sum = (of: (node: RepairState) => number): number =>
        nodes.reduce((total, node) => total + of(node), 0);
      bar.setTotal(
        Math.max(
          1,
          sum(({ comparisons }) => comparisons),
        ),
      );
      bar.update(
        sum(({ compared, failed }) => compared + failed),
        {
          rows: sum(({ pulled, pushed }) => pulled + pushed),
        },
      );
    },
    end: () => bar.stop(),
  };
}

function toJson(nodes: readonly RepairState[]) {
  return {
    nodes: nodes.map((node) =>
      node.error === undefined
        ? {
            id: node.nodeId,
            comparisons: node.comparisons,
            compared: node.compared,
            failed: node.failed,
            differed: node.differed,
            pulled: node.pulled,
            pushed: node.pushed,
            ...(node.lastFailure === "" ? {} : { lastFailure: node.lastFailure }),
          }
        : { id: node.nodeId, error: node.error.message },
    ),
  };
}

function printNodes(terminal: Terminal, nodes: readonly RepairState[]): void {
  const head = ["node", "compared", "differed", "rows fetched", "rows sent", "failed", ""];
  const rows = nodes.map((node) =>
    node.error === undefined
      ? [
          node.nodeId,
          countToText(node.compared),
          countToText(node.differed),
          countToText(node.pulled),
          countToText(node.pushed),
          countToText(node.failed),
          node.lastFailure,
        ]
      : [node.nodeId, "", "", "", "", "", node.error.message],
  );
  print(terminal, table(terminal, head, rows));
}
