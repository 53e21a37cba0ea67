import { setTimeout as sleep } from "node:timers/promises";
import type { Command } from "@commander-js/extra-typings";
import { create, Error_Code, ErrorSchema, type RepairState } from "@coterie/wire";
import { CliError } from "../cli-error.ts";
import { refusedBy } from "../shared/connection/ask-cluster.ts";
import { ClusterAdmin } from "../shared/connection/cluster-admin.ts";
import { addClusterOptions, wholeNumber } from "../shared/connection/cluster-options.ts";
import { warnIfRepeated } from "../shared/input/idle-flags.ts";
import { notEmpty } from "../shared/input/not-empty.ts";
import { countToText, quantityToText, table } from "../shared/output/table.ts";
import { print, printJson, type Terminal } from "../shared/output/terminal.ts";
import { progressLines, terminalBar } from "../shared/output/terminal-bar.ts";
import { askPatiently, PATIENCE_MS } from "./ask-patiently.ts";
import { noteRisks } from "./ring/advice.ts";

/** Long, because much damage takes time. */
const TIMEOUT_MS = 3_600_000;
const POLL_MS = 250;
const AGAIN = "Run this again when all nodes answer, and none is recovering";
const CANNOT_VERIFY = "it has not verified its data: run this again";

export function define(command: Command, terminal: Terminal): void {
  const own = command
    .option("--bucket <name>", "repair only data of this bucket", notEmpty)
    .option("--partition <number>", "repair only this partition", wholeNumber(0, 65_535))
    .option("--node <id>", "compare only this node with all others (default: every node)", notEmpty)
    .option("--verify", "first read all stored data of the nodes, and verify every checksum")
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
      ...(options.verify && { verify: true }),
      ...(partition === undefined ? {} : { partition }),
    };
    if (acceptLoss) await noteRisks(terminal, options, true);
    const begun = (await cluster.command("repair", request)).nodes;
    const refused = begun.find(({ error }) => error !== undefined);
    if (refused?.error !== undefined && begun.every(({ error }) => error !== undefined)) {
      throw refusedBy(refused.error);
    }
    const ended = await follow(terminal, options.json, begun, getRepair);
    const nodes = withRestarts(ended, await patiently(() => restartedSince(beganMs, cluster)));
    if (options.json) printJson(terminal, toJson(nodes));
    else printNodes(terminal, nodes);
    const reason = whyIncomplete(nodes, options.verify === true);
    if (reason !== undefined)
      throw new CliError("unavailable", `not everything could be repaired: ${reason}`);
  });
  warnIfRepeated(terminal, command, ["bucket", "partition", "node"]);
}

export const help = (program: string): string => `
Nodes compare and repair their replicas all the time (\`coterie node --repair-interval-s\`). This command does it now and
waits for the end. It covers all buckets, also linearizable ones, in all regions.

Each node also verifies all its stored data about once a day. --verify does that now, before the comparison, and says in how
many places it has found damage. With --node, only that node verifies its data. The command ends with exit code 4 if damage
remains, and says what to do.

If W or more disks were lost at the same time, the recovering replicas may wait for each other for ever:
\`${program} status\` shows them as recovering. --accept-loss lets them continue with the data that is left. Writes that
only the lost disks had are lost. Linearizable keys can go back to older values then, and a lock can have two holders.

Examples:
  ${program} repair
  ${program} repair --verify --node n2
  ${program} repair --bucket carts --json
  ${program} repair --accept-loss`;

/** A damaged file comes first, because it makes the comparisons of other nodes fail, too. */
function whyIncomplete(nodes: readonly RepairState[], verifies: boolean): string | undefined {
  const reasons = [
    ...nodes.map(({ nodeId, damage }) => damage && `${nodeId}: ${damage}`),
    ...nodes.map(({ nodeId, error }) => error && `${nodeId}: ${error.message}`),
    ...nodes.map(
      ({ nodeId, failed, lastFailure }) => failed > 0 && `${nodeId}: ${lastFailure}. ${AGAIN}`,
    ),
    ...nodes.map(
      ({ nodeId, verification }) => verifies && !verification && `${nodeId}: ${CANNOT_VERIFY}`,
    ),
  ];
  return reasons.find((reason) => typeof reason === "string");
}

/** Asks for the progress until every node that has begun is done. */
async function follow(
  terminal: Terminal,
  json: boolean | undefined,
  begun: readonly RepairState[],
  getRepair: () => Promise<readonly RepairState[]>,
): Promise<readonly RepairState[]> {
  const refused = begun.filter(({ error }) => error !== undefined);
  const taking = new Set(
    begun.filter((node) => !refused.includes(node)).map((node) => node.nodeId),
  );
  // Progress is a bar if stderr is a terminal, and otherwise a line from time to time.
  const say = progressLines(terminal, json);
  const bar = terminalBar(terminal, "{bar} {doing}");
  bar.start(1, 0, { doing: "" });
  try {
    for (;;) {
      const asked = (await getRepair()).filter(({ nodeId }) => taking.has(nodeId));
      const { share, doing } = progressOf(asked);
      if (terminal.stderr.isTTY) bar.update(share, { doing });
      else say(doing);
      if (!asked.some(({ running, error }) => running && error === undefined)) {
        return [...asked, ...refused];
      }
      await sleep(POLL_MS);
    }
  } finally {
    bar.stop();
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

function progressOf(nodes: readonly RepairState[]): { share: number; doing: string } {
  const verified = Math.min(1, ...nodes.map(({ verification }) => verification?.share ?? 1));
  if (verified < 1)
    return { share: verified, doing: `${Math.floor(100 * verified)} % of the data verified` };
  const sum = (of: (node: RepairState) => number): number =>
    nodes.reduce((total, node) => total + of(node), 0);
  const all = sum(({ comparisons }) => comparisons);
  const done = sum(({ compared, failed }) => compared + failed);
  const rows = sum(({ pulled, pushed }) => pulled + pushed);
  return {
    share: done / Math.max(1, all),
    doing: `${done}/${all} comparisons, ${rows} rows repaired`,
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
            ...(node.verification && { damageFound: node.verification.damageFound }),
            ...(node.damage && { damage: node.damage }),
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
          node.damage === undefined ? node.lastFailure : "damage remains",
        ]
      : [node.nodeId, "", "", "", "", "", node.error.message],
  );
  print(terminal, table(terminal, head, rows));
  for (const { nodeId, verification } of nodes) {
    if (verification?.share !== 1) continue;
    const { damageFound } = verification;
    const found =
      damageFound === 0
        ? "no damage"
        : `damage in ${quantityToText(damageFound, "place")}: check its disk`;
    print(terminal, `${nodeId} has verified its data, and found ${found}`);
  }
}
