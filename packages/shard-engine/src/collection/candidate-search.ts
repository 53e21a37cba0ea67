import type { RowKey } from "@coterie/core";
import type { ActorId } from "@coterie/vector-clock";
import {
  causalityOf,
  changedAtMs,
  decodeCausality,
  decodeVersions,
  encodeCausality,
  foldClock,
  isLive,
  type VersionSet,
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
  const { from = range.from, limit } = question;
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
    for (const { expiresAtMs = 0 } of set.siblings) {
      if (expiresAtMs > nowMs)
        nextExpiresAtMs = Math.min(nextExpiresAtMs ?? expiresAtMs, expiresAtMs);
    }
    const found = candidateOf(key, stored.versions, set, nowMs, livingActors);
    // A copy, because a view would take the expired value along to the leader, which keeps it for the whole round.
    if (found !== undefined) rows.push({ ...found, causality: new Uint8Array(found.causality) });
  }
  const tombstones = rows.filter(isDeletable).length;
  return { type: "candidates", rows, tombstones, next, expiryMs: nextExpiresAtMs };
}

/** A row without live versions may be deleted. For other rows, the clock may be shortened. */
function candidateOf(
  row: RowKey,
  versions: Uint8Array,
  set: VersionSet,
  nowMs: number,
  livingActors: ReadonlySet<ActorId> | undefined,
): Candidate | undefined {
  const found = { row, causality: causalityOf(versions), changedAtMs: changedAtMs(set, nowMs) };
  if (!set.siblings.some((version) => isLive(version, nowMs))) {
    return { ...found, folded: undefined, hasValue: set.siblings.some((each) => !each.tombstone) };
  }
  if (livingActors === undefined) return undefined;
  const folded = foldClock(decodeCausality(found.causality), (actor) => livingActors.has(actor));
  return folded && { ...found, folded: encodeCausality(folded) };
}
