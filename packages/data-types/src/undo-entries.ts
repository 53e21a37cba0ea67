// The opposite of what a window has done to a key with data types. Each item, flag, register and counter is undone by
// itself, so that later changes of the key stay. `undo.ts` of `@coterie/versions` says how the result is written.

import { type Dot, IntervalClock } from "@coterie/vector-clock";
import {
  copyOf,
  hasLaterWrite,
  isOfUndo,
  type KeyToUndo,
  laterTimestamp,
  laterWrites,
  mergeVersions,
  newerThan,
  nextTimestamp,
  originOf,
  tombstoneOf,
  UndoDots,
  type Undone,
  type UndoRun,
  type UndoWrite,
  type Version,
  type VersionSet,
  withUndo,
  ZERO_TIMESTAMP,
} from "@coterie/versions";
import { dotsOf } from "./apply-changes.ts";
import { isLater } from "./contents.ts";
import { encodeEntry, entryOf, placeOf } from "./entry.ts";
import { withoutExpired } from "./expiry.ts";
import { jsonOf } from "./json-of.ts";
import { Shape } from "./shape.ts";
import { isNote } from "./tally.ts";
import { type Opposite, type Part, undoCounter } from "./undo-counter.ts";

/** What has happened to a key since the window. */
interface Since {
  /** Without the copies of what the window has left. */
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
  const origins = new Set(isWritten ? after.siblings.map(originOf) : []);
  const written = newerThan(after, now).filter(
    (each) => !(isOfUndo(each) && origins.has(originOf(each))),
  );
  const isByUndos = key.now.siblings.length > 0 && laterWrites(key, run).every(isOfUndo);
  const mayHaveRemoved =
    isWritten && ((jsonOf(now) === undefined && !isByUndos) || hasLostUndo(key));
  const since = { written: new Set(written), mayHaveRemoved };
  const laterShape = new Shape({ context: now.context, siblings: written });
  const isInTheWay = ({ encoding, value }: UndoWrite): boolean =>
    encoding === "entry" && !isNote(value) && laterShape.otherThan(placeOf(value)) !== undefined;

  const removed: Version[] = [];
  const added: UndoWrite[] = [];
  let isChangedAgain = false;
  for (const part of partsOf({ before, after, now })) {
    const opposite =
      part.entry.kind === "counter" ? undoCounter(part, since.written) : undoPart(part, since);
    if (opposite === undefined) continue;
    if (opposite === "changedAgain" || opposite.added.some(isInTheWay)) {
      isChangedAgain = true;
      continue;
    }
    for (const version of opposite.removed) removed.push(version);
    for (const write of opposite.added) added.push(write);
  }
  if (added.length === 0 && removed.length > 0) added.push(tombstoneOf("entry"));
  if (added.length === 0) return { set: undefined, isChangedAgain };
  const { context, siblings } = withUndo(now, removed, added, run);
  const ofUndos = removed.flatMap(dotsOf).filter(({ actor }) => UndoDots.isOfValues(actor));
  const receipts = IntervalClock.of(ofUndos.map(UndoDots.receiptFor));
  return { set: { context: context.join(receipts), siblings }, isChangedAgain };
}

/** Undoes an item, a flag or a register. */
function undoPart({ entry, before, after, now }: Part, since: Since): Opposite {
  const wanted = decidingOf(before);
  if (looksLike(wanted, decidingOf(after)) || looksLike(wanted, decidingOf(now))) return undefined;
  const ofWindow = now.filter((version) => !since.written.has(version));
  if (ofWindow.length < now.length) {
    if (entry.kind === "register") return "changedAgain";
    if (wanted !== undefined) return undefined;
    // A client has added the item again, and that stays. If it was an undo, the user has to choose.
    const isByClient = now.some((each) => since.written.has(each) && !isOfUndo(each));
    return isByClient ? { removed: ofWindow, added: [] } : "changedAgain";
  }
  if (wanted === undefined) return { removed: now, added: [] };
  if (now.length === 0 && (after.length > 0 || since.mayHaveRemoved)) return "changedAgain";
  if (entry.kind !== "register") return { removed: now, added: before.map(copyOf) };
  // As in `lww`, the next timestamp loses against a value that is set at the same time.
  const last = [wanted, ...now].reduce(
    (timestamp, each) => laterTimestamp(timestamp, each.timestamp),
    ZERO_TIMESTAMP,
  );
  const value = encodeEntry(entryOf(wanted));
  const write = {
    ...copyOf(wanted),
    encoding: "entry",
    value,
    timestamp: nextTimestamp(last),
  } as const;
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
 * Whether an undo has written an entry since the window, and a client has removed it. Then an item that is missing may
 * have been brought back once, and removed on purpose.
 */
function hasLostUndo({ before, after, now }: KeyToUndo): boolean {
  const known = before.context
    .join(after.context)
    .join(IntervalClock.of(now.siblings.flatMap(dotsOf)));
  const isLost = (dot: Dot): boolean =>
    !known.contains(dot) && !now.context.contains(UndoDots.receiptFor(dot));
  for (const { actor, from, to } of now.context.intervals()) {
    if (!UndoDots.isOfValues(actor)) continue;
    for (let counter = from; counter <= to; counter++) if (isLost({ actor, counter })) return true;
  }
  return false;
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
