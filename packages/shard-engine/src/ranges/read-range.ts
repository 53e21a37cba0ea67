import { ByteWriter, compareBytes, type RowKey } from "@coterie/core";
import {
  causalityOf,
  FIRST_KEY,
  hasLiveValue,
  type KeyRange,
  PAGE_BYTES_MAX,
  prefixEnd,
  type RangeQuestion,
  rangeAfter,
  rowInGroup,
  successor,
} from "@coterie/versions";
import { isRefused, type Refused } from "../commands/refusal.ts";
import type { QuestionOf, ShardRangeRows } from "../commands/shard-questions.ts";
import { decodeHint } from "../hints/hint-store.ts";
import type { EraStore } from "../meta/era-store.ts";
import type { ShardMeta } from "../meta/shard-meta.ts";
import { partitionIfPrimary, ringOfEpoch } from "../ring/ring-check.ts";
import { decodeRow } from "../row-format/row-codec.ts";
import { partitionOfRow } from "../row-format/row-key.ts";
import type { CommittedRows } from "../rows/committed-rows.ts";
import type { Entry, OrderedTransaction, Space } from "../store/ordered-store.ts";

/** An answer ends after this many rows, live or not, because the shard's writes wait meanwhile. */
export const LOOKED_AT_MAX = 4_096;
/** The first read from the store shows how large the rows are. Large rows may still stand among small ones. */
const READ_ROWS = { first: 4, max: 64 };
/** How long a cache may use an answer. */
const LASTING_MS = 60_000;

/** Finds the next key of a group that is not deleted. See `ShardIndexes.firstKeyIn`. */
export interface KeyOrder {
  firstKeyIn(
    transaction: OrderedTransaction,
    space: "rows" | "linearizableKeys",
    rowKey: RowKey,
    range: KeyRange,
  ): Uint8Array | undefined;
}

/** Answers one step of a range read, from the rows of a primary or the hints of a fallback. */
export function readRange(
  transaction: OrderedTransaction,
  question: QuestionOf<"range">,
  meta: ShardMeta,
  eraStore: EraStore,
  rows: Pick<CommittedRows, "noteDamaged">,
  order: KeyOrder,
): ShardRangeRows | Refused {
  const { asFallback } = question;
  const place = asFallback ? ringOfEpoch(meta, question.epoch) : partitionIfPrimary(meta, question);
  if (isRefused(place)) return place;
  const partition = partitionOfRow(question.rowKey, meta.partitions);
  const { damaged, ...found } = liveRows(transaction, question, order);
  if (!asFallback) for (const rowKey of damaged) rows.noteDamaged(rowKey, partition);
  const recovering = damaged.length > 0 || (!asFallback && meta.isCommittedAsRecovering(partition));
  return { type: "range", ...found, recovering, era: eraStore.committed(partition) };
}

function liveRows(
  transaction: OrderedTransaction,
  question: RangeQuestion,
  order: KeyOrder,
): Pick<ShardRangeRows, "index" | "versions" | "bound" | "lookedAt" | "lasting"> & {
  readonly damaged: readonly RowKey[];
} {
  const { limit, nowMs, asFallback, causalityOnly } = question;
  const keyAt = question.rowKey.length - FIRST_KEY.length;
  const index = new ByteWriter(4_096);
  const sets = causalityOnly ? undefined : new ByteWriter(16_384);
  const damaged: RowKey[] = [];
  let found = 0;
  let lookedAt = 0;
  let bytes = 0;
  let last: RowKey | undefined;
  let bound: Uint8Array | undefined;
  let following: Uint8Array | undefined;
  const untilMs = nowMs + LASTING_MS;
  let isLasting = true;
  const stored = asFallback
    ? storedIn(transaction, question, "hints")
    : storedIn(transaction, question, "rows", { order, kept: () => found });
  for (const { key, value } of stored) {
    if (found >= limit || lookedAt >= LOOKED_AT_MAX || bytes >= PAGE_BYTES_MAX) {
      bound = new Uint8Array(last!.subarray(keyAt));
      following = new Uint8Array(key.subarray(keyAt));
      break;
    }
    last = key;
    lookedAt++;
    const versions = (asFallback ? decodeHint(key, value) : decodeRow(key, value))?.versions;
    bytes += key.length + (versions ?? value).length;
    isLasting &&= versions !== undefined && hasLiveValue(versions, untilMs);
    if (versions === undefined) damaged.push(key);
    else if (isLasting || hasLiveValue(versions, nowMs)) {
      found++;
      index.block(key.subarray(keyAt)).block(causalityOf(versions));
      sets?.block(versions.length > PAGE_BYTES_MAX ? NO_BYTES : versions);
    }
  }
  const versions = sets?.finish() ?? NO_BYTES;
  const lasting = isLasting && bytes < PAGE_BYTES_MAX ? { untilMs, following } : undefined;
  return { index: index.finish(), versions, bound, lookedAt, lasting, damaged };
}

const NO_BYTES = new Uint8Array(0);

/**
 * Yields the entries of the range. If all are live, it reads only one beyond the limit, to see if more follow. `kept`
 * says how many rows the caller has found live. If a read has added none, the next one begins behind the deleted keys.
 */
export function* storedIn(
  transaction: OrderedTransaction,
  question: KeyRange & Pick<RangeQuestion, "rowKey" | "limit">,
  space: Space,
  skipping?: { readonly order: KeyOrder; readonly kept: () => number },
): Generator<Entry> {
  const { rowKey, reverse, limit } = question;
  const keyAt = rowKey.length - FIRST_KEY.length;
  let rest: KeyRange = question;
  let expected = limit + 1;
  let fitting = READ_ROWS.first;
  for (;;) {
    const from = rowInGroup(rowKey, rest.from);
    const end = rowInGroup(rowKey, rest.to);
    const to = rest.to.length > 0 ? end : prefixEnd(end);
    if (compareBytes(from, to) >= 0) return;
    const count = Math.min(fitting, READ_ROWS.max, expected > 0 ? expected : READ_ROWS.max);
    const entries = transaction[reverse ? "rangeDescending" : "range"](space, from, to, count);
    const keptBefore = skipping?.kept();
    yield* entries;
    if (entries.length < count) return;
    rest = rangeAfter(rest, entries.at(-1)!.key.subarray(keyAt));
    expected -= count;
    const bytes = entries.reduce((sum, { value }) => sum + value.length, 1);
    fitting = Math.ceil((count * PAGE_BYTES_MAX) / bytes);
    if (skipping === undefined || skipping.kept() !== keptBefore) continue;
    const next = skipping.order.firstKeyIn(transaction, space as "rows", rowKey, rest);
    if (next?.length === 0) return;
    if (next !== undefined)
      rest = reverse ? { ...rest, to: successor(next) } : { ...rest, from: next };
  }
}
