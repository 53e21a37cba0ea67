import { setTimeout as pause } from "node:timers/promises";
import { compareBytes } from "@coterie/core";
import type { VersionSet } from "@coterie/versions";
import { hasValue } from "@coterie/versions/internal";
import { type BackupPage, BackupPageSchema, create, type ListBucketsResponse } from "@coterie/wire";
import { CliError } from "../cli-error.ts";
import type { BackupFacts } from "../cluster-backup/backup-directory.ts";
import { BackupHistory, type HistoryOptions } from "../cluster-backup/backup-history.ts";
import {
  flagFor,
  markFrom,
  markInWords,
  markUntil,
  reaches,
} from "../cluster-backup/choose-mark.ts";
import { droppedSince } from "../cluster-backup/dropped-buckets.ts";
import { LogDirectory } from "../cluster-backup/log-directory.ts";
import type { Mark } from "../cluster-backup/log-file.ts";
import type { NodePool } from "../cluster-backup/node-pool.ts";
import {
  copyOf,
  differences,
  filterKeys,
  type KeyChange,
  keysIn,
  type SavedKey,
  type SortedKeys,
  versionsOf,
} from "../cluster-backup/sorted-keys.ts";
import { type Moment, momentInWords } from "../input/moment.ts";
import { linearizableGapsInWords } from "../output/backup-text.ts";
import { quote } from "../output/command-to-paste.ts";
import { durationToText } from "../output/table.ts";

/** A key that differs between the two ends of a window. */
export interface ChangedKey {
  readonly row: Uint8Array;
  readonly before: VersionSet;
  readonly after: VersionSet;
  /** If the key was absent after the window: the last value that the backup has seen since. */
  readonly between: VersionSet | undefined;
  readonly bytes: number;
}

/** The time in which writes are undone, as the marks of a backup make it. */
export interface Window {
  readonly beginMs: number;
  /** As in `PlanHead`. */
  readonly earliestMs: number;
  readonly endMs: number;
  /** The state after the window is whatever the cluster has when a key is read. */
  readonly endsNow: boolean;
  changes(): AsyncIterable<readonly ChangedKey[]>;
}

export interface WindowRequest {
  readonly directory: string;
  readonly facts: BackupFacts;
  readonly bucket: string;
  /** Whether a row is one of those to undo. */
  readonly isChosen: (row: Uint8Array) => boolean;
  readonly from: Moment | undefined;
  /** Undefined: now. */
  readonly to: Moment | undefined;
  /** By the cluster's clock. */
  readonly nowMs: number;
  readonly acceptLoss: boolean | undefined;
  readonly pool: NodePool;
  readonly listed: ListBucketsResponse;
  /** How long to wait for the next mark. */
  readonly patienceMs: number;
  readonly progress: NonNullable<HistoryOptions["progress"]> & { end(): void };
  readonly onNote: (sentence: string) => void;
}

const POLL_MS = 250;
/** Clocks differ, so a time that is a little ahead does not count as the future. */
const AHEAD_MS = 5_000;

/** Finds the marks for an undo. Throws `CliError`. */
export function openWindow(request: WindowRequest): Promise<Window> {
  return request.facts.follows ? betweenMarks(request) : sinceBackup(request);
}

/** A window includes the whole minute, second or day that its end names, as far as that has passed. */
export function endOfWindow({ ms, lastMs = ms }: Moment, nowMs: number): number {
  return Math.max(ms, Math.min(lastMs, Math.ceil(nowMs)));
}

async function betweenMarks(request: WindowRequest): Promise<Window> {
  const {
    from,
    nowMs,
    to: named = { text: "now", ms: nowMs },
    bucket,
    acceptLoss,
    isChosen,
  } = request;
  const to = { ...named, ms: endOfWindow(named, nowMs) };
  if (from === undefined)
    throw new CliError("usage", `say when the wrong writes began, as in --from "15m ago"`);
  if (to.ms <= from.ms) {
    const [begin, end] = [momentInWords(from.ms), momentInWords(to.ms)];
    throw new CliError(
      "usage",
      `the window begins at ${begin}, which is not before its end at ${end}`,
    );
  }
  if (to.ms > nowMs + AHEAD_MS)
    throw new CliError(
      "usage",
      `${momentInWords(to.ms)} is in the future: leave out --to to undo until now`,
    );
  await waitForMark(request, to);
  const history = await openHistory(request);
  const needs = { buckets: [bucket], acceptLoss };
  const first = markUntil(history, from, { flag: "--from", ...needs });
  // "Now" is the next mark, even if the follower has made a gap to get there.
  const nextMs = history.marks.find(({ firstMs }) => firstMs >= nowMs)?.firstMs ?? nowMs;
  const last = markFrom(history, request.to ? to : { ...to, ms: nextMs }, {
    flag: "--to",
    ...needs,
  });
  if (last === undefined) throw endsEarlier(request, history.marks.at(-1));
  for (const mark of [first, last]) refuseDropped(request, history, mark, first);
  const chosen = (keys: SortedKeys): SortedKeys => filterKeys(keys, ({ row }) => isChosen(row));
  const isValue = ({ row, parts }: SavedKey): boolean =>
    isChosen(row) && parts.some(({ versions }) => versions.length > 0 && hasValue(versions));
  return {
    beginMs: Math.ceil(first.secondMs),
    earliestMs: Math.floor(first.firstMs),
    endMs: Math.ceil(last.secondMs),
    endsNow: false,
    changes: () =>
      decoded(
        differences(chosen(history.keysAt(first)), chosen(history.keysAt(last))),
        history.keysAfter(last, isValue),
      ),
  };
}

/** A plain backup has one mark. So the window goes from there to what the cluster has now. */
async function sinceBackup(request: WindowRequest): Promise<Window> {
  const { directory, from, to, bucket, isChosen, nowMs, acceptLoss } = request;
  const history = await openHistory(request);
  const mark = history.marks[0]!;
  // A window that begins hours before --from would undo good writes.
  if (from !== undefined || to !== undefined) {
    throw new CliError(
      "usage",
      `${directory} was made without --follow, and has only ${markInWords(mark)}. It can only undo all writes since then: leave out --from and --to`,
    );
  }
  markUntil(history, undefined, { flag: "--from", buckets: [bucket], acceptLoss });
  refuseDropped(request, history, mark, mark);
  for (const gap of linearizableGapsInWords(history.facts, bucket))
    request.onNote(`warning: ${gap}`);
  const chosen = (keys: SortedKeys): SortedKeys => filterKeys(keys, ({ row }) => isChosen(row));
  return {
    beginMs: Math.floor(mark.firstMs),
    earliestMs: Math.floor(mark.firstMs),
    endMs: Math.ceil(nowMs),
    endsNow: true,
    changes: () =>
      decoded(differences(chosen(history.keysAt(mark)), chosen(keysIn(presentPages(request)))), []),
  };
}

async function openHistory({
  directory,
  progress,
  acceptLoss,
  onNote,
}: WindowRequest): Promise<BackupHistory> {
  // No damaged file is left out, because its keys would seem to be created in the window.
  const history = await BackupHistory.open(directory, { progress, acceptLoss }).finally(
    progress.end,
  );
  for (const fault of history.faults) onNote(`warning: ${fault}`);
  return history;
}

/** Waits until the follower has stored a mark with all writes before this time. */
async function waitForMark(request: WindowRequest, end: Moment): Promise<void> {
  const { directory, patienceMs, onNote } = request;
  const log = new LogDirectory(directory);
  const untilMs = performance.now() + patienceMs;
  for (let looks = 0; ; looks++) {
    await log.list();
    const marks = log.files.flatMap(({ lastMark }) => lastMark ?? []);
    const newest = marks.sort((a, b) => a.step - b.step).at(-1);
    if (newest !== undefined && reaches(newest, end)) return;
    if (performance.now() > untilMs) throw endsEarlier(request, newest);
    if (looks === 0)
      onNote(
        `waiting up to ${durationToText(patienceMs)} for the follower to save the end of the window`,
      );
    await pause(POLL_MS);
  }
}

function endsEarlier({ directory }: WindowRequest, newest: Mark | undefined): CliError {
  const otherWay = newest ? `, or end the window with ${flagFor({ flag: "--to" }, newest)}` : "";
  return new CliError(
    "unavailable",
    `the backup does not reach the end of the window: check that "coterie backup --follow" runs for ${directory}${otherWay}`,
  );
}

function refuseDropped(
  request: WindowRequest,
  history: BackupHistory,
  mark: Mark,
  first: Mark,
): void {
  const { bucket, listed } = request;
  const facts = history.factsAt(mark);
  if (![...droppedSince(facts, listed), ...(facts.droppedBuckets ?? [])].includes(bucket)) return;
  const at = facts.follows ? ` ${flagFor({ flag: "--at" }, first)}` : "";
  const [name, backup] = [quote(bucket), quote(request.directory)];
  throw new CliError(
    "usage",
    `bucket "${bucket}" was dropped since then, and an undo cannot reach back before a drop, even if the bucket was restored. ` +
      `To write back some keys, run "coterie export ${name} FILE --backup ${backup}${at}", keep their lines, and load them with "coterie import ${name} FILE --replace". ` +
      `For all keys, or for counters, sets and maps, drop the bucket again, which loses all later writes, and run "coterie restore ${backup} --bucket ${name}${at}"`,
  );
}

/** All rows that the cluster has, in their order. */
async function* presentPages({
  pool,
  bucket,
  acceptLoss,
}: WindowRequest): AsyncGenerator<BackupPage> {
  const { partitions: end } = await pool.ask("planClusterBackup", {});
  let next: { partition: number; from?: Uint8Array; have?: Uint8Array } = { partition: 0 };
  while (next.partition < end) {
    const page = await pool.ask("readClusterBackup", { end, ...next });
    if (page.incompleteBuckets.includes(bucket) && !acceptLoss) {
      const nodes = page.gaps.map(({ node }) => node).join(", ");
      throw new CliError(
        "unavailable",
        `some writes of bucket "${bucket}" may be only on ${nodes}, which cannot be read: try again later, or add --accept-loss to undo the others`,
      );
    }
    yield create(BackupPageSchema, { rows: page.rows });
    next = { partition: page.nextPartition, from: page.next, have: page.nextHave };
  }
}

/** Decodes the changes, and adds to each key what `later` has of it. */
async function* decoded(
  changes: AsyncIterable<readonly KeyChange[]>,
  later: SortedKeys,
): AsyncGenerator<ChangedKey[]> {
  const laterKeys = oneByOne(later);
  let next: IteratorResult<SavedKey> | undefined;
  const laterOf = async (row: Uint8Array): Promise<VersionSet | undefined> => {
    while (next === undefined || (!next.done && compareBytes(next.value.row, row) < 0))
      next = await laterKeys.next();
    return next.done || compareBytes(next.value.row, row) > 0
      ? undefined
      : versionsOf(next.value.parts);
  };
  try {
    for await (const batch of changes) {
      const keys: ChangedKey[] = [];
      for (const change of batch) {
        const row = copyOf(change.row);
        const [before, after] = [versionsOf(change.before), versionsOf(change.after)];
        const between = after.siblings.length === 0 ? await laterOf(row) : undefined;
        const parts = [...change.before, ...change.after];
        const bytes = parts.reduce((sum, { versions }) => sum + versions.length, 0);
        keys.push({ row, before, after, between, bytes });
      }
      yield keys;
    }
  } finally {
    await laterKeys.return(undefined);
  }
}

async function* oneByOne(keys: SortedKeys): AsyncGenerator<SavedKey> {
  for await (const batch of keys) yield* batch;
}
