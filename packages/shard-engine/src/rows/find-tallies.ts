import { countText, decodeConcerned, encodeEntry, talliesIn } from "@coterie/data-types";
import { IntervalClock } from "@coterie/vector-clock";
import type { RowTallies, TalliesQuestion } from "../commands/shard-questions.ts";
import type { EraStore } from "../meta/era-store.ts";
import { getRow } from "../row-format/held-row.ts";
import type { OrderedTransaction } from "../store/ordered-store.ts";
import type { RowWriter } from "./row-writer.ts";

const ANY_TALLY = countText({
  type: "tally",
  tally: { series: "0".repeat(16), number: 1, total: 0 },
});
const NOTHING_SEEN = { context: IntervalClock.EMPTY, follows: [] };

/** Finds the tallies with which a node can go on counting: those of the series that it names, and this shard's own. */
export function findTallies(
  transaction: OrderedTransaction,
  { rowKey, partition, swept, paths, series }: TalliesQuestion,
  eraStore: EraStore,
  writer: RowWriter,
): RowTallies {
  const { stored } = getRow(transaction, rowKey);
  // An old copy of the disk may have a tally that was removed, and whose note is gone.
  const isCurrent = (eraStore.committed(partition)?.swept ?? 0) >= swept;
  if (stored === undefined || !isCurrent) return { type: "tallies", tallies: [] };
  const changes = paths.map((path) => {
    return {
      type: "write",
      entry: encodeEntry({ kind: "counter", path, text: ANY_TALLY }),
    } as const;
  });
  const { set } = decodeConcerned(stored.versions, [
    { changes, seen: NOTHING_SEEN, operationId: "0".repeat(32) },
  ]);
  const own = writer.ownDots(stored, set.context);
  const named = new Set(series);
  const tallies = talliesIn(set.siblings).flatMap(({ version, path, tally, isNoted }) => {
    const { dot, operationId } = version;
    const isOwn = dot.actor === own?.actor && dot.counter >= own.from;
    if (isNoted || !(isOwn || named.has(tally.series))) return [];
    return { path, tally, operationId, ownDot: isOwn ? dot : undefined };
  });
  return { type: "tallies", tallies };
}
