import { decodeOrUndefined } from "@coterie/core";
import {
  applyChanges,
  type Change,
  type ChangedRow,
  type CoveredEntries,
  decodeConcerned,
  decodeEntry,
  decodeUpdate,
  type EncodedRow,
  isNote,
  type KindClash,
  talliesIn,
} from "@coterie/data-types";
import {
  claimsFuture,
  compareTimestamps,
  encodeVersions,
  type HlcTimestamp,
  highestTimestamp,
  type RowToMint,
  type Version,
  type VersionSet,
  ZERO_TIMESTAMP,
} from "@coterie/versions";
import { isRefused, type Refused, refused } from "../commands/refusal.ts";
import type { MintCommand, Update, UpdateResult } from "../commands/shard-commands.ts";
import type { StoredRow } from "../row-format/row-codec.ts";
import type { MintTools, RowUpdate } from "./add-write-to-row.ts";
import { mintTimestamp, supersedingVersion, tooFarAhead } from "./mint-timestamp.ts";
import { decodeContext, encodeContext } from "./request-context.ts";

/** Each group costs one pass over the row, and each update one over the entries of its group. */
const GROUP_UPDATES = 64;

interface Applied {
  readonly set: VersionSet;
  readonly lastOwnCounter: number | undefined;
  readonly lastDot: Version["dot"] | undefined;
  readonly results: readonly UpdateResult[];
}

/** An update that is decoded and checked. */
interface CheckedUpdate {
  readonly update: Update;
  readonly operationId: string;
  readonly changes: readonly Change[];
  readonly nowMs: number;
  readonly seen: CoveredEntries;
}

/**
 * Applies one or more updates to a key with data types, each as if it came alone. The changes of an update are its
 * value (`encodeChanges`). All are written as one row. `stored` is undefined if the row is absent or damaged.
 */
export function addChangesToRow(
  command: MintCommand,
  stored: StoredRow | undefined,
  tools: MintTools,
): RowUpdate | Refused {
  const { minter } = tools;
  const updates = [command, ...(command.furtherUpdates ?? [])].map((each) => checked(each, tools));
  const results: UpdateResult[] = [];
  let lastDot: Applied["lastDot"];
  let row: EncodedRow | undefined = stored && {
    versions: stored.versions,
    lastOwnCounter: minter.lastOwnCounter(stored),
  };
  for (let from = 0; from < updates.length; from += GROUP_UPDATES) {
    const group = applyGroup(command, updates.slice(from, from + GROUP_UPDATES), row, tools);
    results.push(...group.results);
    lastDot = group.lastDot ?? lastDot;
    row = group;
  }
  const { versions } = row!;
  const applied = results.filter((each) => each.type === "minted");
  const isBatch = command.furtherUpdates !== undefined;
  if (applied.length === 0 && !(isBatch && stored)) return results.find(isRefused)!;
  const added = applied.findLast(({ wasStoredBefore }) => !wasStoredBefore);
  // If all updates of a batch are refused, only `updates` has a meaning.
  const {
    encodedContext: context,
    follows,
    timestamp,
    dot,
    superseded,
  } = added ??
    applied[0] ?? {
      ...command,
      timestamp: ZERO_TIMESTAMP,
      dot: minter.next(),
      superseded: undefined,
    };
  const typeOfRepeat = lastDot === undefined ? "unchanged" : "retryMarked";
  return {
    type: added === undefined ? typeOfRepeat : "versionAdded",
    versions,
    encodedContext: context,
    follows,
    timestamp,
    dot: lastDot ?? dot,
    ...(superseded && { superseded }),
    ...(isBatch && { updates: results }),
  };
}

/** Decodes the entries that these updates concern, applies the updates, and encodes the row again. */
function applyGroup(
  command: MintCommand,
  updates: readonly (CheckedUpdate | Refused)[],
  row: EncodedRow | undefined,
  tools: MintTools,
): EncodedRow & Applied {
  const part = decodeConcerned(
    row?.versions,
    updates.flatMap((each) => (isRefused(each) ? [] : [each])),
  );
  const before = { set: part.set, lastOwnCounter: row?.lastOwnCounter };
  const all = applyAll(command, updates, before, tools);
  const versions = part.encode(all.set);
  if (versions.length <= tools.limits.valueBytesMax) return { versions, ...all };
  // Rare: the key is full. Begin again, and measure after each update to find those that fit.
  const restBytes = versions.length - encodeVersions(all.set).length;
  const bytesOf = (set: VersionSet): number =>
    set === part.set ? (row?.versions.length ?? 0) : restBytes + encodeVersions(set).length;
  const fitting = applyAll(command, updates, before, tools, bytesOf);
  return { ...fitting, versions: part.encode(fitting.set) };
}

/** With `bytesOf`, which gives the size of the whole row, it refuses the updates that would make the row too large. */
function applyAll(
  command: MintCommand,
  updates: readonly (CheckedUpdate | Refused)[],
  before: Pick<Applied, "set" | "lastOwnCounter">,
  tools: MintTools,
  bytesOf?: (set: VersionSet) => number,
): Applied {
  const { valueBytesMax } = tools.limits;
  let row = before;
  let lastDot: Version["dot"] | undefined;
  const results = updates.map((update): UpdateResult => {
    if (isRefused(update)) return update;
    const changed = apply(command, update, row, tools);
    if (isRefused(changed)) return changed;
    const { set, seen, last, superseded, lostTo } = changed;
    // What a removal notes of counters can be longer than what it takes. It must be possible all the same.
    if (
      bytesOf &&
      !changed.onlyMarks &&
      update.changes.some((each) => each.type === "write" && !isNote(each.entry))
    ) {
      const bytes = bytesOf(set);
      // A full key still counts in the counters that it has, although each start of a node adds a tally to them.
      const onlyCounts = bytes <= 2 * valueBytesMax && hasCountersOf(row.set, update.changes);
      if (bytes > valueBytesMax && bytes > bytesOf(row.set) && !onlyCounts) {
        return refused(
          "valueLimit",
          `the key would have ${bytes} bytes; the limit is ${valueBytesMax}. Spread what it holds over several keys. Removed counters take space until they are garbage-collected`,
        );
      }
    }
    if (last !== undefined) row = { set, lastOwnCounter: last.dot.counter };
    lastDot = last?.dot ?? lastDot;
    // If every change was known or has lost, the row has that version or the one that has won.
    const { timestamp, dot } = last ?? set.siblings[0]!;
    const context = encodeContext(seen.context);
    return {
      type: "minted",
      encodedContext: context,
      follows: seen.follows,
      timestamp: lostTo ?? timestamp,
      dot,
      wasStoredBefore: last === undefined || changed.onlyMarks === true,
      ...(superseded && { superseded }),
    };
  });
  return { set: row.set, lastOwnCounter: row.lastOwnCounter, results, lastDot };
}

/** Whether each change writes a tally of a counter that has one. */
function hasCountersOf({ siblings }: VersionSet, changes: readonly Change[]): boolean {
  const counters = new Set(
    talliesIn(siblings).flatMap(({ path, isNoted }) => (isNoted ? [] : JSON.stringify(path))),
  );
  return changes.every((change) => {
    const entry = change.type === "write" ? decodeEntry(change.entry) : undefined;
    return entry?.kind === "counter" && counters.has(JSON.stringify(entry.path));
  });
}

function checked(update: Update, { minter, hybridClock }: MintTools): CheckedUpdate | Refused {
  const seen = decodeContext(update.encodedContext);
  const decoded = decodeOrUndefined(decodeUpdate, update.value);
  if (seen === undefined || decoded === undefined) {
    return refused("invalid", "the changes or their context cannot be decoded");
  }
  const { changes, nowMs } = decoded;
  const isTimeOver = (each: Change): boolean =>
    each.type === "write" && each.untilMs !== undefined && hybridClock.hasReached(each.untilMs);
  if (changes.some(isTimeOver)) return refused("invalid", "the time for this change is over");
  const contexts = [
    seen,
    ...changes.flatMap((each) => (each.type === "remove" ? [each.removed.context] : [])),
  ];
  if (contexts.some((context) => claimsFuture(context, minter.actor, minter.last))) {
    return refused("contextFromFuture", "a change covers writes of this node that were never made");
  }
  return {
    update,
    changes,
    nowMs,
    seen: { context: seen, follows: update.follows },
    operationId: update.operationId,
  };
}

/** `lostTo` is the lowest timestamp that a value of a register has lost against. */
function apply(
  command: MintCommand,
  { update, changes, nowMs, seen: covered }: CheckedUpdate,
  row: RowToMint,
  { minter, hybridClock }: MintTools,
): (ChangedRow & { readonly lostTo?: HlcTimestamp }) | Refused {
  const { operationId, retry, begunAtMs } = update;
  const seen = covered.context;
  let drift: Refused | undefined;
  let lostTo: HlcTimestamp | undefined;
  /** A register gets its timestamp as a key of an `lww` bucket does. */
  const asLww: MintCommand = {
    ...command,
    ...update,
    begunAtMs,
    bucket: { ...command.bucket, mode: "lww" },
  };
  const timestampAbove = (registers: readonly Version[] | undefined): HlcTimestamp | undefined => {
    if (registers === undefined) return hybridClock.nearWallTime();
    const later = registers.filter((each) =>
      supersedingVersion(asLww, { context: seen, siblings: [each] }, hybridClock),
    );
    if (later.length > 0) {
      const winner = highestTimestamp({ context: seen, siblings: later });
      if (lostTo === undefined || compareTimestamps(winner, lostTo) < 0) lostTo = winner;
      return undefined;
    }
    const timestamp = mintTimestamp(asLww, { context: seen, siblings: registers }, hybridClock);
    if (!("aheadMs" in timestamp)) return timestamp;
    drift = tooFarAhead(timestamp);
    return undefined;
  };
  const changed = applyChanges(row, {
    changes,
    nowMs,
    seen: covered,
    operationId,
    repeated: retry,
    nextDot: () => minter.next(),
    addsRequestDot: true,
    timestampAbove,
  });
  if (drift !== undefined) return drift;
  if (changed.type === "clash") return refused("invalid", clashInWords(changed));
  return lostTo === undefined ? changed : { ...changed, lostTo };
}

const KINDS = {
  counter: "a counter",
  set: "a set",
  register: "a register",
  flag: "a flag",
  map: "a map",
};

function clashInWords({ entry: { kind, path }, is }: KindClash): string {
  const [what, advice] =
    path.length === 0
      ? ["the key", "Use another key, or another bucket"]
      : [`the field ${path.join(".")}`, "Use another name, or remove the field first"];
  return `${what} is ${KINDS[is]}, not ${KINDS[kind]}. Nothing was changed. ${advice}`;
}
