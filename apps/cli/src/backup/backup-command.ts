import { resolve } from "node:path";
import type { Command } from "@commander-js/extra-typings";
import {
  bytesOfFiles,
  type Cluster,
  type Directory,
  deleteEarlierAttempts,
  deleteOldBackups,
  endJournals,
  Follower,
  isClusterBackup,
  readManifest,
  rowsOfFiles,
  type SavedCluster,
  saveCluster,
  unfollow,
} from "@coterie/backup";
import type { NodeChoice } from "@coterie/client/internal";
import { groupByReason, nodesInWords } from "@coterie/core";
import { CliError } from "../cli-error.ts";
import { addNodeOption, askOneNode, checkIsMember } from "../cluster/one-node.ts";
import { onUserFiles } from "../data-files.ts";
import { clusterAddresses } from "../shared/connection/cluster-address.ts";
import { ClusterAdmin } from "../shared/connection/cluster-admin.ts";
import { addClusterOptions, wholeNumber } from "../shared/connection/cluster-options.ts";
import { flagOf } from "../shared/input/flag-words.ts";
import type { OptionsOf } from "../shared/input/option-types.ts";
import { ttl } from "../shared/input/ttl.ts";
import { bytesToText } from "../shared/output/table.ts";
import { note, print, printJson, type Terminal } from "../shared/output/terminal.ts";
import { visible } from "../shared/output/visible.ts";
import { StopSignal } from "../shared/process/stop-signal.ts";
import { secondsSince } from "../shared/transfer/summary.ts";
import { clusterTransferBar } from "../shared/transfer/transfer-bar.ts";
import { contentInWords, linearizableGapsInWords } from "./backup-text.ts";
import { withWordedFaults } from "./fault-text.ts";
import { FollowerLog } from "./follower-log.ts";
import { localDirectory } from "./local-directory.ts";
import { withCluster } from "./remote-cluster.ts";

/** A day, because a large database takes hours to reach a directory behind a slow link. */
const TIMEOUT_MS = 86_400_000;
/** How long a part of a cluster may fail to answer before the command gives up. */
const PATIENCE_MS = 30_000;
/** How long a call may fail before the follower says what it waits for. */
const FOLLOWER_PATIENCE_MS = 5_000;
/** A follower that runs calls the nodes more often than this. */
const RUNNING_MS = 15_000;
const KEEP_FOR_MS = 7 * 86_400_000;

function declare(command: Command) {
  const own = command
    .argument("<directory>", "new directory: on this machine, or with --one-node on the node's")
    .option("--whole-cluster", "save the data of all nodes (the default)")
    .option("--one-node", "let one node copy its own database, which is only its share of the data")
    .option(
      "--accept-loss",
      "complete the backup although nodes that may have acknowledged writes cannot be read",
    )
    .option(
      "--keep <n>",
      "when it is complete, delete the backups beside it that are older than the newest n",
      wholeNumber(1, 10_000),
    )
    .option(
      "--once",
      "if the directory has a complete backup of this cluster, check it and succeed. For jobs that may be repeated",
    )
    .option(
      "--follow",
      "make a continuous backup, which stays current until the command is stopped",
    )
    .option(
      "--keep-for <duration>",
      "with --follow: how far back the backup can restore any moment (default: 7d)",
      ttl,
    )
    .option(
      "--unfollow",
      "tell the nodes that the continuous backup in the directory has stopped for good. If that is lost, name the id of the backup in its place",
    );
  return addClusterOptions(
    addNodeOption(
      own,
      "the node whose side of a split cluster is saved, or with --one-node the node that copies its database",
    ),
    TIMEOUT_MS,
    "how long a step may fail before the command gives up, at most 30000. With --one-node, the deadline of the copy",
  );
}

type Options = OptionsOf<typeof declare>;

export function define(command: Command, terminal: Terminal): void {
  declare(command).action((directory, options) =>
    withWordedFaults(() => {
      checkFlags(options);
      if (options.follow) return followCluster(terminal, localDirectory(directory), options);
      if (options.unfollow) return unfollowCluster(terminal, directory, options);
      return (options.oneNode ? backUpNode : backUpCluster)(terminal, directory, options);
    }),
  );
}

/** Throws `CliError` for flags that do not fit together. */
function checkFlags(options: Options): void {
  const given = (...names: readonly (keyof Options)[]): string | undefined =>
    names.find((name) => options[name] !== undefined);
  const refuse = (message: string): never => {
    throw new CliError("usage", message);
  };
  const whole = given("wholeCluster", "acceptLoss", "keep", "once", "follow", "unfollow");
  if (whole && options.oneNode)
    refuse(`${flagOf(whole)} does not fit --one-node: leave out one of them`);
  if (given("keepFor") && !options.follow) {
    refuse("--keep-for needs --follow. To delete old plain backups, use --keep");
  }
  if (options.follow && given("keep")) {
    refuse(
      "--keep counts backups, and --follow has only one: use --keep-for, such as --keep-for 7d",
    );
  }
  const endless = given("follow", "unfollow");
  const plain =
    given("acceptLoss", "keep", "once", "node") ?? (options.follow && given("unfollow"));
  if (endless && plain)
    refuse(`${flagOf(plain)} does not fit ${flagOf(endless)}: leave out one of them`);
}

export const help = (program: string): string => `
The backup has every write that was acknowledged before the command began, each row once, and all
users with their permissions. The cluster serves meanwhile. A backup that was stopped continues when you run the same command again, and after a day it reads all rows anew. \`${program} restore\`
checks it and loads it into another cluster. If too many nodes are down, it saves all that the others have, and ends with
exit code 4. With --keep, such a backup replaces earlier ones that lack the same nodes. If the cluster is split, the command
saves the side that has a majority, or else that of the first address. --node chooses another side.

With --follow the command runs like a service, and adds the changes of all buckets every few seconds. \`${program} restore --at\`
and \`${program} undo\` can then go back to any moment of the last --keep-for. It waits for nodes by itself, and continues
after a restart. If its volume is full, enlarge that, or start it with a shorter --keep-for. You can copy its directory at
any time. If you stop it for good, run the command once with --unfollow. Otherwise the nodes keep changes for it for another
day, and report its lag.

With --one-node one node copies its own database, which is only its share of the data. The node keeps running.
It is the first one in --cluster, or that of --node.

Examples:
  ${program} backup ./monday --cluster 10.0.0.1:7400,10.0.0.2:7400
  ${program} backup ./live --follow --keep-for 7d
  ${program} backup ./n2.backup --one-node --node n2`;

function asFollower(options: Options, use: (cluster: Cluster) => Promise<void>): Promise<void> {
  const timeoutMs = Math.min(FOLLOWER_PATIENCE_MS, options.timeoutMs);
  return withCluster({ ...options, timeoutMs }, use, { waitsAtFirst: true });
}

function followCluster(terminal: Terminal, directory: Directory, options: Options): Promise<void> {
  return asFollower(options, async (cluster) => {
    const log = new FollowerLog(terminal, options.json === true);
    const keepMs = options.keepFor ?? KEEP_FOR_MS;
    const follower = new Follower({
      cluster,
      directory,
      keepMs,
      onEvent: (event) => log.add(event),
    });
    const stop = new StopSignal();
    stop.abortSignal.addEventListener("abort", () => follower.stop());
    await onUserFiles(`cannot write ${directory.path}`, () => follower.run()).finally(() =>
      stop.release(),
    );
    log.stopped();
  });
}

async function unfollowCluster(terminal: Terminal, named: string, options: Options): Promise<void> {
  const local = localDirectory(named);
  const directory = local.path;
  if (!(await isClusterBackup(local))) return unfollowLost(terminal, named, options);
  const manifest = await readManifest(local);
  if (!manifest.follows)
    throw new CliError("usage", `the backup in ${directory} was made without --follow`);
  await onUserFiles(`cannot write ${directory}`, () =>
    asFollower(options, (cluster) => unfollow(cluster, local, manifest)),
  );
  // JSON: With --unfollow and a directory:
  if (options.json) return printJson(terminal, { directory, id: manifest.id });
  print(
    terminal,
    `the nodes keep no more changes for ${visible(directory)}. Its moments can still be restored`,
  );
}

/** Without the directory and its lock, only the nodes can tell whether the follower still runs. */
async function unfollowLost(terminal: Terminal, id: string, options: Options): Promise<void> {
  const timeoutMs = Math.min(PATIENCE_MS, options.timeoutMs);
  const { followers } = await new ClusterAdmin({ ...options, timeoutMs }).ask("getStatus", {});
  const follower = followers.find((each) => each.id === id);
  if (follower === undefined) {
    const ids = followers.map((each) => each.id).join(", ");
    const advice = ids
      ? `if its directory is lost, name its id. The cluster knows ${ids}`
      : "none follows this cluster";
    throw new CliError("usage", `${id} is no backup: ${advice}`);
  }
  if (follower.silentMs < RUNNING_MS)
    throw new CliError(
      "usage",
      `backup ${id} has just called the nodes: stop it, and try again in ${RUNNING_MS / 1_000} s`,
    );
  await asFollower(options, (cluster) => endJournals(cluster, id));
  // JSON: With --unfollow and an id:
  if (options.json) return printJson(terminal, { id });
  print(terminal, `the nodes keep no more changes for backup ${id}`);
}

async function backUpCluster(
  terminal: Terminal,
  directory: string,
  options: Options,
): Promise<void> {
  const beganMs = performance.now();
  const local = localDirectory(directory);
  const patienceMs = Math.min(PATIENCE_MS, options.timeoutMs);
  let bar: ReturnType<typeof clusterTransferBar> | undefined;
  const save = async (cluster: Cluster, choice: NodeChoice) => {
    if (options.node !== undefined) checkIsMember(await cluster.ask("getStatus", {}), options.node);
    const saved = await saveCluster({
      cluster,
      directory: local,
      patienceMs,
      acceptLoss: options.acceptLoss === true,
      once: options.once === true,
      onContinue: ({ begunAt, endedAt }) => {
        const doing = endedAt === undefined ? "continuing the" : "checking the complete";
        note(terminal, `${doing} backup of ${begunAt}: later writes may be missing`);
      },
      onProgress: (partitions, of, rows) => {
        bar ??= clusterTransferBar(terminal, of, options);
        bar.update(partitions, rows);
      },
      onLack: (unread, buckets) => {
        const text = `warning: the backup will lack the writes to ${bucketsToText(buckets)} that are only on ${unreadToText(unread)}. It goes on, and saves what the other nodes have`;
        if (bar === undefined) note(terminal, visible(text));
        else bar.say(text);
      },
    });
    return { ...saved, cutOff: choice.elsewhere.filter((id) => saved.unread.has(id)) };
  };
  const { manifest, unread, missing, cutOff } = await onUserFiles(`cannot write ${directory}`, () =>
    withCluster({ ...options, timeoutMs: patienceMs }, save, { sideOf: options.node }),
  ).finally(() => bar?.stop());
  const nodes = unreadToText(unread);
  const { keep } = options;
  if (missing.partitions.length > 0) {
    if (keep !== undefined)
      await onUserFiles("cannot delete old backups", () => deleteEarlierAttempts(local, manifest));
    throw incomplete(nodes, missing, manifest.partitions, cutOff);
  }
  if (manifest.endedAt === undefined) throw withoutCut(nodes, manifest.uncutBuckets ?? []);
  const rows = rowsOfFiles(manifest.files);
  const bytes = bytesOfFiles([...manifest.files, ...(manifest.changes ?? [])]);
  const { incompletePartitions, incompleteBuckets } = manifest;
  const deleted =
    keep === undefined
      ? []
      : await onUserFiles("cannot delete old backups", () =>
          deleteOldBackups(local, manifest.clusterId, keep),
        );
  if (cutOff.length > 0)
    note(
      terminal,
      `warning: this backup lacks what only the other side has, such as writes with w=1. ${saveOtherSide(cutOff)}`,
    );
  if (options.json) {
    const result = { directory: resolve(directory), id: manifest.id, rows, bytes };
    const gaps = [...unread].map(([node, reason]) => ({ node, reason }));
    const seconds = secondsSince(beganMs);
    const told = { ...result, seconds, unread: gaps, incompletePartitions, incompleteBuckets };
    for (const gap of linearizableGapsInWords(manifest)) note(terminal, gap);
    // JSON: For a whole cluster:
    return printJson(terminal, keep === undefined ? told : { ...told, deleted });
  }
  print(
    terminal,
    `${contentInWords(manifest, rows)} (${bytesToText(bytes)}) saved to ${visible(resolve(directory))} in ${secondsSince(beganMs)} s`,
  );
  if (deleted.length > 0) print(terminal, `deleted old backups: ${deleted.join(", ")}`);
  if (incompletePartitions.length > 0) {
    const where = partitionsToText(incompletePartitions, manifest.partitions);
    const whose = bucketsToText(incompleteBuckets);
    note(terminal, `acknowledged writes may be missing in ${where} of ${whose}, as you accepted`);
  } else if (unread.size > 0 && !manifest.uncutBuckets?.length) {
    const why = "the other nodes have all that was acknowledged with the W of its bucket";
    note(terminal, `not read for some time: ${nodes}. The backup is complete: ${why}`);
  }
  for (const gap of linearizableGapsInWords(manifest)) note(terminal, gap);
}

function saveOtherSide(cutOff: readonly string[]): string {
  return `The cluster is split, and this machine also reaches the side of ${nodesInWords(cutOff)}. Save that side into another directory with --node ${cutOff[0]}`;
}

function incomplete(
  nodes: string,
  { partitions, buckets }: SavedCluster["missing"],
  of: number,
  cutOff: readonly string[],
): CliError {
  const cure =
    cutOff.length === 0
      ? "Start the missing nodes and run the same command again, which reads what is missing"
      : `${saveOtherSide(cutOff)}. When the network is repaired, the same command reads what is missing`;
  const where = `in ${partitionsToText(partitions, of)} of ${bucketsToText(buckets)}`;
  return new CliError(
    "unavailable",
    `the backup is not complete: acknowledged writes may be only on ${nodes}, ${where}. All that the other nodes have is saved, and \`coterie restore --accept-loss\` can load it. ${cure}. Or add --accept-loss to do without these writes. In a bucket that \`coterie ring status\` does not name as at risk, they can only be sloppy writes, or those with a w below its w-min`,
    { partitions, buckets },
  );
}

function withoutCut(nodes: string, buckets: readonly string[]): CliError {
  return new CliError(
    "unavailable",
    `the backup is not complete: it may have parts of transactions in ${bucketsToText(buckets)}, because the keys could not be brought to one moment without ${nodes}. Run the same command again when these nodes are back, which reads only what has changed. Or add --accept-loss to take the backup as it is`,
    { buckets },
  );
}

function unreadToText(unread: SavedCluster["unread"]): string {
  const reasons = groupByReason([...unread].map(([node, reason]) => ({ node, reason })));
  return reasons.map(({ node, reason }) => `${node} (${reason})`).join(", ");
}

function bucketsToText(names: readonly string[]): string {
  return `${names.length === 1 ? "bucket" : "buckets"} ${names.join(", ")}`;
}

/** [0, 1, 2, 7] → "4 of 16 partitions (0-2, 7)". */
function partitionsToText(numbers: readonly number[], partitions: number): string {
  const runs: [number, number][] = [];
  for (const number of numbers) {
    const last = runs.at(-1);
    if (last?.[1] === number - 1) last[1] = number;
    else runs.push([number, number]);
  }
  const list = runs.map(([from, to]) => (from === to ? `${from}` : `${from}-${to}`)).join(", ");
  return `${numbers.length} of ${partitions} partitions (${list})`;
}

async function backUpNode(terminal: Terminal, directory: string, options: Options): Promise<void> {
  const target = resolve(directory);
  const [first] = clusterAddresses(options.cluster);
  const copied = await askOneNode(options, "write", "backUp", { directory: target });
  const { bytes, shards, seconds, nodeId: node = first } = copied;
  // JSON: For one node:
  if (options.json) return printJson(terminal, { directory: target, bytes, shards, seconds, node });
  print(
    terminal,
    `${bytesToText(bytes)} in ${shards} file(s) copied to ${target} on node ${node} in ${seconds.toFixed(1)} s`,
  );
}
