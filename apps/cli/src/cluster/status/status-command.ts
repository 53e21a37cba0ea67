import type { Command } from "@commander-js/extra-typings";
import { epochWarning, nodesInWords, toHex } from "@coterie/core";
import type { Bucket, GetRingResponse, GetStatusResponse, NodeStatus } from "@coterie/wire";
import { CommandExit, ExitCode } from "../../cli-error.ts";
import { ClusterAdmin } from "../../shared/connection/cluster-admin.ts";
import { addClusterOptions, type ClusterOptions } from "../../shared/connection/cluster-options.ts";
import { commandToPaste } from "../../shared/connection/command-to-paste.ts";
import { ifAnswered } from "../../shared/connection/passing-errors.ts";
import { durationToText, table } from "../../shared/output/table.ts";
import { colors, print, printJson, type Terminal } from "../../shared/output/terminal.ts";
import { hearsMajority, minorityInWords, viewsOfUnheard } from "../other-views.ts";
import { whyTooFewPartitions } from "../ring/partition-count.ts";
import { linkingInWords, upgradeAdvice } from "../upgrade-text.ts";
import { avoidanceInWords, avoidanceOf } from "./avoided-nodes.ts";
import { capacityInWords } from "./capacity-text.ts";
import { consumerProblem } from "./consumer-text.ts";
import { type Circumstances, nextStepsInWords } from "./next-steps.ts";
import { hasAnswered } from "./node-silence.ts";
import { byId, headline, nodeSummary, nodeTable } from "./node-status.ts";
import { type Outage, outagesOf, ringOf } from "./outages.ts";
import { REGION_COLUMNS, type RegionStatus, regionRow, regionStatus } from "./region-status.ts";
import { cellStatus, survivalInWords } from "./survival-text.ts";

/** More nodes get a summary in place of a row for each. */
const LISTED_MAX = 12;
/** Each address gets a share of this time. A node needs over a second if it has to wait for a frozen one. */
const TIMEOUT_MS = 9_000;

export function define(command: Command, terminal: Terminal): void {
  const own = command.option("--all", `list every node, also if there are more than ${LISTED_MAX}`);
  addClusterOptions(own, TIMEOUT_MS).action(async (options) => {
    const seen = await look(options);
    const { response, views, cutOff } = seen;
    const cluster = new ClusterAdmin(seen.asked, "quick");
    const [{ buckets }, placement] = await Promise.all([
      cluster.ask("listBuckets", {}),
      ringOf(response, () => cluster.topology()),
    ]);
    const outages = outagesOf(placement, views, buckets);
    const regions = regionStatus(response.nodes, buckets);
    if (options.json) printJson(terminal, statusToJson(response, outages, regions, cutOff));
    else {
      // A command that goes to a node of the minority would fail.
      const advised = seen.minority ? { ...options, cluster: seen.asked.cluster } : options;
      for (const { text } of outages) print(terminal, colors(terminal).red(`${text}.`));
      printStatus(terminal, advised, response, regions, { ...seen, buckets });
      if (seen.minority) print(terminal, colors(terminal).yellow(minorityInWords(seen.minority)));
      await printConsumerProblem(terminal, advised, cluster);
    }
    if (outages.length > 0) throw new CommandExit(ExitCode.failed);
  });
}

async function printConsumerProblem(
  terminal: Terminal,
  options: ClusterOptions,
  cluster: ClusterAdmin,
): Promise<void> {
  const surveyed = await ifAnswered(cluster.ask("listConsumers", { recent: true }));
  const [problem, ...more] =
    surveyed?.consumers.flatMap((each) => consumerProblem(each) ?? []) ?? [];
  if (problem === undefined) return;
  const see = commandToPaste(terminal, ["consumer", "list"], options);
  print(terminal, colors(terminal).yellow(problem));
  print(terminal, `See ${more.length > 0 ? `this and ${more.length} more with ` : ""}${see}`);
}

export const help = (program: string): string => `
What is wrong comes first. With more than ${LISTED_MAX} nodes, those with the same trouble share a line, and healthy ones are counted.

If requests fail, the first lines say which and why, and the exit code is 4. A node that is down or recovering does not
change the exit code while the others serve all requests.

"Compared" is the time since all data of a node was last known to equal that of the other replicas in its region.
Linearizable keys count with all their replicas, wherever these are.

Below the nodes stands which further failure would cost some keys their majority. Do not stop a node that is named there.
A node that is recovering or "does not answer" counts as failed.

A node that answers much later than the others is "avoided": they serve its requests. After a minute, it needs attention.

A node is "at its capacity" while clients want more than it can do. Their calls then wait. That is no fault of the node.

Examples:
  ${program} status
  ${program} status --json | jq '.nodes[] | select(.state != "alive")'`;

/** Asks a node that hears a majority, if there is one. `cutOff`: the owners that run, and that it does not hear. */
async function look(options: ClusterOptions) {
  const askAll = (cluster: ClusterAdmin) =>
    Promise.all([
      cluster.ask("getStatus", {}),
      // The status of the nodes is worth printing even if no node says how the ring is.
      options.json ? undefined : ifAnswered(cluster.ask("getRingChange", { advice: true })),
      options.json ? undefined : ifAnswered(cluster.ask("getRing", {})),
    ]);
  const given = new ClusterAdmin(options, "quick");
  const first = await askAll(given);
  const others = await viewsOfUnheard(options, first[0]);
  const better = hearsMajority(first[0])
    ? undefined
    : others.find((each) => hearsMajority(each.status));
  // Further requests begin with a node that has answered, and so wait for no silent one.
  const asked = { ...options, cluster: better?.address ?? (await given.chooseFirst()).join() };
  const [response, ring, placed] =
    better === undefined ? first : await askAll(new ClusterAdmin(asked, "quick"));
  const running = [first[0], ...others.map(({ status }) => status)].flatMap(({ nodes }) =>
    nodes.filter(({ uptimeMs }) => uptimeMs > 0).map(({ id }) => id),
  );
  const cutOff = response.nodes
    .filter(({ id, owner, uptimeMs }) => owner && uptimeMs === 0 && running.includes(id))
    .map(({ id }) => id);
  const views = [...new Set([response, first[0], ...others.map(({ status }) => status)])].map(
    ({ nodes }) => nodes,
  );
  return { response, views, ring, placed, cutOff, asked, minority: better && first[0] };
}

function statusToJson(
  response: GetStatusResponse,
  outages: readonly Outage[],
  regions: readonly RegionStatus[],
  cutOff: readonly string[],
) {
  const { clusterId, epoch, partitions, answeredBy, nodes, featureLevel } = response;
  return {
    /** If true, `outages` says which, and the exit code is 4. */
    requestsFail: outages.length > 0,
    outages,
    nodes: nodes.map((node) => ({
      id: node.id,
      address: node.address,
      state: node.state,
      owner: node.owner,
      region: node.region,
      cell: node.cell,
      answers: hasAnswered(node),
      /** The node runs and answers this machine, but the node of `answeredBy` does not hear it. */
      cutOff: cutOff.includes(node.id) || undefined,
      avoided: avoidanceOf(node, nodes),
      ...(node.nameFault === undefined ? {} : { nameFault: node.nameFault }),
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
            /** 1 when all keys are linked: see docs/upgrade.md#old-data-and-backups. */
            linkedShare: node.linkedShare,
            ...(node.diskSizeBytes === 0
              ? {}
              : { diskFreeBytes: node.diskFreeBytes, diskSizeBytes: node.diskSizeBytes }),
            /** The time since the most overdue comparison found two replicas equal. */
            unrepairedMs: node.unrepairedMs,
            repairedRows: node.repairedRows,
            /** The number of damaged rows. */
            suspectRows: node.suspectRows,
            ...(node.degraded === "" ? {} : { degraded: node.degraded }),
            ...(node.atCapacity && {
              /** For how long clients have wanted more than the node can do. Absent if it has room. */
              atCapacityMs: Math.round(node.atCapacity.forMs),
              /** What its calls wait for meanwhile: an event loop, a shard, another node or a link. */
              busy: node.atCapacity.busy,
              /** Only while the node is at its capacity, and if the user may see that bucket. */
              busiestBucket: node.atCapacity.busiestBucket || undefined,
            }),
            ...(node.logLevel === "" ? {} : { logLevel: node.logLevel }),
            ...(node.repairFailure === "" ? {} : { repairFailure: node.repairFailure }),
            /** This field and the next four describe the removal of deleted keys: see docs/internals/deletes.md. */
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
    cells: cellStatus(nodes),
    ...(response.advice.length > 0 && { advice: response.advice }),
    ...(response.followers.length > 0 && {
      followers: response.followers.map(({ $typeName: _, $unknown: __, ...follower }) => follower),
    }),
    margins: response.margins.map(({ $typeName: _, $unknown: __, region, ...margin }) => ({
      region: region || undefined,
      ...margin,
    })),
    clusterId: toHex(clusterId),
    epoch,
    partitions,
    answeredBy,
    featureLevel,
  };
}

/** Names the zones whose owners are all silent, or their whole region, which a list of ids does not show. */
function silentZones(
  nodes: readonly NodeStatus[],
  owners: GetRingResponse["owners"] = [],
): string[] {
  const answering = new Set(nodes.filter(({ uptimeMs }) => uptimeMs > 0).map(({ id }) => id));
  const heard = owners.filter(({ id }) => answering.has(id));
  const silent = owners.flatMap(({ zone, region }) => {
    const inRegion = heard.filter((other) => other.region === region);
    if (zone === "" || inRegion.some((other) => other.zone === zone)) return [];
    if (!region) return `zone ${zone}`;
    return inRegion.length === 0 ? `region ${region}` : `zone ${zone} in ${region}`;
  });
  return silent.length === 0 ? [] : [`No owner answers in ${nodesInWords([...new Set(silent)])}.`];
}

function printStatus(
  terminal: Terminal,
  options: ClusterOptions & { readonly all?: boolean },
  response: GetStatusResponse,
  regions: readonly RegionStatus[],
  circumstances: Circumstances & { readonly buckets: readonly Bucket[] },
): void {
  const { dim, yellow } = colors(terminal);
  const { clusterId, epoch, partitions, answeredBy, nodes } = response;
  nodes.sort(byId);
  for (const line of [
    headline(terminal, nodes),
    ...silentZones(nodes, circumstances.placed?.owners),
  ])
    if (line !== undefined) print(terminal, line);
  const capacity = capacityInWords(nodes);
  if (capacity !== undefined) print(terminal, yellow(capacity));
  const isListed = options.all || nodes.length <= LISTED_MAX;
  print(terminal, isListed ? nodeTable(terminal, nodes) : nodeSummary(nodes));
  for (const node of nodes) {
    const avoided = avoidanceInWords(node, nodes);
    if (avoided !== undefined) print(terminal, yellow(`${node.id} ${avoided}`));
  }
  if (regions.length > 0)
    print(terminal, `\n${table(terminal, REGION_COLUMNS, regions.map(regionRow))}`);
  if (nodes.filter(({ owner }) => owner).length > 1)
    for (const line of survivalInWords(response, circumstances.buckets)) print(terminal, line);
  for (const line of nextStepsInWords(terminal, options, response, circumstances))
    print(terminal, line);
  const upgrade = upgradeAdvice(response, (...words) => commandToPaste(terminal, words, options));
  if (upgrade !== undefined) print(terminal, upgrade);
  for (const { id, lagMs, hasMark, silentMs } of response.followers) {
    const state = hasMark ? `lag ${durationToText(lagMs)}` : "no complete moment yet";
    const end = commandToPaste(terminal, ["backup", id], options, ["--unfollow"]);
    const silence = `, silent for ${durationToText(silentMs)}. If it has stopped for good: ${end}`;
    print(
      terminal,
      `backup ${id} follows this cluster: ${state}${silentMs > 60_000 ? silence : ""}`,
    );
  }
  const linking = linkingInWords(response);
  const isNews = nodes.some(({ wasLinking, linkedShare = 1 }) => wasLinking || linkedShare < 1);
  if (linking !== undefined && isNews) print(terminal, linking);
  const owners = nodes.filter(({ owner }) => owner);
  const warning = epochWarning(epoch);
  if (warning !== undefined) print(terminal, colors(terminal).red(warning));
  const few = whyTooFewPartitions(partitions, owners);
  if (few !== undefined) print(terminal, dim(few));
  // While a node is down, nobody should be led to begin a change.
  if (owners.every(hasAnswered)) for (const text of response.advice) print(terminal, dim(text));
  const leaders = isListed
    ? nodes
    : nodes.toSorted((a, b) => a.lastRoundMs - b.lastRoundMs).slice(-1);
  for (const { id, lastRound, lastRoundMs } of leaders) {
    if (lastRound === "") continue;
    const ended = new Date(lastRoundMs).toISOString();
    print(terminal, dim(`last removal of deleted keys led by ${id}, ${ended}: ${lastRound}`));
  }
  const where = `cluster ${toHex(clusterId)}, ${partitions} partitions, ring epoch ${epoch}`;
  print(
    terminal,
    dim(`${where}; answered by ${answeredBy}${isListed ? "" : "; --all lists every node"}`),
  );
}
