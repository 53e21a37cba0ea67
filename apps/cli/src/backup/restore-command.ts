import { resolve } from "node:path";
import type { Command } from "@commander-js/extra-typings";
import {
  type Backup,
  bytesOfFiles,
  type Cluster,
  checkHasBuckets,
  type Definitions,
  isClusterBackup,
  lacksNothing,
  type Mark,
  type MarkNeeds,
  markToContinue,
  openBackup,
  type PlainManifest,
  type Restored,
  type RestoredUsers,
  restoreCluster,
  rowsOfFiles,
} from "@coterie/backup";
import type { Store } from "@coterie/client/core";
import { isNodeId } from "@coterie/core";
import { restore, restoreAsNew } from "@coterie/storage-node";
import { checkNodeBackup } from "@coterie/storage-node/internal";
import { CliError } from "../cli-error.ts";
import { ownCertificateIds, ownUser } from "../cluster/access/own-user.ts";
import { PERMISSIONS_NEED_TLS, unheardInWords } from "../cluster/access/permissions-text.ts";
import { onDataFiles } from "../data-files.ts";
import {
  addClusterOptions,
  certificateOf,
  wholeNumber,
} from "../shared/connection/cluster-options.ts";
import { commandToPaste } from "../shared/connection/command-to-paste.ts";
import { withStore } from "../shared/connection/with-store.ts";
import { flagOf, flagWords } from "../shared/input/flag-words.ts";
import { warnOfIdleFlags } from "../shared/input/idle-flags.ts";
import { moment, momentInWords } from "../shared/input/moment.ts";
import { notEmpty } from "../shared/input/not-empty.ts";
import type { OptionsOf } from "../shared/input/option-types.ts";
import { bytesToText, quantityToText } from "../shared/output/table.ts";
import { note, print, printJson, programName, type Terminal } from "../shared/output/terminal.ts";
import { progressBar } from "../shared/output/terminal-bar.ts";
import { visible } from "../shared/output/visible.ts";
import { secondsSince } from "../shared/transfer/summary.ts";
import { clusterTransferBar, transferBar } from "../shared/transfer/transfer-bar.ts";
import { bucketsInWords, contentInWords, linearizableGapsInWords } from "./backup-text.ts";
import { cureFor, damagesOf, flawInWords, mayBeWhole } from "./damage-text.ts";
import { withWordedFaults } from "./fault-text.ts";
import { localDirectory } from "./local-directory.ts";
import {
  markInWords,
  markToJson,
  momentsInWords,
  momentsToJson,
  nameOfMark,
} from "./moments-text.ts";
import { sayNotes } from "./note-text.ts";
import { withCluster } from "./remote-cluster.ts";

/** How long a part may fail before a restore of a whole cluster gives up. */
const PATIENCE_MS = 60_000;

function declare(command: Command) {
  const own = command
    .argument("<backup>", "directory that `coterie backup` has created")
    .argument(
      "[directory]",
      "for the backup of one node: its new data directory; it must not exist",
    )
    .option(
      "--at <time>",
      'restore this moment of a continuous backup, such as 09:59 or "15m ago" (default: the newest)',
      moment,
    )
    .option("--check", "only read the backup, compare all checksums, and tell its moments")
    .option(
      "--accept-loss",
      "use a backup that is not complete: nodes were down, or some of its rows are damaged",
    )
    .option("--merge", "restore a whole cluster into one that has data already")
    .option("--undelete", "like --merge, and write keys again that were deleted since the backup")
    .option("--no-undelete", "with --merge: leave them deleted, and end with exit code 0")
    .option(
      "--bucket <name>",
      "restore only this bucket of a whole cluster, and no users; repeat it for several",
      (name: string, names: readonly string[] = []) => [...names, notEmpty(name)],
    )
    .option(
      "--above-token <n>",
      "make new tokens of locks higher than this one, such as the last of an earlier restore",
      wholeNumber(0, 2 ** 52),
    )
    .option("--new-cluster", "create a different node in a new cluster, for tests and staging")
    .option("--id <id>", "with --new-cluster: id of the new node (default: a random one)");
  return addClusterOptions(
    own,
    PATIENCE_MS,
    "how long a step of a whole cluster's restore may fail before the command gives up",
  );
}

type Options = OptionsOf<typeof declare>;

export function define(command: Command, terminal: Terminal): void {
  declare(command).action((backup, directory, options) => {
    if (options.check) {
      const flags = ["--merge", "--undelete", "--no-undelete", "--above-token"];
      warnOfIdleFlags(terminal, command, flags, "with --check, which restores nothing");
    } else if (directory !== undefined) {
      warnOfIdleFlags(
        terminal,
        command,
        ["--cluster", "--timeout-ms"],
        "with a directory: the backup of one node is restored on this machine",
      );
    }
    return withWordedFaults(() => restoreAny(terminal, resolve(backup), directory, options));
  });
}

export const help = (program: string): string => `
The backup of a whole cluster is restored into the running cluster that --cluster names. That one may have any number of
nodes, and must be empty. First all checksums are compared, so a damaged backup changes nothing. At the end, all users
get the permissions that they had. A user whom the cluster knows already keeps its own. A restore that was stopped continues
when you run the same command again.

A continuous backup (--follow) has many moments. For a point-in-time restore, --at takes the last one that is not after its
time, and says which. A time without a zone is local. If wrong clocks have given two moments one time, the command names
both in the form moment-1234, which --at takes too.

With --merge the cluster may have data. Nothing of it is overwritten: values that differ are kept beside each other, or
the last write wins in buckets of that mode. Keys that were deleted since the backup stay deleted. The command counts them,
and ends with exit code 4 if there are any. --undelete brings them back. Deleted keys come back in any case in linearizable
buckets, and after the nodes have forgotten the delete, which takes an hour at least. A dropped bucket comes back only with
--bucket, and then needs no --merge. To repair a bucket after wrong writes or deletes, use "${program} undo".

The backup of one node becomes a new data directory, after the checksum of each row was compared. Without --new-cluster
the new directory is the same node as the one in the backup, with the same id. Never start the old directory again. The
node accepts writes at once, but does not count for reads until it has caught up. Start it with --join and the address of
another member.

With --new-cluster it is a different node. At its first start it creates a new cluster with the data of the backup.
It can never join the old cluster.

Examples:
  ${program} restore ./monday --check
  ${program} restore ./monday --cluster 10.1.0.1:7400
  ${program} restore ./live --at "yesterday 22:00" --bucket carts
  ${program} restore ./n1.backup ./n1.restored
  ${program} node --data ./n1.restored --join 127.0.0.1:7401
  ${program} restore ./n1.backup ./staging --new-cluster`;

/** Options that the backup of one node does not have. */
const WHOLE_ONLY = ["merge", "undelete", "bucket", "aboveToken", "at"] as const;
/** Options that only the backup of one node has. */
const NODE_ONLY = ["newCluster", "id"] as const;

async function restoreAny(
  terminal: Terminal,
  backup: string,
  directory: string | undefined,
  options: Options,
): Promise<void> {
  const isWhole = await isClusterBackup(localDirectory(backup));
  if (isWhole) refuseForWhole(backup, options);
  if (isWhole && directory !== undefined) {
    const advice = "leave out the directory, and name nodes of the new cluster with --cluster";
    throw new CliError("usage", `${backup} is the backup of a whole cluster: ${advice}`);
  }
  if (isWhole) return restoreWhole(terminal, backup, options);
  const flag = WHOLE_ONLY.find((name) => options[name] !== undefined);
  if (flag !== undefined) {
    throw new CliError(
      "usage",
      `${flagOf(flag)} needs the backup of a whole cluster, and ${backup} is none`,
    );
  }
  if (options.check) return checkOneNode(terminal, backup, options);
  if (directory === undefined) {
    const advice = "name the new data directory of the node as well";
    throw new CliError("usage", `${backup} is not the backup of a whole cluster: ${advice}`);
  }
  const target = resolve(directory);
  return options.newCluster
    ? restoreAnew(terminal, backup, target, options)
    : restoreFrom(terminal, backup, target, options);
}

/**
 * Throws `CliError` for options that say nothing about a whole cluster. Whoever asks for a separate node must not
 * change the cluster that runs.
 */
function refuseForWhole(backup: string, options: Options): void {
  const flag = NODE_ONLY.find((name) => options[name] !== undefined);
  if (flag !== undefined) {
    throw new CliError(
      "usage",
      `${flagOf(flag)} needs the backup of one node, and ${backup} is that of a whole cluster: start an empty cluster for it, and name its nodes with --cluster`,
    );
  }
  if (options.undelete === false && options.merge === undefined) {
    throw new CliError(
      "usage",
      "--no-undelete needs --merge: without it the cluster must be empty, and has no deleted keys",
    );
  }
}

async function restoreWhole(terminal: Terminal, directory: string, options: Options) {
  const beganMs = performance.now();
  const backup = await checked(terminal, directory, options);
  const { manifest } = backup;
  for (const flaw of backup.flaws) note(terminal, `warning: ${flawInWords(flaw)}`);
  if (options.check)
    return manifest.follows
      ? checkMoments(terminal, backup, options)
      : checkPlain(terminal, backup, manifest, options, beganMs);
  const [mark, { rows, users, deleted, skipped }] = await withCluster(options, async (cluster) => {
    const chosen = await markToRestore(terminal, cluster, backup, options);
    return [chosen, await restoreMark(terminal, cluster, backup, chosen, options)] as const;
  });
  const state = backup.stateAt(mark);
  const seconds = secondsSince(beganMs);
  if (options.json) {
    // JSON: For a whole cluster:
    printJson(terminal, {
      ...resultToJson(backup, mark, rows, seconds),
      users,
      ...(deleted && {
        /** Counts the keys that were deleted since the backup. `kept` are those that --merge has left deleted. */
        deleted,
      }),
      ...(skipped.length > 0 && {
        /** The buckets that were left out because they were dropped. */
        skipped,
      }),
      ...(state.lost.length > 0 && {
        /** The files of which --accept-loss has left out rows. */
        damagedFiles: state.lost.map(({ name }) => name),
      }),
    });
  } else {
    const others = skipped.length > 0 ? `all buckets but ${skipped.join(", ")}` : undefined;
    const which = options.bucket?.join(", ") ?? others;
    const some = which && `${quantityToText(rows, "row")} of ${which}`;
    print(terminal, `${some ?? contentInWords(state, rows)} restored in ${seconds} s`);
    if (deleted !== undefined && deleted.restored > 0) {
      const again = quantityToText(deleted.restored, "deleted key");
      print(terminal, `${again} written again with the value of the backup`);
    }
    noteUsers(terminal, state, users, options);
  }
  noteLosses(terminal, backup, mark);
  if (deleted !== undefined && deleted.kept > 0 && options.undelete === undefined) {
    throw stillDeleted(terminal, directory, deleted.kept, options, manifest.follows && mark);
  }
  if (users.unheard.length > 0) {
    throw new CliError("in_doubt", `all is restored, but ${unheardInWords(users.unheard)}`);
  }
}

/** Chooses the mark, and tells it. */
async function markToRestore(
  terminal: Terminal,
  cluster: Cluster,
  backup: Backup,
  options: Options,
): Promise<Mark> {
  const { at } = options;
  const begun = await markToContinue(backup, cluster, at, needsOf(options));
  const mark = begun ?? backup.choose(at, needsOf(options));
  if (!backup.manifest.follows) return mark;
  if (at?.ms !== undefined && begun === undefined)
    note(terminal, `--at is ${momentInWords(at.ms)}`);
  const which = begun ? "continuing the interrupted restore of" : "restoring";
  note(terminal, `${which} ${markInWords(mark)}`);
  if (at !== undefined && options.merge) {
    const undo = `${programName(terminal)} undo`;
    note(terminal, `a merge leaves the cluster's later writes in place. "${undo}" takes them back`);
  }
  return mark;
}

function needsOf({ bucket: buckets, acceptLoss }: Options): MarkNeeds {
  return { role: "at", buckets, acceptLoss };
}

function restoreMark(
  terminal: Terminal,
  cluster: Cluster,
  backup: Backup,
  mark: Mark,
  options: Options,
): Promise<Restored> {
  const { bucket: buckets, undelete, aboveToken } = options;
  checkHasBuckets(backup, mark, buckets);
  const merge = options.merge === true || undelete === true;
  const restorer = certificateOf(options) && {
    user: ownUser(options),
    certificateIds: ownCertificateIds(options),
  };
  const { bytes } = backup.stateAt(mark);
  const bar = clusterTransferBar(terminal, bytes, options);
  const run = (store?: Store): Promise<Restored> =>
    restoreCluster({
      ...{ cluster, store, restorer, backup, mark, buckets, merge, undelete, aboveToken },
      typed: options.at?.text,
      patienceMs: options.timeoutMs,
      onNote: sayNotes(bar.say),
      onProgress: (share, sent) => bar.update(share * bytes, sent),
    });
  return (merge && undelete !== false ? withStore(options, run) : run()).finally(bar.stop);
}

function resultToJson(backup: Backup, mark: Mark, rows: number, seconds: number) {
  const { manifest } = backup;
  const { id, bytes } = backup.stateAt(mark);
  const moment = markToJson(mark);
  return {
    ...{ id, begunAt: moment.writesBefore, rows, bytes, seconds },
    incompletePartitions: manifest.follows ? [] : manifest.incompletePartitions,
    incompleteBuckets: mark.incompleteBuckets,
    ...(manifest.follows && {
      /** Of a continuous backup. --at takes its `name` in place of a time. */
      moment,
    }),
  };
}

function checkPlain(
  terminal: Terminal,
  backup: Backup,
  manifest: PlainManifest,
  options: Options,
  beganMs: number,
): void {
  const mark = backup.choose(options.at, needsOf(options));
  checkHasBuckets(backup, mark, options.bucket);
  const { files, changes = [], begunAt } = manifest;
  const rows = rowsOfFiles(files);
  const size = bytesToText(bytesOfFiles([...files, ...changes]));
  const content = `${contentInWords(manifest, rows)} (${size})`;
  // JSON: With --check, for a whole cluster:
  if (options.json) printJson(terminal, resultToJson(backup, mark, rows, secondsSince(beganMs)));
  else if (lacksNothing(manifest))
    print(terminal, `sound: ${content}, with all writes before ${begunAt}`);
  else
    print(
      terminal,
      `incomplete: ${content} of ${begunAt}. No file is damaged, but not all nodes were read`,
    );
  noteLosses(terminal, backup, mark);
}

/** Tells what a continuous backup has, and which mark a restore with the same flags would take. */
function checkMoments(terminal: Terminal, backup: Backup, options: Options): void {
  const { at, bucket: buckets } = options;
  const { manifest, timeline } = backup;
  const isAsked = at !== undefined || buckets !== undefined;
  const mark = isAsked ? timeline.until(at, needsOf(options)) : undefined;
  if (mark !== undefined) checkHasBuckets(backup, mark, buckets);
  const faults = backup.flaws.map(flawInWords);
  if (options.json && faults.length === 0) {
    const moments = momentsToJson(timeline);
    // JSON: With --check, for a continuous backup:
    printJson(terminal, { id: manifest.id, moments, moment: mark && markToJson(mark) });
  } else if (!options.json) {
    const lines = momentsInWords(timeline).join("\n");
    print(terminal, `${faults.length === 0 ? "sound" : "left"}: ${lines}`);
    if (at?.ms !== undefined) print(terminal, `--at is ${momentInWords(at.ms)}`);
    if (mark !== undefined) print(terminal, `a restore would have ${markInWords(mark)}`);
    const saved = bucketsInWords(backup.stateAt(mark ?? timeline.newest));
    print(terminal, `${mark ? "that" : "the newest"} moment has ${saved}`);
  }
  if (faults.length === 0) return;
  throw new CliError(
    "storage",
    mayBeWhole(damagesOf(backup.flaws))
      ? `files of the backup cannot be read now. ${cureFor(damagesOf(backup.flaws))}`
      : "files of the backup are damaged or missing: for the moments that it has lost, use another copy",
    { faults, moments: momentsToJson(timeline) },
  );
}

/** Says what the restored state may lack. */
function noteLosses(terminal: Terminal, backup: Backup, mark: Mark): void {
  const { manifest } = backup;
  if (mark.incompleteBuckets.length > 0) {
    const count = manifest.follows
      ? ""
      : `${manifest.incompletePartitions.length} of ${manifest.partitions} partitions of `;
    note(
      terminal,
      `writes may be missing in ${count}${mark.incompleteBuckets.join(", ")}: the backup could not read all nodes`,
    );
  }
  for (const { name, damage, rows } of backup.stateAt(mark).lost) {
    const fault =
      damage.type === "missing" || damage.type === "unreadable" ? damage.type : "damaged";
    const which =
      rows === undefined ? "the keys in its damaged parts" : `its ${quantityToText(rows, "row")}`;
    note(terminal, `${name} is ${fault}, so ${which} are not restored`);
  }
  for (const gap of linearizableGapsInWords(manifest)) note(terminal, gap);
}

/** Whoever restores after a delete by mistake must not take this for a success. */
function stillDeleted(
  terminal: Terminal,
  directory: string,
  count: number,
  options: Options,
  mark: Mark | undefined,
): CliError {
  const flags = flagWords({ undelete: true, bucket: options.bucket, at: mark && nameOfMark(mark) });
  const cure = commandToPaste(terminal, ["restore", directory], options, flags);
  const keys = `${quantityToText(count, "key")} of the backup ${count === 1 ? "stays" : "stay"} deleted`;
  return new CliError(
    "deleted",
    `${keys}, because the delete came after the backup. To bring back what was deleted: ${cure}. To leave it deleted, add --no-undelete`,
    { keys: count },
  );
}

/** Says who may do what in the cluster now, where that is not simply as in the backup. */
function noteUsers(
  terminal: Terminal,
  saved: Definitions,
  { kept, restored }: RestoredUsers,
  options: Options,
): void {
  const command = (...words: string[]): string =>
    commandToPaste(terminal, ["user", ...words], options);
  if (saved.users === undefined && certificateOf(options) !== undefined) {
    const cure = `give them their permissions with ${command("set")}`;
    note(terminal, `the backup has no users, because an earlier version made it: ${cure}`);
  }
  if (restored.length > 0 && certificateOf(options) === undefined)
    note(terminal, PERMISSIONS_NEED_TLS);
  if (kept.length > 0) {
    const cure = `compare ${command("list")} with "users" in backup.json`;
    note(
      terminal,
      `other permissions than in the backup stay in force for ${kept.join(", ")}: ${cure}`,
    );
  }
}

/** Compares the checksums of all files. A restore that accepts a loss goes on without the damaged ones. */
async function checked(
  terminal: Terminal,
  directory: string,
  { acceptLoss, check }: Options,
): Promise<Backup> {
  const bar = progressBar(terminal);
  try {
    const begin = (files: number): void => bar.begin("files checked", files);
    const progress = { begin, step: bar.step };
    const salvage = acceptLoss && !check;
    return await openBackup(localDirectory(directory), { progress, acceptLoss, salvage });
  } finally {
    bar.end();
  }
}

/** Works on the backup of one node, and shows how many of its rows have been checked. Resolves to that number too. */
async function withProgress<T>(
  terminal: Terminal,
  {
    json,
    acceptLoss,
  }: { readonly json?: true | undefined; readonly acceptLoss?: true | undefined },
  work: (options: Parameters<typeof checkNodeBackup>[1]) => Promise<T>,
): Promise<{ result: T; rows: number }> {
  const bar = transferBar(terminal, undefined, { json });
  let rows = 0;
  const onProgress = (bytes: number, checked: number): void => {
    rows = checked;
    bar.update(bytes, rows);
  };
  const result = await onDataFiles(() => work({ acceptLoss, onProgress })).finally(bar.stop);
  return { result, rows };
}

async function checkOneNode(terminal: Terminal, backup: string, options: Options): Promise<void> {
  const { rows } = await withProgress(terminal, { json: options.json }, async (how) =>
    checkNodeBackup(backup, how),
  );
  // JSON: With --check, for one node:
  if (options.json) return printJson(terminal, { rows });
  print(terminal, `sound: the backup of one node, with ${quantityToText(rows, "row")}`);
}

async function restoreAnew(
  terminal: Terminal,
  backup: string,
  directory: string,
  options: Options,
): Promise<void> {
  const { id, json } = options;
  if (id !== undefined && !isNodeId(id)) {
    throw new CliError(
      "usage",
      `--id ${id} is not a node id: 1 to 64 characters of A-Z a-z 0-9 . _ -`,
    );
  }
  const { result: newId } = await withProgress(terminal, options, (how) =>
    restoreAsNew(backup, directory, id, how),
  );
  // JSON: For one node, with --new-cluster:
  if (json) return printJson(terminal, { directory, id: newId });
  print(terminal, `restored into ${visible(directory)} as node ${newId} of a new cluster`);
  const start = commandToPaste(terminal, ["node"], undefined, ["--data", directory]);
  note(terminal, `start it: ${start}`);
}

async function restoreFrom(
  terminal: Terminal,
  backup: string,
  directory: string,
  options: Options,
): Promise<void> {
  const { id, json } = options;
  if (id !== undefined) {
    throw new CliError(
      "usage",
      "--id needs --new-cluster: without it the restored node keeps its id",
    );
  }
  await withProgress(terminal, options, (how) => restore(backup, directory, how));
  // JSON: For one node:
  if (json) return printJson(terminal, { directory });
  print(terminal, `restored into ${visible(directory)}`);
  const flags = ["--data", directory, "--join", "HOST:PORT"];
  const start = commandToPaste(terminal, ["node"], undefined, flags);
  note(terminal, `start it, and never start the old directory again: ${start}`);
}
