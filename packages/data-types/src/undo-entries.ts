// The opposite of what a window has done to a key with data types. Each item, flag, register and counter is undone by
// itself, so that later changes of the key stay. `undo.ts` of `@coterie/versions` says how the result is written.
import { laterStamp, nextStamp, ZERO_STAMP } from "@coterie/hybrid-clock";
import { IntervalClock } from "@coterie/vector-clock";
import { mergeVersions, type Version, type VersionSet } from "@coterie/versions";
import {
  contentOf,
  hasLaterWrite,
  type KeyToUndo,
  newerThan,
  tombstoneOf,
  UndoDots,
  type Undone,
  type UndoRun,
  type UndoWrite,
  withUndo,
} from "@coterie/versions/internal";
import { isLater } from "./contents.ts";
import { encodeEntry, entryOf, placeOf } from "./entry.ts";
import { withoutExpired } from "./expiry.ts";
import { jsonOf } from "./json-of.ts";
import { Shape } from "./shape.ts";
import { isNote } from "./tally.ts";
import { type Opposite, type Part, undoCounter } from "./undo-counter.ts";

/** What has happened to a key since the window. */
interface Since {
  readonly written: ReadonlySet<Version>;
  /** A client may have removed what the key lacks, although the window had removed it before. */
  readonly mayHaveRemoved: boolean;
}

export function undoEntries(key: KeyToUndo, run: UndoRun): Undone {
  const isWritten = hasLaterWrite(key, run);
  // Otherwise the read has the state after the window, or has missed some of it.
  const latest = isWritten ? key.now : mergeVersions("types", key.now, key.after);
  const now = withoutExpired(latest, run.nowMs);
  const after = isWritten ? withoutExpired(key.after, run.nowMs) : now;
  const before = withoutExpired(key.before, run.nowMs);
  const written = newerThan(after, now);
  const mayHaveRemoved = isWritten && (jsonOf(now) === undefined || hasLostUndo(key));
  const since = { written: new Set(written), mayHaveRemoved };
  const laterShape = new Shape({ context: now.context, siblings: written });
  const isInTheWay = ({ encoding, value }: UndoWrite): boolean =>
    encoding === "entry" && !isNote(value) && laterShape.otherThan(placeOf(value)) !== undefined;

  const removed: Version[] = [];
  const added: UndoWrite[] = [];
  let isChangedAgain = false;
  for (const part of partsOf({ before, after, now })) {
    const opposite = part.entry.kind === "counter" ? undoCounter(part) : undoPart(part, since);
    if (opposite === undefined) continue;
    if (opposite === "changedAgain" || opposite.added.some(isInTheWay)) {
      isChangedAgain = true;
      continue;
    }
    for (const version of opposite.removed) removed.push(version);
    for (const write of opposite.added) added.push(write);
  }
  if (added.length === 0 && removed.length > 0) added.push(tombstoneOf("entry"));
  return { set: added.length > 0 ? withUndo(now, removed, added, run) : undefined, isChangedAgain };
}

/** Undoes an item, a flag or a register. */
function undoPart({ entry, before, after, now }: Part, since: Since): Opposite {
  const wanted = decidingOf(before);
  if (looksLike(wanted, decidingOf(after)) || looksLike(wanted, decidingOf(now))) return undefined;
  const ofWindow = now.filter((version) => !since.written.has(version));
  if (ofWindow.length < now.length) {
    if (entry.kind === "register") return "changedAgain";
    // The item was added again, and that stays.
    return wanted === undefined ? { removed: ofWindow, added: [] } : undefined;
  }
  if (wanted === undefined) return { removed: now, added: [] };
  if (now.length === 0 && (after.length > 0 || since.mayHaveRemoved)) return "changedAgain";
  if (entry.kind !== "register") return { removed: now, added: [contentOf(wanted)] };
  // As in `lww`, the next stamp loses against a value that is set at the same time.
  const last = [wanted, ...now].reduce((stamp, each) => laterStamp(stamp, each.stamp), ZERO_STAMP);
  const value = encodeEntry(entryOf(wanted));
  const write = { ...contentOf(wanted), encoding: "entry", value, stamp: nextStamp(last) } as const;
  return { removed: now, added: [write] };
}

/** The entry that says what readers see of a part, and for how long. */
function decidingOf(versions: readonly Version[]): Version | undefined {
  const [first] = versions;
  if (first === undefined) return undefined;
  const isRegister = entryOf(first).kind === "register";
  const endOf = ({ expiresAtMs = Number.POSITIVE_INFINITY }: Version): number => expiresAtMs;
  return versions.reduce((a, b) => ((isRegister ? isLater(b, a) : endOf(b) > endOf(a)) ? b : a));
}

function looksLike(a: Version | undefined, b: Version | undefined): boolean {
  if (a === undefined || b === undefined) return a === b;
  return a.expiresAtMs === b.expiresAtMs && entryOf(a).text === entryOf(b).text;
}

/**
 * Whether an undo has written an entry since the window, and that entry is gone. Then an item that is missing may have
 * been brought back once, and removed on purpose.
 */
function hasLostUndo({ before, after, now }: KeyToUndo): boolean {
  const present = now.siblings.flatMap((each) => [each, ...(each.twins ?? [])]);
  const known = before.context
    .join(after.context)
    .join(IntervalClock.of(present.map(({ dot }) => dot)));
  const ofUndo = now.context.intervals().filter(({ actor }) => UndoDots.isOfValues(actor));
  return !known.descends(IntervalClock.ofIntervals(ofUndo));
}

function partsOf(states: Record<keyof KeyToUndo, VersionSet>): Iterable<Part> {
  const parts = new Map<string, Part>();
  for (const state of ["before", "after", "now"] as const) {
    for (const version of states[state].siblings) {
      if (version.tombstone) continue;
      const entry = entryOf(version);
      const name = JSON.stringify([entry.kind, entry.path, entry.kind === "set" && entry.text]);
      const part = parts.get(name) ?? { entry, before: [], after: [], now: [] };
      parts.set(name, part);
      part[state].push(version);
    }
  }
  return parts.values();
}
