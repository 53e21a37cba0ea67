// The words for each `BackupError`.
import { BackupError, type Fault, type Faults, unreadNodesOf } from "@coterie/backup";
import { nodesInWords } from "@coterie/core";
import { CliError } from "../cli-error.ts";
import { quote } from "../shared/connection/command-to-paste.ts";
import { momentInWords } from "../shared/input/moment.ts";
import { modeToText } from "../shared/output/bucket-text.ts";
import { bytesToText, durationToText, quantityToText } from "../shared/output/table.ts";
import { cureFor, damageInWords, damagesOf, flawInWords, mayBeWhole } from "./damage-text.ts";
import { flagFor, gapInWords, markInWords, numberOfMark, timeOfMark } from "./moments-text.ts";

/** Runs the work of a command. Turns a `BackupError` into a `CliError`. */
export async function withWordedFaults<T>(work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    throw wordedError(error);
  }
}

/** Other errors than a `BackupError` stay as they are. */
export function wordedError<Other>(error: Other): CliError | Other {
  if (!(error instanceof BackupError)) return error;
  if (error.cause instanceof CliError) return error.cause;
  return (WORDS[error.fault.type] as (fault: Fault) => CliError)(error.fault);
}

const usage = (message: string): CliError => new CliError("usage", message);
const storage = (message: string): CliError => new CliError("storage", message);
const unavailable = (message: string): CliError => new CliError("unavailable", message);
const SALVAGE = ", or restore the rest with --accept-loss";

const WORDS: { readonly [Type in keyof Faults]: (fault: Faults[Type]) => CliError } = {
  cluster: ({ message }) => unavailable(message),

  inUse: ({ path, detail }) =>
    usage(detail ?? `${path} is in use by another backup: wait for it, or name another directory`),
  noBackup: ({ path, detail }) =>
    usage(
      detail
        ? `cannot read ${path}: ${detail}`
        : `${path} is no backup: name a directory that has a backup.json`,
    ),
  newerFormat: ({ path, format, known }) =>
    storage(
      `${path} has format ${format}, and this version reads up to ${known}: use a newer version of coterie`,
    ),
  newerField: ({ path, detail }) =>
    storage(
      `${path} has a setting or a permission of a newer release (${detail}): use a newer version of coterie`,
    ),
  notEmpty: ({ path }) => usage(`${path} is not empty: name a new directory`),
  ofOtherCluster: ({ path, isUnfinished }) =>
    usage(
      `${path} has ${isUnfinished ? "an unfinished" : "a"} backup of another cluster: name a new directory`,
    ),
  ofOtherKind({ path, isContinuous }) {
    const which = isContinuous ? "with --follow: add that flag, or" : "without --follow:";
    return usage(`${path} has a backup that was made ${which} name a new directory`);
  },
  completeAlready: ({ path }) =>
    usage(
      `${path} has a complete backup already: name a new directory. In a job that may be repeated, add --once`,
    ),
  unfinished({ path, manifest }) {
    const nodes = unreadNodesOf(manifest).join(", ");
    const loss = nodes
      ? `do without the writes that only ${nodes} had`
      : "take it with parts of transactions";
    const otherWay = manifest.awaitsNodes ? `, or add --accept-loss to ${loss}` : "";
    return storage(
      `the backup in ${path} is not complete: run the same \`coterie backup\` again to complete it${otherWay}`,
    );
  },
  damaged({ path, name, damage, canLeaveOut }) {
    const message = `${path} ${damageInWords(damage)}. ${cureFor([damage])}${canLeaveOut ? SALVAGE : ""}`;
    return new CliError("storage", message, { file: name });
  },
  noScratch: ({ path, detail }) =>
    storage(`cannot merge the log in ${path}, which TMPDIR changes: ${detail}`),

  bucketReplaced: ({ path, bucket }) =>
    usage(
      `bucket "${bucket}" was dropped and created again, so the unfinished backup in ${path} would lack its data: name a new directory`,
    ),
  clusterChanged: ({ path }) =>
    usage(`${path} has a backup of another cluster: check --cluster, or name a new directory`),
  nodesUnread: ({ nodes }) =>
    unavailable(`acknowledged writes may be only on ${nodesInWords(nodes)}`),
  noMarkYet({ unread }) {
    const nodes = unread.map(({ node, reason }) => `${node} (${reason})`).join(", ");
    return unavailable(
      nodes ? `it cannot read ${nodes}` : "the changes so far make no whole state yet",
    );
  },
  scanSpoiled: ({ cause }) =>
    unavailable(`the rows must be read again (${wordedError(cause).message})`),
  logBroken: ({ path, damage }) => storage(`${path} ${damageInWords(damage)}`),
  noRoom: ({ neededBytes, freeBytes }) =>
    storage(
      `only ${bytesToText(freeBytes)} are free, and the backup needs about ${bytesToText(neededBytes)}, with the room for a new base: enlarge the volume, or start the command with a shorter --keep-for`,
    ),

  noMoment: ({ path, flaws, hasDamagedBase }) =>
    storage(
      flaws.length > 0
        ? `${path} has no moment that can be restored: ${flaws.map(flawInWords).join("; ")}. ${cureFor(damagesOf(flaws))}${hasDamagedBase ? SALVAGE : ""}`
        : `the backup in ${path} has no moment to restore yet: let \`coterie backup --follow\` run until it reports its first mark`,
    ),
  onlyOneMoment: ({ path, role, mark }) =>
    usage(
      role === "at"
        ? `${path} was made without --follow, so it has only ${markInWords(mark)}: leave out --at`
        : `${path} was made without --follow, and has only ${markInWords(mark)}. It can only undo all writes since then: leave out --from and --to`,
    ),
  beforeOldest: ({ role, ms, oldest }) =>
    usage(
      `${momentInWords(ms)} is before the oldest moment of the backup: name a later one. The oldest is ${flagFor(role, oldest)}`,
    ),
  afterNewest: ({ role, ms, newest }) =>
    usage(
      `${momentInWords(ms)} is after the newest moment of the backup: name an earlier one. The newest is ${flagFor(role, newest)}`,
    ),
  inGap: ({ role, ms, gap }) =>
    usage(
      `${momentInWords(ms)} is in a gap of the backup: ${gapInWords(gap)}. Name the moment before the gap with ${flagFor(role, gap.after)}, or the one after it with ${flagFor(role, gap.before)}`,
    ),
  ambiguous({ role, ms, marks }) {
    const flags = marks.map((mark) => `--${role} ${numberOfMark(mark)}`).join(" or ");
    return usage(
      `${momentInWords(ms)} fits ${marks.length} moments of the backup, because the clocks of the nodes were set back. Name one of them, here in the order in which they were saved: ${flags}`,
    );
  },
  noSuchStep: ({ step, oldest, newest }) =>
    usage(
      `the backup has no ${numberOfMark({ step })}: name a time. Its oldest is ${numberOfMark(oldest)}, its newest is ${numberOfMark(newest)}, and some numbers are left out`,
    ),
  incompleteMark({ role, mark, buckets, whole }) {
    const ways = whole
      ? `Name the nearest whole moment with ${flagFor(role, whole)}, or add`
      : "Add";
    return storage(
      `at ${timeOfMark(mark)} the backup could not read enough nodes, so ${buckets.join(", ")} may lack writes or have a part of a transaction. ${ways} --accept-loss to use this moment`,
    );
  },
  newestLost: ({ newest, flaws }) =>
    storage(
      `the newest moments ${mayBeWhole(damagesOf(flaws)) ? "are out of reach, because a file cannot be read" : "are lost, because a file is damaged"}. ${cureFor(damagesOf(flaws))}, or restore what is left with ${flagFor("at", newest)}`,
    ),
  momentGone: ({ path }) =>
    storage(
      `${path} no longer has the files for this moment: run the command again, which tells the moments that are left`,
    ),

  bucketNotSaved: ({ bucket, saved, lastMark }) =>
    usage(
      lastMark === undefined
        ? `the backup has no bucket "${bucket}". It has ${saved.join(", ") || "none"}`
        : `bucket "${bucket}" did not exist at this moment. For its last moment, use ${flagFor("at", lastMark)}`,
    ),
  otherMomentBegun({ progressPath, begun, isKept }) {
    const goOn = isKept
      ? `Continue it with ${flagFor("at", begun)}`
      : "The backup no longer has that moment";
    return usage(
      `this cluster has a part of the state of ${timeOfMark(begun)}, from a restore that was interrupted. ${goOn}. For another moment, use a new cluster, or drop the restored buckets and delete ${progressPath}`,
    );
  },
  otherMode: ({ saved, present }) =>
    new CliError(
      "bucket_exists",
      `bucket "${saved.name}" has the mode ${modeToText(present.mode)} in this cluster and ${modeToText(saved.mode)} in the backup. Nothing was restored`,
    ),
  hasData: ({ rows, bucket }) =>
    usage(
      bucket === undefined
        ? `the cluster has data already (at least ${quantityToText(rows, "row")}, deleted ones included). Restore into a new cluster, or add --merge to keep this data beside that of the backup`
        : `bucket "${bucket}" exists already, in a cluster that has data. Drop the bucket first to replace it, or add --merge to keep its keys beside those of the backup`,
    ),
  mayHaveData: ({ silent }) =>
    unavailable(
      `${nodesInWords(silent)} cannot say whether the cluster is empty: start it first, or try again`,
    ),

  wrongCluster: ({ path, isPlan }) =>
    new CliError(
      "wrong_cluster",
      `${path} is ${isPlan ? "a plan for" : "the backup of"} another cluster than the one that has answered: name its nodes with --cluster`,
    ),
  noBucket({ bucket, listed }) {
    const advice = listed.dropped.includes(bucket)
      ? `It was dropped, and comes back with "coterie restore BACKUP --bucket ${bucket}". With a continuous backup, add --at and a time before the drop`
      : `The cluster has ${listed.buckets.map(({ name }) => name).join(", ") || "none"}. With TLS, that list leaves out the buckets for which you have no permission`;
    return new CliError("bucket_unknown", `there is no bucket "${bucket}". ${advice}`);
  },
  noBeginning: () => usage(`say when the wrong writes began, as in --from "15m ago"`),
  emptyWindow: ({ fromMs, toMs }) =>
    usage(
      `the window begins at ${momentInWords(fromMs)}, which is not before its end at ${momentInWords(toMs)}`,
    ),
  tooWide: ({ widerMs }) =>
    usage(
      `nothing was changed: the backup's nearest moments widen the window by ${durationToText(widerMs)}, and --yes does not agree to that. Leave out --yes to see the plan first, or use --save-plan and then --run-plan`,
    ),
  endsInFuture: ({ toMs }) =>
    usage(`${momentInWords(toMs)} is in the future: leave out --to to undo until now`),
  endNotSaved({ path, newest }) {
    const otherWay = newest ? `, or end the window with ${flagFor("to", newest)}` : "";
    return unavailable(
      `the backup does not reach the end of the window: check that "coterie backup --follow" runs for ${path}${otherWay}`,
    );
  },
  droppedSince({ path, bucket, mark }) {
    const at = mark ? ` ${flagFor("at", mark)}` : "";
    const [name, backup] = [quote(bucket), quote(path)];
    return usage(
      `bucket "${bucket}" was dropped since then, and an undo cannot reach back before a drop, even if the bucket was restored. ` +
        `To write back some keys, run "coterie export ${name} FILE --backup ${backup}${at}", keep their lines, and load them with "coterie import ${name} FILE --replace". ` +
        `For all keys, or for counters, sets and maps, drop the bucket again, which loses all later writes, and run "coterie restore ${backup} --bucket ${name}${at}"`,
    );
  },
  presentUnread: ({ bucket, nodes }) =>
    unavailable(
      `some writes of bucket "${bucket}" may be only on ${nodes.join(", ")}, which cannot be read: try again later, or add --accept-loss to undo the others`,
    ),
  noKeyChosen({ bucket, choice: { listed, group, prefix } }) {
    const traits = [
      listed && (listed.size === 1 ? JSON.stringify([...listed][0]) : "of those that are named"),
      group && `in group ${JSON.stringify(group)}`,
      prefix && `that begins with ${JSON.stringify(prefix)}`,
    ].filter(Boolean);
    const hint = listed && group === undefined ? ", and add --group for a key in a group" : "";
    return usage(
      `before and after the window, bucket "${bucket}" has no key ${traits.join(" ")}: check the spelling${hint}`,
    );
  },
  planHead: ({ path, newerFormat }) =>
    usage(
      newerFormat === undefined
        ? `${path} does not begin with the line that --save-plan has written: keep that line as it is, and save the file as UTF-8`
        : `${path} has format ${newerFormat}: use a newer version of coterie`,
    ),
  planLine: ({ path, line }) =>
    usage(
      `line ${line} of ${path} was changed, or is cut short. You can delete whole lines, and change "overwrite":false to true. To give a key another value, use put`,
    ),
  planOutdated: ({ path, bucket }) =>
    usage(`bucket "${bucket}" was dropped after ${path} was made`),
};
