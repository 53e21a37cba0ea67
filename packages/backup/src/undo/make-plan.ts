import { mapConcurrently } from "@coterie/client/core";
import { parseRowKey } from "@coterie/shard-engine";
import {
  encodeVersions,
  hasLaterWrite,
  isOfUndo,
  newerThan,
  type UndoRun,
  type VersionSet,
} from "@coterie/versions";
import { shareBefore } from "../files/sorted-keys.ts";
import type { Codecs } from "../ports/machine.ts";
import { inPages, type LiveBucket, PAGES_AT_ONCE } from "./live-bucket.ts";
import { headToText, lineToText, type PlanHead, type PlanLine } from "./plan-file.ts";
import type { ChangedKey, Window } from "./window.ts";

/** Where a plan goes, and how it shows keys to people. */
export interface PlanOutput {
  /** Several calls may be under way. Their texts must not mix. */
  write(text: string): Promise<void>;
  showName(bytes: Uint8Array): string;
  /** The beginning of what readers see at this time. Null if they see nothing. */
  showValue(set: VersionSet, nowMs: number): string | null;
}

/** Compares the keys that the window has changed with their present states, and writes a line for each that is due. */
export async function makePlan(
  bucket: LiveBucket,
  window: Window,
  head: PlanHead,
  output: PlanOutput,
  codecs: Codecs,
  onProgress: (share: number, keys: number) => void,
): Promise<void> {
  await output.write(headToText(head));
  const planned = mapConcurrently(
    inPages(window.changes(), ({ bytes }) => bytes),
    PAGES_AT_ONCE,
    async (page) => {
      const run = await bucket.runUntil(head.endMs);
      const isChanged = ({ before, after }: ChangedKey): boolean =>
        bucket.oppositeOf({ before, after, now: after }, run).set !== undefined;
      for await (const keys of bucket.read(page.filter(isChanged))) {
        const lines = keys.flatMap(
          ([key, now]) =>
            lineOf(bucket, output, window.endsNow ? { ...key, after: now } : key, now, run) ?? [],
        );
        await output.write(lines.map((line) => lineToText(codecs, head, line)).join(""));
      }
      return page;
    },
  );
  let keys = 0;
  for await (const page of planned) {
    keys += page.length;
    onProgress(shareBefore(page.at(-1)!.rowKey), keys);
  }
}

/** Undefined if there is nothing to undo in this key. */
function lineOf(
  bucket: LiveBucket,
  { showName, showValue }: PlanOutput,
  { rowKey, before, after, between }: ChangedKey,
  now: VersionSet,
  run: UndoRun,
): PlanLine | undefined {
  const states = { before, after, now };
  const opposite = bucket.oppositeOf(states, run);
  const isUntouched = after.siblings.length === 0 && !hasLaterWrite(states, run);
  const isDeletedByUndo =
    now.siblings.length > 0 && now.siblings.every((each) => each.tombstone && isOfUndo(each));
  // The key was deleted in the window, then written, and deleted again. The cluster may show nothing of that.
  const since = between === undefined ? [] : newerThan(before, between);
  const wasWritten = isDeletedByUndo ? !since.every(isOfUndo) : isUntouched && since.length > 0;
  const set = wasWritten ? undefined : opposite.set;
  const isChangedAgain = opposite.isChangedAgain || set !== opposite.set;
  if (set === undefined && !isChangedAgain) return undefined;
  const { key, keyGroup } = parseRowKey(rowKey);
  const shownBefore = showValue(before, run.nowMs);
  const action = bucket.hasDataTypes ? "reverse" : shownBefore === null ? "delete" : "restore";
  // With the delete itself in the plan, any write after it is told from it.
  const sets = [before, isUntouched ? now : after, ...(isChangedAgain ? [now] : [])];
  return {
    key: showName(key),
    group: keyGroup && showName(keyGroup),
    action: set === undefined ? "skip" : action,
    overwrite: isChangedAgain ? false : undefined,
    before: shownBefore,
    after: isChangedAgain ? showValue(after, run.nowMs) : undefined,
    now: showValue(now, run.nowMs),
    result: set !== undefined && bucket.hasDataTypes ? showValue(set, run.nowMs) : undefined,
    rowKey,
    states: sets.map((each) => encodeVersions(each)),
  };
}
