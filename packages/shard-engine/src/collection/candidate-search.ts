import type { RowKey } from "@coterie/core";
import { spentNotes } from "@coterie/data-types";
import type { ActorId } from "@coterie/vector-clock";
import {
  causalityOf,
  changedAtMs,
  decodeCausality,
  decodeVersions,
  encodeCausality,
  foldClock,
  highestTimestamp,
  isLive,
  type Version,
  type VersionSet,
  withTwinsApart,
} from "@coterie/versions";
import {
  type Candidate,
  type CollectionAnswer,
  type CollectionQuestion,
  isDeletable,
} from "../commands/collection-commands.ts";
import { decodeFoundRow } from "../row-format/row-codec.ts";
import type { partitionRange } from "../row-format/row-key.ts";
import { entriesOf } from "../store/entries-of.ts";
import type { OrderedTransaction } from "../store/ordered-store.ts";

/** All writes of the shard wait while rows of about this many bytes are looked at. */
const SCAN_BYTES_MAX = 1 << 20;

/** Finds the rows of a range that a round may delete or fold. */
export function candidatesIn(
  transaction: OrderedTransaction,
  range: ReturnType<typeof partitionRange>,
  question: Extract<CollectionQuestion, { type: "candidates" }>,
  nowMs: number,
): CollectionAnswer {
  const { from = range.from, limit, notesGraceMs } = question;
  const livingActors = question.living && new Set(question.living);
  const rows: Candidate[] = [];
  let nextExpiresAtMs: number | undefined;
  let next: Uint8Array | undefined;
  const scanned = { rows: 0, bytes: 0 };
  for (const { key, value } of entriesOf(transaction, "rows", from, range.to)) {
    if (scanned.rows === limit || scanned.bytes > SCAN_BYTES_MAX) {
      next = key;
      break;
    }
    scanned.rows++;
    scanned.bytes += value.length;
    const stored = decodeFoundRow(key, value);
    if (stored === undefined) continue;
    const set = decodeVersions(stored.versions);
    const notes = notesGraceMs === undefined ? [] : lastingSpentNotes(set);
    const dueMs = (note: Version): number =>
      notesGraceMs ? highestTimestamp({ ...set, siblings: [note] }).wallMs + notesGraceMs : 0;
    for (const atMs of [
      ...set.siblings.map((each) => each.expiresAtMs ?? 0),
      ...notes.map(dueMs),
    ]) {
      if (atMs > nowMs) nextExpiresAtMs = Math.min(nextExpiresAtMs ?? atMs, atMs);
    }
    const dueNotes = new Set(notes.filter((note) => dueMs(note) <= nowMs));
    const found = candidateOf(
      key,
      stored.versions,
      set,
      nowMs,
      livingActors,
      dueNotes,
      notesGraceMs,
    );
    // A copy, because a view would take the expired value along to the leader, which keeps it for the whole round.
    if (found !== undefined) rows.push({ ...found, causality: new Uint8Array(found.causality) });
  }
  const tombstones = rows.filter(isDeletable).length;
  return { type: "candidates", rows, tombstones, next, expiryMs: nextExpiresAtMs };
}

/** Notes that expire need no round. And a row keeps at least one version. */
function lastingSpentNotes(set: VersionSet): readonly Version[] {
  if (set.siblings.length < 2) return [];
  const notes = spentNotes(set).filter(({ expiresAtMs }) => expiresAtMs === undefined);
  return notes.length < set.siblings.length ? notes : notes.slice(1);
}

/** A row without live versions may be deleted. Other rows may lose notes, and a part of their clock. */
function candidateOf(
  rowKey: RowKey,
  versions: Uint8Array,
  set: VersionSet,
  nowMs: number,
  livingActors: ReadonlySet<ActorId> | undefined,
  dueNotes: ReadonlySet<Version>,
  graceMs = 0,
): Candidate | undefined {
  const found = { rowKey, causality: causalityOf(versions), changedAtMs: changedAtMs(set, nowMs) };
  const fold = () =>
    livingActors && foldClock(decodeCausality(found.causality), (actor) => livingActors.has(actor));
  if (!set.siblings.some((version) => isLive(version, nowMs))) {
    // A key that is written and deleted again within each grace period is never due, and would keep all its actors.
    const short = graceMs > 0 && nowMs < found.changedAtMs + graceMs ? fold() : undefined;
    if (short !== undefined) return { ...found, folded: encodeCausality(short) };
    return { ...found, folded: undefined, hasValue: set.siblings.some((each) => !each.tombstone) };
  }
  if (livingActors === undefined) return undefined;
  const folded = fold();
  if (dueNotes.size === 0) return folded && { ...found, folded: encodeCausality(folded) };
  const { context } = folded ?? set;
  const siblings = set.siblings.filter((each) => !dueNotes.has(each));
  const dots = withTwinsApart({ context, siblings }).siblings.map(({ dot }) => dot);
  // The notes have had their own grace period.
  return { ...found, changedAtMs: 0, folded: encodeCausality({ context, dots }) };
}
