import type { BackupHistory } from "../cluster-backup/backup-history.ts";
import { gapsOf } from "../cluster-backup/choose-mark.ts";
import type { Mark } from "../cluster-backup/log-file.ts";
import { timeOfMark } from "../cluster-backup/log-file.ts";
import { ageInWords } from "../input/moment.ts";
import { quantityToText } from "./table.ts";

/** Marks in a row that do not vouch for the same buckets. */
interface Incomplete {
  readonly from: Mark;
  to: Mark;
}

/** Which moments a following backup has, in lines. */
export function momentsInWords(history: BackupHistory): string[] {
  const { marks } = history;
  const newest = `${timeOfMark(marks.at(-1)!)} (${ageInWords(marks.at(-1)!.secondMs)})`;
  return [
    `${quantityToText(marks.length, "moment")} from ${timeOfMark(marks[0]!)} to ${newest}`,
    ...gapsOf(history).map(
      ({ after, before, reason }) =>
        `gap from ${timeOfMark(after)} to ${timeOfMark(before)}: ${reason}`,
    ),
    ...incompleteOf(marks).map(
      ({ from, to }) =>
        `incomplete from ${timeOfMark(from)} to ${timeOfMark(to)}: too few nodes could be read for ${from.incompleteBuckets.join(", ")}`,
    ),
  ];
}

export function momentsToJson(history: BackupHistory): object {
  const { marks } = history;
  const span = (from: Mark, to: Mark) => ({ from: markToJson(from).at, to: markToJson(to).at });
  return {
    count: marks.length,
    ...span(marks[0]!, marks.at(-1)!),
    gaps: gapsOf(history).map(({ after, before, reason }) => ({ ...span(after, before), reason })),
    incomplete: incompleteOf(marks).map(({ from, to }) => ({
      ...span(from, to),
      buckets: from.incompleteBuckets,
    })),
  };
}

/** The state has all writes before `writesBefore`, and none after `at`. */
export function markToJson({ firstMs, secondMs }: Mark): { writesBefore: string; at: string } {
  return {
    writesBefore: new Date(firstMs).toISOString(),
    at: new Date(Math.ceil(secondMs)).toISOString(),
  };
}

function incompleteOf(marks: readonly Mark[]): Incomplete[] {
  const spans: Incomplete[] = [];
  for (const [at, mark] of marks.entries()) {
    const names = mark.incompleteBuckets.join();
    if (names === "") continue;
    if (names === marks[at - 1]?.incompleteBuckets.join()) spans.at(-1)!.to = mark;
    else spans.push({ from: mark, to: mark });
  }
  return spans;
}
