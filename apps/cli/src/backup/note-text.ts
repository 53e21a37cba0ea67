// The words for each `Note` of a restore or an undo.
import type { Note, Notes, Obstacle, OnNote } from "@coterie/backup";
import type { Bucket } from "@coterie/wire";
import { bucketToJson } from "../shared/output/bucket-text.ts";
import { countToText, durationToText, quantityToText } from "../shared/output/table.ts";
import { visible } from "../shared/output/visible.ts";
import { linearizableGapsInWords } from "./backup-text.ts";
import { flawInWords } from "./damage-text.ts";
import { flagFor } from "./moments-text.ts";

export function sayNotes(say: (sentence: string) => void): OnNote {
  return (note) => {
    const words = (WORDS[note.type] as (note: Note) => Sentences)(note);
    for (const sentence of [words].flat()) say(visible(sentence));
  };
}

type Sentences = string | readonly string[];

const WORDS: { readonly [Type in keyof Notes]: (note: Notes[Type]) => Sentences } = {
  flaw: ({ flaw }) => `warning: ${flawInWords(flaw)}`,

  continuing: ({ rows }) => `continuing after ${quantityToText(rows, "row")}`,
  progressUnsaved: ({ detail, mark }) =>
    `progress cannot be stored (${detail}): after an interruption, run this again with --merge${mark ? ` ${flagFor("at", mark)}` : ""}`,
  bucketSkipped: ({ bucket }) =>
    `bucket "${bucket}" was dropped, and is left out. To bring it back, run this with --merge --bucket ${bucket}`,
  bucketsCreated: ({ created, of }) =>
    `${countToText(created)} of ${quantityToText(of, "bucket")} created`,
  bucketExists({ saved, present }) {
    const other = differences(present, saved).join("; ");
    return other
      ? `bucket "${saved.name}" exists with other settings, and keeps them (${other})`
      : [];
  },
  otherHome: ({ bucket, home }) =>
    `bucket "${bucket}" gets the home ${home}. For another one, create the bucket before the restore. A program that declares the former home gets a warning`,
  tooFewOwners({ bucket: { name, r, w }, owners }) {
    const lower = `coterie bucket set ${name} --r ${Math.min(r, owners)} --w ${Math.min(w, owners)}`;
    return `warning: bucket "${name}" has R=${r} and W=${w}, which ${quantityToText(owners, "node")} cannot meet. Requests fail until you add nodes, or run "${lower}"`;
  },
  otherFields: ({ bucket, name, kept, saved }) =>
    `warning: index "${name}" of bucket "${bucket}" keeps its fields ${kept.join(", ")}. In the backup it has ${saved.join(", ")}`,
  index: ({ bucket, name, fields, obstacle }) =>
    obstacle === undefined
      ? `bucket "${bucket}" has its index "${name}" again`
      : `warning: index "${name}" of bucket "${bucket}" is not restored (${obstacleInWords(obstacle)}). To add it, run "coterie index add ${bucket} ${name} ${fields.join(" ")}"`,
  feed: ({ bucket, keepMs, obstacle }) =>
    obstacle === undefined
      ? `bucket "${bucket}" has its feed again. Its consumers must take a new cursor`
      : `warning: the feed of bucket "${bucket}" is not restored (${obstacleInWords(obstacle)}). To enable it, run "coterie feed enable ${bucket} --keep ${keepMs}ms"`,
  noRevocations: () =>
    "this backup of an earlier version names no removed nodes: shut each out with `coterie certs revoke node/ID`",
  notRevoked: ({ certificate }) =>
    `${certificate} was shut out of the old cluster, and is not here, because it is in use: revoke the old certificate with \`coterie certs revoke\``,

  clockDiffers: ({ aheadMs }) =>
    `warning: this machine's clock is ${durationToText(Math.abs(aheadMs))} ${aheadMs > 0 ? "ahead of" : "behind"} the cluster's, by which the window counts`,
  awaitingMark: ({ patienceMs }) =>
    `waiting up to ${durationToText(patienceMs)} for the follower to save the end of the window`,
  fromPlainBackup: ({ manifest, bucket }) =>
    linearizableGapsInWords(manifest, bucket).map((gap) => `warning: ${gap}`),
  keysNotFound: ({ bucket, count, example }) =>
    `warning: before and after the window, bucket "${bucket}" lacks ${countToText(count)} of the named keys, such as ${JSON.stringify(example)}`,
};

function obstacleInWords(obstacle: Obstacle): string {
  return obstacle.type === "refused" ? obstacle.message : "the bucket keeps its present settings";
}

/** Leaves out the feed and the indexes, which a restore gives back. */
function differences(there: Bucket, saved: Bucket): string[] {
  const { feedKeepMs: _feed, indexes: _indexes, ...kept } = bucketToJson(there);
  const had: Record<string, unknown> = bucketToJson(saved);
  return Object.entries(kept)
    .filter(([setting, value]) => value !== had[setting])
    .map(([setting, value]) => `${setting}=${value ?? "none"}, not ${had[setting] ?? "none"}`);
}
