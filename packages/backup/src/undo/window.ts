import { compareBytes, sleep } from "@coterie/core";
import type { VersionSet } from "@coterie/versions";
import { hasValue } from "@coterie/versions";
import { type BackupPage, BackupPageSchema, create, type ListBucketsResponse } from "@coterie/wire";
import {
  copyOf,
  differences,
  filterKeys,
  type KeyChange,
  keysIn,
  type SavedKey,
  type SortedKeys,
  versionsOf,
} from "../files/sorted-keys.ts";
import { LogDirectory } from "../log/log-directory.ts";
import { BackupError } from "../model/backup-error.ts";
import { droppedSince } from "../model/dropped-buckets.ts";
import type {
  ContinuousManifest,
  Definitions,
  Manifest,
  PlainManifest,
} from "../model/manifest.ts";
import { isWhole, type Mark, type Moment, type NamedTime } from "../model/mark.ts";
import type { OnNote } from "../model/note.ts";
import type { Cluster } from "../ports/cluster.ts";
import type { Directory } from "../ports/directory.ts";
import type { Backup, OpenOptions } from "../read/backup.ts";
import { ContinuousBackup } from "../read/continuous-backup.ts";
import { PlainBackup } from "../read/plain-backup.ts";
import { type MarkNeeds, reaches, wholeUntilMs } from "../read/timeline.ts";

/** A key that differs between the two ends of a window. */
export interface ChangedKey {
  readonly rowKey: Uint8Array;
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
  /** The window as it was named. */
  readonly fromMs: number | undefined;
  readonly toMs: number;
  /** The state after the window is whatever the cluster has when a key is read. */
  readonly endsNow: boolean;
  changes(): AsyncIterable<readonly ChangedKey[]>;
}

export interface WindowRequest {
  readonly directory: Directory;
  readonly manifest: Manifest;
  readonly bucket: string;
  /** An acknowledged write of the bucket is on at least this many nodes. */
  readonly copies: number;
  /** Whether a row is one of those to undo. */
  readonly isChosen: (rowKey: Uint8Array) => boolean;
  readonly from: Moment | undefined;
  /** Undefined: now. */
  readonly to: Moment | undefined;
  /** By the cluster's clock. */
  readonly nowMs: number;
  readonly acceptLoss: boolean | undefined;
  readonly cluster: Cluster;
  readonly listed: ListBucketsResponse;
  /** How long to wait for the next mark. */
  readonly patienceMs: number;
  readonly progress?: (OpenOptions["progress"] & { end(): void }) | undefined;
  readonly onNote: OnNote;
}

const POLL_MS = 250;
/** Clocks differ, so a time that is a little ahead does not count as the future. */
const AHEAD_MS = 5_000;

/** Finds the marks for an undo. Throws `BackupError`. */
export function openWindow(request: WindowRequest): Promise<Window> {
  const { manifest } = request;
  return manifest.follows ? betweenMarks(request, manifest) : sinceBackup(request, manifest);
}

/** A window includes the whole minute, second or day that its end names, as far as that has passed. */
function endOfWindow({ ms, lastMs = ms }: NamedTime, nowMs: number): number {
  return Math.max(ms, Math.min(lastMs, Math.ceil(nowMs)));
}

async function betweenMarks(request: WindowRequest, manifest: ContinuousManifest): Promise<Window> {
  const { directory, from, to: named, nowMs, isChosen, progress, onNote } = request;
  if (from === undefined) throw new BackupError({ type: "noBeginning", path: directory.path });
  const to = named?.ms === undefined ? named : { ...named, ms: endOfWindow(named, nowMs) };
  if (to?.ms !== undefined && from.ms !== undefined && to.ms <= from.ms)
    throw new BackupError({ type: "emptyWindow", fromMs: from.ms, toMs: to.ms });
  const end = await waitForEnd(request, to);
  // No damaged file is salvaged, because its lost keys would seem to be created in the window.
  const backup = await ContinuousBackup.open(directory, manifest, { progress }).finally(
    progress?.end,
  );
  for (const flaw of backup.flaws) onNote({ type: "flaw", flaw });
  const { timeline } = backup;
  const needs = needsOf(request, backup);
  const first = timeline.until(from, { role: "from", ...needs });
  const last = timeline.from(end, { role: "to", ...needs }, first.step);
  const fromMs = from.ms ?? Math.ceil(first.secondMs);
  const toMs = Math.ceil(to === undefined ? nowMs : (to.ms ?? last.secondMs));
  if (last.step <= first.step) throw new BackupError({ type: "emptyWindow", fromMs, toMs });
  for (const mark of [first, last]) refuseDropped(request, backup.stateAt(mark), first);
  const chosen = (keys: SortedKeys): SortedKeys =>
    filterKeys(keys, ({ rowKey }) => isChosen(rowKey));
  const isValue = ({ rowKey, parts }: SavedKey): boolean =>
    isChosen(rowKey) && parts.some(({ versions }) => versions.length > 0 && hasValue(versions));
  return {
    beginMs: Math.ceil(first.secondMs),
    earliestMs: Math.floor(wholeUntilMs(first)),
    endMs: Math.ceil(last.secondMs),
    fromMs,
    toMs,
    endsNow: false,
    changes: () =>
      decoded(
        differences(chosen(backup.keysAt(first)), chosen(backup.keysAt(last))),
        backup.keysAfter(last, isValue),
      ),
  };
}

/** A plain backup has one mark. So the window goes from there to what the cluster has now. */
async function sinceBackup(request: WindowRequest, manifest: PlainManifest): Promise<Window> {
  const { directory, from, to, bucket, isChosen, nowMs, acceptLoss, progress } = request;
  const backup = await PlainBackup.open(directory, manifest, { progress, acceptLoss }).finally(
    progress?.end,
  );
  const needs: MarkNeeds = { role: "from", ...needsOf(request, backup) };
  // This refuses any time, because a window that begins hours before it would undo good writes.
  backup.choose(from ?? to, needs);
  const mark = backup.timeline.until(undefined, needs);
  refuseDropped(request, manifest, undefined);
  request.onNote({ type: "fromPlainBackup", manifest, bucket });
  const chosen = (keys: SortedKeys): SortedKeys =>
    filterKeys(keys, ({ rowKey }) => isChosen(rowKey));
  return {
    beginMs: Math.floor(mark.firstMs),
    earliestMs: Math.floor(mark.firstMs),
    endMs: Math.ceil(nowMs),
    fromMs: undefined,
    toMs: Math.ceil(nowMs),
    endsNow: true,
    changes: () =>
      decoded(differences(chosen(backup.keysAt()), chosen(keysIn(presentPages(request)))), []),
  };
}

/**
 * Waits until the follower has stored a mark with all writes up to the end of the window. "Now" becomes the step of a
 * mark that is stored from now on, because a wrong clock may have given an earlier mark a later time.
 */
async function waitForEnd(request: WindowRequest, to: Moment | undefined): Promise<Moment> {
  if (to !== undefined && to.ms === undefined) return to;
  const { directory, nowMs, patienceMs, onNote } = request;
  const { clock, timers } = directory.machine;
  const end = to ?? { text: "now", ms: nowMs };
  const log = new LogDirectory(directory);
  await log.list();
  const { lastStep } = log;
  const untilMs = clock.monotonicMs() + patienceMs;
  for (let looks = 0; ; looks++) {
    const marks = log.files
      .flatMap(({ lastMark }) => lastMark ?? [])
      .sort((a, b) => a.step - b.step);
    const newest = marks.at(-1);
    if (end.ms > nowMs + AHEAD_MS) {
      // The clocks may have shown that time before they were set back.
      if (marks.some((mark) => reaches(mark, end))) return end;
      throw new BackupError({ type: "endsInFuture", toMs: end.ms });
    }
    if (to !== undefined && newest !== undefined && reaches(newest, to)) return to;
    const next = marks.find((mark) => mark.step > lastStep && wholeUntilMs(mark) >= nowMs);
    if (to === undefined && next !== undefined) return { text: end.text, step: next.step };
    if (clock.monotonicMs() > untilMs)
      throw new BackupError({ type: "endNotSaved", path: directory.path, newest });
    if (looks === 0) onNote({ type: "awaitingMark", patienceMs });
    await sleep(timers, POLL_MS);
    await log.list();
  }
}

/** An undo deletes all keys of a bucket that its first mark lacks. */
function needsOf(
  { bucket, copies, acceptLoss }: WindowRequest,
  backup: Backup,
): Omit<MarkNeeds, "role"> {
  return {
    buckets: [bucket],
    absence: {
      isMissing: (mark) => !backup.stateAt(mark).buckets.some(({ name }) => name === bucket),
      isSure: (mark) => isWhole(mark) && (mark.unreadNodes ?? 0) < copies,
    },
    acceptLoss,
  };
}

/** `mark` begins the window. */
function refuseDropped(
  { directory, bucket, listed }: WindowRequest,
  saved: Definitions,
  mark: Mark | undefined,
): void {
  if ([...droppedSince(saved, listed), ...(saved.droppedBuckets ?? [])].includes(bucket))
    throw new BackupError({ type: "droppedSince", path: directory.path, bucket, mark });
}

/** The rows that the bucket has, in their order. */
async function* presentPages({
  cluster,
  bucket,
  acceptLoss,
}: WindowRequest): AsyncGenerator<BackupPage> {
  const { partitions: end } = await cluster.ask("planClusterBackup", { withoutBuckets: true });
  let next: { partition: number; from?: Uint8Array; have?: Uint8Array } = { partition: 0 };
  while (next.partition < end) {
    const page = await cluster.ask("readClusterBackup", { end, bucket, ...next });
    if (page.incompleteBuckets.includes(bucket) && !acceptLoss) {
      const nodes = page.gaps.map(({ node }) => node);
      throw new BackupError({ type: "presentUnread", bucket, nodes });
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
  const laterOf = async (rowKey: Uint8Array): Promise<VersionSet | undefined> => {
    while (next === undefined || (!next.done && compareBytes(next.value.rowKey, rowKey) < 0))
      next = await laterKeys.next();
    return next.done || compareBytes(next.value.rowKey, rowKey) > 0
      ? undefined
      : versionsOf(next.value.parts);
  };
  try {
    for await (const batch of changes) {
      const keys: ChangedKey[] = [];
      for (const change of batch) {
        const rowKey = copyOf(change.rowKey);
        const [before, after] = [versionsOf(change.before), versionsOf(change.after)];
        const between = after.siblings.length === 0 ? await laterOf(rowKey) : undefined;
        const parts = [...change.before, ...change.after];
        const bytes = parts.reduce((sum, { versions }) => sum + versions.length, 0);
        keys.push({ rowKey, before, after, between, bytes });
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
