import { type Gap, type Mark, type MomentRole, type Timeline, wholeUntilMs } from "@coterie/backup";
import { quote } from "../shared/connection/command-to-paste.ts";
import { ageInWords, exactMomentToText } from "../shared/input/moment.ts";
import { durationToText, quantityToText } from "../shared/output/table.ts";
import { namesInWords } from "./backup-text.ts";

/** Marks in a row that do not vouch for the same buckets. */
interface Incomplete {
  readonly from: Mark;
  to: Mark;
}

/** Which moments a continuous backup has, in lines. */
export function momentsInWords({ marks, gaps }: Timeline): string[] {
  const newest = `${timeOfMark(marks.at(-1)!)} (${ageInWords(marks.at(-1)!.secondMs)})`;
  return [
    `${quantityToText(marks.length, "moment")} from ${timeOfMark(marks[0]!)} to ${newest}`,
    ...gaps.map(
      (gap) => `gap from ${timeOfMark(gap.after)} to ${timeOfMark(gap.before)}: ${gapInWords(gap)}`,
    ),
    ...incompleteOf(marks).map(
      ({ from, to }) =>
        `incomplete from ${timeOfMark(from)} to ${timeOfMark(to)}: too few nodes could be read for ${namesInWords(from.incompleteBuckets)}`,
    ),
  ];
}

export function momentsToJson({ marks, gaps }: Timeline) {
  const span = (from: Mark, to: Mark) => ({ from: markToJson(from).at, to: markToJson(to).at });
  return {
    count: marks.length,
    ...span(marks[0]!, marks.at(-1)!),
    gaps: gaps.map((gap) => ({ ...span(gap.after, gap.before), reason: gapInWords(gap) })),
    incomplete: incompleteOf(marks).map(({ from, to }) => ({
      ...span(from, to),
      buckets: from.incompleteBuckets,
    })),
  };
}

/** The state has all writes before `writesBefore`, and none after `at`. */
export function markToJson(mark: Mark): { name: string; writesBefore: string; at: string } {
  const { firstMs, secondMs } = mark;
  return {
    name: numberOfMark(mark),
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

/** The one time by which messages name a mark. It leads to that mark in all flags, unless it `sharesTime`. */
export function timeOfMark({ secondMs }: Pick<Mark, "secondMs">): string {
  return exactMomentToText(Math.ceil(secondMs));
}

/** Says what the state of a mark has. */
export function markInWords(mark: Mark): string {
  const lagMs = Math.ceil(mark.secondMs - wholeUntilMs(mark));
  const lag = lagMs < 1_000 ? `${lagMs} ms` : durationToText(lagMs + 999);
  const which = mark.sharesTime ? `${numberOfMark(mark)} of` : "the moment";
  return `${which} ${timeOfMark(mark)} (${ageInWords(mark.secondMs)}), with all writes up to ${lag} before it`;
}

/** The name of a mark that no clock can confuse. */
export function numberOfMark({ step }: Pick<Mark, "step">): string {
  return `moment-${step}`;
}

export function nameOfMark(mark: Mark): string {
  return mark.sharesTime ? numberOfMark(mark) : timeOfMark(mark);
}

/** The flag that leads to this mark, ready to be pasted. */
export function flagFor(role: MomentRole, mark: Mark): string {
  return `--${role} ${quote(nameOfMark(mark))}`;
}

/** Why there is a gap, as a clause. */
export function gapInWords({ after, before, cause }: Gap): string {
  switch (cause) {
    case "compared":
      return "the backup could not follow the changes, and has caught up by comparing";
    case "files":
      return "files of the backup are missing or damaged";
    case "apart":
      return `it has no moment for ${durationToText(before.secondMs - after.secondMs)}`;
    case "blurred":
      return "the backup lagged, so its moments have only some writes of that time";
    case "setBack":
      return "the clocks of the nodes were set back";
  }
}
