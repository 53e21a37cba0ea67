// How the writes of a window are undone in a key that clients go on writing.
//
// An undo reads the key, and makes a version set that is merged into the replicas like a copy. That set replaces only
// what the read has found. So a write that races with the undo stays, as it would beside the put of any client. In
// `lww`, such a put would win over every write before it. So the undo takes the next timestamp after the one that it
// replaces, which loses against every later write.
//
// One rule makes undos compose: what differs between the two ends of a window goes back to its first state, if it is
// still as the window has left it. Writes are told apart by their dots, never by their values. A later write of the
// same value is a later write. But what an undo brings back is a *copy*, which counts as the write that it copies. So
// after an undo was undone, the key is as the window has left it, and the window can be undone again.
import { ByteWriter, bytesEqual, encodeUtf8, xxh64 } from "@coterie/core";
import { type ActorId, type Dot, IntervalClock } from "@coterie/vector-clock";
import { compareDots } from "@coterie/vector-clock/internal";
import { followedBy } from "./follows.ts";
import { type HlcTimestamp, laterTimestamp, nextTimestamp } from "./hlc-timestamp.ts";
import { highestTimestamp, mergeVersions } from "./merge.ts";
import {
  isLive,
  live,
  newVersion,
  timeOfWrite,
  type Version,
  type VersionSet,
  type WriteContent,
} from "./version.ts";

/** Three states of one key. A state without siblings: the key has no row. */
export interface KeyToUndo {
  /** At the beginning of the window. */
  readonly before: VersionSet;
  /** At its end. A backup has no row of a deleted key. */
  readonly after: VersionSet;
  readonly now: VersionSet;
}

/** What one run of an undo knows besides its keys. */
export interface UndoRun {
  /** Values have expired by this time. Like the next one, it is in milliseconds since the Unix epoch. */
  readonly nowMs: number;
  /** No write of the window began after this time. */
  readonly endMs: number;
  readonly dots: UndoDots;
}

export interface Undone {
  /** What to merge into the replicas. Undefined if there is nothing to write. */
  readonly set: VersionSet | undefined;
  /** Something of the window is not undone, because a later write has replaced it. */
  readonly isChangedAgain: boolean;
}

/** A version that an undo writes, before it has a dot. */
export interface UndoWrite extends WriteContent {
  readonly timestamp?: HlcTimestamp;
  /** Only for a copy: see `originOf`. */
  readonly origin?: string;
}

/**
 * The actors of an undo are lower than those of nodes, so that it also loses against a write with the same timestamp.
 */
const ACTOR_PREFIX = "000000";
/** The operation id of an undo's write has 16 digits for its origin, 8 that set it apart, and then these. */
const OPERATION_SUFFIX = "756e646f";
/** The longest time that a node gives a write. */
const WRITE_MS = 60_000;
const NOTHING = new Uint8Array(0);

/** Mints the dots of one run. Values have an actor of their own, so that a later run can see whether one is gone. */
export class UndoDots {
  readonly #name: string;
  #counter = 0;

  /** `random`: at least nine hexadecimal digits, which each run draws anew. */
  constructor(random: string) {
    this.#name = ACTOR_PREFIX + random.slice(0, 9);
  }

  static isOfUndo(actor: ActorId): boolean {
    return actor.startsWith(ACTOR_PREFIX);
  }

  static isOfValues(actor: ActorId): boolean {
    return actor.startsWith(ACTOR_PREFIX) && actor.endsWith("e");
  }

  /** A dot without a version. In a clock it says that an undo, and no client, has removed this value of an undo. */
  static receiptFor({ actor, counter }: Dot): Dot {
    return { actor: `${actor.slice(0, -1)}d`, counter };
  }

  next({ tombstone }: WriteContent): Dot {
    return { actor: this.#name + (tombstone ? "f" : "e"), counter: ++this.#counter };
  }
}

/** Gives a key the values that it had before the window, with their expiry, unless it was written since. */
export function undoValues(mode: "siblings" | "lww", key: KeyToUndo, run: UndoRun): Undone {
  const wanted = live(key.before, run.nowMs);
  const isAsBefore = (set: VersionSet): boolean => haveSameValues(live(set, run.nowMs), wanted);
  if (isAsBefore(key.after)) return { set: undefined, isChangedAgain: false };
  if (hasLaterWrite(key, run) && !isBroughtBack(key, run))
    return { set: undefined, isChangedAgain: !isAsBefore(key.now) };
  // The read may have missed the last write of the window.
  const now = mergeVersions(mode, key.now, key.after);
  if (isAsBefore(now)) return { set: undefined, isChangedAgain: false };
  if (mode === "lww") {
    const timestamp = nextTimestamp(timestampToBeat(now, key.before, run));
    const write = { ...(wanted[0] ? copyOf(wanted[0]) : tombstoneOf("bytes")), timestamp };
    return { set: withUndo(now, now.siblings, [write], run), isChangedAgain: false };
  }
  const removed = now.siblings.filter((version) => !isAmong(version, wanted));
  const missing = wanted.filter((version) => !isAmong(version, now.siblings)).map(copyOf);
  const added = missing.length > 0 ? missing : [tombstoneOf("bytes")];
  return { set: withUndo(now, removed, added, run), isChangedAgain: false };
}

/** Whether undos have put the key back as the window has left it. */
function isBroughtBack(key: KeyToUndo, run: UndoRun): boolean {
  const [left, present] = [live(key.after, run.nowMs), live(key.now, run.nowMs)];
  const later = laterWrites(key, run);
  const origins = new Set(left.map(originOf));
  return (
    later.length > 0 &&
    later.every(isOfUndo) &&
    present.every((each) => origins.has(originOf(each))) &&
    haveSameValues(left, present)
  );
}

/** Whether the key was written after the window, by a client or by an undo. */
export function hasLaterWrite(key: KeyToUndo, run: UndoRun): boolean {
  // A row goes away when its delete is collected, or after its values have expired.
  if (key.now.siblings.length === 0) return live(key.after, run.nowMs).length > 0;
  return laterWrites(key, run).length > 0;
}

/** The versions of the key that were written after the window. */
export function laterWrites({ before, after, now }: KeyToUndo, run: UndoRun): readonly Version[] {
  if (after.siblings.length > 0) return newerThan(after, now);
  return newerThan(before, now).filter(
    (each) => isLive(each, run.nowMs) || timeOfWrite(each) > run.endMs,
  );
}

/** Whether an undo has made this write. A touch of it is a client's, although it has the same operation id. */
export function isOfUndo(write: Pick<Version, "operationId" | "touchOf">): boolean {
  return write.touchOf === undefined && write.operationId.endsWith(OPERATION_SUFFIX);
}

/** 16 hexadecimal digits, which are the same for a write, its copies, and their copies. */
export function originOf({ operationId }: Version): string {
  return isOfUndo({ operationId }) ? operationId.slice(0, 16) : hashOf(encodeUtf8(operationId));
}

/** The writes that a state has not seen. Another attempt of an operation is no other write, but a touch is. */
export function newerThan({ context, siblings }: VersionSet, now: VersionSet): readonly Version[] {
  const operations = new Set(siblings.map(({ operationId }) => operationId));
  return now.siblings.filter(
    ({ dot, operationId, touchOf }) =>
      !context.contains(dot) && (touchOf !== undefined || !operations.has(operationId)),
  );
}

/**
 * Replaces versions of a set by new ones. Their operation ids follow from the set and their content. So if two runs
 * write the same, readers see it once.
 */
export function withUndo(
  { context, siblings }: VersionSet,
  removed: readonly Version[],
  added: readonly UndoWrite[],
  { nowMs, endMs, dots }: UndoRun,
): VersionSet {
  const clock = new ByteWriter(64);
  context.encode(clock);
  const basis = hashOf(clock.finish());
  const present = { wallMs: Math.floor(Math.max(nowMs, endMs)), logical: 0 };
  const follows = followedBy(removed);
  const versions = added.map((write, index): Version => {
    const own = hashOf(encodeUtf8(`${basis} ${index} ${hashOf(write.value)}`));
    const operationId = (write.origin ?? own) + own.slice(0, 8) + OPERATION_SUFFIX;
    const version = newVersion(dots.next(write), write.timestamp ?? present, operationId, write);
    if (index === 0 && follows.length > 0) version.follows = follows;
    return version;
  });
  const gone = new Set(removed);
  const all = [...siblings.filter((each) => !gone.has(each)), ...versions];
  return {
    context: context.join(IntervalClock.of(versions.map(({ dot }) => dot))),
    siblings: all.sort((a, b) => compareDots(a.dot, b.dot)),
  };
}

export function tombstoneOf(encoding: WriteContent["encoding"]): WriteContent {
  return { tombstone: true, encoding, expiresAtMs: undefined, value: NOTHING };
}

export function copyOf(version: Version): UndoWrite {
  const { tombstone, encoding, expiresAtMs, value } = version;
  return { tombstone, encoding, expiresAtMs, value, origin: originOf(version) };
}

/** 16 hexadecimal digits. */
export function hashOf(bytes: Uint8Array): string {
  const { high, low } = xxh64(bytes);
  return high.toString(16).padStart(8, "0") + low.toString(16).padStart(8, "0");
}

/** Whether readers get the same from both, in any order. */
function haveSameValues(a: readonly WriteContent[], b: readonly WriteContent[]): boolean {
  const isIn = (others: readonly WriteContent[]) => (one: WriteContent) =>
    others.some(
      ({ encoding, expiresAtMs, value }) =>
        encoding === one.encoding &&
        expiresAtMs === one.expiresAtMs &&
        bytesEqual(value, one.value),
    );
  return a.length === b.length && a.every(isIn(b)) && b.every(isIn(a));
}

/**
 * The timestamp of the write that is undone. If that was a delete which is collected, its timestamp is lost, though a
 * replica may still have it. It was not after the window, and a write that is still on its way began later.
 */
function timestampToBeat(
  now: VersionSet,
  before: VersionSet,
  { nowMs, endMs }: UndoRun,
): HlcTimestamp {
  if (now.siblings.length > 0) return highestTimestamp(now);
  const wallMs = Math.floor(Math.max(0, Math.min(endMs, nowMs - WRITE_MS)));
  return laterTimestamp(highestTimestamp(before), { wallMs, logical: 0 });
}

function isAmong({ operationId }: Version, versions: readonly Version[]): boolean {
  return versions.some((each) => each.operationId === operationId);
}
