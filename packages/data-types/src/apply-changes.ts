// Which entries a change replaces.
//
// A removal names the dots that it takes, as a read has found them. An element that is added replaces the entries of
// the same element that its client had seen before, and no others, although its coordinator may know more of them. This
// is because attempts can arrive late. An attempt may have been repeated elsewhere, and its element removed since. The
// removal then names the operation, so that the late version disappears where the two meet (`Version.follows`).
// Whatever the late version alone had replaced would disappear with it: an element that was added after the removal,
// for example. So all attempts of a request may replace only what its client has chosen.
//
// A removal names only operations whose versions are marked as repeated. So every retry leaves a marked version, also
// if the row has its first attempt already, or a later value of its register.
//
// Registers and counters are exceptions. There, versions of one place have an order, and the last one counts: see
// `timestampAbove` and `Tally`.
//
// A removal adds the dots that it takes to the clock, also at a replica that has never had them. That replica still
// shows what they had replaced. So a request that replaces something first adds a *request dot* to the clock: a dot
// without a version, which no read finds among the entries. A clock with that dot also has the effect of the request.
import { bytesEqual } from "@coterie/core";
import { type Dot, IntervalClock } from "@coterie/vector-clock";
import { compareDots } from "@coterie/vector-clock/internal";
import {
  EMPTY_VERSIONS,
  followedBy,
  type HlcTimestamp,
  joinSeen,
  mergeVersions,
  mint,
  type RowToMint,
  seenByRepeat,
  type Version,
  type VersionSet,
  versionOf,
  ZERO_TIMESTAMP,
} from "@coterie/versions";
import type { Change, CoveredEntries } from "./change.ts";
import { changeIdsOf, isChangeOf } from "./change-ids.ts";
import { ConcernedEntries } from "./concerned-entries.ts";
import { decodeEntry, type Entry, entryOf, type Kind, type KindAndPath, placeOf } from "./entry.ts";
import { withoutExpired } from "./expiry.ts";
import { Shape } from "./shape.ts";
import { countOf, isNote } from "./tally.ts";

/** A client's changes of one key. */
export interface ChangesRequest {
  readonly changes: readonly Change[];
  /** What the client had seen of the key. Elements that it adds again replace those entries. */
  readonly seen: CoveredEntries;
  readonly operationId: string;
  /** Whether an earlier attempt of the request may have been carried out. */
  readonly repeated: boolean;
  /** Entries that have expired by this time are dropped. Undefined: none are. */
  readonly nowMs?: number;
  /** Returns a new dot, higher than every counter that its actor has used. */
  readonly nextDot: () => Dot;
  /** Whether the request leaves a request dot if it replaces something. Bookmarks rely on it. */
  readonly addsRequestDot?: boolean;
  /**
   * Returns a timestamp that is higher than those of the registers that a change replaces. Undefined if one of them was
   * written after this request began, so that it wins. For changes of sets and flags, `registers` is undefined: no
   * reader compares their timestamps.
   */
  readonly timestampAbove: (registers: readonly Version[] | undefined) => HlcTimestamp | undefined;
}

/** What `applyChanges` has made. */
export interface ChangedRow {
  readonly type: "changed";
  /** The complete new set. It is the old one if every change was known. */
  readonly set: VersionSet;
  /**
   * What the client has seen now: what it had seen, its own changes, and further entries of the elements that it has
   * added. If it adds them once more with this context, it replaces all of them.
   */
  readonly seen: CoveredEntries;
  /** The last new version. Undefined if every change was known. */
  readonly last: Version | undefined;
  /** Whether a later write has taken the place of one of the changes. */
  readonly superseded: boolean;
  /** Whether readers see no change, because the new versions only mark the request as repeated. */
  readonly onlyMarks?: boolean;
}

/** A change takes a value for something that it is not. */
export interface KindClash {
  readonly type: "clash";
  /** The entry that cannot be written. */
  readonly entry: Entry;
  /** What stands there. */
  readonly is: Kind | "map";
}

/**
 * Carries out the changes of one request, one after the other. The result is one set, so that readers see all of them
 * or none. Each change is a version with a dot of its own. That of a removal is a tombstone.
 */
export function applyChanges(
  row: RowToMint | undefined,
  request: ChangesRequest,
): ChangedRow | KindClash {
  const before = row?.set ?? EMPTY_VERSIONS;
  let set = before;
  let lastOwnCounter = row?.lastOwnCounter;
  let { seen } = request;
  let last: Version | undefined;
  let superseded = false;
  const nowMs = timeOf(request);
  let shape = new Shape(withoutExpired(set, nowMs));
  let onlyMarks = true;
  let requestDot: Dot | undefined;
  const add = (content: Omit<Version, "dot">, replaced: CoveredEntries): Version => {
    const { context: requestContext, follows } = replaced;
    const { repeated } = request;
    if (request.addsRequestDot && !requestContext.isEmpty) requestDot ??= request.nextDot();
    // With a spread, V8 would make a new shape for every write (docs/decisions/0024).
    const write = Object.assign({}, content, {
      dot: request.nextDot(),
      requestContext,
      follows,
      repeated,
    });
    ({ set, version: last } = mint("siblings", { set, lastOwnCounter }, write));
    lastOwnCounter = last.dot.counter;
    seen = { context: seen.context.add(last.dot), follows: followedBy([last], seen.follows) };
    return last;
  };
  const { changes } = request;
  const ids = changeIdsOf(request.operationId, changes);
  // A removal can note thousands of counters, behind all other changes. The first note is added like other entries.
  let notesFrom = changes.length;
  while (notesFrom > 0 && isNoteOf(changes[notesFrom - 1]!)) notesFrom--;
  // Each change takes time for every version in `set`. So those that the next changes do not concern are put aside.
  let aside: readonly Version[] = [];
  for (const [index, change] of changes.slice(0, notesFrom + 1).entries()) {
    if (changes.length > GROUP_CHANGES && index % GROUP_CHANGES === 0) {
      const to = index + GROUP_CHANGES;
      const group = { ...request, changes: changes.slice(index, to) };
      ({ set, aside } = narrowed(rejoined(set, aside), group, ids.slice(index, to)));
    }
    const operationId = ids[index]!;
    const known = set.siblings.find((version) => version.operationId === operationId);
    const needsMark = request.repeated && mayComeBack(change);
    if (known !== undefined) {
      const { context, follows } = seen;
      seen = seenByRepeat(known, { requestContext: context, follows });
      const isMarked = known.repeated || known.twins !== undefined;
      if (needsMark && !isMarked) add(known, { ...NO_ENTRIES, follows: known.follows ?? [] });
      continue;
    }
    if (change.type === "write" && !isNote(change.entry)) {
      const place = placeOf(change.entry);
      // An earlier change of this request may have removed what stood there.
      if (shape.otherThan(place) !== undefined)
        shape = new Shape(withoutExpired(rejoined(set, aside), nowMs));
      const is = shape.otherThan(place);
      if (is !== undefined) return { type: "clash", entry: decodeEntry(change.entry), is };
    }
    const { replaced, met = NO_ENTRIES, timestamp } = replacementOf(set, change, request);
    seen = joinSeen(seen, met);
    const isRemoval = change.type === "remove";
    // A removal names exact dots, so it does no harm twice. And whoever follows it has only seen that it was carried
    // out somewhere: this row may still have what it removes.
    const isFollowed = !isRemoval && set.siblings.some((each) => isFollowedBy(operationId, each));
    const content: Omit<Version, "dot"> = {
      // A value of a register that has lost stands beside the winner, and the lowest timestamp hides it from readers.
      timestamp: timestamp ?? ZERO_TIMESTAMP,
      operationId,
      tombstone: isRemoval,
      encoding: "entry",
      expiresAtMs: isRemoval ? undefined : change.expiresAtMs,
      value: isRemoval ? NOTHING : change.entry,
    };
    if (timestamp === undefined || isFollowed) {
      superseded = true;
      if (needsMark && !isFollowed) add(content, NO_ENTRIES);
      continue;
    }
    const version = add(content, replaced);
    if (!isRemoval) shape.add(version);
    onlyMarks = false;
  }
  set = last === undefined ? before : rejoined(set, aside);
  if (requestDot !== undefined && !set.context.contains(requestDot))
    set = { context: set.context.add(requestDot), siblings: set.siblings };
  if (!onlyMarks) set = withoutExpired(set, nowMs);
  if (notesFrom + 1 >= changes.length)
    return { type: "changed", set, seen, last, superseded, onlyMarks };
  const noted = addNotes(set, request, ids, notesFrom + 1);
  return {
    type: "changed",
    set: noted.set,
    seen: joinSeen(seen, noted.seen),
    last: noted.last ?? last,
    superseded: superseded || noted.superseded,
  };
}

/** The time of a request, but before its own entries expire: a row needs at least one version. */
function timeOf({ changes, nowMs = 0 }: ChangesRequest): number {
  let timeMs = nowMs;
  for (const each of changes) {
    if (each.type === "write" && each.expiresAtMs !== undefined)
      timeMs = Math.min(timeMs, each.expiresAtMs - 1);
  }
  return timeMs;
}

const GROUP_CHANGES = 32;

/** Splits off the plain entries that these changes, which have these operation ids, neither read nor replace. */
function narrowed(
  { context, siblings }: VersionSet,
  request: ChangesRequest,
  ids: readonly string[],
): { set: VersionSet; aside: readonly Version[] } {
  const concerned = new ConcernedEntries([request]);
  const operations = new Set([...ids, ...concerned.operations]);
  const isNeeded = ({ dot, value, tombstone, encoding, follows, operationId }: Version): boolean =>
    tombstone ||
    encoding !== "entry" ||
    follows !== undefined ||
    operations.has(operationId) ||
    concerned.concerns(dot, value, 0, value.length);
  const needed: Version[] = [];
  const aside: Version[] = [];
  for (const each of siblings)
    (isNeeded(each) || each.twins?.some(isNeeded) ? needed : aside).push(each);
  return { set: { context, siblings: needed }, aside };
}

function rejoined(set: VersionSet, aside: readonly Version[]): VersionSet {
  if (aside.length === 0) return set;
  return {
    context: set.context,
    siblings: [...aside, ...set.siblings].sort((a, b) => compareDots(a.dot, b.dot)),
  };
}

/**
 * Adds the notes from this change on, all at once. A note replaces nothing, so it makes no difference in which order
 * they are added.
 */
function addNotes(
  set: VersionSet,
  { changes, repeated, nextDot, timestampAbove }: ChangesRequest,
  ids: readonly string[],
  from: number,
): Omit<ChangedRow, "type"> {
  const known = new Map(set.siblings.map((version) => [version.operationId, version]));
  const followed = new Set(
    set.siblings.flatMap((each) =>
      [each, ...(each.twins ?? [])].flatMap(({ follows = [] }) => follows),
    ),
  );
  const added: Version[] = [];
  const found: Version[] = [];
  let superseded = false;
  for (let index = from; index < changes.length; index++) {
    const operationId = ids[index]!;
    const before = known.get(operationId);
    const timestamp = timestampAbove(undefined);
    if (before !== undefined) found.push({ ...before, repeated: true });
    else if (followed.has(operationId) || timestamp === undefined) superseded = true;
    else {
      const { entry: value, expiresAtMs } = changes[index] as Extract<Change, { type: "write" }>;
      const dot = nextDot();
      const of = { operationId, repeated, tombstone: false, encoding: "entry" } as const;
      added.push(versionOf({ ...of, dot, timestamp, expiresAtMs, value }, []));
    }
  }
  const context = IntervalClock.of(added.map(({ dot }) => dot));
  const told = IntervalClock.of(found.flatMap(dotsOf));
  return {
    set: added.length === 0 ? set : mergeVersions("types", set, { context, siblings: added }),
    seen: { context: context.join(told), follows: followedBy([...added, ...found]) },
    last: added.at(-1),
    superseded,
  };
}

const NOTHING = new Uint8Array(0);

/** Whether a late attempt could undo a removal. A late tally cannot, because the removal has noted it. */
function mayComeBack(change: Change): boolean {
  return change.type === "write" && placeOf(change.entry).kind !== "counter";
}

function isNoteOf(change: Change): boolean {
  return change.type === "write" && isNote(change.entry);
}

interface Replacement {
  readonly replaced: CoveredEntries;
  /** Entries of the same element or register, for the context of the client. */
  readonly met?: CoveredEntries;
  /** Undefined if a later write has taken this place. */
  readonly timestamp: HlcTimestamp | undefined;
}

/** What a change replaces, by the rules at the top of this file. */
function replacementOf(
  set: VersionSet,
  change: Change,
  { seen, timestampAbove }: ChangesRequest,
): Replacement {
  if (change.type === "remove")
    return { replaced: change.removed, timestamp: timestampAbove(undefined) };
  const { entry } = change;
  const place = placeOf(entry);
  const mayReturn = (id: string): boolean =>
    seen.follows.some((request) => isChangeOf(id, request));
  switch (place.kind) {
    case "counter": {
      const { earlier, later } = talliesBeside(set, place, entry);
      const timestamp = later.length > 0 ? undefined : timestampAbove(undefined);
      return { replaced: coveredEntries(earlier, mayReturn), timestamp };
    }
    case "register": {
      const same = entriesAt(set, place);
      const met = coveredEntries(same, mayReturn);
      return { replaced: met, met, timestamp: timestampAbove(same) };
    }
    case "set":
    case "flag": {
      const same = equalTo(set, entry);
      const replaced = coveredEntries(
        same.filter((each) => isSeen(each, seen)),
        mayReturn,
      );
      return {
        replaced,
        met: coveredEntries(same, mayReturn),
        timestamp: timestampAbove(undefined),
      };
    }
  }
}

/** The entries of the same element or flag. */
function equalTo({ siblings }: VersionSet, entry: Uint8Array): readonly Version[] {
  return siblings.filter(({ encoding, value }) => encoding === "entry" && bytesEqual(value, entry));
}

/** The entries of the same register or counter. */
function entriesAt(
  { siblings }: VersionSet,
  { kind, encodedPath }: KindAndPath,
): readonly Version[] {
  return siblings.filter(({ tombstone, encoding, value }) => {
    if (tombstone) return false;
    if (encoding !== "entry") return kind === "register" && encodedPath === "";
    const place = placeOf(value);
    return place.kind === kind && place.encodedPath === encodedPath;
  });
}

/** The earlier tallies of the same series. What removals have noted stays. */
function talliesBeside(
  set: VersionSet,
  place: KindAndPath,
  entry: Uint8Array,
): { readonly earlier: readonly Version[]; readonly later: readonly Version[] } {
  const count = countOf(decodeEntry(entry).text);
  if (count.type === "noted") return { earlier: [], later: [] };
  const numberOf = (version: Version): number | undefined => {
    const other = countOf(entryOf(version).text);
    const isOwn = other.type === "tally" && other.tally.series === count.tally.series;
    return isOwn ? other.tally.number : undefined;
  };
  const { number } = count.tally;
  const counts = entriesAt(set, place);
  return {
    earlier: counts.filter((version) => (numberOf(version) ?? number) < number),
    later: counts.filter((version) => (numberOf(version) ?? number) > number),
  };
}

/** Whether a client has seen a version, under this dot or under another one of the same operation. */
export function isSeen(version: Version, { context, follows }: CoveredEntries): boolean {
  return (
    dotsOf(version).some((dot) => context.contains(dot)) || follows.includes(version.operationId)
  );
}

/** Whether a version, or a twin of it, names this operation as one that it replaces, also if it comes later. */
function isFollowedBy(operationId: string, version: Version): boolean {
  const all = [version, ...(version.twins ?? [])];
  return all.some(({ follows }) => follows?.includes(operationId));
}

/** The dots of a version and its twins. */
export function dotsOf({ dot, twins }: Version): readonly Dot[] {
  return twins === undefined ? [dot] : [dot, ...twins.map((twin) => twin.dot)];
}

/**
 * These versions, so that a change can replace them. `mayReturn` says whether an operation may arrive again, as far as
 * the client knows.
 */
export function coveredEntries(
  versions: readonly Version[],
  mayReturn: (operationId: string) => boolean,
): CoveredEntries {
  if (versions.length === 0) return NO_ENTRIES;
  const context = IntervalClock.of(versions.flatMap(dotsOf));
  const again = versions.map(({ operationId }) => operationId).filter(mayReturn);
  return { context, follows: followedBy(versions, again) };
}

const NO_ENTRIES: CoveredEntries = { context: IntervalClock.EMPTY, follows: [] };
