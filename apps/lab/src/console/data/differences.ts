import { diffArrays } from "diff";
import type { ValueText } from "../cluster-look.ts";

/** A comparison gives up after so many changed lines, because its time grows with their square. */
const CHANGES_MAX = 500;

/** Neighbouring lines of a text that all differ from the other texts, or all do not. */
export interface Run {
  readonly from: number;
  text: string;
  readonly differs: boolean;
}

/** Divides each text into runs. A line differs unless all texts have it, in the same order among their other lines. */
export function differences(values: readonly Pick<ValueText, "text" | "format">[]): Run[][] {
  // In JSON, a comma only says that another line follows.
  const lines = values.map(({ text, format }) =>
    (format === "JSON" ? text.replace(/,$/gm, "") : text).split("\n"),
  );
  const matches = lines.map((own) => matchesIn(lines[0]!, own));
  const isCommon = lines[0]?.map((_, line) => matches.every((each) => each.includes(line))) ?? [];
  return values.map(({ text }, index) => {
    const runs: Run[] = [];
    for (const [from, line] of text.split(/(?<=\n)/).entries()) {
      const differs = !isCommon[matches[index]![from] ?? -1];
      const last = runs.at(-1);
      if (last?.differs === differs) last.text += line;
      else runs.push({ from, text: line, differs });
    }
    return runs;
  });
}

/** For each of the `own` lines, the number of the same line in `first`, or -1. */
function matchesIn(first: string[], own: string[]): number[] {
  let line = 0;
  const changes = diffArrays(first, own, { maxEditLength: CHANGES_MAX }) ?? [];
  return changes.flatMap(({ added, removed, value }) => {
    const numbers = value.map(() => (added ? -1 : line++));
    return removed ? [] : numbers;
  });
}
