import { once } from "node:events";
import type { Writable } from "node:stream";
import { mapConcurrently } from "@coterie/client/core";
import { jsonOf } from "@coterie/data-types";
import { withoutExpired } from "@coterie/data-types/internal";
import { parseRowKey } from "@coterie/shard-engine";
import { encodeVersions, live, type VersionSet } from "@coterie/versions";
import { hasLaterWrite, isOfUndo, newerThan, type UndoRun } from "@coterie/versions/internal";
import { shareBefore } from "../cluster-backup/sorted-keys.ts";
import { valueToText } from "../output/key-value-text.ts";
import { inPages, type LiveBucket, PAGES_AT_ONCE } from "./live-bucket.ts";
import { headToText, lineToText, type PlanHead, type PlanLine } from "./plan-file.ts";
import type { ChangedKey, Window } from "./window.ts";

/** A plan shows this many characters of a value, and this many concurrent values. */
const SHOWN_MAX = { characters: 60, values: 3 };

/** Compares the keys that the window has changed with their present states, and writes a line for each that is due. */
export async function makePlan(
  bucket: LiveBucket,
  window: Window,
  head: PlanHead,
  output: Writable,
  onProgress: (share: number, keys: number) => void,
): Promise<void> {
  output.write(headToText(head));
  let drained: Promise<unknown> | undefined;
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
            lineOf(bucket, window.endsNow ? { ...key, after: now } : key, now, run) ?? [],
        );
        if (output.write(lines.map((line) => lineToText(head, line)).join(""))) continue;
        drained ??= once(output, "drain").finally(() => {
          drained = undefined;
        });
        await drained;
      }
      return page;
    },
  );
  let keys = 0;
  for await (const page of planned) {
    keys += page.length;
    onProgress(shareBefore(page.at(-1)!.row), keys);
  }
}

/** Undefined if there is nothing to undo in this key. */
function lineOf(
  bucket: LiveBucket,
  { row, before, after, between }: ChangedKey,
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
  const { key, keyGroup } = parseRowKey(row);
  const shownBefore = shown(bucket, before, run);
  const action = bucket.hasDataTypes ? "reverse" : shownBefore === null ? "delete" : "restore";
  // With the delete itself in the plan, any write after it is told from it.
  const sets = [before, isUntouched ? now : after, ...(isChangedAgain ? [now] : [])];
  return {
    key: nameToText(key),
    group: keyGroup && nameToText(keyGroup),
    action: set === undefined ? "skip" : action,
    overwrite: isChangedAgain ? false : undefined,
    before: shownBefore,
    after: isChangedAgain ? shown(bucket, after, run) : undefined,
    now: shown(bucket, now, run),
    result: set !== undefined && bucket.hasDataTypes ? shown(bucket, set, run) : undefined,
    row,
    states: sets.map((each) => encodeVersions(each)),
  };
}

function nameToText(bytes: Uint8Array): string {
  return valueToText({ bytes, encoding: "utf8" }, (text) => text);
}

/** The beginning of what readers see. Null if they see nothing. */
function shown(bucket: LiveBucket, set: VersionSet, { nowMs }: UndoRun): string | null {
  const texts = bucket.hasDataTypes
    ? [jsonOf(withoutExpired(set, nowMs)) ?? []].flat()
    : live(set, nowMs).map(({ value: bytes, encoding }) =>
        valueToText({ bytes, encoding: encoding === "entry" ? "bytes" : encoding }, (text) => text),
      );
  if (texts.length <= 1) return texts[0] === undefined ? null : beginOf(texts[0]);
  const rest = texts.length > SHOWN_MAX.values ? ["…"] : [];
  return `${texts.length} values: ${[...texts.slice(0, SHOWN_MAX.values).map(beginOf), ...rest].join(" | ")}`;
}

function beginOf(text: string): string {
  const { characters } = SHOWN_MAX;
  const begin = [...text.slice(0, 2 * characters)].slice(0, characters).join("");
  return begin.length < text.length ? `${begin}…` : begin;
}
